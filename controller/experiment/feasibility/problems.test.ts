import { describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import type { BenchKind } from "../../base/bench.ts";
import { parseExperiment } from "../experiment.ts";
import { limitations, problems, settingsProblem } from "./problems.ts";

const relays = `
boards:
  - { name: pi-1, address: 192.168.7.11, power: "poe:1" }
  - { name: pi-2, address: 192.168.7.12, power: "poe:2" }
  - { name: pi-3, address: 192.168.7.13 }
brokers: [{ name: broker, address: 192.168.7.2 }]
cutters: [{ name: relays, driver: relay, serialPort: /dev/ttyACM0 }]
powerSources: [{ name: poe, driver: poe, address: 192.168.7.3, user: adrift, passwordFile: switch.password }]
cables:
  - { name: pi-1, ends: [pi-1, "switch:1"], cutter: "relays:1" }
  - { name: pi-2, ends: [pi-2, "switch:2"], cutter: "relays:2" }
  - { name: pi-3, ends: [pi-3, "switch:3"] }
`;

/** One line for each problem: the fault's line in the file, then the message. */
function problemsWith(faults: string, bench = relays, kind: BenchKind = "rack"): string {
  const experiment = parseExperiment(`duration: 20s\nfaults:\n${faults}`, "tried.yaml");
  const found = problems(experiment, parseBench(bench, "tried-bench.yaml"), kind);
  return found.map(({ line, message }) => `${line}: ${message}`).join("\n");
}

describe("faults that a rack supports", () => {
  it("given cables with cutters and a board with power, then they can be cut, and it can lose its power", () => {
    expect(
      problemsWith(
        "  - { fault: cut, target: pi-1, at: 1s, for: 1s }\n  - { fault: power-cut, target: pi-2, at: 4s, for: 1s }\n",
      ),
    ).toBe("");
  });

  it("given a cable without a cutter, then it is refused with its line, even if only the leader may use it", () => {
    expect(problemsWith("  - { fault: cut, target: leader, at: 1s, for: 1s }\n")).toBe(
      '3: The cable pi-3 has no cutter: add one, as in "cutter: hand" or "cutter: relays:1".',
    );
  });

  it("given a cable that a person pulls, then it can be cut, but not flap faster than a person can", () => {
    const hands = "boards: 3\ncutter: hand\n";
    expect(problemsWith("  - { fault: cut, target: leader, at: 1s, for: 1s }\n", hands)).toBe("");
    const flap = "  - { fault: flap, target: pi-1, at: 1s, for: 6s, period: 700ms }\n";
    expect(problemsWith(flap, hands)).toBe(
      "3: No person can pull a cable and plug it in again every 700ms. Use a period of at least " +
        '20s, or another cutter than "hand" for pi-1.',
    );
  });

  it("given a board without a power source, then it is refused", () => {
    expect(problemsWith("  - { fault: power-cut, target: pi-3, at: 1s, for: 1s }\n")).toBe(
      '3: pi-3 has no power source: add it, as in "power: poe:3".',
    );
  });

  it("given a split that the wiring does not allow, then it is refused with the reason and a suggestion", () => {
    const split = '  - { fault: split, groups: "pi-1, pi-2 | pi-3", at: 1s, for: 1s }\n';
    const words = problemsWith(split, relays.replace('[pi-1, "switch:1"], cutter: "relays:1"', '[pi-1, "switch:1"]'));
    expect(words).toMatch(/^3: /);
    expect(words).toContain("pi-3");
    const possible = problemsWith('  - { fault: split, groups: "pi-1 | pi-2, pi-3", at: 1s, for: 1s }\n');
    expect(possible).toBe("");
  });
});

describe("faults that a kind of bench supports", () => {
  const noisy = `
  - { fault: crash, target: leader, at: 1s, for: 1s }
  - { fault: noise, lossPercent: 1, at: 1s, for: 1s }
  - { fault: power-cut, target: leader, at: 3s, for: 1s }
`;

  it("given an unsupported fault, then it is refused with its line and the reason", () => {
    expect(problemsWith(noisy, "boards: 3", "local")).toMatch(
      /^5: A local bench does not support the fault "noise": .*a simulated bench supports it\.$/,
    );
    expect(problemsWith(noisy, "boards: 3", "simulated")).toBe("");
  });

  it("given a partly supported fault, then it reports the limitation once", () => {
    const experiment = parseExperiment(`duration: 5s\nfaults:${noisy}`, "noisy.yaml");
    expect(limitations(experiment, "local")).toEqual([
      expect.stringMatching(/^On a local bench "power-cut" is supported only in part: .*\.$/),
    ]);
    expect(limitations(experiment, "simulated")).toEqual([]);
  });

  it("given settings for Raft, then it reports that a rack ignores them", () => {
    const experiment = parseExperiment("duration: 5s\nraft: { leaseReads: true }\n", "lease.yaml");
    expect(limitations(experiment, "rack")).toEqual([expect.stringContaining("does not apply")]);
    expect(limitations(experiment, "netns")).toEqual([]);
  });

  it("given a one-way cut on a netns bench, then the boards need firewalls", () => {
    const oneWay = "  - { fault: one-way, target: leader, loses: incoming, at: 2s, for: 3s }\n";
    expect(problemsWith(oneWay, "boards: 3", "netns")).toMatch(/cutter: firewall/);
    expect(problemsWith(oneWay, "boards: 3\ncutter: firewall", "netns")).toBe("");
  });
});

it("gives an error for each name that is not on the bench", () => {
  const faults = `  - { fault: cut, target: [trunk, pi-9, pi-1, broker], at: 1s, for: 1s }
  - { fault: switch-off, target: pi-1, at: 1s, for: 1s }
  - { fault: broker-down, target: brokr, at: 1s, for: 1s }
  - { fault: pause, target: broker, at: 1s, for: 1s }
  - { fault: split, groups: [pi-1, pi-2 | pi-3, pi-6], at: 1s, for: 1s }
`;
  expect(problemsWith(faults, "boards: 5", "simulated")).toMatchInlineSnapshot(`
    "3: The fault "cut" on the bench tried-bench: there is no cable or board "trunk" (known: pi-1, pi-2, pi-3, pi-4, pi-5, broker).
    3: The fault "cut" on the bench tried-bench: there is no cable or board "pi-9" (known: pi-1, pi-2, pi-3, pi-4, pi-5, broker). Did you mean "pi-1"?
    4: The fault "switch-off" on the bench tried-bench: there is no switch "pi-1" (known: switch).
    5: The fault "broker-down" on the bench tried-bench: there is no broker "brokr" (known: broker). Did you mean "broker"?
    6: The fault "pause" on the bench tried-bench: there is no board "broker" (known: pi-1, pi-2, pi-3, pi-4, pi-5).
    7: The split on the bench tried-bench: there is no board "pi-6" (known: pi-1, pi-2, pi-3, pi-4, pi-5). Did you mean "pi-1"?
    7: The split leaves out pi-4, pi-5: each board of the bench tried-bench needs a group."
  `);
});

describe("clients that share a lock", () => {
  it("given a rack, then they run unless a board loses its power, and a very long pause is refused", () => {
    const locks = (fault = "") =>
      parseExperiment(`duration: 1h\nworkload: { kind: lock }\nfaults: [${fault}]`, "tried.yaml");
    const powerCut = locks("{ fault: power-cut, target: holder, at: 1s, for: 1s }");
    expect(settingsProblem(locks(), "rack")).toBeNull();
    expect(settingsProblem(powerCut, "rack")).toMatch(/^On a rack with the fault "power-cut", no client can run/);
    const rack = parseBench("boards: [{ name: a, address: 10.0.0.1 }]", "bench.yaml");
    const pauses = ["30m", "31m"].map((time) => locks(`{ fault: pause, target: a, at: 1s, for: ${time} }`));
    expect(pauses.map((each) => problems(each, rack, "rack"))).toMatchObject([
      [],
      [{ message: expect.stringContaining("watchdog") }],
    ]);
    expect(settingsProblem(powerCut, "netns")).toBeNull();
  });
});
