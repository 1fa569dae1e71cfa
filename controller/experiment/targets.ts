/** Decides whether a fault has its target, so that no fault counts as done without an effect. */

import { createRandom } from "../../device/random.ts";
import type { Bench } from "../../hardware/model.ts";
import type { ClusterView } from "../base/bench.ts";
import { effectsOf } from "./actions.ts";
import type { FaultInjector } from "./fault-injector.ts";
import { hasTrait } from "./fault-kinds.ts";
import type { Fault } from "./model.ts";
import { followersIn, resolveBoards, type Surroundings } from "./resolve.ts";
import type { Roles } from "./roles.ts";
import type { Occurrence } from "./schedule.ts";
import type { Planner } from "./separation.ts";

/** What a fault lacks. */
export type Lack =
  /** A board that has the target's role, and that no active fault has stopped or affects in the same way. */
  | "role"
  /** A leader that receives the request. */
  | "leader"
  /** A running process among its targets. */
  | "process"
  /** A client beside a board. */
  | "client"
  /** Anything to act on, as for the minority of two boards. */
  | "effect";

/** Whether waiting does not help. */
export function isLasting(lack: Lack): boolean {
  return lack === "client" || lack === "effect";
}

/** The targets of one run's faults. */
export class Targets {
  readonly #bench: Bench;
  readonly #planner: Planner;
  readonly #injector: FaultInjector;
  readonly #roles: Roles;

  constructor(bench: Bench, planner: Planner, injector: FaultInjector, roles: Roles) {
    this.#bench = bench;
    this.#planner = planner;
    this.#injector = injector;
    this.#roles = roles;
  }

  /** The view in which to resolve a fault: a board has no role if the fault would change nothing there. */
  viewFor(fault: Fault, cluster: ClusterView): ClusterView {
    if (!("target" in fault)) return cluster;
    const orNone = (board: string | null) => (board === null || this.#isSpent(fault, board, cluster) ? null : board);
    switch (fault.target.kind) {
      case "leader":
        return { ...cluster, leader: cluster.isLeaderless === true ? null : orNone(cluster.leader) };
      case "follower":
        return { ...cluster, boards: followersIn(cluster).filter(orNone) };
      default:
        return { ...cluster, boardOf: (role) => orNone(this.#roles.boardOf(role)) };
    }
  }

  /** Why an occurrence cannot begin now; `null` if it can. */
  lackOf({ fault, times }: Occurrence, cluster: ClusterView): Lack | null {
    if (hasTrait(fault.kind, "asks leader") && (cluster.leader === null || cluster.isLeaderless === true))
      return "leader";
    const view = this.viewFor(fault, cluster);
    if ("target" in fault) {
      const { kind } = fault.target;
      if (this.#roles.lacksClient(kind)) return "client";
      const boards = resolveBoards(fault.target, this.#dryRun(view, times));
      if (boards.length === 0 && (kind === "leader" || kind === "follower" || this.#roles.has(kind))) return "role";
      const isDown = boards.length > 0 && boards.every((board) => this.#injector.stops(board));
      if (isDown && hasTrait(fault.kind, "awaits process")) return "process";
    }
    return effectsOf(fault, this.#dryRun(view, times), this.#planner).effects.length === 0 ? "effect" : null;
  }

  /** Whether an active fault has stopped the board, or already does there what this fault would do. */
  #isSpent(fault: Extract<Fault, { readonly target: unknown }>, board: string, view: ClusterView): boolean {
    if (this.#injector.isWhole()) return false;
    if (this.#injector.stops(board)) return true;
    const there = { ...fault, target: { kind: "named", names: [board] } } as const;
    return effectsOf(there, this.#dryRun(view, 0), this.#planner).effects.every(this.#injector.holds);
  }

  /** Surroundings that leave the run's random numbers alone. */
  #dryRun(view: ClusterView, times: number): Surroundings {
    return { bench: this.#bench, view, random: createRandom(0), times };
  }
}
