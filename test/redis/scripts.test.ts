/** Scripts through the gateway, in virtual time but with Lua's real thread. */

import { createHash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import { type TestClient, TestCluster } from "../../device/gateway/redis/cluster.fixture.ts";
import { ok } from "../../device/gateway/redis/resp/index.ts";
import type { CacheSettings } from "../../device/gateway/redis/settings.ts";
import type { Json } from "../../device/json.ts";
import { luaThreads } from "../lua-threads.fixture.ts";

const threads = await luaThreads();
afterAll(() => threads.close());

const sha1 = (data: Uint8Array | string) => createHash("sha1").update(data).digest("hex");
const errorWith = (text: RegExp) => ({ kind: "error", text: expect.stringMatching(text) });

/** Time stands still while a script runs, so that a slow machine cannot end it. */
function started(settings: Partial<CacheSettings> = {}) {
  const cluster = new TestCluster(settings);
  const lua = { calls: 0 };
  const startThread = (program: string) => {
    const thread = threads.start(program);
    const receive = () => {
      const message = thread.receive();
      const { kind } = (message ?? {}) as { kind?: string };
      if (kind === "call") lua.calls += 1;
      return message;
    };
    return { send: (message: Json) => thread.send(message), stop: () => thread.stop(), receive };
  };
  cluster.scripting = { sha1, startThread };
  for (const board of [cluster.a, cluster.b, cluster.c]) cluster.restart(board);
  const client = cluster.connect();
  client.call("SET k old", "RPUSH list a b", "HSET hash f 1");
  cluster.pass(20);
  cluster.stepsPerTurn = 3;
  const until = async (condition: () => boolean) => {
    while (!condition()) {
      await nextTurn();
      cluster.settle();
    }
  };
  const ask = async (request: readonly string[], asker: TestClient = client) => {
    const count = asker.replies.length;
    cluster.pass(20);
    asker.send(request);
    await until(() => asker.replies.length > count);
    return asker.replies[count];
  };
  return { cluster, client, lua, until, ask };
}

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

test("a script that fills the cache has no effect, while one that raises an error keeps its changes", async () => {
  const { client, ask } = started({ maxmemoryMegabytes: 0.01 });
  expect(await ask(["EVAL", "for i = 1, 1000 do redis.pcall('set', i, i) end", "0"])).toEqual(errorWith(/^OOM/));
  expect(await ask(["EVAL", "redis.call('del', 'k') redis.call('incr', 'list')", "0"])).toEqual(
    errorWith(/^WRONGTYPE/),
  );
  expect(client.call("DBSIZE")).toBe(2);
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
