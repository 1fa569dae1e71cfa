/** Pairs Jepsen's events into operations. As in Jepsen, the order of the events is real time. */

import type { Json } from "../../../device/json.ts";
import { eventTypes, type Fields, HistoryError, misfit, show, showName } from "../history/history.ts";
import type { JepsenEvent, JepsenOperation } from "./event.ts";
import { nameOf } from "./notation.ts";
import { completedBy } from "./unnamed.ts";

/** The operations of a file. */
export type JepsenHistory = {
  /** In the order of their invocations. */
  readonly operations: readonly JepsenOperation[];
  /** The events of clients. */
  readonly events: number;
  /** What the user should know about how the file was read, in whole sentences. */
  readonly notes: readonly string[];
};

type Draft = { -readonly [Field in keyof JepsenOperation]: JepsenOperation[Field] };

/** Jepsen's threads take the time before they add an event, so times may decrease a little. */
const disorderNsMax = 1e9;

/** Builds a history from the fields of events, given in order. */
export class Pairing {
  readonly #place: string;
  readonly #operations: Draft[] = [];
  readonly #open = new Map<string, Draft>();
  /** Transactions that were recorded without an invocation, as in Elle's examples. Empty if there is any invocation. */
  readonly #uninvoked: JepsenEvent[] = [];
  /** Whether the first event of a client has the field `process`. All others must agree. */
  #namesProcesses: boolean | undefined;
  #events = 0;
  readonly #keywords = new Map<string, string>();
  /** The first time, exactly and as a number. */
  #originNs: readonly [bigint, number] | null = null;
  #latestNs = 0;
  /** The first line whose time is far before that of an earlier line. */
  #disorderLine: number | null = null;

  /** @param place What the line numbers count, for messages: `history.edn, line`. */
  constructor(place: string) {
    this.#place = place;
  }

  /** @throws HistoryError if the fields are no event, or the event cannot follow the previous ones. */
  add(fields: Fields, line: number): void {
    const event = this.#eventOf(fields, line);
    if (event === null) return;
    const open = this.#open.get(event.process);
    if (event.type === "invoke") this.#invoke(event, open);
    else if (open !== undefined) this.#complete(open, event);
    else if (this.#operations.length === 0 && isTransaction(event)) this.#uninvoked.push(event);
    // Any process may log an `info` that completes nothing.
    else if (event.type !== "info") throw this.#withoutInvocation(event);
  }

  /** The history of all added events. Open operations have the outcome `info`. */
  finish(): JepsenHistory {
    const notes: string[] = [];
    const uninvoked = this.#uninvoked.splice(0);
    if (uninvoked.length > 0) {
      notes.push("The history has no invocations, so all transactions count as concurrent.");
      const begun = uninvoked.map((event) => ({ event, operation: this.#begin({ ...event, timeNs: null }) }));
      for (const { event, operation } of begun) this.#complete(operation, event);
    }
    if (this.#namesProcesses === false) {
      notes.push("The events name no process, so each operation counts as that of another client.");
    }
    if (this.#disorderLine !== null) {
      notes.push(
        `The time in line ${this.#disorderLine} is more than 1 s before that of an earlier event. Only the order of ` +
          "the events counts: if the file was joined from several, sort it by time.",
      );
    }
    return { operations: this.#operations, events: this.#events - uninvoked.length, notes };
  }

  /** `null` for an event of the nemesis. */
  #eventOf(fields: Fields, line: number): JepsenEvent | null {
    const { process = null, f = null, key = null, value, time } = fields;
    if (typeof process === "string" && this.#keywordOf(process) === "nemesis") return null;
    const type = eventTypes.get(this.#keywordOf(fields["type"]));
    if (type === undefined) throw this.#refuse(line, misfit(fields, "type", "invoke, ok, fail or info"));
    this.#namesProcesses ??= process !== null;
    if (this.#namesProcesses !== (process !== null)) {
      const problem = process === null ? "is missing, but earlier events have it" : "is missing in earlier events";
      throw this.#refuse(line, `"process" ${problem}; give each event the number of its client.`);
    }
    if (
      type === "ok" &&
      (value ?? null) === null &&
      (fields["result"] ?? null) !== null &&
      /read|get/.test(nameOf(f))
    ) {
      throw this.#refuse(line, 'with Jepsen\'s field names, the result of a read belongs in "value", not in "result".');
    }
    const timeNs = this.#sinceOriginNs(time);
    if (timeNs !== null && timeNs < this.#latestNs - disorderNsMax) this.#disorderLine ??= line;
    this.#latestNs = Math.max(this.#latestNs, timeNs ?? 0);
    const event = {
      process: "",
      type,
      f: this.#keywordOf(f),
      value: value ?? null,
      key: key === null ? null : nameOf(key),
      timeNs,
      line,
      foundEmpty: type === "fail" && [fields["error"], value].some(namesEmptyQueue),
    };
    event.process = process === null ? this.#processOf(event) : nameOf(process);
    return event;
  }

  /** The process of an event that names none. Each operation has its own, so that no order within a client is assumed. */
  #processOf(event: Omit<JepsenEvent, "process">): string {
    const [open, other] = event.type === "invoke" ? [] : completedBy(event, this.#open.values());
    if (open === undefined) return String(this.#operations.length + this.#uninvoked.length);
    if (other === undefined) return open.process;
    throw this.#refuse(
      event.line,
      `"process" is missing, and this event may complete the operation of line ${open.invokeLine} or that of line ` +
        `${other.invokeLine}; give each event the number of its client.`,
    );
  }

  /** Some converters to JSON keep the colon of a keyword, and some languages print its name in capitals. */
  #keywordOf(value: Json | undefined): string | null {
    if (value === undefined || value === null) return null;
    const name = nameOf(value);
    const known = this.#keywords.get(name);
    if (known !== undefined) return known;
    const keyword = name.replace(/^:/, "").toLowerCase();
    this.#keywords.set(name, keyword);
    return keyword;
  }

  /** Nanoseconds since 1970 are too large for a number, but their differences are not. */
  #sinceOriginNs(time: Json | undefined): number | null {
    const isDigits = typeof time === "string" && /^-?\d{1,30}$/.test(time);
    if (typeof time !== "number" && !isDigits) return null;
    this.#originNs ??= [BigInt(typeof time === "number" ? Math.trunc(time) : time), Math.trunc(Number(time))];
    return typeof time === "number" ? time - this.#originNs[1] : Number(BigInt(time) - this.#originNs[0]);
  }

  #invoke(event: JepsenEvent, open: Draft | undefined): void {
    const [uninvoked] = this.#uninvoked;
    if (uninvoked !== undefined) throw this.#withoutInvocation(uninvoked);
    if (open !== undefined) {
      throw this.#refuse(
        event.line,
        `process ${showName(event.process)} invokes while its operation of line ${open.invokeLine} is open; ` +
          "that one must first complete with ok, fail or info.",
      );
    }
    this.#open.set(event.process, this.#begin(event));
  }

  #begin({ process, f, key, value, timeNs, line }: JepsenEvent): Draft {
    this.#events += 1;
    const operation: Draft = {
      process,
      f,
      key,
      value,
      result: null,
      outcome: "info",
      invokePosition: this.#events,
      completePosition: null,
      invokeLine: line,
      completeLine: null,
      invokedAtNs: timeNs,
      completedAtNs: null,
    };
    this.#operations.push(operation);
    return operation;
  }

  #complete(open: Draft, event: JepsenEvent): void {
    const hasSameFunction = (event.f ?? open.f) === open.f;
    if (!hasSameFunction || (event.key ?? open.key) !== open.key) {
      const field = hasSameFunction ? "key" : "f";
      throw this.#refuse(
        event.line,
        `"${field}" is ${show(event[field])}, but ${show(open[field])} in the invocation of process ` +
          `${showName(event.process)} in line ${open.invokeLine}; both must be the same.`,
      );
    }
    this.#events += 1;
    open.outcome = event.type === "invoke" ? "info" : event.type;
    open.result = event.type === "ok" ? event.value : null;
    if (event.foundEmpty) open.foundEmpty = true;
    open.completePosition = this.#events;
    open.completeLine = event.line;
    open.completedAtNs = event.timeNs;
    this.#open.delete(event.process);
  }

  #withoutInvocation({ process, type, line }: JepsenEvent): HistoryError {
    const owner = this.#namesProcesses === true ? `process ${showName(process)} has` : "there is";
    return this.#refuse(line, `${owner} no open operation that "${type}" could complete; an "invoke" must come first.`);
  }

  #refuse(line: number, problem: string): HistoryError {
    return new HistoryError(this.#place, line, problem);
  }
}

function namesEmptyQueue(cause: Json | undefined): boolean {
  return typeof cause === "string" && /^:?(?:empty|exhausted)$/i.test(cause);
}

function isTransaction({ f, value }: JepsenEvent): boolean {
  return (f === null || f === "txn") && Array.isArray(value);
}
