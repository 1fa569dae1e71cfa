/** The leader's side of whole snapshots: it sends the last one in chunks, one at a time. */

import type * as core from "../index.ts";
import { assertInvariant } from "../invariant.ts";
import type { SentMessage, SnapshotReply, WholeSnapshot } from "./types.ts";

/**
 * A transfer to one follower, until the core stops sending a snapshot to it. The core asks for its present state, but gets
 * the older `snapshot`. That is safe, since the follower acknowledges the index that it installed.
 */
type Transfer = {
  /** The term and the index for which the core asks. */
  readonly term: core.Term;
  readonly askedIndex: core.LogIndex;
  readonly snapshot: WholeSnapshot;
  /** The bytes that the follower holds. Falls if it restarts. */
  offset: number;
  /** How often `offset` has changed. The core counts this as parts, so it sees progress and asks for more. */
  moves: number;
};

/** No snapshot has this index, so the core takes a reply with it only as a sign of life. */
const noIndex = -1;

/** Turns the core's requests for parts into chunks. The core decides when to start, repeat and end a transfer. */
export class ChunkSender {
  /** The board's latest snapshot if it is whole, otherwise `null`. */
  latest: WholeSnapshot | null = null;

  readonly #raft: Omit<core.Raft, "drain">;
  readonly #chunkBytes: number;
  readonly #transfers = new Map<core.MemberId, Transfer>();

  constructor(raft: Omit<core.Raft, "drain">, chunkBytes: number) {
    this.#raft = raft;
    this.#chunkBytes = chunkBytes;
  }

  /** The index after which the log must be kept, because followers continue there after their snapshots. */
  get neededAfter(): core.LogIndex {
    const active = [...this.#transfers].filter(([to, { askedIndex }]) => this.#raft.isSendingSnapshot(to, askedIndex));
    return Math.min(...active.map(([, { snapshot }]) => snapshot.index));
  }

  /** The next chunk for each follower for which the core asks. */
  chunksFor(parts: readonly core.PartToSend[]): readonly SentMessage[] {
    return Array.from(new Map(parts.map((part) => [part.to, part])).values(), (part) => {
      const { snapshot, offset } = this.#transferOf(part);
      const { index, term, configuration, data } = snapshot;
      const end = offset + this.#chunkBytes;
      return {
        ...part,
        snapshotIndex: index,
        snapshotTerm: term,
        configuration,
        offset,
        size: data.length,
        data: data.slice(offset, end),
        isLast: end >= data.length,
      };
    });
  }

  /** Notes a follower's reply to a chunk. Returns it as a reply to a part. */
  onReply(reply: SnapshotReply): core.SnapshotReply {
    const transfer = this.#transfers.get(reply.from);
    const isCurrent = transfer?.term === reply.term && transfer.snapshot.index === reply.snapshotIndex;
    if (!isCurrent || transfer.offset === reply.offset)
      return { ...reply, snapshotIndex: noIndex, part: 0, heldParts: 0 };
    transfer.offset = reply.offset;
    transfer.moves += 1;
    return { ...reply, snapshotIndex: transfer.askedIndex, part: transfer.moves - 1, heldParts: transfer.moves };
  }

  /** Forgets the transfers that the core has ended. Returns an event for each one that is complete. */
  takeEnded(): readonly core.RaftEvent[] {
    const events: core.RaftEvent[] = [];
    for (const [to, { snapshot }] of this.#transfers) {
      const follower = this.#raft.followers().find(({ member }) => member === to);
      if (follower?.sending === "snapshot") continue;
      this.#transfers.delete(to);
      const { index } = snapshot;
      if (follower !== undefined && follower.matchIndex >= index) events.push({ type: "snapshotSent", to, index });
    }
    return events;
  }

  #transferOf({ to, term, snapshotIndex: askedIndex }: core.PartToSend): Transfer {
    const { baseIndex } = this.#raft;
    const known = this.#transfers.get(to);
    const isSame = known?.term === term && known.askedIndex === askedIndex;
    if (isSame && known.snapshot.index >= baseIndex) return known;
    const snapshot = this.latest;
    assertInvariant(
      snapshot !== null && snapshot.index >= baseIndex,
      "the log continues a whole snapshot",
      () => `snapshot at ${snapshot?.index}, log after ${baseIndex}; leave logBytesMax at its default`,
    );
    const transfer = { term, askedIndex, snapshot, offset: 0, moves: isSame ? known.moves : 0 };
    this.#transfers.set(to, transfer);
    return transfer;
  }
}
