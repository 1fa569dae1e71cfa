/** The checks of single instructions. `steps.patch` refers to them by name. */

import { shortened } from "../../base/words.ts";
import { beat } from "../judge/pulse.ts";
import { type Bundle, type Learner, loadLearner } from "../script/learner.ts";
import { type Finding, type Findings, flawed, type StepCheck, Unreached } from "../steps/finding.ts";
import { orderSteps } from "./02-it-may-go-away/order-steps.ts";
import { completionSteps } from "./19-your-own-raft/completion-steps.ts";
import { electionSteps } from "./19-your-own-raft/election-steps.ts";
import { faultSteps } from "./19-your-own-raft/fault-steps.ts";
import { hostileSteps } from "./19-your-own-raft/hostile-steps.ts";
import { replicationSteps } from "./19-your-own-raft/replication-steps.ts";
import { paxosSteps } from "./21-one-decision/paxos-steps.ts";

/** The step checks by name. */
export const stepChecks: Readonly<Record<string, StepCheck>> = {
  ...orderSteps,
  ...electionSteps,
  ...replicationSteps,
  ...faultSteps,
  ...hostileSteps,
  ...completionSteps,
  ...paxosSteps,
};

/** A finding may quote the learner's error, and must still fit above the editor. */
const textLengthMax = 140;

/** Runs step checks on code that is known to load. */
export function checkSteps(bundle: Bundle, names: readonly string[]): Findings {
  beat();
  const learner = loadLearner(bundle);
  return Object.fromEntries(names.map((name) => [name, findingOf(learner, name)]));
}

function findingOf(learner: Learner, name: string): Finding | null {
  const check = stepChecks[name];
  if (check === undefined) throw new RangeError(`There is no step check "${name}".`);
  try {
    return check(learner);
  } catch (error) {
    if (!(error instanceof Unreached)) throw error;
    const [firstSentence = ""] = error.message.split(/[.?](?:\s|$)/);
    return flawed(shortened(firstSentence, textLengthMax));
  }
}
