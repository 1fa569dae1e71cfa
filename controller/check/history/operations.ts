/** Pairs each invocation with its completion, and checks the rules of a history. */

import { isCount, type Json } from "../../../device/json.ts";
import { isEqual } from "../../../device/machine/json-equal.ts";
import { type EventType, HistoryError, type HistoryEvent, type OperationName, show, showName } from "./history.ts";
import { commitIn, isRecordList, pollIn } from "./log-operations.ts";
import type { Terms } from "./terms.ts";

/** One client operation, from its invocation to its completion. */
export type Operation = {
  readonly process: string;
  readonly op: OperationName;
  readonly key: string;
  /** The argument (see `HistoryEvent`). */
  readonly value: Json | undefined;
  /** The result; only if `outcome` is `ok`. */
  readonly result: Json | undefined;
  /** `info` also if the history ends before the operation does. */
  readonly outcome: "ok" | "fail" | "info";
  /** The board that answered; `null` without a reply, or if the history does not name the board. */
  readonly board: string | null;
  /** The fencing token of the client's lock; `null` without one. */
  readonly token: number | null;
  /** The epochs of its invocation and its answer, and whether it is replicated. Only if the history has them. */
  readonly sinceEpoch?: number;
  readonly epoch?: number;
  readonly durable?: true;
  readonly invokedAtUs: number;
  /** When the client received the reply or gave up; `null` if the history ends before. */
  readonly completedAtUs: number | null;
  /** The lines (or event numbers) of invocation and completion, counted from 1. They define the real-time order. */
  readonly invokeLine: number;
  readonly completeLine: number | null;
};

/** A whole history, ready to be checked. */
export type History = {
  /** In the order of their invocations. */
  readonly operations: readonly Operation[];
  /** The same operations by key, in the same order. */
  readonly byKey: ReadonlyMap<string, readonly Operation[]>;
  readonly processes: number;
  readonly events: number;
  /** The times of the first and the last event; both 0 in an empty history. */
  readonly startUs: number;
  readonly endUs: number;
  readonly terms?: Terms;
};

type Draft = { -readonly [Field in keyof Operation]: Operation[Field] };
type Process = { readonly name: string; open: Draft | null; lostAtLine: number | null };

/**
 * Builds a history from events, given in order. The order of lines defines real time, so a decreasing `atUs` is
 * refused.
 */
export class HistoryBuilder {
  readonly #place: string;
  readonly #operations: Draft[] = [];
  readonly #byKey = new Map<string, { readonly key: string; readonly operations: Draft[] }>();
  readonly #processes = new Map<string, Process>();
  #events = 0;
  #startUs = 0;
  #lastUs = 0;
  #terms: Terms | undefined;

  /** @param place What the line numbers count, for messages: `history.jsonl, line`. */
  constructor(place: string) {
    this.#place = place;
  }

  /** @throws HistoryError if the event cannot follow the previous ones. */
  add(event: HistoryEvent, line: number): void {
    if (this.#events === 0) this.#startUs = event.atUs;
    else if (event.atUs < this.#lastUs) {
      throw this.#refuse(
        line,
        `"atUs" is ${event.atUs}, before the ${this.#lastUs} of the event above; events must be in real-time order.`,
      );
    }
    this.#lastUs = event.atUs;
    this.#events += 1;
    this.#terms = event.terms ?? this.#terms;
    const process = this.#process(event.process);
    if (event.type === "invoke") this.#invoke(process, event, line);
    else this.#complete(process, event, event.type, line);
  }

  /** The history of all added events. Open operations get the outcome `info`. */
  finish(): History {
    const byKey = new Map<string, readonly Operation[]>();
    for (const [key, entry] of this.#byKey) byKey.set(key, entry.operations);
    return {
      operations: this.#operations,
      byKey,
      processes: this.#processes.size,
      events: this.#events,
      startUs: this.#startUs,
      endUs: this.#lastUs,
      ...(this.#terms && { terms: this.#terms }),
    };
  }

  #invoke(process: Process, event: HistoryEvent, line: number): void {
    if (process.lostAtLine !== null) {
      throw this.#refuse(
        line,
        `process "${showName(process.name)}" invokes again after its "info" in line ${process.lostAtLine}; ` +
          "after an unknown outcome, the client must continue under a new name.",
      );
    }
    if (process.open !== null) {
      throw this.#refuse(
        line,
        `process "${showName(process.name)}" invokes while its ${process.open.op} of line ${process.open.invokeLine} is open; ` +
          'that operation must first complete with "ok", "fail" or "info".',
      );
    }
    const problem = argumentProblem(event);
    if (problem !== null) throw this.#refuse(line, problem);
    const entry = this.#key(event.key);
    const operation: Draft = {
      process: process.name,
      op: event.op,
      key: entry.key,
      value: event.value,
      result: undefined,
      outcome: "info",
      board: null,
      token: event.token ?? null,
      invokedAtUs: event.atUs,
      completedAtUs: null,
      invokeLine: line,
      completeLine: null,
    };
    if (event.epoch !== undefined) operation.sinceEpoch = event.epoch;
    this.#operations.push(operation);
    entry.operations.push(operation);
    process.open = operation;
  }

  #complete(process: Process, event: HistoryEvent, outcome: Exclude<EventType, "invoke">, line: number): void {
    const open = process.open;
    if (open === null) {
      throw this.#refuse(
        line,
        `process "${showName(process.name)}" has no open operation that "${outcome}" could complete; an "invoke" must come first.`,
      );
    }
    if (event.op !== open.op || event.key !== open.key || !repeats(event.value, open.value)) {
      throw this.#refuse(
        line,
        `this completes ${describe(event)}, but process "${showName(process.name)}" has ${describe(open)} open since line ${open.invokeLine}; ` +
          '"op", "key" and "value" must be the same.',
      );
    }
    if (outcome === "ok") {
      const problem = resultProblem(event);
      if (problem !== null) throw this.#refuse(line, problem);
      open.result = event.result;
      if (event.epoch !== undefined) open.epoch = event.epoch;
      if (event.durable) open.durable = true;
    }
    open.outcome = outcome;
    open.board = event.board ?? null;
    open.completedAtUs = event.atUs;
    open.completeLine = line;
    process.open = null;
    if (outcome === "info") process.lostAtLine = line;
  }

  /** Keeps one copy of each name, as every line of a file brings a new string. */
  #process(name: string): Process {
    let process = this.#processes.get(name);
    if (process === undefined) {
      process = { name, open: null, lostAtLine: null };
      this.#processes.set(name, process);
    }
    return process;
  }

  #key(key: string): { readonly key: string; readonly operations: Draft[] } {
    let entry = this.#byKey.get(key);
    if (entry === undefined) {
      entry = { key, operations: [] };
      this.#byKey.set(key, entry);
    }
    return entry;
  }

  #refuse(line: number, problem: string): HistoryError {
    return new HistoryError(this.#place, line, problem);
  }
}

/** Builds a history from events. @throws HistoryError, counting events from 1. */
export function historyOf(events: Iterable<HistoryEvent>): History {
  const builder = new HistoryBuilder("event");
  let number = 0;
  for (const event of events) {
    number += 1;
    builder.add(event, number);
  }
  return builder.finish();
}

/** Why the operation cannot have this argument, or `null`. */
function argumentProblem({ op, value }: HistoryEvent): string | null {
  switch (op) {
    case "read":
    case "delete":
      return value === undefined || value === null
        ? null
        : `"value" is ${show(value)}; a ${op} takes no value, and its answer belongs in "result".`;
    case "write":
      return value === undefined ? '"value" is missing; a write needs a value.' : null;
    case "cas":
      return isPair(value) ? null : `"value" is ${show(value)}; the value of a cas must be [expected, new].`;
    case "append":
      return typeof value === "string" ? null : `"value" is ${show(value)}; the value of an append must be a string.`;
    case "add":
      return typeof value === "number" ? null : `"value" is ${show(value)}; the value of an add must be a number.`;
    case "send":
      return value === undefined ? '"value" is missing; a send needs a record.' : null;
    case "poll":
      return pollIn(value) === null
        ? `"value" is ${show(value)}; a poll needs {"from":OFFSET}, and for a member also "group" and "generation".`
        : null;
    case "commit":
      return commitIn(value) === null
        ? `"value" is ${show(value)}; a commit needs {"group":NAME,"generation":NUMBER,"offset":OFFSET}.`
        : null;
    default:
      return op satisfies never;
  }
}

/** Why the operation cannot have completed `ok` with this result, or `null`. */
function resultProblem({ op, result }: HistoryEvent): string | null {
  switch (op) {
    case "read":
      return result === undefined
        ? '"result" is missing; an ok read needs the value that it saw (null if the key was absent).'
        : null;
    case "cas":
      return typeof result === "boolean"
        ? null
        : `"result" is ${show(result)}; the result of a cas must be true or false.`;
    case "add":
      return typeof result === "number"
        ? null
        : `"result" is ${show(result)}; the result of an add must be the new number.`;
    case "append":
      return result === undefined || result === null || typeof result === "string"
        ? null
        : `"result" is ${show(result)}; the result of an append must be the new string, or be left out.`;
    case "delete":
      return result === undefined || result === null || typeof result === "boolean"
        ? null
        : `"result" is ${show(result)}; the result of a delete must be true (the key existed) or false, or be left out.`;
    case "send":
      return isCount(result) ? null : `"result" is ${show(result)}; the result of a send must be its offset.`;
    case "poll":
      return isRecordList(result)
        ? null
        : `"result" is ${show(result)}; the result of a poll must be a list of [offset, record].`;
    case "write":
    case "commit":
      return null;
    default:
      return op satisfies never;
  }
}

function repeats(repeated: Json | undefined, given: Json | undefined): boolean {
  return repeated === undefined || isEqual(repeated, given ?? null);
}

/** Whether this is the argument of a cas. */
export function isPair(value: Json | undefined): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}

function describe({ op, key, value }: Pick<HistoryEvent, "op" | "key" | "value">): string {
  return value === undefined ? `${op} "${showName(key)}"` : `${op} "${showName(key)}" ${show(value)}`;
}

/** The number that an operation observed; an absent counter is 0. */
export function numberSeenBy({ result }: Operation): number {
  return typeof result === "number" ? result : 0;
}

/** How many operations or calls have each outcome. */
export function countOutcomes(operations: readonly Pick<Operation, "outcome">[]): Record<Operation["outcome"], number> {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { outcome } of operations) counts[outcome] += 1;
  return counts;
}
