/** What the end of a run uses and finds. `final-requests.ts` ends those of built-in workloads, and `recovery/` those of model files. */

import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { Call } from "../../check/workloads/calls.ts";
import type { EndDemands, Requests, ServedKind } from "../plan/workloads/workload.ts";
import type { Clients } from "./clients.ts";

/** What the final requests use. */
export type FinalParts = {
  readonly world: Pick<NodeWorld, "queue" | "nowUs">;
  readonly clients: Clients;
  readonly requests: Requests;
  /** All calls before the final ones. */
  readonly calls: readonly Call[];
  readonly patienceUs: number;
  newClient(): string;
  /** Missing unless the nodes are on boards. */
  readonly boards?: BoardConditions | undefined;
};

/** What can delay the answers of nodes on boards. */
export type BoardConditions = {
  /** When the last fault ended. A person may pull a cable at any time. */
  quietSinceUs(): number;
  /** The time that stalls of the machine have taken since this one. */
  stalledUs(sinceUs: number): number;
  /** Whether a server refuses to run with its damaged files, as it may. */
  hasResigned(node: string): boolean;
  /** Whether a fault has damaged its files, so that it may also keep running and refuse all requests. */
  isDamaged(node: string): boolean;
};

/** How the nodes answered after the last fault. */
export type Recovery = {
  /** `every key` is read from at least one node, `every node` must show its state, and a `probe` reads no data. */
  readonly reads: "every key" | "every node" | "probe";
  /** The nodes that answered all final requests. */
  readonly answering: readonly string[];
  /** The nodes whose answers the verdict needs, and lacks after the wait from `fromUs` to `toUs`. */
  readonly lacking: readonly string[];
  readonly fromUs: number;
  readonly toUs: number;
  /** Set if the quiet time before the final requests was extended by all stalls of the machine. */
  readonly hasSettled?: true;
  /** Set for a model file, which has rules of its own. `lacking` is then empty. */
  readonly ofModel?: ModelRecovery;
};

/** What the end of a run with a model file has found. Durations do not count stalls of the machine. */
export type ModelRecovery = {
  readonly demands: EndDemands;
  /** The nodes with clients. */
  readonly nodes: readonly string[];
  /** The time from the last fault or write until the final reads were right; `null` if they never were, or there were none. */
  readonly agreedUs: number | null;
  /** The time from the last fault until each kind of request had worked again; `null` if that was not shown. */
  readonly servedUs: number | null;
  /** How many answers to final reads are in the history. */
  readonly answers: number;
  /** Whether the final reads were still not right at the limit. */
  readonly isOverdue: boolean;
  readonly unanswered: UnansweredReads | null;
  readonly outages: readonly Outage[];
  /** The kinds of which the generator has made no further request. */
  readonly untried: readonly string[];
};

/** The final reads that too few nodes have answered. */
export type UnansweredReads = {
  readonly count: number;
  /** For one of them: how many nodes had to answer it, and the last call of each that did not. */
  readonly needed: number;
  readonly failures: readonly Call[];
  /** Whether any request of that one's kind has succeeded in this run. */
  readonly hasKindWorked: boolean;
};

/** A kind of request that has not come back within the limit. */
export type Outage = ServedKind & {
  /** The nodes at which it works again. */
  readonly serving: readonly string[];
  /** Set if the generator has stopped making it before the limit. The nodes may have recovered since their failures. */
  readonly isTooRare?: true;
  /** The last call of each node at which it has only failed. Any other node was not asked often enough to show anything. */
  readonly failures: readonly Call[];
};
