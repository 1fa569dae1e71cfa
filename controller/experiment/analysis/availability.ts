/** Finds when clients got answers, and how long they waited without any. */

import { countLeading } from "../../../device/lists.ts";
import type { Operation } from "../../check/history/operations.ts";

/** A period in which operations were open and none completed `ok`. */
export type Stall = {
  readonly fromUs: number;
  readonly toUs: number;
  /** Whether it ended with an answer; otherwise the last client gave up, or the run ended. */
  readonly answered: boolean;
  /** How many operations were open during it. */
  readonly operations: number;
  /** The total duration of the slowest of them. */
  readonly longestUs: number;
};

/** The operations of a run that ended at `endUs`, in the order of their invocations. */
export class Availability {
  readonly #operations: readonly Operation[];
  readonly #endUs: number;
  /** The longest duration of an operation, which limits how far back to look for open ones. */
  readonly #openUsMax: number;

  constructor(operations: readonly Operation[], endUs: number) {
    this.#operations = operations;
    this.#endUs = endUs;
    this.#openUsMax = operations.reduce((most, each) => Math.max(most, this.#endOf(each) - each.invokedAtUs), 0);
  }

  /**
   * The time of the first success at or after `fromUs`. With `begunFromThen`, operations invoked before `fromUs` do not
   * count.
   */
  firstAnswerUs(fromUs: number, begunFromThen: boolean): number | null {
    let firstUs: number | null = null;
    for (let at = this.#firstSince(begunFromThen ? fromUs : fromUs - this.#openUsMax); ; at += 1) {
      const operation = this.#operations[at];
      if (operation === undefined || (firstUs !== null && operation.invokedAtUs > firstUs)) return firstUs;
      const endedUs = operation.completedAtUs;
      if (operation.outcome !== "ok" || endedUs === null || endedUs < fromUs) continue;
      firstUs = Math.min(firstUs ?? endedUs, endedUs);
    }
  }

  /** The number of operations invoked at `atUs` or later. */
  countSince(atUs: number): number {
    return this.#operations.length - this.#firstSince(atUs);
  }

  /** The stalls longer than `longerThanUs`, in the order of time. */
  stalls(longerThanUs: number): readonly Stall[] {
    return this.#gaps()
      .filter((gap) => lengthOf(gap) > longerThanUs)
      .flatMap((gap) => this.#waitIn(gap) ?? [])
      .filter((stall) => lengthOf(stall) > longerThanUs);
  }

  /** The longest stall; `null` if no client ever waited. */
  longestStall(): Stall | null {
    let longest: Stall | null = null;
    for (const gap of this.#gaps().toSorted((one, other) => lengthOf(other) - lengthOf(one))) {
      // A stall is never longer than the gap that contains it.
      if (longest !== null && lengthOf(gap) <= lengthOf(longest)) break;
      const stall = this.#waitIn(gap);
      if (stall !== null && (longest === null || lengthOf(stall) > lengthOf(longest))) longest = stall;
    }
    return longest;
  }

  /** The periods between consecutive answers. */
  #gaps(): readonly Gap[] {
    const answersUs = this.#operations
      .filter(({ outcome }) => outcome === "ok")
      .map((operation) => this.#endOf(operation))
      .sort((one, other) => one - other);
    const gaps: Gap[] = [];
    let fromUs = 0;
    for (const toUs of answersUs) {
      gaps.push({ fromUs, toUs, answered: true });
      fromUs = toUs;
    }
    return [...gaps, { fromUs, toUs: this.#endUs, answered: false }];
  }

  /** The stall within a gap. It may be shorter than the gap, which can begin or end with idle time. */
  #waitIn({ fromUs: lastUs, toUs, answered }: Gap): Stall | null {
    let fromUs = toUs;
    let untilUs = lastUs;
    let longestUs = 0;
    let operations = 0;
    for (let at = this.#firstSince(lastUs - this.#openUsMax); ; at += 1) {
      const operation = this.#operations[at];
      if (operation === undefined || operation.invokedAtUs >= toUs) break;
      const endedUs = this.#endOf(operation);
      if (endedUs <= lastUs) continue;
      operations += 1;
      fromUs = Math.min(fromUs, Math.max(operation.invokedAtUs, lastUs));
      untilUs = Math.max(untilUs, Math.min(endedUs, toUs));
      longestUs = Math.max(longestUs, endedUs - operation.invokedAtUs);
    }
    return operations === 0 ? null : { fromUs, toUs: untilUs, answered, operations, longestUs };
  }

  #endOf({ completedAtUs }: Operation): number {
    return completedAtUs ?? this.#endUs;
  }

  /** The index of the first operation invoked at `atUs` or later. */
  #firstSince(atUs: number): number {
    return countLeading(this.#operations, ({ invokedAtUs }) => invokedAtUs < atUs);
  }
}

/** A period without an answer, up to the next answer or the end of the run. */
type Gap = Pick<Stall, "fromUs" | "toUs" | "answered">;

function lengthOf({ fromUs, toUs }: Pick<Stall, "fromUs" | "toUs">): number {
  return toUs - fromUs;
}
