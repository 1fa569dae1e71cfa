/** What a follower does with its leader's entries and commit index, however they arrive (§3.5). */

import { commitThrough } from "./commitment.ts";
import { assertInvariant, LostEntries } from "./invariant.ts";
import { emit, emitConfiguration, type State } from "./state.ts";
import type { Entry, LogIndex, MemberId } from "./types.ts";

/** Stores an entry whose predecessor matches the leader's. A conflicting entry and all after it are removed. */
export function storeEntry(state: State, entry: Entry): void {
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

/** Commits up to `index`, unless this board is already further. */
export function followCommit(state: State, index: LogIndex): void {
  if (index > state.commitIndex) commitThrough(state, index);
}

/** Throws `LostEntries` if the leader has an acknowledgement for more than this board can share with it. */
export function assertNothingLost(message: { from: MemberId; match: LogIndex }, lastIndex: LogIndex): void {
  if (message.match <= lastIndex) return;
  throw new LostEntries(`${message.from} has an acknowledgement for ${message.match}, this log ends at ${lastIndex}`);
}
