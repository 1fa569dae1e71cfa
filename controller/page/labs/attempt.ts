/** A learner's attempt at a lab: the question first, then feedback on each change to the code. */

import { signal } from "@preact/signals-core";
import { messageOf } from "../../../device/errors.ts";
import type { Grade, LabFailure } from "../../course/grade.ts";
import type { CheckName } from "../../course/labs/checks.ts";
import type { Bundle, Mistake } from "../../course/script/learner.ts";
import { isPassed, LabSession, type Result } from "../../course/session.ts";
import type { Trace } from "../../course/trace/trace.ts";
import type { Reason } from "../../course/work/versions.ts";
import { revision, stateOfStep } from "../tab/progress.ts";
import { Player } from "./player.ts";
import { TabDesk } from "./tab-desk.ts";
import { TabJudge, untilWorkerIsServed, WorkerNotLoaded } from "./tab-judge.ts";
import type { TabLab } from "./tab-lab.ts";
import type { LabTools } from "./tools.ts";

/** The code is checked once the learner has stopped typing for this long. */
const pauseMs = 300;
/** Most failures are found sooner. Otherwise an ordinary run is shown while the checks go on. */
const ordinaryRunAfterMs = 1_500;

export class Attempt {
  readonly lab: TabLab;
  readonly tools: LabTools;
  readonly prediction = signal<string | null>(null);
  /** The run that answers the question, as soon as the learner has predicted. */
  readonly example = signal<LabFailure | null>(null);
  /** Whether the learner has read the answer, and now changes the code. */
  readonly isCoding = signal(false);
  readonly result = signal<Result | null>(null);
  /** The latest result of code that ran. */
  readonly grade = signal<Grade | null>(null);
  /** The runs of the example and of the learner's code. */
  readonly exampleTrace = signal<Trace | null>(null);
  readonly player = new Player();
  /** The check whose ordinary run is shown while none fails: the last one, until the learner chooses. */
  readonly chosenCheck = signal<CheckName | undefined>(undefined);
  readonly isChecking = signal(false);
  /** The name of the check that is running, if they run one at a time. */
  readonly progress = signal<string | null>(null);
  /** The internal error that prevented the latest check or example. Reset when the next one begins. */
  readonly fault = signal<string | null>(null);
  /** Changes when the code is replaced other than by typing, so that the editor must show it. */
  readonly replacements = signal(0);
  readonly #isRunAhead = signal(false);
  readonly #stopFollowing: () => void;
  readonly #desk: TabDesk;
  readonly #judge = new TabJudge();
  readonly #session: LabSession;
  /** Changes with the code. */
  #version = 0;
  #timer = 0;
  /** Whether the judge is grading, which a change interrupts. */
  #isGrading = false;
  /** Resolves after all work so far. The judge does one job at a time. */
  #work: Promise<void> = Promise.resolve();

  constructor(lab: TabLab, tools: LabTools) {
    this.lab = lab;
    this.tools = tools;
    this.chosenCheck.value = lab.checks.at(-1)?.check;
    this.#desk = new TabDesk(lab, tools);
    this.#session = new LabSession(lab, this.#desk, this.#judge, lab.instructions);
    this.prediction.value = this.#desk.prediction;
    if (this.#desk.prediction !== null) this.begin();
    this.#stopFollowing = revision.subscribe(() => {
      if (this.#desk.follow()) this.#showReplaced();
    });
  }

  get source(): string {
    return this.#desk.source;
  }

  get isPassed(): boolean {
    return isPassed(this.result.value);
  }

  /** Whether the player shows newer code than `result` is about. */
  get isRunAhead(): boolean {
    return this.#isRunAhead.value;
  }

  /** Why the code does not run, in the checks or in a run that is taken over. */
  get mistake(): Mistake | null {
    const result = this.result.value;
    if (result !== null && "problem" in result && !this.isRunAhead) return result;
    return this.player.isTakenOver.value ? this.player.mistake.value : null;
  }

  /** The note for a learner who has not passed the lab that this one continues; otherwise `undefined`. */
  get earlyNote(): string | undefined {
    const { continues } = this.lab;
    return this.isPassed || stateOfStep(`lab ${continues?.lab}`) === "passed" ? undefined : continues?.note;
  }

  predict(choice: string): void {
    this.#desk.prediction = choice;
    this.prediction.value = choice;
    this.showExample();
  }

  /** Shows the question again, with the run that answers it. */
  showExample(): void {
    this.isCoding.value = false;
    this.#then(async () => {
      if (this.example.value !== null) return;
      this.fault.value = null;
      const example = await this.#session.answerQuestion();
      this.exampleTrace.value = await traceWith(this.#judge, await this.#desk.bundleExample(), example.check, example);
      this.example.value = example;
    });
  }

  /** Shows the code, and checks it. */
  begin(): void {
    this.isCoding.value = true;
    if (this.result.value === null) this.#checkAfter(0);
  }

  /** Saves the learner's code, and checks it once the typing pauses. */
  change(source: string): void {
    this.#desk.replace(source, "edit");
    this.#checkAfter(pauseMs);
  }

  /** Replaces the code, and keeps the present code as a version. */
  replace(source: string, reason: Reason): void {
    this.#desk.replace(source, reason);
    this.#showReplaced();
  }

  /** Shows an ordinary run of this check, also in place of a run that is taken over. Call this only while all pass. */
  async choose(check: CheckName): Promise<void> {
    this.chosenCheck.value = check;
    await this.#showRun(null);
    if (this.player.isTakenOver.value) await this.player.leave();
  }

  /** Shows an internal error in place of the result. */
  showFault(error: unknown): void {
    this.fault.value = messageOf(error);
    this.result.value = null;
    this.isChecking.value = false;
  }

  /** Ends all work, because the learner has left the lab. */
  close(): void {
    this.#stopFollowing();
    this.#version += 1;
    clearTimeout(this.#timer);
    this.#judge.close();
    this.player.close();
  }

  #showReplaced(): void {
    this.replacements.value += 1;
    this.#checkAfter(pauseMs);
  }

  #checkAfter(ms: number): void {
    this.#version += 1;
    const version = this.#version;
    if (this.#isGrading) this.#session.interrupt();
    this.isChecking.value = true;
    this.fault.value = null;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#then(() => this.#check(version)), ms);
  }

  async #check(version: number): Promise<void> {
    if (version !== this.#version) return;
    this.#isGrading = true;
    setTimeout(() => void this.#showUngraded(version), this.player.isTakenOver.value ? 0 : ordinaryRunAfterMs);
    const grading = this.#session.grade({
      onProgress: (name) => {
        this.progress.value = name;
      },
      isCancelled: () => version !== this.#version,
      onEarlyFailure: (early) => this.#show(early),
    });
    const result = await grading.finally(() => {
      this.#isGrading = false;
      this.progress.value = null;
    });
    if (version !== this.#version) return;
    this.#show(result);
  }

  #show(result: Result): void {
    this.isChecking.value = false;
    this.result.value = result;
    this.#isRunAhead.value = false;
    if ("problem" in result) return;
    this.grade.value = result;
    void this.#showRun(result.failure);
  }

  async #showUngraded(version: number): Promise<void> {
    if (version !== this.#version || !this.isChecking.value) return;
    const before = this.player.trace.value;
    await this.#showRun(null);
    if (this.isChecking.value && this.player.trace.value !== before) this.#isRunAhead.value = true;
  }

  /** Shows the run of a failure, or else an ordinary run under the chosen check. */
  async #showRun(failure: LabFailure | null): Promise<void> {
    const version = this.#version;
    const bundle = await this.#desk.bundle();
    const check = failure?.check ?? this.chosenCheck.value;
    if (version === this.#version && "code" in bundle && check !== undefined)
      await this.player.show({ bundle, check, failure });
  }

  #then(work: () => Promise<void>): void {
    const version = this.#version;
    this.#work = this.#work.then(work).catch((error: unknown) => {
      if (version !== this.#version) return;
      this.showFault(error);
      if (error instanceof WorkerNotLoaded) void this.#retry(version);
    });
  }

  /** Begins again once the server is back, unless the code changes first. */
  async #retry(version: number): Promise<void> {
    const isWanted = () => version === this.#version;
    await untilWorkerIsServed(isWanted);
    if (!isWanted()) return;
    if (this.isCoding.value) this.#checkAfter(0);
    else this.showExample();
  }
}

/** `null` also if the code throws this time: the verdict and its story stand without a trace. */
async function traceWith(judge: TabJudge, bundle: Bundle | Mistake, check: CheckName, failure: LabFailure | null) {
  const answer = "code" in bundle ? await judge.ask({ kind: "trace", bundle, check, failure }).catch(() => null) : null;
  return answer !== null && "trace" in answer ? answer.trace : null;
}
