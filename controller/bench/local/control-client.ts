/** Sends requests to a bench that runs in another process. */

import { connect } from "node:net";
import { BenchFailure } from "../../base/bench.ts";
import { UserError } from "../../base/shell.ts";
import type { AcceptedReply, ControlReply, ControlRequest } from "./control-protocol.ts";

/** Thrown if no bench listens at the socket. */
export class NoBenchError extends Error {
  override readonly name = "NoBenchError";
}

const answerWithinMs = 5_000;

/** Sends one request. With `withinMs` of `null`, it waits without a limit. @throws {NoBenchError} if no bench answers. */
export async function askBench(
  path: string,
  request: ControlRequest,
  withinMs: number | null = answerWithinMs,
): Promise<ControlReply> {
  const line = await new Promise<string>((resolve, reject) => {
    const socket = connect(path);
    let text = "";
    socket.setEncoding("utf8");
    if (withinMs !== null) socket.setTimeout(withinMs, () => socket.destroy());
    socket.on("data", (piece: string) => {
      text += piece;
      if (text.endsWith("\n")) socket.end();
    });
    socket.on("error", (error) => reject(new NoBenchError(`No bench listens at ${path}: ${error.message}`)));
    socket.on("close", () => {
      if (text.endsWith("\n")) resolve(text);
      else reject(new NoBenchError(`The bench at ${path} did not answer.`));
    });
    socket.write(`${JSON.stringify(request)}\n`);
  });
  // Both processes run the same software.
  return JSON.parse(line) as ControlReply;
}

/** @throws {UserError} if the bench has rejected the request, or failed to carry it out. */
export function acceptedReply(reply: ControlReply): AcceptedReply {
  if (reply.ok) return reply;
  throw reply.isFailure ? new BenchFailure(reply.error) : new UserError(reply.error);
}
