/** The histories of the exercise. None is stored with a verdict or a placement: the checker finds those. */

import { createRandom } from "../../../../../device/random.ts";

/** An operation on the stock, which is 0 at first. No two ends of a history's calls have the same time. */
export type Call = {
  readonly client: (typeof clients)[number];
  /** `add` adds 1. */
  readonly op: "read" | "write" | "add";
  /** What a write stores, or what the others return. */
  readonly value: number;
  readonly from: number;
  readonly to: number;
  /** The client gave up at `to`, and calls no more. */
  readonly isOpen?: boolean;
};

/** `calls` are in the order of their beginnings. `lesson` is shown after the right answer. */
export type Puzzle = { readonly task: string; readonly calls: readonly Call[]; readonly lesson?: string };

export const clients = ["A", "B", "C"] as const;

function call(client: Call["client"], op: Call["op"], value: number, from: number, to: number): Call {
  return { client, op, value, from, to };
}

export const puzzles: readonly Puzzle[] = [
  {
    task: "A shop's stock is 0. Each bar is an operation on it, from request to answer. Click or tap each bar to place a dot: the moment at which it takes effect.",
    calls: [call("B", "read", 0, 1, 3), call("A", "write", 5, 4, 6), call("B", "read", 5, 7, 9)],
    lesson: "These bars do not overlap, so any dots give the same order.",
  },
  {
    task: "Two reads overlap a write. One gets the new stock, and the other the old one. Place the dots, and drag them until both answers are right.",
    calls: [call("A", "write", 5, 1, 8), call("B", "read", 5, 2, 7), call("C", "read", 0, 4, 9)],
    lesson: "Operations that overlap may take effect in either order, whichever began first.",
  },
  {
    task: "From here on, the database may have a bug. Find moments that explain every answer, or declare that impossible.",
    calls: [call("A", "write", 5, 1, 4), call("B", "read", 0, 2, 5), call("C", "read", 0, 6, 9)],
    lesson: "The write had ended before C began. Such an outdated answer is called a stale read.",
  },
  {
    task: "B's write begins later than A's, and ends later. Yet C reads A's value. Can that be right?",
    calls: [call("A", "write", 5, 1, 5), call("B", "write", 3, 3, 6), call("C", "read", 5, 7, 9)],
    lesson: "A's request may have been slow on its way, so that B's arrived first.",
  },
  {
    task: "Again two reads overlap a slow write, and get different answers. Do any moments explain both?",
    calls: [call("A", "write", 5, 1, 9), call("B", "read", 5, 2, 4), call("C", "read", 0, 6, 8)],
    lesson: "A write has only one moment. Once a read has returned the new value, no later read may get the old one.",
  },
  {
    task: "Two customers each return a teapot. A and B each add 1 to the stock in one operation, which answers with the new stock. Both get 1. Can that be right?",
    calls: [call("A", "add", 1, 1, 7), call("B", "add", 1, 3, 9)],
    lesson:
      "Whichever comes second must get 2. This bug is called a lost update. In the optional lab 1, you can repair one.",
  },
  {
    task: "A and B get no answer, and give up. Such a write may still take effect later, on the dashed part, or never: then it needs no dot.",
    calls: [
      { ...call("A", "write", 5, 1, 3), isOpen: true },
      { ...call("B", "write", 3, 2, 4), isOpen: true },
      call("C", "read", 0, 5, 7),
      call("C", "read", 5, 8, 10),
    ],
    lesson: "A's write took effect after A gave up, and B's perhaps never. No answer does not mean no effect.",
  },
];

/** Counts from 1. Past the last of `puzzles`, the number is the seed of a random one. */
export function puzzleOf(number: number): Puzzle {
  const task = "A random history, for practice. Find moments that explain every answer, or declare that impossible.";
  return puzzles[number - 1] ?? { task, calls: randomCalls(number) };
}

/** Runs five calls on a correct row. Then it changes one answer, which other moments may or may not explain. */
function randomCalls(seed: number): readonly Call[] {
  const random = createRandom(seed);
  const ops: Call["op"][] = ["write", random.pick(["write", "add"]), "read", random.pick(["read", "add"]), "read"];
  const calls: Call[] = [];
  const running = new Map<Call["client"], { op: Call["op"]; from: number; value?: number }>();
  let [time, stock] = [0, 0];
  while (ops.length + running.size > 0) {
    const client = random.pick(clients.filter((name) => !calls.some((each) => each.client === name && each.isOpen)));
    const begun = running.get(client);
    if (begun === undefined) {
      const op = ops.shift();
      if (op !== undefined) running.set(client, { op, from: ++time });
    } else if (begun.value === undefined) {
      stock = { read: stock, add: stock + 1, write: 2 * begun.from }[begun.op];
      begun.value = stock;
    } else {
      const isOpen = begun.op === "write" && random.chance(1, 5);
      calls.push({ ...begun, client, value: begun.value, to: ++time, isOpen });
      running.delete(client);
    }
  }
  const changed = random.pick(calls.filter(({ op }) => op === "read"));
  const value = random.pick([0, ...calls.map((each) => each.value)].filter((each) => each !== changed.value));
  return calls.map((each) => (each === changed ? { ...each, value } : each)).sort((a, b) => a.from - b.from);
}

/** Such as `B reads 5`. */
export function labelOf({ client, op, value, isOpen }: Call): string {
  return `${client} ${op === "add" ? "adds 1 and gets" : `${op}s`} ${value}${isOpen ? " (no answer)" : ""}`;
}
