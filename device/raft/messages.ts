/** What a message means for the log and for rounds, with either kind of replication. */

import type { ReplicationKind } from "./options.ts";
import type { Append, LogIndex, Message, Term } from "./types.ts";

/** A follower's claim that its durable log matches the leader's up to `index`. */
export type Acknowledgement = {
  readonly index: LogIndex;
  /** The claim holds only if the leader's entry at `index` has this term. `null`: the follower has compared them. */
  readonly ifTerm: Term | null;
};

/** The entries that a message carries, with the leader's entry before them and its commit index; else `null`. */
export function entriesOf(message: Message): Pick<Append, "prevIndex" | "prevTerm" | "entries" | "commit"> | null {
  return message.type === "append" || (message.type === "fetchReply" && message.entries.length > 0) ? message : null;
}

/** What a message acknowledges; `null` if nothing. */
export function acknowledgementOf(message: Message): Acknowledgement | null {
  if (message.type === "appendAccepted") return { index: message.matchIndex, ifTerm: null };
  if (message.type === "fetch" && !message.isFlushing) return { index: message.prevIndex, ifTerm: message.prevTerm };
  return null;
}

/** The round that a leader's message asks its receiver to confirm; 0 if none. */
export function startedRoundOf(message: Message): number {
  return isFromLeader(message) && "round" in message ? message.round : 0;
}

/**
 * The round that a follower's message confirms; 0 if none. Fetches repeat a round, but the follower's promise not to
 * vote counts from the first one.
 */
export function confirmedRoundOf(message: Message): number {
  return message.type === "heartbeatReply" || message.type === "fetch" ? message.round : 0;
}

/** The kind of replication that alone uses this message; `null` if both do. */
export function replicationOf({ type }: Message): ReplicationKind | null {
  switch (type) {
    case "append":
    case "appendAccepted":
    case "appendRejected":
    case "heartbeat":
    case "heartbeatReply":
    case "snapshotReply":
      return "push";
    case "announce":
    case "fetch":
    case "fetchReply":
    case "fetchDiverged":
    case "redirect":
      return "pull";
    default:
      return null;
  }
}

/** Whether only a leader sends this type of message, so that its sender is the leader of the message's term. */
export function isFromLeader({ type }: Message): boolean {
  switch (type) {
    case "append":
    case "heartbeat":
    case "announce":
    case "fetchReply":
    case "fetchDiverged":
    case "snapshot":
    case "timeoutNow":
      return true;
    default:
      return false;
  }
}
