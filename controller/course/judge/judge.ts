/** Runs learners' code in a process of its own, which may hang, crash or use too much memory. */

import type { ChildProcess } from "node:child_process";
import { Child } from "../../base/child/child.ts";
import type { Bundle, Mistake } from "../script/learner.ts";
import { createPlaceFinder, stackFramesMax } from "../script/places.ts";
import type { AnswerTo, Job, JudgeMessage, WatchdogReport } from "./jobs.ts";
import { startProcess } from "./processes.ts";
import { hardening } from "./realm.ts";

/** The watchdog acts earlier, so that it can report the line. */
const heapMaxMb = 1_500;

/** How a judge's processes begin, and what their crash means. */
export type Launcher = {
  start(nodeOptions: readonly string[]): ChildProcess;
  /** Called if a job's process has ended without a report of its watchdog. Throws unless the learner's code is at fault. */
  onCrash?(child: Child<Job, JudgeMessage>): void;
};

/** Judges code, one job at a time. A process takes seconds to start, so a spare can stand by in case of a crash. */
export class Judge {
  #process: JudgeProcess;
  readonly #launcher: Launcher;
  #spare: JudgeProcess | null = null;
  readonly #hasSpare: boolean;

  /** @param hasSpare Whether to keep a spare process ready, for interactive use. */
  constructor(hasSpare: boolean, launcher: Launcher = { start: (options) => startProcess("judge-process", options) }) {
    this.#launcher = launcher;
    this.#process = new JudgeProcess(launcher);
    this.#hasSpare = hasSpare;
  }

  /** Resolves with the result, or with the mistake that ended the process. */
  async ask<Given extends Job>(job: Given): Promise<AnswerTo<Given>> {
    const child = this.#process;
    child.send(job);
    const message = await child.receive();
    if (message?.kind === "fault") throw new Error(message.stack);
    if (message === null && child.report === "") this.#launcher.onCrash?.(child);
    if (child.endedWith !== null) {
      this.#process = this.#spare ?? new JudgeProcess(this.#launcher);
      this.#spare = null;
    }
    if (this.#hasSpare) this.#spare ??= new JudgeProcess(this.#launcher);
    return message === null ? explainEnd(child.report, job.bundle) : (message.answer as AnswerTo<Given>);
  }

  /** Ends the process of the running job, whose answer is then meaningless. */
  interrupt(): void {
    void this.#process.end();
  }

  /** Ends all processes, including those that the learner's code started. */
  close(): void {
    void this.#process.end();
    void this.#spare?.end();
  }
}

class JudgeProcess extends Child<Job, JudgeMessage> {
  /** What the watchdog has written. */
  report = "";

  constructor(launcher: Launcher) {
    const options = [...hardening, `--max-old-space-size=${heapMaxMb}`, `--stack-trace-limit=${stackFramesMax}`];
    super(launcher.start(options), { hasOwnGroup: true });
    this.process.stdio[3]?.on("data", (piece: Buffer) => {
      this.report += piece.toString();
    });
  }
}

function explainEnd(report: string, { map }: Bundle): Mistake {
  if (report === "") return { problem: "The program's process crashed. Does it use too much memory?", place: null };
  const { reason, line, column }: WatchdogReport = JSON.parse(report);
  const place = line === null ? null : createPlaceFinder(map)(line, column);
  return { problem: `The program was stopped, because ${reasons[reason]}`, place };
}

const reasons: Readonly<Record<WatchdogReport["reason"], string>> = {
  endless: "one call of it did not return in time. Does a loop or a recursion never end?",
  memory: "it used too much memory. What grows here?",
  check: "checking what it has sent or returned took too long. What has grown so large?",
};
