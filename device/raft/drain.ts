/** Collects the effects of the inputs since the last drain. */

import type { Effects, Save } from "./effects.ts";
import { assertLifetimes } from "./lifetimes.ts";
import { allowTimeFor } from "./patience.ts";
import { neededFrom } from "./snapshots.ts";
import type { State } from "./state.ts";
import type { Entry, LogIndex } from "./types.ts";

const nothing: readonly never[] = [];

/** Returns the effects since the last call; `null` if there are none. */
export function drain(state: State): Effects | null {
  const { outbox, log } = state;
  if (state.role.name === "leader") state.replication.lead(state, state.role);
  const save = takeSave(state);
  if (state.role.name !== "leader") state.replication.follow?.(state);
  const apply = takeAppliable(state);
  const messages = outbox.send.length + outbox.held.length + outbox.parts.length;
  if (save === null && apply.length === 0 && messages + outbox.reads.length + outbox.events.length === 0) return null;
  allowTimeFor(state, save?.entries ?? nothing);
  allowTimeFor(state, apply);
  assertLifetimes(state);
  const { send, held, parts, restore, reads, events } = takeOutbox(state);
  const heldUntil = held.length === 0 ? 0 : log.lastPendingSave;
  if (heldUntil !== null) return { save, send, parts, held, heldUntil, restore, apply, reads, events };
  return { save, send: [...send, ...held], parts, held: nothing, heldUntil: 0, restore, apply, reads, events };
}

/** The last entry that may be applied. */
export function appliableIndex(state: State): LogIndex {
  const { rules, commitIndex, log } = state;
  return rules.appliableIndex(commitIndex, log.durableIndex);
}

/** The next entries to apply, up to `applyBytesMax`. The rest follows with the next drain. */
function takeAppliable(state: State): readonly Entry[] {
  const { log, options } = state;
  const count = appliableIndex(state) - state.appliedIndex;
  if (count <= 0) return nothing;
  const entries = log.slice(state.appliedIndex + 1, count, options.applyBytesMax);
  state.appliedIndex += entries.length;
  const logBytesMax = Math.max(options.logBytesMax, state.stateBytes / 2);
  if (log.sizeBytes > logBytesMax) {
    // Below the limit, so that the next entries do not exceed it again.
    log.trim(0.875 * logBytesMax, Math.min(state.appliedIndex, neededFrom(state) - 1));
  }
  return entries;
}

/** Empties the outbox. Lists that are already empty are reused. */
function takeOutbox(state: State): Pick<Effects, "send" | "held" | "parts" | "restore" | "reads" | "events"> {
  const { outbox } = state;
  const { send, held, parts, restore, reads, events } = outbox;
  if (send.length > 0) outbox.send = [];
  if (held.length > 0) outbox.held = [];
  if (parts.length > 0) outbox.parts = [];
  if (reads.length > 0) outbox.reads = [];
  if (events.length > 0) outbox.events = [];
  outbox.restore = null;
  return {
    send: send.length > 0 ? send : nothing,
    held: held.length > 0 ? held : nothing,
    parts: parts.length > 0 ? parts : nothing,
    restore,
    reads: reads.length > 0 ? reads : nothing,
    events: events.length > 0 ? events : nothing,
  };
}

function takeSave(state: State): Save | null {
  const { log } = state;
  if (!state.hardStateChanged && state.unsavedParts.length === 0 && state.unsavedFrom > log.lastIndex) return null;
  const save: Save = {
    id: state.nextSaveId,
    hardState: state.hardStateChanged ? state.rules.hardStateToSave(state.term, state.votedFor) : null,
    parts: state.unsavedParts.length > 0 ? state.unsavedParts : nothing,
    snapshot: state.unsavedSnapshot,
    entries: log.range(state.unsavedFrom, log.lastIndex),
  };
  state.nextSaveId += 1;
  state.hardStateChanged = false;
  if (state.unsavedParts.length > 0) state.unsavedParts = [];
  state.unsavedSnapshot = null;
  state.unsavedFrom = log.lastIndex + 1;
  log.saveStarted(save.id, state.now);
  return save;
}
