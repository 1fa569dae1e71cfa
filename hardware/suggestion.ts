/** Suggestions for misspelt names. */

import { characterAdvice } from "../device/spelling/words.ts";

/**
 * The most similar name in `known`, or `null`. One change (a letter added, removed or replaced, or two neighbours
 * swapped) is allowed for every three letters of `typed`.
 */
export function closest(typed: string, known: Iterable<string>): string | null {
  let best: string | null = null;
  let fewest = Math.floor(Math.max(typed.length, 3) / 3) + 1;
  for (const name of known) {
    if (Math.abs(name.length - typed.length) >= fewest) continue;
    const changes = editDistance(typed.toLowerCase(), name.toLowerCase());
    if (changes < fewest) {
      best = name;
      fewest = changes;
    }
  }
  return best;
}

/** ` Did you mean "broker"?` with a leading space, or an empty text without a similar name. Names a character outside ASCII. */
export function suggestion(typed: string, known: Iterable<string>): string {
  const name = closest(typed, known);
  return characterAdvice(typed) + (name === null ? "" : ` Did you mean "${name}"?`);
}

/** The message for an unknown name: `there is no broker "brokr" (known: broker). Did you mean "broker"?` */
export function unknownName(what: string, typed: string, known: readonly string[]): string {
  const all = known.length === 0 ? "none are declared" : `known: ${known.join(", ")}`;
  return `there is no ${what} "${typed}" (${all}).${suggestion(typed, known)}`;
}

/** The number of letters to add, remove, replace or swap with a neighbour (optimal string alignment). */
function editDistance(one: string, other: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: other.length + 1 }, (_, column) => column);
  for (let row = 1; row <= one.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= other.length; column += 1) {
      const same = one[row - 1] === other[column - 1];
      let changes = Math.min(
        (last[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (last[column - 1] ?? 0) + (same ? 0 : 1),
      );
      const swapped = row > 1 && column > 1 && one[row - 1] === other[column - 2] && one[row - 2] === other[column - 1];
      if (swapped) changes = Math.min(changes, (beforeLast[column - 2] ?? 0) + 1);
      current.push(changes);
    }
    beforeLast = last;
    last = current;
  }
  return last[other.length] ?? 0;
}
