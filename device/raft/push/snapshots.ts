/**
 * Snapshot transfer: the leader sends its state in parts to a follower that needs compacted entries (§5.1, Figure 5.3).
 *
 * The leader sends its state as of the start of the transfer, so the follower needs few entries after it. Up to
 * `snapshotPartsInFlightMax` parts may be unacknowledged. The follower accepts parts only in order and acknowledges
 * them once they are durable, so a slow disk slows the transfer down.
 */

import { commitThrough } from "../commitment.ts";
import { assertInvariant } from "../invariant.ts";
import { hangTimeoutUs, nextRetryTimeoutUs } from "../options.ts";
import { emit, emitConfiguration, type State, send } from "../state.ts";
import type { LogIndex, Message, Snapshot, SnapshotPart, SnapshotReply } from "../types.ts";
import type { Progress, SnapshotSending } from "./progress.ts";

/** Describes a snapshot as of `index`, which must be applied and in the log. */
export function snapshotAsOf({ log, rules, initial }: State, index: LogIndex): Snapshot {
  const term = log.termAt(index);
  assertInvariant(term !== null, "a snapshot ends in the log", () => `${index} of ${log.baseIndex}..${log.lastIndex}`);
  return {
    index,
    term,
    configuration: rules.snapshotConfiguration(log.configurationAt(index), initial, log.configuration),
  };
}

/** Starts to send the current state, because the follower's next entry is compacted. */
export function beginSnapshot(state: State, progress: Progress): void {
  const snapshot = snapshotAsOf(state, state.appliedIndex);
  const sending: SnapshotSending = {
    mode: "snapshot",
    snapshot,
    heldParts: 0,
    nextPart: 0,
    rewound: false,
    sentAt: state.now,
    retryTimeoutUs: state.options.heartbeatUs,
  };
  progress.sending = sending;
  progress.isRecovering = true;
  progress.advancedAt = state.now;
  sendParts(state, progress, sending);
}

/** Handles an acknowledgement of parts and sends the next ones. */
export function onSnapshotReply(state: State, progress: Progress, message: SnapshotReply): void {
  const { sending } = progress;
  if (sending.mode !== "snapshot" || sending.snapshot.index !== message.snapshotIndex) return;
  if (state.rules.hasLostParts(message.heldParts, sending.heldParts) || isStalled(state, progress)) {
    beginSnapshot(state, progress);
    return;
  }
  if (message.heldParts > sending.heldParts) {
    sending.heldParts = message.heldParts;
    sending.nextPart = Math.max(sending.nextPart, message.heldParts);
    sending.rewound = false;
    progress.advancedAt = state.now;
    sendParts(state, progress, sending);
  } else if (message.heldParts === sending.heldParts && message.part > message.heldParts && !sending.rewound) {
    // The follower received a later part than the one it needs, so that one was lost.
    sending.rewound = true;
    rewind(state, progress, sending);
  }
}

/** Resends parts if the acknowledgement of a follower that answers heartbeats is overdue. */
export function resendPartsIfOverdue(state: State, progress: Progress, sending: SnapshotSending): void {
  if (isStalled(state, progress)) {
    beginSnapshot(state, progress);
  } else if (sending.sentAt + sending.retryTimeoutUs <= state.now) {
    sending.retryTimeoutUs = nextRetryTimeoutUs(state.options, sending.retryTimeoutUs);
    rewind(state, progress, sending);
  }
}

/**
 * Whether a follower has made no progress for too long. The leader then no longer keeps the state and the log for it.
 * If the follower answers again, the transfer restarts.
 */
export function isStalled({ now, options }: State, { advancedAt }: Progress): boolean {
  return advancedAt + hangTimeoutUs(options) <= now;
}

function rewind(state: State, progress: Progress, sending: SnapshotSending): void {
  sending.nextPart = sending.heldParts;
  sendParts(state, progress, sending);
}

/**
 * Requests parts from the host: one at first, then one more in flight for each acknowledged part, up to the limit. The
 * host ignores parts beyond the last one.
 */
function sendParts(state: State, progress: Progress, sending: SnapshotSending): void {
  const { index, term, configuration } = sending.snapshot;
  const end = sending.heldParts + Math.min(sending.heldParts + 1, state.options.snapshotPartsInFlightMax);
  for (; sending.nextPart < end; sending.nextPart += 1) {
    state.outbox.parts.push({
      type: "snapshot",
      from: state.id,
      to: progress.member,
      term: state.term,
      snapshotIndex: index,
      snapshotTerm: term,
      configuration,
      part: sending.nextPart,
    });
  }
  sending.sentAt = state.now;
}

/** Handles a part of a snapshot on a follower. */
export function onSnapshotPart(state: State, message: SnapshotPart): void {
  const { snapshotIndex, snapshotTerm, part } = message;
  if (snapshotIndex <= state.commitIndex) {
    // The snapshot contains nothing new. Report this board's commit index.
    accept(state, message, state.rules.acknowledgedIndex(state.commitIndex, state.log.lastIndex));
    return;
  }
  if (state.rules.isLogKept(state.log.termAt(snapshotIndex), snapshotTerm)) {
    // The log has the snapshot's last entry. Keep it, since later entries may already be acknowledged.
    commitThrough(state, snapshotIndex);
    accept(state, message, state.rules.acknowledgedIndex(snapshotIndex, state.log.lastIndex));
    return;
  }
  const { incoming } = state;
  const isSame = incoming !== null && state.rules.isSameSnapshot(incoming, message.term, snapshotIndex);
  const heldParts = isSame ? incoming.heldParts : 0;
  if (part !== heldParts) {
    reply(state, message, heldParts);
    return;
  }
  state.unsavedParts.push(message);
  if (!message.isLast) {
    state.incoming = { leaderTerm: message.term, index: snapshotIndex, heldParts: heldParts + 1 };
    reply(state, message, heldParts + 1);
    return;
  }
  state.incoming = null;
  install(state, { index: snapshotIndex, term: snapshotTerm, configuration: message.configuration });
  accept(state, message, snapshotIndex);
}

/** Replaces the log by the snapshot. */
function install(state: State, snapshot: Snapshot): void {
  state.log.resetTo(snapshot);
  state.unsavedFrom = snapshot.index + 1;
  state.unsavedSnapshot = snapshot;
  state.commitIndex = snapshot.index;
  state.appliedIndex = state.rules.appliedIndexAfterSnapshot(snapshot.index);
  state.outbox.restore = snapshot;
  emit(state, { type: "snapshotReceived", index: snapshot.index });
  emitConfiguration(state);
}

function reply(state: State, { from, snapshotIndex, part }: SnapshotPart, heldParts: number): void {
  const { id, term } = state;
  send(state, { type: "snapshotReply", from: id, to: from, term, snapshotIndex, part, heldParts });
}

function accept(state: State, message: Message, matchIndex: number): void {
  send(state, { type: "appendAccepted", from: state.id, to: message.from, term: state.term, matchIndex });
}
