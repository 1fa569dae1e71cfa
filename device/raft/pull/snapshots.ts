/**
 * Snapshot transfer: a follower that needs compacted entries fetches the leader's state in parts (§5.1, KIP-630).
 *
 * The first part names the snapshot. Each further fetch reports how many parts are durable, and so requests the next one.
 */

import { isStalled } from "../progress.ts";
import { beginRecovery, sendPart } from "../snapshots.ts";
import { emit, type Leadership, type State } from "../state.ts";
import type { Fetch } from "../types.ts";
import type { PullProgress, SnapshotSending } from "./progress.ts";

/** Sends the part that a fetch wants, unless it may still arrive. Returns whether it was sent. */
export function answerWithPart(state: State, { round }: Leadership, progress: PullProgress, fetch: Fetch): boolean {
  const sending = transferFor(state, progress, fetch);
  const heldParts = heldPartsOf(fetch, sending);
  if (heldParts > sending.heldParts) {
    sending.heldParts = heldParts;
    sending.sentInRound = null;
    progress.advancedAt = state.now;
  }
  if (sending.sentInRound !== null && !state.rules.isAnswerLost(fetch.round, sending.sentInRound)) return false;
  sending.sentInRound = round;
  sendPart(state, progress.member, sending.snapshot, sending.heldParts);
  return true;
}

/**
 * The transfer in progress if it can continue, otherwise a new one of the current state. If the entries after a snapshot
 * are compacted too, no fetch acknowledges it: only the follower's commit index shows that its transfer is over.
 */
function transferFor(state: State, progress: PullProgress, fetch: Fetch): SnapshotSending {
  const { sending } = progress;
  if (sending.mode === "snapshot" && fetch.commit >= sending.snapshot.index) {
    emit(state, { type: "snapshotSent", to: progress.member, index: sending.snapshot.index });
  } else if (sending.mode === "snapshot" && !isStalled(state, progress)) {
    if (!state.rules.hasLostParts(heldPartsOf(fetch, sending), sending.heldParts)) return sending;
  }
  const snapshot = beginRecovery(state, progress);
  progress.sending = { mode: "snapshot", snapshot, heldParts: 0, sentInRound: null };
  progress.inFlight = null;
  return progress.sending;
}

function heldPartsOf(fetch: Fetch, { snapshot }: SnapshotSending): number {
  return fetch.snapshotIndex === snapshot.index ? fetch.heldParts : 0;
}

/** The fields of a fetch that request the next part. Parts from the leader of another term do not count. */
export function wantedPart({ incoming, rules, term }: State): Pick<Fetch, "snapshotIndex" | "heldParts"> {
  if (incoming === null || !rules.isSameSnapshot(incoming, term, incoming.index)) return noPart;
  return { snapshotIndex: incoming.index, heldParts: incoming.heldParts };
}

const noPart = { snapshotIndex: 0, heldParts: 0 };
