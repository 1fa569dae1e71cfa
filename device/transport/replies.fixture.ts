/** Replies as a board sends them, for tests that stand in for one. */

import type { ReplyEnvelope } from "./envelope.ts";
import { encodeReply, joinReplies } from "./reply-codec.ts";

/** Encodes a payload. */
export function encodeReplies({ replies, ...origin }: ReplyEnvelope): string {
  return joinReplies(origin, replies.map(encodeReply));
}
