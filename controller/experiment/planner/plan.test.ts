import * as fc from "fast-check";
import { describe, expect, inject, it } from "vitest";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import { builtInBench as builtInBenchFile, builtInBenchNames } from "../../base/built-in.ts";
import { checkPlan, compareWithBruteForce } from "./plan.checks.fixture.ts";
import { arbitraryCase, stepsOf } from "./plan.fixture.ts";
import { type PossiblePlan, plan, planFault, type Wish } from "./plan.ts";

function builtInBench(name: string): Bench {
  const { name: file, text } = builtInBenchFile(name) ?? { name, text: "" };
  return parseBench(text, file);
}

const fiveBoards = builtInBench("five-boards");
const twoSwitches = builtInBench("two-switches");
const twoAndThree: Wish = {
  kind: "split",
  groups: [
    ["pi-1", "pi-2"],
    ["pi-3", "pi-4", "pi-5"],
  ],
};

function possible(wish: Wish, bench: Bench): PossiblePlan {
  const planned = plan(wish, bench);
  if (planned.kind === "impossible") throw new Error(planned.why.join("\n"));
  return planned;
}

function impossible(wish: Wish, bench: Bench) {
  const planned = plan(wish, bench);
  if (planned.kind === "possible") throw new Error(JSON.stringify(planned.steps));
  return { why: planned.why.join("\n"), suggestions: planned.suggestions.join("\n") };
}

/** Two sides with a broker each, connected by trunks with these cutters; every other cable has a relay. */
function twoSides(trunks: readonly string[], more = ""): Bench {
  return parseBench(
    `
    switches: [a, b]
    brokers: [{ name: qa, switch: a }, { name: qb, switch: b }]
    boards:
      - { name: pi-1, switch: a, inbox: qa, address: 192.168.7.11 }
      - { name: pi-2, switch: a, inbox: qa, address: 192.168.7.12 }
      - { name: pi-3, switch: b, inbox: qb, address: 192.168.7.13 }
      - { name: pi-4, switch: b, inbox: qb, address: 192.168.7.14 }
    cables:${trunks.map((cutter, number) => `\n      - { name: trunk-${number}, ends: ["a:${number + 1}", "b:${number + 1}"], cutter: "${cutter}" }`).join("")}
    cutters:
      - { name: relays, driver: relay, serialPort: /dev/ttyACM0 }
      - { name: ports, driver: switch, switch: b, address: 192.168.7.3, user: adrift, passwordFile: secret }
    ${more}
    `,
    "two-sides.yaml",
  );
}
const sides: Wish = {
  kind: "split",
  groups: [
    ["pi-1", "pi-2"],
    ["pi-3", "pi-4"],
  ],
};

describe("the smallest set of cables", () => {
  it("given a broker on each side, then a split cuts only the trunk, and the controller still reaches all boards", () => {
    const { steps, connections, controller } = possible(twoAndThree, twoSwitches);
    expect(stepsOf(steps)).toEqual({ cables: ["trunk"], pairs: [] });
    expect(connections.map(({ senders }) => senders)).toEqual([
      ["pi-2"],
      ["pi-1"],
      ["pi-4", "pi-5"],
      ["pi-3", "pi-5"],
      ["pi-3", "pi-4"],
    ]);
    expect(controller.loses).toEqual([]);
  });

  it("given two trunks, then both are cut", () => {
    const { steps } = possible(sides, twoSides(["relays:1", "relays:2"]));
    expect(stepsOf(steps).cables).toEqual(["trunk-0", "trunk-1"]);
    expect(steps[1]).toMatchObject({
      cutter: { name: "relays", driver: "relay" },
      channel: "2",
      opens: "cable trunk-1 (a:2 – b:2)",
    });
  });

  it("given one board, then its cable is cut, and the controller loses the board", () => {
    const { steps, controller } = possible({ kind: "isolate", boards: ["pi-3"] }, fiveBoards);
    expect(stepsOf(steps).cables).toEqual(["pi-3"]);
    expect(controller.loses).toEqual(["pi-3"]);
  });

  it("given a cable that carries only the sender's way to one inbox, then cutting it blocks one direction", () => {
    const bench = parseBench(
      `
      boards: [{ name: left, inbox: ql }, { name: right, inbox: qr }]
      brokers: [ql, qr]
      switches: [a, b]
      cables:
        - { name: left-a, ends: [left, "a:1"] }
        - { name: left-b, ends: ["left:eth1", "b:1"] }
        - { name: right-a, ends: [right, "a:2"] }
        - { name: right-b, ends: ["right:eth1", "b:2"] }
        - { name: ql, ends: [ql, "a:3"] }
        - { name: qr, ends: [qr, "b:3"] }
      `,
      "crossed.yaml",
    );
    expect(stepsOf(possible({ kind: "one-way", from: ["left"], to: ["right"] }, bench).steps)).toEqual({
      cables: ["left-b"],
      pairs: [],
    });
  });

  it("given boards that are separated already, then nothing is cut", () => {
    const alone = parseBench("boards: 1", "alone.yaml");
    expect(possible({ kind: "isolate", boards: ["pi-1"] }, alone)).toMatchObject({
      steps: [],
      notes: [/separated already/],
    });
  });
});

describe("the choice of cutters", () => {
  it("minimizes cables pulled by hand first, then the number of cables", () => {
    const bench = parseBench(
      `
      boards: [{ name: one, inbox: q-one }, { name: two, inbox: q-two }]
      brokers: [{ name: q-one, board: one }, { name: q-two, board: two }]
      switches: [a, b]
      cables:
        - { name: by-hand, ends: [one, "a:1"], cutter: hand }
        - { name: trunk, ends: ["a:2", "b:2"] }
        - { name: trunk-2, ends: ["a:3", "b:3"] }
        - { name: last, ends: [two, "b:1"], cutter: hand }
      `,
      "hands.yaml",
    );
    expect(stepsOf(possible({ kind: "isolate", boards: ["one"] }, bench).steps).cables).toEqual(["trunk", "trunk-2"]);
  });

  it("withholds messages only where no cable can be cut", () => {
    const bench = { ...fiveBoards, cutters: [...fiveBoards.cutters, { name: "broker", driver: "broker" as const }] };
    expect(stepsOf(possible({ kind: "isolate", boards: ["pi-3"] }, bench).steps).pairs).toEqual([]);
    const { steps, notes } = possible({ kind: "one-way", from: ["pi-1"], to: ["pi-2"] }, bench);
    expect(steps).toEqual([
      {
        action: { kind: "withhold", from: "pi-1", to: "pi-2" },
        cutter: { name: "broker", driver: "broker" },
        channel: null,
        opens: "messages from pi-1 to pi-2, withheld by broker",
      },
    ]);
    expect(notes[0]).toMatch(/Cutting cables is not enough/);
    expect(stepsOf(possible(twoAndThree, bench).steps).pairs).toHaveLength(12);
  });
});

describe("cutters needed for healing", () => {
  it("given a switch behind its own trunk, then no port is closed that would make it unreachable, and there is a suggestion", () => {
    const bench = twoSides(["ports", "hand"], "controller: [a]");
    const { why, suggestions } = impossible(sides, bench);
    expect(why).toContain("The cable trunk-0 can only be healed through b, which the controller would not reach.");
    expect(suggestions).toMatch(/^Connect the controller's laptop to b too/);
  });

  it("given a controller on both switches, then the same ports may be closed", () => {
    expect(stepsOf(possible(sides, twoSides(["ports", "hand"])).steps).cables).toEqual(["trunk-0", "trunk-1"]);
  });
});

describe("impossible wishes", () => {
  it("given one broker for both sides, then it names the broker, the cables and the boards that need them", () => {
    expect(impossible(twoAndThree, fiveBoards)).toMatchInlineSnapshot(`
      {
        "suggestions": "Connect pi-1 and pi-2 to a switch of their own with a broker as their inbox, and connect it to switch by one cable with a cutter.
      Add the cutter broker ("cutters: [{ name: broker, driver: broker }]") and run Adrift's own broker ("npx adrift broker"), which can withhold messages between boards.",
        "why": "The broker broker is the inbox of pi-1 and pi-2 as well as pi-3, pi-4 and pi-5. It can be on one side only; boards on another side could not communicate with each other.
      Messages from pi-3 to pi-1 pass through broker, the inbox of pi-1: pi-3 – switch – broker – switch – pi-1. None of these cables may be cut.
      The cable pi-3 must stay whole: otherwise pi-3 would not receive messages from pi-4.
      The cable broker must stay whole: otherwise pi-1 would not receive messages from pi-2.
      The cable pi-1 must stay whole: otherwise pi-1 would not receive messages from pi-2.",
      }
    `);
  });

  it("given a cable without a cutter on a rack, then it names the cable", () => {
    const bench = twoSides(["virtual", "relays:1"]);
    expect(impossible(sides, bench)).toMatchInlineSnapshot(`
      {
        "suggestions": "Give the cable trunk-0 a cutter that can open it; "cutter: hand" asks a person to pull it.
      Add the cutter broker ("cutters: [{ name: broker, driver: broker }]") and run Adrift's own broker ("npx adrift broker"), which can withhold messages between boards.",
        "why": "Messages from pi-3 to pi-1 pass through qa, the inbox of pi-1: pi-3 – b – a – qa – a – pi-1. None of these cables may be cut.
      The cable pi-3 must stay whole: otherwise pi-3 would not receive messages from pi-4.
      The cable trunk-0 has no cutter: "virtual" does not work on real boards.
      The cable qa must stay whole: otherwise pi-1 would not receive messages from pi-2.
      The cable pi-1 must stay whole: otherwise pi-1 would not receive messages from pi-2.",
      }
    `);
    expect(impossible({ kind: "cut", cables: ["trunk-0", "trunk-1"] }, bench)).toMatchInlineSnapshot(`
      {
        "suggestions": "Give the cable trunk-0 a cutter that can open it; "cutter: hand" asks a person to pull it.",
        "why": "The cable trunk-0 has no cutter: "virtual" does not work on real boards.",
      }
    `);
  });

  it("given boards on two sides with an inbox on one, then a broker on each switch is suggested", () => {
    const bench = {
      ...twoSwitches,
      boards: twoSwitches.boards.map((board) => ({ ...board, inbox: "broker-a" })),
    };
    expect(impossible(twoAndThree, bench).suggestions).toMatch(/^Add a broker at each of switch-a and switch-b, /);
  });
});

describe("faults of experiments", () => {
  it("given cutters that can block one direction, then cables are cut one way", () => {
    const bench = parseBench("boards: 3\ncutter: firewall", "walls.yaml");
    const outgoing = planFault({ kind: "one-way-cables", boards: ["pi-2"], loses: "outgoing" }, bench);
    expect(outgoing).toEqual([{ kind: "cut", cable: "pi-2", direction: "fromFirstEnd" }]);
    const incoming = planFault({ kind: "one-way-cables", boards: ["pi-2"], loses: "incoming" }, bench);
    expect(incoming).toEqual([{ kind: "cut", cable: "pi-2", direction: "fromSecondEnd" }]);
  });

  it("given other cutters, then brokers withhold the board's messages", () => {
    const bench = parseBench("boards: 3\ncutter: hand\ncutters: [{ name: broker, driver: broker }]", "hands.yaml");
    expect(planFault({ kind: "one-way-cables", boards: ["pi-2"], loses: "outgoing" }, bench)).toEqual([
      { kind: "withhold", from: "pi-2", to: "pi-1" },
      { kind: "withhold", from: "pi-2", to: "pi-3" },
    ]);
  });

  it("given an impossible fault, then there is a reason", () => {
    expect(planFault(twoAndThree, fiveBoards)).toMatchObject({ kind: "impossible" });
  });
});

describe("the built-in racks", () => {
  const racks = builtInBenchNames().filter((name) => name.startsWith("rack-"));

  it("are five, and all their boards and brokers have addresses", () => {
    expect(racks).toEqual(["rack-gpio", "rack-hands", "rack-relays", "rack-switch", "rack-trunks"]);
    for (const { boards, brokers } of racks.map(builtInBench)) {
      expect([...boards, ...brokers].map(({ address }) => address)).not.toContain(null);
    }
  });

  it("separate boards by hardware alone, with two cuts for a doubled trunk", () => {
    expect(possible(twoAndThree, builtInBench("rack-trunks")).steps).toMatchObject([
      { cutter: { driver: "relay" }, channel: "1", action: { cable: "trunk" } },
      { cutter: { driver: "relay" }, channel: "2", action: { cable: "trunk-2" } },
    ]);
    for (const rack of racks) {
      expect(stepsOf(possible({ kind: "isolate", boards: ["pi-2"] }, builtInBench(rack)).steps)).toEqual({
        cables: ["pi-2"],
        pairs: [],
      });
    }
  });
});

describe("any bench, any wish", () => {
  const numRuns = inject("isThorough") ? 6_000 : 100;

  it("separates exactly the right boards and is allowed", async () => {
    await fc.assert(fc.property(arbitraryCase(6, 16), checkPlan), { numRuns });
  });

  it("has the minimal cost, or no plan exists", async () => {
    await fc.assert(fc.property(arbitraryCase(5, 10), compareWithBruteForce), { numRuns });
  });
});
