/** Numbers the values of a key. Equal values have equal numbers, so states compare fast. */

import { isList, type Json } from "../../../device/json.ts";

/** The number of a state. */
export type State = number;

/** The key does not exist. A stored `null` is the same. */
export const absent: State = 0;

/** Stands for all values that no operation of the history can distinguish. */
export const unobserved: State = 1;

/** A text that no operation will observe (see `lookahead.ts`). */
export const lostText: State = 2;

/** A number that no operation will observe. */
export const lostNumber: State = 3;

/** Longer texts are numbered by their ends. */
const shortTextMax = 100;

/** Assigns numbers to the values of one key. */
export class Values {
  readonly #primitives = new Map<Json, State>();
  readonly #structures = new Map<string, State>();
  /**
   * The first long text with each length and end, which is unique where clients append. Chromium copies each text that is the
   * key of a map, and a history may contain thousands of long ones that share their letters.
   */
  readonly #longTexts = new Map<string, { readonly text: string; readonly state: State }>();
  readonly #values: Json[] = [null, null, null, null];
  #characters = 0;

  constructor() {
    this.#primitives.set(null, absent);
  }

  /** The number of a value. */
  stateOf(value: Json): State {
    if (typeof value === "string" && value.length > shortTextMax) return this.#stateOfLong(value);
    return typeof value === "object" && value !== null
      ? this.#number(this.#structures, canonicalText(value), value)
      : this.#number(this.#primitives, value, value);
  }

  /** The value of a number; `null` for the four special ones. */
  valueOf(state: State): Json {
    return this.#values[state] ?? null;
  }

  /** How many numbers are assigned. */
  get size(): number {
    return this.#values.length;
  }

  /** The length of all texts that have a number. */
  get characters(): number {
    return this.#characters;
  }

  #stateOfLong(text: string): State {
    const end = `${text.length} ${text.slice(-shortTextMax)}`;
    const known = this.#longTexts.get(end);
    if (known !== undefined) return known.text === text ? known.state : this.#number(this.#primitives, text, text);
    const state = this.#add(text);
    this.#longTexts.set(end, { text, state });
    return state;
  }

  #number<Key>(numbers: Map<Key, State>, key: Key, value: Json): State {
    let state = numbers.get(key);
    if (state === undefined) {
      state = this.#add(value);
      numbers.set(key, state);
    }
    return state;
  }

  #add(value: Json): State {
    if (typeof value === "string") this.#characters += value.length;
    return this.#values.push(value) - 1;
  }
}

/** Serializes a value so that equal values have equal texts, whatever the order of their fields. */
function canonicalText(value: Json): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (isList(value)) return `[${value.map(canonicalText).join(",")}]`;
  const fields = Object.keys(value).sort();
  return `{${fields.map((field) => `${JSON.stringify(field)}:${canonicalText(value[field] ?? null)}`).join(",")}}`;
}
