/** The data of a cluster apart from its boards, and the cluster that is bootstrapped from it. See decision 0053. */

import type { ClusterIdentity, Lineage } from "../cluster-identity.ts";
import type { MachineHost } from "../machine/host.ts";
import type { LogIndex, Term } from "../raft/index.ts";
import type { Disk, SegmentDisk } from "../storage/index.ts";
import type { Task } from "../storage/task.ts";

/** The data of all services, from a file or from data directories. */
export type Backup = {
  readonly origin: Origin;
  readonly machines: MachineHost;
  /** The end offset of each partition that has a copy, by the name of its log. */
  readonly ends: ReadonlyMap<string, number>;
  /** The records that it lacks, an open range last for each partition. Includes the partitions without a copy. */
  readonly losses: readonly Loss[];
  /** Passes all records to `visit`, each partition's in order. May be called again. */
  readRecords(visit: (records: Records) => Task<void>): Task<void>;
};

/** Offsets without an intact copy. `endOffset` is exclusive; `null` means that it is unknown how many there were, if any. */
export type LostRange = { readonly fromOffset: number; readonly endOffset: number | null };

/** Such offsets, with the name of their partition's log. */
export type Loss = LostRange & { readonly log: string };

/** The last entry that a backup contains. `timeMs` is on a wall clock, which may have been wrong. */
export type Origin = {
  readonly cluster: string;
  readonly index: LogIndex;
  readonly term: Term;
  readonly timeMs: number;
  /** The identity of the cluster. Missing or `null` if it had none, and in a file of format 7. */
  readonly founding?: ClusterIdentity | null;
};

/** The next batches of a partition, possibly none, and its first offset when they were read. */
export type Records = { readonly log: string; readonly startOffset: number; readonly batches: Uint8Array };

/** The folders of a data directory: Raft's log, and the partitions if the board has a disk for them. */
export type DirectoryDisks = { readonly log: Disk; readonly records: SegmentDisk | null };

/** The choices for a new cluster. All its initial members must get the same. */
export type NewCluster = {
  readonly cluster: string;
  /** See `restoreRules.identityOf`. */
  readonly founding: string;
  /** What it replaces. */
  readonly lineage: Lineage;
  /** The entry of its first snapshot: see `restoreRules.firstIndex`. */
  readonly index: LogIndex;
  readonly term: Term;
  /** The boards that get a data directory, and a vote. */
  readonly founders: readonly string[];
  /** Boards that may join later with empty data directories. They then get the replicas for which the initial members are too few. */
  readonly absent: readonly string[];
};

/** The size of a snapshot's parts, as on a board. */
export const partBytes = 256 * 1_024;

/** The parts of a snapshot that is taken now. */
export function partsOf(machines: MachineHost, bytes = partBytes) {
  const parts = machines.snapshot(bytes);
  return { [Symbol.iterator]: () => parts };
}
