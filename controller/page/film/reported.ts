/** Converts the reports of a learner's Raft to the parts of a film that our boards fill too: logs and votes. */

import type { Flight, NodeEvent } from "../../../sim/nodes/nodes.ts";
import { ReportedLog } from "../../analysis/reported-log.ts";
import type { FilmPart } from "./film.ts";
import { LogRecorder } from "./log-recorder.ts";

/** The changes of each node's log. */
export function reportedLogs(nodes: readonly string[], events: readonly NodeEvent[]): FilmPart["logs"] {
  return nodes.map((node) => {
    const [log, recorder] = [new ReportedLog(), new LogRecorder()];
    const termAt = (index: number) => log.terms[index - 1] ?? null;
    for (const event of events) {
      if (!("node" in event) || event.node !== node) continue;
      const kept = log.add(event);
      const { terms, commitIndex } = log;
      recorder.truncate(kept, termAt(kept) ?? 0, event.atUs);
      recorder.read(
        { lastIndex: terms.length, lastTerm: terms.at(-1) ?? 0, commitIndex, snapshotIndex: 0, termAt },
        event.atUs,
      );
    }
    return recorder.rows.take();
  });
}

/** A message that asks for a vote, or grants one. */
export type VoteMessage = { readonly term: number; readonly isGranted: boolean };

/** In real time, the lines of one turn arrive within this time. */
const turnUs = 2_000;

/**
 * Finds the messages of elections, whatever their format. In the turn in which a node votes, its first message to the
 * candidate is the vote, and a candidate's first message to each node is its request.
 */
export function voteMessages(events: readonly NodeEvent[]): ReadonlyMap<Flight, VoteMessage> {
  const found = new Map<Flight, VoteMessage>();
  const latest = new Map<
    string,
    { readonly atUs: number; readonly term: number; readonly for: string; readonly sentTo: Set<string> }
  >();
  for (const event of events) {
    if (event.kind === "report" && event.report.type === "raft_vote") {
      latest.set(event.node, { ...event.report, atUs: event.atUs, sentTo: new Set() });
    }
    if (event.kind !== "message") continue;
    const [vote, { dest }] = [latest.get(event.by), event.message];
    if (vote === undefined || event.atUs - vote.atUs > turnUs || vote.sentTo.has(dest)) continue;
    vote.sentTo.add(dest);
    if (vote.for === dest || vote.for === event.by) found.set(event, { term: vote.term, isGranted: vote.for === dest });
  }
  return found;
}
