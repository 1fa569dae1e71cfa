/** A learner's desk in the tab. The browser keeps the code between two visits. */

import type { Bundle, Mistake } from "../../course/script/learner.ts";
import { type Desk, noProgress, type Progress } from "../../course/session.ts";
import { onDisk, type Reason } from "../../course/work/versions.ts";
import { keep, readKept, stateOfStep } from "../tab/progress.ts";
import { changeCode, startOf } from "./store/code.ts";
import type { TabLab } from "./tab-lab.ts";
import type { LabTools } from "./tools.ts";

export class TabDesk implements Desk {
  readonly #lab: TabLab;
  readonly #subject: string;
  readonly #tools: Pick<LabTools, "bundle">;
  /** The code that this tab last wrote or followed. */
  #known: string;
  /** Whether that code is from another tab. That tab stores its grade, so that both do not write one record. */
  #isFollowingTab = false;

  constructor(lab: TabLab, tools: Pick<LabTools, "bundle">) {
    this.#lab = lab;
    this.#subject = `lab ${lab.name}`;
    this.#tools = tools;
    this.#known = this.source;
  }

  get source(): string {
    return readKept(this.#subject).source ?? startOf(this.#lab);
  }

  replace(source: string, reason: Reason): void {
    this.#known = source;
    this.#isFollowingTab = false;
    changeCode(this.#subject, source, reason);
  }

  /** Returns whether another tab or an editor has changed the code since the last call. */
  follow(): boolean {
    const { source = startOf(this.#lab), author } = readKept(this.#subject);
    if (source === this.#known) return false;
    this.#known = source;
    this.#isFollowingTab = author !== onDisk;
    return true;
  }

  get prediction(): string | null {
    return readKept(this.#subject).prediction ?? null;
  }

  set prediction(choice: string) {
    keep(this.#subject, { prediction: choice, workedAtMs: Date.now() });
  }

  get progress(): Progress {
    return readKept(this.#subject).progress ?? noProgress;
  }

  set progress(progress: Progress) {
    // The grade of a lab whose folder was removed must not create it again.
    const isBegun = stateOfStep(this.#subject) !== "new";
    if (isBegun && !this.#isFollowingTab) keep(this.#subject, { progress });
  }

  bundle(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.file, this.source));
  }

  bundleExample(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.question.run.program, this.#lab.example));
  }
}
