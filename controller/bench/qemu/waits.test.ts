import { expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { runInRealTime } from "../run.ts";
import { createStandIn } from "../stand-in-bench.fixture.ts";

it("given a healed cable of an emulated board, then the run assumes no time for a negotiation", async () => {
  const text = "duration: 2s\nfaults: [{ fault: cut, target: pi-1, at: 500ms, for: 500ms }]";
  const experiment = parseExperiment(text, "test.yaml");
  const { bench, time, passUntilSettled } = createStandIn(experiment, parseBench("boards: 3", "bench.yaml"));
  const settings = { seed: 1, time, isInterrupted: () => false };
  const { events } = await passUntilSettled(runInRealTime(experiment, { ...bench, kind: "qemu" }, settings));
  const waitsUs = events.flatMap((event) => (event.kind === "waited" ? [event.atUs - event.commandedUs] : []));
  expect(waitsUs).toHaveLength(2);
  expect(Math.max(...waitsUs)).toBeLessThan(100_000);
});
