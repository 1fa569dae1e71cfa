/** What the page shows of an event that the user chose. */

import type { Film } from "../../film/film.ts";
import type { Branch } from "../branch.ts";
import { type Chain, chainOf } from "./chain.ts";
import type { FilmEvent } from "./film-event.ts";
import { noteOf, sentenceOf, warningOf } from "./sentences.ts";

export type Explanation = {
  /** The film that contains the event. */
  readonly film: Film;
  readonly chain: Chain;
  readonly text: string;
  /** What is written beside some of the events. */
  readonly notes: readonly { readonly event: FilmEvent; readonly text: string }[];
  /** The time range of the chain. Far causes may lie before it. */
  readonly fromUs: number;
  readonly toUs: number;
};

export function explain({ film, run }: Branch, event: FilmEvent): Explanation {
  const chain = chainOf(film, event);
  const near = chain.before.filter(({ isFar }) => !isFar).map((cause) => cause.event);
  const events = [event, ...near, ...chain.after];
  const all = [event, ...chain.before.map((cause) => cause.event), ...chain.after];
  return {
    film,
    chain,
    // Only boards that break a rule decide without a majority.
    text: `${sentenceOf(film, chain)}${run.mutant === null ? "" : warningOf(film, event)}`,
    notes: all.flatMap((each) => {
      const text = noteOf(film, each);
      return text === null ? [] : [{ event: each, text }];
    }),
    fromUs: Math.min(...events.map(({ atUs }) => atUs)),
    toUs: Math.max(...events.map(endOf)),
  };
}

function endOf(event: FilmEvent): number {
  return event.kind === "message" ? event.message.endUs : event.atUs;
}
