/** The leader's side of pull: parks each follower's fetch, counts it as an acknowledgement, and answers it. */

import { onAcknowledged, recordMatch } from "../commitment.ts";
import { sizeOf } from "../log.ts";
import { onRoundAnswered } from "../reads.ts";
import { emit, type Leadership, type State, send } from "../state.ts";
import type { Entry, Fetch } from "../types.ts";
import { beginDueRound } from "./heartbeat.ts";
import type { PullProgress } from "./progress.ts";
import { answerWithPart } from "./snapshots.ts";

const noEntries: readonly Entry[] = [];

/** Handles a fetch: it confirms a round (§6.4), acknowledges the entries before it, and waits for the next drain. */
export function onFetch(state: State, leadership: Leadership<PullProgress>, fetch: Fetch): void {
  const { rules } = state;
  const progress = leadership.progress.get(fetch.from);
  if (progress === undefined) return;
  if (rules.isSignOfLife(fetch.round, progress.answeredRound)) progress.lastContactAt = state.now;
  onRoundAnswered(state, leadership, progress, fetch.round);
  // A fetch from before the match index is late, or its sender has lost entries. It detects the latter in the reply.
  if (fetch.prevIndex < progress.matchIndex) reply(state, leadership, progress, fetch, noEntries);
  else progress.parked = fetch;
  if (fetch.isFlushing || !rules.isAcknowledgement(isConsistent(state, fetch))) return;
  acknowledge(state, progress, fetch);
  onAcknowledged(state, leadership, progress);
}

function acknowledge(state: State, progress: PullProgress, { prevIndex }: Fetch): void {
  if (recordMatch(state, progress, prevIndex)) progress.advancedAt = state.now;
  const { sending, inFlight } = progress;
  if (inFlight !== null && prevIndex > inFlight.prevIndex) progress.inFlight = null;
  if (sending.mode === "snapshot" && prevIndex >= sending.snapshot.index) {
    emit(state, { type: "snapshotSent", to: progress.member, index: sending.snapshot.index });
  }
  if (sending.mode !== "replicate") progress.sending = { mode: "replicate" };
}

/** Answers the parked fetches for which there is news: entries, a commit index or a round. */
export function answerFetches(state: State, leadership: Leadership<PullProgress>): void {
  beginDueRound(state, leadership);
  for (const progress of leadership.progress.values()) {
    if (progress.parked !== null && answer(state, leadership, progress, progress.parked)) progress.parked = null;
  }
}

/** Returns `false` if the fetch must wait. */
function answer(state: State, leadership: Leadership, progress: PullProgress, fetch: Fetch): boolean {
  const { log, rules } = state;
  const hasNewRound = fetch.round < leadership.round;
  if (fetch.isFlushing || rules.needsSnapshot(fetch, log.baseIndex, log.knownTermAt(log.baseIndex))) {
    // A part carries no round, so a reply precedes it.
    if (hasNewRound) reply(state, leadership, progress, fetch, noEntries);
    const hasSentPart = !fetch.isFlushing && answerWithPart(state, leadership, progress, fetch);
    return hasNewRound || hasSentPart;
  }
  if (!isConsistent(state, fetch)) {
    replyDiverged(state, leadership, fetch);
    return true;
  }
  const entries = takeEntries(state, leadership, progress, fetch);
  const hasNewCommit = rules.isCommitNews(state.commitIndex, progress.matchIndex, fetch.commit);
  if (entries.length === 0 && !hasNewRound && !hasNewCommit) return false;
  reply(state, leadership, progress, fetch, entries);
  return true;
}

/** The entries for a fetch, which then count as sent; none if an earlier answer with them may still arrive. */
function takeEntries(state: State, { round }: Leadership, progress: PullProgress, fetch: Fetch): readonly Entry[] {
  const { log, options, rules } = state;
  const { prevIndex } = fetch;
  const { inFlight } = progress;
  if (prevIndex >= log.lastIndex) return noEntries;
  if (inFlight?.prevIndex === prevIndex && !rules.isAnswerLost(fetch.round, inFlight.sentInRound)) return noEntries;
  const entries = log.slice(prevIndex + 1, options.appendEntriesMax, options.appendBytesMax);
  progress.inFlight = { prevIndex, bytes: entries.reduce((sum, entry) => sum + sizeOf(entry), 0), sentInRound: round };
  return entries;
}

function isConsistent({ log, rules }: State, { prevIndex, prevTerm }: Fetch): boolean {
  return rules.isConsistent(log.termAt(prevIndex), prevTerm);
}

function reply(
  state: State,
  { round }: Leadership,
  { matchIndex: match }: PullProgress,
  { from: to, prevIndex, prevTerm }: Fetch,
  entries: readonly Entry[],
): void {
  const { id: from, term, commitIndex: commit } = state;
  send(state, { type: "fetchReply", from, to, term, prevIndex, prevTerm, entries, commit, match, round });
}

/** Names the last entry that the follower may share: its log has no term above `prevTerm` up to `prevIndex`. */
function replyDiverged(state: State, { round }: Leadership, { from: to, prevIndex, prevTerm }: Fetch): void {
  const { id: from, term, commitIndex: commit, log } = state;
  const endIndex = log.lastIndexWithTermAtMost(Math.max(prevIndex, log.baseIndex), prevTerm);
  const divergingTerm = log.knownTermAt(endIndex);
  send(state, { type: "fetchDiverged", from, to, term, prevIndex, prevTerm, divergingTerm, endIndex, commit, round });
}
