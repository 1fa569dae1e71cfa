/** The libraries for numbers: `bit`, Redis's `math.random`, and integers of 64 bits in a Lua whose `long` has 32. */

import { checkArgument, type Library, type LuaFunction, pop, push, raise, type State, textAt } from "./stack.ts";
import { c } from "./wasm.ts";

/** Formats a number as C's `%.Ng` does. */
export function formatNumber(L: State, value: number, digits: number): string {
  if (Number.isInteger(value) && value !== 0 && Math.abs(value) < 10 ** Math.min(digits, 15)) return String(value);
  // The method of a string, which exists even if the script has replaced its globals.
  push(L, `%.${digits}g`);
  push(L, "format");
  c.lua_gettable(L, -2);
  c.lua_insert(L, -2);
  push(L, value);
  c.lua_call(L, 2, 1);
  const text = textAt(L, -1);
  pop(L);
  return text;
}

/** Extends `string.format` to integers of 64 bits, such as times in milliseconds: it passes them on as text. */
export function wideFormat(format: LuaFunction): LuaFunction {
  return (L) => {
    const text = textAt(L, 1);
    let [rewritten, copied, index] = ["", 0, 1];
    for (const match of text.matchAll(/%(?:%|([-+ #0]{0,5})(\d{0,2})(?:\.(\d{0,2}))?(.))/gs)) {
      const [whole, flags = "", width, precision, kind] = match;
      if (kind === undefined) continue;
      index += 1;
      if (index > c.lua_gettop(L)) break;
      const value = Math.trunc(c.lua_tonumber(L, index));
      if (!"diouxX".includes(kind) || (value >= 0 && value < 2 ** 31)) continue;
      push(L, formatInteger(value, kind, flags, Number(width), precision));
      c.lua_replace(L, index);
      rewritten += `${text.slice(copied, match.index)}%s`;
      copied = match.index + whole.length;
    }
    if (copied > 0) {
      push(L, rewritten + text.slice(copied));
      c.lua_replace(L, 1);
    }
    return format(L);
  };
}

function formatInteger(value: number, kind: string, flags: string, width: number, precision?: string): string {
  const isSigned = kind === "d" || kind === "i";
  const exact = value >= -(2 ** 63) && value < 2 ** (isSigned ? 63 : 64) ? BigInt(value) : -(2n ** 63n);
  const magnitude = isSigned && exact < 0 ? -exact : BigInt.asUintN(64, exact);
  const digits = magnitude.toString({ o: 8, x: 16, X: 16 }[kind] ?? 10).padStart(Number(precision ?? 0), "0");
  const sign = exact < 0 ? "-" : (["+", " "].find((flag) => flags.includes(flag)) ?? "");
  const prefix = isSigned ? sign : ((flags.includes("#") ? { o: "0", x: "0x", X: "0x" }[kind] : "") ?? "");
  const hasZeros = flags.includes("0") && !flags.includes("-") && precision === undefined;
  const text = prefix + digits.padStart(hasZeros ? width - prefix.length : 0, "0");
  const padded = flags.includes("-") ? text.padEnd(width) : text.padStart(width);
  return kind === "X" ? padded.toUpperCase() : padded;
}

/** Extends `tonumber` with a base to 64 bits. */
export function wideToNumber(toNumber: LuaFunction): LuaFunction {
  return (L) => {
    const base = Math.trunc(c.lua_tonumber(L, 2));
    toNumber(L);
    // C's `strtoul` returns its maximum for larger numbers.
    if (base === 0 || base === 10 || c.lua_tonumber(L, -1) !== 2 ** 32 - 1) return 1;
    return push(L, Math.min(Number.parseInt(textAt(L, 1), base), 2 ** 64));
  };
}

/** The state of POSIX's `lrand48`. */
export type RandomState = { state: bigint };

/** The state after `srand48`. */
export function seededState(seed: number): RandomState {
  return { state: (BigInt(seed >>> 0) << 16n) + 0x330en };
}

/** `math.random` and `math.randomseed`, which yield the same numbers as in Redis. `seeded` belongs to the running script. */
export function randomLibrary(script: () => { seeded: RandomState | null }): Library {
  const unseeded: RandomState = { state: 0x1234_abcd_330en };
  const integerAt = (L: State, index: number): number => c.luaL_checknumber(L, index) | 0;
  return {
    random: (L) => {
      const generator = script().seeded ?? unseeded;
      generator.state = BigInt.asUintN(48, generator.state * 0x5_deec_e66dn + 11n);
      const fraction = (Number(generator.state >> 17n) % (2 ** 31 - 1)) / (2 ** 31 - 1);
      const count = c.lua_gettop(L);
      if (count === 0) return push(L, fraction);
      if (count > 2) raise(L, "wrong number of arguments");
      const [low, high] = [count === 2 ? integerAt(L, 1) : 1, integerAt(L, count)];
      checkArgument(L, low <= high, count, "interval is empty");
      return push(L, Math.floor(fraction * (high - low + 1)) + low);
    },
    randomseed: (L) => {
      script().seeded = seededState(integerAt(L, 1));
      return 0;
    },
  };
}

/** The library `bit`: operations on signed integers of 32 bits. */
export const bitLibrary: Library = {
  tobit: (L) => push(L, bitsAt(L, 1)),
  bnot: (L) => push(L, ~bitsAt(L, 1)),
  band: folding((a, b) => a & b),
  bor: folding((a, b) => a | b),
  bxor: folding((a, b) => a ^ b),
  lshift: shifting((bits, by) => bits << by),
  rshift: shifting((bits, by) => bits >>> by),
  arshift: shifting((bits, by) => bits >> by),
  rol: shifting((bits, by) => (bits << by) | (bits >>> -by)),
  ror: shifting((bits, by) => (bits >>> by) | (bits << -by)),
  bswap: (L) => {
    const bits = bitsAt(L, 1);
    return push(L, (bits << 24) | ((bits & 0xff00) << 8) | ((bits >>> 8) & 0xff00) | (bits >>> 24));
  },
  tohex: (L) => {
    const digits = (bitsAt(L, 1) >>> 0).toString(16).padStart(8, "0");
    const count = c.lua_gettop(L) < 2 ? 8 : bitsAt(L, 2);
    return push(L, (count < 0 ? digits.toUpperCase() : digits).slice(Math.max(0, 8 - Math.abs(count))));
  },
};

function bitsAt(L: State, index: number): number {
  // The sum has no bits for a fraction, so it rounds half to even, as the original library does.
  return (c.luaL_checknumber(L, index) + (2 ** 52 + 2 ** 51)) | 0;
}

function folding(combine: (a: number, b: number) => number): LuaFunction {
  return (L) => {
    let bits = bitsAt(L, 1);
    for (let index = c.lua_gettop(L); index > 1; index -= 1) bits = combine(bits, bitsAt(L, index));
    return push(L, bits);
  };
}

function shifting(shift: (bits: number, by: number) => number): LuaFunction {
  return (L) => push(L, shift(bitsAt(L, 1), bitsAt(L, 2)) | 0);
}
