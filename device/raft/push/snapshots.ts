/**
 * Snapshot transfer: the leader sends its state in parts to a follower that needs compacted entries (§5.1, Figure 5.3).
 *
 * Up to `snapshotPartsInFlightMax` parts may be unacknowledged. The follower acknowledges them once they are durable, so
 * a slow disk slows the transfer down.
 */

import { nextRetryTimeoutUs } from "../options.ts";
import { isStalled } from "../progress.ts";
import { beginRecovery, sendPart, storePart } from "../snapshots.ts";
import { type State, send } from "../state.ts";
import type { SnapshotPart, SnapshotReply } from "../types.ts";
import type { PushProgress, SnapshotSending } from "./progress.ts";

/** Starts to send the current state, because the follower's next entry is compacted. */
export function beginSnapshot(state: State, progress: PushProgress): void {
  const snapshot = beginRecovery(state, progress);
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
  sendParts(state, progress, sending);
}

/** Handles an acknowledgement of parts and sends the next ones. */
export function onSnapshotReply(state: State, progress: PushProgress, message: SnapshotReply): void {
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
export function resendPartsIfOverdue(state: State, progress: PushProgress, sending: SnapshotSending): void {
  if (isStalled(state, progress)) {
    beginSnapshot(state, progress);
  } else if (sending.sentAt + sending.retryTimeoutUs <= state.now) {
    sending.retryTimeoutUs = nextRetryTimeoutUs(state.options, sending.retryTimeoutUs);
    rewind(state, progress, sending);
  }
}

function rewind(state: State, progress: PushProgress, sending: SnapshotSending): void {
  sending.nextPart = sending.heldParts;
  sendParts(state, progress, sending);
}

/**
 * Requests parts from the host: one at first, then one more in flight for each acknowledged part, up to the limit. The
 * host ignores parts beyond the last one.
 */
function sendParts(state: State, progress: PushProgress, sending: SnapshotSending): void {
  const end = sending.heldParts + Math.min(sending.heldParts + 1, state.options.snapshotPartsInFlightMax);
  for (; sending.nextPart < end; sending.nextPart += 1) {
    sendPart(state, progress.member, sending.snapshot, sending.nextPart);
  }
  sending.sentAt = state.now;
}

/** Handles a part of a snapshot on a follower, and acknowledges it once it is durable. */
export function onSnapshotPart(state: State, message: SnapshotPart): void {
  const stored = storePart(state, message);
  const { id: from, term } = state;
  const { from: to, snapshotIndex, part } = message;
  if ("matchIndex" in stored) send(state, { type: "appendAccepted", from, to, term, matchIndex: stored.matchIndex });
  else send(state, { type: "snapshotReply", from, to, term, snapshotIndex, part, heldParts: stored.heldParts });
}
