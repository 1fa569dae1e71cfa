/** The beginning of an order, which a depth-first search extends and takes back step by step. */

import { createRandom } from "../../../../device/random.ts";
import { next } from "../actions.ts";
import type { Plan, Step } from "../plan.ts";
import { absent, type State } from "../values.ts";
import { type Mark, markMax } from "./visited.ts";

/** A step that the search can take. */
export type Move = Mark & {
  readonly step: Step;
  /** The neighbours in its list: that of all definite steps, or that of its group. Unchanged while it is taken. */
  earlier: Move | null;
  later: Move | null;
  isTaken: boolean;
  /** While it is taken: what `takeBack` restores, and its rank among the choices at that point. */
  stateBefore: State;
  completedBefore: number;
  rank: number;
};

/** Keeps the steps that are left in linked lists, in the order of their invocations. The plan must have no doubted steps. */
export class Path {
  readonly taken: Move[] = [];
  /** The first move that is left of the definite steps, and then of each group. */
  readonly firsts: (Move | null)[];
  state = absent;
  /** How many of the taken steps are indefinite. */
  spent = 0;
  readonly #plan: Plan;
  readonly #byCompletion: Move[] = [];
  /** The first so many of `#byCompletion` are taken, and the next one is not. */
  #completed = 0;

  constructor(plan: Plan) {
    this.#plan = plan;
    this.firsts = new Array<Move | null>(plan.groups.length + 1).fill(null);
    const lasts = [...this.firsts];
    const random = createRandom("marks");
    const moves = plan.steps.map((step) => {
      const move: Move = {
        a: random.between(0, markMax),
        b: random.between(0, markMax),
        c: random.between(0, markMax),
        step,
        earlier: lasts[step.group + 1] ?? null,
        later: null,
        isTaken: false,
        stateBefore: absent,
        completedBefore: 0,
        rank: 0,
      };
      this.#link(move, move, move);
      lasts[step.group + 1] = move;
      return move;
    });
    for (const event of plan.events) {
      const move = event < 0 ? moves[~event] : undefined;
      if (move !== undefined) this.#byCompletion.push(move);
    }
  }

  /** The step that completes first of those left. Only steps invoked before its completion can be next. */
  get due(): Step | undefined {
    return this.#byCompletion[this.#completed]?.step;
  }

  /** Appends a move that is possible now. */
  take(move: Move): void {
    move.isTaken = true;
    move.stateBefore = this.state;
    move.completedBefore = this.#completed;
    this.taken.push(move);
    this.#link(move, move.later, move.earlier);
    this.state = next(move.step.action, this.state, this.#plan.values);
    if (move.step.group >= 0) this.spent += 1;
    while (this.#byCompletion[this.#completed]?.isTaken === true) this.#completed += 1;
  }

  /** Removes and returns the last move. */
  takeBack(): Move | undefined {
    const move = this.taken.pop();
    if (move === undefined) return undefined;
    move.isTaken = false;
    this.#link(move, move, move);
    this.state = move.stateBefore;
    if (move.step.group >= 0) this.spent -= 1;
    this.#completed = move.completedBefore;
    return move;
  }

  /** Sets the links of a move's two neighbours that point towards it. */
  #link({ step, earlier, later }: Move, forward: Move | null, backward: Move | null): void {
    if (earlier === null) this.firsts[step.group + 1] = forward;
    else earlier.later = forward;
    if (later !== null) later.earlier = backward;
  }
}
