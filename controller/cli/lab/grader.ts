/** Grades one submission in a process of its own, under limits of time, memory and disk space. */

import { mkdirSync, readFileSync } from "node:fs";
import { sourceEntry } from "../../base/child/child.ts";
import { orElse, removePath } from "../../base/file-system.ts";
import { entriesIn } from "../../benches/cards/files.ts";
import type { CleanupProcess } from "../../benches/local/cleanup-process.ts";
import type { Trials } from "../../labs/grade.ts";
import { limits, type View } from "../../labs/judge/confinement.ts";
import type { Lab } from "../../labs/lab.ts";
import type { Result } from "../../labs/session.ts";
import { memoryKibIn } from "../../programs/boards/agent/workspace.ts";
import { ProgramProcess } from "../../programs/program-process.ts";
import { checkEveryMs } from "../../programs/time-limit.ts";
import { NodeFailure } from "../../programs/trial-types.ts";

/** The most larger random cases, per lab and learner. */
export const seedsMax = 200;

/** What is the same for a whole class. `view` is `null` where processes cannot be confined. */
export type GraderSetup = {
  readonly seed: number;
  readonly judgeFile: string;
  readonly view: View | null;
  readonly python: string;
};

/** A line to the process: one lab to grade. `scratch` is the submission's temporary folder. */
export type GraderTask = GraderSetup & { readonly lab: Lab; readonly path: string; readonly scratch: string };

/** A line from the process: a step begins, or the lab is graded. */
export type GraderMessage =
  | { readonly step: keyof typeof secondsMax; readonly checksPassed: number }
  | { readonly result: Result | Trials };

/** The result of a lab. `checksPassed` counts those before the last step. */
export type Judged = { readonly result: Result | Trials; readonly checksPassed: number };

/** A stage is a check of a program in another language. On Linux, a wait for a processor does not count. */
const secondsMax = { compiling: 20, check: 120, stage: 1_800 };

const args = [sourceEntry, new URL("./grader-process.ts", import.meta.url).href];

/** Grades one lab at a time. After a lab that exceeds a limit, the next gets a new process. */
export class Grader {
  readonly #cleanup: CleanupProcess;
  #process: ProgramProcess | null = null;
  #checksPassed = 0;
  #finish: (result: Result | Trials) => void = () => undefined;

  constructor(cleanup: CleanupProcess) {
    this.#cleanup = cleanup;
  }

  async grade(task: GraderTask, isCancelled: () => boolean): Promise<Judged> {
    this.#checksPassed = 0;
    this.#process ??= this.#start();
    this.#process.send(JSON.stringify(task));
    const watch = setInterval(() => {
      const reason = isCancelled() ? "grading was interrupted" : excessOf(this.#process?.pids ?? [], task.scratch);
      if (reason !== null) this.#fail(`The program was stopped, because ${reason}.`);
    }, checkEveryMs);
    const result = await new Promise<Result | Trials>((resolve) => {
      this.#finish = resolve;
    });
    clearInterval(watch);
    // The files of a stopped program must not count against the next lab.
    if (this.#process === null) orElse(() => removePath(task.scratch), undefined);
    mkdirSync(task.scratch, { recursive: true, mode: 0o700 });
    return { result, checksPassed: this.#checksPassed };
  }

  close(): void {
    this.#process?.kill();
    this.#process = null;
  }

  #start(): ProgramProcess {
    const command = { file: process.execPath, args, folder: ".", environment: process.env };
    return new ProgramProcess("The grader", command, { follow: () => undefined }, this.#cleanup, {
      onLine: (line) => this.#receive(JSON.parse(line)),
      onFailure: ({ message, lastErrors }) => this.#fail([message, ...lastErrors].join(" ")),
    });
  }

  #receive(message: GraderMessage): void {
    if ("result" in message) {
      this.#finish(message.result);
      return;
    }
    this.#checksPassed = message.checksPassed;
    const seconds = secondsMax[message.step];
    const text = `The program was stopped, because the ${message.step} took more than ${seconds} s.`;
    this.#process?.setLimit({ computing: seconds, working: seconds, waiting: seconds }, () => new NodeFailure(text));
  }

  #fail(problem: string): void {
    this.close();
    this.#finish({ problem, place: null });
  }
}

/** Which limit a submission exceeds, as part of a sentence; `null` if none. */
function excessOf(pids: readonly number[], scratch: string): string | null {
  const statuses = pids.map((pid) => orElse(() => readFileSync(`/proc/${pid}/status`, "latin1"), ""));
  if (memoryKibIn(statuses.join("")) > limits.memoryMib << 10)
    return `it used more than ${limits.memoryMib} MiB of memory`;
  let [files, bytes] = [0, 0];
  for (const { stats } of entriesIn(scratch)) {
    [files, bytes] = [files + 1, bytes + stats.size];
    if (files > limits.files || bytes > limits.filesMib << 20)
      return `it has more than ${limits.files} files or ${limits.filesMib} MiB`;
  }
  return null;
}
