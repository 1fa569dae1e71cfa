/** The commands on lists, other than pops. */

import { error, isError, ok, type Reply, type Request } from "../resp/index.ts";
import { eachArgument, optionAt, parseCount, syntaxError } from "./arguments.ts";
import { collect, collectionAt, each, parsePositions } from "./collections.ts";
import type { Command, Keyspace, Steps } from "./keyspace.ts";

const rankIsZero = error(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
);

/** `LPUSH key element …`, `RPUSH`, and their forms with `X`, which create no list. */
export function push(end: "left" | "right", creates: boolean): Command["run"] {
  return function* (keyspace, request): Steps {
    const [, key = ""] = request;
    const list = collectionAt(keyspace, key, "list");
    if (isError(list)) return list;
    let { size } = list;
    if (size === 0 && !creates) return 0;
    yield* eachArgument(request, 2, 1, (element) => {
      keyspace.splice(key, end === "left" ? 0 : size, 0, element);
      size += 1;
    });
    return size;
  };
}

/** `LINDEX key position` */
export function get(keyspace: Keyspace, [, key = "", text]: Request): Reply {
  const list = collectionAt(keyspace, key, "list");
  if (isError(list)) return list;
  const at = list.size === 0 ? 0 : parseCount(text);
  return isError(at) ? at : (list.elements.at(at < 0 ? list.size + at : at) ?? null);
}

/** `LSET key position element` */
export function set(keyspace: Keyspace, [, key = "", text, element = ""]: Request): Reply {
  const list = collectionAt(keyspace, key, "list");
  if (isError(list)) return list;
  if (list.size === 0) return error("ERR no such key");
  const at = parseCount(text);
  if (isError(at)) return at;
  if (at < -list.size || at >= list.size) return error("ERR index out of range");
  keyspace.splice(key, at < 0 ? list.size + at : at, 1, element);
  return ok;
}

/** `LRANGE key first last` */
export function* range(keyspace: Keyspace, [, key = "", first, last]: Request): Steps {
  const spanIn = parsePositions(first, last);
  if (isError(spanIn)) return spanIn;
  const list = collectionAt(keyspace, key, "list");
  return isError(list) ? list : yield* collect(list.elements.range(...spanIn(list.size)));
}

/** `LTRIM key first last` */
export function trim(keyspace: Keyspace, [, key = "", first, last]: Request): Reply {
  const spanIn = parsePositions(first, last);
  if (isError(spanIn)) return spanIn;
  const list = collectionAt(keyspace, key, "list");
  if (isError(list)) return list;
  const [start, end] = spanIn(list.size);
  if (end < list.size) keyspace.splice(key, end, list.size - end, null);
  if (start > 0) keyspace.splice(key, 0, start, null);
  return ok;
}

/** `LINSERT key BEFORE | AFTER pivot element` */
export function* insert(keyspace: Keyspace, request: Request): Steps {
  const [, key = "", , pivot, element = ""] = request;
  const side = optionAt(request, 2);
  if (side !== "before" && side !== "after") return syntaxError;
  const list = collectionAt(keyspace, key, "list");
  if (isError(list)) return list;
  if (list.size === 0) return 0;
  let at = 0;
  yield* each(list.elements.range(0, list.size), (other) => (other === pivot ? "stop" : at++));
  if (at === list.size) return -1;
  keyspace.splice(key, side === "after" ? at + 1 : at, 0, element);
  return list.size + 1;
}

/** `LREM key count element`. A negative count begins at the right, and 0 removes all. */
export function* remove(keyspace: Keyspace, [, key = "", text, element]: Request): Steps {
  const count = parseCount(text);
  if (isError(count)) return count;
  const list = collectionAt(keyspace, key, "list");
  if (isError(list)) return list;
  let [seen, removed] = [0, 0];
  yield* each(list.elements.range(0, list.size, count < 0), (other) => {
    seen += 1;
    if (other !== element) return undefined;
    keyspace.splice(key, count < 0 ? list.size - seen : seen - 1 - removed, 1, null);
    removed += 1;
    return removed === Math.abs(count) ? "stop" : undefined;
  });
  return removed;
}

/** `LPOS key element [RANK rank] [COUNT count] [MAXLEN length]` */
export function* find(keyspace: Keyspace, request: Request): Steps {
  const [, key = "", element] = request;
  const options: { rank?: number; count?: number; maxlen?: number } = {};
  for (let at = 3; at < request.length; at += 2) {
    const [option, text] = [optionAt(request, at), request[at + 1]];
    if (text === undefined || (option !== "rank" && option !== "count" && option !== "maxlen")) return syntaxError;
    const value =
      option === "rank"
        ? parseCount(text)
        : parseCount(text, 0, error(`ERR ${option.toUpperCase()} can't be negative`));
    if (isError(value)) return value;
    if (option === "rank" && value === 0) return rankIsZero;
    options[option] = value;
  }
  const list = collectionAt(keyspace, key, "list");
  if (isError(list)) return list;
  const { rank = 1, count = 1, maxlen } = options;
  const found: number[] = [];
  let [seen, matches] = [0, 0];
  yield* each(list.elements.range(0, list.size, rank < 0), (other) => {
    seen += 1;
    if (other === element && ++matches >= Math.abs(rank)) found.push(rank < 0 ? list.size - seen : seen - 1);
    return seen === maxlen || (count > 0 && found.length === count) ? "stop" : undefined;
  });
  return options.count === undefined ? (found[0] ?? null) : found;
}
