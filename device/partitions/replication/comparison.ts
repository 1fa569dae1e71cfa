/**
 * What a leader does first after a start of its board. Its disk may have lost the end of the log without a trace, and its followers
 * would truncate theirs. Each replica of the ELR has all committed records unless its own disk is the bad one. So one of them must
 * answer, and the better of the two logs leads. KIP-966 calls this unclean recovery.
 */

import type { BoardNumber } from "../../machine/topics/index.ts";
import type { FetchPart } from "./messages.ts";
import type { Replica } from "./replica.ts";

/** Whether a leader's log still needs a comparison. Topics with weaker settings behave as in Kafka. */
export function isInDoubt({ isCompared, settings }: Replica): boolean {
  return !isCompared && settings.flushFirst && !settings.uncleanElections;
}

/** Whether the log of a follower is better than the leader's, by Raft's comparison. */
export function isBetter(follower: BoardNumber, part: FetchPart, { log, partition }: Replica): boolean {
  const [, , , , lastEpoch, safeOffset, , startOffset] = part;
  if (partition.elr.includes(follower)) {
    const epochs = lastEpoch === -1 || log.lastEpoch === -1 ? 0 : lastEpoch - log.lastEpoch;
    return (epochs || safeOffset - log.endOffset || startOffset - log.startOffset) > 0;
  }
  // Any other replica may have missed records, so it counts only as the last resort, and only with a longer log.
  const isNewer = log.lastEpoch === -1 ? startOffset >= log.startOffset : lastEpoch >= log.lastEpoch;
  return partition.elr.length === 0 && isNewer && safeOffset > log.endOffset;
}
