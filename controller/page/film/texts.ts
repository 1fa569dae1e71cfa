/** The texts of a film's logs: commands, keys and values. Tables refer to them by number; 0 means no text. */

import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import { countUntil } from "./sorted.ts";

/** The texts from number `first` on, and when each was first used. */
export type TextsPart = {
  readonly first: number;
  readonly list: readonly string[];
  readonly timesUs: readonly number[];
};

/** All boards use a text at about the same time, so only the latest texts are shared. */
const sharedMax = 1_000;

export class Texts {
  #first = 1;
  #list: string[] = [];
  #timesUs: number[] = [];
  readonly #numbers = new Map<string, number>();

  /** `null` for the number 0, and for a forgotten text. */
  at(number: number): string | null {
    return this.#list[number - this.#first] ?? null;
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
  append({ first, list, timesUs }: TextsPart): void {
    if (this.#list.length === 0) this.#first = first;
    for (const own of [this.#list, this.#timesUs]) own.length = Math.max(0, first - this.#first);
    for (const text of list) this.#list.push(text);
    for (const atUs of timesUs) this.#timesUs.push(atUs);
  }

  /** The texts that were first used from `fromUs` to `toUs`. */
  between(fromUs: number, toUs: number): TextsPart {
    const [from, to] = [countUntil(this.#timesUs, fromUs - 1), countUntil(this.#timesUs, toUs)];
    return { first: this.#first + from, list: this.#list.slice(from, to), timesUs: this.#timesUs.slice(from, to) };
  }

  /** Removes all texts and returns them. */
  take(): TextsPart {
    const part = { first: this.#first, list: this.#list, timesUs: this.#timesUs };
    this.forgetBelow(Number.POSITIVE_INFINITY);
    return part;
  }

  forgetBelow(number: number): void {
    const count = Math.min(this.#list.length, Math.max(0, number - this.#first));
    this.#first += count;
    this.#list = this.#list.slice(count);
    this.#timesUs = this.#timesUs.slice(count);
  }
}
