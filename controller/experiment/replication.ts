/** Which kind of replication a run uses: that of the command line, of the experiment, of the bench, or else push. */

import type { Bench, Replication } from "../../hardware/model.ts";
import type { Experiment } from "./model.ts";

/** The kind of replication that the boards use for this experiment. */
export function replicationOf({ raft }: Pick<Experiment, "raft">, bench: Pick<Bench, "raft">): Replication {
  return raft.replication ?? bench.raft?.replication ?? "push";
}

/** The experiment with this kind of replication instead of its own; unchanged for `undefined`. */
export function withReplication(experiment: Experiment, replication: Replication | undefined): Experiment {
  return replication === undefined ? experiment : { ...experiment, raft: { ...experiment.raft, replication } };
}
