/** Checks the labs whose present code has no verdict, as after an edit on disk, a loaded file or an update of Adrift. */

import { signal } from "@preact/signals-core";
import { LabSession } from "../../course/session.ts";
import { checksumOf, noProgress } from "../../course/work/progress.ts";
import { readKept, revision } from "../tab/progress.ts";
import { isStartOf, sourceOf } from "./store/code.ts";
import { TabDesk } from "./tab-desk.ts";
import { TabJudge } from "./tab-judge.ts";
import type { TabLab } from "./tab-lab.ts";
import type { LabTools } from "./tools.ts";

/** The labs that the list is checking, or will check next. */
export const rechecked = signal<readonly TabLab[]>([]);

/** The code that has turned out to import other files. */
const importingSources = new Set<string>();

/** Whether a check has found that the lab's code imports other files. */
export function importsFiles(lab: TabLab): boolean {
  return importingSources.has(sourceOf(lab));
}

/** Whether the learner has written code for a lab that the page can check, and that this release has not checked. */
export function lacksVerdict(lab: TabLab): boolean {
  const source = sourceOf(lab);
  const { isPassed, code, otherFiles, release } = readKept(`lab ${lab.name}`).progress ?? noProgress;
  const isKnown = code === checksumOf(source) && (release === lab.release || otherFiles !== undefined);
  return !lab.needsTerminal && !isKnown && (isPassed || !isStartOf(lab, source));
}

/** Checks such labs one at a time, also those that change later. Returns the function that ends this. */
export function startRechecking(labs: readonly TabLab[], tools: LabTools): () => void {
  const judge = new TabJudge();
  /** The version of each lab that was last tried. A check that ends without a verdict is not repeated. */
  const tried = new Map<TabLab, string>();
  let isRunning = false;
  let isEnded = false;

  const waiting = () => labs.filter((lab) => tried.get(lab) !== versionOf(lab) && lacksVerdict(lab));

  async function checkAll(): Promise<void> {
    rechecked.value = waiting();
    if (isRunning) return;
    isRunning = true;
    for (let [lab] = waiting(); lab !== undefined && !isEnded; [lab] = waiting()) {
      const [desk, source, version] = [new TabDesk(lab, tools), sourceOf(lab), versionOf(lab)];
      const follower = { onProgress: () => undefined, isCancelled: () => isEnded || desk.source !== source };
      // The lab itself shows why it cannot be checked.
      const result = await new LabSession(lab, desk, judge).grade(follower).catch(() => null);
      if (result !== null && "needsOtherFiles" in result) importingSources.add(source);
      tried.set(lab, version);
      rechecked.value = isEnded ? [] : waiting();
    }
    isRunning = false;
  }

  const unsubscribe = revision.subscribe(() => void checkAll());
  return () => {
    isEnded = true;
    unsubscribe();
    judge.close();
    rechecked.value = [];
  };
}

/** Also changes when a file with the same code is loaded, which replaces its verdict. */
function versionOf(lab: TabLab): string {
  return `${readKept(`lab ${lab.name}`).serial} ${sourceOf(lab)}`;
}
