/** The requests that become steps of the log, and their responses. */

import { toAsciiJson } from "../../json.ts";
import { type AppliedStep, dataLengthOf, type Operation, type Step } from "../../machine/tree/index.ts";
import { decodeUtf8 } from "../../utf8.ts";
import type { RecordWriter } from "./records.ts";
import type { ClientRequest, RequestBody, WriteBody } from "./request.ts";
import { writeMulti, writeOperation, writeResponse } from "./response.ts";
import { sha1 } from "./sha1.ts";

/** Whether a request needs an entry in the log. */
export function isWrite(body: RequestBody): body is WriteBody {
  return body.kind === "operation" || body.kind === "multi" || body.kind === "digest" || body.kind === "closeSession";
}

/** The step for a request. */
export function stepOf(body: WriteBody, session: number): Step {
  switch (body.kind) {
    case "operation":
      return { session, ...body.operation };
    case "multi":
      return { op: "multi", session, operations: body.operations.map(({ operation }) => operation) };
    case "closeSession":
      return { op: "close", session };
    case "digest": {
      const user = decodeUtf8(body.credentials).split(":", 1)[0] ?? "";
      return { op: "identify", session, identity: ["digest", `${user}:${sha1(body.credentials).toBase64()}`] };
    }
  }
}

/**
 * The maximum size of a step. It keeps the whole entry below the core's `entryBytesMax`; the core would reject a larger
 * entry on every retry. A frame that contains only data never exceeds it.
 */
const stepBytesMax = 1_400_000;

/** The steps of shorter frames are never too long: a byte becomes at most six characters, such as `\u00e9`. */
const longFrameBytesMin = 200_000;

/** Whether the step for a request with a frame of this length is too long for the log. */
export function isTooLong(body: RequestBody, frameBytes: number): boolean {
  if (frameBytes < longFrameBytesMin || !isWrite(body)) return false;
  const step = stepOf(body, Number.MAX_SAFE_INTEGER);
  return toAsciiJson(step).length > stepBytesMax || sentBytesOf(newPathsOf(step)) > newPathsBytesMax;
}

/**
 * The maximum total size of the paths that one step may create. A snapshot never splits a path, or the stored answer
 * that contains the paths, so they must fit in one message between boards.
 */
const newPathsBytesMax = 1_000_000;

function newPathsOf(step: Step): readonly string[] {
  const operations = step.op === "multi" ? step.operations : [step];
  return operations.flatMap((operation) => (operation.op === "create" ? [operation.path] : []));
}

/** The size in a message with a snapshot, which is JSON within JSON: a quote takes four characters. */
function sentBytesOf(paths: readonly string[]): number {
  return toAsciiJson(toAsciiJson(paths)).length;
}

/** The estimated size of a step in the log, in bytes. */
export function sizeOf(step: Step): number {
  if (step.op !== "multi") return "path" in step ? operationBytes(step) : stepBytes;
  return step.operations.reduce((sum, operation) => sum + operationBytes(operation), stepBytes);
}

/** Writes the response to a request whose step was applied. */
export function writeStepResponse(output: RecordWriter, { xid, body }: ClientRequest, step: AppliedStep): void {
  const { zxid, operations, result } = step;
  const [applied] = operations;
  switch (body.kind) {
    case "operation":
      writeResponse(output, { xid, zxid, error: applied?.result.error ?? 0 }, () => {
        if (applied !== undefined) writeOperation(output, body.type, applied);
      });
      return;
    case "multi":
      writeResponse(output, { xid, zxid }, () => {
        writeMulti(
          output,
          operations.map((operation, at) => ({ type: body.operations[at]?.type ?? 0, applied: operation })),
        );
      });
      return;
    default:
      writeResponse(output, { xid, zxid, error: "error" in result ? result.error : 0 });
  }
}

const stepBytes = 160;

function operationBytes(operation: Operation | Extract<Step, { op: "setLockDelay" }>): number {
  const data = "data" in operation ? operation.data : null;
  // Base64 is a third longer than the data. Quotes and line ends in text are escaped.
  return stepBytes + operation.path.length + Math.ceil((4 / 3) * dataLengthOf(data));
}
