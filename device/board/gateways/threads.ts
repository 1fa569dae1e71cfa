/** Runs the programs that lie beside the board's own in worker threads. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { messageOf } from "../../errors.ts";
import type { Thread } from "../../gateway/gateway.ts";
import { Channel, type ChannelEnd, createChannel } from "./channel.ts";

/** Defined by the bundler: the SHA-256 of each program that was bundled with the board's. */
declare const adriftPrograms: Readonly<Record<string, string>> | undefined;

const bundled = typeof adriftPrograms === "object" ? adriftPrograms : null;

/** The folder of the programs. A board that runs from its sources uses those that were last bundled in its checkout. */
export const programFolder: string = fileURLToPath(
  new URL(bundled === null ? "../../../node_modules/.cache/adrift/" : "./", import.meta.url),
);

/** For JavaScript's heap and the machine's stack. A program must limit its buffers and its WebAssembly itself. */
const resourceLimits = { maxOldGenerationSizeMb: 256, maxYoungGenerationSizeMb: 4, stackSizeMb: 2 };

const waitMsMax = 1;

/** The threads of one board. They do not keep its process alive. */
export class Threads {
  readonly #folder: string;
  readonly #hashes: Readonly<Record<string, string>> | null;
  /** Workers that have not exited yet. */
  readonly #workers = new Set<Worker>();

  /** @param hashes The SHA-256 that each program must have; `null` accepts any. */
  constructor(folder = programFolder, hashes = bundled) {
    this.#folder = folder;
    this.#hashes = hashes;
  }

  /** Starts `PROGRAM.mjs`, whose `workerData` is its `ChannelEnd`. Never throws: the thread reports a failure. */
  readonly start = (program: string): Thread => {
    const [own, other] = createChannel();
    const channel = new Channel(own);
    let worker: Worker | null = null;
    /** The first reason why the thread does not run. Never reset. */
    let reason: string | null = null;
    try {
      worker = this.#createWorker(program, other);
      worker.on("error", (error) => {
        reason ??= `The thread of ${program}.mjs has failed: ${messageOf(error)}`;
      });
      worker.on("exit", () => {
        reason ??= `The thread of ${program}.mjs has ended`;
      });
    } catch (error) {
      reason = `${program}.mjs cannot be started (${messageOf(error)}). Install it on the board with "adrift deploy"`;
    }
    return {
      send: (message) => channel.send(message),
      receive: () => {
        const message = channel.receive(reason === null ? waitMsMax : 0);
        return message === undefined && reason !== null ? { kind: "failed", reason } : message;
      },
      stop: () => {
        reason ??= `The thread of ${program}.mjs was stopped`;
        own.port.close();
        void worker?.terminate();
      },
    };
  };

  /** Ends all threads, and resolves when they have exited. */
  async close(): Promise<void> {
    await Promise.all([...this.#workers].map((worker) => worker.terminate()));
  }

  #createWorker(program: string, end: ChannelEnd): Worker {
    const file = join(this.#folder, `${program}.mjs`);
    const hash = createHash("sha256").update(readFileSync(file)).digest("hex");
    if (this.#hashes !== null && hash !== this.#hashes[program]) throw new Error("it belongs to another board.mjs");
    const worker = new Worker(file, {
      workerData: end,
      transferList: [end.port],
      resourceLimits,
      execArgv: [],
      env: {},
    });
    this.#workers.add(worker);
    worker.on("exit", () => this.#workers.delete(worker)).unref();
    return worker;
  }
}
