/** The follower's side of push: checks, overwrites, appends and acknowledges entries (§3.5). */

import { isFromLeader } from "../messages.ts";
import { type State, send } from "../state.ts";
import { assertNothingLost, followCommit, storeEntry } from "../storing.ts";
import type { Append, Heartbeat, LogIndex, Message } from "../types.ts";
import { noRound } from "./heartbeat.ts";

/** Handles AppendEntries (Figure 2). */
export function onAppend(state: State, message: Append): void {
  const { log, rules } = state;
  if (message.prevIndex < log.baseIndex) {
    // The entry before these is compacted, so it is committed and in every later leader's log.
    acknowledge(state, message, state.commitIndex);
    return;
  }
  if (!rules.isConsistent(log.termAt(message.prevIndex), message.prevTerm)) {
    reject(state, message);
    return;
  }
  for (const entry of message.entries) storeEntry(state, entry);
  const verifiedIndex = message.prevIndex + message.entries.length;
  followCommit(state, rules.followerCommitIndex(message.commit, verifiedIndex, log.lastIndex));
  acknowledge(state, message, rules.acknowledgedIndex(verifiedIndex, log.lastIndex));
}

/** Handles a heartbeat: commits the entries that the leader has committed and that this log shares with it. */
export function onHeartbeat(state: State, message: Heartbeat): void {
  const { lastIndex } = state.log;
  assertNothingLost(message, lastIndex);
  followCommit(state, state.rules.followerCommitIndex(message.commit, message.match, lastIndex));
  if (message.round === noRound) return;
  send(state, { type: "heartbeatReply", from: state.id, to: message.from, term: state.term, round: message.round });
}

/** Rejects a message from a leader of an earlier term. The reply carries the current term, so the leader steps down. */
export function rejectStaleLeader(state: State, message: Message): void {
  if (!isFromLeader(message)) return;
  send(state, {
    type: "appendRejected",
    from: state.id,
    to: message.from,
    term: state.term,
    prevIndex: 0,
    conflictTerm: 0,
    conflictIndex: 0,
    lastIndex: 0,
  });
}

function acknowledge(state: State, message: Append, matchIndex: LogIndex): void {
  send(state, { type: "appendAccepted", from: state.id, to: message.from, term: state.term, matchIndex });
}

function reject(state: State, message: Append): void {
  const { log } = state;
  const conflictAt = Math.min(message.prevIndex, log.lastIndex);
  send(state, {
    type: "appendRejected",
    from: state.id,
    to: message.from,
    term: state.term,
    prevIndex: message.prevIndex,
    conflictTerm: log.knownTermAt(conflictAt),
    conflictIndex: log.firstIndexOfTermAt(conflictAt),
    lastIndex: log.lastIndex,
  });
}
