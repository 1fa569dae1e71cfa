/** Sends requests to a bench that runs in another process. */

import { connect } from "node:net";
import type { ControlReply, ControlRequest } from "./control-protocol.ts";

/** Thrown if no bench listens at the socket. */
export class NoBenchError extends Error {
  override readonly name = "NoBenchError";
}

const answerWithinMs = 5_000;

/** Sends one request. @throws {NoBenchError} if no bench answers. */
export async function askBench(path: string, request: ControlRequest): Promise<ControlReply> {
  const line = await new Promise<string>((resolve, reject) => {
    const socket = connect(path);
    let text = "";
    socket.setEncoding("utf8").setTimeout(answerWithinMs, () => socket.destroy());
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
