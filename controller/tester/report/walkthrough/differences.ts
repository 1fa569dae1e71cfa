/** Marks where an answer differs from another one. */

import { printable } from "../../../../device/printable.ts";
import { shortened } from "../../../base/words.ts";
import type { MarkedText } from "./model.ts";

/** Of a longer stretch without a difference, only the ends are shown. */
const equalLengthMax = 160;
const markedLengthMax = 600;
const partsMax = 81;

/** Marks the values that `other` lacks. If both have the same values, it marks the stretch in which their order differs. */
export function markDifferences(text: string, other: string): MarkedText {
  const [own, theirs] = [tokensOf(text), tokensOf(other)];
  const common = Math.min(own.length, theirs.length);
  let [head, tail] = [0, 0];
  while (head < common && own[head] === theirs[head]) head += 1;
  while (head + tail < common && own.at(-1 - tail) === theirs.at(-1 - tail)) tail += 1;
  const [middle, otherMiddle] = [own.slice(head, own.length - tail), theirs.slice(head, theirs.length - tail)];
  const extra = extraPlaces(middle, otherMiddle);
  const isReordered = extra.size === 0 && extraPlaces(otherMiddle, middle).size === 0;
  // The first cut lies at the difference even if nothing is marked there, so that its surroundings stay visible.
  const parts = [own.slice(0, head).join(""), ""];
  for (const [at, token] of own.slice(head).entries()) {
    const isMarked = at < middle.length && (isReordered || extra.has(at) || otherMiddle.length === 0);
    if (isMarked === (parts.length % 2 === 0)) parts.push(`${parts.pop()}${token}`);
    else parts.push(token);
  }
  const shown = parts.slice(0, partsMax).map((part, at) => printable(at % 2 === 1 ? cut(part) : abridged(part)));
  return parts.length > partsMax ? [...shown, "", "…"] : shown;
}

/** Strings, numbers, words, and single other characters. */
function tokensOf(text: string): readonly string[] {
  return text.match(/"[^"\\]{0,200}"|[\w.+-]+|./gsu) ?? [];
}

/** The places of the values that occur more often than in `others`. Punctuation is no value. */
function extraPlaces(tokens: readonly string[], others: readonly string[]): ReadonlySet<number> {
  const left = new Map<string, number>();
  for (const token of others) left.set(token, (left.get(token) ?? 0) + 1);
  const places = new Set<number>();
  for (const [at, token] of tokens.entries()) {
    const times = left.get(token) ?? 0;
    left.set(token, times - 1);
    if (times <= 0 && !/^[\s,:[\]{}]$/.test(token)) places.add(at);
  }
  return places;
}

function cut(marked: string): string {
  return shortened(marked, markedLengthMax);
}

function abridged(equal: string): string {
  if (equal.length <= equalLengthMax) return equal;
  return `${equal.slice(0, equalLengthMax / 2)} … ${equal.slice(-equalLengthMax / 2)}`;
}
