/** Finds misspelt fields, which JavaScript reads as `undefined` without an error. */

import { closest } from "../../../hardware/suggestion.ts";
import { listed, shortened } from "../../base/words.ts";
import type { Journal } from "./journal.ts";
import { lineField } from "./message-text.ts";

/** A sentence about the first reading of a field, and the learner's line that did it. */
export type Reading = { readonly text: string; readonly place: string | null };

/** The language itself looks for these. */
const implicit = new Set(["toJSON", "then"]);
const readingsMax = 3;

/** Compares the fields that the code reads in one run with those of the objects that it is given. */
export class AbsentFields {
  /** The fields of all given objects, and the failed readings. Both by `keyOf`. */
  readonly #present = new Set<string>();
  readonly #missed = new Map<string, Reading>();
  /** How often the script has each word. One that follows a dot is counted with that dot. */
  readonly #words = new Map<string, number>();
  readonly #code: string;
  readonly #journal: Journal;
  readonly #lineOf: () => string | null;

  constructor(code: string, journal: Journal, lineOf: () => string | null) {
    for (const [word] of code.matchAll(/\.?[A-Za-z_$][\w$]*/g)) this.#words.set(word, this.#countOf(word) + 1);
    this.#code = code;
    this.#journal = journal;
    this.#lineOf = lineOf;
  }

  /** The readings of fields that no object of their kind has had. An optional field is there at least sometimes. */
  get readings(): readonly Reading[] {
    return [...this.#missed].flatMap(([key, reading]) => (this.#present.has(key) ? [] : reading)).slice(0, readingsMax);
  }

  onGiven(object: object): void {
    for (const field of Object.keys(object)) this.#present.add(keyOf(object, field));
  }

  onMissed(object: object, field: string): void {
    const key = keyOf(object, field);
    if (this.#journal.isMuted || this.#missed.has(key) || implicit.has(field)) return;
    const fields = Object.keys(object).filter((name) => name !== lineField);
    if (!this.#looksMistaken(field, fields, object)) return;
    const owner = typeOf(object) === null ? "an object" : `the message "${typeOf(object)}"`;
    const text = `${this.#journal.step.node} reads "${field}" of ${owner}, which has only ${listed(fields)}.`;
    this.#missed.set(key, { text: shortened(text, 300), place: this.#lineOf() });
  }

  /** Right code reads absent fields too: optional ones, and keys of its data, which the script does not name. */
  #looksMistaken(field: string, fields: readonly string[], object: object): boolean {
    const type = typeOf(object);
    const uses = (name: string) => this.#countOf(name) + this.#countOf(`.${name}`);
    if (uses(field) === 0) return false;
    if (field.length > 2 && closest(field, fields) !== null) return true;
    // These come from swapped parameters: neither a request nor an object with methods has optional fields.
    if (type === null) return ["src", "dest", "body"].every((name) => fields.includes(name)) || hasMethods(object);
    if (field === "src") return true;
    const isOwnMessage = ['"', "'"].some((quote) => this.#code.includes(`type: ${quote}${type}${quote}`));
    // The field is never written, or another one is never read.
    return isOwnMessage && (this.#countOf(field) === 0 || fields.some((name) => name !== "type" && uses(name) === 1));
  }

  #countOf(word: string): number {
    return this.#words.get(word) ?? 0;
  }
}

function keyOf(object: object, field: string): string {
  return `${typeOf(object)} ${field}`;
}

function hasMethods(object: object): boolean {
  return Object.values(Object.getOwnPropertyDescriptors(object)).some(({ value }) => typeof value === "function");
}

function typeOf(object: object): string | null {
  const type: unknown = Object.getOwnPropertyDescriptor(object, "type")?.value;
  return typeof type === "string" ? type : null;
}
