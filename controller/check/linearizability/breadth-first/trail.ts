/** Records how a configuration was reached, so that its order can be verified. */

import type { Plan, Step } from "../plan.ts";

/** The steps that took effect, latest decision first. Configurations share their common past. */
export type Trail = {
  /** A number stands for the next unused step of that group. */
  readonly step: Step | number;
  /** The step took effect just before the latest setter that is not hidden. */
  readonly isHidden: boolean;
  readonly earlier: Trail;
} | null;

/** The steps of a trail in the order in which they took effect. */
export function orderOf(trail: Trail, { steps }: Plan): readonly Step[] {
  const decisions: NonNullable<Trail>[] = [];
  for (let decision = trail; decision !== null; decision = decision.earlier) decisions.push(decision);
  const unused = Map.groupBy(steps.filter(({ group }) => group >= 0).reverse(), ({ group }) => group);
  const order: Step[] = [];
  const sinceSetter: Step[] = [];
  for (const decision of decisions.reverse()) {
    const step = typeof decision.step === "number" ? unused.get(decision.step)?.pop() : decision.step;
    // Only the lenient pass uses more steps than a group has, and its order is discarded.
    if (step === undefined) continue;
    if (!decision.isHidden && step.role === "setter") for (const each of sinceSetter.splice(0)) order.push(each);
    (decision.isHidden ? order : sinceSetter).push(step);
  }
  return order.concat(sinceSetter);
}
