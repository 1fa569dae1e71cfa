/** Selects the steps of a lab that are worth grading. */

import type { Step } from "../../controller/course/steps/read-steps.ts";

/** Leaves out the steps that repeat the previous one, because their instruction needed no work. */
export function distinctSteps(steps: readonly Step[]): readonly Step[] {
  return steps.filter(({ program, realRuns, fails }, at) => {
    const previous = steps[at - 1];
    return program !== previous?.program || realRuns !== previous.realRuns || fails !== previous.fails;
  });
}
