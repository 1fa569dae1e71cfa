import type { Raft } from "../../device/raft/index.ts";
import type { Random } from "../../device/random.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";

/**
 * Removes the last entries of some appends and answers to fetches: any prefix is valid too. This tests followers at positions in the
 * middle of their logs, which a leader would rarely choose.
 */
export function shortenAppend(message: PeerMessage, receiver: Raft | null, random: Random): PeerMessage {
  if ((message.type !== "append" && message.type !== "fetchReply") || message.entries.length === 0) return message;
  // The most delicate position: just before entries of an earlier leader, which the receiver must not acknowledge or commit.
  const hasOldTail = receiver !== null && receiver.lastTerm < message.term && receiver.lastIndex > message.prevIndex;
  if (hasOldTail && random.chance(1, 3)) return { ...message, entries: [] };
  if (!random.chance(1, 16)) return message;
  return { ...message, entries: message.entries.slice(0, random.between(0, message.entries.length)) };
}
