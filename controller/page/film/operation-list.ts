/** The operations of a film, ordered by start time, with fast access by time. */

import type { Json } from "../../../device/json.ts";
import type { OperationParts } from "../../check/explain.ts";
import { countUntil, insert } from "./sorted.ts";

/** A client's operation. Its texts are only for display: decide by `op`, `key`, `value` and `result`. */
export type FilmOperation = OperationParts & {
  readonly client: string;
  /** Such as `write`. For a learner's node, the type or the HTTP method of the request. */
  readonly op: string;
  /** The key or log, shortened like `showName`; `null` without one. */
  readonly key: string | null;
  /** The argument; `null` without one, and in a test run of any workload but `lin-kv`. */
  readonly value: Json;
  /** The result; `null` likewise, and for a list or a long text, which would make the film large. */
  readonly result: Json;
  /** The operation and, when known, its answer: `write x 3`, `read x → 3`. */
  readonly text: string;
  readonly fromUs: number;
  /** `null` while it is open. */
  readonly toUs: number | null;
  /** `unknown`: it may have taken effect. */
  readonly outcome: "open" | "ok" | "failed" | "unknown";
  /** The board that answered; `null` without an answer. */
  readonly board: string | null;
  /** The index of its log entry; `null` without one, as for reads, and where it was not recorded. */
  readonly entry: number | null;
};

/** The fields that an operation must have. A missing field matches any operation. */
export type OperationPattern = {
  readonly op?: string;
  readonly key?: string;
  readonly value?: string | number;
  readonly result?: string | number;
};

export function matches(operation: FilmOperation, { op, key, value, result }: OperationPattern): boolean {
  return (
    (op === undefined || op === operation.op) &&
    (key === undefined || key === operation.key) &&
    (value === undefined || value === operation.value) &&
    (result === undefined || result === operation.result)
  );
}

/** Identifies an operation of a film. */
export function keyOf(client: string, fromUs: number, toUs: number | null): string {
  return `${client} ${fromUs} ${toUs}`;
}

export class OperationList {
  readonly #all: FilmOperation[] = [];
  readonly #clients = new Set<string>();
  readonly #ops = new Map<string, string>();
  readonly #outcomes = new Map<FilmOperation["outcome"], FilmOperation["outcome"]>();
  readonly #boards = new Map<FilmOperation["board"], FilmOperation["board"]>();
  /** For each operation, the latest end time among it and all earlier ones. Open operations end at infinity. */
  readonly #endUs: number[] = [];
  /** The times of the answers to the first `#settled` operations, which will not change any more. */
  readonly #answersUs: number[] = [];
  #settled = 0;
  /** The number of the first operation: those before were forgotten. */
  #first = 0;

  get length(): number {
    return this.#all.length;
  }

  /** The names of all clients, sorted. */
  get clients(): readonly string[] {
    return [...this.#clients].sort();
  }

  /** Adds operations from number `first` on, and replaces those that were there. An empty list may begin with any number. */
  replaceFrom(first: number, operations: readonly FilmOperation[]): void {
    if (this.#all.length === 0) this.#first = first;
    const place = first - this.#first;
    if (place < this.#settled) this.#unsettle(place);
    for (const { outcome, toUs } of this.#all.slice(this.#settled, place)) {
      if (outcome === "ok" && toUs !== null) insert(this.#answersUs, toUs);
    }
    this.#settled = Math.max(this.#settled, place);
    this.#all.length = place;
    this.#endUs.length = place;
    for (const operation of operations) {
      const { client, op, key, value, result, text, question, valueText, resultText } = operation;
      const { fromUs, toUs, outcome, board, entry } = operation;
      this.#all.push({
        client,
        op: firstCopy(this.#ops, op),
        key,
        value,
        result,
        text,
        question,
        valueText,
        resultText,
        fromUs,
        toUs,
        outcome: firstCopy(this.#outcomes, outcome),
        board: firstCopy(this.#boards, board),
        entry,
      });
      this.#clients.add(client);
      this.#endUs.push(Math.max(this.#endUs.at(-1) ?? 0, toUs ?? Number.POSITIVE_INFINITY));
    }
  }

  /** Resets the derived data, because a new branch replaces the operations from index `first` on. */
  #unsettle(first: number): void {
    this.#settled = 0;
    this.#answersUs.length = 0;
    this.#clients.clear();
    for (const { client } of this.#all.slice(0, first)) this.#clients.add(client);
  }

  /** The operations that were open at `atUs` or began later, from number `first` on. Some that had ended may be among them. */
  since(atUs: number): { readonly first: number; readonly operations: readonly FilmOperation[] } {
    const place = countUntil(this.#endUs, atUs);
    return { first: this.#first + place, operations: this.#all.slice(place) };
  }

  /** Removes the operations that ended before `atUs`, up to the first that did not. */
  forgetBefore(atUs: number): void {
    const count = Math.min(this.#settled, countUntil(this.#endUs, atUs - 1));
    this.#first += count;
    this.#settled -= count;
    this.#all.splice(0, count);
    this.#endUs.splice(0, count);
    this.#answersUs.splice(0, countUntil(this.#answersUs, atUs - 1));
  }

  /** The number of answers that clients had received at `atUs`. */
  answersAt(atUs: number): number {
    const later = this.#all
      .slice(this.#settled)
      .filter(({ outcome, toUs }) => outcome === "ok" && toUs !== null && toUs <= atUs);
    return countUntil(this.#answersUs, atUs) + later.length;
  }

  /** The operations that overlap a period. */
  between(fromUs: number, toUs: number): readonly FilmOperation[] {
    const first = countUntil(this.#endUs, fromUs);
    const found: FilmOperation[] = [];
    for (let at = first; at < this.#all.length; at += 1) {
      const operation = this.#all[at];
      if (operation === undefined || operation.fromUs > toUs) break;
      if ((operation.toUs ?? Number.POSITIVE_INFINITY) > fromUs) found.push(operation);
    }
    return found;
  }

  [Symbol.iterator](): Iterator<FilmOperation> {
    return this.#all[Symbol.iterator]();
  }
}

/** Interns a name to save memory: each operation from the worker arrives with its own copies of the strings. */
function firstCopy<Name>(copies: Map<Name, Name>, name: Name): Name {
  const first = copies.get(name) ?? name;
  copies.set(first, first);
  return first;
}
