/** A client of QEMU's machine protocol (QMP): a line of JSON for each command and each reply, over a Unix socket. */

import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { BenchFailure } from "../../bench.ts";

/** QEMU normally answers immediately. */
const answerMsMax = 10_000;

type Answer = { readonly return: unknown } | { readonly error: { readonly desc: string } };

/** A connection to one QEMU process. */
export class Qmp {
  readonly #socket: Socket;
  /** Commands without a reply yet. Replies come in the order of the commands. */
  readonly #waiting: ((answer: Answer) => void)[] = [];

  /** Connects to QEMU. @throws {BenchFailure} if QEMU does not listen at the socket */
  static async connect(path: string): Promise<Qmp> {
    const socket = connect(path);
    await new Promise<void>((resolve, reject) => {
      socket.once("connect", resolve);
      socket.once("error", (error) => reject(new BenchFailure(`QEMU does not listen at ${path}: ${error.message}.`)));
    });
    const qmp = new Qmp(socket);
    await qmp.execute("qmp_capabilities");
    return qmp;
  }

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on("error", () => undefined);
    socket.on("close", () => {
      for (const settle of this.#waiting.splice(0)) settle({ error: { desc: "QEMU has ended" } });
    });
    createInterface({ input: socket }).on("line", (line) => this.#onLine(line));
  }

  /** Executes a command. @throws {BenchFailure} with QEMU's error */
  async execute(command: string, args: Readonly<Record<string, unknown>> = {}): Promise<unknown> {
    let timer: NodeJS.Timeout | undefined;
    const answer = await new Promise<Answer>((resolve) => {
      timer = setTimeout(() => resolve({ error: { desc: "no answer" } }), answerMsMax);
      this.#waiting.push(resolve);
      if (this.#socket.destroyed) resolve({ error: { desc: "QEMU has ended" } });
      else this.#socket.write(`${JSON.stringify({ execute: command, arguments: args })}\n`);
    });
    clearTimeout(timer);
    if ("return" in answer) return answer.return;
    // A late reply would be attributed to the next command.
    this.close();
    throw new BenchFailure(`QEMU did not carry out ${command}: ${answer.error.desc}.`);
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Ignores the greeting and events, which are not replies. */
  #onLine(line: string): void {
    const message: unknown = JSON.parse(line);
    if (isAnswer(message)) this.#waiting.shift()?.(message);
  }
}

function isAnswer(message: unknown): message is Answer {
  return typeof message === "object" && message !== null && ("return" in message || "error" in message);
}
