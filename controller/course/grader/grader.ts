/** Grades one submission in a process of its own, under limits of time, memory and disk space. */

import { mkdirSync, readFileSync } from "node:fs";
import { sourceEntry } from "../../base/child/child.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { memoryKibIn } from "../../base/child/memory.ts";
import { entriesIn, orElse, removePath } from "../../base/file-system.ts";
import { NodeFailure } from "../../tester/programs/failures.ts";
import { Supervisor } from "../../tester/programs/process/supervisor.ts";
import { checkEveryMs } from "../../tester/programs/process/time-limit.ts";
import { limits, type View } from "../judge/confinement.ts";
import type { Lab } from "../lab.ts";
import type { Result } from "../session.ts";
import { fullDisk, isDiskFull, type NotGraded, notGradedAfter } from "./machine-faults.ts";

/** A longer search has so many times the random cases of a verdict. */
export const longerRounds = 10;

/** What is the same for a whole class. `view` is `null` where processes cannot be confined. */
export type GraderSetup = {
  /** Selects the cases of a longer search; `null` if there is none. */
  readonly seed: number | null;
  readonly judgeFile: string;
  readonly view: View | null;
  readonly python: string;
};

/** A line to the process: one lab to grade. `scratch` is the submission's temporary folder. */
export type GraderTask = GraderSetup & { readonly lab: Lab; readonly path: string; readonly scratch: string };

/** How the grading of a lab ends. `isOfLongerSearch`: the lab has passed the checks that its learner has. */
export type LabResult = (Result & { readonly isOfLongerSearch?: true }) | NotGraded;

/** A line from the process: a step begins, or the lab is graded. */
export type GraderMessage =
  { readonly step: keyof typeof secondsMax; readonly checksPassed: number } | { readonly result: LabResult };

/** The result of a lab. `checksPassed` counts those before the last step. */
export type Judged = { readonly result: LabResult; readonly checksPassed: number };

/** A stage is a check of a program in another language. On Linux, a wait for a processor does not count. A check normally ends itself sooner. */
const secondsMax = { compiling: 20, check: 180, stage: 1_800 };

const args = [sourceEntry, new URL("./grader-process.ts", import.meta.url).href];

/** The only failure of the grading process that counts against the learner. */
class Timeout extends NodeFailure {}

/** Grades one lab at a time. After a lab that exceeds a limit, the next gets a new process. */
export class Grader {
  readonly #cleanup: CleanupProcess;
  #process: Supervisor | null = null;
  #checksPassed = 0;
  #finish: (result: LabResult) => void = () => undefined;

  constructor(cleanup: CleanupProcess) {
    this.#cleanup = cleanup;
  }

  /** Never rejects: after an error of the grader, the lab is not graded. */
  async grade(task: GraderTask, isCancelled: () => boolean): Promise<Judged> {
    this.#checksPassed = 0;
    const result = await this.#run(task, isCancelled).catch(notGradedAfter);
    if ("cause" in result) this.close();
    // The files of a stopped program must not count against the next lab.
    if (this.#process === null) orElse(() => removePath(task.scratch), undefined);
    return { result, checksPassed: this.#checksPassed };
  }

  close(): void {
    this.#process?.kill();
    this.#process = null;
  }

  async #run(task: GraderTask, isCancelled: () => boolean): Promise<LabResult> {
    mkdirSync(task.scratch, { recursive: true, mode: 0o700 });
    this.#process ??= this.#start();
    this.#process.send(JSON.stringify(task));
    // Another submission may fill the disk, and be removed before this one ends.
    let wasDiskFull = false;
    let excess: string | null = null;
    const measure = () => {
      wasDiskFull ||= isDiskFull(task.scratch);
      excess ??= excessOf(this.#process?.pids ?? [], task.scratch);
      if (excess !== null || isCancelled()) this.#stop({ cause: "Grading was interrupted." });
    };
    const watch = setInterval(measure, checkEveryMs);
    const result = await new Promise<LabResult>((resolve) => {
      this.#finish = resolve;
    });
    clearInterval(watch);
    if ("failure" in result && result.failure === null) return result;
    measure();
    if (excess !== null) return { problem: `The program was stopped, because ${excess}.`, place: null };
    return wasDiskFull ? { cause: fullDisk } : result;
  }

  #start(): Supervisor {
    // Faults of the machine are recognized by their messages in English.
    const environment = { ...process.env, LC_ALL: undefined, LC_MESSAGES: "C" };
    const command = { file: process.execPath, args, folder: ".", environment };
    return new Supervisor("The grader", command, { follow: () => undefined }, this.#cleanup, {
      onLine: (line) => this.#receive(JSON.parse(line)),
      onFailure: (failure) => {
        const text = [failure.message, ...failure.lastErrors].join(" ");
        this.#stop(failure instanceof Timeout ? { problem: text, place: null } : { cause: text });
      },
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
    this.#process?.setLimit({ computing: seconds, working: seconds, waiting: seconds }, () => new Timeout(text));
  }

  #stop(result: LabResult): void {
    this.close();
    this.#finish(result);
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
