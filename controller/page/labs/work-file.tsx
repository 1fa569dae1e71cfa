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
import { lacksVerdict } from "./recheck.ts";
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
  const saved = labs.filter((lab) => lab.name in work.labs);
  return [`Saved ${count(saved.length, "lab")} as ${download}.`, ...warningsAbout(saved)].join(" ");
}

/** Names the labs for which a teacher who grades the file may give no points. */
function warningsAbout(saved: readonly TabLab[]): readonly string[] {
  const warningOf = (lab: TabLab): string | null => {
    if (lacksVerdict(lab)) return "Not checked yet";
    if (stateOf({ id: `lab ${lab.name}` }) !== "passed") return "Not passed";
    return hasOtherFiles(lab) ? "Passed with files that only the folder my-labs has, so hand that in" : null;
  };
  return [...Map.groupBy(saved, warningOf)].flatMap(([warning, labs]) =>
    warning === null ? [] : `${warning}: ${listed(labs.map(({ number }) => `lab ${number}`))}.`,
  );
}

function hasOtherFiles({ name }: TabLab): boolean {
  return readKept(`lab ${name}`).progress?.otherFiles !== undefined;
}

function workOf(name: string, labs: readonly TabLab[]): SavedWork {
  const saved = labs.flatMap((lab) => {
    const id = `lab ${lab.name}`;
    const [source, { prediction = null }] = [sourceOf(lab), readKept(id)];
    // The file cannot hold the recorded runs by which a terminal's labs are graded.
    const isBegun = !lab.needsTerminal && (!isStartOf(lab, source) || prediction !== null);
    const isPassed = stateOf({ id }) === "passed" && !hasOtherFiles(lab);
    return isBegun ? [[lab.name, { source, prediction, isPassed }] as const] : [];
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
