/**
 * Treats events with equal times as concurrent. A coarse clock gives a completion and an invocation the same time, and
 * a recorder that sorts by time may then write them in the wrong order.
 */

/** An invocation or a completion. */
export type Moment = {
  readonly process: string;
  readonly isInvocation: boolean;
  /** Its place in the real-time order. */
  readonly position: number;
  readonly time: number | null;
};

/** Another order of events. */
export type Reordering = {
  /** The new positions of the events that move, by their old ones. */
  readonly moved: ReadonlyMap<number, number>;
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

/** A completion, and a later invocation of another process at the same time; `null` if there are none. */
export function firstTie<Event extends Moment>(moments: readonly Event[]): readonly [Event, Event] | null {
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
