/** Adds to a run's story what the user did to single messages and timers. No event of the run records the reason for these. */

import type { Bench } from "../../../hardware/model.ts";
import type { StoryLine } from "../../base/story-line.ts";
import type { FilmHeldMessage, FilmSummary } from "./film.ts";

/** A board that the user made time out, by its index in the bench. */
export type ForcedTimeout = { readonly board: number; readonly atUs: number };

export function withActs(
  summary: FilmSummary,
  bench: Bench,
  heldMessages: readonly FilmHeldMessage[],
  timeouts: readonly ForcedTimeout[],
): FilmSummary {
  if (heldMessages.length + timeouts.length === 0) return summary;
  const nameOf = (board: number): string => bench.boards[board]?.name ?? "";
  const held = heldMessages.map(({ from, to, atUs, delayUs }): StoryLine => {
    const fate = delayUs === null ? "is dropped" : `is delayed by ${delayUs / 1_000} ms`;
    return { atUs, kind: "fault", text: `A message from ${nameOf(from)} to ${nameOf(to)} ${fate}.` };
  });
  const timed = timeouts.flatMap((timeout) => timeoutLines(summary, timeout, nameOf(timeout.board)));
  // The usual sentences about these moments would blame missing heartbeats.
  const usual = summary.story.filter(({ atUs, kind }) => kind !== "board" || timed.every((line) => line.atUs !== atUs));
  const story = [...usual, ...held, ...timed].toSorted((one, other) => one.atUs - other.atUs);
  return { ...summary, heldMessages: [...heldMessages], story };
}

function timeoutLines({ boards }: FilmSummary, { board, atUs }: ForcedTimeout, name: string): readonly StoryLine[] {
  const spans = boards[board] ?? [];
  const at = spans.findIndex(({ state, fromUs }) => state === "candidate" && fromUs === atUs);
  const [asking, next] = [spans[at], spans[at + 1]];
  if (asking === undefined) return [];
  const lines: StoryLine[] = [
    { atUs, kind: "board", text: `${name} times out, and asks whether the others would vote for it.` },
  ];
  const hasLeader = (whenUs: number): boolean =>
    boards.some((other) => {
      const span = other.findLast(({ fromUs }) => fromUs <= whenUs);
      return span?.state === "leader" && span.term === asking.term && !span.isCutOff;
    });
  if (next?.state !== "follower" || next.term !== asking.term || asking.isCutOff || !hasLeader(next.fromUs))
    return lines;
  const text = `${name} timed out in vain: boards that still have a leader ignore its request, so it follows again.`;
  return [...lines, { atUs: next.fromUs, kind: "board", text }];
}
