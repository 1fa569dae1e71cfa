/**
 * The steps of a run that are still to come. A fault waits for its target, and then lasts as long as planned. The faults after it
 * and the end of the run are delayed by the same time, but active faults end on time, since their end may bring the target back.
 */

import type { Experiment, Fault } from "./model.ts";
import type { TargetEvent } from "./run-result.ts";
import { inOrder, type Occurrence, planOccurrences, type Step, stepsOf } from "./schedule.ts";
import { isLasting, type Lack } from "./targets.ts";

/** How long a fault waits for its target. */
const targetWaitUsMax = 30_000_000;
const retryEveryUs = 20_000;

/** The result of a wait, without its time. */
export type EndedWait = Omit<TargetEvent, "atUs">;

/** What is due: a step, the end of a wait, both, or nothing while a fault waits. */
export type Due = { readonly step?: Step; readonly wait?: EndedWait };

/** The agenda of one run. Its times are positions in the schedule, which stands still while a person or the hardware works. */
export class Agenda {
  readonly #durationUs: number;
  /** The occurrences that have not begun, at their planned times. */
  readonly #occurrences: Occurrence[];
  /** The turns and ends of the active faults, at their actual times. */
  #ofActive: Step[] = [];
  /** The sum of all waits so far. */
  #delayUs = 0;
  /** The wait of the first occurrence. Reset when that begins, or is given up. */
  #wait: { readonly lacked: Lack; readonly waitedUs: number } | null = null;
  /** The faults whose latest occurrence was given up. They do not wait again, so that a run with many repetitions ends. */
  readonly #givenUp = new Set<Fault>();

  constructor(experiment: Pick<Experiment, "faults" | "durationUs">) {
    this.#durationUs = experiment.durationUs;
    this.#occurrences = [...planOccurrences(experiment)];
  }

  /** When to call `take`; `null` after the last step. */
  get nextUs(): number | null {
    const nextUs = Math.min(this.#beginUs, this.#ofActive[0]?.atUs ?? Number.POSITIVE_INFINITY);
    return Number.isFinite(nextUs) ? nextUs : null;
  }

  /** When the experiment ends, unless a fault waits again. */
  get endUs(): number {
    return this.#durationUs + this.#delayUs;
  }

  /** A position for a progress bar, which stands still during waits; and for how long a fault has been waiting, if one is. */
  progressAt(atUs: number): { readonly scheduleUs: number; readonly waitedUs: number | null } {
    return { scheduleUs: Math.max(0, atUs - this.#delayUs), waitedUs: this.#wait?.waitedUs ?? null };
  }

  /** Takes what is due at `nextUs`. @param lackOf why an occurrence cannot begin now; `null` if it can */
  take(lackOf: (occurrence: Occurrence) => Lack | null): Due {
    const [ofActive] = this.#ofActive;
    if (ofActive !== undefined && ofActive.atUs <= this.#beginUs) {
      this.#ofActive.shift();
      return { step: ofActive };
    }
    const [occurrence] = this.#occurrences;
    if (occurrence === undefined) return {};
    const { fault, line } = occurrence;
    const lack = lackOf(occurrence);
    const waitedUs = this.#wait?.waitedUs ?? 0;
    if (lack !== null && !isLasting(lack) && !this.#givenUp.has(fault) && waitedUs < targetWaitUsMax) {
      this.#wait = { lacked: lack, waitedUs: waitedUs + retryEveryUs };
      this.#delayUs += retryEveryUs;
      return {};
    }
    const lacked = lack ?? this.#wait?.lacked;
    const ended = lacked && {
      wait: { kind: "target", fault, line, lacked, waitedUs, happens: lack === null } as const,
    };
    this.#wait = null;
    this.#occurrences.shift();
    if (lack !== null) {
      this.#givenUp.add(fault);
      return { ...ended };
    }
    this.#givenUp.delete(fault);
    return { ...ended, step: this.#begin(occurrence) };
  }

  get #beginUs(): number {
    return (this.#occurrences[0]?.beginUs ?? Number.POSITIVE_INFINITY) + this.#delayUs;
  }

  #begin({ beginUs, endUs, ...planned }: Occurrence): Step {
    const delayUs = this.#delayUs;
    const [begin, ...others] = stepsOf({ ...planned, beginUs: beginUs + delayUs, endUs: endUs && endUs + delayUs });
    this.#ofActive = inOrder([...this.#ofActive, ...others]);
    return begin;
  }
}
