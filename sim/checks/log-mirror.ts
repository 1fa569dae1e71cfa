/**
 * The simulator's copy of one member's log: instead of entries, a hash for each index over the log up to there. Two
 * logs are equal up to an index exactly if their hashes are, so comparing whole logs costs one comparison.
 */

import type { Entry, LogIndex, Term } from "../../device/raft/index.ts";

/** A hash over a log up to some index. Two 26-bit lanes in one number. */
export type ChainHash = number;

/** The hash of the empty log. */
export const emptyChain: ChainHash = 0;

/** The log of one member, as hashes. */
export class LogMirror {
  /** The hash at `#base`, and those of the indexes after it. */
  #base: LogIndex = 0;
  #chain: ChainHash[] = [emptyChain];
  #terms: Term[] = [0];
  /** The last index on the member's disk. */
  durableIndex: LogIndex = 0;

  get lastIndex(): LogIndex {
    return this.#base + this.#chain.length - 1;
  }

  get baseIndex(): LogIndex {
    return this.#base;
  }

  /** The hash of the log up to `index`; `undefined` outside the kept range. */
  chainAt(index: LogIndex): ChainHash | undefined {
    return index < this.#base ? undefined : this.#chain[index - this.#base];
  }

  termAt(index: LogIndex): Term | undefined {
    return index < this.#base ? undefined : this.#terms[index - this.#base];
  }

  /** Whether the two logs are known to differ somewhere up to `index`. */
  differsFrom(other: LogMirror, index: LogIndex): boolean {
    const chain = this.chainAt(index);
    const otherChain = other.chainAt(index);
    return chain !== undefined && otherChain !== undefined && chain !== otherChain;
  }

  /** Writes an entry at its index and removes all after it. Returns the hash up to it. */
  put(entry: Entry): ChainHash | undefined {
    const place = entry.index - this.#base;
    const before = this.chainAt(entry.index - 1);
    if (before === undefined) return undefined;
    if (place < this.#chain.length) {
      this.#chain.length = place;
      this.#terms.length = place;
      this.durableIndex = Math.min(this.durableIndex, entry.index - 1);
    }
    const hash = extend(before, entry);
    this.#chain.push(hash);
    this.#terms.push(entry.term);
    return hash;
  }

  /** Appends the entries of `other` through `index`. Starts over at `index` if `other` no longer has them. */
  extendFrom(other: LogMirror, index: LogIndex): void {
    if (other.#base > this.lastIndex || other.lastIndex < index) {
      this.startAt(index, other.termAt(index) ?? 0, other.chainAt(index) ?? emptyChain);
      return;
    }
    for (let next = this.lastIndex + 1; next <= index; next += 1) {
      this.#chain.push(other.chainAt(next) ?? emptyChain);
      this.#terms.push(other.termAt(next) ?? 0);
    }
  }

  /** Restarts the log after `index`, with the hash `chain` there. */
  startAt(index: LogIndex, term: Term, chain: ChainHash): void {
    this.#base = index;
    this.#chain = [chain];
    this.#terms = [term];
    this.durableIndex = Math.min(this.durableIndex, index);
  }

  /** Removes hashes before `index`, to bound the memory of a long run. */
  trimTo(index: LogIndex): void {
    const drop = Math.min(index, this.lastIndex) - this.#base;
    if (drop <= 0) return;
    this.#chain = this.#chain.slice(drop);
    this.#terms = this.#terms.slice(drop);
    this.#base += drop;
  }
}

/** The hash of a log that ends with `entry`, calculated from the hash before it. */
function extend(before: ChainHash, entry: Entry): ChainHash {
  let two = Math.floor(before / lane);
  let one = before - two * lane;
  one = Math.imul(one ^ entry.term, 0x85ebca6b);
  two = Math.imul(two ^ entry.index, 0xc2b2ae35);
  const text = textOf(entry);
  for (let place = 0; place < text.length; place += 1) {
    const character = text.charCodeAt(place);
    one = Math.imul(one ^ character, 0x01000193);
    two = (two + character) | 0;
    two = (two << 7) ^ (two >>> 11);
  }
  one ^= one >>> 15;
  two = Math.imul(two ^ (two >>> 13), 0x27d4eb2f);
  return (one & (lane - 1)) + ((two ^ one) & (lane - 1)) * lane;
}

const lane = 0x400_0000;

function textOf(entry: Entry): string {
  switch (entry.kind) {
    case "command":
      return entry.data;
    case "configuration":
      return JSON.stringify(entry.configuration);
    case "empty":
      return "";
  }
}
