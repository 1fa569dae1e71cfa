/** One node's private copy of the user's project. It lasts for many runs, and only what a run has changed is made anew. */

import {
  constants,
  copyFileSync,
  cpSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  type Stats,
  statSync,
  symlinkSync,
  utimesSync,
} from "node:fs";
import { basename, join, relative, sep } from "node:path";
import { errorCode } from "../../../../../device/errors.ts";
import { orElse, realPath, removePath } from "../../../../base/file-system.ts";
import { bytecodeFolder, type Entry, type Folder, type Link } from "./project-listing.ts";
import type { ProjectSnapshot } from "./project-snapshot.ts";

/** A path in the copy that differs from the snapshot, with all below it. `entry` is what the snapshot has there. */
export type Change = { readonly path: string; readonly entry: Entry | undefined };

/** Where links to files are not allowed, as on Windows, a file up to this size is copied instead, and a larger one left out. */
const unlinkedBytesMax = 1 << 20;
/** The errors of a file system without any links, such as FAT. There, only the project's folders and packages are copied. */
const lacksLinks = new Set(["ENOTSUP", "ENOSYS", "EPERM"]);

/** The copy has the same absolute paths as the user's files, below a folder of its own. */
export class ProjectCopy {
  readonly snapshot: ProjectSnapshot;
  /** The copy of the file system's root. */
  readonly root: string;
  /** The copy of `snapshot.top`. */
  readonly top: string;
  /** By path, what `lstat` returned for each file and link when it was made. */
  readonly #made = new Map<string, Stats>();

  /** Makes the copy in a folder that does not exist yet. */
  constructor(snapshot: ProjectSnapshot, folder: string) {
    this.snapshot = snapshot;
    this.root = folder;
    this.top = this.pathOf(snapshot.top);
    this.#make(folder, snapshot.root);
  }

  /** The copy of one of the user's absolute paths. */
  pathOf(original: string): string {
    return join(this.root, relative(this.snapshot.root.path, original));
  }

  /** Where a link of the copy leads. */
  targetOf({ target, isInward }: Link): string {
    return isInward ? this.pathOf(target) : target;
  }

  /** What the snapshot has at `top`. */
  get topEntry(): Entry | undefined {
    const names = relative(this.root, this.top).split(sep).filter(Boolean);
    const step = (entry: Entry | undefined, name: string) =>
      entry?.kind === "folder" ? entry.entries.get(name) : undefined;
    return names.reduce(step, this.snapshot.root);
  }

  /** Whether the file or link at a path is untouched. A copied file has an old `mtime`, so even a coarse clock shows a write. */
  isUntouched(path: string, { ino, size, mtimeMs, ctimeMs }: Stats): boolean {
    const made = this.#made.get(path);
    return made?.ino === ino && made.size === size && made.mtimeMs === mtimeMs && made.ctimeMs === ctimeMs;
  }

  /** Whether the copy has got the file or link that the snapshot has at a path. */
  has(path: string): boolean {
    return this.#made.has(path);
  }

  findChanges(): readonly Change[] {
    return [...this.#changesIn(this.root, this.snapshot.root)];
  }

  undo(changes: readonly Change[]): void {
    for (const { path, entry } of changes) {
      removePath(path);
      if (entry !== undefined) this.#make(path, entry);
    }
  }

  *#changesIn(folder: string, { entries }: Folder): Generator<Change> {
    for (const name of new Set([...entries.keys(), ...orElse(() => readdirSync(folder), [])])) {
      const [path, entry] = [folder + sep + name, entries.get(name)];
      const stats = orElse(() => lstatSync(path), null);
      if (entry?.kind === "folder" && stats?.isDirectory() === true) yield* this.#changesIn(path, entry);
      else if (stats === null ? entry?.kind === "folder" || this.has(path) : !this.isUntouched(path, stats)) {
        if (name !== bytecodeFolder) yield { path, entry };
      }
    }
  }

  #make(path: string, entry: Entry): void {
    if (entry.kind === "folder") {
      // Its owner must be able to fill and to remove it.
      mkdirSync(path, (entry.mode ?? 0o777) | 0o700);
      for (const [name, below] of entry.entries) this.#make(path + sep + name, below);
      return;
    }
    if (entry.kind === "file") {
      copyFileSync(this.snapshot.contentOf(entry), path, constants.COPYFILE_FICLONE);
      // Build tools compare these times.
      utimesSync(path, entry.modifiedAt, entry.modifiedAt);
    } else this.#link(path, entry);
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats !== undefined) this.#made.set(path, stats);
  }

  #link(path: string, link: Link): void {
    const { path: original } = link;
    const stats = orElse(() => statSync(original), null);
    try {
      // Windows lets every user make a junction, but only to a folder.
      symlinkSync(this.targetOf(link), path, stats?.isDirectory() === true ? "junction" : "file");
    } catch (error) {
      const isOfProject = path.startsWith(this.top + sep);
      if (stats?.isDirectory() === true) {
        if (!lacksLinks.has(errorCode(error))) throw error;
        if (isOfProject || basename(path) === "node_modules")
          cpSync(realPath(original), path, { recursive: true, filter: isFileOrFolder });
      } else if (stats?.isFile() === true && (isOfProject || stats.size <= unlinkedBytesMax))
        orElse(() => copyFileSync(original, path), undefined);
    }
  }
}

function isFileOrFolder(path: string): boolean {
  const stats = lstatSync(path);
  return stats.isFile() || stats.isDirectory();
}
