/** Scripts through the gateway, in virtual time but with Lua's real thread. */

import { afterAll, expect, test } from "vitest";
import { ok } from "../../device/gateway/redis/resp/index.ts";
import { luaThreads } from "../lua-threads.fixture.ts";
import { sha1, startWithLua } from "./scripted-cluster.fixture.ts";

const threads = await luaThreads();
afterAll(() => threads.close());

const started = (settings = {}) => startWithLua(threads, settings);
const errorWith = (text: RegExp) => ({ kind: "error", text: expect.stringMatching(text) });

test("a script's effects are logged without its text, and a successor has them but not the script", async () => {
  const { cluster, ask } = started();
  const script = "redis.call('set', KEYS[1], ARGV[1]) return {redis.call('rpush', 'list', 'c'), ARGV[1]}";
  expect(await ask(["EVAL", script, "1", "k", "\0\xff"])).toEqual([3, "\0\xff"]);
  expect(await ask(["EVALSHA", sha1(script).toUpperCase(), "1", "k", "new"])).toEqual([4, "new"]);
  expect(cluster.log.join()).not.toContain("redis.call");
  cluster.a.isCut = true;
  const next = cluster.connect(cluster.b);
  next.call("GET k", `EVALSHA ${sha1(script)} 0`);
  expect(next.replies).toEqual(["new", errorWith(/^NOSCRIPT/)]);
});

test("a loaded script survives FLUSHALL, a snapshot and a failover, until SCRIPT FLUSH", async () => {
  const { cluster, ask } = started();
  cluster.b.isStuck = true;
  const sha = await ask(["SCRIPT", "LOAD", "#!lua\nreturn redis.call('incr', 'n')"]);
  await ask(["FLUSHALL"]);
  expect([cluster.cache.stateFormat(), await ask(["INFO", "keyspace"])]).toEqual([6, "# Keyspace\r\n"]);
  cluster.healBySnapshot(cluster.b);
  cluster.b.isStuck = false;
  cluster.a.isCut = true;
  const next = cluster.connect(cluster.b);
  expect(next.call(`SCRIPT EXISTS ${sha}`)).toEqual([1]);
  expect(await ask(["EVALSHA", sha, "0"], next)).toBe(1);
  expect([next.call("SCRIPT FLUSH", `SCRIPT EXISTS ${sha}`), [...cluster.cache.entries()].length]).toEqual([[0], 1]);
});

test("loaded scripts take at most an eighth of the cache, and one that is in use stays", async () => {
  const { cluster, ask } = started({ maxmemoryMegabytes: 0.01 });
  const texts = [1, 2, 3].map((number) => `return ${number}`.padEnd(500));
  for (const text of texts) {
    await ask(["SCRIPT", "LOAD", text]);
    await ask(["EVALSHA", sha1(texts[0]), "0"]);
  }
  cluster.a.isCut = true;
  expect(cluster.connect(cluster.b).call(["SCRIPT", "EXISTS", ...texts.map(sha1)])).toEqual([1, 0, 1]);
});

test("an endless script ends after 2 s without any effect, and the next one runs", async () => {
  const { cluster, client, lua, until, ask } = started();
  const subscriber = cluster.connect();
  subscriber.call("SUBSCRIBE news");
  const commands = [
    "'del', 'k'",
    "'lpop', 'list'",
    "'set', 'n', 1",
    "'flushall'",
    "'set', 'k', 2",
    "'publish', 'news', 1",
    "'select', 1",
  ];
  client.send("RPUSH list c", [
    "EVAL",
    `${commands.map((each) => `redis.call(${each})`).join(" ")} while true do end`,
    "0",
  ]);
  await until(() => lua.calls === commands.length);
  cluster.pass(2_100);
  expect(client.replies.at(-1)).toEqual(errorWith(/^ERR a script may run for 2 s. The script has changed nothing/));
  expect(await ask(["EVAL", "return redis.call('publish', 'news', 2)", "0"])).toBe(1);
  expect(subscriber.replies.slice(1)).toEqual([["message", "news", "2"]]);
  const contents = ["MULTI", "DBSIZE", "GET k", "LRANGE list 0 -1", "EXEC"];
  expect(client.call(...contents)).toEqual([3, "old", ["a", "b", "c"]]);
  cluster.a.isCut = true;
  expect(cluster.connect(cluster.b).call(...contents)).toEqual([3, "old", ["a", "b", "c"]]);
});

test("a script that fills the quota has no effect, while one that raises an error keeps its changes", async () => {
  const { cluster, client, ask } = started();
  cluster.quotaBytes = 20_000;
  client.call("SET k new");
  expect(await ask(["EVAL", "for i = 1, 1000 do redis.pcall('set', i, i) end", "0"])).toEqual(errorWith(/^OOM/));
  expect(await ask(["EVAL", "redis.call('del', 'k') redis.call('incr', 'list')", "0"])).toEqual(
    errorWith(/^WRONGTYPE/),
  );
  expect(client.call("DBSIZE")).toBe(2);
});

const largeWrite = "redis.call('set', 'report', ('x'):rep(9950))";

test.each([
  ["script", [["EVAL", `${largeWrite} return {'OK', redis.call('hincrby', 'hash', 'f', 1)}`, "0"]]],
  ["transaction", [["MULTI"], ["EVAL", `return ${largeWrite}.ok`, "0"], ["HINCRBY", "hash", "f", "1"], ["EXEC"]]],
])("no key is evicted within a %s, but before the next one", async (_name, requests) => {
  const { client, ask } = started({ maxmemoryMegabytes: 0.01, eviction: "allkeys-lru" });
  for (const request of requests) await ask(request);
  expect(client.replies.at(-1)).toEqual(["OK", 2]);
  expect(await ask(["EVAL", "return {redis.call('exists', 'k'), redis.call('incr', 'n')}", "0"])).toEqual([0, 1]);
});

test("given nothing to evict, then one script may exceed maxmemory, and the next ones can only read and delete", async () => {
  const { ask } = started({ maxmemoryMegabytes: 0.01 });
  expect(await ask(["EVAL", `${largeWrite} return redis.call('incr', 'n')`, "0"])).toBe(1);
  expect(await ask(["EVAL", "redis.call('del', 'k') redis.call('incr', 'n')", "0"])).toEqual(errorWith(/^OOM/));
  expect(await ask(["EVAL", "return redis.call('del', 'k', 'report')", "0"])).toBe(2);
});

test.each([
  ["EVAL_RO", "return redis.call('del', 'k')", /read-only scripts/],
  ["EVAL", "#!lua flags=no-writes\nreturn redis.call('del', 'k')", /read-only scripts/],
  ["EVAL", "return redis.call('eval', 'return 1', 0)", /not allowed from script/],
  ["EVAL", "return redis.call('fetch', 'k')", /not allowed from script/],
  ["EVAL", "return redis.call('subscribe', 'news')", /not allowed from script/],
  ["EVAL", "return redis.call('nosuch')", /Unknown Redis command/],
  ["EVAL", "return (", /Error compiling script/],
])("%s of %j is an error", async (name, script, text) => {
  const { client, ask } = started();
  expect(await ask([name, script, "0"])).toEqual(errorWith(text));
  expect(client.call("GET k")).toBe("old");
});

test("a script runs within a transaction, and its blocking pop does not wait", async () => {
  const { client, ask } = started();
  client.call("MULTI", "SET k new", ["EVAL", "return {redis.call('get', 'k'), redis.call('blpop', 'none', 0)}", "0"]);
  expect(await ask(["EXEC"])).toEqual([ok, ["new", null]]);
});
