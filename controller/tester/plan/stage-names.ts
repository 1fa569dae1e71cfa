/** The stages in which a learner's Raft is tested. */

/** The stages of Figure 2 of the paper. */
export const basicStageNames = ["elect", "replicate", "split", "restart", "figure-8", "hostile"] as const;

/** In the order in which a Raft is written. */
export const stageNames = [...basicStageNames, "retry", "catch-up", "snapshot"] as const;

/** The name of a stage. */
export type StageName = (typeof stageNames)[number];

/** Whether a stage demands more than Figure 2. */
export function isLaterStage(stage: StageName): boolean {
  return stageNames.indexOf(stage) >= basicStageNames.length;
}
