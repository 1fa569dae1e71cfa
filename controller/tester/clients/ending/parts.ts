/** What the end of a run uses and finds. */

import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { Requests } from "../../plan/workloads/workload.ts";
import type { Clients } from "../clients.ts";
import type { Records } from "../unanswered.ts";

export type EndingParts = {
  readonly world: Pick<NodeWorld, "queue" | "nowUs">;
  readonly clients: Pick<Clients, "ask">;
  readonly requests: Requests;
  /** The history, to which the ending adds its calls. */
  readonly calls: Call[];
  readonly patienceUs: number;
  readonly newClient: () => string;
  /** The number of the client that had this name in the load. */
  readonly indexOf: (client: string) => number | undefined;
  readonly records: () => Records;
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
  /** Set for a model file. `lacking` is then empty. */
  readonly ofModel?: ModelRecovery;
};

/** What the end of a run with a model file has found. Durations do not count stalls of the machine. */
export type ModelRecovery = {
  /** The nodes with clients. */
  readonly nodes: readonly string[];
  /** The time from the last fault or write until the final reads were right; `null` if they never were, or there were none. */
  readonly agreedUs: number | null;
  /** The time from the last fault until the probes had ended at each node; `null` if there was no fault, or they did not. */
  readonly servedUs: number | null;
  /** Whether the generator has made requests after the last fault. */
  readonly hasProbed: boolean;
  /** How many answers to final reads are in the history. */
  readonly answers: number;
  /** Whether the final reads were still not right at the deadline. */
  readonly isOverdue: boolean;
  readonly outage: Outage | null;
};

/** A request that was not served by the deadline. */
export type Outage = {
  /** `errors`: these are one node's failures after the deadline. `refusals`: these are the last answers of all nodes. */
  readonly kind: "errors" | "refusals";
  readonly calls: readonly Call[];
  /** Set if the nodes need not have recovered, or the answers are no refusals. Then only the final reads are missing. */
  readonly isExcused?: true;
};
