/** Unions, intersections and differences of sets and sorted sets. */

import { empty, type MemberSet, type SortedSet } from "../../../machine/cache/index.ts";
import { type ErrorReply, error, isError, members, type Request } from "../resp/index.ts";
import { optionAt, outOfMemory, parseCount, parseDouble, syntaxError, wrongType } from "./arguments.ts";
import { collect, each, listScored, noKeys } from "./collections.ts";
import type { Command, Keyspace, Steps } from "./keyspace.ts";

type Combination = "union" | "intersection" | "difference";
type Outcome = "reply" | "store" | "count";
type Source = { readonly set: MemberSet | SortedSet; weight: number };
type Aggregate = (one: number, other: number) => number;
type Options = { aggregate: Aggregate; withScores: boolean; limit: number };

/** A short request can name a large set many times, and all other commands wait meanwhile. */
const keysMax = 512;
const membersMax = 5_000_000;
const tooLarge = error(`ERR a combination is limited to ${keysMax} keys with ${membersMax} members in all`);

const negativeLimit = error("ERR LIMIT can't be negative");

/** As in Redis, the sum of opposite infinities is 0. */
const sum: Aggregate = (one, other) => one + other || 0;
const aggregates = new Map([
  ["sum", sum],
  ["min", Math.min],
  ["max", Math.max],
]);

/** `SUNION key …`, `SINTER` and `SDIFF`. Their forms with `STORE` begin with the target. */
export function ofSets(combination: Combination, outcome: "reply" | "store"): Command["run"] {
  return function* (keyspace, request): Steps {
    const sources = sourcesAt(keyspace, request.slice(outcome === "store" ? 2 : 1), false);
    if (isError(sources)) return sources;
    const scores = yield* combine(combination, sources, sum);
    if (outcome === "reply") return members(yield* collect(scores.keys()));
    let set = empty.set;
    yield* each(scores.keys(), (member) => {
      set = set.with(member, "");
    });
    return (yield* keyspace.store(request[1] ?? "", set)) ? set.size : outOfMemory;
  };
}

/** `SINTERCARD count key … [LIMIT limit]` */
export function* countCommon(keyspace: Keyspace, request: Request): Steps {
  const keyCount = parseCount(request[1], 1, noKeys);
  if (isError(keyCount)) return keyCount;
  if (keyCount > request.length - 2) return error("ERR Number of keys can't be greater than number of args");
  const options = parseOptions(request.slice(2 + keyCount), ["limit"], []);
  if (isError(options)) return options;
  const sources = sourcesAt(keyspace, request.slice(2, 2 + keyCount), false);
  return isError(sources) ? sources : Math.min((yield* combine("intersection", sources, sum)).size, options.limit);
}

/** `ZUNION count key … [WEIGHTS weight …] [AGGREGATE how] [WITHSCORES]`, `ZINTER`, `ZDIFF`, and their other forms. */
export function ofSortedSets(combination: Combination, outcome: Outcome): Command["run"] {
  const first = outcome === "store" ? 3 : 2;
  const weighing = combination === "difference" ? [] : ["weights", "aggregate"];
  const names = { reply: [...weighing, "withscores"], store: weighing, count: ["limit"] }[outcome];
  return function* (keyspace, request): Steps {
    const keyCount = parseCount(request[first - 1]);
    if (isError(keyCount)) return keyCount;
    if (keyCount < 1) return error(`ERR at least 1 input key is needed for '${optionAt(request, 0)}' command`);
    if (keyCount > request.length - first) return syntaxError;
    const sources = sourcesAt(keyspace, request.slice(first, first + keyCount), true);
    if (isError(sources)) return sources;
    const options = parseOptions(request.slice(first + keyCount), names, sources);
    if (isError(options)) return options;
    const scores = yield* combine(combination, sources, options.aggregate);
    if (outcome === "count") return Math.min(scores.size, options.limit);
    let set = empty.zset;
    yield* each(scores, ([member, score]) => {
      set = set.with(member, String(score));
    });
    if (outcome === "store") return (yield* keyspace.store(request[1] ?? "", set)) ? set.size : outOfMemory;
    return yield* listScored(set.order.range(0, set.size), options.withScores, keyspace.respVersion() === 3);
  };
}

function sourcesAt(keyspace: Keyspace, keys: readonly string[], mayBeSorted: boolean): Source[] | ErrorReply {
  if (keys.length > keysMax) return tooLarge;
  const sources: Source[] = [];
  for (const key of keys) {
    const set = keyspace.get(key) ?? empty.set;
    if (typeof set === "string" || !(set.type === "set" || (set.type === "zset" && mayBeSorted))) return wrongType;
    sources.push({ set, weight: 1 });
  }
  return sources.reduce((total, { set }) => total + set.size, 0) > membersMax ? tooLarge : sources;
}

/** Sets the weights of `sources`. */
function parseOptions(words: Request, names: readonly string[], sources: readonly Source[]): Options | ErrorReply {
  const options: Options = { aggregate: sum, withScores: false, limit: Number.POSITIVE_INFINITY };
  for (let at = 0; at < words.length; at += 1) {
    const option = optionAt(words, at);
    if (!names.includes(option)) return syntaxError;
    if (option === "withscores") options.withScores = true;
    else if (at + (option === "weights" ? sources.length : 1) >= words.length) return syntaxError;
    else if (option === "weights") {
      for (const source of sources) source.weight = parseDouble(words[++at] ?? "") ?? Number.NaN;
      if (sources.some(({ weight }) => Number.isNaN(weight))) return error("ERR weight value is not a float");
    } else if (option === "aggregate") {
      const aggregate = aggregates.get(optionAt(words, ++at));
      if (aggregate === undefined) return syntaxError;
      options.aggregate = aggregate;
    } else {
      const limit = parseCount(words[++at], 0, negativeLimit);
      if (isError(limit)) return limit;
      options.limit = limit || Number.POSITIVE_INFINITY;
    }
  }
  return options;
}

/** Returns the members of the result with their scores. Redis adds scores in the order of their sets' sizes. */
function* combine(combination: Combination, all: readonly Source[], aggregate: Aggregate): Steps<Map<string, number>> {
  const sources = combination === "difference" ? all : all.toSorted((one, other) => one.set.size - other.set.size);
  const scores = new Map<string, number>();
  for (const [place, { set, weight }] of sources.entries()) {
    const scoreOf = (text: string): number => (set.type === "set" ? 1 : Number(text)) * weight || 0;
    if (place > 0 && combination === "intersection") {
      yield* each(scores, ([member, score]) => {
        const text = set.get(member);
        if (text === undefined) scores.delete(member);
        else scores.set(member, aggregate(score, scoreOf(text)));
      });
    } else if (place > 0 && combination === "difference") {
      yield* each(set.entries(), ([member]) => scores.delete(member));
    } else {
      yield* each(set.entries(), ([member, text]) => {
        const score = scores.get(member);
        scores.set(member, score === undefined ? scoreOf(text) : aggregate(score, scoreOf(text)));
      });
    }
    yield;
  }
  return scores;
}
