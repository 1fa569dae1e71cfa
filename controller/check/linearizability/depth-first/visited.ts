/**
 * The configurations that a depth-first search has visited. A set of steps is represented by the sum of their random
 * marks (Zobrist hashing), so an entry has the same size in a history of any length. With 90 bits, the chance that any
 * two of 50 million sets are confused is 10^-12.
 */

import type { State } from "../values.ts";

/** Three random numbers below `markMax`, which engines store without an allocation. */
export type Mark = { readonly a: number; readonly b: number; readonly c: number };

/** The bound of each number of a `Mark`. */
export const markMax = 1 << 30;

/** An entry: the sum, the state, and the cost plus 1. A free entry is all zeros. */
const entryWords = 5;

/** A hash table with linear probing, and the current set of steps. */
export class Visited {
  #table = new Int32Array(entryWords * 256);
  #size = 0;
  /** The entry of the current configuration. */
  readonly #current = new Int32Array(entryWords);

  get size(): number {
    return this.#size;
  }

  /** Adds a step to the current set, or removes it. */
  change({ a, b, c }: Mark, sign: 1 | -1): void {
    const sum = this.#current;
    sum[0] = (sum[0] ?? 0) + sign * a;
    sum[1] = (sum[1] ?? 0) + sign * b;
    sum[2] = (sum[2] ?? 0) + sign * c;
  }

  /** Records the current set with this state. Returns `false` if both were visited before at no higher cost. */
  visit(state: State, cost: number): boolean {
    this.#current[3] = state;
    this.#current[4] = cost + 1;
    const place = this.#placeOf(this.#current, 0);
    const known = this.#table[place + 4] ?? 0;
    if (known > 0 && known <= cost + 1) return false;
    this.#store(this.#current, 0, place);
    if (known === 0) this.#size += 1;
    if (this.#size * entryWords > 0.8 * this.#table.length) this.#grow();
    return true;
  }

  #placeOf(entries: Int32Array, at: number): number {
    const table = this.#table;
    const mask = table.length / entryWords - 1;
    for (let slot = (entries[at] ?? 0) + Math.imul(entries[at + 3] ?? 0, 0x9e3779b1); ; slot += 1) {
      const place = (slot & mask) * entryWords;
      let same = 0;
      while (same < 4 && table[place + same] === entries[at + same]) same += 1;
      if (same === 4 || table[place + 4] === 0) return place;
    }
  }

  #store(entries: Int32Array, at: number, place: number): void {
    for (let word = 0; word < entryWords; word += 1) this.#table[place + word] = entries[at + word] ?? 0;
  }

  #grow(): void {
    const old = this.#table;
    this.#table = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += entryWords) {
      if (old[at + 4] !== 0) this.#store(old, at, this.#placeOf(old, at));
    }
  }
}
