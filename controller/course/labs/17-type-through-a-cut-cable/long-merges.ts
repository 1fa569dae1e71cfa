/** The long cases of lab 17. They compare values only at their end, because simple right answers take cubic time. */

import { count } from "../../../base/words.ts";
import { beat } from "../../judge/pulse.ts";
import { askToSend, type Exchange, playOfExchanges } from "../../play/exchanges.ts";
import { type Finding, findingOf } from "../../scenes/cases.ts";
import { type LongCase, sizesUpTo, yearMs } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import {
  type Action,
  createPair,
  edited,
  editRequest,
  letterOf,
  type Pair,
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
    const run = new LongRun(learner, "text", 2);
    const n1 = run.start("n1");
    const letters = Array.from({ length }, (_, at) => letterOf(at));
    for (const edit of letters.entries()) run.edit(n1, ["insert", ...edit]);
    const [shown, typed] = [n1.copy.value(), letters.join("")];
    const problem = shown === typed ? null : `n1 shows ${textOf(shown)}, but "${typed}" is right.`;
    return run.finding(problem, [`A person at n1 types ${length} letters, each at the end of the text.`]);
  },
};

/** n2 misses more edits, more rounds of copies and more time than a copy with a bounded memory covers. */
export function longCut(name: TypeName, shorten: Shorten): LongCase {
  const { unit, addition, removal } = types[name];
  return {
    sizes: sizesUpTo(150),
    run(learner, size) {
      const run = new LongRun(learner, name, 3);
      const [n1, n2, n3] = [run.start("n1"), run.start("n2"), run.start("n3")];
      const story: string[] = [];

      function editInCut(actionOf: (number: number) => Action, deed: string, expected: number): string | null {
        let typed = "";
        for (let number = 1; number <= size; number += 1) {
          const action = actionOf(number);
          run.edit(n1, action);
          if (action[0] === "insert") typed = edited(typed, ["n1", ...action]);
        }
        for (let round = 0; round < size; round += 1) run.exchange(n1, n3);
        run.passYear([n1, n2, n3]);
        run.exchange(n1, n3);
        run.exchange(n2, n1);
        story.push(
          `n2 is cut off for a year. People at n1 ${deed}, and n1 and n3 exchange copies ${size} times.`,
          "The cable is repaired. n1 receives the copy of n2, and n2 that of n1.",
        );
        const wrong = [n1, n2, n3].find(({ copy }) => sizeOf(copy.value()) !== expected);
        if (wrong !== undefined)
          return `${wrong.node.id} shows ${count(sizeOf(wrong.copy.value()), unit)} instead of ${expected}.`;
        const isMixed = name === "text" && n2.copy.value() !== typed;
        return isMixed ? `n2 shows ${textOf(n2.copy.value())}, but "${typed}" is right.` : null;
      }

      const problem =
        editInCut(addition, `add ${count(size, unit)}`, size) ??
        (removal === undefined ? null : editInCut(removal, "remove them all", 0));
      const shortened = problem !== null && size <= shortenedSizeMax ? shorten(learner, run.steps) : null;
      return shortened ?? run.finding(problem, story);
    },
  };
}

/** Acts on the learner's copies, and notes how to repeat that. */
class LongRun {
  /** Without the passing of time. */
  readonly steps: Step[] = [];
  readonly #learner: Learner;
  readonly #name: TypeName;
  readonly #ids: readonly string[];
  readonly #taken: Exchange[] = [];
  #years = 0;

  constructor(learner: Learner, name: TypeName, nodes: number) {
    this.#learner = learner;
    this.#name = name;
    this.#ids = boardsOf(nodes);
  }

  start(id: string): Pair {
    return createPair(this.#learner, this.#name, id, this.#ids);
  }

  edit({ node, copy }: Pair, action: Action): void {
    const [method, ...given] = action;
    beat();
    this.steps.push([node.id, ...action]);
    this.#taken.push({ node: node.id, body: editRequest(action) });
    copy.edit(method, given);
  }

  /** `other` receives the copy of `one`, and then the other way round. */
  exchange(one: Pair, other: Pair): void {
    beat();
    this.#send(one, other);
    this.#send(other, one);
  }

  passYear(pairs: readonly Pair[]): void {
    this.#years += 1;
    for (const { node, copy } of pairs) {
      this.#taken.push({ node: node.id, body: { type: "wait", years: this.#years } });
      copy.advance(this.#years * yearMs);
    }
  }

  finding(problem: string | null, story: readonly string[]): Finding | null {
    const [ids, finding] = [this.#ids, findingOf(problem, story)];
    const play = this.#learner.tracedLines && playOfExchanges(ids, ids.length, "copy", this.#taken);
    return finding && { ...finding, play };
  }

  #send(from: Pair, to: Pair): void {
    const asking = askToSend(from.node.id, to.node.id);
    this.steps.push([to.node.id, "merge", from.node.id]);
    this.#taken.push(asking, { arrivalOf: asking });
    to.copy.merge(from.copy.state());
  }
}
