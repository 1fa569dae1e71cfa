/** Reads the verdict of a run as the page shows it. */

import type { FilmFailure } from "../../film/film.ts";
import type { Branch } from "../branch.ts";
import { verdictOf } from "../verdict.tsx";

/** The verdict at a moment, for a user who has seen no later one. */
export function verdictAt(branch: Branch, atUs: number, breach: FilmFailure | null = null) {
  return verdictOf({ player: { nowUs: { value: atUs }, seenUs: atUs, live: null }, branch }, breach);
}

/** The indexes of the entries that a sentence names. */
export function entriesIn(text: string): readonly number[] {
  return [...new Set(Array.from(text.matchAll(/\bentry (\d+)/g), ([, index]) => Number(index)))];
}

/** Ids of changes, sessions and members, times of a board's clock, and JSON. A node's name may have many digits. */
export const internals = /(?<![\w/-])\d{6,}|pi-\d\.[0-9a-f]{8}|µs|\{"|liveness:|keep its disk/;
