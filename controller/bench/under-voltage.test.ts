import { expect, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { Chronicler } from "../experiment/analysis/chronicler.ts";
import { concludeRun } from "../experiment/analysis/conclude.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { caveats } from "../experiment/report/caveats.ts";
import { runInRealTime } from "./run.ts";
import { createStandIn } from "./stand-in-bench.fixture.ts";

test("a run names the board that had under-voltage meanwhile, but not one that had it before", async () => {
  const bench = parseBench("boards: 3", "bench.yaml");
  const experiment = parseExperiment("duration: 2s\nfaults: []", "calm.yaml");
  const { bench: standIn, time, passUntilSettled } = createStandIn(experiment, bench);
  const alarm = (board: string, number: number) => {
    const happening = { kind: "underVoltage" };
    return { board, record: { number, boot: 1, wallUs: time.wallUs(), monotonicUs: time.nowUs(), happening } };
  };
  const before = alarm("pi-1", 0);
  const flightRecords = async () => [before, ...(await standIn.flightRecords()), alarm("pi-2", 1e6)];
  const settings = { seed: 1, time, isInterrupted: () => false };
  const { run, events } = await passUntilSettled(runInRealTime(experiment, { ...standIn, flightRecords }, settings));
  const chronicler = new Chronicler(bench, []);
  for (const event of events) chronicler.add(event);
  expect(caveats(concludeRun(experiment, bench, run, chronicler))).toEqual([
    expect.stringMatching(/^pi-2 had under-voltage at \d/),
  ]);
});
