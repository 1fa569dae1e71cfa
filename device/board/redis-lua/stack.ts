/** Moves values between JavaScript and the stack of a Lua state, `L`. Strings are binary: one character for each byte. */

import { c, functionAt, memory, pointerTo } from "./wasm.ts";

/** The address of a `lua_State`. Each coroutine has its own. */
export type State = number;

/** A function that Lua can call. It finds its arguments on the stack, and returns the number of results that it has pushed. */
export type LuaFunction = (L: State) => number;

/** The members of a global table, such as `redis`. */
export type Library = Readonly<Record<string, LuaFunction | string | number | null>>;

/** The pseudo-index of the global table. */
export const globals = -10_002;

const typeNames = ["nil", "boolean", "null", "number", "string", "table", "function", "userdata", "thread"] as const;

/** The type of a value. `cjson.null` is the only light userdata. */
export function typeAt(L: State, index: number): (typeof typeNames)[number] {
  return typeNames[c.lua_type(L, index)] ?? "nil";
}

/** A view of a string, valid until Lua allocates. A number is converted in place; other values are empty. */
export function bytesAt(L: State, index: number): Buffer {
  const address = c.lua_tolstring(L, index, 0);
  return memory.subarray(address, address === 0 ? 0 : address + c.lua_objlen(L, index));
}

/** A copy of `bytesAt`. */
export function textAt(L: State, index: number): string {
  const address = c.lua_tolstring(L, index, 0);
  return address === 0 ? "" : memory.toString("latin1", address, address + c.lua_objlen(L, index));
}

/** Like `bytesAt`, but raises Lua's error for an argument that is no string. */
export function stringArgument(L: State, index: number): Buffer {
  c.luaL_checklstring(L, index, 0);
  return bytesAt(L, index);
}

/** An optional argument that is a number, without its fraction. */
export function integerArgument(L: State, index: number, absent: number): number {
  return typeAt(L, index) === "nil" ? absent : Math.trunc(c.luaL_checknumber(L, index)) || 0;
}

/** Removes values from the top of the stack. */
export function pop(L: State, count = 1): void {
  c.lua_settop(L, -count - 1);
}

/** Calls `use` with the address of a copy that ends with a zero byte. If Lua raises an error, the copy stays until the script ends. */
function withCopy(text: string | Uint8Array, use: (address: number) => number): number {
  const address = c.malloc(text.length + 1);
  if (typeof text === "string") memory.write(text, address, "latin1");
  else memory.set(text, address);
  memory[address + text.length] = 0;
  const result = use(address);
  c.free(address);
  return result;
}

/** Pushes a value; `null` is `cjson.null`. Returns 1, the result of a `LuaFunction` that returns this value. */
export function push(L: State, value: Library[string] | boolean | Uint8Array): 1 {
  if (value === null) c.lua_pushlightuserdata(L, 0);
  else if (typeof value === "number") c.lua_pushnumber(L, value);
  else if (typeof value === "boolean") c.lua_pushboolean(L, Number(value));
  else if (typeof value === "function") c.lua_pushcclosure(L, pointerTo(value), 0);
  else withCopy(value, (address) => c.lua_pushlstring(L, address, value.length));
  return 1;
}

/** Pushes a table with these fields. */
export function pushTable(L: State, fields: Library): 1 {
  c.lua_createtable(L, 0, 0);
  for (const [name, value] of Object.entries(fields)) {
    push(L, name);
    push(L, value);
    c.lua_rawset(L, -3);
  }
  return 1;
}

/** Pushes a field of the table at an absolute index, ignoring metatables, and returns its type. */
export function pushField(L: State, table: number, name: string): ReturnType<typeof typeAt> {
  push(L, name);
  c.lua_rawget(L, table);
  return typeAt(L, -1);
}

/** Calls `visit` for each entry of the table at an absolute index, with the key at -2 and the value at -1. */
export function forEachEntry(L: State, table: number, visit: () => void): void {
  for (c.lua_pushnil(L); c.lua_next(L, table) !== 0; pop(L)) visit();
}

/** Returns one of Lua's own functions, so that a replacement can call it with the same stack. */
export function builtIn(L: State, library: string, name: string): LuaFunction {
  pushField(L, globals, library);
  pushField(L, c.lua_gettop(L), name);
  const pointer = c.lua_tocfunction(L, -1);
  pop(L, 2);
  return functionAt(pointer);
}

/** Compiles text or loads bytecode. Pushes the function and returns true, or pushes the error. */
export function load(L: State, code: string | Uint8Array, name: string): boolean {
  return (
    withCopy(name, (named) => withCopy(code, (address) => c.luaL_loadbuffer(L, address, code.length, named))) === 0
  );
}

/** Raises an error that begins with the caller's position, as `luaL_error` does. */
export function raise(L: State, message: string): never {
  c.luaL_where(L, 1);
  push(L, message);
  c.lua_concat(L, 2);
  c.lua_error(L);
  throw new Error("lua_error has returned");
}

/** Raises Lua's error for a bad argument, unless `isGood`. */
export function checkArgument(L: State, isGood: boolean, index: number, problem: string): void {
  if (!isGood) withCopy(problem, (address) => c.luaL_argerror(L, index, address));
}
