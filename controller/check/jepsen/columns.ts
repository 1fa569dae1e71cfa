/** Reads Jepsen's `history.txt` and its log. Both print an event as columns: process, type, function, value, error. */

import { stripVTControlCharacters } from "node:util";
import { eventLengthMax, forEachLine } from "../history/decode.ts";
import { type Fields, HistoryError, show } from "../history/history.ts";
import { NotationError, Parser } from "./notation.ts";

const columns = String.raw`(-?\d+|:[\w-]+)\s+:([\w-]+)\s+(\S.*)`;
const plainEvent = new RegExp(String.raw`^\s*${columns}`, "s");
/** The layout of the log differs between versions, but the logger's name always precedes the message. */
const loggedEvent = new RegExp(String.raw`\bjepsen\.(?:util|print)(?::|\s+-)?\s+${columns}`, "s");
/** The cause of a failure, if it is a single keyword in the place of the value or after it. */
const lastKeyword = /^\s+(?:nil\s+|\[\S+ nil\]\s+)?:([\w-]+)\s*$/;
const beginningOfTest = /\bjepsen\.core\b\W+Running test/;

/** The two kinds of files with columns. */
export type ColumnFormat = "history.txt" | "log";

/**
 * Calls `onEvent` with the fields of each event. The first event shows the format. A log may have any other lines.
 *
 * @throws HistoryError if an event is malformed, or the file has none.
 */
export async function forEachRow(
  texts: AsyncIterable<string>,
  place: string,
  onEvent: (fields: Fields, line: number) => void,
): Promise<ColumnFormat> {
  let format: ColumnFormat | null = null;
  /** The refusal of the first line that is no event. It applies unless the file turns out to be a log. */
  let stray: HistoryError | null = null;
  let skippedLength = 0;
  /** The latest event may have an error message, which may have several lines. */
  let mayContinue = false;

  function skip(text: string, line: number): void {
    if (format === "log" && beginningOfTest.test(text)) {
      throw new HistoryError(place, line, "another test begins here; check the jepsen.log in each test's folder.");
    }
    const continues = mayContinue && !/^\s*\d+\s/.test(text);
    if (format === "log" || continues || /^\s*(?:$|[;#])/.test(text)) return;
    stray ??= new HistoryError(place, line, `${show(text)} is not an event of ${formatsText}`);
    skippedLength += text.length;
    if (format === "history.txt" || skippedLength > eventLengthMax) throw stray;
  }

  await forEachLine(texts, place, (coloured, line) => {
    const text = stripVTControlCharacters(coloured);
    const plain = format === "log" ? null : plainEvent.exec(text);
    const match = plain ?? (format === "history.txt" ? null : loggedEvent.exec(text));
    if (match === null) return skip(text, line);
    if (plain !== null && stray !== null) throw stray;
    format = plain === null ? "log" : "history.txt";
    const [, process = "", type = "", rest = ""] = match;
    try {
      const { fields, hasError } = fieldsOf(process, type, rest);
      mayContinue = hasError;
      onEvent(fields, line);
    } catch (error) {
      throw error instanceof NotationError ? new HistoryError(place, line, error.message) : error;
    }
  });
  if (format === null && stray !== null) throw stray;
  return format ?? "history.txt";
}

const formatsText = "a history in JSON or EDN, of Jepsen's history.txt (0 :invoke :write 1) or of its log.";

function fieldsOf(process: string, type: string, rest: string): { fields: Fields; hasError: boolean } {
  const parser = new Parser(rest, "EDN");
  const f = parser.value();
  // The values of the nemesis and of failures are not needed, and may be anything that Clojure prints.
  const isNeeded = type === "invoke" || type === "ok";
  if (isNeeded && parser.peek() === "")
    throw new NotationError("the value is missing after the function; it may be nil.");
  const value = isNeeded ? parser.value() : null;
  const error = type === "fail" ? (lastKeyword.exec(rest.slice(parser.at))?.[1] ?? null) : null;
  return { fields: { process, type, f, value, error }, hasError: !isNeeded || parser.peek() !== "" };
}
