/** Refuses promises and settings that mean nothing for the workload, although a run would be possible. */

import { resolveProtocols } from "../../../hardware/protocols.ts";
import type { Problems } from "../../../hardware/yaml-file.ts";
import { listed } from "../../base/words.ts";
import type { Expectation } from "./expectations.ts";
import type { ExperimentFile } from "./schema.ts";
import { describeKind, kindAdvice, kindOf } from "./workload.ts";

/** Adds a problem for each promise of safety that is not checked for this workload. */
export function refuseUnfitPromises(file: ExperimentFile, expect: readonly Expectation[], problems: Problems): void {
  const { promises } = kindOf(file.workload);
  for (const [position, { promise }] of expect.entries()) {
    if ("withinUs" in promise || promises.includes(promise.kind)) continue;
    const message =
      `"${promise.kind}" is not checked for ${describeKind(file.workload)}, which has ${listed(promises)}. ` +
      `Expect one of these, or ${kindAdvice((other) => other.promises.includes(promise.kind))} under "workload".`;
    problems.add(["expect", position], message);
  }
}

/** Adds a problem for each setting of a port that the workload replaces by its own, such as a topic's partitions. */
export function refuseShadowedSettings(file: ExperimentFile, problems: Problems): void {
  const { keys } = kindOf(file.workload);
  for (const [name, choice] of Object.entries(resolveProtocols(file.protocols ?? {}))) {
    for (const key of Object.keys(choice?.settings ?? {}).filter((each) => keys.includes(each))) {
      problems.add(["protocols", name, key], `"${key}" has no effect here: write it under "workload".`);
    }
  }
}
