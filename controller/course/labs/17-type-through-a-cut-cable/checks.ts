/** Checks of data types whose copies change on both sides of a cut, and merge later. */

import type { Json } from "../../../../device/json.ts";
import { createRandom } from "../../../../device/random.ts";
import { count, ordinal } from "../../../base/words.ts";
import { pictured } from "../../../experiment/report/figure.ts";
import type { Check, Failure } from "../../check.ts";
import { type LongCase, smallestOf, withLongCases, withUnusualTexts } from "../../scenes/long-case.ts";
import type { Learner } from "../../script/learner.ts";
import { longCut, longLine, type Shorten } from "./long-merges.ts";
import { mergeRules, usualMerge } from "./merge-rules.ts";
import { type Run, runSteps, type Step, type TypeName, types } from "./merge-run.ts";
import { searched, searchMerges } from "./merge-search.ts";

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
      const found = `found among the runs of ${count(searched.nodes, "node")}`;
      const deep = searchMerges(learner, name, (steps) => smallestFailure(learner, searched.nodes, steps, found));
      if (deep.failure !== null) return { summary: found, failure: deep.failure };
      const ofTwo = `all runs of 2 nodes with up to ${stepsMax} steps`;
      const ofMore = `selected runs of ${searched.nodes} with up to ${count(deep.steps, "step")}`;
      return { summary: `holds in ${ofTwo}, and in ${ofMore}`, failure: null };
    },
    repeat(learner, again) {
      const { nodes, steps } = again as Again;
      return failureOf(play(learner, nodes, steps), { nodes, steps }, "the same case as before");
    },
    seeds: { early: 60, late: 140, text: "random runs" },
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
  const shorten: Shorten = (learner, steps) => smallestFailure(learner, 3, steps, "in a long case");
  const own = { counter: [], list: [unusualItems], text: [longLine] }[name];
  const long = [longCut(name, shorten), similarNames, ...own];
  return withLongCases(small, long);
}
