import { describe, expect, test } from "vitest";
import type { Body, Message, Program, Turn } from "../../device/node/index.ts";
import { parseBench } from "../../hardware/bench.ts";
import { type Death, type Host, hostOf } from "./node-host.ts";
import { type Flight, NodeWorld, type NodeWorldSettings } from "./nodes.ts";

/** Counts requests, and sends n2 each new value. */
const counter: Program = (node) => {
  const notices: number[] = [];
  return {
    count: () => {
      const count = Number(node.saved) + 1;
      node.save(count);
      node.send("n2", { type: "notice", count });
      return { count };
    },
    notice: ({ count }: { count: number }) => void notices.push(count),
    read: () => ({ count: node.saved, notices }),
  };
};

/** A world with a client beside n1. */
function worldOf(program: Program, settings: Partial<NodeWorldSettings> = {}) {
  const world = new NodeWorld({ ids: ["n1", "n2"], seed: 1, start: hostOf(program), ...settings });
  const answers: Body[] = [];
  world.attach("c1", ({ body }) => answers.push(body), "n1");
  const ask = (dest: string, type: string) => world.carry({ src: "c1", dest, body: { type, msg_id: 1 } });
  return { world, answers, ask };
}

function lossesOf({ log }: NodeWorld): Flight["lost"][] {
  return log.flatMap((event) => (event.kind === "message" && event.lost !== null ? [event.lost] : []));
}

describe("a node in the simulator", () => {
  test("answers a client beside it, and sends messages over cables", () => {
    const { world, answers, ask } = worldOf(counter);
    ask("n1", "count");
    world.runUntilQuiet();
    expect(answers).toEqual([{ type: "count_ok", count: 1, in_reply_to: 1 }]);
    expect(world.peek("n2", { type: "read" })).toMatchObject({ notices: [1] });
  });

  test("sends nothing before its state is durable, and keeps what is durable", () => {
    const slowDisk = { flushUs: [0, 0], changeUs: [50_000, 50_000], readUs: [0, 0] } as const;
    for (const crashUs of [40_000, 60_000]) {
      const { world, answers, ask } = worldOf(counter, { disk: slowDisk });
      ask("n1", "count");
      world.runUntil(crashUs);
      world.crash("n1");
      world.start("n1");
      world.runUntilQuiet();
      const isDurable = crashUs > 50_000;
      expect(answers).toHaveLength(isDurable ? 1 : 0);
      expect(world.peek("n2", { type: "read" })).toMatchObject({ notices: isDurable ? [1] : [] });
      if (isDurable) expect(world.peek("n1", { type: "read" })).toMatchObject({ count: 1 });
    }
  });

  test("sends what its timers send, although an observer looks at it when they end", () => {
    const program: Program = (node) => {
      const notices: string[] = [];
      if (node.id === "n1") node.after(10, () => node.send("n2", { type: "notice" }));
      return { notice: (_, { src }) => void notices.push(src), read: () => ({ notices }) };
    };
    const { world } = worldOf(program);
    for (let atUs = 9_000; atUs < 12_000; atUs += 50) {
      world.queue.at(atUs, () => void world.peek("n1", { type: "read" }));
    }
    world.runUntil(20_000);
    expect(world.peek("n2", { type: "read" })).toMatchObject({ notices: ["n1"] });
  });

  test("keeps the latest state, although writes can overtake each other", () => {
    const { world, answers, ask } = worldOf(counter, {
      disk: { flushUs: [0, 0], changeUs: [100, 50_000], readUs: [0, 0] },
    });
    for (let request = 0; request < 20; request += 1) {
      ask("n1", "count");
      world.runUntil(world.nowUs + 5_000);
    }
    world.runUntilQuiet();
    world.crash("n1");
    world.start("n1");
    world.runUntilQuiet();
    expect(answers).toHaveLength(20);
    expect(world.peek("n1", { type: "read" })).toMatchObject({ count: 20 });
  });

  test("keeps the order of its messages while a state is being saved", () => {
    const order: string[] = [];
    const program: Program = (node) => ({
      slow: () => {
        node.save(1);
        return {};
      },
      fast: () => ({}),
    });
    const { world, ask } = worldOf(program, { disk: { flushUs: [0, 0], changeUs: [5_000, 5_000], readUs: [0, 0] } });
    world.attach("c1", ({ body }) => order.push(String(body.type)), "n1");
    ask("n1", "slow");
    ask("n1", "fast");
    world.runUntilQuiet();
    expect(order).toEqual(["slow_ok", "fast_ok"]);
  });

  test("loses messages at a cut, but not those of clients beside it", () => {
    const { world, answers, ask } = worldOf(counter);
    world.cut("n1-n2");
    ask("n1", "count");
    ask("n2", "count");
    world.runUntilQuiet();
    expect(answers).toHaveLength(1);
    expect(lossesOf(world)).toEqual(["cut", "cut"]);
    world.heal("n1-n2");
    ask("n2", "count");
    world.runUntilQuiet();
    expect(answers).toHaveLength(2);
  });

  test("loses a message that is on the cable when it is cut", () => {
    const { world, ask } = worldOf(counter);
    ask("n1", "count");
    world.runUntil(500);
    world.cut("n1-n2");
    world.runUntilQuiet();
    expect(world.peek("n2", { type: "read" })).toMatchObject({ notices: [] });
  });

  test("is separated by the cables of any bench: a cut trunk leaves two groups", () => {
    const bench = parseBench(
      `switches: [left, right]
brokers: [{ name: broker, switch: left }]
boards: [{ name: n1, switch: left }, { name: n2, switch: left }, { name: n3, switch: right }]
cables: [{ name: trunk, ends: ["left:8", "right:8"] }]`,
      "trunk.yaml",
    );
    const program: Program = ({ id, ids, send }) => {
      for (const other of ids) if (other !== id) send(other, { type: "hello" });
      return { hello: () => undefined };
    };
    const { world } = worldOf(program, { ids: ["n1", "n2", "n3"], wiring: bench });
    world.cut("trunk");
    world.runUntilQuiet();
    const arrived = world.log.flatMap((event) =>
      event.kind === "message" && event.arrivedUs !== null ? [`${event.by} to ${event.message.dest}`] : [],
    );
    expect(arrived).toEqual(["n1 to n2", "n2 to n1"]);
  });

  test("reads its own clock, which may be wrong", () => {
    const { world, answers, ask } = worldOf((node) => ({ time: () => ({ now: node.nowMs }) }));
    world.clockOf("n1").jumpWall(-90_000_000);
    world.runUntil(10_000_000);
    ask("n1", "time");
    world.runUntilQuiet();
    expect(answers).toMatchObject([{ now: -80_000 }]);
  });

  test("acts on what it received during a pause when it resumes", () => {
    const { world, answers, ask } = worldOf(counter);
    world.runUntilQuiet();
    world.pause("n1");
    ask("n1", "count");
    world.runUntilQuiet();
    expect(answers).toEqual([]);
    world.resume("n1");
    world.runUntilQuiet();
    expect(answers).toHaveLength(1);
  });

  test("may change what it receives: the log keeps what was sent", () => {
    const { world, ask } = worldOf(({ send }) => ({
      count: () => send("n2", { type: "list", list: [1] }),
      list: ({ list }) => void list.push(2),
    }));
    ask("n1", "count");
    world.runUntilQuiet();
    const sent = { src: "n1", dest: "n2", body: { type: "list", list: [1] } };
    expect(world.log).toContainEqual(expect.objectContaining({ message: sent }));
  });

  test("dies if its program throws, and the log has the error", () => {
    const error = new Error("no such thing");
    const { world, ask } = worldOf(() => ({
      count: () => {
        throw error;
      },
    }));
    ask("n1", "count");
    world.runUntilQuiet();
    expect(world.isAlive("n1")).toBe(false);
    expect(world.log).toContainEqual({ kind: "fails", atUs: 100, node: "n1", error });
  });
});

describe("a run of nodes", () => {
  const gossip: Program = ({ id, ids, random, send, after }) => {
    const notify = () => {
      for (const other of ids) if (other !== id) send(other, { type: "notice", count: random() });
      after(100, notify);
    };
    notify();
    return { notice: () => undefined };
  };

  function fingerprintOf(seed: number): string {
    const { world } = worldOf(gossip, { seed, latencyUs: (random) => random.between(100, 300_000) });
    world.runUntil(5_000_000);
    return world.fingerprint;
  }

  test("is the same for the same seed, and another for another", () => {
    expect(fingerprintOf(1)).toBe(fingerprintOf(1));
    expect(fingerprintOf(1)).not.toBe(fingerprintOf(2));
  });

  test("stands still until a process has answered its turn", () => {
    const pending: ((outcome: Turn | Death) => void)[] = [];
    const received: (Message | null)[] = [];
    const slowHost: Host = {
      turn: ({ message }, done) => {
        received.push(message);
        pending.push(done);
      },
      kill: () => undefined,
    };
    const { world } = worldOf(counter, { ids: ["n1"], start: () => slowHost });
    expect(world.runUntil(1_000_000)).toBe(false);
    expect(world.nowUs).toBe(0);
    pending.shift()?.({ messages: [], wakeMs: 700 });
    expect(world.runUntil(1_000_000)).toBe(false);
    expect(world.nowUs).toBe(700_000);
    pending.shift()?.({ messages: [], wakeMs: null });
    expect(world.runUntil(1_000_000)).toBe(true);
    expect(received).toEqual([null, null]);
  });
});
