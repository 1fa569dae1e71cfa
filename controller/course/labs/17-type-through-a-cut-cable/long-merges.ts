/** The long cases of lab 17. They compare values only at their end, because simple right answers take cubic time. */

import { count } from "../../../base/words.ts";
import { beat } from "../../judge/pulse.ts";
import { type Finding, findingOf } from "../../scenes/cases.ts";
import { type LongCase, sizesUpTo, yearMs } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import {
  type Action,
  createPair,
  edited,
  letterOf,
  pairAt,
  playOfSteps,
  type Step,
  sizeOf,
  type TypeName,
  textOf,
  types,
} from "./merge-run.ts";

/** The smallest failure within these steps of three nodes; `null` if they have none. */
export type Shorten = (learner: Learner, steps: readonly Step[]) => Finding | null;

/** A larger case takes too long to shorten. */
const shortenedSizeMax = 12;

/** More letters than fit below a fixed number for the end of the text. */
export const longLine: LongCase = {
  sizes: [120],
  run(learner, length) {
    const run = startRun(learner, "text", 2);
    const letters = Array.from({ length }, (_, at) => letterOf(at));
    for (const edit of letters.entries()) run.take(["n1", "insert", ...edit]);
    const [shown, typed] = [run.shownAt("n1"), letters.join("")];
    const problem = shown === typed ? null : `n1 shows ${textOf(shown)}, but "${typed}" is right.`;
    return run.finding(problem, [`A person at n1 types ${length} letters, each at the end of the text.`]);
  },
};

/** n2 misses more edits, more rounds of copies and more time than a copy with a bounded memory covers. */
export function longCut(name: TypeName, shorten: Shorten): LongCase {
  const { unit, addition, removal } = types[name];
  const sizes = sizesUpTo(150);
  return {
    sizes,
    run(learner, size) {
      const run = startRun(learner, name, 3);
      const story: string[] = [];

      function editInCut(
        actionOf: (number: number) => Action,
        deed: string,
        expected: number,
        years: number,
      ): string | null {
        let typed = "";
        for (let number = 1; number <= size; number += 1) {
          const action = actionOf(number);
          run.take(["n1", ...action]);
          if (action[0] === "insert") typed = edited(typed, ["n1", ...action]);
        }
        for (let round = 0; round < size; round += 1) run.exchange("n1", "n3");
        for (const id of run.ids) run.take([id, "wait", years]);
        // This exchange can make copies forget, but also renews what they have forgotten. So the middle size lacks it.
        if (size !== sizes[1]) run.exchange("n1", "n3");
        run.exchange("n2", "n1");
        story.push(
          `n2 is cut off for a year. People at n1 ${deed}, and n1 and n3 exchange copies ${size} times.`,
          "The cable is repaired. n1 receives the copy of n2, and n2 that of n1.",
        );
        const wrong = run.ids.find((id) => sizeOf(run.shownAt(id)) !== expected);
        if (wrong !== undefined)
          return `${wrong} shows ${count(sizeOf(run.shownAt(wrong)), unit)} instead of ${expected}.`;
        const isMixed = name === "text" && run.shownAt("n2") !== typed;
        return isMixed ? `n2 shows ${textOf(run.shownAt("n2"))}, but "${typed}" is right.` : null;
      }

      const problem =
        editInCut(addition, `add ${count(size, unit)}`, size, 1) ??
        (removal === undefined ? null : editInCut(removal, "remove them all", 0, 2));
      const timeless = run.steps.filter(([, method]) => method !== "wait");
      const shortened = problem !== null && size <= shortenedSizeMax ? shorten(learner, timeless) : null;
      return shortened ?? run.finding(problem, story);
    },
  };
}

/** Starts a run that takes steps on the learner's copies alone. */
function startRun(learner: Learner, name: TypeName, nodes: number) {
  const ids = boardsOf(nodes);
  const pairs = new Map(ids.map((id) => [id, createPair(learner, name, id, nodes)]));
  const steps: Step[] = [];

  function take(step: Step): void {
    const [id, method, ...given] = step;
    const { copy } = pairAt(pairs, id);
    beat();
    steps.push(step);
    if (method === "merge") copy.merge(pairAt(pairs, String(given[0])).copy.state());
    else if (method === "wait") copy.advance(Number(given[0]) * yearMs);
    else copy.edit(method, given);
  }

  function exchange(one: string, other: string): void {
    take([other, "merge", one]);
    take([one, "merge", other]);
  }

  function finding(problem: string | null, story: readonly string[]): Finding | null {
    const found = findingOf(problem, story);
    return found && { ...found, play: learner.tracedLines && playOfSteps(nodes, steps) };
  }

  return { ids, steps, take, exchange, finding, shownAt: (id: string) => pairAt(pairs, id).copy.value() };
}
