/** The parts of a project that go to boards, and whether they fit. */

import { lstatSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { foldersUpFrom, portablePath } from "../programs/project-files.ts";
import type { ShippedFile } from "./protocol.ts";

/** The size of a program that boards accept. */
export const mibMax = 64;

/** Files and links, by their paths on this machine. `isComplete` is false if a search gave up. */
export type Selection = { readonly paths: readonly string[]; readonly isComplete: boolean };

/** A part of a project. Its `name` and `advice` are for the message that it does not fit. */
export type Part = Selection & { readonly name: string; readonly advice: string; readonly isNeeded: boolean };

/** Why a part does not fit beside the paths that a program already has, as a sentence; `null` if it does. */
export function whyTooLarge(part: Part, paths: readonly string[], program: string, entriesMax: number): string | null {
  const all = [...new Set([...paths, ...part.paths])];
  const [entries, bytes] = [new Set(all.flatMap(foldersUpFrom)).size, bytesOf(all.filter((path) => !isLink(path)))];
  if (part.isComplete && entries <= entriesMax && bytes <= mibMax << 20) return null;
  return (
    `With ${part.name}, ${program} has ${part.isComplete ? "" : "more than "}${entries} files and folders with ${bytes >> 20} MiB, ` +
    `but boards accept ${entriesMax} with ${mibMax} MiB.`
  );
}

/** The size of all these files. */
export function bytesOf(files: readonly string[]): number {
  return files.reduce((sum, file) => sum + statSync(file).size, 0);
}

/** A file or a link of this machine, for this path on the boards. */
export function shippedFile(source: string, path: string): ShippedFile {
  if (isLink(source))
    return { path, isExecutable: false, base64: "", link: portablePath(dirname(source), realpathSync(source)) };
  return { path, isExecutable: (statSync(source).mode & 0o100) !== 0, base64: readFileSync(source, "base64") };
}

/** Whether a path stays a link on the boards: one to a folder, or to a package's command, which imports from its real place. */
export function isLink(path: string): boolean {
  return lstatSync(path).isSymbolicLink() && (statSync(path).isDirectory() || basename(dirname(path)) === ".bin");
}
