/** Redis's conversions between replies and Lua's values. */

import { double, integer, type Reply, type RespVersion } from "../../gateway/redis/resp/reply.ts";
import { bytesAt, forEachEntry, pop, push, pushField, pushTable, type State, textAt, typeAt } from "./stack.ts";
import { c, LimitExceeded } from "./wasm.ts";

const replyBytesMax = 24 * 2 ** 20;
/** What each value counts beside its length: about its memory in the gateway. */
const valueBytes = 100;
/** Structured cloning and the gateway both recurse over a reply. */
const depthMax = 128;
/** The stack that one level of a conversion may use. */
const slotsPerLevel = 8;

/** Pushes a command's reply, as a script sees it after `redis.setresp(version)`. */
export function pushReply(L: State, reply: Reply, version: RespVersion): number {
  c.lua_checkstack(L, slotsPerLevel);
  if (typeof reply === "string" || typeof reply === "number") return push(L, reply);
  if (reply === null) return pushNull(L, version);
  if (!("kind" in reply)) return pushList(L, reply, version);
  const isResp2 = version === 2;
  switch (reply.kind) {
    case "nullArray":
      return pushNull(L, version);
    case "status":
      return pushTable(L, { ok: reply.text });
    case "error":
      return pushError(L, reply.text);
    case "integer":
      return push(L, Number(reply.text));
    case "boolean":
      return push(L, isResp2 ? Number(reply.value) : reply.value);
    case "double":
      return isResp2 ? push(L, reply.text) : pushTable(L, { double: Number(reply.text.replace("inf", "Infinity")) });
    case "bigNumber":
      return isResp2 ? push(L, reply.text) : pushTable(L, { big_number: reply.text });
    case "verbatim":
      if (isResp2) return push(L, reply.text);
      return pushInside(L, "verbatim_string", () => pushTable(L, { format: "txt", string: reply.text }));
    case "push":
      return pushList(L, reply.items, version);
    case "map":
    case "set":
      if (isResp2) return pushList(L, reply.items, version);
      return pushInside(L, reply.kind, () => {
        c.lua_createtable(L, 0, 0);
        for (const [at, item] of reply.items.entries()) {
          pushReply(L, item, version);
          if (reply.kind === "set") push(L, true);
          if (reply.kind === "set" || at % 2 === 1) c.lua_rawset(L, -3);
        }
      });
  }
}

/** Pushes `{ err = text }`. A text of one word gets the code `ERR`. */
export function pushError(L: State, text: string): number {
  return pushTable(L, { err: text.includes(" ") ? text : `ERR ${text}` });
}

function pushNull(L: State, version: RespVersion): number {
  if (version === 2) push(L, false);
  else c.lua_pushnil(L);
  return 1;
}

function pushList(L: State, items: readonly Reply[], version: RespVersion): number {
  c.lua_createtable(L, items.length, 0);
  for (const [at, item] of items.entries()) {
    pushReply(L, item, version);
    c.lua_rawseti(L, -2, at + 1);
  }
  return 1;
}

function pushInside(L: State, field: string, pushContent: () => void): number {
  c.lua_createtable(L, 0, 1);
  push(L, field);
  pushContent();
  c.lua_rawset(L, -3);
  return 1;
}

/** Converts the result of one script. Its methods throw `LimitExceeded` when the reply becomes too large. */
export class ReplyReader {
  readonly #state: State;
  readonly #version: RespVersion;
  #bytes = 0;

  /** @param version That of `redis.setresp`, which decides what booleans mean. */
  constructor(L: State, version: RespVersion) {
    this.#state = L;
    this.#version = version;
  }

  /** Converts the value at an absolute index. */
  read(index: number, depth = 0): Reply {
    const L = this.#state;
    this.#count(valueBytes);
    switch (typeAt(L, index)) {
      case "string":
        return this.#text(index);
      case "number": {
        const whole = Math.trunc(c.lua_tonumber(L, index));
        // Out of range, the cast in Redis yields the lowest integer on x86.
        return integer(Math.abs(whole) < 2 ** 63 ? BigInt(whole) : -(2n ** 63n));
      }
      case "boolean": {
        const value = c.lua_toboolean(L, index) !== 0;
        if (this.#version === 3) return { kind: "boolean", value };
        return value ? 1 : null;
      }
      case "table": {
        if (depth === depthMax) return { kind: "error", text: "ERR reached lua stack limit" };
        const top = c.lua_gettop(L);
        c.lua_checkstack(L, 2 * slotsPerLevel);
        const reply = this.#readTable(index, depth + 1);
        c.lua_settop(L, top);
        return reply;
      }
      default:
        return null;
    }
  }

  /** The string on top of the stack, with spaces for line breaks, so that it cannot forge a further reply. */
  line(): string {
    this.#count(c.lua_objlen(this.#state, -1));
    // A regular expression would need many times the memory for a text of line breaks.
    const bytes = bytesAt(this.#state, -1).map((byte) => (byte === 10 || byte === 13 ? 32 : byte));
    return Buffer.from(bytes.buffer).toString("latin1");
  }

  /** Leaves the fields that it has tried on the stack. */
  #readTable(table: number, depth: number): Reply {
    const L = this.#state;
    if (pushField(L, table, "err") === "string") return { kind: "error", text: this.line() };
    if (pushField(L, table, "ok") === "string") return { kind: "status", text: this.line() };
    if (pushField(L, table, "double") === "number") return double(c.lua_tonumber(L, -1));
    if (pushField(L, table, "big_number") === "string") return { kind: "bigNumber", text: this.line() };
    if (pushField(L, table, "verbatim_string") === "table") {
      const inner = c.lua_gettop(L);
      const isComplete = pushField(L, inner, "format") === "string" && pushField(L, inner, "string") === "string";
      if (isComplete) return { kind: "verbatim", text: this.#text(-1) };
    }
    const items: Reply[] = [];
    for (const kind of ["map", "set"] as const) {
      if (pushField(L, table, kind) !== "table") continue;
      const inner = c.lua_gettop(L);
      forEachEntry(L, inner, () => {
        items.push(this.read(inner + 1, depth));
        if (kind === "map") items.push(this.read(inner + 2, depth));
      });
      return { kind, items };
    }
    for (;;) {
      c.lua_rawgeti(L, table, items.length + 1);
      if (typeAt(L, -1) === "nil") return items;
      items.push(this.read(c.lua_gettop(L), depth));
      pop(L);
    }
  }

  #text(index: number): string {
    this.#count(c.lua_objlen(this.#state, index));
    return textAt(this.#state, index);
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes <= replyBytesMax) return;
    throw new LimitExceeded(`The script's reply is larger than ${replyBytesMax / 2 ** 20} MB`);
  }
}
