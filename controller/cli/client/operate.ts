/** `adrift get`, `put`, `cas`, `append`, `add`, `delete`: one operation on a running cluster. */

import type { Json } from "../../../device/json.ts";
import { type ConnectedClient, DefiniteError, IndefiniteError } from "../../../device/mqtt/client.ts";
import { printable } from "../../../device/printable.ts";
import type { ReadMode } from "../../../device/transport/protocol.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { asData } from "../../base/terminal.ts";
import { findCluster, withClient } from "../../bench/running/find-cluster.ts";
import type { ClientOptions } from "./options.ts";
import { typedNumber, typedText, typedValue } from "./typed.ts";

/** An operation with its arguments as they were typed. */
export type TypedOperation =
  | { readonly op: "read"; readonly key: string; readonly mode: ReadMode }
  | { readonly op: "write"; readonly key: string; readonly value: string }
  | { readonly op: "cas"; readonly key: string; readonly expected: string; readonly next: string }
  | { readonly op: "append"; readonly key: string; readonly text: string }
  | { readonly op: "add"; readonly key: string; readonly number: string }
  | { readonly op: "delete"; readonly key: string };

/** The outcome of an operation. */
export type Outcome =
  { readonly type: "ok"; readonly result: Json } | { readonly type: "fail" | "info"; readonly error: string };

/**
 * Executes an operation and prints the result. Exits with `done` on success, with `failed` if it had no effect (also for a
 * `cas` that did not swap), and with `unknown` if the outcome is unknown.
 */
export async function operate(shell: Shell, typed: TypedOperation, options: ClientOptions): Promise<ExitStatus> {
  const operation = operationOf(typed, options);
  const outcome = await execute(operation, shell, options);
  if (options.json === true) shell.out.write(`${JSON.stringify({ op: typed.op, key: typed.key, ...outcome })}\n`);
  else if (outcome.type === "ok") shell.out.write(`${asData(textOf(typed, outcome.result), shell.out)}\n`);
  else shell.err.write(`${printable(outcome.error)}\n`);
  const hasNotSwapped = typed.op === "cas" && outcome.type === "ok" && outcome.result !== true;
  return hasNotSwapped ? exitStatus.failed : outcomeStatus[outcome.type];
}

/** The exit status for each outcome. */
export const outcomeStatus = { ok: exitStatus.done, fail: exitStatus.failed, info: exitStatus.unknown } as const;

type Operation = (client: ConnectedClient) => Promise<Json | undefined>;

/** Parses all arguments before the client connects. */
function operationOf(typed: TypedOperation, { text, fence }: ClientOptions): Operation {
  const key = typedText(typed.key);
  const isText = text === true;
  const fenced = fence === undefined ? {} : { fence };
  switch (typed.op) {
    case "read":
      return (client) => client.read(key, { mode: typed.mode });
    case "write": {
      const value = typedValue(typed.value, isText);
      return (client) => client.write(key, value, fenced).then(nothing);
    }
    case "cas": {
      const [expected, next] = [typedValue(typed.expected, isText), typedValue(typed.next, isText)];
      return (client) => client.cas(key, expected, next, fenced);
    }
    case "append": {
      const text = typedText(typed.text);
      return (client) => client.append(key, text, fenced).then(nothing);
    }
    case "add": {
      const number = typedNumber(typed.number);
      return (client) => client.add(key, number, fenced);
    }
    case "delete":
      return (client) => client.delete(key, fenced);
  }
}

/** Connects to the cluster and executes an operation. */
export async function execute(operation: Operation, shell: Shell, options: ClientOptions): Promise<Outcome> {
  const cluster = await findCluster(shell, options);
  try {
    return { type: "ok", result: (await withClient(cluster, options, operation)) ?? null };
  } catch (error) {
    if (error instanceof IndefiniteError) return { type: "info", error: error.message };
    if (error instanceof DefiniteError || error instanceof BenchFailure) return { type: "fail", error: error.message };
    throw error;
  }
}

/** Text is printed unquoted, everything else as JSON, and "ok" if there is no result. */
function textOf({ op }: TypedOperation, result: Json): string {
  if (op === "write" || op === "append") return "ok";
  return typeof result === "string" ? result : JSON.stringify(result);
}

function nothing(): null {
  return null;
}
