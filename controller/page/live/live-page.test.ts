import { expect, test, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { createStandIn } from "../../bench/stand-in-bench.fixture.ts";
import { readFreeExperiment } from "../site.ts";
import { serveBenchPage } from "./live-page.ts";

test("given a port that cannot be used, then the clients of the page's bench are closed", async () => {
  const experiment = readFreeExperiment();
  const { bench } = createStandIn(experiment, parseBench("boards: 3", "bench.yaml"));
  const close = vi.fn(() => Promise.resolve());
  const perform = () => new Promise<never>(() => undefined);
  const watched = { ...bench, connectClient: () => Promise.resolve({ perform, close }) };
  const settings = { place: 99_999, hasClients: true, person: null };
  await expect(serveBenchPage(watched, settings)).rejects.toThrow(/port/);
  expect(close).toHaveBeenCalledTimes(experiment.workload.clients);
});
