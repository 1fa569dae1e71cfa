/** Ends endless loops and endless runs with an error, so that they fail a check as any exception does. */

import { pulse } from "../judge/pulse.ts";
import { LearnerMistake, Overrun } from "./mistakes.ts";

/** The name under which a script calls `onLoop`, once in so many iterations. */
export const loopGuard = { name: "adriftLoop", every: 64 } as const;

const callMsMax = 1_000;
const runMsMax = { search: 5_000, repetition: 30_000 };
/** For all runs of one check, or for all random runs at the end. The model answers need a few seconds. */
export const checkSecondsMax = 120;
/** Ends a loop that fills the memory in less than `callMsMax`. */
const iterationsMax = 2_000_000;
/** Shortening a failure repeats it hundreds of times, so a loop that was endless once gets less patience. */
const repeatedIterationsMax = 5_000;
/** Looking up a line takes a millisecond, and an endless recursion may send thousands of messages in one call. */
const linesPerCallMax = 100;
/** Reading the clock takes longer than a small call. */
const callsPerLook = 16;

/** The limits of one script. */
export class Limits {
  lastCalled: CallableFunction | null = null;
  /** The function that was called when the check ran out of time. From then on, each call throws. */
  calledAtTimeout: CallableFunction | null = null;
  /** When the script was loaded, which each job does anew. */
  readonly #loadedMs = pulse.watcher?.workedMs() ?? 0;
  #calls = 0;
  /** Calls of the learner's code that have not returned. They nest if a check's function calls the code back. */
  #depth = 0;
  /** The lines that were looked up in the outermost call. */
  #lines = 0;
  /** When a loop of the outermost call first looked at the clock; `null` before that. */
  #loopingSinceMs: number | null = null;
  /** By loop that was endless: its iterations from now on. */
  readonly #endless = new Map<number, number>();
  /** The calls since the last beat, and when they first looked at the clock. */
  #run = { beat: -1, calls: 0, sinceMs: 0 };
  /** Set by the first overrun, so that its repetitions end sooner, and all at the same call. */
  #callsMax = Number.POSITIVE_INFINITY;

  readonly #isRepetition: () => boolean;

  /** @param isRepetition Whether the run has ended before. Watching it makes it slower. */
  constructor(isRepetition: () => boolean) {
    this.#isRepetition = isRepetition;
  }

  /** Call this before each call of the learner's code. @throws {Overrun} */
  enter(called: CallableFunction): void {
    this.lastCalled = called;
    if (this.#depth === 0) {
      this.#checkTimeOfCheck(called);
      this.#countCall();
      this.#loopingSinceMs = null;
      this.#lines = 0;
      pulse.watcher?.onPulse(true);
    }
    this.#depth += 1;
  }

  /** Call this when that call has returned or thrown. */
  leave(): void {
    this.#depth -= 1;
    if (this.#depth === 0) pulse.watcher?.onPulse(false);
  }

  /** Whether there is time to look up the running line once more. */
  mayFindLine(): boolean {
    this.#lines += 1;
    return this.#lines <= linesPerCallMax;
  }

  /** Throws if a loop has run for too long. */
  onLoop(loop: number, iterations: number): void {
    const nowMs = pulse.watcher?.workedMs() ?? 0;
    this.#loopingSinceMs ??= nowMs;
    if (nowMs - this.#loopingSinceMs < callMsMax && iterations < (this.#endless.get(loop) ?? iterationsMax)) return;
    this.#endless.set(loop, Math.min(iterations, repeatedIterationsMax));
    throw new LearnerMistake("The code does not return. Does this loop end?");
  }

  #checkTimeOfCheck(called: CallableFunction): void {
    this.#calls += 1;
    const workedMs = this.#calls % callsPerLook === 0 ? (pulse.watcher?.workedMs() ?? 0) - this.#loadedMs : 0;
    if (workedMs > checkSecondsMax * 1_000) this.calledAtTimeout ??= called;
    if (this.calledAtTimeout !== null) throw new Overrun("The check has run out of time.");
  }

  #countCall(): void {
    if (this.#run.beat !== pulse.beats) this.#run = { beat: pulse.beats, calls: 0, sinceMs: 0 };
    const run = this.#run;
    run.calls += 1;
    if (run.calls % callsPerLook === 0 && run.calls <= this.#callsMax) {
      const nowMs = pulse.watcher?.workedMs() ?? 0;
      if (run.calls === callsPerLook) run.sinceMs = nowMs;
      if (nowMs - run.sinceMs > (this.#isRepetition() ? runMsMax.repetition : runMsMax.search))
        this.#callsMax = run.calls / 2;
    }
    if (run.calls > this.#callsMax) {
      throw new Overrun("Each call of your code returns, but the run takes far too long. What grows with each step?");
    }
  }
}
