/**
 * The encoding of the entries in an append or in the answer to a fetch, one line of JSON each:
 *
 *     {"term":2,"command":{"client":"c1","session":4,"request":2,...}}
 *     {"term":2,"empty":true}
 *     {"term":2,"configuration":{"voters":["pi-1","pi-2","pi-3"],...}}
 *     {"term":2,"text":"any other text"}
 *
 * Their indexes follow from the message's `prevIndex`. A command is copied from and to the log as text, without parsing
 * it. Commands that are not a JSON object in one line are encoded as `text`.
 */

import { bytesOfText } from "../ascii-view.ts";
import { crc32c } from "../crc32c.ts";
import { toAsciiJson } from "../json.ts";
import type { Append, Entry, LogIndex, Term } from "../raft/types.ts";
import { Fields, parseObject } from "./fields.ts";

/** Encoded entries: their lines, each preceded by a line feed, and the checksum of these. */
export type EntryBlock = { readonly lines: Uint8Array; readonly checksum: number };

/** Encodes the entries of a message, which must have at least one. */
export function blockOf({ entries, prevIndex }: Pick<Append, "entries" | "prevIndex">): EntryBlock {
  const [first] = entries;
  const last = entries.at(-1);
  if (first?.index !== prevIndex + 1 || last?.index !== prevIndex + entries.length) {
    throw new RangeError(`The entries ${first?.index} to ${last?.index} do not follow on ${prevIndex} without a gap.`);
  }
  const known = recent.find((block) => block.first === first && block.last === last && block.count === entries.length);
  if (known !== undefined) return known;
  const lines = bytesOfText(entries.map(lineOf).join(""));
  const block = { first, last, count: entries.length, lines, checksum: crc32c(lines, 0, lines.length) };
  recent.push(block);
  if (recent.length > recentMax) recent.shift();
  return block;
}

/** Decodes the entries after a payload's first line, one message at a time. */
export class EntryLines {
  readonly #text: string;
  /** The position of the line feed before the next line. */
  #position: number;
  /** The beginning of the last command's line. Most lines begin alike, which saves parsing. */
  #opening = "";
  #openingTerm: Term = 0;
  #problem: string | null = null;

  /** `firstLineEnd`: the position of the first line feed in `text`; -1 if there is none. */
  constructor(text: string, firstLineEnd: number) {
    this.#text = text;
    this.#position = firstLineEnd === -1 ? text.length : firstLineEnd;
  }

  /** Describes the first invalid line; `null` if all were valid. */
  get problem(): string | null {
    return this.#problem;
  }

  get isAtEnd(): boolean {
    return this.#position === this.#text.length;
  }

  /** Decodes the next `count` entries. Their terms must not decrease, from `prevTerm` to the leader's `term`. */
  take(count: number, prevIndex: LogIndex, prevTerm: Term, term: Term): readonly Entry[] {
    const entries: Entry[] = [];
    let termMin = prevTerm;
    for (let index = prevIndex + 1; index <= prevIndex + count; index += 1) {
      const entry = this.#next(index);
      if (entry === null) return entries;
      if (entry.term < termMin || entry.term > term) return this.#fail(index, `a term from ${termMin} to ${term}`);
      termMin = entry.term;
      entries.push(entry);
    }
    return entries;
  }

  #next(index: LogIndex): Entry | null {
    if (this.isAtEnd || !Number.isSafeInteger(index)) {
      this.#fail(index, "in the payload");
      return null;
    }
    const start = this.#position + 1;
    const feed = this.#text.indexOf("\n", start);
    const end = feed === -1 ? this.#text.length : feed;
    this.#position = end;
    return this.#command(index, start, end) ?? this.#other(index, this.#text.slice(start, end));
  }

  /** Decodes a line with a command copied as text; `null` if it is another line. */
  #command(index: LogIndex, start: number, end: number): Entry | null {
    const text = this.#text;
    if (this.#opening === "" || !text.startsWith(this.#opening, start)) {
      commandOpening.lastIndex = start;
      const [opening, digits] = commandOpening.exec(text) ?? [];
      if (opening === undefined) return null;
      this.#opening = opening;
      this.#openingTerm = Number(digits);
    }
    const dataStart = start + this.#opening.length;
    // The command is an object within an object, so the line ends with two braces.
    if (end - dataStart < 3 || text.charCodeAt(dataStart) !== openBrace) return null;
    if (text.charCodeAt(end - 1) !== closeBrace || text.charCodeAt(end - 2) !== closeBrace) return null;
    // The slice shares the payload's memory, which stays allocated as long as any entry of it.
    return { kind: "command", index, term: this.#openingTerm, data: text.slice(dataStart, end - 1) };
  }

  #other(index: LogIndex, line: string): Entry | null {
    const fields = new Fields(parseObject(line) ?? {}, null, `entry ${index}`);
    const entry = readOther(fields, index);
    if (fields.problem === null) return entry;
    this.#problem ??= fields.problem;
    return null;
  }

  #fail(index: LogIndex, expected: string): readonly Entry[] {
    this.#problem ??= `entry ${index} must be ${expected}`;
    return [];
  }
}

/**
 * A cache of recent blocks, because a leader sends the same entries to every follower. The first and the last entry
 * identify a block.
 */
const recent: (EntryBlock & { readonly first: Entry; readonly last: Entry; readonly count: number })[] = [];
const recentMax = 4;

const commandOpening = /\{"term":(\d{1,16}),"command":/y;
const openBrace = 0x7b;
const closeBrace = 0x7d;

/** A command that can be copied as text. */
const objectInOneLine = /^\{[\x20-\x7e]*\}$/;

function lineOf(entry: Entry): string {
  switch (entry.kind) {
    case "command":
      return objectInOneLine.test(entry.data)
        ? `\n{"term":${entry.term},"command":${entry.data}}`
        : `\n${toAsciiJson({ term: entry.term, text: entry.data })}`;
    case "empty":
      return `\n{"term":${entry.term},"empty":true}`;
    case "configuration":
      return `\n${toAsciiJson({ term: entry.term, configuration: entry.configuration })}`;
  }
}

function readOther(fields: Fields, index: LogIndex): Entry {
  const term = fields.whole("term");
  if (fields.has("text")) return { kind: "command", index, term, data: fields.asciiText("text") };
  if (fields.has("configuration")) {
    return { kind: "configuration", index, term, configuration: fields.configuration("configuration") };
  }
  if (!fields.has("empty")) fields.fail("command", "a JSON object");
  return { kind: "empty", index, term };
}
