/** Reads what was handed in as a tree: folders, zip archives, labs and files of saved work, also within each other. */

import { existsSync, lstatSync, mkdtempSync, readdirSync, statSync } from "node:fs";
import { basename, join, sep } from "node:path";
import { readTextFile, skimTextFile } from "../../../device/board/text-file.ts";
import { messageOf } from "../../../device/errors.ts";
import type { Lab } from "../lab.ts";
import { fileIn, type Language, readProgram } from "../lab-programs.ts";
import { parseSavedWork, type SavedWork, savedWorkBytesMax, savedWorkMark } from "../syllabus/saved-work.ts";
import { labsFolderName } from "../workspace.ts";
import { archiveLimits, ignored, type Unpacking, unpack } from "./archive.ts";
import { type Owner, parseExportName } from "./platforms.ts";

/** A zip is a `folder`. A `lab` is a lab's folder, and `code` is a lab's file outside of it. */
type Content =
  | { readonly kind: "folder"; readonly items: readonly Item[] }
  | { readonly kind: "lab" | "code"; readonly lab: Lab }
  | { readonly kind: "saved"; readonly work: SavedWork }
  | { readonly kind: "unreadable"; readonly problem: string }
  | { readonly kind: "other" };

/** `source` is the path as the teacher knows it. `name` is the last part, without what a platform has put before it. */
type Place = { readonly path: string; readonly source: string; readonly name: string; readonly owner: Owner | null };

/** A file or folder. */
export type Item = Place & Content;

/** `scratch` is a folder for what is unpacked. */
type Reading = Unpacking & { readonly labs: readonly Lab[]; readonly scratch: string };

const depthMax = 10;
const linkRefusal = "is a link, which may lead to the work of others. Replace it with a copy.";

/** Never throws. `parent` is the name of the folder or zip around it. */
export function readItem(path: string, source: string, parent: string, reading: Reading, depth = 0): Item {
  const place = { path, source, ...parseExportName(basename(path).normalize(), parent) };
  try {
    return { ...place, ...contentOf(place, reading, depth) };
  } catch (error) {
    return { ...place, kind: "unreadable", problem: messageOf(error) };
  }
}

/** All within an item, without the folders. */
export function leavesOf(item: Item): readonly Item[] {
  return item.kind === "folder" ? item.items.flatMap(leavesOf) : [item];
}

/** A file's name without what editors, browsers and Canvas append: `add.ts.txt`, `add (1).ts`, `add-1.ts`. */
export function originalName(name: string): string {
  return name.replace(/(?: ?\(\d+\)|-\d+)*(\.\w+)(?:\.txt)?$/, "$1");
}

function contentOf(place: Place, reading: Reading, depth: number): Content {
  const { path, name } = place;
  if (reading.faults.has(path)) throw new Error(reading.faults.get(path));
  const stats = (depth === 0 ? statSync : lstatSync)(path, { throwIfNoEntry: false });
  if (stats === undefined && path.includes("\ufffd")) throw new Error("Its name is not UTF-8. Rename it.");
  if (stats === undefined) throw new Error("There is no such file or folder. Check its name.");
  if (stats.isSymbolicLink()) throw new Error(`It ${linkRefusal}`);
  if (depth > depthMax) throw new Error(`It is more than ${depthMax} folders deep. Move it up.`);
  if (stats.isDirectory()) return inFolder(place, reading, depth);
  if (!stats.isFile()) return { kind: "other" };
  if (/\.(?:rar|7z|tar|tgz|tar\.\w+)$/i.test(name)) throw new Error("Only zip archives can be read. Unpack it first.");
  if (/\.zip$/i.test(name)) {
    const folder = mkdtempSync(join(reading.scratch, "zip-"));
    unpack(path, folder, reading);
    return inFolder({ ...place, path: folder }, reading, depth);
  }
  const lab = labOfFile(place, reading.labs);
  if (lab !== undefined) return { kind: "code", lab };
  if (stats.size === 0 && /\.json$/i.test(name)) throw new Error("It is empty. Ask for the file again.");
  const text = depth === 0 || /\.(?:json|txt)$/i.test(name) ? skimTextFile(path, archiveLimits.bytes) : "";
  if (!text.includes(savedWorkMark) && !/^adrift-.*\.json$/.test(name)) return { kind: "other" };
  if (stats.size > savedWorkBytesMax)
    throw new Error(
      `It is larger than ${savedWorkBytesMax / 1_000_000} MB, the limit for saved work. Ask for a smaller file.`,
    );
  const work = parseSavedWork(readTextFile(path, savedWorkBytesMax));
  if (typeof work === "string") throw new Error(work);
  return { kind: "saved", work };
}

/** Where labs share a file's name, the lines that remain of a starting file decide. @throws if they do not. */
function labOfFile({ path, name }: Place, labs: readonly Lab[]): Lab | undefined {
  const file = originalName(name).toLowerCase();
  const named = labs.filter(
    (lab) => lab.continues === undefined && (lab.file === file || languageOf(file, lab) !== undefined),
  );
  if (named.length < 2) return named[0];
  // Releases wrap the same statements and comments differently.
  const unwrapped = (text: string) => text.replaceAll(/[\s,*]/g, "");
  const code = unwrapped(skimTextFile(path, savedWorkBytesMax));
  const linesOf = (lab: Lab) =>
    readProgram(lab, `start/${file}`)
      .split(/(?<=[;{/]|\},)$/m)
      .map(unwrapped);
  const begun = named.filter((lab) => linesOf(lab).some((line) => line.length > 36 && code.includes(line)));
  if (begun.length === 1) return begun[0];
  const names = named.map((lab) => lab.name).join(" or ");
  throw new Error(`It may belong to ${names}. Move it into a folder with one of these names.`);
}

/** The language other than TypeScript in which a lab has a starting file of this name. */
export function languageOf(file: string, lab: Lab): Language | undefined {
  if (lab.anyLanguage === undefined) return undefined;
  return (["python", "go"] as const).find((language) => fileIn(language, lab) === file);
}

function inFolder({ path, source, name }: Place, reading: Reading, depth: number): Content {
  const entries = readdirSync(path, { withFileTypes: true }).filter((entry) => !ignored.test(entry.name));
  const has = (file: string) => existsSync(join(path, file));
  const lab = reading.labs.find((each) => each.name === name);
  if (lab !== undefined && !has(name)) {
    // A copy of the course itself, with its model answers.
    if (has("lab.yaml") && !has(lab.file)) return { kind: "other" };
    for (const [file, fault] of reading.faults) if (file.startsWith(path + sep)) throw new Error(fault);
    const link = entries.find((entry) => entry.isSymbolicLink());
    if (link !== undefined) throw new Error(`${link.name} ${linkRefusal}`);
    // Reading a pipe would wait forever.
    if (entries.some((entry) => entry.isFIFO())) throw new Error("It contains a named pipe. Remove that.");
    return { kind: "lab", lab };
  }
  // The sources of a project, such as a checkout of Adrift, may have the names of labs' files.
  const isProject = has("package.json") && (has(labsFolderName) || has("bin/adrift.mjs"));
  const items = entries
    .filter((entry) => !isProject || entry.isFile() || entry.name === labsFolderName)
    .map((entry) => readItem(join(path, entry.name), `${source}/${entry.name}`, name, reading, depth + 1));
  return { kind: "folder", items };
}
