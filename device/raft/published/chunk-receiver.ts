/** The follower's side of whole snapshots: it collects chunks, and gives the core all of them as one part. */

import type * as core from "../index.ts";
import type { RaftEvent, SentMessage } from "./types.ts";

/** A received chunk. */
export type Chunk = Omit<core.SnapshotPart, "part" | "isLast"> & { readonly offset: number; readonly size: number };

/** The chunks of one leader's snapshot so far. Forgotten when it is complete, or when another one begins. */
type Incoming = { readonly term: core.Term; readonly index: core.LogIndex; readonly chunks: string[]; bytes: number };

/**
 * Collects chunks. The core sees each incomplete chunk as a part out of order, so it checks the term and whether it needs the
 * snapshot. If it does, it replies with the number of that part, which stands for the answer: the bytes held plus one, or
 * minus the size of a snapshot that is too large.
 */
export class ChunkReceiver {
  readonly #raft: Omit<core.Raft, "drain">;
  readonly #bytesMax: number;
  #incoming: Incoming | null = null;

  constructor(raft: Omit<core.Raft, "drain">, bytesMax: number) {
    this.#raft = raft;
    this.#bytesMax = bytesMax;
  }

  /** Takes a chunk. Returns the part to pass to the core. */
  onChunk(chunk: Chunk): core.SnapshotPart {
    const { term, snapshotIndex: index, offset, size, data } = chunk;
    const question = (part: number): core.SnapshotPart => ({ ...chunk, part, isLast: false });
    if (size > this.#bytesMax) return question(-size);
    if (term < this.#raft.term || index <= this.#raft.commitIndex) return question(1);
    if (this.#incoming?.term !== term || this.#incoming.index !== index) {
      this.#incoming = { term, index, chunks: [], bytes: 0 };
    }
    const incoming = this.#incoming;
    if (offset === incoming.bytes && offset + data.length <= size) {
      incoming.chunks.push(data);
      incoming.bytes += data.length;
    }
    if (incoming.bytes < size) return question(incoming.bytes + 1);
    this.#incoming = null;
    return { ...chunk, data: incoming.chunks.join(""), part: 0, isLast: true };
  }
}

/** The messages, with the core's replies to parts turned into replies to chunks. A refused snapshot gets none. */
export function withOffsets(messages: readonly core.Message[]): readonly SentMessage[] {
  return messages.flatMap((message): SentMessage[] => {
    if (message.type !== "snapshotReply") return [message];
    return message.part < 0 ? [] : [{ ...message, offset: message.part - 1 }];
  });
}

/** An event for each reply that stands for a refused snapshot. */
export function refusalsIn(messages: readonly core.Message[]): readonly RaftEvent[] {
  return messages.flatMap((message): RaftEvent[] =>
    message.type === "snapshotReply" && message.part < 0
      ? [{ type: "snapshotRefused", index: message.snapshotIndex, sizeBytes: -message.part }]
      : [],
  );
}
