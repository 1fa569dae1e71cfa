import { connect } from "node:net";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { TopicsMachine } from "../../../device/machine/topics/index.ts";
import { Tree } from "../../../device/machine/tree/index.ts";
import { parseBench } from "../../../hardware/bench.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { builtInBench } from "../../base/built-in.ts";
import { type Controllable, carryOutRequest } from "./control.ts";
import { askBench, NoBenchError } from "./control-client.ts";
import type { ControlRequest } from "./control-protocol.ts";
import { ControlServer, controlAddress } from "./control-server.ts";

/** Registers the boards, and creates a topic for each list of replicas. */
function topicsWith(replicas: Record<string, number[]>): TopicsMachine {
  const machine = new TopicsMachine();
  const fresh = { epoch: 0, boot: "b", disk: "d", timeoutMs: 1_000, damaged: [], members: [] };
  const commands = [
    ...["pi-1", "pi-2", "pi-3"].map((board) => ({ op: "register", board, ...fresh })),
    ...Object.entries(replicas).map(([name, boards]) => ({
      op: "create",
      name,
      partitions: 1,
      replicas: 2,
      settings: {},
      assignment: [boards],
    })),
  ];
  for (const [at, command] of commands.entries()) {
    expect(machine.apply(command, { index: at + 1, timeMs: 0, client: "" })).toEqual({
      ok: true,
      value: { id: at + 1 },
    });
  }
  return machine;
}

let topics: TopicsMachine;
let on: Controllable;
let folder: string;
let path: string;
let server: ControlServer;
let leader: string | null;
let cuts: Map<string, { readonly direction: CutDirection; readonly leaseMs: number | null }>;

beforeEach(async () => {
  folder = temporaryFolder();
  path = controlAddress(folder);
  cuts = new Map();
  const bench = parseBench(builtInBench("two-switches")?.text ?? "", "two-switches.yaml");
  const boards = bench.boards.map(({ name }) => name);
  topics = topicsWith({ orders: [1, 2], payments: [2, 3] });
  on = {
    bench,
    machines: { boards: [] },
    query({ machine, query, mode }) {
      expect(mode).toBe("linearizable");
      const answer = (machine === "topics" ? topics : new Tree()).query(query);
      return Promise.resolve({ type: "ok", result: answer.ok ? answer.value : null });
    },
    view: () => ({ boards, voters: boards, leader }),
    cabling: {
      get cuts() {
        return Array.from(cuts, ([cable, { direction, leaseMs }]) => ({ cable, direction, remainingMs: leaseMs }));
      },
      cutAll(all, leaseMs) {
        for (const { cable, direction } of all) cuts.set(cable, { direction, leaseMs });
      },
      heal: (cable) => void cuts.delete(cable),
    },
  };
  server = await ControlServer.open(path, (request) => carryOutRequest(on, request));
});

afterEach(async () => {
  await server.close();
});

async function did(request: ControlRequest) {
  const reply = await askBench(path, request);
  if (!reply.ok) throw new Error(reply.error);
  return reply.result;
}

async function errorOf(request: ControlRequest) {
  const reply = await askBench(path, request);
  return reply.ok ? null : reply.error;
}

const lease = { leaseMs: 30_000 };

describe("a request over the socket", () => {
  test("cuts another follower each time, until none is connected", async () => {
    leader = "pi-1";
    const cut = (...names: string[]) => ({ do: "cut" as const, names, from: null, ...lease });
    expect((await did(cut("follower"))).cables).toEqual(["pi-2"]);
    expect((await did(cut("Follower", "a follower"))).cables).toEqual(["pi-3", "pi-4"]);
    expect((await did(cut("PI\u20115", "Leader"))).cables).toEqual(["pi-5", "pi-1"]);
    expect(await errorOf(cut("follower"))).toMatch(/^No connected board is a follower/);
    expect((await did({ do: "heal", names: ["Pi-2"] })).cables).toEqual(["pi-2"]);
  });

  test("cuts a cable for a limited time, and returns the connected groups", async () => {
    expect(await did({ do: "cut", names: ["trunk"], from: null, ...lease })).toEqual({
      cables: ["trunk"],
      groups: [
        ["pi-1", "pi-2"],
        ["pi-3", "pi-4", "pi-5"],
      ],
      alone: [],
    });
    expect(cuts).toEqual(new Map([["trunk", { direction: "both", leaseMs: 30_000 }]]));
  });

  test("cuts the cable of the leader, if there is one", async () => {
    const request: ControlRequest = { do: "cut", names: ["leader"], from: null, ...lease };
    leader = null;
    expect(await errorOf(request)).toMatch(/^No board leads/);
    leader = "pi-4";
    expect((await did(request)).cables).toEqual(["pi-4"]);
  });

  test("cuts one direction, from the named end", async () => {
    await did({ do: "cut", names: ["trunk"], from: "switch-b", ...lease });
    expect(cuts.get("trunk")?.direction).toBe("fromSecondEnd");
    expect(await errorOf({ do: "cut", names: ["trunk"], from: "pi-1", ...lease })).toBe(
      "pi-1 is not an end of the cable trunk: it joins switch-a and switch-b.",
    );
  });

  test("given the name of a switch, then it cuts all cables of the switch", async () => {
    const { cables } = await did({ do: "cut", names: ["switch-a"], from: null, ...lease });
    expect(cables).toEqual(["pi-1", "pi-2", "broker-a", "trunk"]);
  });

  test("heals the named cables, or all, and returns them", async () => {
    await did({ do: "cut", names: ["pi-1", "pi-2", "trunk"], from: null, ...lease });
    expect((await did({ do: "heal", names: ["trunk", "pi-5"] })).cables).toEqual(["trunk"]);
    expect((await did({ do: "heal", names: [] })).cables).toEqual(["pi-1", "pi-2"]);
    expect((await did({ do: "heal", names: [] })).cables).toEqual([]);
  });

  test("partitions the boards", async () => {
    const { cables, alone } = await did({ do: "partition", groups: [["pi-1", "pi-2"]], ...lease });
    expect({ cables, alone }).toEqual({ cables: ["trunk"], alone: [] });
    expect(await errorOf({ do: "partition", groups: [["pi-1"], ["pi-1"]], ...lease })).toContain("two groups");
  });

  test("given an unknown name, then nothing is cut, and the error suggests a similar one", async () => {
    const error = await errorOf({ do: "cut", names: ["pi-1", "trnk"], from: null, ...lease });
    expect(error).toMatch(/^There is no cable "trnk" .* Did you mean "trunk"\?$/);
    expect(cuts.size).toBe(0);
  });

  test("given a service's target, then the board that has the role now is cut", async () => {
    const request: ControlRequest = {
      do: "cut",
      names: ["partition-leader", "partition-follower"],
      from: null,
      ...lease,
    };
    topics = topicsWith({ orders: [1, 2] });
    expect((await did(request)).cables).toEqual(["pi-1", "pi-2"]);
    topics = topicsWith({ payments: [3, 1] });
    expect((await did(request)).cables).toEqual(["pi-3", "pi-1"]);
  });

  test("given a leader that answers too late, then a service's target is refused, and nothing is cut afterwards", async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    topics = topicsWith({ orders: [1, 2] });
    const query: Controllable["query"] = (asked) =>
      new Promise((resolve) => setTimeout(resolve, 4_000, on.query(asked)));
    const reply = carryOutRequest(
      { ...on, query },
      { do: "cut", names: ["pi-5", "partition-leader"], from: null, ...lease },
    );
    await vi.runAllTimersAsync();
    expect(await reply).toEqual({ ok: false, error: expect.stringContaining("No leader answered within 3 s") });
    expect(cuts.size).toBe(0);
  });

  test.each([
    ["holder", 'Only the clients of an experiment can be "holder". Name a board.'],
    [
      "cache-leader",
      'No board is "cache-leader" at the moment. The target needs clients of the cache, and is missing during a failover. Try again, or name a board.',
    ],
    ["partition-leader", 'Several boards are "partition-leader": pi-1 for orders, pi-2 for payments. Name one.'],
  ])("given the target %s without exactly one board, then nothing is cut", async (name, message) => {
    expect(await errorOf({ do: "cut", names: [name], from: null, ...lease })).toBe(message);
    expect(cuts.size).toBe(0);
  });

  test("given invalid requests, then they are rejected, and the bench continues", async () => {
    const socket = connect(path);
    const answers: string[] = [];
    socket.setEncoding("utf8").on("data", (piece: string) => answers.push(piece));
    socket.write('nonsense\n{"do":"explode"}\n{"do":"cut","names":["trunk"],"from":null,"leaseMs":-1}\n');
    await expect.poll(() => answers.join("").split("\n").length).toBe(4);
    expect(answers.join("").match(/does not know this request/g)).toHaveLength(3);
    socket.destroy();
    expect((await did({ do: "state" })).groups).toHaveLength(1);
  });

  test("given that the bench has ended, then a request fails with NoBenchError", async () => {
    await server.close();
    await expect(askBench(path, { do: "state" })).rejects.toThrow(NoBenchError);
  });
});
