/** Finds the learners' labs in what a class has handed in: folders, zip archives and files of saved work, also within each other. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import AdmZip from "adm-zip";
import { readTextFile } from "../../../device/board/text-file.ts";
import { messageOf } from "../../../device/errors.ts";
import { parseSavedWork, savedWorkBytesMax, savedWorkMark } from "../../labs/course/saved-work.ts";
import type { Lab } from "../../labs/lab.ts";
import { labsFolderName } from "../../labs/workspace.ts";

/** The work of one learner. */
export type Submission = {
  /** As the teacher named it, and within an archive or a folder of several learners, the path from there. */
  readonly folder: string;
  readonly name: string;
  readonly labs: readonly { readonly lab: Lab; readonly path: string }[];
  /** Why it cannot be graded. */
  readonly problem: string | null;
};

/** `scratch` is a folder for what is unpacked. `room` is what the archives of one argument may still take there. */
type Search = {
  readonly labs: readonly Lab[];
  readonly scratch: string;
  readonly room: { bytes: number; files: number };
};

const limits = { bytes: 200_000_000, files: 20_000, depth: 5 } as const;

/** What package managers, editors and macOS add. */
const ignored = /^(?:\.[^.].*|node_modules|__MACOSX|__pycache__|runs)$/;

/** The submissions at a path; at least one. Never throws. */
export function findSubmissions(
  path: string,
  given: string,
  labs: readonly Lab[],
  scratch: string,
): readonly Submission[] {
  const found = search(path, given, { labs, scratch, room: { ...limits } }, 0);
  return found.length > 0 ? found : [withoutLabs(path, given, labs)];
}

function search(path: string, folder: string, context: Search, depth: number): readonly Submission[] {
  const name = nameOf(path);
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw new Error("There is no such file or folder. Check its name.");
    if (stats.isDirectory()) return inFolder(path, { folder, name }, context, depth);
    if (!stats.isFile()) return [];
    if (/\.zip$/i.test(path)) return inFolder(unpack(path, stats.size, context), { folder, name }, context, depth);
    const mayBeWork = stats.size <= savedWorkBytesMax && (depth === 0 || /\.(?:json|txt)$/i.test(path));
    const text = mayBeWork ? readTextFile(path, savedWorkBytesMax) : "";
    return text.includes(savedWorkMark) ? [fromSavedWork(text, { folder, name }, context)] : [];
  } catch (error) {
    return [{ folder, name, labs: [], problem: messageOf(error) }];
  }
}

type Label = Pick<Submission, "folder" | "name">;

function inFolder(path: string, label: Label, context: Search, depth: number): readonly Submission[] {
  const labs = labsIn(existsSync(join(path, labsFolderName)) ? join(path, labsFolderName) : path, context);
  if (labs.length > 0) return [{ ...label, labs, problem: null }];
  const entries = depth < limits.depth ? readdirSync(path, { withFileTypes: true }) : [];
  const inner = entries
    .filter((entry) => !ignored.test(entry.name) && !entry.isSymbolicLink())
    .map(({ name }) => [join(path, name), `${label.folder}/${name}`] as const)
    .map((place) => ({ place, found: search(...place, context, depth + 1) }));
  const filled = inner.filter(({ found }) => found.length > 0);
  // In the folder of a whole class, a learner without labs must not be missing from the result.
  if (filled.length > 1)
    return inner.flatMap(({ place, found }) => (found.length > 0 ? found : [withoutLabs(...place, context.labs)]));
  const found = filled[0]?.found ?? [];
  return found.length === 1 ? found.map((each) => ({ ...each, ...label })) : found;
}

function labsIn(folder: string, { labs }: Search): Submission["labs"] {
  return labs.map((lab) => ({ lab, path: join(folder, lab.name) })).filter(({ path }) => existsSync(path));
}

function withoutLabs(path: string, folder: string, labs: readonly Lab[]): Submission {
  const problem = `It contains no labs, such as ${labs[0]?.name}. Ask for the folder ${labsFolderName}, a zip of it, or the file of "Save my work".`;
  return { folder, name: nameOf(path), labs: [], problem };
}

function nameOf(path: string): string {
  return basename(basename(path) === labsFolderName ? dirname(path) : path).replace(/\.(?:zip|json)$/i, "");
}

function fromSavedWork(text: string, { folder, name }: Label, context: Search): Submission {
  const work = parseSavedWork(text);
  if (typeof work === "string") throw new Error(work);
  const path = mkdtempSync(join(context.scratch, "work-"));
  for (const lab of context.labs) {
    const source = work.labs[lab.name]?.source;
    if (source !== undefined) write(join(path, lab.name, lab.file), source);
  }
  const labs = labsIn(path, context);
  return {
    folder,
    name: work.name.trim().slice(0, 80) || name,
    labs,
    problem: labs.length > 0 ? null : "No lab was begun when it was saved.",
  };
}

/** Returns the folder with an archive's files. A link becomes an ordinary file. */
function unpack(path: string, bytes: number, { scratch, room }: Search): string {
  const folder = mkdtempSync(join(scratch, "zip-"));
  const tooLarge = new RangeError(`more than ${limits.bytes / 1_000_000} MB or ${limits.files} files`);
  try {
    if (bytes > limits.bytes) throw tooLarge;
    const files = new AdmZip(path)
      .getEntries()
      // Windows PowerShell writes backslashes.
      .map((entry) => ({ entry, parts: entry.entryName.split(/[\\/]/) }))
      .filter(({ parts }) => !parts.some((part) => ignored.test(part)));
    const unpackedBytes = files.reduce(
      (sum, { entry: { header } }) => sum + Math.max(header.size, header.compressedSize),
      0,
    );
    if (unpackedBytes > room.bytes || files.length > room.files) throw tooLarge;
    room.bytes -= unpackedBytes;
    room.files -= files.length;
    for (const { entry, parts } of files) {
      if (parts.includes("..")) throw new RangeError("a path leads out of it");
      if (parts.at(-1) === "") mkdirSync(join(folder, ...parts), { recursive: true });
      else write(join(folder, ...parts), entry.header.size === 0 ? "" : entry.getData());
    }
    return folder;
  } catch (cause) {
    const reason = messageOf(cause).replace(/^ADM-ZIP: /, "");
    throw new Error(`The archive cannot be unpacked (${reason}). Ask for a new zip of ${labsFolderName}.`, { cause });
  }
}

/** A program in any language may be an executable script. */
function write(path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o700 });
}
