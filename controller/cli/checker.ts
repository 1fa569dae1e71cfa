/**
 * Checks histories in a process of its own. V8 aborts a process whose heap is full, and the command must then still
 * give its verdict `unknown`.
 */

import { type ChildProcess, fork } from "node:child_process";
import { EventEmitter, on } from "node:events";
import { getHeapStatistics } from "node:v8";
import { UserError } from "../base/shell.ts";
import { grouped } from "../base/words.ts";
import { type AnyVerdict, type Question, undecided } from "../check/any-verdict.ts";
import type { SearchProgress } from "../check/linearizability/budget.ts";

/** A history to check. Its bytes follow on request. `run` is the folder of the run that stored it. */
export type Job = {
  readonly name: string;
  readonly question: Question;
  readonly run?: string | undefined;
  readonly modelPath?: string | undefined;
};

/** What the process sends. It waits for a `Job` after `ready`, and for the next piece after `more`. */
export type CheckerMessage =
  | { readonly kind: "ready" | "more" | "full" }
  | { readonly kind: "progress"; readonly progress: SearchProgress }
  | { readonly kind: "verdict"; readonly verdict: AnyVerdict }
  | { readonly kind: "refusal"; readonly message: string }
  | { readonly kind: "fault"; readonly stack: string };

type Running = { readonly child: ChildProcess; receive(): Promise<CheckerMessage> };

/** Checks one history after another. Call `end` afterwards. */
export class Checker {
  /** How far the search in the current history is; `null` until it reports, and for models without a search. */
  progress: SearchProgress | null = null;
  /** `null` before the first history, and after one that left the process in the middle of a job. */
  #running: Running | null = null;
  readonly #onOutput: (text: string) => void;

  /** @param onOutput Receives what a user's model prints. */
  constructor(onOutput: (text: string) => void) {
    this.#onOutput = onOutput;
  }

  /** @throws UserError if the history or the question is refused; whatever `pieces` throws. */
  async check(job: Job, pieces: AsyncGenerator<Uint8Array>): Promise<AnyVerdict> {
    try {
      const answer = await this.#exchange(job, pieces);
      if (answer.kind === "verdict") return answer.verdict;
      if (answer.kind === "refusal") throw new UserError(answer.message);
      this.end();
      if (answer.kind === "fault") throw new Error(answer.stack);
      return undecided(
        `The check ran out of memory; Node's heap has ${grouped(getHeapStatistics().heap_size_limit / 2 ** 20)} MiB. ` +
          "Try a shorter history, or a larger heap: NODE_OPTIONS=--max-old-space-size=MIB.",
      );
    } finally {
      await pieces.return(undefined);
    }
  }

  end(): void {
    this.#running?.child.kill();
    this.#running = null;
  }

  async #exchange(job: Job, pieces: AsyncGenerator<Uint8Array>): Promise<CheckerMessage> {
    this.progress = null;
    this.#running ??= start(this.#onOutput);
    const { child, receive } = this.#running;
    try {
      for (;;) {
        const message = await receive();
        if (message.kind === "progress") {
          this.progress = message.progress;
          continue;
        }
        if (message.kind !== "ready" && message.kind !== "more") return message;
        const answer = message.kind === "ready" ? job : { piece: (await pieces.next()).value ?? null };
        // Sending fails only if the process has ended, which `receive` reports.
        child.send(answer, () => undefined);
      }
    } catch (error) {
      this.end();
      throw error;
    }
  }
}

function start(onOutput: (text: string) => void): Running {
  const child = fork(new URL("./checker-entry.mjs", import.meta.url), {
    serialization: "advanced",
    stdio: ["pipe", "pipe", "pipe", "ipc"],
  });
  const events = new EventEmitter();
  const inbox = on(events, "message");
  const deliver = (message: CheckerMessage): void => void events.emit("message", message);
  child.stdout?.setEncoding("utf8").on("data", onOutput);
  let errors = "";
  child.stderr?.on("data", (piece: Buffer) => {
    errors += piece.toString();
  });
  child.on("message", deliver);
  child.on("error", (error) => deliver({ kind: "fault", stack: error.message }));
  child.on("close", (status, signal) => {
    // Linux ends a process with SIGKILL when the machine's memory is full.
    const isFull =
      signal === "SIGKILL" || /out of memory|Allocation failed|invalid (?:\w+ )?size|bad_alloc/i.test(errors);
    deliver(isFull ? { kind: "full" } : { kind: "fault", stack: `The checker ended (${signal ?? status}). ${errors}` });
  });
  return { child, receive: async () => (await inbox.next()).value[0] };
}
