/** Labs 19 and 23: the state of a node, as its reports give it. */

import {
  committedBy,
  type RaftReport,
  type RaftRole,
  type ReportedEntry,
} from "../../../../device/node/raft-reports.ts";

/** What a node has reported since its last start. */
export type Reported = {
  readonly role: RaftRole | null;
  readonly term: number;
  /** Its latest vote, which may be of an earlier term. */
  readonly vote: { readonly term: number; readonly for: string } | null;
  /** Includes the entries that a snapshot covers. */
  readonly log: readonly ReportedEntry[];
  readonly commitIndex: number;
  readonly snapshotIndex: number;
};

/** The state before the first report. */
export const unreported: Reported = { role: null, term: 0, vote: null, log: [], commitIndex: 0, snapshotIndex: 0 };

/** The state after one more report. */
export function withReport(state: Reported, report: RaftReport): Reported {
  const commitIndex = Math.max(state.commitIndex, committedBy(report));
  switch (report.type) {
    case "raft_role":
      return { ...state, role: report.role, term: report.term };
    case "raft_vote":
      return { ...state, vote: report };
    case "raft_log": {
      const log = [...state.log.slice(0, report.from - 1), ...report.entries];
      return { ...state, log, commitIndex, snapshotIndex: report.snapshot?.index ?? state.snapshotIndex };
    }
    case "raft_commit":
    case "raft_apply":
    case "raft_service":
      return { ...state, commitIndex };
    default:
      return report satisfies never;
  }
}
