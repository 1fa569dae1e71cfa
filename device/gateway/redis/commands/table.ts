/** The table of the commands on keys. */

import type { Request } from "../resp/index.ts";
import * as expiry from "./expiry.ts";
import * as hashes from "./hashes.ts";
import * as keys from "./keys.ts";
import type { Command } from "./keyspace.ts";
import * as numbers from "./numbers.ts";
import * as scans from "./scans.ts";
import * as values from "./values.ts";

const noKey = { first: 0, last: 0, step: 0 };
const oneKey = { first: 1, last: 1, step: 1 };
const twoKeys = { first: 1, last: 2, step: 1 };
const allKeys = { first: 1, last: -1, step: 1 };
const pairs = { first: 1, last: -1, step: 2 };

type Row = readonly [
  name: string,
  arity: number,
  keys: Command["keys"],
  access: Command["access"],
  run: Command["run"],
];

const rows: readonly Row[] = [
  ["get", 2, oneKey, "reads", values.get],
  ["set", -3, oneKey, "grows", values.set],
  ["setnx", 3, oneKey, "grows", values.setIfAbsent],
  ["setex", 4, oneKey, "grows", values.setExpiring("ex")],
  ["psetex", 4, oneKey, "grows", values.setExpiring("px")],
  ["getset", 3, oneKey, "grows", values.getAndSet],
  ["getex", -2, oneKey, "writes", values.getAndExpire],
  ["getdel", 2, oneKey, "writes", values.getAndDelete],
  ["delex", -2, oneKey, "writes", values.deleteIf],
  ["delifeq", 3, oneKey, "writes", values.deleteIfEqual],
  ["mget", -2, allKeys, "reads", values.getAll],
  ["mset", -3, pairs, "grows", values.setAll],
  ["msetnx", -3, pairs, "grows", values.setAllIfAbsent],
  ["append", 3, oneKey, "grows", values.append],
  ["strlen", 2, oneKey, "reads", values.length],
  ["getrange", 4, oneKey, "reads", values.getRange],
  ["setrange", 4, oneKey, "grows", values.setRange],

  ["incr", 2, oneKey, "grows", numbers.increment],
  ["decr", 2, oneKey, "grows", numbers.decrement],
  ["incrby", 3, oneKey, "grows", numbers.increment],
  ["decrby", 3, oneKey, "grows", numbers.decrement],
  ["incrbyfloat", 3, oneKey, "grows", numbers.incrementByFloat],

  ["del", -2, allKeys, "writes", keys.deleteAll],
  ["unlink", -2, allKeys, "writes", keys.deleteAll],
  ["exists", -2, allKeys, "reads", keys.exists],
  ["touch", -2, allKeys, "reads", keys.touch],
  ["type", 2, oneKey, "reads", keys.type],
  ["memory", -2, { first: 2, last: 2, step: 1 }, "reads", keys.memory],
  ["rename", 3, twoKeys, "writes", keys.rename],
  ["renamenx", 3, twoKeys, "writes", keys.renameIfAbsent],
  ["copy", -3, twoKeys, "grows", keys.copy],
  ["dbsize", 1, noKey, "reads", (keyspace) => keyspace.size()],
  ["flushdb", -1, noKey, "writes", keys.flushDatabase],
  ["flushall", -1, noKey, "writes", keys.flushAll],
  ["keys", 2, noKey, "reads", scans.keys],
  ["scan", -2, noKey, "reads", scans.scan],
  ["randomkey", 1, noKey, "reads", scans.randomKey],

  ["expire", -3, oneKey, "writes", expiry.expire("ex")],
  ["pexpire", -3, oneKey, "writes", expiry.expire("px")],
  ["expireat", -3, oneKey, "writes", expiry.expire("exat")],
  ["pexpireat", -3, oneKey, "writes", expiry.expire("pxat")],
  ["ttl", 2, oneKey, "reads", expiry.report("ex")],
  ["pttl", 2, oneKey, "reads", expiry.report("px")],
  ["expiretime", 2, oneKey, "reads", expiry.report("exat")],
  ["pexpiretime", 2, oneKey, "reads", expiry.report("pxat")],
  ["persist", 2, oneKey, "writes", expiry.persist],

  ["hset", -4, oneKey, "grows", hashes.set],
  ["hmset", -4, oneKey, "grows", hashes.set],
  ["hsetnx", 4, oneKey, "grows", hashes.setIfAbsent],
  ["hget", 3, oneKey, "reads", hashes.get],
  ["hmget", -3, oneKey, "reads", hashes.getSome],
  ["hgetall", 2, oneKey, "reads", hashes.getAll],
  ["hkeys", 2, oneKey, "reads", hashes.fields],
  ["hvals", 2, oneKey, "reads", hashes.values],
  ["hdel", -3, oneKey, "writes", hashes.deleteFields],
  ["hexists", 3, oneKey, "reads", hashes.exists],
  ["hlen", 2, oneKey, "reads", hashes.size],
  ["hstrlen", 3, oneKey, "reads", hashes.length],
  ["hincrby", 4, oneKey, "grows", numbers.incrementField],
  ["hincrbyfloat", 4, oneKey, "grows", numbers.incrementFieldByFloat],
  ["hscan", -3, oneKey, "reads", scans.scanHash],
];

/** The commands on keys, by their names in lower case. */
export const commands: ReadonlyMap<string, Command> = new Map(
  rows.map(([name, arity, keys, access, run]) => [name, { name, arity, keys, access, run }]),
);

/** Whether a request has the number of arguments that its command needs. */
export function hasArity({ arity }: Pick<Command, "arity">, request: Request): boolean {
  return arity < 0 ? request.length >= -arity : request.length === arity;
}

/** The arguments of a request that are keys. */
export function keysOf({ keys: { first, last, step } }: Command, request: Request): readonly string[] {
  if (first === 0) return [];
  return request.slice(first, last < 0 ? undefined : last + 1).filter((_, at) => at % step === 0);
}
