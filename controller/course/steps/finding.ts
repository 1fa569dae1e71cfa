/** What the check of one instruction finds. It only guides the learner, and never decides a verdict. */

import type { Learner } from "../script/learner.ts";

/** Why an instruction does not hold yet. */
export type Finding = {
  /** `missing`: the nodes act as if the step were not written. `flawed`: they go wrong in another way. */
  readonly kind: "missing" | "flawed";
  /** What the nodes did, as a clause that can follow "Not yet:". */
  readonly text: string;
};

/** By name of a step check that has run: its finding, or `null` if it holds. */
export type Findings = { readonly [name: string]: Finding | null };

/** Watches the learner's nodes in short runs. Returns `null` if they do what an instruction asks for. */
export type StepCheck = (learner: Learner) => Finding | null;

/** Ends a short run that cannot reach the situation that its check is about. The message is the text of a finding. */
export class Unreached extends Error {}

/** The finding for nodes that act as they did before the step. */
export function missing(text: string): Finding {
  return { kind: "missing", text };
}

/** The finding for nodes that do only a part of the step. */
export function flawed(text: string): Finding {
  return { kind: "flawed", text };
}
