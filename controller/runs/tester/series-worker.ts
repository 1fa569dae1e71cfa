/** The process of a worker that executes runs of a series. It loads the model file itself. */

import type { TextFile } from "../../base/built-in.ts";
import { joinParent } from "../../base/child/parent.mjs";
import { serveLane, type WorkerMessage } from "../../tester/seeds/worker-lane.ts";
import { findWorkload } from "./find-workload.ts";
import { settingsOf } from "./settings.ts";
import type { TestOptions } from "./test-options.ts";

/** The inputs of the test. */
export type WorkerSetup = {
  readonly options: TestOptions;
  readonly folder: string;
  readonly bench: TextFile | null;
  readonly nodes: number | readonly string[] | null;
};

serveLane<WorkerSetup>(joinParent<WorkerMessage>(), async ({ options, folder, bench, nodes }, write) => {
  const workload = await findWorkload(options, { folder, err: { write } });
  const settings = settingsOf(workload, options, bench, nodes);
  return { settings, demands: { ...settings, availability: options.availability ?? null } };
});
