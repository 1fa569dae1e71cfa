/** The installed servers of Redis's protocol, and groups of them as processes of this machine. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { reservePort } from "../../base/ports.ts";
import { Forwarder } from "../../bench/local/forwarder.ts";
import type { AtEnd } from "../../bench/start-cleanly.ts";
import { until } from "../contestant.ts";
import { MemberProcess } from "../member-process.ts";
import { ask, askInfo } from "./client.ts";
import { benchmarkProgram } from "./loads.ts";

/** An installed server. `title` is its name with the version. */
export type Product = { readonly program: string; readonly title: string; readonly hasWaitAof: boolean };

/** A master and its replicas. With `flushes`, each server flushes its log before it acknowledges a write. */
export type Setup = { readonly replicas: number; readonly flushes: boolean };

/** A running system whose leader can be cut off. Each of `sentinels` answers Sentinel's queries. */
export type Watched = { readonly leader: number; readonly sentinels: readonly number[]; cut(): void };

/** The name under which Sentinel knows the master. Boards use the same. */
export const masterName = "mymaster";

/** Redis and Valkey, as far as they are installed; none without redis-benchmark. */
export function findProducts(): readonly Product[] {
  if (spawnSync(benchmarkProgram, ["--version"]).status !== 0) return [];
  const products = ["valkey-server", "redis-server"].flatMap((program) => {
    const { stdout } = spawnSync(program, ["--version"], { encoding: "utf8" });
    const [, name, version, major, minor] = /^(\w+) server v=((\d+)\.(\d+)\S*)/.exec(stdout ?? "") ?? [];
    const hasWaitAof = Number(major) > 7 || (Number(major) === 7 && Number(minor) >= 2);
    return name === undefined ? [] : [{ program, title: `${name} ${version}`, hasWaitAof }];
  });
  // Valkey may also be installed as `redis-server`.
  return [...new Map(products.map((product) => [product.title, product])).values()];
}

/** Starts a master and its replicas. Returns the master's port when they have its data. */
export async function startServers(product: Product, { replicas, flushes }: Setup, atEnd: AtEnd): Promise<number> {
  const start = createStarter(product, atEnd);
  const persistence = flushes ? ["appendonly yes", "appendfsync always"] : [];
  const master = await reservePort();
  await start(master, [...serverSettings, ...persistence]);
  for (let count = 0; count < replicas; count += 1) {
    await start(await reservePort(), [...serverSettings, ...persistence, `replicaof 127.0.0.1 ${master}`]);
  }
  await awaitReplicas(master, replicas);
  return master;
}

/**
 * Starts a master, two replicas and three Sentinels. All reach the master through a forwarder, which holds back their
 * bytes after the cut, as on a local bench. The cut spares all Sentinels, which can only help them.
 */
export async function startWatched(product: Product, timeoutMs: number, atEnd: AtEnd): Promise<Watched> {
  const start = createStarter(product, atEnd);
  const master = await reservePort();
  await start(master, serverSettings);
  const cable = await Forwarder.open(0, master);
  atEnd(() => cable.close());
  for (const port of [await reservePort(), await reservePort()]) {
    await start(port, [...serverSettings, `replicaof 127.0.0.1 ${cable.port}`]);
  }
  await awaitReplicas(master, 2);
  const sentinels = [await reservePort(), await reservePort(), await reservePort()];
  const settings = [
    `sentinel monitor ${masterName} 127.0.0.1 ${cable.port} 2`,
    `sentinel down-after-milliseconds ${masterName} ${timeoutMs}`,
    // After a split vote, Sentinels wait for twice this time. The default is 3 minutes.
    `sentinel failover-timeout ${masterName} ${2 * timeoutMs}`,
  ];
  for (const port of sentinels) await start(port, settings, "--sentinel");
  for (const port of sentinels) {
    await until("the Sentinels have found each other", async () => /slaves=2,sentinels=3/.test(await askInfo(port)));
  }
  return { leader: cable.port, sentinels, cut: () => cable.setDirections({ toServer: false, toClient: false }) };
}

/** No snapshots, and no delay of 5 s before a replica gets its first copy. */
const serverSettings = ['save ""', "repl-diskless-sync-delay 0"];

/** Returns a function that starts one process, and waits until it answers. */
function createStarter({ program, title }: Product, atEnd: AtEnd) {
  const cleanup = new CleanupProcess();
  atEnd(() => cleanup.release());
  const folder = mkdtempSync(join(tmpdir(), "adrift-peer-"));
  cleanup.remove(folder);
  return async (port: number, settings: readonly string[], ...flags: readonly string[]): Promise<void> => {
    const name = `server-${port}`;
    const data = join(folder, name);
    const file = join(data, "settings.conf");
    mkdirSync(data);
    writeFileSync(file, `${["bind 127.0.0.1", `port ${port}`, ...settings].join("\n")}\n`);
    const args = [file, ...flags, "--dir", data];
    new MemberProcess({ name, program, args, logFile: join(data, "log") }, cleanup).start();
    await until(`${title} has started`, async () => (await ask(port, "PING")) !== undefined);
  };
}

/** A master sends its first changes only after a replica's periodic report, so this waits for a write. */
async function awaitReplicas(master: number, replicas: number): Promise<void> {
  await until("the replicas have connected", async () => {
    const online = (await askInfo(master)).match(/state=online/g) ?? [];
    return online.length === replicas;
  });
  await ask(master, "SET started 1");
  await until("the replicas have the data", async () => !/state=online,offset=0,/.test(await askInfo(master)));
}
