/** Converts the reports of a learner's Raft to the parts of a film that our boards fill too: logs and votes. */

import type { Flight, NodeEvent, ReportEvent } from "../../../sim/nodes/nodes.ts";
import type { FilmPart } from "./film.ts";
import { LogRecorder } from "./log-recorder.ts";

/** The changes of each node's log. A node's log is empty from its start until it reports it. */
export function reportedLogs(nodes: readonly string[], events: readonly NodeEvent[]): FilmPart["logs"] {
  const logs = new Map(nodes.map((node) => [node, new ReportedLog()]));
  for (const event of events) {
    if (event.kind === "starts") logs.get(event.node)?.restart(event.atUs);
    if (event.kind === "report") logs.get(event.node)?.add(event);
  }
  return [...logs.values()].map(({ recorder }) => recorder.rows.take());
}

class ReportedLog {
  readonly recorder = new LogRecorder();
  /** The term of each entry, from index 1. */
  readonly #terms: number[] = [];
  #commitIndex = 0;

  restart(atUs: number): void {
    this.#commitIndex = 0;
    this.#replace(1, [], atUs);
  }

  add({ report, atUs }: ReportEvent): void {
    if (report.type === "raft_commit") {
      this.#commitIndex = report.index;
      this.#record(atUs);
    }
    // A log with a gap cannot be drawn. The verdict names it.
    if (report.type === "raft_log" && report.from <= this.#terms.length + 1)
      this.#replace(report.from, report.entries, atUs);
  }

  #replace(from: number, entries: readonly { readonly term: number }[], atUs: number): void {
    this.#terms.length = from - 1;
    this.recorder.truncate(from - 1, this.#terms.at(-1) ?? 0, atUs);
    for (const { term } of entries) this.#terms.push(term);
    this.#record(atUs);
  }

  #record(atUs: number): void {
    const terms = this.#terms;
    const end = { lastIndex: terms.length, lastTerm: terms.at(-1) ?? 0, commitIndex: this.#commitIndex };
    this.recorder.read({ ...end, snapshotIndex: 0, termAt: (index) => terms[index - 1] ?? null }, atUs);
  }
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
