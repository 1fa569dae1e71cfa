import { expect, test } from "vitest";
import { parseExperiment } from "../experiment/experiment.ts";
import { planExperiment } from "../experiment/schedule.ts";
import { meshBench } from "../programs/node-bench.ts";
import { tryProgram } from "../programs/trial.fixture.ts";
import { judgeFaults } from "./trial-faults.ts";

const echo = () => ({ echo: (body) => ({ echo: body.echo }) });
const stepsOf = (fault) => planExperiment(parseExperiment(`duration: 2s\nfaults: [${fault}]`, "tried.yaml"));

test.each([
  [{ faults: ["partition"], bench: meshBench(1) }, "unknown", "needs at least two nodes"],
  [{ faults: ["partition"], faultIntervalUs: 5_000_000 }, "unknown", "ended before its first fault"],
  [{ steps: stepsOf("{ fault: crash, target: minority, at: 1s, for: 1s }"), bench: meshBench(2) }, "unknown", "line 2"],
  [{ faults: ["partition", "noise", "one-way"], faultIntervalUs: 500_000 }, "valid", "only 2 of the 3 kinds"],
])("given faults that do not all happen, then the verdict says so (%#)", async (options, verdict, reason) => {
  const judged = await tryProgram("echo", echo, { durationUs: 2_000_000, ...options });
  expect(judged.verdict).toBe(verdict);
  expect(judged.promises.find(({ name }) => name === "faults").reason).toContain(reason);
});

test("a clock fault happens only in virtual time", () => {
  const steps = stepsOf("{ fault: clock-jump, target: all, by: 1m, at: 1s }");
  const asked = { bench: meshBench(3), durationUs: 2_000_000, faults: [], faultIntervalUs: 0, steps };
  expect(judgeFaults(asked, true)).toEqual([]);
  expect(judgeFaults(asked, false)).toMatchObject([{ verdict: "unknown" }]);
});
