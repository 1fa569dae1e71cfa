import { describe, expect, inject, onTestFinished, test, vi } from "vitest";
import { encodeRequest, type Reply, ReplyParser } from "../../../device/gateway/redis/resp/index.ts";
import { type CacheSettings, cacheDefaults } from "../../../device/gateway/redis/settings.ts";
import { objectOr } from "../../../device/json.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import { worldSettings } from "../../cluster/harness-settings.ts";
import { World } from "../../cluster/world.ts";
import type { ServiceWorld } from "../service.ts";
import { cache } from "./service.ts";
import { cacheLeader } from "./sim-cache.ts";

/** Three boards: `first` leads Raft, and `second` leads an idle cache. */
function start(replication: "push" | "pull", mode: CacheSettings["mode"] = "majority") {
  let connect: ServiceWorld["connect"] = () => expect.unreachable();
  const service: typeof cache = {
    ...cache,
    start(offered, ...rest) {
      connect = offered.connect;
      return cache.start(offered, ...rest);
    },
  };
  const [leaders, handovers, sent, replies]: [string[], string[], PeerMessage[], Reply[]] = [[], [], [], []];
  const world = new World({
    ...worldSettings({ boards: 3, raft: { replication }, onMessage: (message) => sent.push(message) }),
    services: [service],
    serviceSettings: {
      cache: { cache: { ...cacheDefaults, mode }, clients: [], hasQuota: false, entriesPerRollCall: 20 },
    },
    onEvent(recorded) {
      if (recorded.kind !== "board") return;
      const { board, event } = recorded;
      if (event.type === "role" && event.role === "leader") leaders.push(board);
      if (event.type === "transfer" && event.reason !== undefined) handovers.push(event.to);
    },
  });
  onTestFinished(() => expect(world.violation).toBeNull());
  world.powerOn();
  world.runFor(1_000_000);
  const first = world.leader?.name ?? "";
  const [second = "", third = ""] = world.boards.map(({ name }) => name).filter((name) => name !== first);
  const closed = vi.fn();
  connect(second, second, { received: () => undefined, closed }).write(encodeRequest(["GET", "n"]));
  world.runFor(500_000);
  expect(world.services.boardOf(cacheLeader)).toBe(second);

  /** Starts a client beside a board, which increments a counter 5 ms after each reply. */
  function count(board: string): void {
    const parser = new ReplyParser();
    const send = (): void => stream.write(encodeRequest(["INCR", "n"]));
    const received = (bytes: Uint8Array): void => {
      replies.push(...parser.add(bytes));
      world.queue.at(world.nowUs + 5_000, send);
    };
    const stream = connect(board, board, { received, closed });
    send();
  }

  /** Expects that no connection has ended, and that the counter still advances, with each value once. */
  function expectNoLoss(): void {
    const before = replies.length;
    world.runFor(200_000);
    expect(replies.length).toBeGreaterThan(before);
    const counts = replies.map(Number).sort((one, other) => one - other);
    expect(counts.slice(0, before)).toEqual(Array.from({ length: before }, (_, place) => place + 1));
    expect(closed).not.toHaveBeenCalled();
  }

  const awaitHandover = () => expect(world.runUntilTrue(() => handovers.length > 0, 3_000_000)).toBe(true);
  return { world, first, second, third, leaders, handovers, sent, replies, count, expectNoLoss, awaitHandover };
}

type Scenario = ReturnType<typeof start>;

const obstacles: Readonly<Record<string, (scene: Scenario) => void>> = {
  "its messages to a board are lost": ({ world, second, third }) => world.network.setWithheld(second, third, true),
  "a board's messages to it are lost": ({ world, second, third }) => world.network.setWithheld(third, second, true),
  "its card is slow": ({ world, second }) => world.board(second).disk.setWriteDelay(120_000),
  "a voter's card is slow": ({ world, third }) => world.board(third).disk.setWriteDelay(120_000),
  "a voter's card is full": ({ world, third }) => world.board(third).disk.setFull(true),
  "it is a learner": ({ world, second }) => world.operator.demoteMembers([second]),
  "a board is off": ({ world, third }) => world.powerCut(third),
  "an operator has confirmed Raft's leader": ({ world, first }) => world.operator.transferLeadership(first),
  "a machine has clients at Raft's leader": ({ world }) =>
    Object.assign(world.leader?.replica?.machines?.machines.get("kv") ?? {}, { hasClientsAtLeader: () => true }),
  "the roll call to one board is lost": ({ world, third }) => {
    const driver = world.board(third).ports?.driver ?? expect.unreachable();
    const deliver = driver.message.bind(driver);
    driver.message = (protocol, from, message) => {
      if (!("rollCall" in objectOr(message.header))) deliver(protocol, from, message);
    };
  },
};

const replications = inject("isThorough") ? (["push", "pull"] as const) : (["push"] as const);

describe.each(replications)("given %s, and a cache's leader that does not lead Raft", (replication) => {
  test.each(["majority", "best-effort"] as const)(
    "when it is busy in %s, then it takes over without a loss",
    (mode) => {
      const { world, first, second, leaders, sent, count, expectNoLoss, awaitHandover } = start(replication, mode);
      for (const { name } of world.boards) count(name);
      awaitHandover();
      world.runFor(50_000);
      sent.length = 0;
      expectNoLoss();
      expect(leaders).toEqual([first, second]);
      expect(sent.filter((message) => message.type === "forward" && message.request.type === "command")).toEqual([]);
    },
  );

  test("when it is idle, then Raft's leader stays", () => {
    const { world, first, leaders } = start(replication);
    world.runFor(10_000_000);
    expect(leaders).toEqual([first]);
  });

  test.each(Object.entries(obstacles))("when %s, then Raft's leader stays", (_, obstruct) => {
    const scene = start(replication);
    obstruct(scene);
    scene.count(scene.second);
    expect(scene.world.runUntilTrue(() => scene.replies.length > 45, 100_000_000)).toBe(true);
    scene.expectNoLoss();
    expect([scene.leaders, scene.handovers]).toEqual([[scene.first], []]);
  });

  test("when its disk is full, then it is not asked to take over", () => {
    const { world, second, handovers, replies, count } = start(replication);
    count(second);
    world.runUntilTrue(() => replies.length === 19, 3_000_000);
    world.board(second).disk.setFull(true);
    world.runFor(600_000);
    expect(handovers).toEqual([]);
  });

  test("when an obstacle ends, then it takes over", () => {
    const { world, second, third, count, awaitHandover } = start(replication);
    world.powerCut(third);
    count(second);
    world.runFor(1_000_000);
    world.start(third);
    awaitHandover();
  });

  test("when an operator has chosen another leader, then that one stays", () => {
    const { world, first, second, third, leaders, count } = start(replication);
    world.operator.transferLeadership(third);
    count(second);
    world.runFor(600_000);
    expect(leaders).toEqual([first, third]);
  });

  test("when an operator asks during the handover, then the request must be repeated, and wins", () => {
    const { world, first, second, third, leaders, count, awaitHandover } = start(replication);
    count(second);
    awaitHandover();
    const repeat = () => world.operator.transferLeadership(third);
    world.operator.transferLeadership(third, () => world.queue.at(world.nowUs + 50_000, repeat));
    world.runFor(600_000);
    expect(leaders).toEqual([first, second, third]);
  });

  test("when the transfer fails, then it is not repeated, and nothing is lost", () => {
    const { world, first, second, leaders, handovers, count, expectNoLoss } = start(replication);
    const raft = world.board(second).replica?.raft ?? expect.unreachable();
    const step = raft.step.bind(raft);
    raft.step = (message) => message.type === "timeoutNow" || step(message);
    count(first);
    world.runFor(1_600_000);
    expectNoLoss();
    expect([leaders, handovers]).toEqual([[first], [second]]);
  });

  test("when it loses Raft's leadership again, then it does not ask a second time", () => {
    const { world, first, second, third, leaders, count, expectNoLoss, awaitHandover } = start(replication);
    count(second);
    awaitHandover();
    // The next leader must be a board that has not handed over yet.
    world.runFor(100_000);
    world.network.setWithheld(second, first, true);
    world.runFor(100_000);
    world.pause(second);
    world.runFor(700_000);
    world.network.setWithheld(second, first, false);
    world.resume(second);
    world.runFor(600_000);
    expectNoLoss();
    expect(leaders).toEqual([first, second, third]);
  });
});
