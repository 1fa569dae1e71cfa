/**
 * Jepsen's events and operations as plain JSON: a keyword is its name (`:read` is `"read"`), sets and lists are
 * arrays, the keys of a map are texts, and `nil` is `null`. A whole number beyond 2^53 is the text of its digits.
 */

import type { Json } from "../../../device/json.ts";
import type { EventType } from "../history/history.ts";

/** One event of a client. The events of the nemesis are left out. */
export type JepsenEvent = {
  readonly process: string;
  readonly type: EventType;
  /** The function, such as `read`; `null` if the event names none, as some histories of transactions do. */
  readonly f: string | null;
  readonly value: Json;
  /** The field `key`, which Porcupine's histories have; otherwise `null`. */
  readonly key: string | null;
  /** Nanoseconds since the first event with a time; `null` without a time. Only the order of events is real time. */
  readonly timeNs: number | null;
  /** The line on which the event begins, counted from 1. Several events may share a line. */
  readonly line: number;
  /** Whether it is a `fail` whose error or value is `:empty` or `:exhausted`, as Jepsen's tests record an empty queue. */
  readonly foundEmpty: boolean;
};

/** An invocation with its completion. */
export type JepsenOperation = {
  readonly process: string;
  readonly f: string | null;
  /** The field `key`, or the key of an independent `[key value]`, which is then taken off `value` and `result`. */
  readonly key: string | null;
  /** The value of the invocation. */
  readonly value: Json;
  /** The value of the completion; `null` unless the outcome is `ok`. */
  readonly result: Json;
  /** `info` also if the history ends before the operation does. */
  readonly outcome: "ok" | "fail" | "info";
  /** Set if it failed, and the completion names an empty queue as the cause. */
  readonly foundEmpty?: true;
  /**
   * The positions of both events in real time, counted from 1; no two events share one. An operation precedes another
   * if its outcome is not `info` and its `completePosition` is below the other's `invokePosition`.
   */
  readonly invokePosition: number;
  readonly completePosition: number | null;
  /** For messages only. */
  readonly invokeLine: number;
  readonly completeLine: number | null;
  readonly invokedAtNs: number | null;
  readonly completedAtNs: number | null;
};

/** An operation that has no meaning in a model. The command adds the file and the line, and gives no verdict. */
export class OperationError extends Error {
  override readonly name = "OperationError";
  readonly operation: JepsenOperation;

  /** @param problem What is wrong and what is expected, beginning in lower case. */
  constructor(operation: JepsenOperation, problem: string) {
    super(problem);
    this.operation = operation;
  }
}
