/** Translates the settings of `board.yaml` to the options of a replica. Simulated experiments use the same settings. */

import type { ReplicationKind } from "../../raft/options.ts";
import { defaultReplicaOptions, type ReplicaOptions, raftTimersOf, type Timing } from "../../replica/options.ts";

/** The settings that a bench and an experiment may choose. `null`: the default. */
export type ReplicaChoices = {
  readonly timing: Timing;
  readonly raft: {
    /** Missing: push. */
    readonly replication?: ReplicationKind | undefined;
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

/** Combines these choices with the defaults. */
export function replicaOptionsOf(choices: ReplicaChoices, defaults = defaultReplicaOptions): ReplicaOptions {
  const { timing, raft, quotaMegabytes, rejoinAfterDamage } = choices;
  return {
    ...defaults,
    raft: {
      ...defaults.raft,
      ...raftTimersOf(timing),
      replication: raft.replication ?? "push",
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
