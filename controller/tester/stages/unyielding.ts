/** Explains a lack of progress by a candidate that does not yield to the leader of its term (§5.2). Decides no verdict. */

import type { RaftRole } from "../../../device/node/raft-reports.ts";
import type { Flight, NodeEvent, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { capitalized, count, seconds } from "../../base/words.ts";
import { slackOf } from "../../check/raft/boots.ts";
import { rules } from "../../check/raft/rules.ts";
import type { RaftViolation } from "../../check/raft/violation.ts";

/** The time for which a node has reported one role and term. `toUs` is `Infinity` while it lasts. */
type Span = {
  readonly event: ReportEvent;
  readonly role: RaftRole;
  readonly term: number;
  toUs: number;
  /** The node's next span; `null` for its last one before a crash or the end. */
  next: Span | null;
};

/** A candidacy that has outlasted messages from the leader of its term. It lasts until now, or has ended in the next election. */
type Rivalry = {
  readonly candidate: Span;
  readonly leader: Span;
  readonly ignored: readonly Flight[];
  readonly isLasting: boolean;
};

const cause = "a candidate does not yield to the leader of its term";
/** A node may take this long to react to a message, and to report its role. */
const reactionUs = slackOf(true).reportUs;
/** If the mistake keeps leaders from staying, it ends nearly all of their terms. Otherwise it is a coincidence. */
const lostLeaders = { countMin: 3, shareMin: 3 / 4 };

/**
 * Returns the violation with its cause, or unchanged if the run does not show this one.
 *
 * @param sinceUs No fault has disturbed the violation's nodes since then.
 */
export function withUnyieldingCandidate(
  violation: RaftViolation,
  events: readonly NodeEvent[],
  sinceUs: number,
): RaftViolation {
  const { property, nodes, stuck, atUs } = violation;
  if (stuck === undefined) return violation;
  const allSpans = spansOf(events);
  const flights = messagesOfLeaders(events, allSpans);
  const spans = allSpans.filter(({ event, toUs }) => nodes.includes(event.node) && toUs > sinceUs);
  const leaders = spans.filter(({ role }) => role === "leader");
  const rivalries = leaders.flatMap((leader) =>
    spans.flatMap((span) =>
      span.role === "candidate" && span.term === leader.term ? (rivalryOf(span, leader, flights, atUs) ?? []) : [],
    ),
  );

  const nodeCount = new Set(allSpans.map(({ event }) => event.node)).size;
  // A rivalry that has only just begun cannot have caused the wait.
  const lasting = rivalries.filter(({ isLasting, leader }) => isLasting && leader.event.atUs < (sinceUs + atUs) / 2);
  const blocksCommits = property === "clients are answered" && 2 * (nodes.length - lasting.length) <= nodeCount;
  const blocking = lasting.find(({ candidate }) => blocksCommits || stuck.includes(candidate.event.node));
  if (blocking !== undefined) return explained(violation, blocking, "");

  const deposing = rivalries.filter(({ isLasting }) => !isLasting);
  const deposed = new Set(deposing.map(({ leader }) => leader)).size;
  const last = deposing.at(-1);
  if (last === undefined || deposed < Math.max(lostLeaders.countMin, lostLeaders.shareMin * leaders.length))
    return violation;
  return explained(violation, last, ` Candidates deposed ${deposed} of the last ${leaders.length} leaders.`);
}

function explained(
  violation: RaftViolation,
  { candidate, leader, ignored, isLasting }: Rivalry,
  tally: string,
): RaftViolation {
  const { node } = candidate.event;
  const [first] = ignored;
  const sequel = isLasting ? "" : ", and began the next election";
  const facts =
    `by its reports, ${node} stayed a candidate after ${leader.event.node} had won term ${leader.term}${sequel}. ` +
    `It received ${count(ignored.length, "message")} from that leader, first "${first?.message.body.type}" at ${seconds(first?.arrivedUs ?? 0)}.`;
  return {
    ...violation,
    cause,
    nodes: [node, ...violation.nodes.filter((other) => other !== node)],
    stuck: [node],
    problem: `${capitalized(cause)}: ${facts}${tally} ${violation.problem}`,
    // A node that lacks entries may have a second mistake.
    rule: violation.property === "a leader stays" ? rules.yield : `${rules.yield} ${violation.rule}`,
    reports: [candidate.event, leader.event],
  };
}

/** `null` if the candidate has yielded, or has had no reason to. */
function rivalryOf(candidate: Span, leader: Span, flights: readonly Flight[], endUs: number): Rivalry | null {
  const { event, toUs, next } = candidate;
  const ignored = flights.filter(({ by, atUs, arrivedUs, message }) => {
    const isOfLeader = by === leader.event.node && atUs >= leader.event.atUs && atUs < leader.toUs;
    const isInTime = arrivedUs !== null && arrivedUs > event.atUs && arrivedUs + reactionUs < Math.min(toUs, endUs);
    return isOfLeader && isInTime && message.dest === event.node;
  });
  const isLasting = toUs === Infinity && leader.toUs === Infinity;
  const persists = isLasting || next?.role === "candidate";
  return persists && ignored.length > 0 ? { candidate, leader, ignored, isLasting } : null;
}

/**
 * Programs name their messages freely, and a leader also refuses votes, which obliges no candidate to yield. So this leaves out
 * replies, and each type that a node has sent before it first led.
 */
function messagesOfLeaders(events: readonly NodeEvent[], spans: readonly Span[]): readonly Flight[] {
  const nodes = new Set(spans.map(({ event }) => event.node));
  const leaders = spans.filter(({ role }) => role === "leader");
  const firstLedUs = new Map(leaders.toReversed().map(({ event }) => [event.node, event.atUs]));
  const flights = events.filter(
    (event): event is Flight => event.kind === "message" && nodes.has(event.by) && nodes.has(event.message.dest),
  );
  const early = flights.filter(({ by, atUs }) => atUs + reactionUs < (firstLedUs.get(by) ?? Infinity));
  const commonTypes = new Set(early.map(({ message }) => message.body.type));
  return flights.filter(({ message: { body } }) => body.in_reply_to === undefined && !commonTypes.has(body.type));
}

/** In the order of their beginnings. */
function spansOf(events: readonly NodeEvent[]): readonly Span[] {
  const spans: Span[] = [];
  const latest = new Map<string, Span>();
  for (const event of events) {
    if (event.kind !== "dies" && event.kind !== "report") continue;
    const before = latest.get(event.node);
    if (event.kind !== "report") {
      if (before !== undefined) before.toUs = event.atUs;
      latest.delete(event.node);
      continue;
    }
    const { report } = event;
    if (report.type !== "raft_role" || (report.role === before?.role && report.term === before.term)) continue;
    const span = { event, role: report.role, term: report.term, toUs: Infinity, next: null };
    if (before !== undefined) Object.assign(before, { toUs: event.atUs, next: span });
    spans.push(span);
    latest.set(event.node, span);
  }
  return spans;
}
