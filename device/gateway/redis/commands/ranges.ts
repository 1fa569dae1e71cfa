/** The commands on a range of a sorted set: by rank, by score, or by member among equal scores. */

import { empty, type Scored, type SortedSet } from "../../../machine/cache/index.ts";
import { type ErrorReply, error, isError, type Request } from "../resp/index.ts";
import { optionAt, outOfMemory, parseCount, parseDouble, syntaxError } from "./arguments.ts";
import { collectionAt, each, listScored, parsePositions, type Span } from "./collections.ts";
import type { Command, Keyspace, Steps } from "./keyspace.ts";

type By = "rank" | "score" | "member";

/** What the name of a command determines. Options may set the rest, so `withScores: false` forbids that option. */
type Form = { by?: By; isReversed?: boolean; withScores?: boolean };

/** Whether a member lies before a bound. */
type Bound = (scored: Scored) => boolean;

/** `ZRANGE key from to [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]` and its older forms. */
export function get(fixed: Readonly<Form>): Command["run"] {
  return function* (keyspace, request): Steps {
    const form = { ...fixed };
    const found = select(keyspace, request.slice(1), form);
    return isError(found) ? found : yield* listScored(found, form.withScores === true, keyspace.respVersion() === 3);
  };
}

/** `ZRANGESTORE target key from to …` */
export function* store(keyspace: Keyspace, request: Request): Steps {
  const found = select(keyspace, request.slice(2), { withScores: false });
  if (isError(found)) return found;
  let set = empty.zset;
  yield* each(found, ({ member, score }) => {
    set = set.with(member, String(score));
  });
  return (yield* keyspace.store(request[1] ?? "", set)) ? set.size : outOfMemory;
}

/** `ZCOUNT key min max` and `ZLEXCOUNT` */
export function count(by: By): Command["run"] {
  return (keyspace, [, key = "", min, max]) => {
    const found = locate(keyspace, key, by, min, max);
    return isError(found) ? found : found.span[1] - found.span[0];
  };
}

/** `ZREMRANGEBYRANK key min max`, `ZREMRANGEBYSCORE` and `ZREMRANGEBYLEX` */
export function remove(by: By): Command["run"] {
  return function* (keyspace, [, key = "", min, max]): Steps {
    const found = locate(keyspace, key, by, min, max);
    if (isError(found)) return found;
    yield* each(found.set.order.range(...found.span), ({ member }) => keyspace.deleteField(key, member));
    return found.span[1] - found.span[0];
  };
}

/** `words` begin with the key. Completes `form`. */
function select(keyspace: Keyspace, words: Request, form: Form): Iterable<Scored> | ErrorReply {
  const limit = parseOptions(words, form);
  if (isError(limit)) return limit;
  const { by = "rank", isReversed = false } = form;
  if (limit.count !== -1 && by === "rank") {
    return error("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
  }
  if (form.withScores === true && by === "member")
    return error("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
  const [key = "", from, to] = words;
  const found = isReversed && by !== "rank" ? locate(keyspace, key, by, to, from) : locate(keyspace, key, by, from, to);
  if (isError(found)) return found;
  const { order, size } = found.set;
  const [start, end] = found.span;
  if (by === "rank") return isReversed ? order.range(size - end, size - start, true) : order.range(start, end);
  const { offset } = limit;
  if (offset < 0) return [];
  const length = limit.count < 0 ? end - start - offset : Math.min(limit.count, end - start - offset);
  return isReversed
    ? order.range(end - offset - length, end - offset, true)
    : order.range(start + offset, start + offset + length);
}

function parseOptions(words: Request, form: Form): { readonly offset: number; readonly count: number } | ErrorReply {
  let limit = { offset: 0, count: -1 };
  for (let at = 3; at < words.length; at += 1) {
    const option = optionAt(words, at);
    if (option === "withscores" && form.withScores !== false) form.withScores = true;
    else if (option === "rev" && form.isReversed === undefined) form.isReversed = true;
    else if (option === "byscore" && form.by === undefined) form.by = "score";
    else if (option === "bylex" && form.by === undefined) form.by = "member";
    else if (option === "limit" && at + 2 < words.length) {
      const [offset, most] = [parseCount(words[at + 1]), parseCount(words[at + 2])];
      if (isError(offset)) return offset;
      if (isError(most)) return most;
      limit = { offset, count: most };
      at += 2;
    } else return syntaxError;
  }
  return limit;
}

function locate(
  keyspace: Keyspace,
  key: string,
  by: By,
  min = "",
  max = "",
): { readonly set: SortedSet; readonly span: Span } | ErrorReply {
  const bounds = by === "rank" ? parsePositions(min, max) : parseBounds(by, min, max);
  if (isError(bounds)) return bounds;
  const set = collectionAt(keyspace, key, "zset");
  if (isError(set)) return set;
  if (typeof bounds === "function") return { set, span: bounds(set.size) };
  const start = set.order.count(bounds.lower);
  return { set, span: [start, Math.max(start, set.order.count(bounds.upper))] };
}

function parseBounds(
  by: "score" | "member",
  min: string,
  max: string,
): { readonly lower: Bound; readonly upper: Bound } | ErrorReply {
  const parse = by === "score" ? parseScoreBound : parseMemberBound;
  // A member that equals a bound lies before an exclusive minimum, and before an inclusive maximum.
  const [lower, upper] = [parse(min, min.startsWith("(")), parse(max, !max.startsWith("("))];
  if (lower !== null && upper !== null) return { lower, upper };
  return error(by === "score" ? "ERR min or max is not a float" : "ERR min or max not valid string range item");
}

function parseScoreBound(text: string, isEqualBefore: boolean): Bound | null {
  const bound = parseDouble(text.replace(/^\(/, "") || "0");
  return bound === null ? null : ({ score }) => score < bound || (isEqualBefore && score === bound);
}

function parseMemberBound(text: string, isEqualBefore: boolean): Bound | null {
  if (text === "-" || text === "+") return () => text === "+";
  const bound = text.slice(1);
  return /^[[(]/.test(text) ? ({ member }) => member < bound || (isEqualBefore && member === bound) : null;
}
