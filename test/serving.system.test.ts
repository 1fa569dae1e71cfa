/** Boards that must serve no client, as real processes: removed ones, and those of a replaced cluster. */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { connect as connectTcp, type Socket } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { startAdrift } from "../controller/base/adrift-process.fixture.ts";
import { reservePort } from "../controller/base/ports.ts";
import { findPrograms } from "../controller/bench/local/programs.ts";
import { adoptionNote } from "../device/board/adoption.ts";
import { connect } from "../device/mqtt/client.ts";
import { useTemporaryFolder } from "./folders.fixture.ts";

const root = useTemporaryFolder();
const boards = ["pi-1", "pi-2", "pi-3"];
const protocols = ["zookeeper", "redis", "kafka"];
const host = "127.0.0.1";
const patience = { timeout: 90_000, interval: 250 };

/** Writes each board's `NAME.yaml`, and returns the boards' addresses by protocol. */
async function configure(folder: string, url: string, replication: string) {
  const addresses = { zookeeper: [], redis: [], kafka: [] };
  for (const list of Object.values(addresses)) {
    for (const board of boards) list.push({ board, host, port: await reservePort() });
  }
  for (const [at, board] of boards.entries()) {
    const configuration = {
      board,
      cluster: "lab",
      data: board,
      boards: boards.map((name) => ({ name, inbox: "hub" })),
      brokers: [{ name: "hub", url }],
      timing: { heartbeatMs: 150, electionMinMs: 1_000, electionMaxMs: 2_000 },
      raft: { replication },
      zookeeper: { host, port: addresses.zookeeper[at].port },
      redis: { host, port: addresses.redis[at].port, addresses: addresses.redis },
      kafka: { host, port: addresses.kafka[at].port, addresses: addresses.kafka },
    };
    writeFileSync(join(folder, `${board}.yaml`), JSON.stringify(configuration));
  }
  return addresses;
}

/** Starts a broker and three boards, which have all stored `x = "old"` on return. */
async function startCluster(replication = "push") {
  const cwd = mkdtempSync(join(root, "lab-"));
  const port = await reservePort();
  const url = `mqtt://${host}:${port}`;
  const addresses = await configure(cwd, url, replication);
  const program = (await findPrograms()).board;
  writeFileSync(join(cwd, "bench.yaml"), "name: lab\nboards: 3\n");
  const broker = startAdrift(["broker", "--bench", "bench.yaml", "--port", String(port)], { cwd });
  const running = new Map([["hub", broker.child]]);
  const wordsOf = (board: string) => [program, "--config", `${board}.yaml`];
  const start = (...names: string[]): void => {
    for (const name of names) running.set(name, spawn(process.execPath, wordsOf(name), { cwd, stdio: "ignore" }));
  };
  const stop = async (...names: string[]): Promise<void> => {
    for (const name of names) if (running.get(name).kill("SIGINT")) await once(running.get(name), "exit");
  };
  onTestFinished(() => stop(...[...running.keys()].reverse()));
  for (const board of boards) execFileSync(process.execPath, [...wordsOf(board), "--provision"], { cwd });
  start(...boards);

  const client = await connect({
    cluster: "lab",
    brokers: [url],
    name: "controller",
    connectWithinMs: patience.timeout,
  });
  onTestFinished(() => client.close());
  const statusOf = (board: string | null) =>
    vi.waitFor(() => client.inquire({ board, ask: { type: "status" } }), patience);
  await vi.waitFor(() => client.write("x", "old"), patience);
  const { commitIndex } = await statusOf(null);
  for (const board of boards)
    await vi.waitUntil(async () => (await statusOf(board)).appliedIndex >= commitIndex, patience);

  /** Connects to those ports of a board that accept clients. */
  const socketsOf = async (board: string): Promise<Socket[]> => {
    const sockets = protocols.map((protocol) =>
      connectTcp(addresses[protocol][boards.indexOf(board)]).on("error", () => undefined),
    );
    for (const socket of sockets) onTestFinished(() => void socket.destroy());
    const results = await Promise.allSettled(sockets.map((socket) => once(socket.resume(), "connect")));
    return sockets.filter((_, at) => results[at].status === "fulfilled");
  };
  const expectShut = async (board: string, status: object): Promise<void> => {
    await expect.poll(() => statusOf(board), patience).toMatchObject(status);
    await expect.poll(async () => (await socketsOf(board)).length, patience).toBe(0);
  };
  const adrift = (line: string) =>
    startAdrift(line.split(" "), { cwd, env: { ...process.env, XDG_STATE_HOME: cwd } }).ended;
  const ask = (line: string) => adrift(`${line} --broker ${url} --cluster lab`);
  return { cwd, client, start, stop, statusOf, socketsOf, expectShut, adrift, ask };
}

test.each([
  ["leader", "push"],
  ["follower", "pull"],
  ["stopped follower", "push"],
])("given a removed %s with %s, then its ports stay closed until it is added again", async (role, replication) => {
  const { client, start, stop, statusOf, socketsOf, expectShut, ask } = await startCluster(replication);
  const leader = (await statusOf(null)).member;
  const removed = role === "leader" ? leader : boards.find((board) => board !== leader);
  const voters = boards.filter((board) => board !== removed);
  const sockets = await socketsOf(removed);
  expect(sockets.length).toBe(3);
  if (role === "stopped follower") await stop(removed);
  await client.inquire({ board: null, ask: { type: "changeMembers", voters, learners: [] } });
  if (role === "stopped follower") start(removed);
  await expectShut(removed, { isRemoved: true });
  await expect.poll(() => sockets.every(({ closed }) => closed), patience).toBe(true);

  await stop(...voters, removed);
  start(removed);
  await expectShut(removed, { isRemoved: true });
  expect((await ask("status")).err).toContain(`${removed}: an operator has removed it`);

  start(...voters);
  await vi.waitFor(() => client.write("x", "new"), patience);
  expect(await ask(`members add ${removed} --yes`)).toMatchObject({ status: 0 });
  await expect.poll(async () => (await socketsOf(removed)).length, patience).toBe(3);
});

test("given an old majority that has seen a recovered board, then it stays stopped until the operator goes back to it", async () => {
  const { cwd, client, start, stop, statusOf, socketsOf, expectShut, adrift, ask } = await startCluster();
  const read = () => vi.waitFor(() => client.read("x"), patience);
  await stop(...boards);
  expect(await adrift("recover --config pi-2.yaml --without pi-1 --without pi-3 --yes")).toMatchObject({ status: 0 });
  start("pi-2");
  await vi.waitFor(() => client.write("x", "new"), patience);
  start("pi-1");
  await expectShut("pi-1", { replacedBy: "pi-2" });
  expect([await read(), (await socketsOf("pi-2")).length]).toEqual(["new", 3]);

  // pi-3 never sees the successor itself.
  await stop("pi-1", "pi-2");
  start("pi-1", "pi-3");
  for (const board of ["pi-1", "pi-3"]) await expectShut(board, { replacedBy: "pi-2" });
  expect((await ask("status")).err).toMatch(/^pi-1: it serves no client.*recover\s+--from\s+pi-1/ms);
  expect((await ask("get x --timeout 2s")).err).toMatch(/recover\s+--from\s+pi-1/);

  await stop("pi-1", "pi-3");
  const goBack = "recover --config pi-1.yaml --config pi-3.yaml --without pi-2 --yes";
  expect(await adrift(goBack)).toMatchObject({ status: 1, err: expect.stringContaining("--from") });
  expect(await adrift(`${goBack} --from pi-1`)).toMatchObject({ status: 0 });
  start("pi-1", "pi-3");
  expect(await read()).toBe("old");
  start("pi-2");
  await expectShut("pi-2", { replacedBy: expect.any(String) });

  await stop("pi-2");
  renameSync(join(cwd, "pi-2"), join(cwd, "pi-2-old"));
  start("pi-2");
  await expect.poll(() => statusOf("pi-2"), patience).toMatchObject({ founding: (await statusOf("pi-1")).founding });
});

test.each([
  ["one board", "--config pi-2.yaml --without pi-1 --without pi-3"],
  ["three boards", "--config pi-1.yaml --config pi-2.yaml --config pi-3.yaml"],
])("given a disk from a rehearsed restore onto %s, then the running cluster keeps serving", async (_, where) => {
  const { cwd, client, start, stop, statusOf, socketsOf, expectShut, adrift, ask } = await startCluster();
  const rehearsal = join(cwd, "rehearsal");
  mkdirSync(rehearsal);
  await configure(rehearsal, `mqtt://${host}:${await reservePort()}`, "push");
  expect(await ask("backup x.backup")).toMatchObject({ status: 0 });
  const elsewhere = where.replaceAll("--config ", "--config rehearsal/");
  expect(await adrift(`restore x.backup ${elsewhere} --yes`)).toMatchObject({ status: 0 });

  await stop("pi-2");
  renameSync(join(cwd, "pi-2"), join(cwd, "pi-2-own"));
  renameSync(join(rehearsal, "pi-2"), join(cwd, "pi-2"));
  start("pi-2");
  await expect.poll(async () => (await statusOf("pi-1")).strangers, patience).toEqual(["pi-2"]);
  await expectShut("pi-2", {});
  await vi.waitFor(() => client.write("x", "new"), patience);
  for (const board of ["pi-1", "pi-3"]) expect(await socketsOf(board)).toHaveLength(3);
});

test("given a recovered board that an adoption brings, then it does not start, and the running cluster keeps serving", async () => {
  const { cwd, client, start, stop, statusOf, expectShut, adrift } = await startCluster();
  const note = join(cwd, "pi-2/log", adoptionNote);
  const words = [(await findPrograms()).board, "--config", "pi-2.yaml"];
  const expectRefusal = (): void => {
    const { status, stderr } = spawnSync(process.execPath, words, { cwd, encoding: "utf8", timeout: patience.timeout });
    expect([status, stderr]).toEqual([1, expect.stringContaining("another cluster than the one that was running")]);
  };
  await expect.poll(async () => (await statusOf("pi-1")).founding, patience).toBeDefined();
  const { founding } = await statusOf("pi-1");
  await stop(...boards);
  expect(await adrift("recover --config pi-2.yaml --without pi-1 --without pi-3 --yes")).toMatchObject({ status: 0 });

  // The adoption has seen the cluster, which is down by now.
  writeFileSync(note, `${founding}\n`);
  expectRefusal();

  // It has seen none, so the board looks for itself, and remembers what it finds.
  writeFileSync(note, "\n");
  start("pi-1", "pi-3");
  await vi.waitFor(() => client.write("x", "later"), patience);
  expectRefusal();
  expect(await vi.waitFor(() => client.read("x"), patience)).toBe("later");
  await stop("pi-1", "pi-3");
  expectRefusal();

  // Without a running cluster the board starts, and stops the old boards that it meets, like any restored board.
  writeFileSync(note, "\n");
  start("pi-2");
  await expect.poll(() => existsSync(note), patience).toBe(false);
  await vi.waitFor(() => client.write("x", "new"), patience);
  start("pi-1", "pi-3");
  for (const board of ["pi-1", "pi-3"]) await expectShut(board, { replacedBy: "pi-2" });
});
