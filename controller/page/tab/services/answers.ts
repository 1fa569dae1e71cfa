/** The answers to a service's clients at one moment, and their waits. */

import { groupBy } from "../../../../device/lists.ts";
import { count, seconds } from "../../../base/words.ts";
import type { Film } from "../../film/film.ts";
import type { FilmOperation } from "../../film/operation-list.ts";

/** A successful operation whose result is a number: a counter's value, or a record's offset. */
export type Answer = FilmOperation & { readonly toUs: number; readonly result: number };

/** Panels are drawn in each frame, so they look back only this far. */
export const recentUs = 10_000_000;
/** A shorter wait would only flicker. */
const waitUsMin = 100_000;
const waitersMax = 3;

/** The answers to the operations named `op`, in the order of their arrival. */
export function answersUntil(film: Film, nowUs: number, op: string, fromUs = nowUs - recentUs): readonly Answer[] {
  return film.operations
    .between(fromUs, nowUs)
    .flatMap((operation) => {
      const { text, toUs, outcome } = operation;
      if (outcome !== "ok" || toUs === null || toUs > nowUs || !text.startsWith(`${op} `)) return [];
      return { ...operation, toUs, result: Number(text.slice(text.lastIndexOf(" "))) };
    })
    .sort((one, other) => one.toUs - other.toUs);
}

/** How long a client waited for an answer: `2.1 ms`, `4.11 s`. */
export function formatWait({ fromUs, toUs }: Pick<Answer, "fromUs" | "toUs">): string {
  return toUs - fromUs < waitUsMin ? `${((toUs - fromUs) / 1_000).toFixed(1)} ms` : seconds(toUs - fromUs);
}

/** A sentence for each of the clients that have waited longest. */
export function waitSentences(film: Film, nowUs: number, op: string): readonly string[] {
  const open = film.operations.between(nowUs, nowUs).filter(({ text }) => text.startsWith(`${op} `));
  const sentences = [...groupBy(open, ({ client }) => client)].flatMap(([client, own]) => {
    const waitedUs = nowUs - (own[0]?.fromUs ?? nowUs);
    const answers = own.length === 1 ? "an answer" : `${own.length} answers`;
    return waitedUs < waitUsMin ? [] : `${client} has waited ${seconds(waitedUs)} for ${answers}.`;
  });
  const more = sentences.length - waitersMax;
  return more > 1 ? [...sentences.slice(0, waitersMax), `${count(more, "more client")} wait.`] : sentences;
}
