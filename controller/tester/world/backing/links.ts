/** What the faults of a run are doing to the nodes' backing services. Simulated sockets and real forwarders both follow it. */

import type { BenchAction } from "../../../base/bench-action.ts";

/** Seen from a node: its requests are outgoing, and the replies incoming. */
export type LinkDirection = "incoming" | "outgoing";

/** The actions that concern backing services. */
export type BackingAction = Extract<BenchAction, { readonly kind: "setBackingLoss" | "setResets" | "setFailover" }>;

/** Whether an action concerns backing services. */
export function isBackingAction(action: BenchAction): action is BackingAction {
  return action.kind === "setBackingLoss" || action.kind === "setResets" || action.kind === "setFailover";
}

/** The share of replies that a `reset` replaces. With more, a client would hardly get through its handshake. */
export const resetChance = [1, 4] as const;

/** The links of one run. All are whole at first. */
export class BackingLinks {
  /** Whether the board that led the built-in services at the start of this fault must be down. */
  isFailingOver = false;
  readonly #losses = new Set<string>();
  readonly #resetting = new Set<string>();

  /** Whether packets between this node and any service are lost in this direction. */
  loses(node: string, direction: LinkDirection): boolean {
    return this.#losses.has(`${node} ${direction}`);
  }

  /** Whether this node's connections may be reset after a service has executed a command, in place of its reply. */
  isResetting(node: string): boolean {
    return this.#resetting.has(node);
  }

  carryOut(action: BackingAction): void {
    if (action.kind === "setFailover") this.isFailingOver = action.isOn;
    else if (action.kind === "setResets") toggle(this.#resetting, action.board, action.isOn);
    else toggle(this.#losses, `${action.board} ${action.direction}`, action.isOn);
  }
}

function toggle(set: Set<string>, member: string, isIn: boolean): void {
  if (isIn) set.add(member);
  else set.delete(member);
}
