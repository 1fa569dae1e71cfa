/**
 * Fills a cache of the default size on three boards, and does what takes a board longest. Prints for each phase the longest
 * turn of any board in processor time, the most memory, and the elections. Linux only.
 *
 * `node test/speed/full-cache.ts [--value-bytes 8] [--timing lan]`
 */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect as connectTcp } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { MemoryWatch } from "../../controller/base/child/memory.ts";
import { startLocalBench } from "../../controller/bench/local/local-bench.ts";
import { until } from "../../controller/benchmark/contestant.ts";
import { askInfo, RedisClient } from "../../controller/benchmark/redis/client.ts";
import { redis } from "../../device/gateway/redis/protocol.ts";
import { encodeRequest, type Request } from "../../device/gateway/redis/resp/index.ts";
import { cacheDefaults, maxmemoryBytesOf } from "../../device/gateway/redis/settings.ts";
import { overheadBytes } from "../../device/machine/cache/index.ts";
import { connect } from "../../device/mqtt/client.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { controllerNode, parseBench } from "../../hardware/bench.ts";

const { values: options } = parseArgs({
  options: { "value-bytes": { type: "string", default: "8" }, timing: { type: "string", default: "lan" } },
});
const patienceMs = 300_000;
// Bytes that are not printable take the longest way through the log.
const value = "\xff".repeat(Number(options["value-bytes"]));
const keyOf = (index: number): string => String(index).padStart(8, "k");
const keyCount = Math.floor(maxmemoryBytesOf(cacheDefaults) / (overheadBytes + keyOf(0).length + value.length));

const turnsFile = join(tmpdir(), `adrift-turns-${process.pid}`);
process.env["LONG_TURNS_FILE"] = turnsFile;
process.env["NODE_OPTIONS"] =
  `--import=${new URL("./long-turns.mjs", import.meta.url)} ${process.env["NODE_OPTIONS"] ?? ""}`;

const bench = parseBench(`{ boards: 3, timing: ${options.timing}, protocols: { redis: {} } }`, "bench.yaml");
const local = await startLocalBench({ bench, folder: null, forwarders: false, logLevel: "error" });
const addresses = await local.addressesFor(redis, controllerNode);
const observer = await connect({ cluster: bench.cluster, brokers: local.brokers.map(({ url }) => url) });
let term = 0;
let raftLeader: string | null = null;
observer.onStatus(({ status }) => {
  term = Math.max(term, status?.term ?? 0);
  if (status?.role === "leader") raftLeader = boardOf(status.member);
});

try {
  await until("a board leads", async () => raftLeader !== null, patienceMs);
  // The first board with a client leads the cache. Its restart must not be that of Raft's leader.
  await askInfo(addresses.find(({ board }) => board !== raftLeader)?.port ?? 0);
  let leader = await findLeader();
  const standby = addresses.find((each) => each !== leader) ?? leader;
  await measure(`fill ${keyCount} keys`, () => fill(0, keyCount, "EX", "3600"));
  await measure("KEYS *", () => send([["KEYS", "*"]]));
  await measure("KEYS * through a standby", () => send([["KEYS", "*"]], standby.port));
  await measure("20 clients that do not read", async () => {
    const requests = [["KEYS", "*"], ...Array.from({ length: 10_000 }, (_, at) => ["GET", keyOf(at % keyCount)])];
    const sockets = Array.from({ length: 20 }, (_, at) =>
      connectTcp((at % 2 === 0 ? leader : standby).port, "127.0.0.1"),
    );
    for (const socket of sockets) socket.on("error", () => undefined).write(Buffer.concat(requests.map(encodeRequest)));
    await pause(1_000);
    await send([["DBSIZE"]]);
    for (const socket of sockets) socket.destroy();
  });
  await measure("evict half", () => fill(keyCount, Math.ceil(keyCount / 2), "EX", "3600"));
  await measure("the cache's leader restarts", async () => {
    await local.machines.kill(leader.board);
    await local.machines.start(leader.board);
    leader = await findLeader();
  });
  await measure("FLUSHALL", () => send([["FLUSHALL"]]));
  const expiresAtMs = Date.now() + 2_000 + keyCount / 8;
  await measure("fill again", () => fill(0, keyCount, "PXAT", String(expiresAtMs)));
  await pause(expiresAtMs - Date.now());
  await measure("all keys expire", () =>
    until("no keys", async () => !/^db0/m.test(await askInfo(leader.port)), patienceMs),
  );

  async function send(requests: readonly Request[], port = leader.port): Promise<void> {
    const client = new RedisClient(port, patienceMs);
    const reply = await client.send(Buffer.concat(requests.map(encodeRequest)), requests.length);
    client.close();
    if (reply === undefined) throw new Error(`${requests[0]?.[0]} failed.`);
  }

  async function fill(first: number, count: number, ...expiry: readonly string[]): Promise<void> {
    for (let at = 0; at < count; at += 10_000) {
      const length = Math.min(10_000, count - at);
      await send(Array.from({ length }, (_, next) => ["SET", keyOf(first + at + next), value, ...expiry]));
    }
  }
} finally {
  await observer.close();
  await local.close();
  rmSync(turnsFile, { force: true });
}

async function findLeader() {
  let board: string | undefined;
  await until(
    "the cache has a leader and two standbys",
    async () => {
      board = /^connected_slaves:2\b.*^leader:(\S+)/ms.exec(await askInfo(addresses[0]?.port ?? 0))?.[1];
      return board !== undefined;
    },
    patienceMs,
  );
  const address = addresses.find((each) => each.board === board);
  if (address === undefined) throw new Error(`${board} has no address.`);
  return address;
}

async function measure(phase: string, action: () => Promise<void>): Promise<void> {
  writeFileSync(turnsFile, "");
  const pids = () => new Map(local.machines.boards.flatMap(({ name, pid }) => (pid === null ? [] : [[name, pid]])));
  const memory = new MemoryWatch(pids);
  const [beganMs, termBefore] = [performance.now(), term];
  try {
    await action();
  } finally {
    const turnMs = Math.max(10, ...readFileSync(turnsFile, "utf8").split("\n").map(Number));
    const seconds = ((performance.now() - beganMs) / 1_000).toFixed(1);
    const megabytes = Math.round((memory.stop() ?? 0) / 1_000_000);
    console.log(
      `${phase.padEnd(30)}${seconds} s, longest turn ${turnMs} ms, ${megabytes} MB, ${term - termBefore} elections`,
    );
  }
}
