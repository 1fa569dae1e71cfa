/** The choice between Adrift's Raft and the paper's (`sim/cluster/paper.ts`). */

import type { Experiment } from "./model.ts";

/** The experiment with or without the paper's Raft; unchanged for `undefined`, and if it has lease reads. */
export function withPaper(experiment: Experiment, isPaper: boolean | undefined): Experiment {
  if (isPaper === undefined || experiment.raft.leaseReads) return experiment;
  const { paper: _, ...raft } = experiment.raft;
  return { ...experiment, raft: isPaper ? { ...raft, paper: true } : raft };
}
