/** What the coordinator of groups needs from its gateway. */

import type { Call, CallOutcome } from "../../../client/client.ts";
import { GroupsMachine } from "../../../machine/groups/index.ts";
import type { GatewayHost } from "../../gateway.ts";
import type { CoordinatorLimits } from "./limits.ts";
import type { CoordinatorRules } from "./rules.ts";

/** The coordinator's view of its board. `machine("groups")` must be a `GroupsMachine`. */
export type CoordinatorHost = Pick<GatewayHost, "machine" | "standing" | "createSecret" | "hasTime" | "warn"> & {
  /**
   * Passes a call to the gateway's `Client`. `done` must be called exactly once, and not before `submit` has returned.
   * Calls may overtake each other.
   */
  readonly submit: (call: Call, done: (outcome: CallOutcome, nowUs: number) => void, nowUs: number) => void;
  /** A topic in this board's machine `topics`. A topic that is created again has another id. */
  readonly topic: (name: string) => { readonly id: number; readonly partitionCount: number } | undefined;
  /** Raft's leader as the client of this connection must dial it; `null` if it is unknown. */
  readonly leader: (connection: number) => { readonly id: number; readonly host: string; readonly port: number } | null;
};

/** The sender of a request, and the way back to it. */
export type Caller<Response> = {
  readonly connection: number;
  /** The version of the request. */
  readonly version: number;
  /** From the request's header; empty for `null`. */
  readonly clientId: string;
  /** The client's IP address. */
  readonly address: string;
  /** Called once, at once or later. It need not be called after `disconnected`, and must not call the coordinator. */
  readonly respond: (response: Response) => void;
};

/** What all parts of a coordinator share. */
export type Context = {
  readonly host: CoordinatorHost;
  readonly limits: CoordinatorLimits;
  readonly rules: CoordinatorRules;
};

/** This board's machine, which a snapshot replaces. Empty while the disk is being read. */
export function machineOf(host: CoordinatorHost): GroupsMachine {
  const machine = host.machine("groups");
  return machine instanceof GroupsMachine ? machine : unused;
}

const unused = new GroupsMachine();
