/** Counts the payloads between three boards in virtual time, with the real lanes and codecs: see decision 0055. */

import { describe, expect, test } from "vitest";
import { encodeRequest as encodeRedis } from "../../device/gateway/redis/resp/index.ts";
import { cacheDefaults } from "../../device/gateway/redis/settings.ts";
import { type Asked, encodeConnect, encodeRequest } from "../../device/gateway/zookeeper/client-codec.ts";
import { controllerNode } from "../../hardware/model.ts";
import { BoardLinks } from "../cluster/board-links.ts";
import { worldSettings } from "../cluster/harness-settings.ts";
import { World } from "../cluster/world.ts";
import { cacheLeader } from "./cache/sim-cache.ts";
import { treeOf } from "./coordination/tree-recorder.ts";
import type { ServiceWorld } from "./service.ts";
import { simServices } from "./services.ts";

const value = "x".repeat(1_000);
const setData: Asked = { type: "setData", path: "/a", data: value };
/** Far below the interval of heartbeats. */
const promptUs = 10_000;

/** Boards whose cache and Raft have the same leader. */
function start(batchIntervalUs = 0) {
  const payloads: string[] = [];
  const offered = new Map<string, ServiceWorld>();
  const world = new World({
    ...worldSettings({ boards: 3, clients: 1, raft: { batchIntervalUs } }),
    services: simServices.map((service) => ({
      ...service,
      start(given, ...more) {
        offered.set(service.name, given);
        return service.start(given, ...more);
      },
    })),
    serviceSettings: {
      coordination: { recipes: [], timeoutMs: 4_000 },
      cache: { cache: { ...cacheDefaults, mode: "majority" }, clients: [], hasQuota: false },
    },
    createLinks(host) {
      const sendGateway: typeof host.network.sendGateway = (from, to, topic, message) => {
        payloads.push(Buffer.from(message.body).toString("latin1"));
        host.network.sendGateway(from, to, topic, message);
      };
      return new BoardLinks({ ...host, network: { sendGateway, setSpeed: () => undefined } });
    },
  });
  const until = (condition: () => boolean, withinUs = 2_000_000) =>
    expect([world.runUntilTrue(condition, withinUs), world.violation]).toEqual([true, null]);

  function connect(service: string, board: string) {
    const replies: string[] = [];
    const received = (bytes: Uint8Array) => replies.push(Buffer.from(bytes).toString("latin1"));
    const stream = offered.get(service)?.connect(controllerNode, board, { received, closed: () => undefined });
    function ask(bytes: Uint8Array, withinUs?: number) {
      stream?.write(bytes);
      until(() => replies.length > 0, withinUs);
      return replies.splice(0).join("");
    }
    return { ask, replies };
  }

  function zooKeeper(board: string, timeoutMs = 10_000) {
    const { ask, replies } = connect("coordination", board);
    ask(encodeConnect({ lastZxid: 0, timeoutMs, session: 0, password: new Uint8Array(16) }));
    ask(encodeRequest(1, { type: "create", path: "/a" }));
    return { replies, ask: (asked: Asked, withinUs?: number) => ask(encodeRequest(1, asked), withinUs) };
  }

  world.powerOn();
  world.runFor(1_000_000);
  connect("cache", "pi-1").ask(encodeRedis(["GET", "a"]));
  world.runFor(2_000_000);
  const leader = world.services.boardOf(cacheLeader) ?? "";
  if (world.leader?.name !== leader) world.operator.transferLeadership(leader);
  world.runFor(1_000_000);
  expect(world.leader?.name).toBe(leader);
  const [follower = "", other = ""] = world.boards.map(({ name }) => name).filter((name) => name !== leader);
  return { world, payloads, leader, follower, other, until, zooKeeper, redis: connect("cache", leader) };
}

type Bench = ReturnType<typeof start>;

function ownClient({ world, until }: Bench) {
  return () => {
    let isDone = false;
    world.clients[0]?.submit(
      { kind: "command", machine: "kv", command: { op: "write", key: "a", value } },
      (outcome) => {
        isDone = outcome.type === "ok";
      },
    );
    until(() => isDone);
  };
}

function cacheClient({ redis }: Bench) {
  return () => expect(redis.ask(encodeRedis(["SET", "a", value]))).toBe("+OK\r\n");
}

function zooKeeperClient({ zooKeeper, follower }: Bench) {
  const client = zooKeeper(follower);
  return () => client.ask(setData);
}

/** Whether a payload has only Raft's heartbeats and their answers. A commit notice has round 0. */
function isHeartbeat(payload: string): boolean {
  const { messages } = JSON.parse(payload.split("\n", 1)[0] ?? "");
  return messages?.every(({ round = 0 }) => round > 0) === true;
}

describe.each([
  ["our own client", 5, ownClient],
  ["the cache's leader", 5, cacheClient],
  ["a follower's ZooKeeper port", 7, zooKeeperClient],
])("given single writes through %s, then each takes at most %i payloads", (_name, payloadsMax, createClient) => {
  test.each([
    [0, 0],
    [0, 10],
    [23, 0],
    [23, 10],
    [317, 0],
  ])("with pauses of %i ms and batches of %i ms", (pauseMs, batchMs) => {
    const bench = start(1_000 * batchMs);
    const { world, payloads } = bench;
    const write = createClient(bench);
    write();
    world.runFor(200_000);
    payloads.length = 0;
    const [writes, beganUs] = [24, world.nowUs];
    for (let count = 0; count < writes; count += 1) {
      write();
      world.runFor(1_000 * pauseMs);
    }
    const busy = payloads.splice(0);
    world.runFor(world.nowUs - beganUs);
    // Appends replace some heartbeats. The second count takes no credit for that.
    for (const counts of [() => true, (payload: string) => !isHeartbeat(payload)]) {
      const each = (busy.filter(counts).length - payloads.filter(counts).length) / writes;
      expect(each).toBeLessThanOrEqual(payloadsMax);
    }
    expect(busy.length).toBeGreaterThan(2 * writes);
  });
});

test("given a client that has connected to another follower, then it soon reads each write without a sync", () => {
  const { world, zooKeeper, follower, other } = start(10_000);
  const [writer, reader] = [zooKeeper(follower), zooKeeper(other)];
  for (const data of ["first", "second", "third"]) {
    writer.ask({ ...setData, data }, promptUs);
    world.runFor(2_000);
    expect(reader.ask({ type: "getData", path: "/a" })).toContain(data);
  }
});

test.each([
  ["pings", { type: "ping" }],
  ["writes", { type: "create", path: "/b" }],
] as const)("given a client that only %s, then its board gets notices only while it has a watch", (_what, asked) => {
  const { world, zooKeeper, leader, follower, until } = start();
  const [writer, client] = [zooKeeper(leader, 40_000), zooKeeper(follower)];
  const writeLater = () => {
    for (let count = 0; count < 8; count += 1) {
      world.runFor(3_000_000);
      client.ask(asked);
    }
    world.runFor(promptUs);
    writer.ask(setData);
  };
  writeLater();
  world.runFor(promptUs);
  expect(world.board(follower).status?.commitIndex).toBeLessThan(world.leader?.status?.commitIndex ?? 0);
  client.ask({ type: "getData", path: "/a", watch: true });
  writeLater();
  until(() => client.replies.length > 0, promptUs);
});

test("given a client that only writes, then its session ends one timeout after its last write", () => {
  const { world, zooKeeper, leader, follower, until } = start();
  const client = zooKeeper(follower, 4_000);
  const exists = () => treeOf(world.board(leader).replica?.machines)?.nodes.get("/mine") !== undefined;
  client.ask({ type: "create", path: "/mine", mode: "ephemeral" });
  for (let count = 0; count < 3; count += 1) {
    client.ask(setData, promptUs);
    world.runFor(3_950_000);
  }
  expect(exists()).toBe(true);
  until(() => !exists(), 350_000);
});

test("given a leader whose disk has stalled, then a follower still answers its client's write at once", () => {
  const { world, zooKeeper, follower } = start();
  const client = zooKeeper(follower);
  world.leader?.disk.stall();
  client.ask(setData, promptUs);
});

test("given WAIT for both standbys, then it does not wait for a heartbeat", () => {
  const bench = start(10_000);
  for (let count = 0; count < 5; count += 1) {
    cacheClient(bench)();
    expect(bench.redis.ask(encodeRedis(["WAIT", "2", "0"]), promptUs)).toBe(":2\r\n");
  }
});
