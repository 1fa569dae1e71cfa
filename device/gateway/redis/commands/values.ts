/** The commands on strings. */

import { type ErrorReply, error, isError, ok, type Reply, type Request, valueBytesMax } from "../resp/index.ts";
import { eachArgument, notAnInteger, optionAt, parseInteger, syntaxError, wrongArity, wrongType } from "./arguments.ts";
import { expireAt, isTimeUnit, parseExpiry, type TimeUnit } from "./expiry.ts";
import type { Command, Keyspace, Steps } from "./keyspace.ts";

const tooLong = error("ERR string exceeds maximum allowed size (proto-max-bulk-len)");

/** The options of `SET` and `GETEX`. An option may be repeated, but excludes the others of its field. */
type Options = {
  condition?: "nx" | "xx" | "ifeq" | "ifne";
  /** The argument of `IFEQ` or `IFNE`. */
  compared?: string;
  expiry?: TimeUnit | "keepttl" | "persist";
  /** From the argument of a `TimeUnit`. */
  expiresAtMs?: number;
  returnsOld?: true;
};

/** A key's string, or `null` if the key is absent. */
export function stringAt(keyspace: Keyspace, key: string): string | null | ErrorReply {
  const value = keyspace.get(key) ?? null;
  return value === null || typeof value === "string" ? value : wrongType;
}

/** Sets a key's string, and keeps the time at which it expires. */
export function replace(keyspace: Keyspace, key: string, value: string): void {
  keyspace.set(key, value, keyspace.expiresAtMs(key) ?? null);
}

/** `GET key` */
export function get(keyspace: Keyspace, request: Request): Reply {
  return stringAt(keyspace, request[1] ?? "");
}

/** `SET key value [NX | XX | IFEQ old | IFNE old] [GET] [EX time | PX time | EXAT time | PXAT time | KEEPTTL]` */
export function set(keyspace: Keyspace, request: Request): Reply {
  const key = request[1] ?? "";
  const value = request[2] ?? "";
  if (request.length === 3) {
    keyspace.set(key, value, null);
    return ok;
  }
  const options = parseOptions(keyspace, request, 3, /^(?:nx|xx|ifeq|ifne|get|keepttl)$/);
  if (isError(options)) return options;
  const { condition, compared, expiry, expiresAtMs = null, returnsOld } = options;
  const old = returnsOld || compared !== undefined ? stringAt(keyspace, key) : null;
  if (isError(old)) return old;
  const isBlocked =
    compared === undefined
      ? condition !== undefined && (keyspace.typeOf(key) === undefined) === (condition === "xx")
      : (old === compared) === (condition === "ifne");
  if (isBlocked) return returnsOld ? old : null;
  if (expiry === "keepttl") replace(keyspace, key, value);
  else if (expiresAtMs !== null && expiresAtMs <= keyspace.nowMs()) keyspace.delete(key);
  else keyspace.set(key, value, expiresAtMs);
  return returnsOld ? old : ok;
}

/** `SETNX key value` */
export function setIfAbsent(keyspace: Keyspace, [, key = "", value = ""]: Request): Reply {
  if (keyspace.typeOf(key) !== undefined) return 0;
  keyspace.set(key, value, null);
  return 1;
}

/** `SETEX key time value` and `PSETEX`. */
export function setExpiring(unit: TimeUnit): Command["run"] {
  return (keyspace, request) => {
    const [name = "", key = "", time = "", value = ""] = request;
    return set(keyspace, [name, key, value, unit, time]);
  };
}

/** `GETSET key value` */
export function getAndSet(keyspace: Keyspace, request: Request): Reply {
  return set(keyspace, [...request, "get"]);
}

/** `GETEX key [EX time | PX time | EXAT time | PXAT time | PERSIST]` */
export function getAndExpire(keyspace: Keyspace, request: Request): Reply {
  const [, key = ""] = request;
  const options = parseOptions(keyspace, request, 2, /^persist$/);
  if (options === syntaxError) return syntaxError;
  const value = stringAt(keyspace, key);
  if (typeof value !== "string") return value;
  if (isError(options)) return options;
  if (options.expiresAtMs !== undefined) expireAt(keyspace, key, options.expiresAtMs);
  else if (options.expiry === "persist" && keyspace.expiresAtMs(key) !== null) keyspace.expire(key, null);
  return value;
}

/** `GETDEL key` */
export function getAndDelete(keyspace: Keyspace, [, key = ""]: Request): Reply {
  const value = stringAt(keyspace, key);
  if (typeof value === "string") keyspace.delete(key);
  return value;
}

/** Redis's `DELEX key [IFEQ value | IFNE value]` */
export function deleteIf(keyspace: Keyspace, request: Request): Reply {
  const [, key = "", , compared] = request;
  if (request.length === 2) return Number(keyspace.delete(key));
  if (request.length !== 4) return wrongArity("delex");
  const value = stringAt(keyspace, key);
  if (value === null) return 0;
  if (isError(value)) return error("ERR Key should be of string type if conditions are specified");
  const condition = optionAt(request, 2);
  if (condition !== "ifeq" && condition !== "ifne") return error("ERR Invalid condition. Use IFEQ or IFNE");
  return Number((value === compared) === (condition === "ifeq") && keyspace.delete(key));
}

/** Valkey's `DELIFEQ key value` */
export function deleteIfEqual(keyspace: Keyspace, [, key = "", compared]: Request): Reply {
  const value = stringAt(keyspace, key);
  return isError(value) ? value : Number(value === compared && keyspace.delete(key));
}

/** `MGET key …` */
export function* getAll(keyspace: Keyspace, request: Request): Steps {
  const values: Reply[] = [];
  yield* eachArgument(request, 1, 1, (key) => {
    const value = keyspace.get(key);
    values.push(typeof value === "string" ? value : null);
  });
  return values;
}

/** `MSET key value …` */
export function* setAll(keyspace: Keyspace, request: Request): Steps {
  if (request.length % 2 === 0) return wrongArity("mset");
  yield* eachArgument(request, 1, 2, (key, value) => keyspace.set(key, value, null));
  return ok;
}

/** `MSETNX key value …` */
export function* setAllIfAbsent(keyspace: Keyspace, request: Request): Steps {
  if (request.length % 2 === 0) return wrongArity("msetnx");
  let areAbsent = true;
  yield* eachArgument(request, 1, 2, (key) => {
    areAbsent &&= keyspace.typeOf(key) === undefined;
  });
  if (areAbsent) yield* setAll(keyspace, request);
  return Number(areAbsent);
}

/** `APPEND key value` */
export function append(keyspace: Keyspace, [, key = "", addition = ""]: Request): Reply {
  const old = stringAt(keyspace, key) ?? "";
  if (isError(old)) return old;
  if (old.length + addition.length > valueBytesMax) return tooLong;
  keyspace.patch(key, old + addition, old.length, old.length + addition.length);
  return old.length + addition.length;
}

/** `STRLEN key` */
export function length(keyspace: Keyspace, [, key = ""]: Request): Reply {
  const value = stringAt(keyspace, key) ?? "";
  return isError(value) ? value : value.length;
}

/** `GETRANGE key first last`. Negative positions count from the end. */
export function getRange(keyspace: Keyspace, [, key = "", firstText = "", lastText = ""]: Request): Reply {
  const first = parseInteger(firstText);
  const last = parseInteger(lastText);
  if (first === null || last === null) return notAnInteger;
  const value = stringAt(keyspace, key) ?? "";
  if (isError(value)) return value;
  if (first < 0 && first > last) return "";
  const position = (at: number) => (at < 0 ? Math.max(value.length + at, 0) : at);
  return value.slice(position(Number(first)), position(Number(last)) + 1);
}

/** `SETRANGE key offset value`. Fills a gap with zero bytes. */
export function setRange(keyspace: Keyspace, [, key = "", offsetText = "", part = ""]: Request): Reply {
  const parsed = parseInteger(offsetText);
  if (parsed === null) return notAnInteger;
  const offset = Number(parsed);
  if (offset < 0) return error("ERR offset is out of range");
  const old = stringAt(keyspace, key) ?? "";
  if (isError(old)) return old;
  if (part === "") return old.length;
  if (offset + part.length > valueBytesMax) return tooLong;
  // Joining copies the parts. Slices would keep every earlier value in memory.
  const value = [old.slice(0, offset).padEnd(offset, "\0"), part, old.slice(offset + part.length)].join("");
  keyspace.patch(key, value, offset, offset + part.length);
  return value.length;
}

/** `others` matches the command's options other than times. */
function parseOptions(keyspace: Keyspace, request: Request, first: number, others: RegExp): Options | ErrorReply {
  const options: Options = {};
  let time = "";
  for (let at = first; at < request.length; at += 1) {
    const option = optionAt(request, at);
    if (!isTimeUnit(option) && !others.test(option)) return syntaxError;
    if (isTimeUnit(option) || option === "keepttl" || option === "persist") {
      if ((options.expiry ?? option) !== option) return syntaxError;
      options.expiry = option;
    } else if (option === "nx" || option === "xx" || option === "ifeq" || option === "ifne") {
      if ((options.condition ?? option) !== option) return syntaxError;
      options.condition = option;
    } else options.returnsOld = true;
    if (!isTimeUnit(option) && !option.startsWith("if")) continue;
    at += 1;
    const argument = request[at];
    if (argument === undefined) return syntaxError;
    if (isTimeUnit(option)) time = argument;
    else options.compared = argument;
  }
  if (options.expiry === undefined || !isTimeUnit(options.expiry)) return options;
  const expiresAtMs = parseExpiry(keyspace, request, options.expiry, time);
  if (isError(expiresAtMs)) return expiresAtMs;
  options.expiresAtMs = expiresAtMs;
  return options;
}
