/** Pull replication on real boards: their services, a change of the setting, and boards that differ in it. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { createClient } from "node-zookeeper-client";
import { expect, onTestFinished, test, vi } from "vitest";
import { createTestShell } from "../controller/base/shell.fixture.ts";
import { isAgreed, leaderOf } from "../controller/bench/cluster/agreement.ts";
import { ClusterObserver } from "../controller/bench/cluster/observer.ts";
import { startLocalBench } from "../controller/bench/local/local-bench.ts";
import { RackOfProcesses, rackParts } from "../controller/bench/setup/deploy/rack-of-processes.fixture.ts";
import { kafka } from "../device/gateway/kafka/protocol.ts";
import { redis } from "../device/gateway/redis/protocol.ts";
import { zookeeper } from "../device/gateway/zookeeper/protocol.ts";
import { connect } from "../device/mqtt/client.ts";
import { boardOf } from "../device/transport/message-codec.ts";
import { controllerNode, parseBench } from "../hardware/bench.ts";
import type { Replication } from "../hardware/model.ts";
import { kafkajsAt } from "./kafka/stock-clients.fixture.ts";
import { lacks } from "./parts.fixture.ts";
import { connectIoredis, leaderAt } from "./redis/bench.fixture.ts";

const patience = { interval: 100, timeout: 120_000 };
const bench = parseBench("boards: 3\ntiming: sd-card\nprotocols: { zookeeper: {}, redis: {}, kafka: {} }", "b.yaml");

function createShell() {
  const shell = createTestShell();
  onTestFinished(() => shell.remove());
  return shell;
}

/** Starts the boards with the data in a folder, and notes the types of the messages on the broker. */
async function start(folder: string, replication: Replication) {
  const raft = { replication, leaseReads: true, clockDriftPpmMax: null, snapshotAfterEntries: 20, trailingEntries: 5 };
  const local = await startLocalBench({ bench, raft, folder, forwarders: true });
  const cluster = await ClusterObserver.connect({ bench, brokers: local.brokers, keys: null });
  const brokers = local.brokers.map(({ url }) => url);
  const client = await connect({ cluster: bench.cluster, brokers, deadlineMs: patience.timeout });
  const types = new Set<string>();
  client.onPeerMessage(({ type }) => types.add(type));
  const close = () => Promise.all([client.close(), cluster.close()]).finally(local.close);
  onTestFinished(async () => void (await close()));
  const agreedLeader = async () => {
    const statuses = await cluster.statuses();
    return isAgreed(statuses) && leaderOf(statuses)?.voters.length === 3 ? leaderOf(statuses)?.member : undefined;
  };
  return { local, client, types, close, awaitAgreement: () => vi.waitUntil(agreedLeader, patience) };
}

test("given boards that pushed, when they pull and then push again, then all services work and the data stays", async () => {
  const folder = join(createShell().folder, "data");
  const before = await start(folder, "push");
  await before.client.write("count", 1);
  await before.close();

  const { local, client, types, close, awaitAgreement } = await start(folder, "pull");
  const leader = await awaitAgreement();
  expect(await client.read("count", { mode: "lease" })).toBe(1);

  const [treeAddress] = await local.addressesFor(zookeeper, controllerNode);
  const tree = createClient(`${treeAddress?.host}:${treeAddress?.port}`, {
    sessionTimeout: 30_000,
    spinDelay: 100,
    retries: 10,
  });
  tree.connect();
  await promisify(tree.create.bind(tree))("/pulled", Buffer.from("node")).finally(() => tree.close());

  const cacheAddresses = await local.addressesFor(redis, controllerNode);
  await leaderAt(cacheAddresses);
  expect(await connectIoredis({ ...cacheAddresses[0] }).incr("visits")).toBe(1);

  const servers = (await local.addressesFor(kafka, controllerNode)).map(({ host, port }) => `${host}:${port}`);
  const producer = kafkajsAt({ servers, keys: null }).producer();
  await producer.connect();
  const send = () => producer.send({ topic: "pulled", messages: [{ value: "record" }] });
  expect(await vi.waitFor(send, patience).finally(() => producer.disconnect())).toMatchObject([{ errorCode: 0 }]);

  local.cabling.cut(leader, "both", null);
  for (let sum = 2; sum <= 50; sum += 1) expect(await client.add("count", 1)).toBe(sum);
  await client.tree.set("/large", "x".repeat(400_000));
  await local.machines.kill(leader);
  await local.machines.order({ kind: "eraseCard", board: leader });
  local.cabling.heal(leader);
  await local.machines.start(leader);
  await awaitAgreement();
  expect([...types]).toEqual(expect.arrayContaining(["fetch", "fetchReply", "snapshot"]));
  expect([...types].filter((type) => /^append|^heartbeat|^snapshotReply/.test(type))).toEqual([]);
  await close();

  const after = await start(folder, "push");
  const lastLeader = await after.awaitAgreement();
  expect(await after.client.tree.get("/pulled")).not.toBeNull();
  const survivor = bench.boards.find(({ name }) => name !== boardOf(lastLeader));
  for (const board of bench.boards) if (board !== survivor) await after.local.machines.kill(board.name);
  expect(await after.client.read("count", { mode: "stale" })).toBe(50);
});

test.skipIf(lacks(...rackParts))(
  "given a rack on which one board pulls, then logs and commands say so, and deploy changes all boards",
  async () => {
    const rack = await RackOfProcesses.start();
    onTestFinished(() => rack.stop());
    const { adrift } = createShell();
    const onRack = (...words: string[]) => adrift([...words, "--bench", rack.benchFile]);
    const asAnna = (...words: string[]) => onRack(...words, "--as", "anna", "--timeout", "60s");
    const run = () => adrift(["run", "cut-leader", "--bench", `rack:${rack.benchFile}`, "--replication", "pull"]);
    appendFileSync(rack.benchFile, "cutter: broker\n");
    expect(await asAnna("put", "x", "1")).toMatchObject({ status: 0 });
    expect((await run()).err).toContain("This run needs pull replication, but the boards use push");

    const file = join(rack.folder, "pi-3/etc/adrift/board.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace("raft:\n", "raft:\n  replication: pull\n"));
    for (const action of ["stop", "start"] as const) await rack.control("pi-3", action);
    const difference = "pi-3 uses pull; pi-1 and pi-2 use push";
    await expect.poll(async () => (await asAnna("status")).err).toContain(difference);
    expect((await run()).err).toContain(difference);
    expect((await onRack("doctor", "--json")).out).toContain(difference);
    expect(rack.logOf("pi-1")).toContain("pi-3 uses pull replication, and this board uses push");
    expect(rack.logOf("pi-3")).toContain("pi-1 uses push replication, and this board uses pull");
    expect(await asAnna("add", "x", "1")).toMatchObject({ out: "2\n" });

    appendFileSync(rack.benchFile, "raft: { replication: pull }\n");
    // The boards lack lua.mjs, so each restarts once while the leader still pushes.
    const { status, out, err } = await onRack("deploy", "--yes");
    expect(status, err + out).toBe(0);
    expect(err).toContain("pi-3: restarting");
    expect((await asAnna("status")).out).toContain("The boards use pull replication.");
    expect(await asAnna("get", "x")).toMatchObject({ out: "2\n" });
  },
);
