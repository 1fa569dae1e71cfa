/** The commands in the entries of a learner's Raft. */

import { errorCodes } from "../../../device/node/message.ts";
import type { ReportedEntry } from "../../../device/node/raft-reports.ts";
import { excerpt } from "../history/history.ts";
import type { Call } from "../workloads/calls.ts";

type Command = ReportedEntry["command"];

/** Short enough for the label of a message. */
const errorMeanings = new Map<unknown, string>([
  [errorCodes.timeout, "timeout"],
  [errorCodes.notSupported, "unsupported"],
  [errorCodes.temporarilyUnavailable, "refused"],
  [errorCodes.malformedRequest, "malformed"],
  [errorCodes.crash, "crashed"],
  [errorCodes.abort, "aborted"],
  [errorCodes.preconditionFailed, "cas failed"],
]);

/** What a command asks for. Its sender and its number may change when nodes forward or retry it. */
export function operationOf(command: Command): unknown {
  if (command === null) return null;
  const { msg_id: _, ...operation } = command.body;
  return storeText(command) ?? operation;
}

/** A request of `lin-kv` in words, which are the same only for the same operation; `null` for any other command. */
export function storeText(command: Command): string | null {
  if (command === null || command.body["key"] === undefined) return null;
  const { type, key, value, from, to } = command.body;
  const name = `key ${valueText(key)}`;
  // Go omits a 0 if a field is marked `omitempty`.
  if (type === "write") return `write ${valueText(value ?? 0)} to ${name}`;
  if (type === "cas") return `cas ${name} from ${valueText(from ?? 0)} to ${valueText(to)}`;
  return type === "read" ? `read ${name}` : null;
}

/** A value or key, without regard to whether a node keeps it as a number or as a text. */
export function valueText(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value ?? null);
}

/** A command in a few words. */
export function commandText(command: Command): string {
  return excerpt(command === null ? "no command" : (storeText(command) ?? JSON.stringify(operationOf(command))));
}

/** The answer to a request of `lin-kv` in a few words. */
export function answerText({ request, answer }: Call): string {
  if (answer === null) return "no answer";
  if (answer.type !== "error") return request.type === "read" ? excerpt(valueText(answer["value"])) : "ok";
  const code: unknown = answer["code"];
  return code === errorCodes.keyDoesNotExist ? '"no such key"' : errorCodeText(code ?? errorCodes.timeout);
}

/** An error code with its meaning, such as `error 11 (refused)`. A program's own code has none. */
export function errorCodeText(code: unknown): string {
  const meaning = errorMeanings.get(code);
  return meaning === undefined ? `error ${valueText(code)}` : `error ${code} (${meaning})`;
}
