/** The commands on one set, and those that sorted sets share with them. */

import type { Fields, Scored } from "../../../machine/cache/index.ts";
import { error, isError, members, type Reply, type Request } from "../resp/index.ts";
import { eachArgument, optionAt, parseCount, syntaxError } from "./arguments.ts";
import { collect, collectionAt, each, listScored, notPositive } from "./collections.ts";
import type { Command, Keyspace, Steps } from "./keyspace.ts";

/** A sample with repetitions is not bounded by the size of its set. */
const repeatedMax = 1_000_000;

/** `SADD key member …` */
export function* add(keyspace: Keyspace, request: Request): Steps {
  const [, key = ""] = request;
  const set = collectionAt(keyspace, key, "set");
  if (isError(set)) return set;
  const added = new Set<string>();
  yield* eachArgument(request, 2, 1, (member) => {
    if (set.get(member) !== undefined || added.has(member)) return;
    added.add(member);
    keyspace.setField(key, member, "", "set");
  });
  return added.size;
}

/** `SREM key member …` and `ZREM` */
export function remove(type: "set" | "zset"): Command["run"] {
  return function* (keyspace, request): Steps {
    const [, key = ""] = request;
    const set = collectionAt(keyspace, key, type);
    if (isError(set)) return set;
    const removed = new Set<string>();
    yield* eachArgument(request, 2, 1, (member) => {
      if (set.get(member) === undefined || removed.has(member)) return;
      removed.add(member);
      keyspace.deleteField(key, member);
    });
    return removed.size;
  };
}

/** `SMOVE key target member` */
export function move(keyspace: Keyspace, [, key = "", target = "", member = ""]: Request): Reply {
  const [set, targetSet] = [collectionAt(keyspace, key, "set"), collectionAt(keyspace, target, "set")];
  if (isError(set)) return set;
  if (set.size === 0) return 0;
  if (isError(targetSet)) return targetSet;
  if (set.get(member) === undefined) return 0;
  if (key !== target) keyspace.deleteField(key, member);
  if (targetSet.get(member) === undefined) keyspace.setField(target, member, "", "set");
  return 1;
}

/** `SISMEMBER key member` */
export function has(keyspace: Keyspace, [, key = "", member = ""]: Request): Reply {
  const set = collectionAt(keyspace, key, "set");
  return isError(set) ? set : Number(set.get(member) !== undefined);
}

/** `SMISMEMBER key member …` */
export function* hasEach(keyspace: Keyspace, request: Request): Steps {
  const set = collectionAt(keyspace, request[1] ?? "", "set");
  if (isError(set)) return set;
  const items: number[] = [];
  yield* eachArgument(request, 2, 1, (member) => items.push(Number(set.get(member) !== undefined)));
  return items;
}

/** `SMEMBERS key` */
export function* getAll(keyspace: Keyspace, [, key = ""]: Request): Steps {
  const set = collectionAt(keyspace, key, "set");
  if (isError(set)) return set;
  const items: string[] = [];
  yield* each(set.entries(), ([member]) => items.push(member));
  return members(items);
}

/** `SPOP key [count]` */
export function* pop(keyspace: Keyspace, request: Request): Steps {
  const [, key = "", text] = request;
  const count = request.length > 3 ? syntaxError : parseCount(text ?? "1", 0, notPositive);
  if (isError(count)) return count;
  const set = collectionAt(keyspace, key, "set");
  if (isError(set)) return set;
  const drawn = yield* collect(draw(keyspace, set, count));
  yield* each(drawn, (member) => keyspace.deleteField(key, member));
  return text === undefined ? (drawn[0] ?? null) : members(drawn);
}

/** `SRANDMEMBER key [count]` and `ZRANDMEMBER key [count [WITHSCORES]]`. A negative count allows repetitions. */
export function sample(type: "set" | "zset"): Command["run"] {
  return function* (keyspace, request): Steps {
    const [, key = "", text] = request;
    const withScores = type === "zset" && optionAt(request, 3) === "withscores";
    const count = request.length > (withScores ? 4 : 3) ? syntaxError : parseCount(text ?? "1");
    if (isError(count)) return count;
    if (count < -repeatedMax) return error(`ERR value is out of range, a sample may have ${repeatedMax} members`);
    const set = collectionAt(keyspace, key, type);
    if (isError(set)) return set;
    const drawn = yield* collect(draw(keyspace, set, count));
    if (!withScores) return text === undefined ? (drawn[0] ?? null) : drawn;
    const scored: Scored[] = [];
    yield* each(drawn, (member) => scored.push({ member, score: Number(set.get(member)) }));
    return yield* listScored(scored, true, keyspace.respVersion() === 3);
  };
}

/** Without repetitions, this is the beginning of a Fisher-Yates shuffle, of which only the moved positions are stored. */
function* draw(keyspace: Keyspace, set: Fields, count: number): Generator<string> {
  if (set.size === 0) return;
  for (let done = 0; done < -count; done += 1) yield set.nameAt(keyspace.randomBelow(set.size));
  const moved = new Map<number, number>();
  for (let done = 0; done < Math.min(count, set.size); done += 1) {
    const at = done + keyspace.randomBelow(set.size - done);
    yield set.nameAt(moved.get(at) ?? at);
    moved.set(at, moved.get(done) ?? done);
  }
}
