/** `cjson.encode`. */

import type { JsonSettings } from "./json-settings.ts";
import { formatNumber } from "./numbers.ts";
import { Output } from "./output.ts";
import { bytesAt, forEachEntry, pop, raise, type State, typeAt } from "./stack.ts";
import { c } from "./wasm.ts";

/** The escape of each byte that needs one. */
const escapes = Array.from({ length: 128 }, (_, byte): string | undefined => {
  const character = String.fromCharCode(byte);
  const escaped = { "/": "\\/", "\x7f": "\\u007f" }[character] ?? JSON.stringify(character).slice(1, -1);
  return escaped === character ? undefined : escaped;
});

/** Encodes the value on top of the stack. Raises a Lua error if JSON cannot express it. */
export function encodeJson(L: State, settings: JsonSettings): Uint8Array {
  const output = new Output();

  function write(text: string): void {
    for (let at = 0; at < text.length; at += 1) output.addByte(text.charCodeAt(at));
  }

  function writeString(index: number): void {
    write('"');
    for (const byte of bytesAt(L, index)) {
      const escaped = escapes[byte];
      if (escaped === undefined) output.addByte(byte);
      else write(escaped);
    }
    write('"');
  }

  function numberAt(index: number): string {
    const value = c.lua_tonumber(L, index);
    const [invalid] = settings.encode_invalid_numbers;
    if (!Number.isFinite(value) && invalid === false) refuse(index, "must not be NaN or Inf");
    if (!Number.isFinite(value) && invalid === "null") return "null";
    return Number.isNaN(value) ? "nan" : formatNumber(L, value, settings.encode_number_precision[0]);
  }

  function refuse(index: number, reason: string): never {
    return raise(L, `Cannot serialise ${typeAt(L, index).replace("null", "userdata")}: ${reason}`);
  }

  /** The highest index of a table that is written as an array; otherwise 0. */
  function arrayLength(table: number): number {
    let [highest, count] = [0, 0];
    for (c.lua_pushnil(L); c.lua_next(L, table) !== 0; pop(L)) {
      const key = typeAt(L, -2) === "number" ? c.lua_tonumber(L, -2) : 0;
      if (key < 1 || !Number.isInteger(key)) {
        pop(L, 2);
        return 0;
      }
      highest = Math.max(highest, key);
      count += 1;
    }
    const [converts, ratio, safe] = settings.encode_sparse_array;
    if (ratio === 0 || highest <= count * ratio || highest <= safe) return highest;
    return converts ? 0 : refuse(table, "excessively sparse array");
  }

  function writeTable(table: number, depth: number): void {
    if (depth > settings.encode_max_depth[0] || c.lua_checkstack(L, 8) === 0) {
      raise(L, `Cannot serialise, excessive nesting (${depth})`);
    }
    const count = arrayLength(table);
    write(count > 0 ? "[" : "{");
    const start = output.length;
    for (let at = 1; at <= count; at += 1) {
      if (output.length > start) write(",");
      c.lua_rawgeti(L, table, at);
      writeValue(depth);
      pop(L);
    }
    if (count === 0) {
      forEachEntry(L, table, () => {
        if (output.length > start) write(",");
        if (typeAt(L, -2) === "string") writeString(-2);
        else if (typeAt(L, -2) === "number") write(`"${numberAt(-2)}"`);
        else refuse(-2, "table key must be a number or string");
        write(":");
        writeValue(depth);
      });
    }
    write(count > 0 ? "]" : "}");
  }

  function writeValue(depth: number): void {
    const type = typeAt(L, -1);
    if (type === "string") writeString(-1);
    else if (type === "number") write(numberAt(-1));
    else if (type === "boolean") write(String(c.lua_toboolean(L, -1) !== 0));
    else if (type === "table") writeTable(c.lua_gettop(L), depth + 1);
    else if (type === "nil" || type === "null") write("null");
    else refuse(-1, "type not supported");
  }

  writeValue(0);
  return output.bytes;
}
