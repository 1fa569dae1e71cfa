/** A fault counts only if it has affected something. */

import { expect, test } from "vitest";
import { parseExperiment } from "../../experiment/experiment.ts";
import { meshBench } from "../plan/node-bench.ts";
import { tryProgram } from "../run/run.fixture.ts";

const echo = () => ({ echo: (body) => ({ echo: body.echo }) });
const faultsOf = (...faults) =>
  parseExperiment(`duration: 2s\nfaults: [${faults.map((each) => `{ fault: ${each} }`)}]`, "tried.yaml").faults;
const run = (options) => tryProgram("echo", echo, { durationUs: 2_000_000, ...options });
const crash = "crash, target: n0, at: 500ms, for: 1s";
const jump = faultsOf("clock-jump, target: all, by: 1m, at: 1s");

test.each([
  [{ faults: ["partition"], bench: meshBench(1) }, "unknown", "needs at least two nodes"],
  [{ faults: ["partition"], faultIntervalUs: 5_000_000 }, "unknown", "ended before its first fault"],
  [{ faults: ["crash", "bit-rot"] }, "unknown", "without --network"],
  [{ scheduled: faultsOf("crash, target: minority, at: 1s, for: 1s"), bench: meshBench(2) }, "unknown", "line 2"],
  [{ scheduled: faultsOf("noise, lossPercent: 100, at: 1s, for: 1s"), bench: meshBench(1) }, "unknown", "two nodes"],
  [
    { scheduled: faultsOf(crash, "crash, target: n0, at: 1s, for: 100ms") },
    "unknown",
    "an earlier fault had its effect",
  ],
  [{ scheduled: jump, isRealTime: true }, "unknown", "has this machine's clock"],
  [{ scheduled: jump, lacksWallClock: true }, "unknown", "has no wall clock"],
  [{ faults: ["partition", "noise", "one-way"], faultIntervalUs: 500_000 }, "valid", "only 2 of the 3 kinds"],
])("given faults that do not all happen, then the verdict says so (%#)", async (options, verdict, reason) => {
  const judged = await run(options);
  expect(judged.verdict).toBe(verdict);
  expect(judged.promises.find(({ name }) => name === "faults").reason).toContain(reason);
});

test("a clock jumps for a file with a function, in virtual time", async () => {
  expect(await run({ scheduled: jump })).toMatchObject({
    verdict: "valid",
    result: { faults: [{ kind: "clock-jump" }] },
  });
});

test("given a pause of a node that is down, then it waits for the restart, and lasts as long as planned", async () => {
  const { verdict, result } = await run({ scheduled: faultsOf(crash, "pause, target: n0, at: 1s, for: 300ms") });
  const [crashed, paused] = result.faults;
  expect([verdict, paused.fromUs, paused.toUs - paused.fromUs]).toEqual(["valid", crashed.toUs, 300_000]);
  expect(result.events).toContainEqual({ kind: "pauses", node: "n0", atUs: paused.fromUs });
});

test("given all faults, then those that are impossible leave the run valid", async () => {
  const { verdict, result } = await run({ hasAllFaults: true, bench: meshBench(1), faultIntervalUs: 200_000 });
  expect(verdict).toBe("valid");
  expect(result.idleFaults.map(({ kind }) => kind)).toEqual(["partition", "one-way", "noise", "disk-full"]);
});
