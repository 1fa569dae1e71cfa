/** What the stories of the services share. */

import type { AnyEvent } from "../../experiment/services/findings.ts";
import { type Answer, answersUntil } from "../tab/services/answers.ts";
import { type FilmSearch, required } from "./scene.ts";

/** All events of a service, which its panel gets too. */
export function eventsOf<Event extends AnyEvent>({ film }: FilmSearch, service: string): readonly Event[] {
  // The film keeps each service's events under its name.
  return (film.serviceEvents[service] ?? []) as Event[];
}

type Wanted = Partial<Pick<Answer, "client" | "board">>;

/** All answers so far to the operations named `op`, or those of one client or board. */
export function answersOf({ film, nowUs }: FilmSearch, op: string, wanted: Wanted = {}): readonly Answer[] {
  return answersUntil(film, nowUs, { op }, 0).filter(
    ({ client, board }) => client === (wanted.client ?? client) && board === (wanted.board ?? board),
  );
}

export function lastOf(scene: FilmSearch, op: string, wanted: Wanted = {}): Answer {
  return required(answersOf(scene, op, wanted).at(-1), `answer to “${op}” until ${scene.nowUs} µs`);
}

/** The first answer to a request that is sent from now on. */
export function nextOf(scene: FilmSearch, op: string, wanted: Wanted = {}): Answer {
  const all = answersOf(scene.at(scene.film.summary.endUs), op, wanted);
  return required(
    all.find(({ fromUs }) => fromUs >= scene.nowUs),
    `answer to “${op}” after ${scene.nowUs} µs`,
  );
}

/** How many acknowledged changes are lost by now. */
export function lostOf({ film, nowUs }: FilmSearch): number {
  return film.lostAt(nowUs);
}

/** Whether a client waits for an answer. */
export function isWaiting({ waiting }: FilmSearch, client: string): boolean {
  return waiting.some((each) => each.client === client);
}

/** Whether one of a client's requests has failed. */
export function hasFailed({ film, nowUs }: FilmSearch, client: string): boolean {
  return film.operations
    .between(0, nowUs)
    .some((each) => each.client === client && each.outcome === "failed" && (each.toUs ?? 0) <= nowUs);
}
