/** Finds messages by their fields: `vote term=3 to=pi-2`. */

import type { Draft } from "../../../experiment/analysis/draft.ts";
import { type Film, fates, messageKinds } from "../../film/film.ts";

/** A message that was found. */
export type FoundMessage = {
  /** Its row in the film's message table. */
  readonly row: number;
  readonly atUs: number;
  readonly text: string;
};

/** What a search asks for; fields that are missing match everything. */
type Query = {
  readonly kind: number | null;
  readonly isReply: boolean;
  readonly isLost: boolean;
  readonly term: number | null;
  readonly from: number | null;
  readonly to: number | null;
  /** Words that the message's content must contain. Only for learners' nodes. */
  readonly words: readonly string[];
};

const foundMax = 100;

/** The first matching messages from `fromUs` on, or an error message if the text is not a valid query. */
export function findMessages(film: Film, text: string, fromUs: number): readonly FoundMessage[] | string {
  const query = parseQuery(text, film);
  if (typeof query === "string") return query;
  const { messages, bench } = film;
  const column = (name: Parameters<typeof messages.column>[0]) => messages.column(name);
  const [endUs, flightUs] = [column("endUs"), column("flightUs")];
  const [from, to, kind] = [column("from"), column("to"), column("kind")];
  const [isReply, fate, term, numbers] = [column("isReply"), column("fate"), column("term"), column("number")];
  const matches = (wanted: number | null, actual: number | undefined): boolean => wanted === null || wanted === actual;
  const found: FoundMessage[] = [];
  for (let row = messages.countBefore(fromUs); row < messages.length && found.length < foundMax; row += 1) {
    const isLost = fates[fate[row] ?? 0] === "lost";
    if (!matches(query.kind, kind[row]) || !matches(query.term, term[row]) || (query.isLost && !isLost)) continue;
    if (!matches(query.from, from[row]) || !matches(query.to, to[row])) continue;
    if (query.isReply && isReply[row] !== 1) continue;
    const name = (board: number | undefined): string => bench.boards[board ?? -1]?.name ?? "?";
    const content = film.summary.messageTexts?.[numbers[row] ?? 0];
    if (!query.words.every((word) => content?.toLowerCase().includes(word))) continue;
    const kindName = `${messageKinds[kind[row] ?? 0]}${isReply[row] === 1 ? " reply" : ""}, term ${term[row]}`;
    const end = isLost ? ", lost" : "";
    found.push({
      row,
      atUs: (endUs[row] ?? 0) - (flightUs[row] ?? 0),
      text: `${name(from[row])} → ${name(to[row])}: ${content ?? kindName}${end}`,
    });
  }
  return found;
}

function parseQuery(text: string, { bench, summary }: Film): Query | string {
  const words: string[] = [];
  const query: Draft<Query> = { words, kind: null, isReply: false, isLost: false, term: null, from: null, to: null };
  for (const word of text.match(/\S+/g) ?? []) {
    // While the user types, a field has no value yet.
    const [field = "", value = ""] = /^(\w+)=(.+)$/.exec(word)?.slice(1) ?? [];
    const kind = messageKinds.findIndex((each) => each.toLowerCase() === word.toLowerCase());
    // Learners' nodes name their messages themselves.
    if (kind !== -1 && summary.messageTexts === undefined) query.kind = kind;
    else if (word === "lost") query.isLost = true;
    else if (word === "reply") query.isReply = true;
    else if (field === "term" && Number.isSafeInteger(Number(value))) query.term = Number(value);
    else if (field === "from" || field === "to") {
      const board = bench.boards.findIndex(({ name }) => name === value);
      if (board === -1) return `There is no board ${value}.`;
      query[field] = board;
    } else if (summary.messageTexts !== undefined) words.push(word.toLowerCase());
    else return `"${word}" is not understood. Write for example: vote term=3 to=pi-2, or: fetch lost from=pi-1`;
  }
  return query;
}
