/** The commands on single members of a sorted set. */

import type { SortedSet } from "../../../machine/cache/index.ts";
import { double, type ErrorReply, error, isError, nullArray, type Reply, type Request } from "../resp/index.ts";
import { eachArgument, optionAt, parseDouble, syntaxError, wrongArity } from "./arguments.ts";
import { collectionAt, each } from "./collections.ts";
import type { Command, Keyspace, Steps } from "./keyspace.ts";

/** `ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member …` */
export function* add(keyspace: Keyspace, request: Request): Steps {
  const [, key = ""] = request;
  const options = new Set<string>();
  let first = 2;
  for (; /^(?:nx|xx|gt|lt|ch|incr)$/.test(optionAt(request, first)); first += 1) options.add(optionAt(request, first));
  const refusal = refusalOf(options, request.length - first);
  if (refusal !== null) return refusal;
  const pairs: (readonly [member: string, amount: number])[] = [];
  yield* eachArgument(request, first, 2, (text, member) => pairs.push([member, parseDouble(text) ?? Number.NaN]));
  if (pairs.some(([, amount]) => Number.isNaN(amount))) return error("ERR value is not a valid float");
  const set = collectionAt(keyspace, key, "zset");
  if (isError(set)) return set;
  const written = new Map<string, number>();
  let count = 0;
  let result: Reply = null;
  yield* each(pairs, ([member, amount]) => {
    const old = written.get(member) ?? set.scoreOf(member);
    if (options.has(old === undefined ? "xx" : "nx")) return;
    const next = options.has("incr") ? (old ?? 0) + amount : amount;
    if (old !== undefined && ((options.has("gt") && next <= old) || (options.has("lt") && next >= old))) return;
    result = Number.isNaN(next) ? error("ERR resulting score is not a number (NaN)") : double(next);
    if (next === old || Number.isNaN(next)) return;
    written.set(member, next);
    keyspace.setField(key, member, String(next), "zset");
    if (old === undefined || options.has("ch")) count += 1;
  });
  return options.has("incr") ? result : count;
}

/** `ZINCRBY key amount member` */
export function increment(keyspace: Keyspace, [, key = "", ...pair]: Request): Steps {
  return add(keyspace, ["zadd", key, "incr", ...pair]);
}

/** `ZSCORE key member` */
export function score(keyspace: Keyspace, [, key = "", member = ""]: Request): Reply {
  const set = collectionAt(keyspace, key, "zset");
  return isError(set) ? set : scoreIn(set, member);
}

/** `ZMSCORE key member …` */
export function* scores(keyspace: Keyspace, request: Request): Steps {
  const set = collectionAt(keyspace, request[1] ?? "", "zset");
  if (isError(set)) return set;
  const items: Reply[] = [];
  yield* eachArgument(request, 2, 1, (member) => items.push(scoreIn(set, member)));
  return items;
}

/** `ZRANK key member [WITHSCORE]` and `ZREVRANK` */
export function rank(isReversed: boolean): Command["run"] {
  return (keyspace, request) => {
    const [, key = "", member = "", option] = request;
    if (request.length > 4) return wrongArity(optionAt(request, 0));
    if (option !== undefined && optionAt(request, 3) !== "withscore") return syntaxError;
    const set = collectionAt(keyspace, key, "zset");
    if (isError(set)) return set;
    const before = set.rankOf(member);
    if (before === undefined) return option === undefined ? null : nullArray;
    const position = isReversed ? set.size - 1 - before : before;
    return option === undefined ? position : [position, scoreIn(set, member)];
  };
}

function scoreIn(set: SortedSet, member: string): Reply {
  const value = set.scoreOf(member);
  return value === undefined ? null : double(value);
}

function refusalOf(options: ReadonlySet<string>, argumentCount: number): ErrorReply | null {
  if (argumentCount === 0 || argumentCount % 2 === 1) return syntaxError;
  if (options.has("nx") && options.has("xx")) return error("ERR XX and NX options at the same time are not compatible");
  if (["nx", "gt", "lt"].filter((option) => options.has(option)).length > 1) {
    return error("ERR GT, LT, and/or NX options at the same time are not compatible");
  }
  return options.has("incr") && argumentCount > 2
    ? error("ERR INCR option supports a single increment-element pair")
    : null;
}
