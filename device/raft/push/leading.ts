/** The leader's side of push: sends entries and tracks each follower's match index (§3.5). */

import { onAcknowledged, recordMatch } from "../commitment.ts";
import { sizeOf } from "../log.ts";
import { nextRetryTimeoutUs } from "../options.ts";
import { isStalled } from "../progress.ts";
import { onRoundAnswered } from "../reads.ts";
import { emit, type Leadership, type State, send } from "../state.ts";
import type { AppendAccepted, AppendRejected, HeartbeatReply, LogIndex } from "../types.ts";
import { beginProbe, beginReplicate, type PushProgress, type Replicating, releaseAcknowledged } from "./progress.ts";
import { beginSnapshot, resendPartsIfOverdue } from "./snapshots.ts";
import { batchDueAt } from "./thrift.ts";

/** Sends every follower the entries that its limits allow. */
export function replicate(state: State, leadership: Leadership<PushProgress>): void {
  for (const progress of leadership.progress.values()) {
    if (batchDueAt(state, progress) === null) sendEntries(state, progress);
  }
}

function sendEntries(state: State, progress: PushProgress): void {
  const { log, options } = state;
  while (progress.nextIndex <= log.lastIndex || progress.sending.mode === "probe") {
    const { sending } = progress;
    if (sending.mode === "snapshot") return;
    if (sending.mode === "probe" && sending.askedAt !== null) return;
    if (sending.mode === "replicate" && isFull(state, progress, sending)) return;
    const prevIndex = progress.nextIndex - 1;
    const prevTerm = log.termAt(prevIndex);
    if (prevTerm === null) {
      beginSnapshot(state, progress);
      return;
    }
    const entries = log.slice(progress.nextIndex, options.appendEntriesMax, options.appendBytesMax);
    send(state, {
      type: "append",
      from: state.id,
      to: progress.member,
      term: state.term,
      prevIndex,
      prevTerm,
      entries,
      commit: state.commitIndex,
    });
    progress.lastSentAt = state.now;
    progress.lastAppendAt = state.now;
    if (sending.mode === "probe") {
      sending.askedAt = state.now;
    } else {
      const bytes = entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
      sending.inFlight.push({ lastIndex: prevIndex + entries.length, bytes, sentAt: state.now });
      sending.bytesInFlight += bytes;
      progress.nextIndex += entries.length;
    }
  }
}

/**
 * Whether a follower's limits for unacknowledged appends are reached. A follower behind the commit index may have twice
 * the bytes in flight: at the same rate as the others, it would not catch up while clients write at full speed.
 */
function isFull({ commitIndex, options }: State, { matchIndex }: PushProgress, sending: Replicating): boolean {
  const bytesMax = matchIndex < commitIndex ? 2 * options.inFlightBytesMax : options.inFlightBytesMax;
  return sending.inFlight.length >= options.inFlightAppendsMax || sending.bytesInFlight >= bytesMax;
}

/** Handles an acknowledgement: updates the match index and advances the commit index. */
export function onAppendAccepted(
  state: State,
  leadership: Leadership<PushProgress>,
  progress: PushProgress,
  message: AppendAccepted,
): void {
  updateRetryTimeout(state, progress, message.matchIndex);
  const hasAdvanced = recordMatch(state, progress, message.matchIndex);
  releaseAcknowledged(progress);
  const { sending } = progress;
  if (sending.mode === "probe") {
    beginReplicate(progress);
  } else if (sending.mode === "snapshot" && progress.matchIndex >= sending.snapshot.index) {
    emit(state, { type: "snapshotSent", to: progress.member, index: sending.snapshot.index });
    beginReplicate(progress);
  } else if (sending.mode === "snapshot" && progress.matchIndex >= state.log.baseIndex) {
    // The follower no longer needs the snapshot.
    beginReplicate(progress);
  }
  // Nothing revives a stalled snapshot transfer, because the host has discarded its state: it must restart.
  const mustRestart = progress.sending.mode === "snapshot" && isStalled(state, progress);
  if (hasAdvanced && !mustRestart) progress.advancedAt = state.now;
  onAcknowledged(state, leadership, progress);
}

/**
 * Handles a rejection: the logs differ at `prevIndex`. The leader skips its own entries of terms later than the
 * follower's term there. If it has no entry of that term, it skips the follower's entries of that term too (§3.5, end).
 */
export function onAppendRejected(state: State, progress: PushProgress, message: AppendRejected): void {
  const { sending } = progress;
  if (sending.mode === "snapshot") return;
  const isStale =
    sending.mode === "probe" ? message.prevIndex !== progress.nextIndex - 1 : message.prevIndex <= progress.matchIndex;
  // A log that ends below its match index means a late message or lost entries. The next heartbeat detects the latter.
  if (isStale || message.lastIndex < progress.matchIndex) return;
  const candidate = state.log.lastIndexWithTermAtMost(
    Math.min(message.prevIndex - 1, message.lastIndex),
    message.conflictTerm,
  );
  const isShared = state.log.termAt(candidate) === message.conflictTerm;
  const agreesAtMost = isShared ? candidate : Math.min(candidate, message.conflictIndex - 1);
  beginProbe(progress, Math.max(1, agreesAtMost + 1));
}

/** Handles a heartbeat reply: confirms reads (§6.4) and resends what was lost. */
export function onHeartbeatReply(
  state: State,
  leadership: Leadership<PushProgress>,
  progress: PushProgress,
  message: HeartbeatReply,
): void {
  onRoundAnswered(state, leadership, progress, message.round);
  resendIfLost(state, progress);
}

/** Measures the follower's response time by the oldest append in flight. */
function updateRetryTimeout({ now, options }: State, progress: PushProgress, matchIndex: LogIndex): void {
  const oldest = progress.sending.mode === "replicate" ? progress.sending.inFlight[0] : undefined;
  if (oldest === undefined || oldest.lastIndex > matchIndex) return;
  progress.retryTimeoutUs = Math.min(2 * (now - oldest.sentAt), options.electionTimeoutMaxUs);
}

/** Probes again if an acknowledgement is overdue although the follower answers heartbeats. */
function resendIfLost(state: State, progress: PushProgress): void {
  const { sending } = progress;
  if (sending.mode === "snapshot") {
    resendPartsIfOverdue(state, progress, sending);
    return;
  }
  const sentAt = sending.mode === "probe" ? sending.askedAt : (sending.inFlight[0]?.sentAt ?? null);
  if (sentAt === null || state.now < sentAt + Math.max(progress.retryTimeoutUs, state.options.heartbeatUs)) return;
  // The response time is unknown without a reply, so the leader waits twice as long each time. But a new leader cannot
  // commit before the first acknowledgements, so it does not back off before them, unless the follower seems to hang.
  const isUrgent = progress.matchIndex === 0 && !isStalled(state, progress);
  if (!isUrgent) progress.retryTimeoutUs = nextRetryTimeoutUs(state.options, progress.retryTimeoutUs);
  beginProbe(progress, sending.mode === "probe" ? progress.nextIndex : progress.matchIndex + 1);
}
