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

/** The classes of ASCII characters. A gap or a delimiter ends a token. */
const [gap, delimiter, plain, other] = [0, 1, 2, 3];
const syntaxes = {
  EDN: { classes: classesOf(/[\s,]/, /[;"()[\]{}]/), token: /\\?.[^\s,;"()[\]{}]*/sy },
  JSON: { classes: classesOf(/[\s,:]/, /["[\]{}]/), token: /.[^\s,:"[\]{}]*/sy },
};
const codes = {
  hash: 35,
  closingParenthesis: 41,
  zero: 48,
  semicolon: 59,
  closingBracket: 93,
  closingBrace: 125,
} as const;

/** A cache: the latest word with each hash. */
type Words = ({ readonly token: string; readonly atom: Json } | undefined)[];
const wordsMax = 256;
const words: Readonly<Record<Notation, Words>> = { EDN: [], JSON: [] };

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
  readonly #classes: Uint8Array;
  readonly #token: RegExp;
  readonly #words: Words;

  constructor(text: string, notation: Notation) {
    this.#text = text;
    this.#isEdn = notation === "EDN";
    this.#classes = syntaxes[notation].classes;
    this.#words = words[notation];
    this.#token = syntaxes[notation].token;
  }

  /** Skips spaces, separators, comments and discarded values. Returns the next character; `""` at the end. */
  peek(depth = 0): string {
    this.#skipGap(depth);
    return this.#text.charAt(this.at);
  }

  /** @throws NotationError, with `at` near the fault. */
  value(depth = 0): Json {
    requireDepth(depth);
    return this.#valueAt(this.#skipGap(depth), depth);
  }

  /** Returns the code of the next character; -1 at the end. */
  #skipGap(depth: number): number {
    const text = this.#text;
    while (this.at < text.length) {
      const code = text.charCodeAt(this.at);
      if (code < 128 ? this.#classes[code] === gap : /\s/.test(text.charAt(this.at))) this.at += 1;
      else if (code === codes.semicolon && this.#isEdn) this.#skip(/[^\n]*/y);
      else if (code === codes.hash && this.#isEdn && text[this.at + 1] === "_") {
        this.at += 2;
        this.value(depth + 1);
      } else return code;
    }
    return -1;
  }

  #valueAt(first: number, depth: number): Json {
    requireDepth(depth);
    if (first < 0) throw new UnfinishedError();
    const atom = this.#classes[first] === plain ? this.#plainAtom() : undefined;
    if (atom !== undefined) return atom;
    const character = this.#text.charAt(this.at);
    if (character === '"') return this.#string();
    if (character === "{") return this.#map(depth);
    if (character === "[") return this.#items(codes.closingBracket, depth);
    if (character === "(") return this.#items(codes.closingParenthesis, depth);
    if (")]}".includes(character)) throw new NotationError(`"${character}" closes no bracket of its kind.`);
    const token = this.#take(this.#token);
    if (token === "#" && this.#isEdn && this.#text[this.at] === "{")
      return this.#items(codes.closingBrace, depth).sort(compare);
    // A tag, as of a record, adds nothing that a model needs.
    return character === "#" && this.#isEdn && !token.startsWith("##") ? this.value(depth + 1) : this.#atomOf(token);
  }

  /** The fast path for whole numbers and for words that repeat; `undefined` unless the token consists of plain characters. */
  #plainAtom(): Json | undefined {
    const text = this.#text;
    const start = this.at;
    let end = start;
    let number = 0;
    let hash = 0;
    for (; end < text.length; end += 1) {
      const code = text.charCodeAt(end);
      if (code > 127 || this.#classes[code] === other) return undefined;
      if (this.#classes[code] !== plain) break;
      number = code >= codes.zero && code <= codes.zero + 9 ? 10 * number + (code - codes.zero) : Number.NaN;
      hash = (31 * hash + code) & (wordsMax - 1);
    }
    if (end === text.length) return undefined;
    this.at = end;
    if (number <= Number.MAX_SAFE_INTEGER) return number;
    const known = this.#words[hash];
    if (known?.token.length === end - start && text.startsWith(known.token, start)) return known.atom;
    const token = text.slice(start, end);
    const atom = this.#atomOf(token);
    this.#words[hash] = { token, atom };
    return atom;
  }

  #items(closer: number, depth: number): Json[] {
    const items: Json[] = [];
    this.at += 1;
    for (let next = this.#skipGap(depth); next !== closer; next = this.#skipGap(depth)) {
      items.push(this.#valueAt(next, depth + 1));
    }
    this.at += 1;
    // An array that has grown keeps room for 16 more items, and a history has millions of pairs.
    return items.slice();
  }

  #map(depth: number): Json {
    const map: Record<string, Json> = {};
    this.at += 1;
    for (let next = this.#skipGap(depth); next !== codes.closingBrace; next = this.#skipGap(depth)) {
      const key = nameOf(this.#valueAt(next, depth + 1));
      const first = this.#skipGap(depth);
      if (first === codes.closingBrace) throw new NotationError("a map has a key without a value.");
      const value = this.#valueAt(first, depth + 1);
      if (Object.hasOwn(map, key)) throw new NotationError(`a map has the key ${show(key)} twice.`);
      if (key === "__proto__") Object.defineProperty(map, key, { value, enumerable: true });
      else map[key] = value;
    }
    this.at += 1;
    return map;
  }

  #string(): string {
    let content = "";
    for (this.at += 1; ;) {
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

  #atomOf(token: string): Json {
    if (this.#isEdn) return ednAtom(token);
    if (this.at === this.#text.length) throw new UnfinishedError();
    if (token === "null") return null;
    if (token === "true" || token === "false") return token === "true";
    if (/^-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?$/.test(token)) return numberOf(token);
    throw new NotationError(`${show(token)} is not JSON; a string needs straight quotation marks (").`);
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

function classesOf(gaps: RegExp, delimiters: RegExp): Uint8Array {
  return Uint8Array.from({ length: 128 }, (_, code) => {
    const character = String.fromCharCode(code);
    if (gaps.test(character)) return gap;
    if (delimiters.test(character)) return delimiter;
    return /[\w:-]/.test(character) ? plain : other;
  });
}

function requireDepth(depth: number): void {
  if (depth > depthMax) throw new NotationError(`values are nested more than ${depthMax} levels deep.`);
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

/** A value as the name of a key or a process. */
export function nameOf(value: Json): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

/** Orders the elements of a set, so that equal sets become equal arrays. */
function compare(one: Json, other: Json): number {
  if (typeof one === "number") return typeof other === "number" ? one - other : -1;
  if (typeof other === "number") return 1;
  return JSON.stringify(one) < JSON.stringify(other) ? -1 : 1;
}
