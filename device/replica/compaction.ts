/** Decides when a board takes a snapshot and compacts its log, independently of other boards (§5.1). */

import type { MachineHost } from "../machine/host.ts";
import { isMember, type Raft, type Snapshot } from "../raft/index.ts";
import type { Storage } from "../storage/index.ts";
import type { ReplicaOptions } from "./options.ts";

/** Takes snapshots and counts the entries since the last one. */
export class Compaction {
  readonly #raft: Raft;
  readonly #machines: MachineHost;
  readonly #storage: Storage;
  readonly #options: ReplicaOptions;
  #entries: number;
  #isSaving = false;

  constructor(raft: Raft, machines: MachineHost, storage: Storage, options: ReplicaOptions) {
    this.#raft = raft;
    this.#machines = machines;
    this.#storage = storage;
    this.#options = options;
    this.#entries = raft.lastIndex - raft.snapshotIndex;
  }

  /** Call after `count` entries were applied. */
  applied(count: number): void {
    this.#entries += count;
  }

  /** Call after a snapshot from the leader replaced the log. */
  restored(): void {
    this.#entries = 0;
  }

  /** Takes a snapshot if one is due. Calls `begun` immediately and `ended` when the snapshot is durable. */
  takeIfDue(begun: (snapshot: Snapshot) => void, ended: (snapshot: Snapshot) => void): void {
    const index = this.#raft.appliedIndex;
    // After a start, the board still applies the log on its disk. A snapshot would be outdated when it is complete.
    if (index < this.#raft.commitIndex) return;
    if (this.#isSaving || index <= this.#raft.snapshotIndex || !this.#isDue()) return;
    // Up to the entry that admits it, a new board knows the voters only from its `board.yaml`.
    if (this.#raft.snapshotIndex === 0 && !isMember(this.#raft.committedConfiguration, this.#raft.id)) return;
    const { snapshotPartBytes } = this.#options;
    // Keep at most as many log bytes as the state has: for a follower that needs more, a snapshot is faster.
    const trailingBytes = Math.min(this.#stateBytes(), this.#options.trailingBytesMax);
    const snapshot = this.#raft.compact(index, this.#options.trailingEntries, trailingBytes);
    const trailingEntries = Math.min(this.#options.trailingEntries, index - this.#raft.baseIndex);
    this.#entries = 0;
    this.#isSaving = true;
    begun(snapshot);
    this.#storage.compact(snapshot, this.#machines.snapshot(snapshotPartBytes), trailingEntries, (result) => {
      this.#isSaving = false;
      if (result.ok) ended(snapshot);
    });
  }

  /** A snapshot is due when the log has grown to the size of the state, so that snapshots at most double the writes. */
  #isDue(): boolean {
    if (this.#entries >= this.#options.snapshotAfterEntries) return true;
    return (
      this.#storage.statistics().logBytesSinceSnapshot >= Math.min(this.#stateBytes(), this.#options.replayBytesMax)
    );
  }

  /** The size of the last snapshot, but at least `snapshotAfterBytes`. */
  #stateBytes(): number {
    return Math.max(this.#options.snapshotAfterBytes, this.#storage.statistics().snapshotBytes);
  }
}
