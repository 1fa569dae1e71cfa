/** Checks a Raft by its interface alone: its leaders, and what the service on top of it receives. */

import { keyOf } from "../../../device/node/exact-json.ts";
import type { RaftReport } from "../../../device/node/raft-reports.ts";
import type { NodeEvent, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { commandText } from "./commands.ts";
import { rules } from "./rules.ts";
import type { Earliest, RaftViolation } from "./violation.ts";

type ReportOf<Type extends RaftReport["type"]> = Extract<RaftReport, { readonly type: Type }>;

/** Whether Adrift's service has run on top of the Raft; and if so, whether the reports of votes, logs and candidates are guesses. */
export function serviceIn(events: readonly NodeEvent[]): { readonly guesses: boolean } | null {
  for (const event of events)
    if (event.kind === "report" && event.report.type === "raft_service")
      return { guesses: event.report.guesses === true };
  return null;
}

/** Follows the reports that rest on no field of the Raft. */
export class Applied {
  /** By term. */
  readonly leaders = new Map<number, ReportEvent>();
  /** The first report of each index. */
  readonly entries = new Map<number, ReportEvent & { readonly report: ReportOf<"raft_apply"> }>();
  readonly #earliest: Earliest;
  /** By node: the report of how far its service is, and its last term since it started. */
  readonly #positions = new Map<string, { readonly event: ReportEvent; readonly index: number }>();
  readonly #terms = new Map<string, number>();

  constructor(earliest: Earliest) {
    this.#earliest = earliest;
  }

  /** Takes each event of the run. */
  add(event: NodeEvent): void {
    if (event.kind === "starts") this.#terms.delete(event.node);
    if (event.kind !== "report") return;
    const { node, report } = event;
    if (report.type === "raft_role") this.#addRole(event, report);
    if (report.type === "raft_apply") this.#addEntry(event, report);
    if (report.type === "raft_apply" || report.type === "raft_service")
      this.#positions.set(node, { event, index: report.index });
  }

  #addRole(event: ReportEvent, { role, term }: ReportOf<"raft_role">): void {
    const { node } = event;
    const before = this.#terms.get(node) ?? 0;
    this.#terms.set(node, term);
    if (term < before) {
      const problem = `${node} goes back from term ${before} to term ${term}.`;
      this.#note("terms never fall", problem, rules.laterTerm, event);
    }
    if (role !== "leader") return;
    const first = this.leaders.get(term) ?? event;
    this.leaders.set(term, first);
    if (first.node === node) return;
    const problem = `${first.node} and ${node} both lead term ${term}.`;
    this.#note("election safety", problem, `${rules.countVotes} ${rules.oneVote}`, event, first);
  }

  #addEntry(event: ReportEvent, report: ReportOf<"raft_apply">): void {
    const { node } = event;
    const { index, command } = report;
    const position = this.#positions.get(node);
    const due = (position?.index ?? 0) + 1;
    if (index !== due) {
      const problem = `${node} applies entry ${index}, but its service needs entry ${due} next.`;
      this.#note("entries are applied in order, once each", problem, rules.apply, event, position?.event);
      return;
    }
    const first = this.entries.get(index) ?? { ...event, report };
    this.entries.set(index, first);
    if (keyOf(first.report.command) === keyOf(command)) return;
    const problem = `${node} applies "${commandText(command)}" as entry ${index}, but ${first.node} has applied "${commandText(first.report.command)}" there.`;
    this.#note("state machine safety", problem, rules.sameEntries, event, first);
  }

  #note(property: RaftViolation["property"], problem: string, rule: string, event: ReportEvent, earlier?: ReportEvent) {
    const nodes = [...new Set([event.node, earlier?.node ?? event.node])];
    const reports = earlier === undefined ? [event] : [earlier, event];
    this.#earliest.note(event.atUs, () => ({ property, nodes, problem, rule, reports }));
  }
}
