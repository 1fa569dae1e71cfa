/** Chooses the data directory from which a cluster continues. */

import { settledIdOf } from "../cluster-identity.ts";
import { isQuorum } from "../raft/configuration.ts";
import { type Configuration, type MemberId, rules as raftRules } from "../raft/index.ts";
import type { InspectedDirectory, UsedDirectory } from "./read-directory.ts";
import { type RestoreRules, restoreRules } from "./rules.ts";

/** The result of the choice. */
export type Survivors =
  /** `directories`: those of the best one's cluster. A damaged one among them may still have partitions. */
  | { readonly kind: "chosen"; readonly best: UsedDirectory; readonly directories: readonly InspectedDirectory[] }
  | { readonly kind: "none" }
  /** The data directories belong to several clusters, whose logs cannot be compared. The operator must name one. */
  | { readonly kind: "ambiguous" };

/** Finds the best data directory; with `from`, the best of the cluster to which the directory of that name belongs. */
export function chooseSurvivor(
  all: readonly InspectedDirectory[],
  from?: string,
  rules: RestoreRules = restoreRules,
): Survivors {
  const used = all.filter((directory) => directory.kind === "used");
  const named = used.find(({ name }) => name === from);
  const rivals =
    from === undefined ? used : used.filter((directory) => named !== undefined && isSameCluster(directory, named));
  const [best] = rivals.toSorted((one, other) => rules.compareLogs(other, one));
  if (best === undefined) return { kind: "none" };
  if (!rivals.every((one) => rivals.every((other) => isSameCluster(one, other)))) return { kind: "ambiguous" };
  const damaged = all.filter(
    (directory) => directory.kind === "damaged" && directory.boot?.cluster === best.boot.cluster,
  );
  return { kind: "chosen", best, directories: [...rivals, ...damaged] };
}

/** Whether these members can elect a leader, so that their cluster needs no recovery. */
export function hasMajority(configuration: Configuration, members: readonly MemberId[]): boolean {
  return isQuorum(configuration, raftRules, (voter) => members.includes(voter));
}

function isSameCluster(one: UsedDirectory, other: UsedDirectory): boolean {
  if (one.boot.cluster !== other.boot.cluster) return false;
  if (one.founding?.id === other.founding?.id) return true;
  // Only a cluster that is older than its identity has directories without it.
  const both = [one.founding, other.founding];
  return both.some((each) => settledIdOf(each) === null) && both.every((each) => each === null || each.isInherited);
}
