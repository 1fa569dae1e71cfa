/** Saves all of a learner's work as one file, for a teacher or another browser, and loads it again. */

import { count, listed } from "../../base/words.ts";
import {
  formatSavedWork,
  parseSavedWork,
  type SavedWork,
  savedWorkBytesMax,
} from "../../course/syllabus/saved-work.ts";
import { coursePath } from "../tab/page-course.ts";
import { keep, readKept, stateOf } from "../tab/progress.ts";
import { importsFiles, lacksVerdict } from "./recheck.ts";
import { isStartOf, sourceOf } from "./store/code.ts";
import { codeWriter } from "./store/code-writer.ts";
import { finished } from "./store/step-work.ts";
import type { TabLab } from "./tab-lab.ts";

type WorkFileProps = { readonly labs: readonly TabLab[]; readonly onNote: (text: string) => void };

const storyIds = coursePath.flatMap(({ story }) => story ?? []);

const nameOfLearner = (): string => readKept("learner").name ?? "";
const setName = (name: string): void => keep("learner", { name });

export function WorkFile({ labs, onNote }: WorkFileProps) {
  const save = (event: Event): void => {
    event.preventDefault();
    onNote(saveWork(labs));
  };
  const load = async (input: HTMLInputElement): Promise<void> => {
    const file = input.files?.[0];
    if (file === undefined) return;
    const work = parseSavedWork(file.size > savedWorkBytesMax ? "" : await file.text().catch(() => ""));
    // The same file may be chosen again.
    input.value = "";
    if (typeof work === "string") return onNote(`${file.name} was not loaded. ${work}`);
    onNote(restore(work, labs));
  };
  return (
    <form class="work-file" onSubmit={save}>
      <label>
        Your name{" "}
        <input value={nameOfLearner()} maxLength={80} onInput={({ currentTarget }) => setName(currentTarget.value)} />
      </label>
      <button type="submit">Save my work</button>
      <label class="load">
        Load saved work
        <input type="file" class="unseen" accept=".json" onChange={({ currentTarget }) => load(currentTarget)} />
      </label>
    </form>
  );
}

/** Downloads all work as a file. Returns a few sentences about it. */
export function saveWork(labs: readonly TabLab[]): string {
  const name = nameOfLearner().trim();
  const work = workOf(name, labs);
  const download = `${["adrift", ...(name.match(/[\p{L}\p{M}\p{N}]+/gu) ?? ["work"])].join("-")}.json`;
  const href = URL.createObjectURL(new Blob([formatSavedWork(work)], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download }).click();
  return [`Saved ${count(Object.keys(work.labs).length, "lab")} as ${download}.`, ...warningsAbout(labs)].join(" ");
}

/** Names the labs for which a teacher who grades the file may give no points. */
function warningsAbout(labs: readonly TabLab[]): readonly string[] {
  const warningOf = (lab: TabLab): string | null => {
    if (importsFiles(lab) || (hasPassed(lab) && needsFolder(lab)))
      return "Hand in the folder my-labs for what this file cannot hold";
    if (lacksVerdict(lab)) return "Not checked yet";
    return isSaved(lab) && !hasPassed(lab) ? "Not passed" : null;
  };
  return [...Map.groupBy(labs, warningOf)].flatMap(([warning, warned]) =>
    warning === null ? [] : `${warning}: ${listed(warned.map(({ number }) => `lab ${number}`))}.`,
  );
}

function hasPassed({ name }: TabLab): boolean {
  return stateOf({ id: `lab ${name}` }) === "passed";
}

/** The file holds neither a program's other files, nor the recorded runs by which a terminal's labs are graded. */
function needsFolder({ name, needsTerminal }: TabLab): boolean {
  return needsTerminal || readKept(`lab ${name}`).progress?.otherFiles !== undefined;
}

function isSaved(lab: TabLab): boolean {
  const isBegun = !isStartOf(lab, sourceOf(lab)) || readKept(`lab ${lab.name}`).prediction !== undefined;
  return !lab.needsTerminal && (isBegun || hasPassed(lab));
}

function workOf(name: string, labs: readonly TabLab[]): SavedWork {
  const saved = labs.filter(isSaved).map((lab) => {
    const { prediction = null } = readKept(`lab ${lab.name}`);
    return [lab.name, { source: sourceOf(lab), prediction, isPassed: hasPassed(lab) && !needsFolder(lab) }] as const;
  });
  return {
    name,
    labs: Object.fromEntries(saved),
    stories: storyIds.filter((story) => stateOf({ id: `story ${story}` }) === "passed"),
  };
}

/** Adds the work to that of this browser. Asks before it replaces code. Returns a sentence about the result. */
function restore(work: SavedWork, labs: readonly TabLab[]): string {
  const found = labs.flatMap((lab) => {
    const saved = work.labs[lab.name];
    return saved === undefined || lab.needsTerminal ? [] : [{ lab, ...saved }];
  });
  const replaced = found
    .filter(({ lab, source }) => {
      const present = readKept(`lab ${lab.name}`).source ?? source;
      return present !== source && !isStartOf(lab, present);
    })
    .map(({ lab }) => `lab ${lab.number}`);
  if (
    replaced.length > 0 &&
    !confirm(`You have other code for ${listed(replaced)}. Replace it? It stays under "earlier versions".`)
  ) {
    return "Nothing was loaded.";
  }
  for (const { lab, source, prediction, isPassed } of found) {
    codeWriter.change(lab, source, "load");
    keep(`lab ${lab.name}`, { prediction: prediction ?? undefined, progress: { isPassed, earlier: null } });
  }
  for (const story of storyIds) if (work.stories.includes(story)) keep(`story ${story}`, finished);
  if (work.name !== "") setName(work.name);
  return `Loaded ${count(found.length, "lab")}.`;
}
