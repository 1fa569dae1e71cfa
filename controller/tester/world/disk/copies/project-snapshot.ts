/** The user's project as it was when the test began. Every node of every run starts from it, even if the user edits a file meanwhile. */

import { constants, copyFileSync, lstatSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join, parse, resolve } from "node:path";
import { errorCode } from "../../../../../device/errors.ts";
import { isWithin, orElse, realPath } from "../../../../base/file-system.ts";
import type { ProgramCommand } from "../../../programs/command.ts";
import { foldersUpFrom, outermost } from "../../../programs/project-files.ts";
import { type CopiedFile, type Folder, isStoredRun, linkTo, listProject } from "./project-listing.ts";

/** The folders that make up a project. The first is, or contains, the working directory. A confined program has none. */
export type ProjectFolders = readonly string[];

/** How many files beyond the limits of a copy are checked for changes after a run. */
const checkedMax = 100_000;

/** The working directory, and the folders of the program's source elsewhere. */
export function projectFoldersOf(command: ProgramCommand): ProjectFolders {
  if (command.isConfined === true) return [];
  const working = realPath(command.folder);
  const others = (command.sourceFolders ?? foldersOfScripts(command))
    .filter((each) => parse(each).root === parse(working).root && !each.includes("node_modules"))
    .filter((each) => ![homedir(), tmpdir()].some((general) => isWithin(realPath(general), each)));
  return outermost([working, ...others]);
}

function foldersOfScripts({ folder, args, isAdapter }: ProgramCommand): readonly string[] {
  // The adapter is Adrift's own script.
  return (isAdapter === true ? args.slice(1) : args)
    .filter((word) => /\.(?:[cm]?[jt]sx?|py|rb|sh)$/.test(word))
    .map((word) => resolve(folder, word))
    .filter((path) => orElse(() => statSync(path).isFile(), false))
    .map((path) => dirname(realPath(path)));
}

/** One test's snapshot. */
export class ProjectSnapshot {
  readonly root: Folder;
  /** The nearest folder that contains the whole project. */
  readonly top: string;
  /** The folders in which an absolute path means a node's copy. One that contains the temporary files is not among them. */
  readonly mapped: readonly string[];
  readonly #excess: readonly string[];
  readonly #store: string;
  readonly #contents = new Map<CopiedFile, string>();

  /** @param store A new folder for the files' contents. */
  constructor(folders: ProjectFolders, store: string) {
    ({ root: this.root, excess: this.#excess } = listProject(folders));
    const [first = this.root.path] = folders;
    this.top = foldersUpFrom(first).find((above) => folders.every((each) => isWithin(each, above))) ?? first;
    this.mapped = folders.filter((folder) => !isWithin(store, folder));
    this.#store = store;
    mkdirSync(store);
    this.#save(this.root);
  }

  /** The path of a file's saved content. */
  contentOf(file: CopiedFile): string {
    return this.#contents.get(file) ?? file.path;
  }

  /** A file beyond the limits of a copy that has changed since a time, or a folder with too many files to find that out. */
  findChangedExcess(sinceMs: number): string | null {
    let checked = 0;
    for (const top of this.#excess) {
      const paths = [top];
      for (const path of paths) {
        const stats = orElse(() => lstatSync(path), null);
        if (stats === null || isStoredRun(path)) continue;
        checked += 1;
        if (checked > checkedMax) return top;
        if (stats.ctimeMs >= sinceMs) return path;
        if (stats.isDirectory()) for (const name of orElse(() => readdirSync(path), [])) paths.push(join(path, name));
      }
    }
    return null;
  }

  #save({ entries }: Folder): void {
    for (const [name, entry] of entries) {
      if (entry.kind === "folder") this.#save(entry);
      if (entry.kind !== "file") continue;
      const content = join(this.#store, String(this.#contents.size));
      try {
        copyFileSync(entry.path, content, constants.COPYFILE_FICLONE);
        this.#contents.set(entry, content);
      } catch (error) {
        if (errorCode(error) === "ENOSPC") throw error;
        // The file is gone or unreadable, and a node gets the same error through a link.
        entries.set(name, linkTo(entry.path));
      }
    }
  }
}
