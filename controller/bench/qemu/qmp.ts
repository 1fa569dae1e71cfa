/** A client of QEMU's machine protocol (QMP): a line of JSON for each command and each reply, over a Unix socket. */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { messageOf } from "../../../device/errors.ts";
import { BenchFailure } from "../../base/bench.ts";
import { inTime } from "../../base/in-time.ts";

/** QEMU normally answers immediately. */
const answerMsMax = 10_000;

type Answer = { readonly return: unknown } | { readonly error: { readonly desc: string } };

/** Connects to QEMU's socket, and executes one command. @throws {BenchFailure} with QEMU's error */
export async function executeQmp(path: string, command: string, args: object = {}): Promise<unknown> {
  const socket = connect(path).on("error", () => undefined);
  await once(socket, "connect").catch((error: unknown) => {
    throw new BenchFailure(`QEMU does not listen at ${path}: ${messageOf(error)}.`);
  });
  const answers = answersOn(socket);
  async function execute(name: string, given: object): Promise<unknown> {
    socket.write(`${JSON.stringify({ execute: name, arguments: given })}\n`);
    const answer = (await inTime(answers.next(), answerMsMax))?.value ?? { error: { desc: "no answer" } };
    if ("return" in answer) return answer.return;
    throw new BenchFailure(`QEMU did not carry out ${name}: ${answer.error.desc}.`);
  }
  try {
    await execute("qmp_capabilities", {});
    return await execute(command, args);
  } finally {
    socket.destroy();
  }
}

/** The replies on a connection, without the greeting and events. */
async function* answersOn(socket: Socket): AsyncGenerator<Answer, Answer> {
  try {
    for await (const line of createInterface({ input: socket })) {
      const message: unknown = JSON.parse(line);
      if (isAnswer(message)) yield message;
    }
  } catch {
    // The connection was reset, or ended within a line.
  }
  return { error: { desc: "QEMU has ended" } };
}

function isAnswer(message: unknown): message is Answer {
  return typeof message === "object" && message !== null && ("return" in message || "error" in message);
}
