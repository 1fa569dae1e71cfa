/** A cache with three keys, in virtual time but with Lua's real thread. */

import { createHash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Threads } from "../../device/board/gateways/threads.ts";
import { type TestClient, TestCluster } from "../../device/gateway/redis/cluster.fixture.ts";
import type { CacheSettings } from "../../device/gateway/redis/settings.ts";
import { isList, type Json } from "../../device/json.ts";

/** The name of a script. */
export const sha1 = (data: Uint8Array | string) => createHash("sha1").update(data).digest("hex");

/** Time stands still while a script runs, so that a slow machine cannot end it. */
export function startWithLua(threads: Threads, settings: Partial<CacheSettings> = {}) {
  const cluster = new TestCluster(settings);
  const lua = { calls: 0 };
  const startThread = (program: string) => {
    const thread = threads.start(program);
    const receive = () => {
      const message = thread.receive();
      if (isList(message)) lua.calls += 1;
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
