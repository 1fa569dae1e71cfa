/**
 * Checks histories in a process of its own. V8 aborts a process whose heap is full, and the command must then still
 * give its verdict `unknown`.
 */

import { basename } from "node:path";
import { getHeapStatistics } from "node:v8";
import { Child, forkModule } from "../../base/child/child.ts";
import { UserError } from "../../base/shell.ts";
import { grouped } from "../../base/words.ts";
import type { AnyVerdict, Question } from "../../check/any-verdict.ts";
import type { SearchProgress } from "../../check/linearizability/budget.ts";
import type { WorkloadName } from "../../experiment/programs/workload-names.ts";

/** `workload`: that of a history which `adrift test` recorded, and which has left its run folder. */
export type FileQuestion = Question & { readonly workload?: WorkloadName };

/** A history to check. Its bytes follow on request. `run` is the folder of the run that stored it. */
export type Job = {
  readonly name: string;
  readonly question: FileQuestion;
  /** The working folder, whose variables a stored run may need. */
  readonly folder: string;
  readonly run?: string | undefined;
  readonly modelPath?: string | undefined;
};

/** The next bytes of a history; `null` at its end. */
export type Piece = { readonly piece: Uint8Array | null };

/** What the process sends. After `more`, it waits for a `Piece`. */
export type CheckerMessage =
  | { readonly kind: "more" | "full" }
  | { readonly kind: "progress"; readonly progress: SearchProgress }
  | { readonly kind: "verdict"; readonly verdict: AnyVerdict }
  | { readonly kind: "refusal"; readonly message: string }
  | { readonly kind: "fault"; readonly stack: string };

/** Checks one history after another. Call `end` afterwards. */
export class Checker {
  /** How far the search in the current history is; `null` until it reports, and for models without a search. */
  progress: SearchProgress | null = null;
  /** `null` before the first history, and after one that left the process in the middle of a job. */
  #child: Child<Job | Piece, CheckerMessage> | null = null;
  /** What that process has written to standard error. */
  #errors = "";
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
      const { undecided } = await import("../../check/any-verdict.ts");
      return undecided(
        `The check ran out of memory; Node's heap has ${grouped(getHeapStatistics().heap_size_limit / 2 ** 20)} MiB. ` +
          "Try a shorter history, or a larger heap: NODE_OPTIONS=--max-old-space-size=MIB.",
      );
    } finally {
      await pieces.return(undefined);
    }
  }

  end(): void {
    void this.#child?.end();
    this.#child = null;
  }

  async #exchange(job: Job, pieces: AsyncGenerator<Uint8Array>): Promise<CheckerMessage> {
    this.progress = null;
    this.#child ??= this.#start();
    const child = this.#child;
    child.send(job);
    try {
      for (;;) {
        const message = (await child.receive()) ?? explainEnd(child, this.#errors, job);
        if (message.kind === "progress") this.progress = message.progress;
        else if (message.kind === "more") child.send({ piece: (await pieces.next()).value ?? null });
        else return message;
      }
    } catch (error) {
      this.end();
      throw error;
    }
  }

  #start(): Child<Job | Piece, CheckerMessage> {
    const program = new URL("./checker-process.ts", import.meta.url);
    const started = forkModule(program, { serialization: "advanced", stdio: ["ignore", "pipe", "pipe", "ipc"] });
    started.stdout?.setEncoding("utf8").on("data", this.#onOutput);
    this.#errors = "";
    started.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.#errors += text;
    });
    return new Child(started);
  }
}

/** @throws UserError if a user's model has ended the process. Adrift's own errors arrive as messages. */
function explainEnd(
  { endedWith: cause, status }: Child<Job | Piece, CheckerMessage>,
  errors: string,
  { modelPath }: Job,
): CheckerMessage {
  // Linux ends a process with SIGKILL when the machine's memory is full.
  const isFull = cause === "SIGKILL" || /out of memory|Allocation failed|invalid (?:\w+ )?size|bad_alloc/i.test(errors);
  if (isFull) return { kind: "full" };
  if (modelPath === undefined || status === null)
    return { kind: "fault", stack: `The checker ended (${cause}). ${errors}` };
  const question = "Does it call process.exit, or throw in a timer or a promise?";
  throw new UserError(`${basename(modelPath)} ended the check with ${cause}. ${question}\n${errors}`.trimEnd());
}
