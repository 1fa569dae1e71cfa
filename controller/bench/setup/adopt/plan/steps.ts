/** The steps of a plan, and the order in which boards restart. */

import { type ClusterState, canGo, type RemovalPlan } from "../../../../../device/removal/index.ts";
import type { Bench } from "../../../../../hardware/bench.ts";
import { listed } from "../../../../base/words.ts";
import { rackBrokers } from "../../../cluster/access.ts";
import type { BoardStatuses } from "../../../cluster/agreement.ts";
import { withBoards, withoutBoards } from "../../deploy/address-book.ts";
import { inOrder } from "../../deploy/order.ts";
import type { Machine } from "../machines/machine.ts";

/** What `adrift adopt` will do. */
export type Plan<M extends Machine = Machine> = {
  /** The bench afterwards. */
  readonly bench: Bench;
  readonly steps: readonly Step<M>[];
  /** What changes on each board that restarts, in lines such as `Version: 0.5.0 → 0.6.0`. */
  readonly changes: ReadonlyMap<string, readonly string[]>;
  /** What the user gives up by confirming, in sentences. */
  readonly losses: readonly string[];
  readonly notes: readonly string[];
  /** What the steps leave to the user. */
  readonly afterwards: readonly string[];
};

/** Each step can be repeated. */
export type Step<M extends Machine = Machine> =
  /** `before` is `null` for a new file. */
  | { readonly kind: "writeBench"; readonly before: string | null; readonly text: string }
  | { readonly kind: "renewKeys" }
  | { readonly kind: "createMissingKeys" }
  | RestartStep<M>
  | { readonly kind: "checkLogins"; readonly boards: readonly string[] }
  /** Waits until the boards vote. An optional wait only saves the clients a pause. */
  | { readonly kind: "admit"; readonly boards: readonly string[]; readonly isOptional: boolean }
  | { readonly kind: "dismiss"; readonly removal: RemovalPlan }
  | { readonly kind: "uninstall"; readonly machine: M };

/** The steps that restart a board: on a named machine, or on another one over the bench's login. */
export type Restart<M extends Machine = Machine> =
  | ({ readonly kind: "install" } & Adoption<M>)
  | { readonly kind: "configure"; readonly board: string; readonly roster: Roster };

/** A restart with its place among the others. */
export type RestartStep<M extends Machine = Machine> = Restart<M> & { readonly turn: Turn };

/** A named machine and the board that it becomes. */
export type Adoption<M extends Machine = Machine> = {
  readonly machine: M;
  readonly board: string;
  /**
   * `bootstraps`: it gets an initial member's log, unless an interrupted attempt has left that. `continues`: it is a member, with
   * its data. `replaces`: it lacks the data of the member whose place it takes. `joins`: it is not a member yet.
   */
  readonly role: "bootstraps" | "continues" | "replaces" | "joins";
  /** For its `board.yaml`. */
  readonly founders: readonly string[];
  /** Whether its present data moves to `set-aside/` first. */
  readonly setsAside: boolean;
  /** The id of the cluster that was seen running, which the board compares with its data; `null` if none was. */
  readonly runningCluster: string | null;
};

/** The boards that a `board.yaml` must list at their addresses, and those that it must not list. */
export type Roster = { readonly present: readonly string[]; readonly gone: readonly string[] };

/**
 * `now`: the board serves no client, so nothing waits for it. `checked`: it waits until the others can do without it. `pausing`:
 * they may have no majority, and it restarts all the same.
 */
export type Turn = "now" | "checked" | "pausing";

/** The text of a `board.yaml` with this roster; the same text if it has it already. */
export function withRoster(bench: Bench, { present, gone }: Roster, text: string): string {
  const brokers = rackBrokers(bench, true);
  const boards = bench.boards.filter(({ name }) => present.includes(name));
  return withBoards(boards, brokers, withoutBoards(gone, brokers, text));
}

/**
 * Orders restarts as `deploy` does, and gives each its turn.
 *
 * @param serving the cluster with the boards that can be relied on meanwhile; `null` if it has no leader
 */
export function inTurns<M extends Machine>(
  restarts: readonly Restart<M>[],
  serving: ClusterState | null,
  statuses: BoardStatuses,
): readonly RestartStep<M>[] {
  const turnOf = (board: string): Turn => {
    if (serving === null || !serving.up.includes(board) || !canGo(serving, []).hasMajority) return "now";
    return canGo(serving, [board]).hasMajority ? "checked" : "pausing";
  };
  const names = restarts.map(({ board }) => board);
  const order = inOrder(names, statuses);
  const steps = restarts.map((restart) => ({ ...restart, turn: turnOf(restart.board) }));
  const later = steps.filter(({ turn }) => turn !== "now");
  return [
    ...steps.filter(({ turn }) => turn === "now"),
    ...later.toSorted((one, other) => order.indexOf(one.board) - order.indexOf(other.board)),
  ];
}

/** What the user must know of these restarts. */
export function restartNotes(restarts: readonly RestartStep[]): readonly string[] {
  const others = restarts.filter(({ kind }) => kind === "configure").map(({ board }) => board);
  const mayPause = restarts.some(({ turn }) => turn === "pausing");
  return [
    ...(others.length === 0 ? [] : [`${listed(others)} will restart with the new list of boards, one at a time.`]),
    ...(mayPause ? ["With so few voters up, the cluster may pause at each restart."] : []),
  ];
}
