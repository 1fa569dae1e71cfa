/** What a learner's Raft can do wrong. */

import type { ReportEvent } from "../../../sim/nodes/nodes.ts";

/** The first five are those of Figure 3 of the Raft paper. */
export type RaftProperty =
  | "election safety"
  | "leader append-only"
  | "log matching"
  | "leader completeness"
  | "state machine safety"
  | "entries are applied in order, once each"
  | "one vote in a term"
  | "terms never fall"
  | "a node is in the latest term that it has seen"
  | "a leader has the votes of a majority"
  | "votes are for logs that are up to date"
  | "a committed entry is on a majority"
  | "a committed entry is never removed"
  | "a follower keeps the entries of its leader"
  | "only entries of the leader's term are committed by counting"
  | "the term survives a crash"
  | "the vote survives a crash"
  | "the log survives a crash"
  | "the committed log explains the answers"
  | "a refused request is never committed"
  | "a request takes effect once, and keeps its first answer"
  | "a snapshot ends with an entry of the log"
  | "a follower catches up in few round trips"
  | "the saved state stays small"
  | "every node reports"
  | "a leader is elected"
  | "a leader stays"
  | "clients are answered"
  | "all nodes catch up";

/** A broken property. Plain JSON. */
export type RaftViolation = {
  readonly property: RaftProperty;
  /** When it became visible, since the start of the nodes. */
  readonly atUs: number;
  /** The first one is the node that showed it. */
  readonly nodes: readonly string[];
  /** What happened, in whole sentences. */
  readonly problem: string;
  /** The rule of Figure 2 that was probably broken, in whole sentences. */
  readonly rule: string;
  /** The reports that show it. */
  readonly reports: readonly ReportEvent[];
  /** For a lack of progress: the nodes that should have made it. */
  readonly stuck?: readonly string[];
  /** The common mistake that the run shows, if any. `problem` then begins with it. */
  readonly cause?: "a candidate does not yield to the leader of its term";
};

/** Keeps the earliest violation, since later ones often follow from it. At the same time, the first one noted wins. */
export class Earliest {
  violation: RaftViolation | null = null;

  /** `describe` is called only if the violation is the earliest so far. */
  note(atUs: number, describe: () => Omit<RaftViolation, "atUs">): void {
    if (this.violation === null || atUs < this.violation.atUs) this.violation = { ...describe(), atUs };
  }
}
