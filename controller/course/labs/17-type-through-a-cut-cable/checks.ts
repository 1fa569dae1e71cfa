/** Checks of data types whose copies change on both sides of a cut, and merge later. */

import { count } from "../../../base/words.ts";
import { type Check, type Failure, outcomeOf } from "../../check.ts";
import { caseCheck, failureOf } from "../../scenes/cases.ts";
import { type LongCase, neededOf, withLongCases, withUnusualTexts } from "../../scenes/long-case.ts";
import type { Learner } from "../../script/learner.ts";
import { withRandomRuns } from "../../search/random-runs.ts";
import type { RandomSetup } from "../../search/scenario.ts";
import { longCut, longLine, type Shorten } from "./long-merges.ts";
import { crowded, mergeRules, usualMerge } from "./merge-rules.ts";
import { actorsOf, runSteps, type Step, type TypeName, types } from "./merge-run.ts";
import { searched, searchMerges } from "./merge-search.ts";

const stepsMax = 4;
const nodesMax = 12;
const few = { ids: actorsOf(3), given: 3, stepsMax: 80, requestsMax: 40 };
const many = { ids: actorsOf(nodesMax), given: nodesMax, stepsMax: 140, requestsMax: 70 };
const crowds = [2, 3, 2, 3, 2, 3, 2, 3].map(
  (nodes): RandomSetup => ({ ids: actorsOf(nodes), given: crowded, stepsMax: 60, requestsMax: 32, style: "rivals" }),
);

type MergeCase = { readonly nodes: number; readonly steps: readonly Step[] };

/** Checks that all copies of the data type exported as `name` converge and reflect every edit. */
export function mergeCheck(name: TypeName): Check {
  const type = types[name];

  /** Plays steps. A failure shows only those that it needs. */
  function smallestFailure(learner: Learner, nodes: number, all: readonly Step[], found: string): Failure | null {
    const failureIn = (steps: readonly Step[]) =>
      failureOf(runSteps(learner, name, nodes, steps).finding, found, { nodes, steps });
    const first = failureIn(all);
    return first && (failureIn(neededOf(all, (steps) => failureIn(steps) !== null)) ?? first);
  }

  const ofTwo = caseCheck<MergeCase>({
    list: () => [{ nodes: 2, steps: [] }],
    run(learner, each, all) {
      const { finding, next } = runSteps(learner, name, each.nodes, each.steps);
      if (each.steps.length < stepsMax) all.push(...next.map((step) => ({ nodes: 2, steps: [...each.steps, step] })));
      return finding;
    },
    found: (nth, { steps }) => `${count(steps.length, "step")}, found in the ${nth} run`,
    summary: () => `holds in all runs of 2 nodes with up to ${stepsMax} steps`,
  });
  const small: Check = {
    repeat: ofTwo.repeat,
    playing: {
      usual: usualMerge(name),
      // A user who takes a crowded run over may type anywhere.
      rulesOf: (learner, { ids, given = null }) =>
        mergeRules(learner, name, { ids, given: given === crowded ? ids.length : given }),
    },
    search(learner) {
      let { failure, summary } = ofTwo.search(learner);
      for (const steps of type.examples ?? []) {
        const nodes = Math.max(2, new Set(steps.map(([node]) => node)).size);
        failure ??= smallestFailure(learner, nodes, steps, `in a selected run of ${nodes} nodes`);
      }
      if (failure !== null) return outcomeOf(failure);
      const found = `found among the runs of ${count(searched.nodes, "node")}`;
      const deep = searchMerges(learner, name, (steps) => smallestFailure(learner, searched.nodes, steps, found));
      const ofMore = `selected runs of ${searched.nodes} with up to ${count(deep.steps, "step")}`;
      return outcomeOf(deep.failure, `${summary}, and in ${ofMore}`);
    },
  };
  // Without a separator, edit 11 of n1 and edit 1 of n11 get the same name.
  const similarNames: LongCase = {
    sizes: [12],
    run(learner, length) {
      const steps = Array.from({ length }, (_, at): Step => ["n1", ...type.addition(at + 1)]);
      const others = type.actionsAt("", 0).map((action): Step => ["n11", ...action]);
      return smallestFailure(learner, nodesMax, [...steps, ...others], "in a long case");
    },
  };
  const unusualItems = withUnusualTexts((learner, one, other) => {
    const adds = [one, other].map((item): Step => ["n1", "add", item]);
    return smallestFailure(learner, 2, [...adds, ["n2", "merge", "n1"], ["n2", "remove", one]], "");
  });
  const shorten: Shorten = (learner, steps) => smallestFailure(learner, 3, steps, "in a long case");
  const own = { counter: [], list: [unusualItems], text: [longLine] }[name];
  return withRandomRuns(withLongCases(small, [longCut(name, shorten), similarNames, ...own]), {
    runs: { early: 60, late: name === "text" ? 540 : 140 },
    setups: [many, few, few, few, ...(name === "text" ? crowds : [])],
    faults: ["repeat"],
    isPrompt: (_message, { given }) => given === crowded,
    rulesOf: (learner, setup, narrate) => mergeRules(learner, name, setup, narrate),
  });
}
