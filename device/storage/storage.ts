/**
 * The interface of storage: the durable state of one consensus member (Figure 2, "persistent state", and its snapshot,
 * §5.1) as a write-ahead log on a `Disk`. No method blocks. An operation completes by a later call of `done`.
 */

import type { ClusterIdentity } from "../cluster-identity.ts";
import type { Entry, HardState, Snapshot, SnapshotPart, StatePart } from "../raft/types.ts";
import type { BootRecord } from "./boot-record.ts";
import type { DiskError, Done } from "./disk.ts";
import type { Exclusion } from "./exclusion.ts";

/** The board that opens a disk. The disk's boot record must have the same cluster and board. */
export type StorageIdentity = { readonly cluster: string; readonly board: string };

/** Settings of a storage. */
export type StorageOptions = {
  /** The size at which a segment of the log is full. Default: 1 MiB. */
  readonly segmentBytesMax?: number;
  /** Without them, the disk keeps its label. */
  readonly labels?: ContentLabels;
};

/** The label that a disk needs before it holds a command, or a snapshot with this first part. At most `max`. */
export type ContentLabels = {
  readonly max: number;
  /** May return the label that is `present` if that suffices. */
  ofCommand(data: string, index: number, present?: number): number;
  ofSnapshot(firstPart: string): number;
};

/** Receives the parts of the newest snapshot during opening. Part 0 may come again, if a newer snapshot was broken. */
export type OnRecoveredPart = (number: number, part: StatePart) => void;

/** The result of opening a disk. */
export type Opened =
  /** The disk is new, wiped or incompletely formatted. `formatStorage` formats it. */
  | { readonly kind: "empty" }
  /** The disk has everything that was ever acknowledged. */
  | {
      readonly kind: "ready";
      readonly storage: Storage;
      readonly boot: BootRecord;
      readonly recovered: Recovered;
    }
  /**
   * Data that had been durable, and perhaps acknowledged, is broken or missing. The disk is unchanged. The member must
   * not vote again. The board may format its disk under a new identity and get the state from the others.
   */
  | { readonly kind: "damaged"; readonly damage: Damage; readonly boot: BootRecord | null }
  /** The disk belongs to another board or cluster, or has a format that this version does not know. It is unchanged. */
  | { readonly kind: "refused"; readonly file: string; readonly reason: string }
  /** The disk failed, so its contents are unknown. */
  | { readonly kind: "failed"; readonly error: DiskError };

/** The place of the damage, and the reason why it is considered damage. */
export type Damage = { readonly file: string; readonly offset: number; readonly reason: string };

/** Bytes at the end of the log that were removed. They had never been flushed, hence never acknowledged. */
export type TornTail = { readonly file: string; readonly offset: number; readonly bytesLost: number };

/** The durable state that was recovered at opening. */
export type Recovered = {
  readonly hardState: HardState;
  /** The newest snapshot; `null` if the log starts with its first entry. */
  readonly snapshot: Snapshot | null;
  /** The entries up to the end of the log, without a gap. They may include entries that the snapshot covers. */
  readonly entries: readonly Entry[];
  readonly tornTail: TornTail | null;
  /** A newer snapshot that is broken, if an older one and the log still had everything. */
  readonly damagedSnapshot: Damage | null;
  /** Files that do not belong to the storage. They are unchanged. */
  readonly foreignFiles: readonly string[];
};

/** State to save as one unit. If the power is cut before it is acknowledged, a prefix of it may remain. */
export type SaveBatch = {
  /** The new hard state, or `null` if it is unchanged. */
  readonly hardState: HardState | null;
  /** The cluster's new identity. It is durable no earlier than the hard state, and no later than snapshot and entries. */
  readonly founding?: ClusterIdentity;
  /** Entries without a gap. Existing entries from the first one's index on are replaced (§3.5). */
  readonly entries: readonly Entry[];
  /** Parts of a snapshot from the leader, in order. Part 0 starts a new one. */
  readonly parts: readonly SnapshotPart[];
  /** The snapshot that `parts` completes. It replaces the whole log before `entries` are added (§5.1, Figure 5.3). */
  readonly snapshot: Snapshot | null;
};

/** A batch that changes nothing. */
export const emptyBatch: SaveBatch = { hardState: null, entries: [], parts: [], snapshot: null };

/** Sizes and counters of a storage. */
export type StorageStatistics = {
  /** The total size of log and snapshots. */
  readonly sizeBytes: number;
  readonly segments: number;
  /** The bytes appended to the log since the last snapshot was started or installed. Used to decide when to compact. */
  readonly logBytesSinceSnapshot: number;
  /** The size of the newest complete snapshot; 0 if there is none. */
  readonly snapshotBytes: number;
  /** The number of log flushes and of saves since opening. Their ratio shows how many saves share a flush. */
  readonly flushes: number;
  readonly saves: number;
};

/** The durable state of a running member. */
export interface Storage {
  /** The durable identity of the cluster; `null` before the first. */
  readonly founding: ClusterIdentity | null;
  /** The durable label: the newest format that the log and the snapshots may hold. */
  readonly label: number;
  /** The durable reasons not to serve. */
  readonly exclusion: Exclusion;
  /** The number of the last durable record that changed anything. It is lower only in an older copy of this disk. */
  readonly progress: number;

  /**
   * Makes a batch durable. `done` is called in the order of the saves. Saves that arrive during a flush share the next
   * one. The first failure is permanent: that save and all waiting ones fail with the same error, later ones fail
   * within the call, and the board must stop.
   *
   * Throws if the entries leave a gap in the log, which is a programming error.
   */
  save(batch: SaveBatch, done: Done<null>): void;

  /** Replaces the exclusion, in one atomic write. After a failure, the board must stop. */
  saveExclusion(exclusion: Exclusion, done: Done<null>): void;

  /**
   * Stores the board's own snapshot of an applied entry. Then removes the entries that it covers, except the last
   * `trailingEntries`, in whole segments. Starts after earlier saves and does not delay later ones: each part is read
   * from `parts` when the previous one is durable. A failure, such as a full disk, changes nothing. A snapshot from the
   * leader ends the compaction, because the disk has space for at most two.
   *
   * Throws if the log ends before the snapshot, or if one of that entry is stored. Only one call may be in progress.
   */
  compact(snapshot: Snapshot, parts: Iterator<StatePart, void>, trailingEntries: number, done: Done<null>): void;

  statistics(): StorageStatistics;
}
