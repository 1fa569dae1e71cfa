/** The interactive loop: asks the lab's question, then shows the smallest failure after each save. */

import { join, relative } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { messageOf } from "../../../device/errors.ts";
import { printable } from "../../../device/printable.ts";
import { commandText } from "../../base/command-text.ts";
import type { Interruption, Stream } from "../../base/shell.ts";
import { terminal } from "../../base/terminal.ts";
import { listed } from "../../base/words.ts";
import type { Grade, LabFailure } from "../grade.ts";
import type { Hint } from "../hint.ts";
import { type DebuggedRun, startDebuggedRun } from "../judge/debugged-run.ts";
import type { Lab, LabCheck } from "../lab.ts";
import { fileIn } from "../lab-programs.ts";
import { isExperiment } from "../script/experiment-bundle.ts";
import { failureIn, isPassed, type Result, type Session } from "../session.ts";
import type { Instruction } from "../steps/instruction.ts";
import { readInstructions } from "../steps/read-instructions.ts";
import { ticksOf } from "../steps/ticks.ts";
import { textAfterLab } from "../syllabus/course-text.ts";
import { readCourse } from "../syllabus/read-course.ts";
import { readProgress } from "../syllabus/read-progress.ts";
import type { Workspace } from "../workspace.ts";
import {
  answerText,
  debuggerText,
  gradeText,
  hintText,
  mistakeText,
  openStepText,
  type Page,
  paragraphs,
  questionText,
  stepCodeText,
} from "./lab-text.ts";

/** The learner's keys. */
export type Keyboard = {
  /** The next key that was pressed, or `null`. Does not wait. */
  read(): string | null;
};

/** What the loop works with. */
export type LoopSetting = {
  readonly lab: Lab;
  readonly workspace: Workspace;
  readonly session: Session;
  readonly screen: Stream;
  readonly page: Page;
  readonly keyboard: Keyboard;
  readonly interruption: Interruption;
  /** The folder in which the command runs, for paths in messages. */
  readonly folder: string;
  /** Picks up the runs that the learner has made in another terminal since the last call. */
  readonly noteRuns: () => void;
  /** Opens the run of a failure in the browser, and returns its address. */
  readonly showRun: (failure: LabFailure) => Promise<string>;
};

/** Polling a few small files is cheap and, unlike file system notifications, never stops silently. */
const pollEveryMs = 50;

/** Runs until the learner ends it. Returns whether the lab is passed. */
export async function runLoop(setting: LoopSetting): Promise<boolean> {
  const loop = new Loop(setting);
  try {
    if (await loop.askQuestion()) await loop.watch();
  } finally {
    loop.endDebugging();
  }
  return setting.workspace.isPassed;
}

class Loop {
  readonly #setting: LoopSetting;
  readonly #instructions: readonly Instruction[];
  #version = "";
  /** The failure that a debugger can show; `null` without one, and for experiments, which have no code. */
  #failure: LabFailure | null = null;
  #hints: readonly Hint[] = [];
  /** The failing run that is waiting for a debugger or being debugged. */
  #debugged: DebuggedRun | null = null;
  #hintsShown = 0;
  /** The stage at which the learner is; `null` if the code does not run or has passed, and in labs without stages. */
  #stage: NonNullable<LabCheck["stage"]> | null = null;
  /** The failing check's open steps whose code has not been shown. Empty in labs with stages: they offer programs. */
  #steps: readonly Instruction[] = [];
  /** The index of the check that has failed last; `null` before the first failure, and after the lab has passed. */
  #failingAt: number | null = null;
  /** Names the checks that have begun to pass with the latest result. Empty if there are none. */
  #news = "";
  /** The stages whose hints the learner has seen to their end. Their answers stay on offer when the failure changes. */
  readonly #exhausted = new Set<LabCheck["stage"]>();
  /** Whether `q` was pressed. */
  #hasQuit = false;
  #isPassed = false;
  /** The text on the screen below the result, such as hints. Reset with each new result. */
  #textBelow = "";

  constructor(setting: LoopSetting) {
    this.#setting = setting;
    this.#instructions = readInstructions(setting.lab);
  }

  /** Asks for a prediction, then shows what happens. Returns false if the learner ends the lab instead. */
  async askQuestion(): Promise<boolean> {
    const { lab, workspace, session, page } = this.#setting;
    if (workspace.prediction !== null) return true;
    const choices = Object.keys(lab.question.choices);
    this.#clear();
    this.#write(
      `${questionText(lab, page)}\nWhat do you think? Press ${choices.slice(0, -1).join(", ")} or ${choices.at(-1)}.\n`,
    );
    while (workspace.prediction === null) {
      const key = await this.#nextKey();
      if (key === null) return false;
      if (choices.includes(key)) workspace.predict(key);
    }
    const failure = await session.answerQuestion();
    this.#write(`\n${answerText(lab, failure, workspace.prediction, page)}\n`);
    this.#write(`${paragraphs(this.#task, page.columns)}\n${page.paint("bold", "Press any key to begin.")}\n`);
    return (await this.#nextKey()) !== null;
  }

  /** Grades the code after each save. */
  async watch(): Promise<void> {
    while (!this.#isEnded) {
      this.#setting.noteRuns();
      const { version } = this.#setting.workspace;
      if (version !== this.#version) await this.#answerSave(version);
      await this.#answerKey();
      await pause(pollEveryMs);
    }
  }

  /** Ends the run that waits for a debugger, if there is one. */
  endDebugging(): void {
    void this.#debugged?.child.end();
    this.#debugged = null;
  }

  async #answerSave(version: string): Promise<void> {
    // An editor may write a file in several steps.
    await pause(pollEveryMs);
    if (this.#setting.workspace.version !== version) return;
    this.#version = version;
    this.#setting.workspace.editedFile.noteChange();
    this.endDebugging();
    this.#clear();
    const { early, result } = await this.#grade(version);
    if (this.#isEnded) this.#write("\n");
    // The next save may restore the version that was not graded to its end.
    else if (result === null) this.#version = "";
    else if (early !== null && early.failure === failureIn(result)) this.#draw(result, this.#textBelow);
    else this.#show(result);
  }

  /** Shows the progress, and then an early failure, whose keys work at once. `result` is `null` after a save or `q`. */
  async #grade(version: string): Promise<{ readonly early: Grade | null; readonly result: Result | null }> {
    const { page, session, keyboard, workspace } = this.#setting;
    let early: Grade | null = null;
    let isCancelled = false;
    let isRunning = true;
    // A line of progress must cover those before it.
    let width = 0;
    this.#write(page.paint("dim", "Checking …"));
    const grading = session.grade({
      isCancelled: () => isCancelled,
      onProgress: (text) => {
        const line = `Checking ${text} …`.padEnd(width);
        width = line.length;
        if (early === null) this.#write(terminal.toLineStart + page.paint("dim", line));
      },
      onEarlyFailure: (grade) => {
        early = grade;
        this.#show(grade, page.paint("dim", "The other checks are still running.\n"));
      },
    });
    const ended = Promise.allSettled([grading]).then(() => {
      isRunning = false;
    });
    while (isRunning && !isCancelled) {
      await Promise.race([ended, pause(pollEveryMs)]);
      if (early !== null) await this.#answerKey();
      else if (keyboard.read() === "q") this.#hasQuit = true;
      isCancelled = this.#isEnded || workspace.version !== version;
    }
    if (isRunning && early !== null) session.interrupt?.();
    const result = await grading;
    return { early, result: isCancelled ? null : result };
  }

  async #answerKey(): Promise<void> {
    const key = this.#setting.keyboard.read();
    if (key === "q") this.#hasQuit = true;
    else if (key !== null) await this.#press(key);
    if (this.#debugged === null || this.#debugged.child.endedWith === null) return;
    this.#debugged = null;
    this.#write("\nThe run for the debugger has ended.\n");
    this.#writeKeys();
  }

  /** @param note Follows the result until that is drawn again. */
  #show(result: Result, note = ""): void {
    const { lab, page, session, workspace, screen } = this.#setting;
    const failure = failureIn(result);
    this.#failure = isExperiment(lab.file) ? null : failure;
    this.#stage = lab.checks.find(({ check }) => check === failure?.check)?.stage ?? null;
    this.#hints = failure === null ? [] : session.hintsFor(failure);
    this.#hintsShown = 0;
    const open = this.#instructions.slice(ticksOf(this.#instructions, failure).current);
    this.#steps = this.#stage === null ? open.filter(({ check }) => check === failure?.check) : [];
    this.#isPassed = isPassed(result);
    this.#noteProgress(failure);
    this.#draw(result, "");
    screen.write(note);
    if (workspace.earlyNote !== undefined) this.#write(`\n${paragraphs(workspace.earlyNote, page.columns)}`);
    if (this.#isPassed) {
      const way = textAfterLab(readCourse(), lab.number, readProgress(this.#setting.folder), page.columns);
      this.#write(`\n${paragraphs(lab.end, page.columns)}\n${way}`);
    }
    this.#writeKeys();
  }

  #noteProgress(failure: LabFailure | null): void {
    const { checks } = this.#setting.lab;
    const at = checks.findIndex(({ check }) => check === failure?.check);
    const passed = checks.slice(this.#failingAt ?? at, Math.max(at, 0)).map(({ name }) => `"${name}"`);
    this.#news = passed.length === 0 ? "" : `Your code passes ${listed(passed)}. Here is your next task.`;
    if (at !== -1) this.#failingAt = at;
    else if (this.#isPassed) this.#failingAt = null;
  }

  #draw(result: Result, textBelow: string): void {
    const { lab, page } = this.#setting;
    this.#clear();
    if (this.#news !== "") this.#write(`${page.paint("green", `✓ ${this.#news}`)}\n\n`);
    this.#write("problem" in result ? mistakeText(result, page) : gradeText(lab, result, page));
    this.#write(openStepText(this.#instructions, failureIn(result), page) + textBelow);
    this.#textBelow = textBelow;
  }

  async #press(key: string): Promise<void> {
    const { page, workspace, folder } = this.#setting;
    const hint = this.#hints[this.#hintsShown];
    if (key === "h" && hint !== undefined) {
      this.#hintsShown += 1;
      if (this.#hintsShown === this.#hints.length && this.#stage !== null) this.#exhausted.add(this.#stage);
      this.#write(hintText(hint, this.#hintsShown, page));
      this.#writeKeys();
    } else if (key === "p" && this.#failure !== null) {
      await this.#showRun(this.#failure);
    } else if (key === "d" && this.#debugged !== null) {
      void this.#debugged.child.end();
    } else if (key === "d" && this.#failure !== null && workspace.command === null) {
      await this.#debug(this.#failure);
    } else if (key === "a" && this.#isPassed) {
      this.#write(`\nThe model answer is in ${workspace.showAnswer(folder)}.\n`);
    } else if (key === "a" && this.#stageAnswer !== null) {
      const path = workspace.showAnswer(folder, this.#stageAnswer);
      const text = `A program that passes this stage is in ${path}. Compare it with yours, or copy it.`;
      this.#write(`\n${paragraphs(text, page.columns)}`);
    } else if (key === "a" && this.#offeredStep !== undefined) {
      this.#write(stepCodeText(this.#offeredStep, page));
      this.#steps = this.#steps.slice(1);
      this.#writeKeys();
    }
  }

  async #showRun(failure: LabFailure): Promise<void> {
    this.#write("\nOpening …");
    const text = await this.#setting.showRun(failure).then(
      (address) => `The run is at ${address} until you end the lab.`,
      (error: unknown) => `The run cannot be opened. ${messageOf(error)}`,
    );
    this.#write(`${terminal.toLineStart}${text}\n`);
  }

  /** Repeats a failing run for a debugger. */
  async #debug(failure: LabFailure): Promise<void> {
    const { page, workspace } = this.#setting;
    const bundle = await workspace.bundle();
    // The file was saved a moment ago, with a mistake. The loop will show it.
    if ("problem" in bundle) return;
    this.#write("\nStarting …");
    const places = [...new Set(failure.story.flatMap(({ place }) => place ?? []))];
    this.#debugged = await startDebuggedRun({ bundle, folder: workspace.path, failure, places });
    this.#write(`${terminal.toLineStart}${debuggerText(this.#debugged.address, places, page)}`);
    this.#writeKeys();
  }

  #writeKeys(): void {
    const { page, workspace } = this.#setting;
    const keys = [
      ...(this.#hintsShown < this.#hints.length
        ? [`h: a hint (${this.#hintsShown + 1} of ${this.#hints.length})`]
        : []),
      ...(this.#failure === null || workspace.command !== null
        ? []
        : [this.#debugged === null ? "d: stop here in the debugger" : "d: end the debugger"]),
      ...(this.#isPassed ? ["a: a model answer"] : []),
      ...(this.#stageAnswer === null ? [] : ["a: an answer to this stage"]),
      ...(this.#offeredStep === undefined ? [] : [`a: the code for "${this.#offeredStep.title}"`]),
      "q: end",
    ];
    const task = this.#stage === null ? "" : `The task of this stage is in ${this.#pathOf(this.#stage.page)}\n`;
    const text = `${task}Watching ${this.#watched}\n${keys.join("   ")}`;
    const offer = this.#failure === null ? "" : "Press p to step through this run in your browser.\n";
    this.#write(`\n${offer}${page.paint("dim", text)}\n`);
  }

  /** The lab's folder with an answer to the current stage, once the learner has seen all hints. */
  get #stageAnswer(): string | null {
    // It would contain the answer to the earlier lab.
    if (this.#setting.workspace.earlyNote !== undefined || this.#stage === null) return null;
    return this.#exhausted.has(this.#stage) ? this.#stage.answer : null;
  }

  /** The next step whose code the learner may ask for, after all hints. */
  get #offeredStep(): Instruction | undefined {
    return this.#hintsShown < this.#hints.length ? undefined : this.#steps[0];
  }

  get #watched(): string {
    const { lab, workspace } = this.#setting;
    const { command } = workspace;
    return command === null ? this.#pathOf(lab.file) : `${this.#pathOf(".")}, for: ${printable(commandText(command))}`;
  }

  get #task(): string {
    const { lab, workspace } = this.#setting;
    const names = [fileIn("go", lab), fileIn("python", lab)];
    const name = workspace.command === null ? lab.file : names.find((each) => workspace.command?.includes(each));
    const file = name === undefined ? `your program in ${this.#pathOf(".")}` : this.#pathOf(name);
    return (
      `Now it is your turn. The task is in ${this.#pathOf("README.md")}. Open ${file} in your editor: ` +
      "each time you save it, you see the result here. The option --versions lists your earlier code."
    );
  }

  #pathOf(file: string): string {
    return relative(this.#setting.folder, join(this.#setting.workspace.path, file));
  }

  /** Waits for a key. `null` if the learner ends the lab. */
  async #nextKey(): Promise<string | null> {
    while (!this.#isEnded) {
      const key = this.#setting.keyboard.read();
      if (key === "q") return null;
      if (key !== null) return key;
      await pause(pollEveryMs);
    }
    return null;
  }

  get #isEnded(): boolean {
    return this.#hasQuit || this.#setting.interruption.isRequested || this.#setting.screen.isClosed;
  }

  #write(text: string): void {
    this.#textBelow += text;
    this.#setting.screen.write(text);
  }

  #clear(): void {
    this.#write(terminal.clearScreen);
  }
}
