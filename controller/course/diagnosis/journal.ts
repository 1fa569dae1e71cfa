/** The steps in which a learner's code runs, and what it prints in each. */

import type { Message } from "../../../device/node/index.ts";
import type { Violation } from "../trace/marks.ts";
import type { Recording } from "../trace/recording.ts";
import type { Print } from "../trace/trace.ts";

/** One call of the learner's code. */
export type Step = {
  /** Counts from 1 in each run. */
  readonly number: number;
  /** A node, thread, board or copy. */
  readonly node: string;
  /** What it does, without its name. Example: `receives "vote" from n2`. */
  readonly describe: () => string;
};

/** A step of a node that exchanges messages. */
export type NodeStep = Step & {
  readonly atMs: number;
  /** The message that it handles. */
  readonly message: Message | null;
  /** Where its timer was started. */
  readonly timer: Origin | null;
  readonly sent: Sending[];
  /** A message of this step as the lab shows it. */
  readonly worded: (message: Message) => Message;
};

/** A line of the learner that ran in a step. */
export type Origin = { readonly step: NodeStep; readonly place: string | null };

/** A message, and where it was sent. */
export type Sending = Origin & { readonly message: Message };

/** What to record of a run. */
export type Focus = {
  /** The numbers of the steps whose lines are looked up, which is slow. Default: none. */
  readonly lined?: ReadonlySet<number>;
  /** Later turns are left out. Default: none are. */
  readonly endMs?: number | undefined;
  /** Ends the run after this many steps, since watching all of a storm takes long. Default: no limit. */
  readonly stepsMax?: number | undefined;
  /** Where a trace ends. Default: at the violation that the check finds. */
  readonly violation?: Violation | undefined;
};

/** Everything that nodes did in one run, up to its first error. */
export type NodeHistory = Focus & {
  readonly steps: NodeStep[];
  stop: { readonly step: NodeStep; readonly error: unknown; readonly lastCall?: string | null } | null;
};

/** How many of the last prints a failure has. */
export const printsMax = 30;
const latestMax = 8;
const loading: Step = { number: 0, node: "The file", describe: () => "is loaded" };

/** The journal of the run under way. */
export class Journal {
  /** The step that was begun last. */
  step: Step = loading;
  /** The last steps of the run, the earliest first. */
  latest: Step[] = [];
  /** Set while a failure is repeated for its diagnosis or its trace. A search has no time for it. */
  history: NodeHistory | null = null;
  /** The trace under construction, whose latest step gets the prints. */
  recording: Recording | undefined;
  /** While set, prints are dropped: the run is over, or a check only looks at a node. */
  isMuted = false;
  /** Whether the code has printed in any run. Never reset. */
  hasPrinted = false;
  /** The last prints, which are closest to a failure, and the number of all. */
  #prints: Print[] = [];
  #printCount = 0;
  #stepCount = 0;

  /** Call this before each call of the learner's code. */
  begin(node: string, describe: () => string): Step {
    this.#stepCount += 1;
    this.step = { number: this.#stepCount, node, describe };
    if (this.latest.push(this.step) > latestMax) this.latest.shift();
    return this.step;
  }

  /** Adds a line to the current step. */
  print(text: () => string): void {
    this.hasPrinted = true;
    if (this.history === null || this.isMuted) return;
    const { node, describe, number } = this.step;
    const print = { node, step: describe(), stepNumber: number, text: text() };
    this.#printCount += 1;
    if (this.#prints.push(print) > printsMax) this.#prints.shift();
    this.recording?.print(print);
  }

  /** The run's last prints, and how many came before them. */
  get printed(): { readonly prints: readonly Print[]; readonly earlierPrints: number } {
    return { prints: [...this.#prints], earlierPrints: this.#printCount - this.#prints.length };
  }

  /** Starts a new run. */
  clear(): void {
    this.step = loading;
    this.latest = [];
    this.history &&= { ...this.history, steps: [], stop: null };
    this.isMuted = false;
    this.#prints = [];
    this.#printCount = 0;
    this.#stepCount = 0;
  }

  /** Makes a call whose prints and failure do not belong to the run. */
  muted<Result>(call: () => Result): Result {
    this.isMuted = true;
    try {
      return call();
    } finally {
      this.isMuted = false;
    }
  }

  /** Calls `run` and keeps its prints. Returns its result, and what its nodes did. */
  watch<Result>(run: () => Result, focus: Focus = {}): NodeHistory & { readonly result: Result } {
    const outer = this.history;
    this.history = { ...focus, steps: [], stop: null };
    this.clear();
    try {
      const result = run();
      return { ...this.history, result };
    } finally {
      this.history = outer;
      this.recording = undefined;
    }
  }
}
