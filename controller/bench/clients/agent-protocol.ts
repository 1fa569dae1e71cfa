/** What the controller and the agent that runs a board's clients send each other. */

import type { HistoryEvent } from "../../../sim/cluster/history.ts";
import type { BoardAddress, ExperimentWorkload } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { CommonSetup } from "../agents/payloads.ts";
import type { ClientIdentity, ClientNote } from "./create-client.ts";

/** The first line on the agent's standard input. */
export type ClientsSetup = CommonSetup & {
  readonly workload: ExperimentWorkload;
  readonly clients: readonly ClientIdentity[];
  /** The boards' ports for the workload's protocol; empty for an application. */
  readonly addresses: readonly BoardAddress[];
};

/** A call of a method of the client at this place in `clients`. */
export type ClientOrder = { readonly place: number } & (
  | { readonly method: "startWork" | "stopWork" | "hurry" | "removeData" }
  | { readonly method: "machineChanged"; readonly action: BenchAction }
);

/** The clients after the agent has carried out this many orders. */
export type ClientStates = {
  readonly orders: number;
  readonly clients: readonly { readonly answered: number; readonly isQuiet: boolean }[];
};

/** The records of an agent have ascending times. `states` come regularly, from when all its clients have connected. */
export type ClientRecord = { readonly atUs: number } & (
  | { readonly operation: Omit<HistoryEvent, "atUs"> }
  | { readonly note: ClientNote }
  | { readonly states: ClientStates }
);
