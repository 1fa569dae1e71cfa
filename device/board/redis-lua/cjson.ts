/** The library `cjson`. */

import { decodeJson } from "./json-decoder.ts";
import { encodeJson } from "./json-encoder.ts";
import { defaultJsonSettings, type JsonSettings } from "./json-settings.ts";
import { checkArgument, type Library, push, type State, textAt, typeAt } from "./stack.ts";
import { c } from "./wasm.ts";

/** @param settings Returns those of the running script. */
export function cjsonLibrary(settings: () => JsonSettings): Library {
  const names = Object.keys(defaultJsonSettings()) as readonly (keyof JsonSettings)[];
  return {
    ...Object.fromEntries(names.map((name) => [name, (L: State) => configure(L, name, settings()[name])])),
    null: null,
    encode: (L) => {
      checkArgument(L, c.lua_gettop(L) === 1, 1, "expected 1 argument");
      return push(L, encodeJson(L, settings()));
    },
    decode: (L) => {
      checkArgument(L, c.lua_gettop(L) === 1, 1, "expected 1 argument");
      c.luaL_checklstring(L, 1, 0);
      decodeJson(L, textAt(L, 1), settings());
      return 1;
    },
  };
}

/** Changes the values for which there is an argument, and returns all. */
function configure(L: State, name: keyof JsonSettings, values: (number | boolean | "null")[]): number {
  checkArgument(L, c.lua_gettop(L) <= values.length, values.length + 1, "found too many arguments");
  for (const [at, value] of values.entries()) {
    if (typeAt(L, at + 1) !== "nil") values[at] = (typeof value === "number" ? countAt : switchAt)(L, at + 1, name);
  }
  for (const value of values) push(L, value);
  return values.length;
}

function countAt(L: State, index: number, name: keyof JsonSettings): number {
  const count = Math.trunc(c.luaL_checknumber(L, index));
  const [low, high] = [name === "encode_sparse_array" ? 0 : 1, name === "encode_number_precision" ? 14 : 2 ** 31 - 1];
  checkArgument(L, count >= low && count <= high, 1, `expected integer between ${low} and ${high}`);
  return count;
}

function switchAt(L: State, index: number, name: keyof JsonSettings): boolean | "null" {
  if (typeAt(L, index) === "boolean") return c.lua_toboolean(L, index) !== 0;
  const word = textAt(L, index);
  if (word === "null" && name === "encode_invalid_numbers") return word;
  checkArgument(L, word === "on" || word === "off", index, `invalid option '${word}'`);
  return word === "on";
}
