/** A learner's desk in the tab. The browser keeps the code between two visits. */

import type { Bundle, Mistake } from "../../labs/learner.ts";
import type { Desk, Progress } from "../../labs/session.ts";
import type { TabLab } from "./tab-lab.ts";
import type { LabTools } from "./tools.ts";

/** What the browser keeps of a lab. */
type Kept = {
  readonly source?: string;
  readonly prediction?: string;
  readonly progress?: Progress;
};

export class TabDesk implements Desk {
  readonly #lab: TabLab;
  readonly #tools: Pick<LabTools, "bundle">;

  constructor(lab: TabLab, tools: Pick<LabTools, "bundle">) {
    this.#lab = lab;
    this.#tools = tools;
  }

  get source(): string {
    return read(this.#lab).source ?? this.#lab.start;
  }

  set source(source: string) {
    keep(this.#lab, { source });
  }

  get prediction(): string | null {
    return read(this.#lab).prediction ?? null;
  }

  set prediction(choice: string) {
    keep(this.#lab, { prediction: choice });
  }

  get progress(): Progress {
    return read(this.#lab).progress ?? { isPassed: false, earlier: null };
  }

  set progress(progress: Progress) {
    keep(this.#lab, { progress });
  }

  bundle(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.file, this.source));
  }

  bundleExample(): Promise<Bundle | Mistake> {
    return Promise.resolve(this.#tools.bundle(this.#lab.question.run.program, this.#lab.example));
  }
}

/** Whether the learner has started or passed a lab. */
export function stateOf(lab: TabLab): "new" | "begun" | "passed" {
  const { prediction, progress } = read(lab);
  return progress?.isPassed === true ? "passed" : prediction === undefined ? "new" : "begun";
}

/** The fallback if `localStorage` is unavailable: the work then lasts only until the page is closed. */
const unkept = new Map<string, string>();

function read({ name }: TabLab): Kept {
  try {
    return JSON.parse(unkept.get(name) ?? localStorage.getItem(keyOf(name)) ?? "{}") as Kept;
  } catch {
    return {};
  }
}

function keep(lab: TabLab, change: Kept): void {
  const text = JSON.stringify({ ...read(lab), ...change });
  try {
    localStorage.setItem(keyOf(lab.name), text);
    unkept.delete(lab.name);
  } catch {
    unkept.set(lab.name, text);
  }
}

function keyOf(name: string): string {
  return `adrift lab ${name}`;
}
