/** The coordinator's own limits and times. Those of the stored state are the machine's `groupLimits`. */

import { groupLimits } from "../../../machine/groups/index.ts";

/** Sizes are the machine's estimates, in which clients' bytes count as base64. */
export const coordinatorLimits = {
  /** Kafka's minimum is 6 s. Experiments need shorter ones. */
  sessionTimeoutMsMin: 1_000,
  sessionTimeoutMsMax: 1_800_000,
  /** How long the first rebalance of an empty group waits for a further member, as in Kafka. */
  initialDelayMs: 3_000,
  /** How long a client may take to join with the id that it was given. */
  promisedIdMs: 30_000,
  /** The subscriptions of a group. The rest of its size holds any assignment to one member. */
  subscriptionsBytesMax: 0.75 * groupLimits.membersBytesMax,
  /** The members of all groups. Each has at most one parked JoinGroup and one parked SyncGroup. */
  allMembersBytesMax: 8_000_000,
  /** The requests that wait for the log, and their size. Further ones get an error, and their clients retry. */
  waitingMax: 2_000,
  waitingBytesMax: 8_000_000,
  /** One command, or one OffsetCommit: about 3,000 partitions. */
  commandBytesMax: 420_000,
  /** A response about several groups refuses those that follow after this size. */
  responseBytesMax: 2_000_000,
  /** How often the offsets of deleted topics are removed. They are invisible at once. */
  sweepEveryMs: 60_000,
};

/** The limits of a coordinator. */
export type CoordinatorLimits = Readonly<typeof coordinatorLimits>;
