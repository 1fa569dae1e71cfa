import { expect, test } from "vitest";
import { createRandom } from "../../../../device/random.ts";
import { createFaultInjector } from "../../../experiment/fault-injector.ts";
import { faultActions } from "../../../experiment/planner/fault-actions.ts";
import { parseProgramExperiment } from "../../../experiment/programs/program-experiment.ts";
import { meshBench } from "../node-bench.ts";
import type { RunSettings } from "../settings.ts";
import { RecordedPlan } from "./recorded-plan.ts";

const text = `program: a.py
network: true
duration: 9s
faults:
  - { fault: cut, target: n0-n1, at: 1s, for: 2s }
  - { fault: clock-jump, target: n0, by: 1s, at: 2s, for: 3s }
  - { fault: crash, target: n0, at: 4s, for: 2s }
  - { fault: bit-rot, target: n0, at: 7s }
`;

test("faults wait for a leader and follow its role, but end where they began, and damage stays on its node", () => {
  const leaders = "recorded: { leaders: [{ at: 1s, node: n0 }, { at: 4s, node: n0 }] }";
  const { faults, recorded, network, durationUs } = parseProgramExperiment(text + leaders, "faults.yaml");
  const bench = meshBench(3);
  const settings = { bench, scheduled: faults, recorded, network, durationUs } as RunSettings;
  const plan = new RecordedPlan(settings, createFaultInjector(bench, createRandom(1), faultActions));
  const lines: string[] = [];
  while (plan.nextUs !== null) {
    const at = plan.nextUs / 1_000_000;
    const change = plan.take({ leader: at < 2 ? null : at < 3 ? "n2" : "n1", successes: new Map() });
    for (const action of change?.actions ?? []) lines.push([at, ...Object.values(action)].join(" "));
  }
  expect(lines).toEqual([
    "2 cut n1-n2 both",
    "3 jumpClock n2 1000000",
    "4 heal n1-n2",
    "5 kill n1",
    "6 jumpClock n2 -1000000",
    "7 start n1",
    "8 flipBit n0",
  ]);
});

test("only a recorded clock jump has an end", () => {
  expect(() => parseProgramExperiment(text, "faults.yaml")).toThrow(/:6.*second jump/);
});
