/** Pull: followers fetch entries, and the leader answers, as in Kafka's KRaft (KIP-595). Compare `../push`. */

import { replicationOf } from "../messages.ts";
import { storePart } from "../snapshots.ts";
import type { Leadership, Replication, ReplicationMessage, State } from "../state.ts";
import type { Message, TimeUs } from "../types.ts";
import {
  createFetcher,
  type Fetcher,
  fetchIfDue,
  onAnnouncement,
  onFetchDiverged,
  onFetchReply,
  onRedirect,
  redirect,
  rejectStale,
} from "./following.ts";
import { leaderDeadline, sendRound } from "./heartbeat.ts";
import { answerFetches, onFetch } from "./leading.ts";
import { type PullProgress, track } from "./progress.ts";

/** Creates pull for one core, which starts at `now`. */
export function createPull(now: TimeUs): Replication<PullProgress> {
  const fetcher = createFetcher(now);
  return {
    track: (_state, progress) => track(progress),
    admits,
    step: (state, leadership, message) => step(state, leadership, fetcher, message),
    rejectStale,
    lead: answerFetches,
    sendRound,
    leaderDeadline,
    unacknowledged: ({ inFlight }) => ({ messages: Number(inFlight !== null), bytes: inFlight?.bytes ?? 0 }),
    follow: (state) => fetchIfDue(state, fetcher),
    followerDeadline: () => fetcher.repeatAt,
  };
}

/** A fetch never raises a term: a removed board that asks around would otherwise depose the leader (§4.2.3). */
function admits({ rules, term }: State, message: Message): boolean {
  return message.type === "fetch" ? !rules.isLaterTerm(message.term, term) : replicationOf(message) !== "push";
}

function step(
  state: State,
  leadership: Leadership<PullProgress> | null,
  fetcher: Fetcher,
  message: ReplicationMessage,
): void {
  if (message.type === "announce") onAnnouncement(state, fetcher, message);
  else if (message.type === "fetchReply") onFetchReply(state, fetcher, message);
  else if (message.type === "fetchDiverged") onFetchDiverged(state, fetcher, message);
  else if (message.type === "snapshot") storePart(state, message);
  else if (message.type === "redirect") onRedirect(state, fetcher, message);
  else if (message.type === "fetch" && leadership !== null) onFetch(state, leadership, message);
  else if (state.leader !== null) redirect(state, message.from);
}
