/** Finds many secrets in one pass over a text, also where they were cut off or split. */

import type { Spelling } from "./spellings.ts";

/**
 * What a text is, which decides how much of it may be a secret.
 * - `syntax`: markup, or the name of a field. Words stay, since it would break without them.
 * - `own`: a value that Adrift has made, such as a sentence. It stays if it is a single word, as `invalid` is.
 * - `foreign`: what a program or a model has made. It may be any chunk of a stream.
 */
export type TextKind = "syntax" | "own" | "foreign";

/** `text.slice(start, end)` is the part of a spelling that begins at `from`. */
export type Match = {
  readonly start: number;
  readonly end: number;
  readonly spelling: Spelling;
  readonly from: number;
};

/** The index has every run of this many characters. Their hash forgets earlier ones, because it has 5 bits for each. */
const gramLength = 4;
const hashCount = 1 << (5 * gramLength);
const nextHash = (hash: number, code: number): number => ((hash << 5) ^ code) & (hashCount - 1);

/** An index of spellings. */
export class SecretSearch {
  readonly #places = new Map<number, { readonly spelling: Spelling; readonly from: number }[]>();
  /** Whether `#places` has a hash. Much quicker than asking it. */
  readonly #isIndexed = new Uint8Array(hashCount);

  /** Among equal matches, the one that was added first wins. */
  add(spelling: Spelling): void {
    const { text, reach } = spelling;
    const end = reach === "pieces" ? text.length : gramLength;
    for (let at = 0, hash = 0; at < end; at += 1) {
      hash = nextHash(hash, text.charCodeAt(at));
      if (at < gramLength - 1) continue;
      const places = this.#places.get(hash) ?? [];
      // A repetitive secret would make the search quadratic.
      if (places.at(-1)?.spelling !== spelling) places.push({ spelling, from: at + 1 - gramLength });
      this.#places.set(hash, places);
      this.#isIndexed[hash] = 1;
    }
  }

  /** Replaces the longest match at each place. */
  replace(text: string, kind: TextKind, replacement: (match: Match) => string): string {
    let [result, end] = ["", 0];
    for (let at = 0, hash = 0; at < text.length; at += 1) {
      hash = nextHash(hash, text.charCodeAt(at));
      const start = at + 1 - gramLength;
      if (start < end || this.#isIndexed[hash] === 0) continue;
      const match = this.#longestAt(text, start, hash, kind);
      if (match === null) continue;
      result += text.slice(end, start) + replacement(match);
      ({ end } = match);
    }
    return end === 0 ? text : result + text.slice(end);
  }

  #longestAt(text: string, start: number, hash: number, kind: TextKind): Match | null {
    let longest: Match | null = null;
    for (const { spelling, from } of this.#places.get(hash) ?? []) {
      let end = start;
      while (end < text.length && text[end] === spelling.text[from + end - start]) end += 1;
      if (end - start < gramLength) continue;
      const match = { start, end, spelling, from };
      const isBetter =
        longest === null || end > longest.end || (end === longest.end && isWhole(match) && !isWhole(longest));
      if (isBetter && (isWhole(match) ? revealsAll(text, match, kind) : revealsPiece(text, match, kind)))
        longest = match;
    }
    return longest;
  }
}

/** Whether a match has all of its spelling. */
export function isWhole({ start, end, spelling }: Match): boolean {
  return end - start === spelling.text.length;
}

/** The end of a word, or of an escape such as `\n`, `%20` or a colour. */
const beforeWord = /(?:^|[^a-z\d]|\\[nrt]|%[\da-f]{2}|\[\d+m)$/i;

function revealsAll(text: string, { start, end, spelling }: Match, kind: TextKind): boolean {
  if (spelling.isWord && (kind === "syntax" || (kind === "own" && text === spelling.text))) return false;
  if (!spelling.isBounded) return true;
  return beforeWord.test(text.slice(Math.max(0, start - 4), start)) && !/[a-z\d]/i.test(text.charAt(end));
}

/** How long a piece must be, if it looks random and if it does not. Shorter ones are too often a coincidence. */
const pieceLengthsMin = { anywhere: [12, 32], atEndOfChunk: [5, 10] } as const;

function revealsPiece(text: string, { start, end, spelling, from }: Match, kind: TextKind): boolean {
  if (kind === "syntax" || spelling.reach !== "pieces" || spelling.isBounded) return false;
  const piece = text.slice(start, end);
  const begins = from === 0 || text.endsWith("…", start) || text.endsWith("...", start);
  const ends = from + piece.length === spelling.text.length || text.startsWith("…", end) || text.startsWith("...", end);
  if (begins && ends) return true;
  const isOfChunk = kind === "foreign" && (begins || start === 0) && (ends || end === text.length);
  const looksRandom = /\d\D|\D\d|[a-z][A-Z]|[A-Z]{2}/.test(piece) && !piece.includes(" ");
  return piece.length >= pieceLengthsMin[isOfChunk ? "atEndOfChunk" : "anywhere"][looksRandom ? 0 : 1];
}
