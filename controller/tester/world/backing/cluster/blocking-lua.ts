/** Lua for simulated boards: the thread of a real board, for which the simulation waits. So a script takes no virtual time. */

import { basename, dirname } from "node:path";
import { Threads } from "../../../../../device/board/gateways/threads.ts";
import type { Thread } from "../../../../../device/gateway/gateway.ts";
import { isList, type Json, objectOr } from "../../../../../device/json.ts";
import type { Random } from "../../../../../device/random.ts";
import { cpuMs } from "../../../../base/limits/cpu-time.ts";

/** In the CPU time of this thread, which spins meanwhile. A real board allows 2 s, but this machine may be slower. */
const scriptMsMax = 5_000;
const startMsMax = 60_000;

/** One thread for all boards and runs, since a script runs to its end at once. */
export class BlockingLua {
  readonly #threads: Threads;
  readonly #program: string;
  /** `null` until the first script, and after one that has not ended regularly. */
  #thread: Thread | null = null;
  /** When the running script has taken too long; `null` between scripts. */
  #deadlineMs: number | null = null;

  /** @param file The path of `lua.mjs`. */
  constructor(file: string) {
    this.#threads = new Threads(dirname(file), null);
    this.#program = basename(file, ".mjs");
  }

  /** The thread as one board sees it. Each script gets a seed, or its random numbers would depend on earlier runs. */
  threadFor(random: Random): Thread {
    const seeded = (message: Json): Json =>
      isList(message) ? message : { ...objectOr(message), seed: random.between(0, 2 ** 31) };
    return { send: (message) => this.#send(seeded(message)), receive: () => this.#receive(), stop: () => this.#stop() };
  }

  #send(message: Json): void {
    this.#thread ??= this.#start();
    this.#deadlineMs ??= cpuMs() + scriptMsMax;
    this.#thread.send(message);
  }

  /** Always has a message, and never `ready`. */
  #receive(): Json {
    const message = this.#thread === null ? undefined : receiveUntil(this.#thread, this.#deadlineMs ?? 0);
    if (message === undefined) return { kind: "failed", reason: "it does not end" };
    if (!isList(message) && objectOr(message)["kind"] === "done") this.#deadlineMs = null;
    return message;
  }

  /** An idle thread stays for the next gateway. */
  #stop(): void {
    if (this.#deadlineMs === null) return;
    this.#thread?.stop();
    this.#thread = null;
    this.#deadlineMs = null;
  }

  #start(): Thread {
    const thread = this.#threads.start(this.#program);
    const { kind, reason = "it does not answer" } = objectOr(receiveUntil(thread, cpuMs() + startMsMax));
    if (kind !== "ready") throw new Error(`Lua cannot be started: ${reason}`);
    return thread;
  }
}

function receiveUntil(thread: Thread, deadlineMs: number): Json | undefined {
  while (cpuMs() < deadlineMs) {
    const message = thread.receive();
    if (message !== undefined) return message;
  }
  return undefined;
}
