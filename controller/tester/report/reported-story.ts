/** Describes the reports of a learner's Raft as sentences, in the words that `board-story.ts` has for our boards. */

import type { RaftReport } from "../../../device/node/raft-reports.ts";
import type { NodeEvent, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { type StoryLine, votesText } from "../../base/story-line.ts";
import type { RaftViolation } from "../../check/raft/violation.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";

type ReportOf<Type extends RaftReport["type"]> = Extract<RaftReport, { readonly type: Type }>;

/** What the story shows of a run of a learner's Raft. Times are those of the run. */
export type RaftStoryRun = {
  readonly nodes: readonly string[];
  readonly events: readonly NodeEvent[];
  readonly faults: readonly NodeFault[];
  readonly violation: RaftViolation | null;
};

/** An election that is won within this time gets a single sentence. */
const promptUs = 300_000;

/** Faults, elections, removed entries and the violation, in the order of time. A fault may outlast the run. */
export function reportedStoryOf(
  { nodes, events, faults, violation }: RaftStoryRun,
  endUs: number,
): readonly StoryLine[] {
  const narrator = new Narrator(nodes.length);
  for (const event of events) narrator.add(event);
  const lines = [...faultLines(faults, endUs), ...narrator.lines];
  if (violation !== null) {
    const { atUs, property, problem, nodes: involved, reports } = violation;
    // Without a report that shows it, as when no leader is elected, no single node is at fault.
    const subject = reports.length === 0 ? "The cluster" : involved[0];
    lines.push({ atUs, kind: "wrong", text: `${subject} breaks “${property}”. ${problem}` });
  }
  return lines.sort((one, other) => one.atUs - other.atUs);
}

/** The start of each fault, and its end unless the run ended first. */
export function faultLines(faults: readonly NodeFault[], endUs: number): readonly StoryLine[] {
  return faults.flatMap(({ text, endText, fromUs, toUs }): StoryLine[] => [
    { atUs: fromUs, kind: "fault", text },
    ...(toUs <= endUs ? [{ atUs: toUs, kind: "heal", text: endText } as const] : []),
  ]);
}

/** What a node has reported since it started. */
type Reported = {
  role: ReportOf<"raft_role">["role"];
  term: number;
  logLength: number;
  /** The line about its first election since it last followed or led; `null` if it is no candidate. */
  campaign: StoryLine | null;
};

class Narrator {
  readonly lines: StoryLine[] = [];
  readonly #size: number;
  readonly #nodes = new Map<string, Reported>();
  /** By term and candidate. */
  readonly #voters = new Map<string, Set<string>>();

  constructor(size: number) {
    this.#size = size;
  }

  add(event: NodeEvent): void {
    if (event.kind === "starts")
      this.#nodes.set(event.node, { role: "follower", term: 0, logLength: 0, campaign: null });
    if (event.kind === "leads") this.lines.push({ atUs: event.atUs, kind: "elected", text: `${event.node} leads.` });
    if (event.kind === "follows")
      this.lines.push({ atUs: event.atUs, kind: "board", text: `${event.node} no longer leads.` });
    if (event.kind !== "report") return;
    const { report, node, atUs } = event;
    const before = this.#nodes.get(node);
    if (before === undefined) return;
    if (report.type === "raft_vote") this.#votersFor(report.for, report.term).add(node);
    if (report.type === "raft_role") this.#changeRole(event, report, before);
    if (report.type !== "raft_log") return;
    const { from, entries } = report;
    const removed = from === before.logLength ? `entry ${from}` : `entries ${from} to ${before.logLength}`;
    if (from <= before.logLength)
      this.lines.push({ atUs, kind: "board", text: `${node} removes ${removed} from its log.` });
    before.logLength = from - 1 + entries.length;
  }

  #changeRole({ node, atUs }: ReportEvent, { role, term }: ReportOf<"raft_role">, before: Reported): void {
    if (role === before.role && term === before.term) return;
    if (role === "leader") {
      const { campaign } = before;
      if (campaign !== null && atUs - campaign.atUs <= promptUs) this.lines.splice(this.lines.lastIndexOf(campaign), 1);
      // A single node votes and wins in one step, and may report its role first.
      const granted = this.#size === 1 ? 1 : this.#votersFor(node, term).size;
      const votes = [{ granted, voters: this.#size }];
      // The votes of a Raft from MIT's course may be unknown.
      const text = `${node} ${granted === 0 ? "" : `gets ${votesText(votes)} and `}becomes the leader, in term ${term}.`;
      this.lines.push({ atUs, kind: "elected", text, votes });
    } else if (role === "follower" && before.role === "leader") {
      const why = term > before.term ? `learns of term ${term}, and ` : "";
      this.lines.push({ atUs, kind: "board", text: `${node} ${why}steps down.` });
    } else if (role === "candidate" && before.campaign === null) {
      before.campaign = { atUs, kind: "board", text: `${node} asks for votes in term ${term}.` };
      this.lines.push(before.campaign);
    }
    if (role !== "candidate") before.campaign = null;
    before.role = role;
    before.term = term;
  }

  #votersFor(candidate: string, term: number): Set<string> {
    const key = `${term} ${candidate}`;
    return this.#voters.getOrInsert(key, new Set());
  }
}
