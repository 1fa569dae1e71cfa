/** The library `struct`, as on a little-endian machine with 64 bits. */

import { readInteger, writeInteger } from "./integers.ts";
import { Output } from "./output.ts";
import {
  bytesAt,
  checkArgument,
  integerArgument,
  type Library,
  pop,
  push,
  raise,
  type State,
  stringArgument,
} from "./stack.ts";
import { c } from "./wasm.ts";

/** The functions of `struct`. */
export const structLibrary: Library = { pack, unpack, size: sizeOf };

/** One value of a format. The size of `s` and `c0` is 0, since the data decides it. */
type Field = { readonly letter: string; readonly size: number; readonly alignment: number; readonly isLittle: boolean };

/** The size of each letter without a number. */
const sizes: Readonly<Record<string, number>> = {
  b: 1,
  B: 1,
  h: 2,
  H: 2,
  i: 4,
  I: 4,
  l: 8,
  L: 8,
  T: 8,
  f: 4,
  d: 8,
  x: 1,
  c: 1,
  s: 0,
  "!": 8,
};

function pack(L: State): number {
  const output = new Output();
  let index = 2;
  c.lua_pushnil(L);
  for (const field of fieldsOf(L)) {
    const { letter, size } = field;
    output.add(paddingOf(field, output.length));
    if (letter === "c" || letter === "s") {
      const text = stringArgument(L, index++);
      checkArgument(L, text.length >= size, index, "string too short");
      text.copy(output.add(size || text.length));
    } else if (letter !== "x") writeNumber(output.add(size), field, c.luaL_checknumber(L, index++));
    if (letter === "x" || letter === "s") output.addByte(0);
  }
  return push(L, output.bytes);
}

/** The last result is the position behind the data, counted from 1. */
function unpack(L: State): number {
  const { length } = stringArgument(L, 2);
  const top = c.lua_gettop(L);
  let at = integerArgument(L, 3, 1) - 1;
  checkArgument(L, at !== -1, 3, "offset must be 1 or greater");
  for (const field of fieldsOf(L)) {
    const { letter } = field;
    at += paddingOf(field, at);
    const size = letter === "c" && field.size === 0 ? takeSize(L, top) : field.size;
    checkArgument(L, at >= 0 && size >= 0 && at + size <= length, 2, "data string too short");
    if (c.lua_checkstack(L, 4) === 0) raise(L, "stack overflow (too many results)");
    const data = bytesAt(L, 2);
    const end = letter === "s" ? data.indexOf(0, at) : at + size;
    if (end < 0) raise(L, "unfinished string in data");
    if (letter !== "x") push(L, readValue(Buffer.from(data.subarray(at, end)), field));
    at = letter === "s" ? end + 1 : end;
  }
  push(L, at + 1);
  return c.lua_gettop(L) - top;
}

/** The value before a `c0` is its size, and no result. */
function takeSize(L: State, top: number): number {
  if (c.lua_gettop(L) === top || c.lua_isnumber(L, -1) === 0) raise(L, "format 'c0' needs a previous size");
  const size = Math.trunc(c.lua_tonumber(L, -1));
  pop(L);
  return size;
}

function sizeOf(L: State): number {
  let length = 0;
  for (const field of fieldsOf(L)) {
    checkArgument(L, field.letter !== "s", 1, "option 's' has no fixed size");
    checkArgument(L, field.letter !== "c" || field.size > 0, 1, "option 'c0' has no fixed size");
    length += paddingOf(field, length) + field.size;
  }
  return push(L, length);
}

/** Parses the first argument. */
function* fieldsOf(L: State): Generator<Field> {
  let [isLittle, alignment] = [true, 1];
  for (const [option] of stringArgument(L, 1)
    .toString("latin1")
    .matchAll(/[ciI!]\d+|[^ ]/g)) {
    const letter = option.charAt(0);
    if (letter === "<" || letter === ">") isLittle = letter === "<";
    else if (letter === "!") alignment = sizeOfOption(L, option);
    else yield { letter, size: sizeOfOption(L, option), alignment, isLittle };
  }
}

function sizeOfOption(L: State, option: string): number {
  const size = option.length > 1 ? Number(option.slice(1)) : (sizes[option] ?? -1);
  checkArgument(L, size >= 0, 1, `invalid format option '${option}'`);
  if (size >= 2 ** 31) raise(L, "integral size overflow");
  if (/^i/i.test(option) && size > 32) raise(L, `integral size ${size} is larger than limit of 32`);
  if (option.startsWith("!") && (size === 0 || (size & (size - 1)) !== 0))
    raise(L, `alignment ${size} is not a power of 2`);
  return size;
}

function paddingOf({ letter, size, alignment }: Field, at: number): number {
  const unit = Math.min(size, alignment);
  return unit === 0 || letter === "c" ? 0 : (unit - (at & (unit - 1))) & (unit - 1);
}

function writeNumber(bytes: Buffer, { letter, isLittle }: Field, value: number): void {
  if (letter === "f") bytes.writeFloatBE(value);
  else if (letter === "d") bytes.writeDoubleBE(value);
  else writeInteger(bytes, value);
  if (isLittle) bytes.reverse();
}

function readValue(bytes: Buffer, { letter, isLittle }: Field): number | Buffer {
  if (letter === "c" || letter === "s") return bytes;
  if (isLittle) bytes.reverse();
  if (letter === "f") return bytes.readFloatBE();
  return letter === "d" ? bytes.readDoubleBE() : readInteger(bytes, letter === letter.toLowerCase());
}
