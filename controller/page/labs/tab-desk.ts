/** A learner's desk in the tab. The browser keeps the code between two visits. */

import type { Bundle, Mistake } from "../../labs/learner.ts";
import type { Desk, Progress } from "../../labs/session.ts";
import { keep, readKept, type Subject } from "../tab/progress.ts";
import type { TabLab } from "./tab-lab.ts";
import type { LabTools } from "./tools.ts";

export class TabDesk implements Desk {
  readonly #lab: TabLab;
  readonly #subject: Subject;
  readonly #tools: Pick<LabTools, "bundle">;

  constructor(lab: TabLab, tools: Pick<LabTools, "bundle">) {
    this.#lab = lab;
    this.#subject = `lab ${lab.name}`;
    this.#tools = tools;
  }

  get source(): string {
    return readKept(this.#subject).source ?? this.#lab.start;
  }

  set source(source: string) {
    keep(this.#subject, { source });
  }

  get prediction(): string | null {
    return readKept(this.#subject).prediction ?? null;
  }

  set prediction(choice: string) {
    keep(this.#subject, { prediction: choice });
  }

  get progress(): Progress {
    return readKept(this.#subject).progress ?? { isPassed: false, earlier: null };
  }

  set progress(progress: Progress) {
    keep(this.#subject, { progress });
  }

  bundle(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.file, this.source));
  }

  bundleExample(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.question.run.program, this.#lab.example));
  }
}
