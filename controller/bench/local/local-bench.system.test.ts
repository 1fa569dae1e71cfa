import { existsSync } from "node:fs";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type ConnectedClient, connect } from "../../../device/mqtt/client.ts";
import type { BoardStatus, StatusEnvelope } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import { ClusterObserver } from "../cluster/observer.ts";
import { type LocalBench, type LocalBenchEvent, startLocalBench } from "./local-bench.ts";

const patience = { timeout: 30_000, interval: 20 };

type Watched = {
  readonly local: LocalBench;
  readonly client: ConnectedClient;
  readonly events: LocalBenchEvent[];
  /** The last status of each board; `null` if it is offline. */
  readonly statuses: Map<string, BoardStatus | null>;
  /** Waits for a leader other than `other`, in a term above `aboveTerm`. */
  leader(condition?: {
    readonly other?: string;
    readonly aboveTerm?: number;
  }): Promise<BoardStatus & { board: string }>;
};

let watched: Watched | null = null;
afterEach(async () => {
  await watched?.client.close();
  await watched?.local.close();
  watched = null;
});

async function start(name: string): Promise<Watched> {
  const events: LocalBenchEvent[] = [];
  const local = await startLocalBench({
    bench: parseBench(builtInBench(name)?.text ?? "", `${name}.yaml`),
    folder: null,
    forwarders: true,
    onEvent: (event) => events.push(event),
  });
  const brokers = local.brokers.map(({ url }) => url);
  const client = await connect({ cluster: local.bench.cluster, brokers, deadlineMs: 20_000 });
  const statuses = new Map<string, BoardStatus | null>();
  client.onStatus(({ from, status }: StatusEnvelope) => statuses.set(from, status));
  watched = {
    local,
    client,
    events,
    statuses,
    leader: ({ other, aboveTerm = 0 } = {}) =>
      vi.waitUntil(() => {
        for (const [board, status] of statuses) {
          if (status?.role === "leader" && board !== other && status.term > aboveTerm) return { ...status, board };
        }
        return null;
      }, patience),
  };
  return watched;
}

describe("five boards as processes", () => {
  test("given that the leader's cable is cut, then another board leads; healed, the old leader follows it", async () => {
    const { local, client, events, statuses, leader } = await start("five-boards");
    const first = await leader();
    await client.write("x", 1);
    local.cabling.cut(first.board, "both", 60_000);
    const second = await leader({ other: first.board, aboveTerm: first.term });
    await client.write("x", 2);
    expect(local.cabling.cuts).toMatchObject([{ cable: first.board, direction: "both" }]);
    local.cabling.heal(first.board);
    await vi.waitUntil(() => {
      const old = statuses.get(first.board);
      return old?.role === "follower" && old.term >= second.term;
    }, patience);
    expect(await client.read("x")).toBe(2);
    expect(events.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["cut", "healed"]));
  });

  test("given that the leader loses its power and returns with an empty disk, then it votes again with a new identity", async () => {
    const { local, client, statuses, leader } = await start("five-boards");
    const { board, term } = await leader();
    await client.write("x", 1);
    await local.machines.powerOff(board);
    expect(local.machines.boards.find(({ name }) => name === board)).toMatchObject({ pid: null });
    await leader({ other: board, aboveTerm: term });
    await local.machines.order({ kind: "eraseCard", board });
    await local.machines.start(board);
    await vi.waitUntil(() => {
      const status = statuses.get(board);
      const isNew = status != null && status.member !== board && boardOf(status.member) === board;
      return isNew && status.voters.includes(status.member);
    }, patience);
    await expect(local.machines.order({ kind: "eraseCard", board })).rejects.toThrow(BenchFailure);
  });

  test("given that a board is paused, then it is silent until it is resumed", async () => {
    const { local, client, leader } = await start("five-boards");
    const { board, term } = await leader();
    await local.machines.pause(board);
    await leader({ other: board, aboveTerm: term });
    await client.write("x", 1);
    await local.machines.resume(board);
    expect(await client.inquire({ board, ask: { type: "status" } })).toMatchObject({ member: board });
  });

  test("given that the broker dies and returns at its port, then the cluster continues", async () => {
    const { local, client, leader } = await start("five-boards");
    await leader();
    await client.write("x", 1);
    await local.machines.order({ kind: "stopBroker", broker: "broker", loses: ["sessions", "retained"] });
    await local.machines.order({ kind: "startBroker", broker: "broker" });
    await vi.waitUntil(
      () =>
        client.write("x", 2).then(
          () => true,
          () => false,
        ),
      patience,
    );
  });

  test("given that a board dies by itself, then it is restarted, and the events say so", async () => {
    const { local, events, leader } = await start("five-boards");
    await leader();
    const { name, pid } = local.machines.boards[0] ?? { name: "", pid: null };
    process.kill(pid ?? Number.NaN, "SIGKILL");
    await vi.waitUntil(() => {
      const now = local.machines.boards[0];
      return now?.state === "running" && now.pid !== pid;
    }, patience);
    const changes = events.flatMap((event) => (event.kind === "process" && event.name === name ? [event.change] : []));
    expect(changes).toMatchObject([
      { kind: "started" },
      { kind: "died", reason: "it was ended by SIGKILL", willRestart: true },
      { kind: "started" },
    ]);
  });

  test("given actions on leadership and members, then the cluster carries them out", async () => {
    const { local, leader } = await start("five-boards");
    const cluster = await ClusterObserver.connect({ bench: local.bench, brokers: local.brokers, keys: null });
    const first = await leader();
    const next = local.bench.boards.map(({ name }) => name).find((name) => name !== first.board) ?? "";
    expect(await cluster.carryOut({ kind: "transferLeadership", board: next })).toBeNull();
    const second = await leader({ other: first.board, aboveTerm: first.term });
    expect(second.board).toBe(next);
    await cluster.carryOut({ kind: "removeMembers", boards: [first.board] });
    const voters = async () => (await leader()).voters;
    await expect.poll(voters, patience).not.toContain(first.board);
    await cluster.carryOut({ kind: "addMembers", boards: [first.board] });
    await expect.poll(voters, patience).toContain(first.board);
    await cluster.close();
  });
});

test("given a broker on every board, then a board without its cable still reaches its own broker, and the others continue", async () => {
  const { local, client, leader } = await start("inbox-per-board");
  const first = await leader();
  local.cabling.cut(first.board, "both", null);
  await leader({ other: first.board, aboveTerm: first.term });
  await client.write("x", 1);
  const [inbox] = local.bench.brokers.filter(({ node }) => node !== first.board);
  await local.machines.order({ kind: "stopBroker", broker: inbox?.name ?? "", loses: [] });
  await local.machines.order({ kind: "startBroker", broker: inbox?.name ?? "" });
  local.cabling.heal(first.board);
  await client.write("x", 2);
});

test("given that it is closed, then no process and no file is left", async () => {
  const { local, client } = await start("three-boards");
  await client.close();
  const pids = [...local.machines.boards, ...local.machines.brokers].map(({ pid }) => pid ?? Number.NaN);
  await local.machines.pause("pi-2");
  await local.close();
  expect(pids.filter((pid) => existsSync(`/proc/${pid}`))).toEqual([]);
  expect(existsSync(local.folder)).toBe(false);
});
