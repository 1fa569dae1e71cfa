/** Models whose states grow, and histories of a correct system that crashes often. */

import { createRandom, type Random } from "../../../device/random.ts";
import type { Call, Growth, Model } from "./model.ts";

type Input = { readonly type: string; readonly item?: number };

/** A model, and the request with this number. */
export type Subject = {
  readonly model: Model<unknown, Input>;
  readonly request: (random: Random, index: number) => Input;
};

function collection<State>(
  initial: State,
  add: (state: State, item: number) => State,
  show = (state: State): unknown => state,
): Subject {
  const step = (state: State, { type, item = 0 }: Input) =>
    type === "add" ? { state: add(state, item) } : { state, output: show(state) };
  return {
    model: { initial, step },
    request: (random, item) => (random.chance(1, 2) ? { type: "add", item } : { type: "read" }),
  };
}

function queue(addsOfSix: number): Subject {
  const step = (state: readonly number[], { type, item = 0 }: Input) =>
    type === "add" ? { state: [...state, item] } : { state: state.slice(1), output: state[0] ?? null };
  return {
    model: { initial: [], step },
    request: (random, item) => (random.chance(addsOfSix, 6) ? { type: "add", item } : { type: "take" }),
  };
}

const sorted = (items: Iterable<number>): number[] => [...items].sort((one, other) => one - other);

/** In these, nothing is ever removed. */
export const growing = {
  list: collection<readonly number[]>([], (state, item) => [...state, item]),
  "list, newest first": collection<readonly number[]>([], (state, item) => [item, ...state]),
  "list of records": collection<readonly object[]>([], (state, id) => [...state, { id, text: `note ${id}` }]),
  string: collection("", (state, item) => `${state}x${item}`),
  "sorted set": collection<readonly number[]>([], (state, item) => sorted(new Set([...state, (item * 37) % 401]))),
  Set: collection<ReadonlySet<number>>(new Set(), (state, item) => new Set([...state, item]), sorted),
  counter: collection(0, (state, item) => state + 1 + (item % 9)),
} satisfies Record<string, Subject>;

/** What each of them could declare. */
export const growthOf: Readonly<Record<keyof typeof growing, Growth>> = {
  list: "at the end",
  "list, newest first": "at the start",
  "list of records": "at the end",
  string: "at the end",
  "sorted set": "unordered",
  Set: "unordered",
  counter: "unordered",
};

/** In these, calls also remove. */
export const changing = {
  queue: queue(3),
  "long queue": queue(4),
  "list of the last 30": collection<readonly number[]>([], (state, item) => [...state, item].slice(-30)),
} satisfies Record<string, Subject>;

/** `lostAfter`: from this share of the calls on, the system acknowledges one addition without making it. */
export type Shape = {
  readonly calls: number;
  readonly unanswered: number;
  readonly seed: number;
  readonly lostAfter?: number;
};

/** Neighbouring calls often overlap. A crash leaves up to three unanswered, each of which takes effect at once or never. */
export function historyOf(
  { model, request }: Subject,
  { calls, unanswered, seed, lostAfter = 1 }: Shape,
): Call<Input>[] {
  const random = createRandom(seed);
  let [state, crashed, lostFrom] = [model.initial, 0, lostAfter * calls];
  return Array.from({ length: calls }, (_, index): Call<Input> => {
    if (crashed === 0 && random.chance(unanswered, 2 * calls)) crashed = random.between(1, 4);
    const spread = (): number => (random.chance(1, 4) ? random.between(1, 25) : 1);
    const [input, start, end] = [request(random, index), 10 * index - spread(), 10 * index + spread()];
    const [next] = [model.step(state, input, undefined, false)].flat();
    if (crashed > 0) {
      crashed -= 1;
      if (random.chance(1, 2)) state = next?.state;
      return { input, start };
    }
    if (index >= lostFrom && input.type === "add") lostFrom = Number.POSITIVE_INFINITY;
    else state = next?.state;
    return { input, output: next?.output, start, end };
  });
}
