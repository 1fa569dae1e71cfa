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

type Start = (nodeOptions: readonly string[]) => ChildProcess;

/** Judges code, one job at a time. A process takes seconds to start, so a spare can stand by in case of a crash. */
export class Judge {
  #process: JudgeProcess;
  readonly #start: Start;
  #spare: JudgeProcess | null = null;
  readonly #hasSpare: boolean;

  /** @param hasSpare Whether to keep a spare process ready, for interactive use. */
  constructor(hasSpare: boolean, start: Start = (options) => startProcess("judge-process", options)) {
    this.#start = start;
    this.#process = new JudgeProcess(start);
    this.#hasSpare = hasSpare;
  }

  /** Resolves with the result, or with the mistake that ended the process. */
  async ask<Given extends Job>(job: Given): Promise<AnswerTo<Given>> {
    const answer = await this.#process.ask(job);
    if (this.#process.child.endedWith !== null) {
      this.#process = this.#spare ?? new JudgeProcess(this.#start);
      this.#spare = null;
    }
    if (this.#hasSpare) this.#spare ??= new JudgeProcess(this.#start);
    return answer as AnswerTo<Given>;
  }

  /** Ends the process of the running job, whose answer is then meaningless. */
  interrupt(): void {
    void this.#process.child.end();
  }

  /** Ends all processes, including those that the learner's code started. */
  close(): void {
    void this.#process.child.end();
    void this.#spare?.child.end();
  }
}

class JudgeProcess {
  readonly child: Child<Job, JudgeMessage>;
  /** What the watchdog has written. */
  #report = "";

  constructor(start: Start) {
    this.child = new Child(
      start([...hardening, `--max-old-space-size=${heapMaxMb}`, `--stack-trace-limit=${stackFramesMax}`]),
      { hasOwnGroup: true },
    );
    this.child.process.stdio[3]?.on("data", (piece: Buffer) => {
      this.#report += piece.toString();
    });
  }

  async ask(job: Job): Promise<AnswerTo<Job>> {
    this.child.send(job);
    const message = await this.child.receive();
    if (message?.kind === "answer") return message.answer;
    if (message?.kind === "fault") throw new Error(message.stack);
    return explainEnd(this.#report, job.bundle);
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
