/**
 * Treats events with equal times as concurrent. A coarse clock gives a completion and an invocation the same time, and
 * a recorder that sorts by time may then write them in the wrong order.
 */

import type { VerdictName } from "../check.ts";

/** An invocation or a completion. */
export type Moment = {
  readonly process: string;
  readonly isInvocation: boolean;
  /** Its place in the real-time order. */
  readonly position: number;
  readonly time: number | null;
};

/** The new positions of the events that move, by their old ones. */
export type Moves = ReadonlyMap<number, number>;

/** Another order of events. */
export type Reordering = {
  readonly moved: Moves;
  /** Whether some process's own operations overlap in it. */
  readonly overlapsOwn: boolean;
};

/**
 * Moves invocations before the completions of the same time. One process that completes an operation and invokes its
 * next one at that time keeps its order. No order of events does so for two processes without ordering one after the
 * other, which could make a correct history invalid.
 */
export function concurrentOrder(moments: readonly Moment[]): Reordering {
  const moved = new Map<number, number>();
  let overlapsOwn = false;
  for (const tie of tiesOf(moments)) {
    const completed = new Set<string>();
    const continuing = new Set<string>();
    for (const { process, isInvocation } of tie) {
      if (!isInvocation) completed.add(process);
      else if (completed.has(process)) continuing.add(process);
    }
    const [kept] = continuing;
    overlapsOwn ||= continuing.size > 1;
    const rank = ({ process, isInvocation }: Moment): number => (process === kept ? 1 : isInvocation ? 0 : 2);
    for (const [index, { position }] of tie.toSorted((a, b) => rank(a) - rank(b)).entries()) {
      const target = tie[index]?.position ?? position;
      if (target !== position) moved.set(position, target);
    }
  }
  return { moved, overlapsOwn };
}

type LinedMoment = Moment & { readonly line: number };
type End = readonly [position: number | null, time: number | null, line: number | null];

/** The moments of an operation. An open one has only its invocation. */
export function momentsOfEnds(
  process: string,
  ...ends: readonly [invocation: End, completion: End]
): readonly LinedMoment[] {
  return ends
    .map(([position, time, line], index) =>
      position === null || line === null ? null : { process, isInvocation: index === 0, position, time, line },
    )
    .filter((moment) => moment !== null);
}

/** What differs between the formats when events change their places. */
type Ordered<Op, Result> = {
  readonly momentsOf: (operation: Op) => readonly LinedMoment[];
  /** Checks the history after some of its events have moved. */
  readonly check: (moved: Moves) => Result;
};

/** Checks a history in the order that the user asked for, and notes if equal times decide an `invalid`. */
export function withEqualTimes<
  Op,
  Result extends { readonly verdict: VerdictName; readonly operations: readonly Op[] },
>(
  operations: readonly Op[],
  { equalTimes }: { readonly equalTimes?: "ordered" | "concurrent" },
  { momentsOf, check }: Ordered<Op, Result>,
): { result: Result; notes: readonly string[] } {
  if (equalTimes === "concurrent") {
    const { moved, overlapsOwn } = concurrentOrder(operations.flatMap(momentsOf));
    const result = check(moved);
    const note =
      "Several processes complete an operation and invoke their next one at the same time. " +
      "Some of these operations of one process count as concurrent too.";
    return { result, notes: overlapsOwn && result.verdict === "valid" ? [note] : [] };
  }
  const result = check(new Map());
  if (result.verdict !== "invalid") return { result, notes: [] };
  const moments: LinedMoment[] = [];
  for (const operation of operations) moments.push(...momentsOf(operation));
  const tie = firstTie(result.operations.flatMap(momentsOf)) ?? firstTie(moments);
  const otherwise = tie === null ? "invalid" : check(concurrentOrder(moments).moved).verdict;
  if (tie === null || otherwise === "invalid") return { result, notes: [] };
  const [{ line: first }, { line: second }] = tie;
  const note =
    `The verdict ${otherwise === "valid" ? "depends" : "may depend"} on the order of events that have the same time, ` +
    `such as ${first === second ? `two in line ${first}` : `those in lines ${first} and ${second}`}. ` +
    `With --equal-times concurrent, such events count as concurrent, and the verdict is ${otherwise}.`;
  return { result, notes: [note] };
}

/** A completion, and a later invocation of another process at the same time; `null` if there are none. */
function firstTie<Event extends Moment>(moments: readonly Event[]): readonly [Event, Event] | null {
  for (const tie of tiesOf(moments)) {
    // Of two completions by different processes, one is not that of the invoking process.
    const completions: Event[] = [];
    for (const moment of tie) {
      const other = completions.find(({ process }) => process !== moment.process);
      if (moment.isInvocation && other !== undefined) return [other, moment];
      if (!moment.isInvocation && completions.length < 2 && completions[0]?.process !== moment.process) {
        completions.push(moment);
      }
    }
  }
  return null;
}

/** The runs of consecutive events that have the same time. */
function* tiesOf<Event extends Moment>(moments: readonly Event[]): Generator<readonly Event[]> {
  let tie: Event[] = [];
  for (const moment of moments.toSorted((a, b) => a.position - b.position)) {
    if (moment.time === null || moment.time !== tie[0]?.time) {
      if (tie.length > 1) yield tie;
      tie = [];
    }
    tie.push(moment);
  }
  if (tie.length > 1) yield tie;
}
