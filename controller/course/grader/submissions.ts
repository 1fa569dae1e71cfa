/** Collects each learner's labs from all that the learner has handed in. */

import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { skimTextFile } from "../../../device/board/text-file.ts";
import { messageOf } from "../../../device/errors.ts";
import type { Lab } from "../lab.ts";
import { commandIn, fileIn, type Language, startFolderOf } from "../lab-programs.ts";
import { isEarlierStart } from "../work/starting-code.ts";
import { labsFolderName, Workspace } from "../workspace.ts";
import { totalLimits } from "./archive.ts";
import { type Item, languageOf, leavesOf, originalName, readItem } from "./handed-in.ts";
import { type Share, sharesOf, typedNameOf } from "./layout.ts";
import { type NotGraded, notGradedAfter } from "./machine-faults.ts";

/** A lab's folder at `path`, which was handed in as `source`. With `notGraded`, the folder could not be written. */
export type Version = {
  readonly lab: Lab;
  readonly path: string;
  readonly source: string;
  readonly isUntouched: boolean;
  readonly notGraded?: NotGraded;
};

/** The work of one learner. */
export type Submission = {
  /** As the teacher named it, and within an archive or a folder of several learners, the path from there. */
  readonly folder: string;
  readonly name: string;
  /** The learning platform's id. */
  readonly id: string | null;
  /** In the course's order. A lab that was handed in twice is here twice. */
  readonly labs: readonly Version[];
  /** The numbers of the labs that are absent. Empty if they may be in something that cannot be read. */
  readonly absentLabs: readonly number[];
  /** Why it, or a part of it, cannot be graded. */
  readonly problem: string | null;
  /** What the teacher should check. */
  readonly notes: readonly string[];
};

/** Code without its lab folder. `language` is `undefined` for the lab's own file. */
type LooseCode = {
  readonly code: string | Buffer;
  readonly beside: readonly Item[];
  readonly language: Language | undefined;
};

/** Bounds the time that one learner's lab takes. */
const versionsMax = 10;

/** One submission for each learner in `given`, which are paths from `folder`. Never throws. */
export function findSubmissions(
  folder: string,
  given: readonly string[],
  labs: readonly Lab[],
  scratch: string,
): readonly Submission[] {
  const shares = [...new Map(given.map((source) => [resolve(folder, source), source]))].flatMap(([path, source]) => {
    const reading = { labs, scratch, room: { ...totalLimits }, faults: new Map<string, string>() };
    return sharesOf(readItem(path, source, basename(dirname(path)), reading));
  });
  const found = Array.from(Map.groupBy(shares, ({ key }) => key).values(), (own) => submissionOf(own, labs, scratch));
  return found.map((each) => {
    const twin = found.find((other) => other !== each && other.name === each.name && other.id === each.id);
    if (twin === undefined) return each;
    const note = `The name is ambiguous: ${twin.folder} has it too. If both are one learner's, move them into one folder.`;
    return { ...each, notes: [...each.notes, note] };
  });
}

function submissionOf(shares: readonly Share[], course: readonly Lab[], scratch: string): Submission {
  const { item, name } = shares.reduce((first, next) => (first.item.kind === "other" ? next : first));
  const leaves = shares.flatMap((share) => leavesOf(share.item));
  const nameOf = ({ source }: Item) => source.replace(`${item.source}/`, "");
  const problems: string[] = [];
  const versions = leaves.flatMap((leaf) => {
    try {
      return versionsIn(leaf, leaves, course, scratch);
    } catch (error) {
      problems.push(leaf === item ? messageOf(error) : `${nameOf(leaf)}: ${messageOf(error)}`);
      return [];
    }
  });
  const labs = course.flatMap((lab) => {
    const own = versions.filter((version) => version.lab === lab);
    if (own.length <= versionsMax) return own;
    problems.push(`It contains ${lab.name} more than ${versionsMax} times. Ask which version counts.`);
    return [];
  });
  const unread = leaves.filter(({ kind, name }) => kind === "other" && !/^(?:tsconfig|package|readme)\b/i.test(name));
  const isKnown = problems.length === 0 && (labs.length > 0 || unread.length === 0);
  const absent = course.filter((lab) => isKnown && !labs.some((version) => version.lab === lab));
  if (labs.length === 0 && problems.length === 0) {
    const noLabs = `It contains no labs, such as ${course[0]?.name}. Ask for the folder ${labsFolderName}, a zip of it, or the file of "Save my work".`;
    problems.push(leaves.some(({ kind }) => kind === "saved") ? "No lab was begun when it was saved." : noLabs);
  }
  const notes = [
    ...shares.flatMap(({ note }) => note ?? []),
    ...leaves
      .filter((leaf) => !mayBeNamed(name, typedNameOf(leaf)))
      .map((leaf) => `${leaf.name} was saved under the name "${typedNameOf(leaf)}".`),
    ...(unread.length > 0 ? [`Not a lab or saved work: ${firstOf(unread.map(nameOf)).join(", ")}.`] : []),
  ];
  return {
    folder: item.source,
    name,
    id: item.owner?.id ?? null,
    labs,
    absentLabs: absent.map(({ number }) => number),
    problem: firstOf(problems).join(" ") || null,
    notes: [...new Set(notes)],
  };
}

function versionsIn(item: Item, leaves: readonly Item[], course: readonly Lab[], scratch: string): readonly Version[] {
  const at = (lab: Lab, path: string) => ({ lab, path, source: item.source, isUntouched: isUntouched(lab, path) });
  const create = (lab: Lab, code: string | Buffer, beside: readonly Item[], language?: Language): Version => {
    try {
      return at(lab, writeLabFolder(lab, { code, beside, language }, scratch));
    } catch (error) {
      return { lab, path: item.path, source: item.source, isUntouched: false, notGraded: notGradedAfter(error) };
    }
  };
  if (item.kind === "unreadable") throw new Error(item.problem);
  if (item.kind === "lab") {
    // A command stays stored when the learner continues with TypeScript in the browser.
    const workspace = new Workspace(item.lab, item.path);
    const source = workspace.command === null ? null : workspace.source;
    const others =
      source === null ? [] : [{ ...create(item.lab, source, []), source: `${item.source}/${item.lab.file}` }];
    return [at(item.lab, item.path), ...others.filter((version) => !version.isUntouched)];
  }
  if (item.kind === "code") {
    // The code may import these files, and an experiment needs its recorded runs.
    const beside = leaves.filter(
      ({ kind, path }) =>
        (kind === "other" || kind === "code") &&
        dirname(path) === dirname(item.path) &&
        /\.(?:[jt]s|json|py|go)$/.test(path),
    );
    const language = languageOf(originalName(item.name).toLowerCase(), item.lab);
    const later = course.filter(
      ({ continues }) => continues?.lab === item.lab.name && new RegExp(continues.mark).test(skimTextFile(item.path)),
    );
    return [item.lab, ...later].map((lab) => create(lab, readFileSync(item.path), beside, language));
  }
  return course.flatMap((lab) => {
    const code = item.kind === "saved" ? item.work.labs[lab.name]?.source : undefined;
    return code === undefined ? [] : [create(lab, code, [])];
  });
}

function writeLabFolder(lab: Lab, { code, beside, language }: LooseCode, scratch: string): string {
  const path = mkdtempSync(join(scratch, "work-"));
  if (language !== undefined) {
    const workspace = new Workspace(lab, path);
    workspace.prepare();
    workspace.command = commandIn(language, lab);
    workspace.prepareGo();
  }
  for (const { name, path: source } of beside) {
    // Go would build both copies.
    const names = name.endsWith(".go") ? [originalName(name)] : [originalName(name), name];
    for (const each of names) copyFileSync(source, join(path, each));
  }
  writeFileSync(join(path, language === undefined ? lab.file : fileIn(language, lab)), code);
  return path;
}

/** Whether a lab has only its starting files, apart from spacing. Opening a lab is enough to create them. */
function isUntouched(lab: Lab, path: string): boolean {
  const start = startFolderOf(lab);
  const codeOf = (folder: string, file: string) => skimTextFile(join(folder, file)).replaceAll(/\s/g, "");
  const isStart = (file: string) =>
    codeOf(path, file) === codeOf(start, file) || isEarlierStart(lab, codeOf(path, file));
  try {
    const files = readdirSync(start).filter((file) => existsSync(join(path, file)));
    const program = new Workspace(lab, path).command ?? [lab.file];
    return files.some((file) => program.includes(file)) && files.every(isStart);
  } catch {
    // Grading reports why the file cannot be read.
    return false;
  }
}

/** Platforms reorder and join the words of a name. */
function mayBeNamed(name: string, typed: string): boolean {
  return typed
    .toLowerCase()
    .split(/[\s,]+/)
    .every((word) => name.toLowerCase().includes(word));
}

function firstOf(texts: readonly string[]): readonly string[] {
  return texts.length > 4 ? [...texts.slice(0, 3), `(${texts.length - 3} more)`] : texts;
}
