/** The snapshots that a leader is sending to followers, each with the state at the start of its transfer. */

import type { MachineHost, StatePart } from "../machine/host.ts";
import type { LogIndex, MemberId, PartToSend, Raft, SnapshotPart } from "../raft/index.ts";

/** One transfer. Only the parts that may be resent are kept in memory, never the whole state. */
type Outgoing = {
  readonly index: LogIndex;
  readonly parts: Iterator<StatePart, void>;
  readonly kept: StatePart[];
  firstKept: number;
};

/** Adds the data to the snapshot parts that the core sends. */
export class OutgoingSnapshots {
  readonly #raft: Raft;
  readonly #machines: MachineHost;
  readonly #partBytes: number;
  /** The maximum number of parts in flight, since the core never resends older ones. */
  readonly #partsKept: number;
  readonly #byMember = new Map<MemberId, Outgoing>();

  constructor(raft: Raft, machines: MachineHost, partBytes: number, partsKept: number) {
    this.#raft = raft;
    this.#machines = machines;
    this.#partBytes = partBytes;
    this.#partsKept = partsKept;
  }

  /** The number of snapshots that are kept for a transfer. */
  get size(): number {
    return this.#byMember.size;
  }

  /** Returns the complete message, or `null` if the snapshot has no such part. Part 0 takes a new snapshot. */
  complete(message: PartToSend): SnapshotPart | null {
    const { to, snapshotIndex, part } = message;
    let outgoing = this.#byMember.get(to);
    if (outgoing?.index !== snapshotIndex || part < outgoing.firstKept) {
      const parts = this.#machines.snapshot(this.#partBytes);
      outgoing = { index: snapshotIndex, parts, kept: [], firstKept: 0 };
      this.#byMember.set(to, outgoing);
    }
    const { parts, kept } = outgoing;
    let state = kept[part - outgoing.firstKept];
    while (state === undefined) {
      const next = parts.next();
      if (next.done) return null;
      kept.push(next.value);
      if (kept.length > this.#partsKept) {
        kept.shift();
        outgoing.firstKept += 1;
      }
      state = kept[part - outgoing.firstKept];
    }
    return { ...message, ...state };
  }

  /** Discards snapshots whose transfer has ended. */
  release(): void {
    for (const [member, { index }] of this.#byMember) {
      if (!this.#raft.isSendingSnapshot(member, index)) this.#byMember.delete(member);
    }
  }
}
