/**
 * Redis's patterns: `*`, `?`, `[a-z]`, `[^a]`, and `\` before a character that stands for itself.
 *
 * All partial matches advance together, one bit for each (the Shift-And algorithm). So nothing is tried twice, and a
 * character of a name takes one operation for each 32 characters of the pattern, at most.
 */

import { type ErrorReply, error } from "../resp/index.ts";
import type { Steps } from "./keyspace.ts";

const patternBytesMax = 4_096;

/** `filter` yields after about this many operations. */
const stepOperations = 100_000;

/** An element of a pattern: a class in brackets, an escaped character, or any character. */
const elements = /\[(\^?)((?:\\.|[^\]]-.|[^\]])*)\]?|\\?(.)/gs;
/** An escaped character, a range or a single character within brackets. */
const members = /\\(.)|(.)-(.)|(.)/gs;

/** A compiled pattern. Bit `n` of a set stands for a match of the first `n` elements other than stars. */
export class Glob {
  /** The number of 32-bit words in a set. */
  readonly #words: number;
  /** For each byte, the set that it can reach from the preceding bits. */
  readonly #accepts: Int32Array;
  /** The bits that a star follows: they stay set, whatever the byte is. */
  readonly #stars: Int32Array;
  /** The bit of a complete match. */
  readonly #last: number;
  readonly #isEverything: boolean;

  /** Returns an error for a pattern that is too long. */
  static compile(pattern: string): Glob | ErrorReply {
    if (pattern.length <= patternBytesMax) return new Glob(pattern);
    return error(`ERR the pattern has ${pattern.length} bytes, but at most ${patternBytesMax} are allowed`);
  }

  private constructor(pattern: string) {
    this.#isEverything = pattern === "*";
    this.#words = (pattern.length >> 5) + 1;
    this.#accepts = new Int32Array(256 * this.#words);
    this.#stars = new Int32Array(this.#words);
    let bit = 0;
    for (const [element, negation, inBrackets = "", character] of pattern.matchAll(elements)) {
      if (element === "*") {
        setBit(this.#stars, 0, bit);
        continue;
      }
      bit += 1;
      if (character !== undefined && element !== "?") setBit(this.#accepts, character.charCodeAt(0) * this.#words, bit);
      else {
        const listed = listedBytes(inBrackets);
        const accepted = negation === "" ? 1 : 0;
        for (let byte = 0; byte < 256; byte += 1) {
          if (listed[byte] === accepted) setBit(this.#accepts, byte * this.#words, bit);
        }
      }
    }
    this.#last = bit;
  }

  /** Whether a name matches, in one step. For names that are known to be short. */
  matches(name: string): boolean {
    const steps = this.filter([name]);
    for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value.length > 0;
  }

  /** Returns the names that match, in short steps. */
  *filter(names: readonly string[]): Steps<readonly string[]> {
    if (this.#isEverything) return names;
    const found: string[] = [];
    const reached = new Int32Array(this.#words);
    const stepBytes = Math.ceil(stepOperations / this.#words);
    let bytes = 0;
    for (const name of names) {
      // As in Redis, only a single star or the empty pattern matches the empty name.
      if (name.length < this.#last || (name === "" && this.#stars[0] !== 0)) continue;
      reached.fill(0)[0] = 1;
      for (let at = 0, isAlive = true; at < name.length && isAlive; at += stepBytes) {
        const end = Math.min(at + stepBytes, name.length);
        isAlive = this.#advance(reached, name, at, end);
        bytes += end - at;
        if (bytes < stepBytes) continue;
        bytes = 0;
        yield;
      }
      if (((reached[this.#last >> 5] ?? 0) & (1 << this.#last)) !== 0) found.push(name);
    }
    return found;
  }

  /** Moves `reached` over a part of a name. Returns whether any partial match is left. */
  #advance(reached: Int32Array, name: string, start: number, end: number): boolean {
    for (let at = start; at < end; at += 1) {
      const row = name.charCodeAt(at) * this.#words;
      let carry = 0;
      let any = 0;
      for (let word = 0; word < this.#words; word += 1) {
        const old = reached[word] ?? 0;
        const next = (((old << 1) | carry) & (this.#accepts[row + word] ?? 0)) | (old & (this.#stars[word] ?? 0));
        reached[word] = next;
        carry = old >>> 31;
        any |= next;
      }
      if (any === 0) return false;
    }
    return true;
  }
}

/** For each byte, 1 if the text between brackets lists it. */
function listedBytes(inBrackets: string): Uint8Array {
  const listed = new Uint8Array(256);
  for (const [, escaped, from, to, single] of inBrackets.matchAll(members)) {
    const one = (escaped ?? from ?? single ?? "").charCodeAt(0);
    const other = to?.charCodeAt(0) ?? one;
    listed.fill(1, Math.min(one, other), Math.max(one, other) + 1);
  }
  return listed;
}

function setBit(sets: Int32Array, start: number, bit: number): void {
  sets[start + (bit >> 5)] = (sets[start + (bit >> 5)] ?? 0) | (1 << bit);
}
