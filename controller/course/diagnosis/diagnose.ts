/** Repeats a failing run, to add what its check cannot see: prints, the causes of an error or storm, and misspelt fields. */

import { errorCodes } from "../../../device/node/index.ts";
import { MissingHandler, TooManyTimers } from "../../../device/node/turns.ts";
import { createRandom } from "../../../device/random.ts";
import { type Check, type Facts, type Failure, plainStory } from "../check.ts";
import { type Learner, stopOf } from "../script/learner.ts";
import { causesOf, chainTo, endsInHaste, roundOf, stepsIntoStorm, stormText } from "./causes.ts";
import type { Focus, Journal, NodeHistory, NodeStep, Origin, Sending } from "./journal.ts";
import { Overrun } from "./mistakes.ts";

/** A failure with the prints of its run. */
export type Diagnosis = Failure & Journal["printed"];

/** Repeats the failing run. */
type Rerun = (focus?: Focus) => NodeHistory;

/** Stray messages and misspelt fields are looked for in so many steps. */
const clueStepsMax = 5_000;

/** Never changes the verdict: a failure that does not happen again stays as it is. */
export function diagnose(check: Check, learner: Learner, failure: Failure): Diagnosis {
  const { repeat, runAgain = repeat, explain, playing } = check;
  learner.looks = playing?.looks;
  const rerun: Rerun = (focus) => {
    learner.entropy = createRandom("crypto");
    return learner.journal.watch(() => runAgain(learner, failure.again), { endMs: failure.endMs, ...focus });
  };
  // Only prints, an error or a storm are worth repeating all of a long run.
  const needsEnd = learner.journal.hasPrinted || failure.endMs === undefined;
  const history = rerun(needsEnd ? {} : { stepsMax: clueStepsMax });
  const explained =
    explainStorm(failure, history, rerun) ??
    explainStop(failure, history, rerun, learner) ??
    explainStray(failure, history, rerun) ??
    failure;
  const { printed } = learner.journal;
  // This run is slow, and code could notice it. So nothing else is taken from it.
  const absentFields = learner.findAbsentFields(() => rerun({ stepsMax: explained.shownSteps ?? clueStepsMax }));
  const advised = explain?.(learner, explained) ?? explained;
  return { ...advised, ...printed, ...(absentFields.length > 0 && { absentFields }) };
}

function explainStorm(failure: Failure, { steps, stop }: NodeHistory, rerun: Rerun): Failure | null {
  const limit = stop?.error instanceof Overrun || stop?.error instanceof TooManyTimers ? stop.error : null;
  if (limit === null && (stop !== null || failure.isStorm !== true)) return null;
  const shownSteps = stepsIntoStorm(steps);
  const pick = (all: readonly NodeStep[]) => roundOf(all.slice(0, shownSteps));
  const round = pick(rerun({ lined: numbersOf(pick(steps)), stepsMax: shownSteps }).steps);
  const name = round.length > 0 && endsInHaste(steps) ? stormText(round) : "";
  const problem = name + (limit?.message ?? failure.problem);
  const facts = limit === null ? failure.facts : factsOfSearch(failure);
  return { ...withoutAdvice(failure), problem, facts, shownSteps, ...causesOf("One round of what repeats", round) };
}

function explainStop(failure: Failure, history: NodeHistory, rerun: Rerun, learner: Learner): Failure | null {
  const last = failure.story.at(-1);
  if (last?.isStop === true) return { ...failure, place: last.place };
  if (history.stop === null) return null;
  const { error, step, lastCall = null } = history.stop;
  const { problem, sentence } = stopOf(learner, error, step);
  const pick = ({ steps, stop }: NodeHistory) => (stop === null ? [] : chainTo(steps, stop.step));
  const chain = pick(rerun({ lined: numbersOf(pick(history)) }));
  const isMissingHandler = error instanceof MissingHandler;
  // A missing handler has no line, but its message has one.
  const place = isMissingHandler ? (chain.at(-1)?.place ?? null) : (sentence.place ?? lastCall);
  const story = [...failure.story, sentence];
  const facts = { ...factsOfSearch(failure), isMissingHandler, ...(!isMissingHandler && { hasThrown: true }) };
  return { ...withoutAdvice(failure), problem, facts, place, story, ...causesOf("What led to the last step", chain) };
}

/** Names the first message that no handler got, although no node stopped for that. */
function explainStray(failure: Failure, history: NodeHistory, rerun: Rerun): Failure | null {
  const parties = new Set<unknown>(["bench"]);
  for (const { node, message } of history.steps) parties.add(node).add(message?.src ?? node);
  const isRefusal = ({ message: { body } }: Sending) =>
    body.type === "error" && body["code"] === errorCodes.notSupported;
  const pick = ({ steps }: NodeHistory) =>
    steps.flatMap(({ sent }) => sent).find((sent) => isRefusal(sent) || !parties.has(sent.message.dest));
  const stray = pick(history);
  if (stray === undefined) return null;
  if (isRefusal(stray)) {
    const text = `${stray.step.node} ${stray.step.describe()}. ${stray.message.body["text"]}`;
    return { ...failure, causes: { title: "This request was refused", steps: plainStory([text]) } };
  }
  const lined = pick(rerun({ lined: numbersOf([stray]) })) ?? stray;
  return { ...failure, ...causesOf("This message has no receiver", [lined]) };
}

/** The facts that remain true if the problem is replaced. */
function factsOfSearch({ facts }: Failure): Facts {
  return { countsSurprises: facts?.countsSurprises === true };
}

function numbersOf(origins: readonly Origin[]): ReadonlySet<number> {
  return new Set(origins.map(({ step }) => step.number));
}

/** The check's advice is about the consequences, and would mislead. */
export function withoutAdvice({ rule: _rule, promise: _promise, ...failure }: Failure): Failure {
  return failure;
}
