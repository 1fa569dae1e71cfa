/**
 * Searches the short runs of three copies, breadth first.
 *
 * There are millions of such runs, but only thousands of different things that happen to one node: its next state depends only on
 * its present one, and on the edit or the copy that it gets. So each of these transitions runs the learner's code once, and is looked
 * up from then on. For example, `n1 adds, n2 adds, n3 merges n1` and `n1 adds, n3 merges n1, n2 adds` share all their transitions.
 *
 * Two more things shorten the search. The nodes begin to edit in the order of their names. And states count as equal if `state()` has
 * the same parts. A copy may hold more than that, so a run that seems to fail is only a suspect, until the caller has run it whole.
 * For the same reason, and because a list gets only one item, the search can miss a failing run.
 */

import { createRandom } from "../../../../device/random.ts";
import type { Failure } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { orStop, Stop } from "../../scenes/caller.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import {
  apply,
  createPair,
  type Pair,
  problemOf,
  type Sent,
  type Step,
  sentBy,
  type TypeName,
  types,
} from "./merge-run.ts";

/** The runs that are searched. A list needs four edits for two additions that are both removed. */
export const searched = { nodes: 3, steps: 8, edits: { counter: 3, list: 4, text: 3 } } as const;

/** A state that changes with each merge, such as one with a clock, rarely repeats. These limits end its search early. */
const limits = { transitions: 20_000, suspects: 20 };

/** The first failure, or the length of run that the search has completed. */
export type SearchResult = { readonly failure: Failure | null; readonly steps: number };

/** A step, with the copy that arrives in it. */
type Input = { readonly step: Step; readonly sender?: Sent };

/** A state of one node. */
type Local = {
  readonly number: number;
  /** The first way on which the node has reached it. */
  readonly inputs: readonly Input[];
  readonly sent: Sent;
  readonly edits: readonly Input[];
  readonly editCount: number;
  /** By edit, or by the state of a sender: the next state, or `null` if something is wrong with it. */
  readonly after: Map<Input | Local, Local | null>;
  /** A running copy in this state, until a transition uses it up. */
  pair: Pair | null;
};

/** A state of all nodes, and the way to it. */
type Global = { readonly locals: readonly Local[]; readonly steps: readonly Step[] };

const ids = boardsOf(searched.nodes);

/** @param confirm Runs steps that seem to fail, and returns their failure. */
export function searchMerges(
  learner: Learner,
  name: TypeName,
  confirm: (steps: readonly Step[]) => Failure | null,
): SearchResult {
  const states = new LocalStates(learner, name);
  const starts = orStop(() => ids.map((id) => states.start(id)));
  if (starts instanceof Stop) return { failure: confirm([]), steps: 0 };
  const seen = new Set<number>();
  let level: readonly Global[] = [{ locals: starts, steps: [] }];
  let suspects = 0;
  for (let steps = 0; steps < searched.steps; steps += 1) {
    const longer: Global[] = [];
    for (const previous of level) {
      if (states.transitions > limits.transitions || suspects > limits.suspects) return { failure: null, steps };
      for (const { at, step, local } of states.successorsOf(previous.locals)) {
        if (local === null) {
          suspects += 1;
          const failure = confirm([...previous.steps, step]);
          if (failure !== null) return { failure, steps };
        } else if (steps + 1 < searched.steps) {
          const locals = previous.locals.with(at, local);
          const key = locals.reduce((sum, { number }) => sum * 2 ** 16 + number, 0);
          if (!seen.has(key)) longer.push({ locals, steps: [...previous.steps, step] });
          seen.add(key);
        }
      }
    }
    level = longer;
  }
  return { failure: null, steps: searched.steps };
}

/** The states of single nodes, and the transitions between them. */
class LocalStates {
  /** How many have run the learner's code. */
  transitions = 0;
  readonly #learner: Learner;
  readonly #name: TypeName;
  /** By `unorderedKeyOf`, and by JSON, which is quicker. */
  readonly #known = new Map<string, Local>();
  readonly #byText = new Map<string, Local>();

  constructor(learner: Learner, name: TypeName) {
    this.#learner = learner;
    this.#name = name;
  }

  start(id: string): Local {
    return this.#localOf(this.#replay(id, []), []);
  }

  /** Each step that changes a node, with the place of that node and its next state. */
  successorsOf(locals: readonly Local[]) {
    const mayEdit = locals.reduce((sum, { editCount }) => sum + editCount, 0) < searched.edits[this.#name];
    const successors: { readonly at: number; readonly step: Step; readonly local: Local | null }[] = [];
    for (const [at, own] of locals.entries()) {
      const isNext = at === 0 || locals[at - 1]?.editCount !== 0;
      for (const cause of [...(mayEdit && isNext ? own.edits : []), ...locals.toSpliced(at, 1)]) {
        if (!own.after.has(cause)) own.after.set(cause, this.#follow(own, inputOf(own, cause)));
        const local = own.after.get(cause) ?? null;
        if (local !== own) successors.push({ at, step: inputOf(own, cause).step, local });
      }
    }
    return successors;
  }

  #follow(own: Local, input: Input): Local | null {
    beat();
    this.transitions += 1;
    this.#learner.journal.clear();
    const running = own.pair;
    own.pair = null;
    const local = orStop(() => {
      const pair = running ?? this.#replay(own.sent.from, own.inputs);
      this.#take(pair, input, own.inputs.length);
      const problem = problemOf(pair, own.sent.value, input.sender, input.step);
      return problem === null ? this.#localOf(pair, [...own.inputs, input]) : null;
    });
    return local instanceof Stop ? null : local;
  }

  #replay(id: string, inputs: readonly Input[]): Pair {
    this.#learner.entropy = createRandom(id);
    const pair = createPair(this.#learner, this.#name, id, searched.nodes);
    for (const [place, input] of inputs.entries()) this.#take(pair, input, place);
    return pair;
  }

  /** An edit must get the same ids from `crypto` in each replay. */
  #take(pair: Pair, { step, sender }: Input, place: number): void {
    if (sender === undefined) this.#learner.entropy = createRandom(`${pair.id} ${place}`);
    apply(pair, step, sender);
  }

  #localOf(pair: Pair, inputs: readonly Input[]): Local {
    const sent = sentBy(pair);
    const editCount = inputs.filter(({ sender }) => sender === undefined).length;
    const text = JSON.stringify([editCount, sent]);
    const local = this.#byText.get(text) ?? this.#add(sent, inputs, editCount);
    this.#byText.set(text, local);
    local.pair = pair;
    return local;
  }

  #add(sent: Sent, inputs: readonly Input[], editCount: number): Local {
    const key = `${editCount} ${unorderedKeyOf(sent)}`;
    // No two edits of a run have the same letter. Bugs that need a second item are left to the other cases.
    const actions = types[this.#name].actionsAt(sent.value, editCount * ids.length + ids.indexOf(sent.from));
    const edits = actions
      .filter(([, item]) => item !== "tea")
      .map((action): Input => ({ step: [sent.from, ...action] }));
    const number = this.#known.size;
    const local = this.#known.get(key) ?? { number, inputs, sent, edits, editCount, after: new Map(), pair: null };
    this.#known.set(key, local);
    return local;
  }
}

/** Most copies are sets, whose parts are in the order of their arrival. Only among numbers does a position mean something. */
function unorderedKeyOf(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const isSet = Array.isArray(value) && value.every((part) => typeof part !== "number");
  const parts = Object.entries(value).map(([name, part]) => (isSet ? "" : name) + unorderedKeyOf(part));
  return `(${parts.sort()})`;
}

function inputOf({ sent: { from } }: Local, cause: Input | Local): Input {
  return "sent" in cause ? { step: [from, "merge", cause.sent.from], sender: cause.sent } : cause;
}
