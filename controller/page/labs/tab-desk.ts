/** A learner's desk in the tab. The browser keeps the code between two visits. */

import type { Bundle, Mistake } from "../../course/script/learner.ts";
import type { Desk } from "../../course/session.ts";
import { mergeEdits } from "../../course/work/edits.ts";
import { checksumOf, noProgress, type Progress, type Subject } from "../../course/work/progress.ts";
import type { Reason } from "../../course/work/versions.ts";
import { keep, readKept, stateOfStep } from "../tab/progress.ts";
import { sourceOf } from "./store/code.ts";
import { type CodeWriter, codeWriter } from "./store/code-writer.ts";
import type { TabLab } from "./tab-lab.ts";
import type { LabTools } from "./tools.ts";

export class TabDesk implements Desk {
  readonly #lab: TabLab;
  readonly #id: string;
  readonly #tools: Pick<LabTools, "bundle">;
  readonly #writer: CodeWriter;
  /** The code that this tab last wrote or followed. */
  #known: string;

  constructor(lab: TabLab, tools: Pick<LabTools, "bundle">, writer = codeWriter) {
    this.#writer = writer;
    this.#lab = lab;
    this.#id = `lab ${lab.name}`;
    this.#tools = tools;
    this.#known = this.source;
  }

  get source(): string {
    return sourceOf(this.#lab);
  }

  /** An edit keeps what another tab has written since this one last followed. `follow` then reports the merged code. */
  replace(source: string, reason: Reason): void {
    this.#writer.restore();
    const merged = reason === "edit" ? mergeEdits(this.#known, source, this.source) : source;
    this.#known = source;
    this.#writer.change(this.#lab, merged, reason);
  }

  /** Returns whether another tab or an editor has changed the code since the last call. */
  follow(): boolean {
    const { source } = this;
    if (source === this.#known) return false;
    this.#known = source;
    return true;
  }

  get prediction(): string | null {
    return readKept(this.#id).prediction ?? null;
  }

  set prediction(choice: string) {
    keep(this.#id, { prediction: choice, workedAtMs: Date.now() });
  }

  get progress(): Progress {
    return readKept(this.#id).progress ?? noProgress;
  }

  set progress(progress: Progress) {
    // The grade of a lab whose folder was removed must not create it again.
    if (stateOfStep(this.#id) === "new") return;
    // Code that has passed no longer follows the lab that this one continues.
    if (progress.isPassed && readKept(this.#id).source === undefined)
      this.#writer.change(this.#lab, this.source, "edit");
    keep(this.#id, { progress });
  }

  identify(source: string | null): Subject {
    return { code: checksumOf(source), release: this.#lab.release };
  }

  bundle(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.file, this.source));
  }

  bundleExample(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.question.run.program, this.#lab.example));
  }
}
