/** The library `cmsgpack`, and its decoder. As in Redis, it has neither MessagePack's binary type nor its extensions. */

import { readInteger } from "./integers.ts";
import { pack } from "./msgpack-encoder.ts";
import { bytesAt, integerArgument, type Library, push, raise, type State, stringArgument } from "./stack.ts";
import { c } from "./wasm.ts";

/** The functions of `cmsgpack`. */
export const cmsgpackLibrary: Library = {
  pack,
  unpack: (L) => unpack(L, 0, 0),
  unpack_one: (L) => unpack(L, 1, integerArgument(L, 2, 0)),
  unpack_limit: (L) => unpack(L, Math.trunc(c.luaL_checknumber(L, 2)), integerArgument(L, 3, 0)),
};

/** With a limit or an offset, the first result is the offset of the next value, or -1 at the end. */
function unpack(L: State, limit: number, offset: number): number {
  const { length } = stringArgument(L, 1);
  if (offset < 0 || limit < 0) raise(L, `Invalid request to unpack with offset of ${offset} and limit of ${limit}.`);
  if (offset > length) raise(L, `Start offset ${offset} greater than input length ${length}.`);
  const takesAll = limit === 0 && offset === 0;
  const decoder = new Decoder(L, offset);
  let count = 0;
  for (; decoder.at < length && (takesAll || count < limit); count += 1) decoder.pushValue();
  if (takesAll) return count;
  push(L, decoder.at === length ? -1 : decoder.at);
  c.lua_insert(L, -count - 1);
  return count + 1;
}

/** Decodes the first argument. */
class Decoder {
  at: number;
  readonly #state: State;

  constructor(L: State, offset: number) {
    this.#state = L;
    this.at = offset;
  }

  pushValue(): void {
    const L = this.#state;
    if (c.lua_checkstack(L, 4) === 0)
      raise(L, "too many return values at once; use unpack_one or unpack_limit instead.");
    const tag = this.#take(1).readUInt8();
    if (tag === 0xc0) c.lua_pushnil(L);
    else if (tag >= 0x80 && tag < 0xa0) this.#pushTable(tag & 15, tag >= 0x90);
    else if (tag >= 0xdc && tag < 0xe0) this.#pushTable(this.#integer(2 << (tag & 1)), tag < 0xde);
    else push(L, this.#scalar(tag));
  }

  #scalar(tag: number): number | boolean | string {
    if (tag < 0x80) return tag;
    if (tag >= 0xe0) return tag - 256;
    if (tag < 0xc0) return this.#take(tag & 31).toString("latin1");
    if (tag >= 0xd9) return this.#take(this.#integer(1 << (tag - 0xd9))).toString("latin1");
    if (tag === 0xc2 || tag === 0xc3) return tag === 0xc3;
    if (tag === 0xca) return this.#take(4).readFloatBE();
    if (tag === 0xcb) return this.#take(8).readDoubleBE();
    // Redis reads an unsigned number of 64 bits as a signed one.
    if (tag >= 0xcc && tag <= 0xd3) return this.#integer(1 << (tag & 3), tag >= 0xcf);
    return raise(this.#state, "Bad data format in input.");
  }

  #pushTable(count: number, isArray: boolean): void {
    const L = this.#state;
    c.lua_createtable(L, 0, 0);
    for (let index = 1; index <= count; index += 1) {
      if (isArray) push(L, index);
      else this.pushValue();
      this.pushValue();
      c.lua_rawset(L, -3);
    }
  }

  #integer(size: number, isSigned = false): number {
    return readInteger(this.#take(size), isSigned);
  }

  /** Valid until Lua allocates. */
  #take(count: number): Buffer {
    const bytes = bytesAt(this.#state, 1).subarray(this.at, this.at + count);
    if (bytes.length < count) raise(this.#state, "Missing bytes in input.");
    this.at += count;
    return bytes;
  }
}
