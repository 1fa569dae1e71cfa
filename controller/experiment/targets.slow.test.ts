import { describe, expect, it } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { simulateAndConclude } from "./analysis/whole-run.ts";
import { parseExperiment } from "./experiment.ts";
import { limitations } from "./feasibility/problems.ts";
import { storyOf } from "./report/story.ts";

function run(text, boards = 3) {
  const experiment = parseExperiment(text, "tried.yaml");
  const bench = parseBench(`boards: ${boards}`, "bench.yaml");
  const concluded = simulateAndConclude(experiment, bench, { seed: 1 });
  const { chronicle, judgement } = concluded;
  const story = storyOf(concluded).map(({ text }) => text);
  return { ...concluded, ...chronicle, ...judgement, story: story.join("\n") };
}

/** Whether the board had a role of the service from before this moment until then. */
function hadRole({ services: findings }, board, atUs) {
  const spans = findings.flatMap(({ lanes }) => lanes).flatMap((lane) => lane.spans);
  return spans.findLast((span) => span.board === board && span.fromUs <= atUs && span.toUs >= atUs);
}

describe("a fault that is due before its target exists", () => {
  it.each([
    ["leader", "{ operationsPerSecond: 10 }"],
    ["holder", "{ kind: lock }"],
    ["cache-leader", "{ kind: cache, operationsPerSecond: 10 }"],
    ["partition-leader", "{ kind: event-log, operationsPerSecond: 10 }"],
    ["partition-follower", "{ kind: event-log, operationsPerSecond: 10 }"],
    ["consumer", "{ kind: event-log, operationsPerSecond: 10 }"],
  ])("waits for the %s, and then lasts as long as planned", (target, workload) => {
    const { faults, targetWaits, verdict, story } = run(`
duration: 2s
workload: ${workload}
faults: [{ fault: cut, target: ${target}, at: 10ms, for: 1s }]
expect: [available within 3s of heal]`);
    const [{ waitedUs, happens }] = targetWaits;
    expect(happens).toBe(true);
    expect(faults).toMatchObject([{ fromUs: 10_000 + waitedUs, toUs: 1_010_000 + waitedUs }]);
    expect(story).toMatch(new RegExp(`The fault "cut" has waited [\\d.]+ s for a ${target} as its target\\.\\nCable`));
    expect(verdict).toBe("valid");
  });

  it("delays later faults and the end of the run, but not the end of an active fault", () => {
    const { faults, targetWaits, endUs } = run(`
duration: 4s
faults:
  - { fault: power-cut, target: all, at: 1s, for: 2s }
  - { fault: cut, target: leader, at: 2s, for: 1s }
  - { fault: pause, target: pi-1, at: 3500ms, for: 100ms }`);
    const [{ waitedUs }] = targetWaits;
    expect(waitedUs).toBeGreaterThan(1_000_000);
    expect(faults.map(({ fromUs, toUs }) => [fromUs, toUs])).toEqual([
      [1_000_000, 3_000_000],
      [2_000_000 + waitedUs, 3_000_000 + waitedUs],
      [3_500_000 + waitedUs, 3_600_000 + waitedUs],
    ]);
    expect(endUs).toBeGreaterThanOrEqual(4_000_000 + waitedUs);
  });

  it.each([
    ["cache-leader", "cache", "all"],
    ["partition-leader", "event-log", "all"],
    ["partition-leader", "event-log, replicas: 1", "partition-leader"],
  ])("does not take a restarted board for the %s (%s, crash of %s)", (target, kind, crashed) => {
    const concluded = run(`
duration: 5s
workload: { kind: ${kind}, operationsPerSecond: 10 }
faults:
  - { fault: crash, target: ${crashed}, at: 3s, for: 200ms }
  - { fault: cut, target: ${target}, at: 3300ms, for: 1s }`);
    const [, { targets, fromUs }] = concluded.faults;
    expect(hadRole(concluded, targets[0], fromUs)?.fromUs).toBeGreaterThan(3_200_000);
  });

  it.each(["leader", "a follower"])("cuts another board as %s if one is cut already", (target) => {
    const { faults } = run(
      `
duration: 5s
faults:
  - { fault: cut, target: ${target}, at: 2s, for: 2s }
  - { fault: cut, target: ${target}, at: 2010ms, for: 2s }`,
      target === "leader" ? 5 : 3,
    );
    expect(new Set(faults.flatMap(({ targets }) => targets)).size).toBe(2);
  });

  it("pauses a crashed board when it runs again", () => {
    const { faults } = run(`
duration: 3s
faults:
  - { fault: crash, target: pi-1, at: 1s, for: 1s }
  - { fault: pause, target: pi-1, at: 1500ms, for: 1s }`);
    expect(faults[1]).toMatchObject({ fromUs: 2_000_000, toUs: 3_000_000 });
  });

  it("asks for a change of members when there is a leader", () => {
    const { boardEvents } = run("duration: 2s\nfaults: [{ fault: remove-member, target: pi-3, at: 10ms }]");
    const { event } = boardEvents.findLast(({ event }) => event.type === "configuration");
    expect(event.configuration.voters).toEqual(["pi-1", "pi-2"]);
  });
});

describe("a fault that cannot happen", () => {
  it("is left out after 30 s, its repetitions at once, and what depends on it is undecided", () => {
    const { verdict, expectations, targetWaits, story } = run(`
duration: 41s
workload: { operationsPerSecond: 1 }
faults:
  - { fault: power-cut, target: majority, at: 1s, for: 39s }
  - { fault: crash, target: leader, at: 3s, every: 1s, times: 3, for: 500ms }
expect: [linearizable, { fails: exactly-once }, available within 5s of heal]`);
    expect(targetWaits.map(({ waitedUs }) => waitedUs)).toEqual([30_000_000, 0, 0]);
    expect(verdict).toBe("unknown");
    expect(expectations.map(({ met }) => met)).toEqual([true, null, null, null]);
    expect(expectations.at(-1).detail).toBe(
      'The fault "crash" of line 6 was left out 3 times: there was no leader as its target for 30.00 s.',
    );
    expect(story).toContain('The fault "crash" does not happen');
  });

  it.each([
    ["{ fault: cut, target: minority, at: 1s, for: 1s }", 2],
    ["{ fault: isolate, target: all, at: 1s, for: 1s }", 3],
  ])("such as %s on %i boards makes the verdict unknown, also without a deadline", (fault, boards) => {
    const { verdict, expectations, moments } = run(`duration: 3s\nfaults: [${fault}]\nexpect: [linearizable]`, boards);
    expect(verdict).toBe("unknown");
    expect(expectations.at(-1).detail).toContain("did not happen: this bench has nothing that it could affect");
    expect(moments).toEqual([]);
  });

  it("is one at the consumer if no client runs beside a board, as on emulated boards", () => {
    const text = (besideBoards) => `
duration: 3s
workload: { kind: event-log, operationsPerSecond: 10${besideBoards} }
faults: [{ fault: cut, target: consumer, at: 2s, for: 500ms }]`;
    const { verdict, faults, expectations } = run(text(", besideBoards: false"));
    expect({ verdict, faults }).toEqual({ verdict: "unknown", faults: [] });
    expect(expectations.at(-1).detail).toContain("no client runs beside a board");
    const warned = (kind) => limitations(parseExperiment(text(""), "tried.yaml"), kind).join(" ");
    expect(warned("qemu")).toContain('a fault with the target "consumer" cannot happen');
    expect([warned("local"), warned("rack")]).toEqual(["", ""]);
  });

  it("is reported with the reason if the leader refuses it", () => {
    const { verdict, story } = run(`
duration: 3s
faults: [{ fault: remove-member, target: all, at: 2s }]
expect: [available within 1s of fault]`);
    expect(verdict).toBe("unknown");
    expect(story).toMatch(/The request fails\. .*voter/);
  });
});
