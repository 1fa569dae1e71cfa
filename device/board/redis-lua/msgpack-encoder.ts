/** `cmsgpack.pack`. */

import { writeInteger } from "./integers.ts";
import { Output } from "./output.ts";
import { bytesAt, checkArgument, forEachEntry, pop, push, type State, typeAt } from "./stack.ts";
import { c } from "./wasm.ts";

/** Deeper tables become nil, which also ends a cycle. */
const depthMax = 16;

/** Encodes all arguments, one after the other, each in the shortest form of MessagePack. */
export function pack(L: State): number {
  const count = c.lua_gettop(L);
  checkArgument(L, count > 0, 0, "MessagePack pack needs input.");
  checkArgument(L, c.lua_checkstack(L, 3 * depthMax) !== 0, 0, "Too many arguments for MessagePack pack.");
  const output = new Output();
  for (let index = 1; index <= count; index += 1) writeValue(L, output, index, 0);
  return push(L, output.bytes);
}

function writeValue(L: State, output: Output, index: number, depth: number): void {
  const type = typeAt(L, index);
  if (type === "number") writeNumber(output, c.lua_tonumber(L, index));
  else if (type === "boolean") output.addByte(c.lua_toboolean(L, index) === 0 ? 0xc2 : 0xc3);
  else if (type === "table" && depth < depthMax) writeTable(L, output, index, depth + 1);
  else if (type === "string") {
    const bytes = bytesAt(L, index);
    if (bytes.length < 32) output.addByte(0xa0 + bytes.length);
    else writeSized(output, 0xd9, [1, 2, 4], bytes.length);
    output.add(bytes.length).set(bytes);
  } else output.addByte(0xc0);
}

function writeNumber(output: Output, value: number): void {
  if (Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63) {
    if (value >= -32 && value < 128) output.addByte(value & 255);
    else writeSized(output, value < 0 ? 0xd0 : 0xcc, [1, 2, 4, 8], value);
  } else if (Math.fround(value) === value) {
    output.addByte(0xca);
    output.add(4).writeFloatBE(value);
  } else {
    output.addByte(0xcb);
    output.add(8).writeDoubleBE(value);
  }
}

/** Writes a number in the first size that fits. The sizes have consecutive tags. */
function writeSized(output: Output, firstTag: number, sizes: readonly number[], value: number): void {
  const at = sizes.findIndex((size) => value < 256 ** size && -2 * value <= 256 ** size);
  output.addByte(firstTag + at);
  writeInteger(output.add(sizes[at] ?? 0), value);
}

/** A table is an array if its keys are 1 to n. */
function writeTable(L: State, output: Output, table: number, depth: number): void {
  let [count, highest] = [0, 0];
  forEachEntry(L, table, () => {
    const key = typeAt(L, -2) === "number" ? c.lua_tonumber(L, -2) : 0;
    highest = Math.max(highest, key >= 1 && Number.isInteger(key) ? key : Number.POSITIVE_INFINITY);
    count += 1;
  });
  const isArray = highest === count;
  if (count < 16) output.addByte((isArray ? 0x90 : 0x80) + count);
  else writeSized(output, isArray ? 0xdc : 0xde, [2, 4], count);
  const top = c.lua_gettop(L);
  if (isArray) {
    for (let at = 1; at <= count; at += 1) {
      c.lua_rawgeti(L, table, at);
      writeValue(L, output, top + 1, depth);
      pop(L);
    }
  } else {
    forEachEntry(L, table, () => {
      writeValue(L, output, top + 1, depth);
      writeValue(L, output, top + 2, depth);
    });
  }
}
