/** The stages in which a learner's Raft is tested. */

/** In the order in which a Raft is written. */
export const stageNames = ["elect", "replicate", "split", "restart", "figure-8", "hostile"] as const;

/** The name of a stage. */
export type StageName = (typeof stageNames)[number];
