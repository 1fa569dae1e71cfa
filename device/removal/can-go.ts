/** The answer to "can these boards go?", for Raft's log and for all partitions. */

import { type Copies, copiesAfterMoves, copiesOn, type Metadata } from "./event-log-copies.ts";
import { type RemovalRules, removalRules } from "./rules.ts";

/** What is known of a cluster, in the names of its boards. */
export type ClusterState = {
  readonly voters: readonly string[];
  /** The members that run with their data. */
  readonly up: readonly string[];
  readonly topics: Metadata;
};

/** How much redundancy a cluster has. */
export type Margins = {
  /** How many more voters may fail; negative without a majority. */
  readonly spareVoters: number;
  readonly partitions: readonly Copies[];
};

/** What is left without some boards. */
export type Removal = Margins & {
  readonly hasMajority: boolean;
  /** The partitions whose records these boards have, and no other that is up. */
  readonly onlyCopies: readonly Copies[];
  /** The partitions that need these boards to accept writes with `acks=all`. Includes `onlyCopies`. */
  readonly stalled: readonly Copies[];
};

/** The failures that lose no data, and the topics that survive fewer than Raft's log, with their fewest copies. */
export type Tolerance = {
  readonly failures: number;
  readonly weakTopics: readonly WeakTopic[];
};

/** `missing`: the boards that are not up, and have further copies of its weakest partitions. */
export type WeakTopic = Pick<Copies, "topic" | "copies" | "missing">;

/** What happens if these boards stop now, while they are still members. Without boards, it gives the present margins. */
export function canGo(cluster: ClusterState, boards: readonly string[], rules: RemovalRules = removalRules): Removal {
  const up = cluster.up.filter((board) => !boards.includes(board));
  const spareVoters = spareVotersOf(cluster.voters, up);
  const partitions = copiesOn(cluster.topics, up, rules);
  const affected = partitions.filter(({ missing }) => missing.some((board) => boards.includes(board)));
  return {
    spareVoters,
    partitions,
    hasMajority: spareVoters >= 0,
    onlyCopies: affected.filter(({ copies }) => copies === 0),
    stalled: affected.filter(({ copies, minIsr }) => copies < minIsr),
  };
}

/** The margins after a membership change, once all replicas have moved. */
export function forecast(cluster: ClusterState, added: readonly string[], removed: readonly string[]): Margins {
  const changed = (boards: readonly string[]): readonly string[] =>
    [...new Set([...boards, ...added])].filter((board) => !removed.includes(board));
  return {
    spareVoters: spareVotersOf(changed(cluster.voters), changed(cluster.up)),
    partitions: copiesAfterMoves(cluster.topics, cluster.up, added, removed),
  };
}

/** How many boards may be lost for good, whichever they are. */
export function failuresSurvived({ spareVoters, partitions }: Margins): Tolerance {
  const weak = partitions.filter(({ copies }) => copies <= Math.max(0, spareVoters));
  const weakTopics = [...Map.groupBy(weak, ({ topic }) => topic)].map(([topic, own]): WeakTopic => {
    const copies = Math.min(...own.map((each) => each.copies));
    return {
      topic,
      copies,
      missing: [...new Set(own.flatMap((each) => (each.copies === copies ? each.missing : [])))],
    };
  });
  return { failures: Math.max(0, Math.min(spareVoters, ...weakTopics.map(({ copies }) => copies - 1))), weakTopics };
}

function spareVotersOf(voters: readonly string[], up: readonly string[]): number {
  return voters.filter((board) => up.includes(board)).length - (Math.floor(voters.length / 2) + 1);
}
