/** Times, and what a step has to do with other steps. */

import type { Sentence, Step } from "./model.ts";

/** A message that takes this long has met a fault, or a slow network. */
const lateUs = 5_000;
const idleUs = 5_000_000;

/** `1.620 s` */
export function timeText(us: number): string {
  return `${(us / 1_000_000).toFixed(3)} s`;
}

/** `180 s later` if a step follows a long wait, and otherwise `null`. */
export function waitBefore(steps: readonly Step[], at: number): string | null {
  const waitedUs = (steps[at]?.atUs ?? 0) - (steps[at - 1]?.atUs ?? Number.POSITIVE_INFINITY);
  return waitedUs < idleUs ? null : `${Math.round(waitedUs / 1_000_000)} s later`;
}

/** The index of the last step before a late message arrives. For any other step, its own. */
export function arrivalOf(steps: readonly Step[], at: number): number {
  const { atUs = 0, arrivedUs = 0 } = steps[at] ?? {};
  if (arrivedUs - atUs < lateUs) return at;
  let last = at;
  while ((steps[last + 1]?.atUs ?? Number.POSITIVE_INFINITY) < arrivedUs) last += 1;
  return last;
}

/** The sentences with the numbers of these steps. One that names a step that is not among them is left out. */
export function sentenceTexts(sentences: readonly Sentence[], steps: readonly Step[]): readonly string[] {
  return sentences
    .map((parts) =>
      parts.map((part) => (typeof part === "string" ? part : 1 + steps.findIndex(({ id }) => id === part.step))),
    )
    .flatMap((parts) => (parts.includes(0) ? [] : parts.join("")));
}

/** The remarks of a step, after those that need the numbers of others. */
export function remarksOf(steps: readonly Step[], at: number): readonly string[] {
  const step = steps[at];
  if (step === undefined) return [];
  const { exchange, arrivedUs = 0, remarks } = step;
  const request = exchange === undefined ? at : steps.findIndex((each) => each.exchange === exchange);
  const arrival = arrivalOf(steps, at);
  return [
    ...(request === at ? [] : [`for step ${request + 1}`]),
    ...(arrival > at ? [`arrives only at ${timeText(arrivedUs)}, after step ${arrival + 1}`] : []),
    ...remarks,
  ];
}
