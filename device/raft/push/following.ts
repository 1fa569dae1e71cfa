/** The follower's side of replication: checks, overwrites, appends and acknowledges entries (§3.5). */

import { commitThrough } from "../commitment.ts";
import { assertInvariant, LostEntries } from "../invariant.ts";
import { emit, emitConfiguration, type State, send } from "../state.ts";
import type { Append, Entry, Heartbeat, LogIndex, Message } from "../types.ts";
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
  if (message.match > lastIndex) {
    throw new LostEntries(`${message.from} has an acknowledgement for ${message.match}, this log ends at ${lastIndex}`);
  }
  followCommit(state, state.rules.followerCommitIndex(message.commit, message.match, lastIndex));
  if (message.round === noRound) return;
  send(state, { type: "heartbeatReply", from: state.id, to: message.from, term: state.term, round: message.round });
}

/** Rejects a message from a leader of an earlier term. The reply carries the current term, so the leader steps down. */
export function rejectStaleLeader(state: State, message: Message): void {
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

function storeEntry(state: State, entry: Entry): void {
  const { log } = state;
  const ownTerm = log.termAt(entry.index);
  if (ownTerm !== null) {
    if (!state.rules.isConflict(ownTerm, entry.term)) return;
    assertInvariant(
      state.rules.mayOverwrite(entry.index, state.commitIndex),
      "committed entries are never overwritten",
      () =>
        `entry ${entry.index} of term ${ownTerm} by one of term ${entry.term}; committed up to ${state.commitIndex}`,
    );
    const configurationIndex = log.configurationIndex;
    log.truncateFrom(entry.index);
    state.unsavedFrom = Math.min(state.unsavedFrom, entry.index);
    emit(state, { type: "truncated", from: entry.index });
    if (log.configurationIndex !== configurationIndex) emitConfiguration(state);
  }
  log.append(entry);
  if (entry.kind === "configuration") emitConfiguration(state);
}

function followCommit(state: State, index: LogIndex): void {
  if (index > state.commitIndex) commitThrough(state, index);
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
