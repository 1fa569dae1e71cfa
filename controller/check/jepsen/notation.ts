/**
 * Parses values in EDN (https://github.com/edn-format/edn) or JSON into the plain JSON that `event.ts` describes.
 * Unlike `JSON.parse`, it keeps the digits of large numbers, and reports where a value ends.
 */

import type { Json } from "../../../device/json.ts";
import { depthMax, show } from "../history/history.ts";

/** The notation of a file. */
export type Notation = "EDN" | "JSON";

/** Malformed text. The message begins in lower case. */
export class NotationError extends Error {
  override readonly name = "NotationError";
}

/** The text ends within a value. More text may complete it. */
export class UnfinishedError extends NotationError {
  constructor() {
    super("a bracket or a quotation mark is not closed.");
  }
}

const closers: ReadonlyMap<string, string> = new Map([
  ["[", "]"],
  ["(", ")"],
  ["{", "}"],
]);
const patterns = {
  EDN: { gap: /[\s,]*/y, token: /\\?.[^\s,;"()[\]{}]*/sy },
  JSON: { gap: /[\s,:]*/y, token: /.[^\s,:"[\]{}]*/sy },
};
const escapes: ReadonlyMap<string, string> = new Map(Object.entries({ b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" }));

/** The one value that a text has, in JSON or else in EDN. @throws NotationError */
export function parseValue(text: string): Json {
  const only = (notation: Notation): Json => {
    const parser = new Parser(`${text}\n`, notation);
    const value = parser.value();
    if (parser.peek() === "") return value;
    throw new NotationError("there are several values.");
  };
  try {
    // JSON's parser would skip the colon of a keyword, such as `:null`.
    return only(text.trimStart().startsWith(":") ? "EDN" : "JSON");
  } catch {
    return only("EDN");
  }
}

/** Reads one value after another from a text. */
export class Parser {
  /** The index of the next character. */
  at = 0;
  readonly #text: string;
  readonly #isEdn: boolean;
  readonly #patterns: (typeof patterns)[Notation];

  constructor(text: string, notation: Notation) {
    this.#text = text;
    this.#isEdn = notation === "EDN";
    this.#patterns = patterns[notation];
  }

  /** Skips spaces, separators, comments and discarded values. Returns the next character; `""` at the end. */
  peek(depth = 0): string {
    for (;;) {
      this.#skip(this.#patterns.gap);
      const next = this.#text.charAt(this.at);
      if (!this.#isEdn) return next;
      if (next === ";") this.#skip(/[^\n]*/y);
      else if (this.#text.startsWith("#_", this.at)) {
        this.at += 2;
        this.value(depth + 1);
      } else return next;
    }
  }

  /** @throws NotationError, with `at` near the fault. */
  value(depth = 0): Json {
    if (depth > depthMax) throw new NotationError(`values are nested more than ${depthMax} levels deep.`);
    const first = this.peek(depth);
    if (first === "") throw new UnfinishedError();
    if (first === '"') return this.#string();
    if (first === "{") return mapOf(this.#items(depth));
    if (closers.has(first)) return this.#items(depth);
    if (")]}".includes(first)) throw new NotationError(`"${first}" closes no bracket of its kind.`);
    const token = this.#take(this.#patterns.token);
    if (!this.#isEdn) return this.#jsonAtom(token);
    if (token === "#" && this.#text[this.at] === "{") return this.#items(depth).sort(compare);
    // A tag, as of a record, adds nothing that a model needs.
    return first === "#" && !token.startsWith("##") ? this.value(depth + 1) : ednAtom(token);
  }

  #items(depth: number): Json[] {
    const closer = closers.get(this.#text.charAt(this.at));
    const items: Json[] = [];
    this.at += 1;
    while (this.peek(depth) !== closer) items.push(this.value(depth + 1));
    this.at += 1;
    return items;
  }

  #string(): string {
    let content = "";
    for (this.at += 1; ; ) {
      content += this.#take(/[^"\\]*/y);
      if (this.#text[this.at] === '"') break;
      const escaped = this.#take(/\\(?:u[\da-fA-F]{4}|.)/sy).slice(1);
      if (escaped === "") throw new UnfinishedError();
      content +=
        escaped.length > 1 ? String.fromCharCode(Number(`0x${escaped.slice(1)}`)) : (escapes.get(escaped) ?? escaped);
    }
    this.at += 1;
    return content;
  }

  #jsonAtom(token: string): Json {
    if (this.at === this.#text.length) throw new UnfinishedError();
    if (token === "null") return null;
    if (token === "true" || token === "false") return token === "true";
    if (/^-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?$/.test(token)) return numberOf(token);
    throw new NotationError(`${show(token)} is not JSON; a text needs straight quotation marks (").`);
  }

  #take(pattern: RegExp): string {
    const start = this.at;
    this.#skip(pattern);
    return this.#text.slice(start, this.at);
  }

  #skip(pattern: RegExp): void {
    pattern.lastIndex = this.at;
    if (pattern.test(this.#text)) this.at = pattern.lastIndex;
  }
}

function ednAtom(token: string): Json {
  if (token.startsWith(":")) return token.slice(1);
  if (token === "nil") return null;
  if (token === "true" || token === "false") return token === "true";
  if (/^[-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?[NM]?$/.test(token)) return numberOf(token.replace(/^\+|[NM]$/g, ""));
  if (token === "...") throw new NotationError('"..." stands for values that were not printed; use history.edn.');
  if (token === "null") throw new NotationError('"null" is JSON; in EDN, write nil.');
  const [typographic] = /^[“”„‘’–−]/.exec(token) ?? [];
  if (typographic === undefined) return token;
  throw new NotationError(`${typographic} is a typographic character; write a plain " or -.`);
}

function numberOf(digits: string): number | string {
  // Adding 0 turns -0 into 0.
  const number = Number(digits) + 0;
  return Math.abs(number) > Number.MAX_SAFE_INTEGER ? digits : number;
}

function mapOf(items: readonly Json[]): Json {
  if (items.length % 2 === 1) throw new NotationError("a map has a key without a value.");
  const map: Record<string, Json> = {};
  for (let index = 0; index < items.length; index += 2) {
    const key = nameOf(items[index] ?? null);
    const value = items[index + 1] ?? null;
    if (Object.hasOwn(map, key)) throw new NotationError(`a map has the key ${show(key)} twice.`);
    if (key === "__proto__") Object.defineProperty(map, key, { value, enumerable: true });
    else map[key] = value;
  }
  return map;
}

/** A value as the name of a key or a process. */
export function nameOf(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Orders the elements of a set, so that equal sets become equal arrays. */
function compare(one: Json, other: Json): number {
  if (typeof one === "number") return typeof other === "number" ? one - other : -1;
  if (typeof other === "number") return 1;
  return JSON.stringify(one) < JSON.stringify(other) ? -1 : 1;
}
