/** The cache at one moment: its leader, and what became of the increments that its leaders answered. */

import type { CacheEvent } from "../../../../../sim/services/cache/events.ts";
import { leadersOf } from "../../../../experiment/services/cache/leaders.ts";
import type { Film } from "../../../film/film.ts";
import { cutOffSinceUs } from "../../bench/board-state.ts";
import { type Answer, answersUntil, recentUs } from "../answers.ts";

/** `alone`: its board has been cut off since before the request. Other copies take milliseconds, and are not recorded. */
export type Increment = Answer & { readonly fate: "answered" | "alone" | "lost" };

export type CacheNow = {
  readonly leader: string | null;
  /** The recent answers, oldest first. */
  readonly increments: readonly Increment[];
};

export function cacheAt(film: Film, events: readonly CacheEvent[], nowUs: number): CacheNow {
  const past = events.filter(({ atUs }) => atUs <= nowUs);
  const latest = leadersOf(past, Number.POSITIVE_INFINITY).at(-1);
  const leader = latest !== undefined && latest.toUs > nowUs ? latest.board : null;
  const cutsUs = new Map(film.bench.boards.map(({ name }) => [name, cutOffSinceUs(film.spansOf(name), nowUs)]));
  const fromUs = Math.min(nowUs - recentUs, cutsUs.get(leader ?? "") ?? nowUs);
  const increments = answersUntil(film, nowUs, { op: "add" }, fromUs).map((answer): Increment => {
    const isAlone = answer.fromUs >= (cutsUs.get(answer.board ?? "") ?? Number.POSITIVE_INFINITY);
    return { ...answer, fate: film.isLostAt(answer, nowUs) ? "lost" : isAlone ? "alone" : "answered" };
  });
  return { leader, increments };
}
