/** Explains the violation of a queue, in words and as a picture of the calls that show it. */

import { count, grouped } from "../../base/words.ts";
import { excerpt } from "../history/history.ts";
import type { TimedCall } from "../own-model/calls.ts";
import { linesOf } from "../own-model/dead-end.ts";
import type { Element, QueueCall, Violation } from "./elements.ts";

/** Whole sentences, a picture, and the calls in it. */
export type Explanation = {
  readonly reason: string;
  readonly diagram: string;
  readonly shown: readonly TimedCall<unknown, unknown>[];
  /** The place of the dequeue among them. */
  readonly wrong: number;
};

const elementsMax = 6;

/**
 * Draws the wrong dequeue among the calls that it contradicts.
 *
 * ```
 *    call 1  enqueue "a"      ├──┤
 *    call 2  enqueue "b"            ├──┤
 * ✗  call 3  dequeue → "b"                ├──┤
 * ```
 */
export function explainViolation(violation: Violation, calls: readonly QueueCall[]): Explanation {
  const { dequeue } = violation;
  const { problem, elements } = describe(violation, calls);
  const others = elements.slice(0, elementsMax).flatMap((each) => [each.enqueue, each.dequeue ?? dequeue]);
  const shown = [...new Set([dequeue, ...others])].sort((a, b) => a.start - b.start);
  const rows = shown.map((call) => ({
    call: call.timed,
    mark: call === dequeue ? "✗" : "",
    text: call.f === "enqueue" ? `enqueue ${textOf(call)}` : `dequeue → ${textOf(call)}`,
    note: "",
  }));
  const hidden = elements.length - elementsMax;
  const rest = hidden > 0 ? [`… and the calls of ${count(hidden, "more value")}`] : [];
  return {
    reason: `The dequeue of ${dequeue.timed.name} ${problem}`,
    diagram: ["That dequeue (✗), and the calls that it contradicts:", ...linesOf(rows), ...rest].join("\n"),
    shown: shown.map(({ timed }) => timed),
    wrong: shown.indexOf(dequeue),
  };
}

type Description = { readonly problem: string; readonly elements: readonly Element[] };

function describe(violation: Violation, calls: readonly QueueCall[]): Description {
  const { dequeue } = violation;
  const returned = `returned ${textOf(dequeue)}`;
  switch (violation.kind) {
    case "unexpected": {
      const { enqueue } = violation;
      return enqueue === undefined
        ? { problem: `${returned}, which was never enqueued, or only by a call that failed.`, elements: [] }
        : { problem: `${returned} before its enqueue started.`, elements: [{ enqueue, dequeue }] };
    }
    case "duplicated":
      return { problem: `${returned}, which was enqueued once but dequeued twice.`, elements: [violation.element] };
    case "reordered": {
      const { older, newer } = violation;
      const problem = `${returned}, but ${textOf(older.enqueue)} was enqueued earlier and must still have been in the queue.`;
      return { problem: problem + noteOnLoss([older], calls), elements: [older, newer] };
    }
    case "not empty": {
      const { present } = violation;
      const values = present.slice(0, elementsMax).map(({ enqueue }) => textOf(enqueue));
      if (present.length > elementsMax) values.push("a later value");
      const problem = `found the queue empty, but it must have held ${values.join(" or ")} at every moment of that call.`;
      return { problem: problem + noteOnLoss(present, calls), elements: present };
    }
    default:
      return violation satisfies never;
  }
}

/** Explains why unknown outcomes do not account for an element that no dequeue returned. Empty if there is none. */
function noteOnLoss(elements: readonly Element[], calls: readonly QueueCall[]): string {
  const lost = elements.find(({ dequeue }) => dequeue?.outcome !== "ok");
  if (lost === undefined) return "";
  const note = ` No dequeue returned ${textOf(lost.enqueue)}.`;
  const unanswered = calls.filter(({ f, outcome }) => f === "dequeue" && outcome === "info");
  const inTime = lost.dequeue === undefined ? unanswered.length : unanswered.indexOf(lost.dequeue);
  if (inTime === 0) return note;
  const doubts = `${count(inTime, "dequeue")} with an unknown outcome`;
  return `${note} At least ${grouped(inTime + 1)} values were missing by then, and at most ${doubts} had started.`;
}

function textOf({ value, outcome }: QueueCall): string {
  return excerpt(value ?? (outcome === "ok" ? "empty" : "?"));
}
