/** Decides whether a test is a series of short runs, and what its options fix for all of them. */

import type { Tunable } from "../../tester/plan/swarm.ts";
import type { SeriesPlan } from "../../tester/seeds/series.ts";
import type { WorkerSetup } from "./series-worker.ts";
import type { TestOptions } from "./test-options.ts";

const optionOf: Readonly<Record<Tunable, keyof TestOptions>> = {
  requestsPerSecond: "rate",
  clientCount: "concurrency",
  faultIntervalUs: "nemesisInterval",
};

/**
 * `undefined` unless the test has a model file, and leaves the number and the length of its runs open.
 *
 * @param isGiven Whether an option is on the command line.
 */
export function seriesPlanOf(
  setup: WorkerSetup,
  isGiven: (option: keyof TestOptions) => boolean,
): SeriesPlan | undefined {
  const { model, logStderr, logNetSend, logNetRecv } = setup.options;
  if (model === undefined || (["runs", "testCount", "timeLimit"] as const).some(isGiven)) return undefined;
  const tunables = ["requestsPerSecond", "clientCount", "faultIntervalUs"] as const;
  // The lines of several runs would mix.
  const printsRuns = logStderr ?? logNetSend ?? logNetRecv;
  return {
    fixed: tunables.filter((name) => isGiven(optionOf[name])),
    workers: printsRuns ? undefined : { module: new URL("./series-worker.ts", import.meta.url), setup },
  };
}
