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
  /** Whether a board with a damaged disk formats it and rejoins as a new member. Otherwise it stops. */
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

/** The settings that a bench and an experiment may choose. `null`: the default. */
export type ReplicaChoices = {
  readonly timing: {
    readonly heartbeatMs: number;
    readonly electionMinMs: number;
    readonly electionMaxMs: number;
    /** Missing: the default. */
    readonly batchMs?: number | undefined;
  };
  readonly raft: {
    readonly leaseReads: boolean;
    readonly clockDriftPpmMax: number | null;
    readonly snapshotAfterEntries: number | null;
    readonly trailingEntries: number | null;
    /** The maximum number of unacknowledged entries per follower. Missing: the default. */
    readonly entriesInFlightMax?: number | undefined;
  };
  /** Missing: as much as the board's heap allows. */
  readonly quotaMegabytes?: number | undefined;
  readonly rejoinAfterDamage: boolean;
};

/** Converts a bench's timing to the timers of the core. */
export function raftTimersOf({ heartbeatMs, electionMinMs, electionMaxMs, batchMs }: ReplicaChoices["timing"]) {
  return {
    heartbeatUs: heartbeatMs * 1_000,
    electionTimeoutMinUs: electionMinMs * 1_000,
    electionTimeoutMaxUs: electionMaxMs * 1_000,
    batchIntervalUs: batchMs === undefined ? defaultRaftOptions.batchIntervalUs : batchMs * 1_000,
    // A leader sends a message within two heartbeat intervals.
    firstElectionTimeoutMinUs: 2 * heartbeatMs * 1_000,
  };
}

/** The heap that a board needs for its code, its connections and the payloads on their way. */
const baseBytes = 32_000_000;

/**
 * The default settings for a board with a heap of this size. The state gets a third, because it exists twice while a
 * snapshot is received, or while it is overwritten during a snapshot. The log and the stored answers share the last third.
 */
export function defaultsForHeap(heapBytes: number): ReplicaOptions {
  const { raft } = defaultReplicaOptions;
  const share = (parts: number): number => Math.floor(Math.max(heapBytes - baseBytes, baseBytes / 4) / parts);
  // The largest command must always fit.
  const uncommittedBytesMax = Math.min(raft.uncommittedBytesMax, Math.max(share(20), 2 * raft.entryBytesMax));
  return {
    ...defaultReplicaOptions,
    raft: { ...raft, uncommittedBytesMax, logBytesMax: Math.min(raft.logBytesMax, share(10)) },
    quotaBytes: share(3),
    answerBytesMax: share(20),
    replayBytesMax: share(3),
    trailingBytesMax: share(10),
  };
}

/** Combines these choices with the defaults. */
export function replicaOptionsOf(choices: ReplicaChoices, defaults = defaultReplicaOptions): ReplicaOptions {
  const { timing, raft, quotaMegabytes, rejoinAfterDamage } = choices;
  return {
    ...defaults,
    raft: {
      ...defaults.raft,
      ...raftTimersOf(timing),
      leaseReads: raft.leaseReads,
      clockDriftMaxPpm: raft.clockDriftPpmMax ?? defaults.raft.clockDriftMaxPpm,
      ...(raft.entriesInFlightMax === undefined
        ? {}
        : { appendEntriesMax: raft.entriesInFlightMax, inFlightAppendsMax: 1 }),
    },
    snapshotAfterEntries: raft.snapshotAfterEntries ?? defaults.snapshotAfterEntries,
    trailingEntries: raft.trailingEntries ?? defaults.trailingEntries,
    quotaBytes: quotaMegabytes === undefined ? defaults.quotaBytes : quotaMegabytes * 1_000_000,
    rejoinAfterDamage,
  };
}
