/**
 * Parses the events of a history file, one a line, in real-time order. Refuses whatever it does not understand: a
 * verdict on a misread history would be worthless.
 */

import { isDeeperThan, isObject, type Json } from "../../../device/json.ts";
import { printable } from "../../../device/printable.ts";
import { shortened } from "../../base/words.ts";
import { largeNumberIn } from "./large-number.ts";
import { isOnLog } from "./log-operations.ts";
import { isTerms, type Terms } from "./terms.ts";

/** The operations on a key. */
export type KeyOperationName = "read" | "write" | "cas" | "append" | "add" | "delete";

/** The operations on a key, and those on a log of records, whose name is the `key`. */
export type OperationName = KeyOperationName | "send" | "poll" | "commit";

/**
 * What happened to an operation: it was invoked, it took effect, it certainly had no effect, or its outcome is
 * unknown (then its process never invokes again).
 */
export type EventType = "invoke" | "ok" | "fail" | "info";

/** One line of `history.jsonl`. */
export type HistoryEvent = {
  /** The client. It has one operation open at a time. */
  readonly process: string;
  readonly type: EventType;
  readonly op: OperationName;
  readonly key: string;
  /**
   * The argument: the value to write, `[expected, new]` of a cas, the text to append, the number to add; none for a
   * read or a delete. A completion may repeat or omit it.
   */
  readonly value?: Json | undefined;
  /**
   * The result of an `ok`. `read`: the value, `null` if absent. `cas`: whether it swapped. `add`: the new number.
   * `append`: the new text, or none. `delete`: whether the key existed, or none. `write`: ignored.
   */
  readonly result?: Json | undefined;
  /** The board (or server) that answered, if known. It does not affect the verdict. */
  readonly board?: string | undefined;
  /** The fencing token of the lock under which the client acted, if any. */
  readonly token?: number | undefined;
  /** The number of the leader that answered or, on an invocation, of the client's latest one. See `epochs.ts`. */
  readonly epoch?: number | undefined;
  /** Whether the leader has confirmed that the operation is replicated. */
  readonly durable?: true | undefined;
  /** What the logs of the whole history may lose and repeat. Any event on a log may carry them; the last ones count. */
  readonly terms?: Terms | undefined;
  /** Whole microseconds since a fixed moment; never decreases along the history. */
  readonly atUs: number;
};

/** A malformed history. The message is for the person who has to repair it. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
  /** The line of the file, or the number of the event in an array, counted from 1. */
  readonly line: number;

  constructor(place: string, line: number, problem: string) {
    super(printable(`${place} ${line}: ${problem}`));
    this.line = line;
  }
}

const operationNames: ReadonlyMap<unknown, OperationName> = new Map(
  (["read", "write", "cas", "append", "add", "delete", "send", "poll", "commit"] as const).map((name) => [name, name]),
);
/** The types of events, by their names. */
export const eventTypes: ReadonlyMap<unknown, EventType> = new Map(
  (["invoke", "ok", "fail", "info"] as const).map((type) => [type, type]),
);

/**
 * Parses one line of a history file. Ignores unknown fields.
 *
 * @param place What `line` counts, for the message: `history.jsonl, line`.
 * @throws HistoryError if the line is not an event.
 */
export function parseEvent(text: string, place: string, line: number): HistoryEvent {
  const refuse = (problem: string): HistoryError => new HistoryError(place, line, problem);
  const fields = parseObject(text, refuse);
  const problem = depthProblem(text, fields) ?? numberProblem(text, fields);
  if (problem !== null) throw refuse(problem);
  const type = eventTypes.get(fields["type"]);
  if (type === undefined) throw refuse(misfit(fields, "type", oneOf(eventTypes.values())));
  const op = operationNames.get(fields["op"]);
  if (op === undefined) throw refuse(misfit(fields, "op", oneOf(operationNames.values())));
  const process = nameIn(fields["process"]);
  if (process === null) throw refuse(misfit(fields, "process", 'the name of a client, such as "c1"'));
  const key = nameIn(fields["key"]);
  if (key === null) throw refuse(misfit(fields, "key", 'the name of a key, such as "x"'));
  const atUs = fields["atUs"];
  if (typeof atUs !== "number" || !Number.isSafeInteger(atUs)) {
    const isLarge = typeof atUs === "number" && atUs > Number.MAX_SAFE_INTEGER;
    throw refuse(
      isLarge
        ? '"atUs" is too large for microseconds, and looks like nanoseconds; divide all times by 1000.'
        : misfit(fields, "atUs", "a whole number of microseconds"),
    );
  }
  const board = nameIn(fields["board"]) ?? undefined;
  const token = tokenIn(fields["token"]);
  if (token === null) throw refuse(misfit(fields, "token", "the number of a lock's holder"));
  const { value, result, epoch, terms } = fields;
  if (isOnLog({ op }) && terms !== undefined && !isTerms(terms)) {
    throw refuse(misfit(fields, "terms", '{"repeats":FLAG,"deletes":FLAG,"losses":[{"fromUs":…,"toUs":…,"cause":…}]}'));
  }
  // Jepsen puts the result of a read into `value`.
  const event =
    op === "read" && type === "ok" && result === undefined
      ? { process, type, op, key, value: undefined, result: value, board, token, atUs }
      : { process, type, op, key, value, result, board, token, atUs };
  if (isOnLog({ op }) && isTerms(terms)) return { ...event, terms };
  return typeof epoch === "number" ? { ...event, epoch, durable: fields["durable"] === true || undefined } : event;
}

/** A value, shortened for a message or a diagram. */
export function show(value: Json | undefined, lengthMax = 40): string {
  return excerpt(value === undefined ? "nothing" : JSON.stringify(value), lengthMax);
}

/** The name of a key or a client, shortened likewise. */
export function showName(name: string): string {
  return excerpt(name);
}

/** Any text, shortened likewise. */
export function excerpt(text: string, lengthMax = 40): string {
  return printable(shortened(text, lengthMax));
}

/** The fields of an event, before they are checked. */
export type Fields = { readonly [field: string]: Json | undefined };

function parseObject(text: string, refuse: (problem: string) => HistoryError): Fields {
  let parsed: Json;
  try {
    parsed = JSON.parse(text) as Json;
  } catch {
    throw refuse(
      `${excerpt(text, 60)} is not JSON; each line must be one whole JSON object. ` +
        "If the run was interrupted while it wrote its last line, delete that line.",
    );
  }
  if (!isObject(parsed)) {
    throw refuse(`${excerpt(text, 60)} is not a JSON object; an event looks like ${example}.`);
  }
  return parsed;
}

/** How deeply lists and objects may be nested in an event, which is itself the first level. */
export const depthMax = 256;

function depthProblem(text: string, fields: Fields): string | null {
  // Each list or object takes at least two characters.
  return text.length > 2 * depthMax && isDeeperThan(depthMax, fields)
    ? `lists and objects are nested more than ${depthMax} levels deep.`
    : null;
}

/** Only texts that match can contain a number that is too large. */
const mayBeLarge = /\d{16}|\d[eE]/;

function numberProblem(text: string, fields: Fields): string | null {
  if (!mayBeLarge.test(text)) return null;
  for (const field of ["value", "result"]) {
    const large = largeNumberIn(fields[field]);
    if (large === null) continue;
    return (
      `"${field}" holds a number beyond ${Number.MAX_SAFE_INTEGER} (parsed as ${large}), where numbers are not ` +
      "exact; write such numbers as strings."
    );
  }
  return null;
}

const example = '{"process":"c1","type":"invoke","op":"write","key":"x","value":1,"atUs":1500}';

/** Names are texts. Some recorders use whole numbers, which are converted. */
function nameIn(field: Json | undefined): string | null {
  if (typeof field === "string" && field !== "") return field;
  if (typeof field === "number" && Number.isSafeInteger(field)) return String(field);
  return null;
}

/** A fencing token; `undefined` if there is none, `null` if it is not a whole number. */
function tokenIn(field: Json | undefined): number | undefined | null {
  return field === undefined || (typeof field === "number" && Number.isSafeInteger(field)) ? field : null;
}

/** The message for a field that is missing or has a wrong value. */
export function misfit(fields: Fields, field: string, allowed: string): string {
  const found = fields[field];
  return found === undefined
    ? `"${field}" is missing; it must be ${allowed}.`
    : `"${field}" is ${show(found)}; it must be ${allowed}.`;
}

function oneOf(names: Iterable<string>): string {
  return [...names].map((name) => `"${name}"`).join(" or ");
}
