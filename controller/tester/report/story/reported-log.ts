/** Follows the log of a learner's node through its reports. */

import { committedBy, type ReportedEntry } from "../../../../device/node/raft-reports.ts";
import type { NodeEvent } from "../../../../sim/nodes/nodes.ts";

/** Empty from each start of the node until it reports its log. */
export class ReportedLog {
  /** The term of each entry, from index 1. */
  readonly terms: number[] = [];
  readonly commands: ReportedEntry["command"][] = [];
  commitIndex = 0;

  /** Takes an event of this node. Returns how many of the entries before it are kept. */
  add(event: NodeEvent): number {
    const { terms, commands } = this;
    if (event.kind === "starts") {
      terms.length = 0;
      commands.length = 0;
      this.commitIndex = 0;
    }
    if (event.kind !== "report") return terms.length;
    const { report } = event;
    if (report.type === "raft_commit") this.commitIndex = report.index;
    else this.commitIndex = Math.max(this.commitIndex, committedBy(report));
    // A log with a gap cannot be shown. The verdict names it.
    if (report.type !== "raft_log" || report.from > terms.length + 1) return terms.length;
    terms.length = report.from - 1;
    commands.length = terms.length;
    for (const { term, command } of report.entries) {
      terms.push(term);
      commands.push(command);
    }
    return report.from - 1;
  }
}
