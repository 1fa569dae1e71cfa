/** Turns the steps of a plan into actions for a bench, and tracks which faults are active. */

import { appendTo } from "../../device/lists.ts";
import { isEqual } from "../../device/machine/json-equal.ts";
import type { Random } from "../../device/random.ts";
import type { Bench } from "../../hardware/bench.ts";
import type { ClusterView } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { type Effect, effectsOf } from "./actions.ts";
import type { Occurrence, Step } from "./schedule.ts";
import type { Planner } from "./separation.ts";

/** The result of a step. */
export type StepResult = {
  /** The actions, in the order of execution. */
  readonly actions: readonly BenchAction[];
  /** The affected boards, cables, brokers or switches. Empty if the target matches nothing at the moment. */
  readonly targets: readonly string[];
  /** The pairs of boards that brokers separate until the fault ends; missing if there are none. */
  readonly withholds?: readonly Pair[];
};

/** Messages in one direction, between two boards. */
export type Pair = { readonly from: string; readonly to: string };

export type FaultInjector = {
  /** Performs the next step of the plan. A fault keeps its targets until its end. */
  perform(step: Step, view: ClusterView): StepResult;
  /** The active faults that affect a part, such as `cable pi-3`; `null` for all active faults. */
  active(part: string | null): readonly Occurrence[];
  /** Whether an active fault has this effect already. */
  holds(effect: Effect): boolean;
  /** Whether an active fault keeps this board's process from running. */
  stops(board: string): boolean;
  /** Ends all active faults, at the end of a run or when a person stops it. */
  endAll(): readonly BenchAction[];
  /** Whether no fault is active. */
  isWhole(): boolean;
};

type HeldEffect = Extract<Effect, { readonly part: string }>;

/** An active fault. The effects of a flapping fault alternate between applied and undone. */
type InForce = {
  readonly occurrence: Occurrence;
  readonly targets: readonly string[];
  readonly effects: readonly HeldEffect[];
  holds: boolean;
};

/** Creates the fault injector for a run. `random` resolves targets such as `a follower`. */
export function createFaultInjector(bench: Bench, random: Random, planner: Planner): FaultInjector {
  const inForce = new Map<number, InForce>();
  /** For each part, the effects on it; the last one applies. */
  const holds = new Map<string, HeldEffect[]>();

  function hold(effect: HeldEffect): BenchAction {
    appendTo(holds, effect.part, effect);
    return effect.action;
  }

  /**
   * Removes an effect from its part, and restores the effect of an earlier fault or, if there is none, the normal
   * state.
   */
  function release(effect: HeldEffect): readonly BenchAction[] {
    const all = holds.get(effect.part) ?? [];
    const wasActing = all.at(-1) === effect;
    const left = all.filter((other) => other !== effect);
    if (left.length === 0) holds.delete(effect.part);
    else holds.set(effect.part, left);
    const acting = left.at(-1);
    if (acting === undefined) return [effect.undo];
    return wasActing ? [acting.action] : [];
  }

  function begin(occurrence: Occurrence, view: ClusterView): StepResult {
    const { targets, effects } = effectsOf(occurrence.fault, { bench, view, random, times: occurrence.times }, planner);
    const lasting = effects.filter((effect): effect is HeldEffect => effect.part !== null);
    const actions = effects.map((effect) => (effect.part === null ? effect.action : hold(effect)));
    if (occurrence.endUs === null) actions.push(...lasting.flatMap(release));
    else inForce.set(occurrence.id, { occurrence, targets, effects: lasting, holds: true });
    const withholds = actions.flatMap((action) =>
      action.kind === "withhold" ? [{ from: action.from, to: action.to }] : [],
    );
    return { actions, targets, ...(withholds.length === 0 ? {} : { withholds }) };
  }

  function turn(fault: InForce): readonly BenchAction[] {
    fault.holds = !fault.holds;
    return fault.holds ? fault.effects.map(hold) : fault.effects.flatMap(release);
  }

  function end(id: number, fault: InForce): readonly BenchAction[] {
    inForce.delete(id);
    return fault.holds ? fault.effects.flatMap(release) : [];
  }

  return {
    perform({ kind, occurrence }, view) {
      if (kind === "begin") return begin(occurrence, view);
      const fault = inForce.get(occurrence.id);
      if (fault === undefined) return { actions: [], targets: [] };
      return { actions: kind === "turn" ? turn(fault) : end(occurrence.id, fault), targets: fault.targets };
    },
    active: (part) =>
      [...inForce.values()]
        .filter(({ effects }) => part === null || effects.some((effect) => effect.part === part))
        .map(({ occurrence }) => occurrence),
    holds: ({ part, action }) => part !== null && (holds.get(part) ?? []).some((held) => isEqual(held.action, action)),
    stops: (board) => holds.has(`running ${board}`),
    endAll: () => [...inForce].flatMap(([id, fault]) => end(id, fault)),
    isWhole: () => inForce.size === 0,
  };
}
