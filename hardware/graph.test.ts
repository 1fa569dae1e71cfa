import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Bench, Cable, Damage } from "./bench.ts";
import { controllerNode, parseBench, reachability } from "./bench.ts";

const fiveBoards = builtInBench("five-boards");
const twoSwitches = builtInBench("two-switches");
const inboxPerBoard = builtInBench("inbox-per-board");

function builtInBench(name: string): Bench {
  return parseBench(readFileSync(new URL(`benches/${name}.yaml`, import.meta.url), "utf8"), `${name}.yaml`);
}

function damage(cutCables: readonly string[], downNodes: readonly string[] = []): Damage {
  return { cutCables: new Set(cutCables), downNodes: new Set(downNodes) };
}

describe("reachability", () => {
  it("connects all boards while all cables are whole", () => {
    for (const bench of [fiveBoards, twoSwitches, inboxPerBoard]) {
      const now = reachability(bench, damage([]));
      for (const sender of bench.boards) expect(now.receiversOf(sender.name)).toHaveLength(bench.boards.length - 1);
    }
  });

  it("given one broker, when a board's cable is cut, then only that board is cut off", () => {
    const now = reachability(fiveBoards, damage(["pi-1"]));
    expect(now.receiversOf("pi-1")).toEqual([]);
    expect(now.receiversOf("pi-2")).toEqual(["pi-3", "pi-4", "pi-5"]);
    expect(now.reaches(controllerNode, "pi-1")).toBe(false);
    expect(now.reaches(controllerNode, "broker")).toBe(true);
  });

  it("given one broker, when it is down or its cable is cut, then no boards are connected", () => {
    for (const now of [
      reachability(fiveBoards, damage(["broker"])),
      reachability(fiveBoards, damage([], ["broker"])),
      reachability(fiveBoards, damage([], ["switch"])),
    ]) {
      for (const board of fiveBoards.boards) expect(now.receiversOf(board.name)).toEqual([]);
    }
  });

  it("given a broker on each side, when the trunk is cut, then each side remains connected internally and clients reach both", () => {
    const now = reachability(twoSwitches, damage(["trunk"]));
    expect(now.receiversOf("pi-1")).toEqual(["pi-2"]);
    expect(now.receiversOf("pi-4")).toEqual(["pi-3", "pi-5"]);
    for (const broker of ["broker-a", "broker-b"]) expect(now.reaches(controllerNode, broker)).toBe(true);
    // The controller is connected to both switches, but does not forward frames.
    expect(now.reaches("switch-a", "switch-b")).toBe(false);
  });

  it("given a broker on every board, when one is down, then only its own board receives nothing, but it can still send", () => {
    const now = reachability(inboxPerBoard, damage([], ["inbox-2"]));
    expect(now.receiversOf("pi-1")).toEqual(["pi-3", "pi-4", "pi-5"]);
    expect(now.receiversOf("pi-2")).toEqual(["pi-1", "pi-3", "pi-4", "pi-5"]);
  });

  it("given a broker on a board, when the board's cable is cut, then the board still reaches its own broker", () => {
    const now = reachability(inboxPerBoard, damage(["pi-1"]));
    expect(now.reaches("pi-1", "inbox-1")).toBe(true);
    expect(now.reaches("pi-2", "inbox-1")).toBe(false);
  });

  it("given a board with two cables, then it forwards nothing between them", () => {
    const bench = parseBench(
      `
      boards: [left, middle, right]
      switches: [a, b]
      brokers: [{ name: inbox, board: middle }]
      cables:
        - { name: one, ends: [left, "a:1"] }
        - { name: two, ends: [middle, "a:2"] }
        - { name: three, ends: ["middle:eth1", "b:1"] }
        - { name: four, ends: [right, "b:2"] }
      `,
      "bridge.yaml",
    );
    const now = reachability(bench, damage([]));
    expect(now.reaches("left", "right")).toBe(false);
    expect(now.receives("right", "left")).toBe(true);
  });

  it("is false for unknown names", () => {
    const now = reachability(fiveBoards, damage(["no-such-cable"], ["no-such-board"]));
    expect(now.reaches("pi-1", "no-such-board")).toBe(false);
    expect(now.receives("no-such-board", "pi-1")).toBe(false);
    expect(now.receiversOf("no-such-board")).toEqual([]);
  });
});

describe("reachability on random benches", () => {
  it("agrees with a search over all cables", async () => {
    await fc.assert(
      fc.property(arbitraryBench, arbitraryDamage, (bench, harm) => {
        const now = reachability(bench, harm);
        const names = [...namesOf(bench), controllerNode];
        for (const from of names) {
          for (const to of names)
            expect([from, to, now.reaches(from, to)]).toEqual([from, to, walk(bench, harm, from, to)]);
        }
      }),
      { numRuns: 150 },
    );
  });

  it("never increases with a further cut", async () => {
    await fc.assert(
      fc.property(arbitraryBench, arbitraryDamage, fc.nat(12), (bench, harm, which) => {
        const before = reachability(bench, harm);
        const after = reachability(bench, { ...harm, cutCables: new Set([...harm.cutCables, `c${which}`]) });
        for (const { name: receiver } of bench.boards) {
          for (const { name: sender } of bench.boards) {
            if (after.receives(receiver, sender)) expect(before.receives(receiver, sender)).toBe(true);
          }
        }
      }),
      { numRuns: 100 },
    );
  });
});

/** Random benches with up to four boards, three switches and twelve cables. */
const nodes = ["b0", "b1", "b2", "b3", "q0", "s0", "s1", "s2"];
const arbitraryBench: fc.Arbitrary<Bench> = fc
  .record({
    ends: fc.array(fc.tuple(fc.constantFrom(...nodes), fc.constantFrom(...nodes)), { maxLength: 12 }),
    inboxes: fc.array(fc.constantFrom("q0", "q1"), { minLength: 4, maxLength: 4 }),
    plugs: fc.subarray(["s0", "s1", "s2"]),
  })
  .map(({ ends, inboxes, plugs }) => ({
    ...fiveBoards,
    boards: inboxes.map((inbox, index) => ({ name: `b${index}`, inbox, address: null, power: null, console: null })),
    brokers: [
      { name: "q0", node: "q0", address: null },
      { name: "q1", node: "b1", address: null },
    ],
    switches: ["s0", "s1", "s2"].map((name) => ({ name, ports: [] })),
    cables: ends.map(([one, other], index) => cable(`c${index}`, one, other)),
    controller: { switches: plugs },
  }));

const arbitraryDamage: fc.Arbitrary<Damage> = fc.record({
  cutCables: fc
    .array(
      fc.nat(12).map((index) => `c${index}`),
      { maxLength: 6 },
    )
    .map((names) => new Set(names)),
  downNodes: fc.subarray([...nodes, "q1"], { maxLength: 3 }).map((names) => new Set(names)),
});

function cable(name: string, one: string, other: string): Cable {
  const ends = [one, other].map((node) => ({ node, port: "1" }));
  const [first = { node: one, port: "1" }, second = first] = ends;
  return { name, ends: [first, second], cutter: { name: "virtual", channel: null }, speedMbps: 100 };
}

function namesOf(bench: Bench): readonly string[] {
  return [...bench.boards, ...bench.brokers, ...bench.switches].map((each) => each.name);
}

/** Breadth-first search from the machine of `from`; only switches forward frames. */
function walk(bench: Bench, harm: Damage, from: string, to: string): boolean {
  const start = machineBehind(bench, harm, from);
  const goal = machineBehind(bench, harm, to);
  if (start === null || goal === null) return false;
  const links = bench.cables
    .filter((each) => !harm.cutCables.has(each.name))
    .map((each) => each.ends.map((end) => end.node));
  for (const plug of bench.controller.switches) links.push([controllerNode, plug]);
  const seen = new Set([start]);
  const waiting = [start];
  for (const node of waiting) {
    if (node === goal) return true;
    if (node !== start && !bench.switches.some((each) => each.name === node)) continue;
    for (const link of links) {
      if (!link.includes(node)) continue;
      const next = link.find((end) => end !== node) ?? node;
      if (seen.has(next) || harm.downNodes.has(next)) continue;
      seen.add(next);
      waiting.push(next);
    }
  }
  return false;
}

function machineBehind(bench: Bench, harm: Damage, name: string): string | null {
  const machine = bench.brokers.find((broker) => broker.name === name)?.node ?? name;
  return harm.downNodes.has(name) || harm.downNodes.has(machine) ? null : machine;
}
