/** Runs a learner's copies of a data type beside correct ones, and compares them after each step. */

import { growOnlyCounter, observedRemoveSet } from "../../../../device/algorithms/crdt/index.ts";
import type { Json } from "../../../../device/json.ts";
import { type Body, type Node, startProgram } from "../../../../device/node/index.ts";
import { shortened } from "../../../base/words.ts";
import { type FigureEvent, pictured } from "../../../experiment/report/figure.ts";
import type { Sentence } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { askToSend, type Exchange, playOfExchanges } from "../../play/exchanges.ts";
import { Caller, problemOfRun } from "../../scenes/caller.ts";
import type { Finding } from "../../scenes/cases.ts";
import {
  ignoreResult,
  numberReader,
  type Reader,
  readerOf,
  readItems,
  readJson,
  wrongResult,
} from "../../scenes/results.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { copyFromLearner, type Learner } from "../../script/learner.ts";
import { substitutesOfNode } from "../../script/missing-globals.ts";
import type { Play } from "../../trace/play.ts";
import type { Counter, List, Mergeable } from "../../types.ts";

/**
 * A person calls a method at a node. `merge` has the node whose copy arrives and, for an old copy, the index of the step after
 * which it was sent. `wait` has the number of years since the start.
 */
export type Step = readonly [node: string, method: string, ...given: (string | number)[]];

/** A step without its node. */
export type Action = readonly [method: string, ...given: (string | number)[]];

/** What a copy shows. */
export type Value = number | string | readonly string[];
type Copy = Mergeable & { readonly value: () => Value };

/** A data type that learners implement, with its reference model. */
type DataType = {
  readonly methods: readonly string[];
  readonly readValue: Reader<Value>;
  /** Creates a correct copy. It takes the same steps as the learner's, with the node's previous value appended. */
  readonly create: (id: string) => Copy;
  /** The actions possible at a node that shows `value`. `number` is the step's number. */
  readonly actionsAt: (value: Value, number: number) => readonly Action[];
  readonly describe: (step: Step) => string;
  /** Cases that `actionsAt` cannot produce. */
  readonly examples?: readonly (readonly Step[])[];
  /** For the long case: what a value consists of, how to add the `number`th of them, and how to remove it again. */
  readonly unit: string;
  readonly addition: (number: number) => Action;
  readonly removal?: (number: number) => Action;
};

export type TypeName = "counter" | "list" | "text";

/** A different letter for each step of a run. Some are popular separators. */
export const alphabet = "abcdefghijkl 0:,|-AB.#mnopqrstuvwxyz";
export const letterOf = (number: number) => alphabet.charAt(number % alphabet.length);

/**
 * Eight times, two people type at the same place and exchange copies. That place moves by `stride` letters each time. The third
 * node misses all of it, and has typed at the first place too.
 */
function nestedTies(stride: number, [one, other, absent]: readonly [string, string, string]): readonly Step[] {
  const rounds = Array.from({ length: 8 }, (_, round): readonly Step[] => [
    [one, "insert", stride * round, letterOf(2 * round)],
    [other, "insert", stride * round, letterOf(2 * round + 1)],
    [one, "merge", other],
    [other, "merge", one],
  ]);
  return [...rounds.flat(), [absent, "insert", 0, "z"], [absent, "merge", one], [one, "merge", absent]];
}

export const types: Record<TypeName, DataType> = {
  counter: {
    methods: ["add"],
    // NaN comes from an earlier step, which the story shows.
    readValue: numberReader("a number", () => true),
    create(id) {
      const counter = growOnlyCounter(id);
      return { ...counter, add: () => counter.add(1) } satisfies Counter;
    },
    actionsAt: () => [["add"]],
    describe: ([node]) => `A person clicks at ${node}`,
    unit: "click",
    addition: () => ["add"],
  },
  list: {
    methods: ["add", "remove"],
    readValue(result, name) {
      const items = readItems(result, name);
      if (typeof result !== "string" && items.every((item) => typeof item === "string")) return items;
      throw wrongResult(name, result, "a list of strings");
    },
    create(id) {
      const set = observedRemoveSet(id);
      return { ...set, value: () => set.value().map(String) } satisfies List;
    },
    actionsAt(value) {
      const removes = (Array.isArray(value) ? value : []).map((item): Action => ["remove", item]);
      // A second item makes a difference only beside the first one.
      return removes.length === 0 ? [["add", "milk"]] : [["add", "milk"], ["add", "tea"], ...removes];
    },
    describe: ([node, method, item]) => `A person at ${node} ${method}s ${textOf([String(item)])}`,
    unit: "item",
    addition: (number) => ["add", `item${number}`],
    removal: (number) => ["remove", `item${number}`],
  },
  text: {
    methods: ["insert", "remove"],
    readValue: readerOf("a string", (result) => typeof result === "string"),
    // The model is a bag of letters: letters that two people type at the same position may end up in either order.
    create(id) {
      const letters = observedRemoveSet(id);
      const present = () => letters.value().map(String);
      let typed = 0;
      return {
        ...letters,
        value: () => present().map((each) => each.charAt(0)),
        insert: (_position: number, letter: string) => letters.add(`${letter} ${id} ${typed++}`),
        remove: (position: number, shown: string) =>
          letters.remove(present().find((each) => each[0] === shown[position]) ?? ""),
      };
    },
    actionsAt(value, number) {
      const positions = Array.from(String(value), (_, position) => position);
      const letter = letterOf(number);
      const inserts = [...positions, positions.length].map((position): Action => ["insert", position, letter]);
      return [...inserts, ...positions.map((position): Action => ["remove", position])];
    },
    describe: ([node, method, position, letter]) =>
      method === "insert"
        ? `A person at ${node} types "${letter}" at position ${position}`
        : `A person at ${node} deletes the letter at position ${position}`,
    examples: [
      [
        ["n1", "insert", 0, "a"],
        ["n1", "insert", 1, "a"],
        ["n1", "remove", 0],
      ],
      [
        ["n1", "insert", 0, "a"],
        ["n2", "insert", 0, "a"],
      ],
      [
        ["n1", "insert", 0, "a"],
        ["n1", "remove", 0],
        ["n1", "insert", 0, "a"],
        ["n1", "insert", 0, "a"],
      ],
      // A word of 20 letters, typed between two others.
      Array.from({ length: 22 }, (_, at): Step => ["n1", "insert", Math.max(0, at - 1), letterOf(at)]),
      // Before, between or after the letters that have just tied.
      ...[0, 1, 2].flatMap((stride) => [
        nestedTies(stride, ["n1", "n2", "n3"]),
        nestedTies(stride, ["n2", "n3", "n1"]),
      ]),
    ],
    unit: "letter",
    // Each round of letters fills the gaps of the one before, because numbers run out if all are typed at one place.
    addition: (number) => ["insert", 2 * (number - 2 ** (31 - Math.clz32(number))), letterOf(number)],
    removal: () => ["remove", 0],
  },
};

/** What is wrong with a run, and the steps that were possible after its last one. */
type Run = { readonly finding: Finding | null; readonly next: readonly Step[] };

/** The learner's copy. Its functions throw a `Stop` if the code fails. */
type LearnersCopy = Copy & {
  edit(method: string, given: readonly Json[]): void;
  /** Advances the node's clock to `nowMs`, and runs its timers. */
  advance(nowMs: number): void;
};

/** A node with the learner's copy and a correct one. */
export type Pair = { readonly id: string; readonly copy: LearnersCopy; readonly model: Copy; value: Value };

/**
 * Takes the steps. Then the cables are healed, and each node receives every other node's copy twice, and then, late, each
 * earlier state of it. Stops at the first step after which a node shows a wrong value.
 */
export function runSteps(learner: Learner, name: TypeName, nodes: number, steps: readonly Step[]): Run {
  beat();
  learner.journal.clear();
  const type = types[name];
  const ids = actorsOf(nodes);
  const pairs = new Map<string, Pair>();
  const events: FigureEvent[] = [];
  const story: Sentence[] = [];
  const taken: Step[] = [];
  /** By index of an edit: the state after it. */
  const earlier = new Map<unknown, Sent>();

  function take(step: Step): string | null {
    const [id, method, from, edit] = step;
    const pair = pairAt(pairs, id);
    const before = pair.value;
    taken.push(step);
    const sender = method === "merge" ? (earlier.get(edit) ?? sentBy(pairAt(pairs, String(from)))) : undefined;
    const event = sender
      ? `${id} receives ${earlier.has(edit) ? "an old" : "the"} copy of ${from}`
      : type.describe(step);
    // This sentence stays as it is if the code fails.
    story.push({ text: `${event}.`, place: null });
    apply(pair, step, sender);
    const shown = textOf(pair.value);
    events.push({ node: id, mark: sender === undefined ? "●" : "▶", text: shown });
    story.splice(-1, 1, { text: `${event}. It shows ${shown}.`, place: null });
    if (sender === undefined) earlier.set(taken.length - 1, sentBy(pair));
    return problemOf(pair, before, sender, step);
  }

  let next: readonly Step[] = [];
  const problem = problemOfRun({ story }, () => {
    for (const id of ids) pairs.set(id, createPair(learner, name, id, nodes));
    for (const [id, pair] of pairs) {
      const problem = problemOfNew(name, pair);
      if (problem === null) continue;
      story.push({ text: `${id} starts. It shows ${textOf(pair.value)}.`, place: null });
      return problem;
    }
    for (const step of steps) {
      if (!isPossible(step, pairAt(pairs, step[0]).value)) return null;
      const problem = take(step);
      if (problem !== null) return problem;
    }
    const merges = steps.length === 0 ? [] : exchanges(ids);
    const edits = [...pairs].flatMap(([id, { value }]) =>
      type.actionsAt(value, steps.length).map((action): Step => [id, ...action]),
    );
    next = [...edits, ...merges];
    const old = [...earlier].flatMap(([edit, { from }]) =>
      merges.filter((step) => step[2] === from).map((step): Step => [...step, Number(edit)]),
    );
    for (const step of [...merges, ...merges, ...old]) {
      const problem = take(step);
      if (problem !== null) return problem;
    }
    return null;
  });
  if (problem === null) return { finding: null, next };
  const play = learner.tracedLines && playOfSteps(nodes, taken);
  return { finding: { problem, story, play, ...pictured({ kind: "events", nodes: ids, events }) }, next: [] };
}

/** Of many nodes, only the first two and the last two act, which keeps a story short. */
export function actorsOf(nodes: number): readonly string[] {
  return boardsOf(nodes).filter((_, place) => place < 2 || place >= nodes - 2);
}

/** @throws {RangeError} if there is no such node */
export function pairAt(pairs: ReadonlyMap<string, Pair>, id: string): Pair {
  const pair = pairs.get(id);
  if (pair === undefined) throw new RangeError(`There is no node ${id}.`);
  return pair;
}

/** The moves that repeat these steps on nodes. */
export function playOfSteps(nodes: number, steps: readonly Step[]): Play {
  const taken = steps.map(([node, ...action]): Exchange[] =>
    action[0] === "merge" ? [] : [{ node, body: editRequest(action) }],
  );
  for (const [at, [node, method, from, sentAfter = at]] of steps.entries()) {
    if (method !== "merge") continue;
    const asking = askToSend(String(from), node);
    taken[Number(sentAfter)]?.push(asking);
    taken[at]?.push({ arrivalOf: asking });
  }
  return playOfExchanges(actorsOf(nodes), nodes, "copy", taken.flat());
}

/** Takes a step on the learner's copy and on the correct one. */
export function apply(pair: Pair, [, method, ...given]: Step, sender: Sent | undefined): void {
  const { copy, model } = pair;
  if (sender === undefined) {
    copy.edit(method, given);
    Reflect.apply(Reflect.get(model, method), model, [...given, pair.value]);
  } else {
    copy.merge(sender.state);
    model.merge(sender.modelState);
  }
  pair.value = copy.value();
}

/** A step as a person's request to a node. */
export function editRequest(action: Action): Body {
  return action[0] === "wait" ? { type: "wait", years: action[1] } : { type: "edit", action };
}

/** What is wrong with a copy that has just started, or `null`. */
export function problemOfNew(name: TypeName, { id, value }: Pair): string | null {
  if (sizeOf(value) === 0) return null;
  return `${id} shows ${textOf(value)}, although a new copy has no ${types[name].unit}s.`;
}

/** Whether a node that shows `value` has the position or item that a step needs, after other steps were left out. */
export function isPossible([, method, subject]: Step, value: Value): boolean {
  if (typeof subject === "number") return subject < sizeOf(value) + (method === "insert" ? 1 : 0);
  return method !== "remove" || (Array.isArray(value) && value.includes(subject));
}

export function edited(text: string, [, method, position, letter = ""]: Step): string {
  return [...text].toSpliced(Number(position), method === "remove" ? 1 : 0, String(letter)).join("");
}

/** What a node sends to the others, and what it shows at that time. */
export type Sent = { readonly from: string; readonly state: Json; readonly modelState: Json; readonly value: Value };

/** What a node would send now. */
export function sentBy({ id, copy, model, value }: Pair): Sent {
  return { from: id, state: copy.state(), modelState: copyFromLearner(model.state(), "state"), value };
}

/** Each node receives the copy of each other one. */
export function exchanges(ids: readonly string[]): readonly Step[] {
  return ids.flatMap((from) => ids.filter((id) => id !== from).map((to): Step => [to, "merge", from]));
}

/** Starts a node. Throws a `Stop` if the learner's code fails. */
export function createPair(learner: Learner, name: TypeName, id: string, nodes: number): Pair {
  const { methods, create, readValue } = types[name];
  // The node receives no messages: the lab exchanges its copies.
  const given: Node[] = [];
  const program = (node: Node) => {
    given.push(node);
    return {};
  };
  const turns = startProgram(program, { id, ids: boardsOf(nodes), saved: null, seed: id });
  turns.turn(0, null);
  Object.assign(learner.substitutes, substitutesOfNode);
  const caller = new Caller(learner, id);
  const { call } = caller.start(name, given, [...methods, "value", "state", "merge"]);
  const copy: LearnersCopy = {
    value: () => call("value", [], readValue),
    state: () => call("state", [], readState),
    merge: (state) => call("merge", [state], ignoreResult),
    edit: (method, values) => call(method, values, ignoreResult),
    advance: (nowMs) =>
      caller.step(
        () => "runs its timers",
        () => turns.turn(nowMs, null),
      ),
  };
  return { id, copy, model: create(id), value: copy.value() };
}

const readState: Reader<Json> = (result, name) => {
  if (result === undefined) throw wrongResult(name, result, "the data that `merge` gets at another node");
  return readJson(result, name);
};

/** What is wrong at a node after a step. `before` is its previous value; `sender` sent the copy that it merged. */
export function problemOf(
  { id, model, value }: Pair,
  before: Value,
  sender: Sent | undefined,
  step: Step,
): string | null {
  const right = model.value();
  if (contentOf(value) !== contentOf(right)) {
    if (typeof value !== "string") return `${id} shows ${textOf(value)}, but ${textOf(right)} is right.`;
    return `${id} shows ${textOf(value)}. It should have ${sizeOf(right) === 0 ? "no letters" : `these letters: ${textOf(right)}`}.`;
  }
  if (typeof value !== "string" || typeof before !== "string") return null;
  if (sender === undefined) {
    const expected = edited(before, step);
    return value === expected ? null : `${id} shows ${textOf(value)}, but ${textOf(expected)} is right.`;
  }
  if (!isSameOrder(before, value)) return `${id} showed ${textOf(before)}, and now it shows ${textOf(value)}.`;
  const other = String(sender.value);
  return isSameOrder(other, value) ? null : `${sender.from} shows ${textOf(other)}, but ${id} shows ${textOf(value)}.`;
}

/** Whether the letters that both texts have are in the same order. A repeated letter counts once. */
function isSameOrder(one: string, other: string): boolean {
  const common = (text: string, within: string) =>
    [...new Set(text)].filter((letter) => within.includes(letter)).join("");
  return common(one, other) === common(other, one);
}

export function sizeOf(value: Value): number {
  return typeof value === "number" ? value : value.length;
}

/** A value's contents, ignoring order. */
function contentOf(value: Value): string {
  return typeof value === "number" ? String(value) : JSON.stringify([...value].sort());
}

/** Long enough for the unusual strings, which are abbreviated later. */
const shownLengthMax = 2_500;

export function textOf(value: Value): string {
  if (typeof value === "number") return String(value);
  if (typeof value === "string") return `"${shortened(value, shownLengthMax)}"`;
  const items = value.map((item) => (/^\w+$/.test(item) ? item : `"${item}"`));
  return shortened(items.join(", "), shownLengthMax) || "nothing";
}
