/**
 * Snapshot transfers from a leader of format 1. It sends chunks of a fixed size and counts bytes, where format 2 counts
 * parts. Each chunk is read as one part.
 */

import type { SnapshotPart, SnapshotReply } from "../raft/types.ts";
import type { Fields } from "./fields.ts";
import type { ChunkReply } from "./protocol.ts";

/** The size of each chunk but the last. Boards had no setting for it. */
const chunkBytes = 64 * 1024;

/** Reads `offset`, `size` and `data` of a chunk. */
export function readChunk(fields: Fields): Pick<SnapshotPart, "part" | "isLast" | "data"> {
  const offset = fields.whole("offset");
  const size = fields.whole("size");
  const data = fields.asciiText("data");
  const end = offset + data.length;
  if (offset % chunkBytes !== 0) fields.fail("offset", `a multiple of ${chunkBytes}`);
  if (end !== Math.min(offset + chunkBytes, size)) fields.fail("data", `${chunkBytes} bytes, or the rest up to "size"`);
  return { part: offset / chunkBytes, isLast: end === size, data };
}

/** Reads the `offset` up to which a follower has a snapshot. */
export function readChunkReply(fields: Fields): Pick<SnapshotReply, "part" | "heldParts"> {
  const heldParts = Math.floor(fields.whole("offset") / chunkBytes);
  return { part: Math.max(heldParts - 1, 0), heldParts };
}

/** Adds the `offset` at which a leader of format 1 continues. */
export function asChunkReply(reply: SnapshotReply): ChunkReply {
  return { ...reply, offset: reply.heldParts * chunkBytes };
}
