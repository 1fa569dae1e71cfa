/** Checks of data types whose copies change on both sides of a cut, and merge later. */

import type { Json } from "../../../../device/json.ts";
import { createRandom } from "../../../../device/random.ts";
import { count, ordinal } from "../../../base/words.ts";
import { pictured } from "../../../experiment/report/figure.ts";
import type { Check, Failure } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import {
  type Finding,
  findingOf,
  type LongCase,
  sizesUpTo,
  smallestOf,
  withFirstSeeds,
  withLongCases,
  withUnusualTexts,
  yearMs,
} from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import { mergeRules, usualMerge } from "./merge-rules.ts";
import {
  type Action,
  createPair,
  edited,
  exchange,
  letterOf,
  type Run,
  runSteps,
  type Step,
  sizeOf,
  type TypeName,
  textOf,
  types,
} from "./merge-run.ts";

const stepsMax = 4;
const larger = { nodes: 3, steps: 12 };
const largest = { nodes: 12, steps: 30 };

type Again = { readonly nodes: number; readonly steps: readonly Step[] };

/** Checks that all copies of the data type exported as `name` converge and reflect every edit. */
export function mergeCheck(name: TypeName): Check {
  const type = types[name];

  function failureOf(run: Run, again: Again, found: string): Failure | null {
    const { problem, story, figure } = run;
    return problem === null
      ? null
      : { problem, found, ...pictured(figure), story, play: run.play, again: again as Json };
  }

  function play(learner: Learner, nodes: number, steps: readonly Step[]): Run {
    return runSteps(learner, name, nodes, (_, place) => steps[place]);
  }

  /** Plays steps. A failure shows only those that it needs. */
  function smallestFailure(learner: Learner, nodes: number, all: readonly Step[], found: string): Failure | null {
    const smallest = smallestOf(all, (steps) => failureOf(play(learner, nodes, steps), { nodes, steps }, found));
    // The journal must end with the prints of this run, not with those of a shorter one that passed.
    return smallest && { ...(small.repeat(learner, smallest.again) ?? smallest), found };
  }

  const small: Check = {
    playing: { usual: usualMerge(name), rulesOf: (learner, played) => mergeRules(learner, name, played) },
    search(learner) {
      let runs = 0;
      let lists: (readonly Step[])[] = [[]];
      for (let length = 0; length <= stepsMax; length += 1) {
        const longer: (readonly Step[])[] = [];
        for (const steps of lists) {
          runs += 1;
          const run = play(learner, 2, steps);
          const found = `${count(length, "step")}, found in the ${ordinal(runs)} run`;
          const failure = failureOf(run, { nodes: 2, steps }, found);
          if (failure !== null) return { summary: failure.found, failure };
          if (length < stepsMax) longer.push(...run.next.map((step) => [...steps, step]));
        }
        lists = longer;
      }
      for (const steps of type.examples ?? []) {
        runs += 1;
        const failure = smallestFailure(learner, 2, steps, `found in the ${ordinal(runs)} run`);
        if (failure !== null) return { summary: failure.found, failure };
      }
      return { summary: `holds in all ${count(runs, "run")} with up to ${stepsMax} steps`, failure: null };
    },
    repeat(learner, again) {
      const { nodes, steps } = again as Again;
      return failureOf(play(learner, nodes, steps), { nodes, steps }, "the same case as before");
    },
    trySeed(learner, seed) {
      const random = createRandom(seed);
      const size = seed % 4 === 0 ? largest : larger;
      const steps: Step[] = [];
      const run = runSteps(learner, name, size.nodes, (next, place) => {
        if (place === size.steps) return undefined;
        const step = random.pick(next());
        steps.push(step);
        return step;
      });
      const failure = failureOf(run, { nodes: size.nodes, steps }, `a random run, seed ${seed}`);
      return failure && (smallestFailure(learner, size.nodes, steps, failure.found) ?? failure);
    },
  };
  // Without a separator, edit 11 of n1 and edit 1 of n11 get the same name.
  const similarNames: LongCase = {
    sizes: [12],
    run(learner, length) {
      const steps = Array.from({ length }, (_, at): Step => ["n1", ...type.addition(at + 1)]);
      const others = type.actionsAt("", 0).map((action): Step => ["n11", ...action]);
      return smallestFailure(learner, largest.nodes, [...steps, ...others], "in a long case");
    },
  };
  const unusualItems = withUnusualTexts((learner, one, other) => {
    const adds = [one, other].map((item): Step => ["n1", "add", item]);
    return smallestFailure(learner, 2, [...adds, ["n2", "merge", "n1"], ["n2", "remove", one]], "");
  });
  const long = [longCut(name), similarNames, ...{ counter: [], list: [unusualItems], text: [longLine] }[name]];
  return withFirstSeeds(withLongCases(small, long), 60);
}

/** More letters than fit below a fixed number for the end of the text. */
const longLine: LongCase = {
  sizes: [120],
  run(learner, length) {
    const { copy } = createPair(learner, "text", "n1", boardsOf(2));
    const letters = Array.from({ length }, (_, at) => letterOf(at));
    for (const edit of letters.entries()) copy.edit("insert", edit);
    const [shown, typed] = [copy.value(), letters.join("")];
    const problem = shown === typed ? null : `n1 shows ${textOf(shown)}, but "${typed}" is right.`;
    return findingOf(problem, [`A person at n1 types ${length} letters, each at the end of the text.`]);
  },
};

/** n2 misses more edits, more rounds of copies and more time than a copy with a bounded memory covers. */
function longCut(name: TypeName): LongCase {
  const { unit, addition, removal } = types[name];
  return {
    // Simple right answers take cubic time.
    sizes: sizesUpTo(150),
    run(learner, size) {
      const ids = ["n1", "n2", "n3"];
      const start = (id: string) => createPair(learner, name, id, ids);
      const [n1, n2, n3] = [start("n1"), start("n2"), start("n3")];
      const story: string[] = [];
      let years = 0;

      function editInCut(actionOf: (number: number) => Action, deed: string, expected: number): Finding | null {
        let typed = "";
        for (let number = 1; number <= size; number += 1) {
          const [method, ...given] = actionOf(number);
          beat();
          n1.copy.edit(method, given);
          if (method === "insert") typed = edited(typed, ["n1", method, ...given]);
        }
        for (let round = 0; round < size; round += 1) exchange(n1, n3);
        years += 1;
        for (const { copy } of [n1, n2, n3]) copy.advance(years * yearMs);
        exchange(n1, n3);
        exchange(n2, n1);
        story.push(
          `n2 is cut off for a year. People at n1 ${deed}, and n1 and n3 exchange copies ${size} times.`,
          "The cable is repaired. n1 receives the copy of n2, and n2 that of n1.",
        );
        const wrong = [n1, n2, n3].find(({ copy }) => sizeOf(copy.value()) !== expected);
        if (wrong !== undefined) {
          const shown = count(sizeOf(wrong.copy.value()), unit);
          return findingOf(`${wrong.node.id} shows ${shown} instead of ${expected}.`, story);
        }
        const isMixed = name === "text" && n2.copy.value() !== typed;
        return findingOf(isMixed ? `n2 shows ${textOf(n2.copy.value())}, but "${typed}" is right.` : null, story);
      }

      const afterAdding = editInCut(addition, `add ${count(size, unit)}`, size);
      return afterAdding ?? (removal === undefined ? null : editInCut(removal, "remove them all", 0));
    },
  };
}
