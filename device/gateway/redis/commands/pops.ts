/** The commands that take from the ends of lists and sorted sets. Those that block reply with a null here: the leader waits. */

import { type ErrorReply, error, isError, nullArray, type Reply, type Request } from "../resp/index.ts";
import { optionAt, parseCount, parseDouble, syntaxError, wrongArity } from "./arguments.ts";
import { collect, collectionAt, each, listScored, noKeys, notPositive } from "./collections.ts";
import type { Command, Keyspace, Steps, Wait } from "./keyspace.ts";

type End = "left" | "right" | "min" | "max";

/** The most keys from which one command may choose. */
const keysMax = 1_024;
const tooManyKeys = error(`ERR a pop may name ${keysMax} keys`);

/** `LPOP key [count]` and `RPOP` */
export function popList(end: "left" | "right"): Command["run"] {
  return function* (keyspace, request): Steps {
    const [, key = "", text] = request;
    if (request.length > 3) return wrongArity(optionAt(request, 0));
    const count = parseCount(text ?? "1", 0, notPositive);
    const items = isError(count) ? count : yield* take(keyspace, key, end, count, false);
    if (isError(items)) return items;
    return text === undefined ? (items?.[0] ?? null) : (items ?? nullArray);
  };
}

/** `ZPOPMIN key [count]` and `ZPOPMAX` */
export function popSorted(end: "min" | "max"): Command["run"] {
  return function* (keyspace, request): Steps {
    const [, key = "", text] = request;
    const count = request.length > 3 ? syntaxError : parseCount(text ?? "1", 0, notPositive);
    const inPairs = text !== undefined && keyspace.respVersion() === 3;
    return isError(count) ? count : ((yield* take(keyspace, key, end, count, inPairs)) ?? []);
  };
}

/** `BLPOP key … timeout`, `BRPOP`, `BZPOPMIN` and `BZPOPMAX` */
export function popFirst(end: End): Command["run"] {
  return function* (keyspace, request): Steps {
    const wait = waitOfFirst(request);
    if (isError(wait)) return wait;
    for (const key of wait.keys) {
      const items = yield* take(keyspace, key, end, 1, false);
      if (items !== null) return isError(items) ? items : [key, ...items];
    }
    return nullArray;
  };
}

/** `LMPOP count key … end [COUNT count]` and `ZMPOP`. Their forms with `B` begin with a timeout. */
export function popMany(type: "list" | "zset", keyCountAt: 1 | 2): Command["run"] {
  const ends: readonly End[] = type === "list" ? ["left", "right"] : ["min", "max"];
  return function* (keyspace, request): Steps {
    const keyCount = parseCount(request[keyCountAt], 1, noKeys);
    if (isError(keyCount)) return keyCount;
    const options = request.slice(keyCountAt + 1 + keyCount);
    const end = ends.find((name) => name === optionAt(options, 0));
    if (end === undefined || (options.length > 1 && (options.length < 3 || optionAt(options, 1) !== "count")))
      return syntaxError;
    const count = parseCount(options[2] ?? "1", 1, error("ERR count should be greater than 0"));
    if (isError(count)) return count;
    if (options.length > 3) return syntaxError;
    const wait = waitFor(request.slice(keyCountAt + 1, -options.length), keyCountAt === 2 ? request[1] : "0");
    if (isError(wait)) return wait;
    for (const key of wait.keys) {
      const items = yield* take(keyspace, key, end, count, true);
      if (items !== null) return isError(items) ? items : [key, items];
    }
    return nullArray;
  };
}

/** `LMOVE key target end targetEnd` and `RPOPLPUSH key target`. Their forms with `B` end with a timeout. */
export function move(keyspace: Keyspace, request: Request): Reply {
  const [, key = "", target = ""] = request;
  const name = optionAt(request, 0);
  const [from, to] = name.endsWith("lmove") ? [optionAt(request, 3), optionAt(request, 4)] : ["right", "left"];
  if (![from, to].every((end) => end === "left" || end === "right")) return syntaxError;
  const wait = name.startsWith("b") ? waitOfMove(request) : null;
  if (isError(wait)) return wait;
  const list = collectionAt(keyspace, key, "list");
  if (isError(list)) return list;
  const at = from === "left" ? 0 : list.size - 1;
  const element = list.elements.at(at);
  if (element === undefined) return null;
  const targetList = collectionAt(keyspace, target, "list");
  if (isError(targetList)) return targetList;
  // The push comes first, so that a list of one element keeps its expiry when it is rotated.
  keyspace.splice(target, to === "left" ? 0 : targetList.size, 0, element);
  if (keyspace.rules.takesMovedElement()) keyspace.splice(key, key === target && to === "left" ? at + 1 : at, 1, null);
  return element;
}

/** The wait of `BLPOP` and its relatives. */
export function waitOfFirst(request: Request): Wait | ErrorReply {
  return waitFor(request.slice(1, -1), request.at(-1));
}

/** The wait of `BLMOVE` and `BRPOPLPUSH`. */
export function waitOfMove(request: Request): Wait | ErrorReply {
  return waitFor(request.slice(1, 2), request.at(-1));
}

/** The wait of a valid `BLMPOP` or `BZMPOP`. */
export function waitOfMany(request: Request): Wait | ErrorReply {
  return waitFor(request.slice(3, 3 + Number(request[2])), request[1]);
}

function waitFor(keys: readonly string[], text = ""): Wait | ErrorReply {
  const seconds = parseDouble(text);
  if (seconds === null) return error("ERR timeout is not a float or out of range");
  if (seconds < 0) return error("ERR timeout is negative");
  if (seconds > 9e15) return error("ERR timeout is out of range");
  return keys.length > keysMax ? tooManyKeys : { keys, timeoutMs: Math.ceil(1_000 * seconds) };
}

/** Removes up to `count` elements, or members with their scores. Returns `null` if the key is absent. */
function* take(
  keyspace: Keyspace,
  key: string,
  end: End,
  count: number,
  inPairs: boolean,
): Steps<Reply[] | ErrorReply | null> {
  const value = collectionAt(keyspace, key, end === "left" || end === "right" ? "list" : "zset");
  if (isError(value)) return value;
  if (value.size === 0) return null;
  const taken = Math.min(count, value.size);
  const isReversed = end === "right" || end === "max";
  const start = isReversed ? value.size - taken : 0;
  if (value.type === "list") {
    if (taken > 0) keyspace.splice(key, start, taken, null);
    return yield* collect(value.elements.range(start, start + taken, isReversed));
  }
  yield* each(value.order.range(start, start + taken), ({ member }) => keyspace.deleteField(key, member));
  return yield* listScored(value.order.range(start, start + taken, isReversed), true, inPairs);
}
