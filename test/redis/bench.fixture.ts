/** A local bench that serves Redis's clients, as `adrift up` starts it. It has long timeouts, for a machine that is busy. */

import { Redis, type RedisOptions } from "ioredis";
import { onTestFinished, vi } from "vitest";
import { type LocalBench, startLocalBench } from "../../controller/bench/local/local-bench.ts";
import type { BoardAddress } from "../../device/gateway/gateway.ts";
import { redis } from "../../device/gateway/redis/protocol.ts";
import { type Bench, controllerNode, parseBench } from "../../hardware/bench.ts";

type Options = Omit<RedisOptions, "replyMapping">;

const patience = { interval: 100, timeout: 120_000 };

/** A running bench, and the addresses of its boards for Redis's clients. */
export type CacheBench = { readonly local: LocalBench; readonly addresses: readonly BoardAddress[] };

/** Three boards. `settings` is the YAML under `redis`. */
export function benchWith(settings: string): Bench {
  return parseBench(`boards: 3\ntiming: sd-card\nprotocols: { redis: ${settings} }`, "bench.yaml");
}

/** Starts a bench, with the keys in a folder if one is given. */
export async function startCache(bench: Bench, keys: string | null = null): Promise<CacheBench> {
  const local = await startLocalBench({ bench, folder: null, forwarders: true, keys });
  return { local, addresses: await local.addressesFor(redis, controllerNode) };
}

/** Connects ioredis until the end of the test. It reconnects by itself, so errors of its connection are ignored. */
export function connectIoredis(options: Options): Redis {
  const client = new Redis(options).on("error", () => undefined);
  onTestFinished(() => client.disconnect());
  return client;
}

/** Waits until each address reaches the cache's leader. Returns that board. */
export async function leaderAt(addresses: readonly BoardAddress[], options: Options = {}): Promise<string> {
  let info = "";
  for (const { host, port } of addresses) {
    const client = new Redis({ host, port, ...options }).on("error", () => undefined);
    try {
      info = await vi.waitUntil(async () => /role:master.*/s.exec(await client.info())?.[0], patience);
    } finally {
      client.disconnect();
    }
  }
  return /^leader:(\S+)/m.exec(info)?.[1] ?? "";
}
