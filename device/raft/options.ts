/** Settings of the core: timeouts and limits. Everything that can grow has a limit. */

import type { DurationUs } from "./types.ts";

/** The kinds of replication: the leader sends entries as in the paper, or followers fetch them as in Kafka's KRaft. */
export const replicationKinds = ["push", "pull"] as const;

/** A kind of replication. */
export type ReplicationKind = (typeof replicationKinds)[number];

/** Settings of the core. Durations are in microseconds, sizes in bytes. */
export type RaftOptions = {
  /** Must be the same on all members. The data on disk is the same for both kinds. */
  readonly replication: ReplicationKind;
  /** How often a leader sends heartbeats. With pull, the longest time for which it parks a fetch. */
  readonly heartbeatUs: DurationUs;
  /** The shortest election timeout (§3.4). */
  readonly electionTimeoutMinUs: DurationUs;
  /** Every election timeout is shorter than this (§3.4). */
  readonly electionTimeoutMaxUs: DurationUs;
  /**
   * The shortest election timeout after a start; the longest is twice that. It may be less than `electionTimeoutMinUs`,
   * because boards that have a leader ignore an early pre-vote (§9.6).
   */
  readonly firstElectionTimeoutMinUs: DurationUs;
  /** The largest command, in bytes. */
  readonly entryBytesMax: number;
  /** The most entries and bytes in one append, or in one answer to a fetch. */
  readonly appendEntriesMax: number;
  readonly appendBytesMax: number;
  /** The interval between small appends to a follower that commits do not need (`thrift.ts`). 0: send them at once. */
  readonly batchIntervalUs: DurationUs;
  /** The most unacknowledged appends and bytes for one follower; twice the bytes if it is behind the commit index. */
  readonly inFlightAppendsMax: number;
  readonly inFlightBytesMax: number;
  /** The most uncommitted bytes in a leader's log. It refuses proposals beyond that. */
  readonly uncommittedBytesMax: number;
  /** The most linearizable reads that may wait. Further reads are refused. */
  readonly pendingReadsMax: number;
  /** The most unacknowledged snapshot parts for one follower. */
  readonly snapshotPartsInFlightMax: number;
  /**
   * The most log bytes kept in memory for slow followers, or half the size of the state if that is more. A follower
   * that needs older entries gets a snapshot. Until it has caught up, the leader keeps up to twice this limit or twice
   * the size of the state, because clients continue to write during the transfer.
   */
  readonly logBytesMax: number;
  /** The most bytes applied per drain, so that a long backlog does not delay heartbeats. */
  readonly applyBytesMax: number;
  /** The most entries that a learner may lack to become a voter, unless all are younger than an election timeout. */
  readonly promotionLagEntriesMax: number;
  /** Answer lease reads without a round to a majority (§6.4.1). Off by default, because it relies on clocks. */
  readonly leaseReads: boolean;
  /** The largest clock drift that lease reads tolerate, in parts per million. */
  readonly clockDriftMaxPpm: number;
};

/** Settings for a wired LAN, with limits that suit a Raspberry Pi. */
export const defaultRaftOptions: RaftOptions = {
  replication: "push",
  heartbeatUs: 50_000,
  electionTimeoutMinUs: 300_000,
  electionTimeoutMaxUs: 600_000,
  firstElectionTimeoutMinUs: 300_000,
  entryBytesMax: 1_450_000,
  appendEntriesMax: 512,
  appendBytesMax: 256 * 1024,
  batchIntervalUs: 10_000,
  inFlightAppendsMax: 16,
  inFlightBytesMax: 1024 * 1024,
  uncommittedBytesMax: 16 * 1024 * 1024,
  pendingReadsMax: 10_000,
  snapshotPartsInFlightMax: 4,
  logBytesMax: 128 * 1024 * 1024,
  applyBytesMax: 1024 * 1024,
  promotionLagEntriesMax: 64,
  leaseReads: false,
  clockDriftMaxPpm: 50_000,
};

/**
 * How long a follower or a disk may make no progress before the leader gives up on it: ten election timeouts, since a
 * busy disk may need more than one for a single save.
 */
export function hangTimeoutUs({ electionTimeoutMaxUs }: Pick<RaftOptions, "electionTimeoutMaxUs">): DurationUs {
  return 10 * electionTimeoutMaxUs;
}

/** How long to wait for an acknowledgement after a retry: twice as long as before, within these bounds. */
export function nextRetryTimeoutUs(
  { heartbeatUs, electionTimeoutMaxUs }: RaftOptions,
  lastTimeoutUs: DurationUs,
): DurationUs {
  return Math.min(Math.max(2 * lastTimeoutUs, heartbeatUs), electionTimeoutMaxUs);
}

/** Throws a `RangeError` if a setting is invalid. Its `cause` is the text of what is wrong. */
export function assertOptions(options: RaftOptions): void {
  if (!replicationKinds.includes(options.replication)) {
    throw invalid(`replication is ${JSON.stringify(options.replication)}; it must be "push" or "pull"`);
  }
  for (const [name, value] of Object.entries(options)) {
    if (typeof value !== "number" || name === "clockDriftMaxPpm") continue;
    const least = name === "batchIntervalUs" ? 0 : 1;
    if (!Number.isSafeInteger(value) || value < least) {
      throw invalid(`${name} is ${value}; it must be a whole number of at least ${least}`);
    }
  }
  if (options.electionTimeoutMinUs >= options.electionTimeoutMaxUs) {
    throw invalid(
      `electionTimeoutMinUs (${options.electionTimeoutMinUs}) must be less than electionTimeoutMaxUs (${options.electionTimeoutMaxUs})`,
    );
  }
  if (options.electionTimeoutMinUs < 2 * options.heartbeatUs) {
    throw invalid(
      `electionTimeoutMinUs (${options.electionTimeoutMinUs}) must be at least two heartbeat intervals (${2 * options.heartbeatUs}), or one lost heartbeat starts an election`,
    );
  }
  if (options.clockDriftMaxPpm < 0 || options.clockDriftMaxPpm >= 1_000_000) {
    throw invalid(`clockDriftMaxPpm is ${options.clockDriftMaxPpm}; it must be from 0 to 999999`);
  }
}

function invalid(reason: string): RangeError {
  return new RangeError(`Raft's options: ${reason}.`, { cause: reason });
}
