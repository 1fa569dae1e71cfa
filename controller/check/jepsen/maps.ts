/** Reads files of maps in EDN or JSON: one map after another, or all in one vector, list or array. */

import { isObject, type Json } from "../../../device/json.ts";
import { eventLengthMax } from "../history/decode.ts";
import { type Fields, HistoryError, show } from "../history/history.ts";
import { type Notation, NotationError, Parser, UnfinishedError } from "./notation.ts";

/** Receives a map, the line on which it begins, and its text. */
export type OnMap = (fields: Fields, line: number, text: string) => void;

/** Calls `onMap` with each map of a file. @throws HistoryError if the file holds anything else, or ends early. */
export async function forEachMap(
  texts: AsyncIterable<string>,
  notation: Notation,
  place: string,
  onMap: OnMap,
): Promise<void> {
  const reader = new MapReader(notation, place, onMap);
  for await (const text of texts) reader.add(text);
  reader.finish();
}

class MapReader {
  readonly #notation: Notation;
  readonly #place: string;
  readonly #onMap: OnMap;
  /** The text after the last whole map. It begins in `#line`. */
  #rest = "";
  #line = 1;
  /** The length of `#rest` when it was last found unfinished. */
  #triedLength = 0;
  /** The bracket that ends the collection of all maps: `undefined` before the first map, `null` without a collection. */
  #closer: string | null | undefined;
  #isClosed = false;

  constructor(notation: Notation, place: string, onMap: OnMap) {
    this.#notation = notation;
    this.#place = place;
    this.#onMap = onMap;
  }

  add(text: string): void {
    this.#rest += text;
    // An unfinished map is parsed again from its beginning, so wait until its text has doubled.
    if (this.#rest.length <= Math.min(2 * this.#triedLength, eventLengthMax)) return;
    this.#readWholeMaps();
    this.#triedLength = this.#rest.length;
    if (this.#rest.length > eventLengthMax) {
      throw this.#refuse(
        `the event is longer than ${eventLengthMax >> 20} MiB; is a bracket or a quotation mark missing?`,
      );
    }
  }

  finish(): void {
    this.#rest += "\n";
    if (!this.#readWholeMaps()) {
      throw this.#refuse(
        "the file ends within this event: a bracket or a quotation mark is not closed. " +
          "If the run was interrupted while it wrote its last event, delete that event.",
      );
    }
    if (typeof this.#closer === "string" && !this.#isClosed) {
      throw this.#refuse(`the file ends without the "${this.#closer}" after its last event; is it complete?`);
    }
  }

  /** Removes all whole maps from `#rest`. Returns `false` if the beginning of another one is left. */
  #readWholeMaps(): boolean {
    const text = this.#rest;
    const parser = new Parser(text, this.#notation);
    let done = 0;
    let lineEnd = text.indexOf("\n");
    const advance = (): void => {
      for (; lineEnd >= 0 && lineEnd < parser.at; lineEnd = text.indexOf("\n", lineEnd + 1)) this.#line += 1;
      done = parser.at;
    };
    try {
      for (let next = parser.peek(); next !== ""; next = parser.peek()) {
        advance();
        if (this.#takeBracket(next)) parser.at += 1;
        else this.#onMap(this.#fieldsOf(parser.value()), this.#line, text.slice(done, parser.at));
        advance();
      }
      return true;
    } catch (error) {
      if (!(error instanceof NotationError)) throw error;
      // A token at the end of the text may only look wrong because it is cut.
      if (error instanceof UnfinishedError || parser.at >= text.length) return false;
      advance();
      throw this.#refuse(error.message);
    } finally {
      this.#rest = text.slice(done);
    }
  }

  /** Whether the character begins or ends the collection of all maps. */
  #takeBracket(next: string): boolean {
    if (this.#isClosed) throw this.#refuse("text follows the end of the history; a file holds one history.");
    if (this.#closer === undefined) {
      this.#closer = next === "[" ? "]" : next === "(" ? ")" : null;
      return this.#closer !== null;
    }
    this.#isClosed = next === this.#closer;
    return this.#isClosed;
  }

  #fieldsOf(value: Json): Fields {
    if (isObject(value)) return value;
    const example =
      this.#notation === "EDN"
        ? "{:process 0, :type :invoke, :f :write, :value 1}"
        : '{"process":0,"type":"invoke","f":"write","value":1}';
    throw this.#refuse(`${show(value)} is not an event; an event looks like ${example}.`);
  }

  #refuse(problem: string): HistoryError {
    return new HistoryError(this.#place, this.#line, problem);
  }
}
