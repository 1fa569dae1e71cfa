import { describe, expect, test } from "vitest";
import { withChoice } from "../../../sim/decisions.ts";
import { mutants } from "../../../sim/mutants.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { Session } from "../../experiment/session.ts";
import { readOffered } from "../site.ts";
import { explainRun } from "../worker/explain.ts";
import type { RunDescription } from "../worker/protocol.ts";
import { wholeParts } from "../worker/whole-parts.ts";
import { failingStarts } from "./rules/failing-runs.ts";
import { runOf } from "./rules/failing-start.ts";

const offered = readOffered();

function failingRun(mutant: string): RunDescription {
  const start = failingStarts.find((each) => each.mutant === mutant);
  if (start === undefined) throw new Error(`${mutant} has no failing start.`);
  return runOf(start, offered);
}

function explained(run: RunDescription) {
  const work = explainRun(run, run.experiment.durationUs);
  for (;;) {
    const next = work.next();
    if (next.done === true) return next.value;
  }
}

/** A run of an experiment on two switches, with the correct rules. */
function lawfulRun(text: string): RunDescription {
  const bench = offered.benches.find(({ name }) => name === "two-switches");
  if (bench === undefined) throw new Error("The bench is missing.");
  const experiment = parseExperiment(`name: weak\n${text}\nexpect: [{ fails: linearizable }]`, "weak.yaml");
  return { bench, experiment, seed: 1, mutant: null, acts: [] };
}

describe("the explanation of a run", () => {
  test("given a leader that reads without asking, then the cause is its decision about the wrong read", () => {
    const explanation = explained(failingRun("reads-at-an-old-leader-without-asking"));
    const { observed, impossible, cause } = explanation ?? {};
    expect(cause?.text).toMatch(/answered a read without asking a majority whether it still led; pi-\d had led since/);
    expect(observed?.text).toContain(`${cause?.board} answered`);
    expect(cause?.atUs).toBeGreaterThan(impossible?.atUs ?? 0);
    expect(cause?.atUs).toBeLessThan(observed?.atUs ?? 0);
  });

  test("given an invariant that breaks before any wrong answer, then it is traced to a decision too", () => {
    expect(explained(failingRun("forgets-its-term"))).toMatchObject({
      kind: "broken invariant",
      cause: { kind: "rule", name: "forgets-its-term", board: expect.stringMatching(/^pi-/) },
    });
  });

  test("observing a mutant's decisions does not change the run", () => {
    const { experiment, bench, seed, mutant } = failingRun("acknowledges-before-durable");
    const laws = mutants.flatMap((each) =>
      each.name === mutant ? [each.laws, withChoice(each.laws, () => true)] : [],
    );
    const [plain, observed] = laws.map((each) => {
      const session = new Session(experiment, bench, { seed, laws: each, showsDamage: true }, wholeParts);
      session.to(1_000_000);
      return session.fingerprint;
    });
    expect(observed).toBe(plain);
    expect(plain).toBeDefined();
  });

  const busy = "clients: 10, operationsPerSecond: 200, keys: 1, mix: { read: 3, write: 1 }, retryAfter: 50ms";
  const slowLeader = `duration: 4s
faults:
  - { fault: transfer-leadership, target: pi-1, at: 1s }
  - { fault: clock-drift, target: pi-1, driftPercent: -50, at: 1500ms, for: 2s }
  - { fault: cut, target: trunk, at: 2s, for: 1500ms }`;
  test.each([
    ["readMode: stale", `workload: { readMode: stale, ${busy} }\n${slowLeader}`],
    [
      "tokens: false",
      `duration: 15s
workload: { kind: lock, clients: 3, hold: 3s, tokens: false }
faults: [{ fault: pause, target: holder, at: 6s, for: 7s }]`,
    ],
  ])("given the weak setting %s, then it is the cause", (name, text) => {
    const explanation = explained(lawfulRun(text));
    expect(explanation?.cause).toMatchObject({ kind: "setting", name });
  });

  test("given a lease that allows for no drift, then the setting and the slow clock are the cause", () => {
    const { experiment, ...run } = failingRun("leases-that-ignore-clock-drift");
    const raft = { ...experiment.raft, clockDriftPpmMax: 0 };
    const weak = { ...experiment, raft, durationUs: 4_000_000, expect: lawfulRun("duration: 1s").experiment.expect };
    const explanation = explained({ ...run, experiment: weak, mutant: null });
    expect(explanation?.cause.text).toMatch(/readMode: lease.* the clock of pi-1 ran \d+ % too slow/);
  });

  test("given a valid run, then there is nothing to explain", () => {
    expect(explained(lawfulRun("duration: 1s"))).toBeNull();
  });
});
