/** The commands that set and report when a key expires. */

import { type ErrorReply, error, isError, type Reply, type Request } from "../resp/index.ts";
import { fitsInteger, notAnInteger, optionAt, parseInteger } from "./arguments.ts";
import type { Command, Keyspace } from "./keyspace.ts";
import { quotable } from "./unknown.ts";

/** How a time is given, by the option of `SET`: in seconds or milliseconds, from now or from 1970. */
export type TimeUnit = keyof typeof units;

const units = {
  ex: { ms: 1_000, isRelative: true },
  px: { ms: 1, isRelative: true },
  exat: { ms: 1_000, isRelative: false },
  pxat: { ms: 1, isRelative: false },
};

/** Whether an option in lower case is followed by a time. */
export function isTimeUnit(option: string): option is TimeUnit {
  return Object.hasOwn(units, option);
}

/** Parses the time of `SET` and its relatives, which must be positive, into the cache's time. */
export function parseExpiry(keyspace: Keyspace, request: Request, unit: TimeUnit, text: string): number | ErrorReply {
  const atMs = parseTime(keyspace, request, unit, text);
  return isError(atMs) || Number(text) > 0 ? atMs : invalidTime(request);
}

/** Changes when an existing key expires, or deletes it if that time has come. */
export function expireAt(keyspace: Keyspace, key: string, atMs: number): void {
  if (atMs <= keyspace.nowMs()) keyspace.delete(key);
  else keyspace.expire(key, atMs);
}

/** `EXPIRE key time [NX | XX | GT | LT]`, `PEXPIRE`, `EXPIREAT` and `PEXPIREAT`. */
export function expire(unit: TimeUnit): Command["run"] {
  return (keyspace, request) => {
    const [, key = "", text = ""] = request;
    const options = new Set<string>();
    for (let at = 3; at < request.length; at += 1) {
      const option = optionAt(request, at);
      if (!/^(?:nx|xx|gt|lt)$/.test(option)) return error(`ERR Unsupported option ${quotable(request[at] ?? "")}`);
      options.add(option);
    }
    if (options.has("nx") && options.size > 1) return incompatible("NX and XX, GT or LT");
    if (options.has("gt") && options.has("lt")) return incompatible("GT and LT");
    const atMs = parseTime(keyspace, request, unit, text);
    if (isError(atMs)) return atMs;
    const oldMs = keyspace.expiresAtMs(key);
    if (oldMs === undefined || options.has(oldMs === null ? "xx" : "nx")) return 0;
    if (options.has("gt") && (oldMs === null || atMs <= oldMs)) return 0;
    if (options.has("lt") && oldMs !== null && atMs >= oldMs) return 0;
    expireAt(keyspace, key, atMs);
    return 1;
  };
}

/** `TTL key`, `PTTL`, `EXPIRETIME` and `PEXPIRETIME`. */
export function report(unit: TimeUnit): Command["run"] {
  const { ms, isRelative } = units[unit];
  return (keyspace, [, key = ""]) => {
    const atMs = keyspace.expiresAtMs(key);
    if (atMs === undefined) return -2;
    if (atMs === null) return -1;
    const reportedMs = isRelative ? atMs - keyspace.nowMs() : atMs + keyspace.wallAheadMs();
    return Math.round(Math.min(Math.max(reportedMs, 0), Number.MAX_SAFE_INTEGER) / ms);
  };
}

/** `PERSIST key` */
export function persist(keyspace: Keyspace, [, key = ""]: Request): Reply {
  if (typeof keyspace.expiresAtMs(key) !== "number") return 0;
  keyspace.expire(key, null);
  return 1;
}

/** Redis accepts any time that fits into 64 bits. Here a time after the year 287,396 becomes that year. */
function parseTime(keyspace: Keyspace, request: Request, unit: TimeUnit, text: string): number | ErrorReply {
  const count = parseInteger(text);
  if (count === null) return notAnInteger;
  const { ms, isRelative } = units[unit];
  const baseMs = isRelative ? keyspace.nowMs() + keyspace.wallAheadMs() : 0;
  if (typeof count === "bigint") {
    const spanMs = count * BigInt(ms);
    if (!fitsInteger(spanMs) || !fitsInteger(spanMs + BigInt(baseMs))) return invalidTime(request);
  }
  return Math.min(Number(count) * ms + baseMs - keyspace.wallAheadMs(), Number.MAX_SAFE_INTEGER);
}

function invalidTime(request: Request): ErrorReply {
  return error(`ERR invalid expire time in '${optionAt(request, 0)}' command`);
}

function incompatible(options: string): ErrorReply {
  return error(`ERR ${options} options at the same time are not compatible`);
}
