/** Operations in the words of an explanation. */

import type { Json } from "../../../device/json.ts";
import type { Sentence } from "../../base/failure-explanation.ts";
import { count, seconds } from "../../base/words.ts";
import { describe } from "../explain.ts";
import { show, showName } from "../history/history.ts";
import { isRecordList, pollIn } from "../history/log-operations.ts";
import { isPair, type Operation } from "../history/operations.ts";

/** `c2 read x at 5.30 s, and pi-1 answered 1.` */
export function answerSentence(operation: Operation): Sentence {
  const [request, answer] = exchangeOf(operation);
  const atUs = endUsOf(operation);
  const board = operation.board === null ? "the server" : showName(operation.board);
  return { atUs, text: `${showName(operation.process)} ${request} at ${seconds(atUs)}, and ${board} ${answer}.` };
}

/** `c1 had already been told at 5.10 s that ${what}` */
export function toldBefore(operation: Operation, what: string): string {
  return `${showName(operation.process)} had already been told at ${seconds(endUsOf(operation))} that ${what}`;
}

/** When the client got its answer or gave up; for an open operation, when it began. */
export function endUsOf({ completedAtUs, invokedAtUs }: Pick<Operation, "completedAtUs" | "invokedAtUs">): number {
  return completedAtUs ?? invokedAtUs;
}

const textLengthMax = 28;

/** A value. Of a long text only the end is shown, where appends change it. */
export function valueText(value: Json | undefined): string {
  if (value === null) return "absent";
  return show(typeof value === "string" && value.length > textLengthMax ? `…${value.slice(-textLengthMax)}` : value);
}

function exchangeOf(operation: Operation): readonly [request: string, answer: string] {
  const { op, value, result } = operation;
  const key = showName(operation.key);
  const outcome = result === undefined ? "confirmed it" : `answered that ${key} was now ${valueText(result)}`;
  if (op === "read") return [`read ${key}`, `answered ${result === null ? "that it was absent" : valueText(result)}`];
  if (op === "write") return [`wrote ${key} = ${valueText(value)}`, "confirmed it"];
  if (op === "delete") return [`deleted ${key}`, result === undefined ? outcome : `answered ${show(result)}`];
  if (op === "add") return [`added ${valueText(value)} to ${key}`, outcome];
  if (op === "append") return [`appended ${valueText(value)} to ${key}`, outcome];
  if (op === "cas" && isPair(value)) {
    const [from, to] = value.map(valueText);
    return [
      `asked to change ${key} from ${from} to ${to}`,
      result === false ? `answered that it was not ${from}` : "confirmed it",
    ];
  }
  const poll = op === "poll" ? pollIn(value) : null;
  if (poll !== null && isRecordList(result)) {
    return [`asked for the records of ${key} from offset ${poll.from}`, `sent ${count(result.length, "record")}`];
  }
  const request = `sent “${describe({ ...operation, result: undefined })}”`;
  return [request, result === undefined ? "confirmed it" : `answered ${show(result, 60)}`];
}
