/** Recognises the format of a history by its content, and reads it. */

import { type ColumnFormat, forEachRow } from "../jepsen/columns.ts";
import { forEachMap } from "../jepsen/maps.ts";
import type { Notation } from "../jepsen/notation.ts";
import { type JepsenHistory, Pairing } from "../jepsen/pairing.ts";
import { requireCall } from "../own-model/calls.ts";
import type { Call } from "../own-model/model.ts";
import { type CallLine, parseCall } from "./call-lines.ts";
import { type Pieces, textsOf } from "./decode.ts";
import { readEventLines } from "./file.ts";
import { type Fields, parseEvent } from "./history.ts";
import { type History, HistoryBuilder } from "./operations.ts";

/** A history in our own format, in one of Jepsen's, or for a user's model. */
export type AnyHistory =
  | { readonly format: "history.jsonl"; readonly history: History }
  | { readonly format: "list of calls"; readonly history: { readonly operations: readonly Call[] } }
  | { readonly format: Notation | ColumnFormat; readonly history: JepsenHistory };

/** The history of a workload of `adrift test`. */
export type CallHistory = { readonly format: "calls"; readonly calls: readonly CallLine[] };

/** How many characters at the beginning of a file show its format. */
const headLength = 1 << 16;

/**
 * Reads a history from the pieces of a file.
 *
 * @param name The name of the file, for messages.
 * @throws HistoryError if it is not a valid history.
 */
export async function readAnyHistory(pieces: Pieces, name: string): Promise<AnyHistory | CallHistory> {
  const place = `${name}, line`;
  const { head, texts } = await withHead(textsOf(pieces, place));
  if (beginsWithOwnLine(head)) return { format: "history.jsonl", history: await readEventLines(texts, place) };
  const pairing = new Pairing(place);
  const notation = notationOf(head);
  if (notation === null) {
    const format = await forEachRow(texts, place, (fields, line) => pairing.add(fields, line));
    return { format, history: pairing.finish() };
  }
  // Our own events may also come as an array, or indented. They may then share a line, so they are counted instead.
  const own = new HistoryBuilder(`${name}, event`);
  let isOwn: boolean | undefined;
  let events = 0;
  const calls: CallLine[] = [];
  const listed: Call[] = [];
  await forEachMap(texts, notation, place, (fields, line, text) => {
    isOwn ??= notation === "JSON" && isOwnEvent(fields);
    events += 1;
    if (isOwn) own.add(parseEvent(text, `${name}, event`, events), events);
    else if (calls.length > 0 || (events === 1 && "invokedAtUs" in fields && !("f" in fields)))
      calls.push(parseCall(fields, text, place, line));
    else if (listed.length > 0 || (events === 1 && "input" in fields && !("type" in fields))) {
      requireCall(fields, `${name}, call`, events);
      listed.push(fields);
    } else pairing.add(fields, line);
  });
  if (listed.length > 0) return { format: "list of calls", history: { operations: listed } };
  if (calls.length > 0) return { format: "calls", calls };
  return isOwn ? { format: "history.jsonl", history: own.finish() } : { format: notation, history: pairing.finish() };
}

/** The beginning of a text, and all of the text again. */
async function withHead(rest: AsyncGenerator<string>): Promise<{ head: string; texts: AsyncIterable<string> }> {
  let head = "";
  while (head.length < headLength) {
    const next = await rest.next();
    if (next.done === true) break;
    head += next.value;
  }
  async function* texts(): AsyncGenerator<string> {
    yield head;
    yield* rest;
  }
  return { head: head.slice(0, headLength), texts: texts() };
}

function beginsWithOwnLine(head: string): boolean {
  const [first = ""] = head.trimStart().split("\n", 1);
  try {
    return first.startsWith("{") && isOwnEvent(JSON.parse(first));
  } catch {
    return false;
  }
}

function isOwnEvent(fields: Fields): boolean {
  return "atUs" in fields || ("op" in fields && !("f" in fields));
}

/** `null` if the text does not begin with a map, or with a collection of maps. */
function notationOf(head: string): Notation | null {
  if (/^\s*(?:\[\s*)?\{\s*"/.test(head)) return "JSON";
  const bare = head.replaceAll(/;.*/g, "").replaceAll(/[\s,]+/g, " ");
  return /^ ?(?:[[(] ?)?(?:[{\])]|#[\w:]|$)/.test(bare) ? "EDN" : null;
}
