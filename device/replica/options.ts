/** Settings of a replica. */

import type { SessionLimits } from "../machine/sessions.ts";
import { defaultRaftOptions, type RaftOptions } from "../raft/index.ts";
import type { StorageOptions } from "../storage/index.ts";

/** Settings of one board. `sessions` must be the same on all boards. */
export type ReplicaOptions = {
  readonly raft: RaftOptions;
  readonly storage: StorageOptions;
  readonly sessions: Partial<SessionLimits>;
  /**
   * A snapshot is taken when the log has grown by `snapshotAfterEntries` entries, or to the size of the last snapshot
   * but at least `snapshotAfterBytes`.
   */
  readonly snapshotAfterEntries: number;
  readonly snapshotAfterBytes: number;
  /** The size of a snapshot part, which is written, sent and restored as a unit. Its last value may exceed the size. */
  readonly snapshotPartBytes: number;
  /** The number of entries kept before a snapshot, for slow followers, unless they are larger than the state. */
  readonly trailingEntries: number;
  /** The maximum number of pending requests at a leader. */
  readonly pendingRequestsMax: number;
  /** The largest state that this board can hold, in bytes of heap. A leader applies the smallest quota of all members. */
  readonly quotaBytes: number;
  /** Beyond this size of all sessions' stored answers, a leader refuses the commands of sessions that keep many. */
  readonly answerBytesMax: number;
  /** A snapshot is due at this size of the log however large the state is, because a start reads the log into memory. */
  readonly replayBytesMax: number;
  /** The most log bytes kept in memory for slow followers however large the state is; twice that during a transfer. */
  readonly trailingBytesMax: number;
  /** Whether a board with a damaged disk formats it and rejoins, once a majority works without it. Otherwise it stops. */
  readonly rejoinAfterDamage: boolean;
};

/** Settings for a Raspberry Pi on a LAN. */
export const defaultReplicaOptions: ReplicaOptions = {
  raft: defaultRaftOptions,
  storage: {},
  sessions: {},
  snapshotAfterEntries: Number.POSITIVE_INFINITY,
  snapshotAfterBytes: 2 * 1024 * 1024,
  snapshotPartBytes: 256 * 1024,
  trailingEntries: 4_000,
  pendingRequestsMax: 10_000,
  quotaBytes: Number.POSITIVE_INFINITY,
  answerBytesMax: Number.POSITIVE_INFINITY,
  replayBytesMax: Number.POSITIVE_INFINITY,
  trailingBytesMax: Number.POSITIVE_INFINITY,
  rejoinAfterDamage: false,
};

/** The timers of a bench. */
export type Timing = {
  readonly heartbeatMs: number;
  readonly electionMinMs: number;
  readonly electionMaxMs: number;
  /** Missing: the default. */
  readonly batchMs?: number | undefined;
};

/** Converts a bench's timing to the timers of the core. */
export function raftTimersOf({ heartbeatMs, electionMinMs, electionMaxMs, batchMs }: Timing) {
  return {
    heartbeatUs: heartbeatMs * 1_000,
    electionTimeoutMinUs: electionMinMs * 1_000,
    electionTimeoutMaxUs: electionMaxMs * 1_000,
    batchIntervalUs: batchMs === undefined ? defaultRaftOptions.batchIntervalUs : batchMs * 1_000,
    // A leader sends a message within two heartbeat intervals.
    firstElectionTimeoutMinUs: 2 * heartbeatMs * 1_000,
  };
}
