/** The texts of a film's logs: commands, keys and values. Tables refer to them by number; 0 means no text. */

import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import { countUntil } from "./sorted.ts";

/** The texts from number `first` on, and when each was first used. */
export type TextsPart = {
  readonly first: number;
  readonly list: readonly string[];
  readonly timesUs: readonly number[];
  /** Texts below `first` that are still in use. Only in the first part of a film that has forgotten its start. */
  readonly earlier?: readonly (readonly [number, string | null])[];
};

/** All boards use a text at about the same time, so only the latest texts are shared. */
const sharedMax = 1_000;

export class Texts {
  #first = 1;
  #list: string[] = [];
  #timesUs: number[] = [];
  /** The texts below `#first` that are still in use, by number. */
  #earlier = new Map<number, string | null>();
  readonly #numbers = new Map<string, number>();

  /** `null` for the number 0, and for a forgotten text. */
  at(number: number): string | null {
    return this.#list[number - this.#first] ?? this.#earlier.get(number) ?? null;
  }

  /** The number of a text. It depends only on earlier calls, so all branches agree on the numbers of their past. */
  numberOf(text: string | null, atUs: number): number {
    const known = text === null ? 0 : this.#numbers.get(text);
    if (known !== undefined || text === null) return known ?? 0;
    const number = this.#first + this.#list.length;
    this.#list.push(text);
    this.#timesUs.push(atUs);
    this.#numbers.set(text, number);
    forgetOldest(this.#numbers, sharedMax);
    return number;
  }

  /** Adds a part, which replaces the texts from its first one on. */
  append({ first, list, timesUs, earlier }: TextsPart): void {
    if (earlier !== undefined) this.#earlier = new Map(earlier);
    if (this.#list.length === 0) this.#first = first;
    for (const own of [this.#list, this.#timesUs]) own.length = Math.max(0, first - this.#first);
    for (const text of list) this.#list.push(text);
    for (const atUs of timesUs) this.#timesUs.push(atUs);
  }

  /** The texts that were first used from `fromUs` to `toUs`. */
  between(fromUs: number, toUs: number): TextsPart {
    const [from, to] = [countUntil(this.#timesUs, fromUs - 1), countUntil(this.#timesUs, toUs)];
    const part = {
      first: this.#first + from,
      list: this.#list.slice(from, to),
      timesUs: this.#timesUs.slice(from, to),
    };
    return from === 0 && this.#earlier.size > 0 ? { ...part, earlier: [...this.#earlier] } : part;
  }

  /** Removes all texts and returns them. */
  take(): TextsPart {
    const part = { first: this.#first, list: this.#list, timesUs: this.#timesUs };
    this.#forget(this.#list.length);
    return part;
  }

  /** Forgets the texts that no row from `atUs` on can share, except those with the numbers `used`. */
  forgetBefore(atUs: number, used: readonly number[]): void {
    const count = Math.max(0, countUntil(this.#timesUs, atUs - 1) - sharedMax);
    const earlier = used.filter((number) => number < this.#first + count);
    this.#earlier = new Map(earlier.map((number) => [number, this.at(number)]));
    this.#forget(count);
  }

  #forget(count: number): void {
    this.#first += count;
    this.#list = this.#list.slice(count);
    this.#timesUs = this.#timesUs.slice(count);
  }
}
