/** The answers to a service's clients at one moment, and their waits. */

import { seconds } from "../../../base/words.ts";
import { type Line, type Machine, type Tone, variantOfNumber } from "../../cluster-view/model.ts";
import type { Film } from "../../film/film.ts";
import { type FilmOperation, matches, type OperationPattern } from "../../film/operation-list.ts";
import { isOfWorkload } from "./service-view.ts";

/** A successful operation whose result is a number: a counter's value, or a record's offset. */
export type Answer = FilmOperation & { readonly toUs: number; readonly result: number };

/** Panels are drawn in each frame, so they look back only this far. */
export const recentUs = 10_000_000;
/** A shorter wait would only flicker. */
const waitUsMin = 100_000;
/** A wait of this length stays on the panel for half as long, so that the next answers do not hide it. */
const longWaitUs = 2_000_000;

/** The answers to the operations that match, in the order of their arrival. */
export function answersUntil(
  film: Film,
  nowUs: number,
  pattern: OperationPattern,
  fromUs = nowUs - recentUs,
): readonly Answer[] {
  return film.operations
    .between(fromUs, nowUs)
    .flatMap((operation) => {
      const { toUs, outcome } = operation;
      if (outcome !== "ok" || toUs === null || toUs > nowUs || !matches(operation, pattern)) return [];
      return { ...operation, toUs, result: resultOf(operation) };
    })
    .sort((one, other) => one.toUs - other.toUs);
}

/** How long a client waited for an answer: `2.1 ms`, `4.11 s`. */
export function formatWait({ fromUs, toUs }: Pick<Answer, "fromUs" | "toUs">): string {
  return toUs - fromUs < waitUsMin ? `${((toUs - fromUs) / 1_000).toFixed(1)} ms` : seconds(toUs - fromUs);
}

/** `NaN` if the result is not a number. */
export function resultOf({ result }: FilmOperation): number {
  return typeof result === "number" ? result : Number.NaN;
}

/** The colour of a workload's client, and of what it has written. */
export function toneOfClient(client = ""): Tone {
  return isOfWorkload(client) ? variantOfNumber(Number(client.slice(1))) : 0;
}

/** The workload's clients, each with its last answer to an operation that matches, or its wait, and its answered writes that are lost. */
export function clientPanels(
  film: Film,
  nowUs: number,
  pattern: OperationPattern,
  wordsOf: (result: number) => string,
  hasLosses: boolean,
): readonly Machine[] {
  const recent = film.operations.between(nowUs - recentUs, nowUs);
  const losses = hasLosses ? Object.entries(film.summary.lost ?? {}) : [];
  return film.operations.clients.filter(isOfWorkload).map((name) => {
    const own = recent.filter((each) => each.client === name && matches(each, pattern));
    const open = own.find(({ toUs }) => toUs === null || toUs > nowUs);
    const awaited = own.find(({ fromUs, toUs }) => toUs && toUs - fromUs > longWaitUs && nowUs - toUs < longWaitUs / 2);
    // An arrow brings the latest success to the panel, so only a failure may stand in its place.
    const last = open ?? (awaited?.outcome === "ok" ? undefined : awaited) ?? own.at(-1);
    const waitOf = ({ fromUs, toUs }: FilmOperation) => formatWait({ fromUs, toUs: Math.min(nowUs, toUs ?? nowUs) });
    const answer =
      last?.outcome === "ok" ? wordsOf(resultOf(last)) : last?.outcome === "failed" ? "got an error" : "no answer";
    const waited = awaited && awaited !== last ? `waited up to ${waitOf(awaited)}` : last && `after ${waitOf(last)}`;
    const lost = losses.filter(([key, atUs]) => atUs <= nowUs && key.startsWith(`${name} `)).length;
    const lines: readonly Line[] = [
      last ? { text: open ? `waits ${waitOf(open)}` : answer, look: "strong" } : { text: "a client" },
      lost > 0 ? { text: `${lost} lost in all`, look: "wrong" } : { text: open ? "" : (waited ?? "") },
    ];
    return { name, kind: "client", tone: toneOfClient(name), lines };
  });
}
