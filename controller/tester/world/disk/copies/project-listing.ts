/**
 * Decides which of the user's files each node gets as a copy, and which it reaches through a link.
 *
 * The listing begins at the root of the file system. A folder above the project has links to all its other entries, so that
 * `../shared-code` and a parent's `node_modules` are found as usual.
 */

import { type Dirent, existsSync, lstatSync, readdirSync, readlinkSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, join, parse, sep } from "node:path";
import { isWithin, orElse, realPath } from "../../../../base/file-system.ts";
import { foldersUpFrom } from "../../../programs/project-files.ts";

/** A name in a node's copy. `path` is the user's own file. */
export type Entry = Folder | CopiedFile | Link;

/** A folder that each node has for itself. Only those of the project have a `mode`, which some servers check. */
export type Folder = {
  readonly kind: "folder";
  readonly path: string;
  readonly mode?: number;
  readonly entries: Map<string, Entry>;
};

/** A file that each node has for itself. */
export type CopiedFile = { readonly kind: "file"; readonly path: string; readonly modifiedAt: Date };

/** `isInward` if `target` is an absolute path that must lead to the node's copy. */
export type Link = {
  readonly kind: "link";
  readonly path: string;
  readonly target: string;
  readonly isInward: boolean;
};

/** A project with the folders above it. */
export type Listing = {
  readonly root: Folder;
  /** The files and folders of the project that are linked only because they exceed `copyLimits`. */
  readonly excess: readonly string[];
};

/** What is copied of a project, the files nearest to its top first. */
export const copyLimits = { entries: 10_000, mib: 256 } as const;

/** Of a folder above the project that has more entries, only the newest are linked. */
const neighboursMax = 2_000;

/** Large, and not written by programs at work. */
const toolFolders = new Set(["node_modules", ".git", ".hg", ".svn", ".adrift-go"]);

/** Python's compiled modules. A node keeps its own for the whole test, and they do not count as its files. */
export const bytecodeFolder = "__pycache__";

/** @param folders The project's folders. They have no links in their paths, one root, and none lies in another. */
export function listProject(folders: readonly string[]): Listing {
  const lister = new Lister(folders);
  return { root: lister.list(), excess: lister.excess };
}

/** Whether a path is that of a stored run, the link to the latest one, or the file that keeps them out of Git. */
export function isStoredRun(path: string): boolean {
  return (
    basename(dirname(path)) === "runs" &&
    /^(?:\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-|latest$|\.gitignore$)/.test(basename(path))
  );
}

class Lister {
  readonly excess: string[] = [];
  readonly #folders: readonly string[];
  readonly #above: ReadonlySet<string>;
  readonly #home = realPath(homedir());
  /** The project's folders that are still to be read, the nearest first. */
  readonly #queue: { readonly folder: Folder; readonly found: readonly Dirent[] }[] = [];
  readonly #left: { entries: number; bytes: number } = { entries: copyLimits.entries, bytes: copyLimits.mib * 2 ** 20 };

  constructor(folders: readonly string[]) {
    this.#folders = folders;
    this.#above = new Set(folders.flatMap(foldersUpFrom));
  }

  list(): Folder {
    const [first] = this.#folders;
    if (first === undefined) return { kind: "folder", path: sep, entries: new Map() };
    const root = this.#towardsProject(parse(first).root);
    for (const { folder, found } of this.#queue) {
      for (const each of found) {
        const entry = orElse(() => this.#entryOf(join(folder.path, each.name), each), null);
        if (entry !== null) folder.entries.set(each.name, entry);
      }
    }
    return root;
  }

  #towardsProject(path: string): Folder {
    if (this.#folders.includes(path)) return this.#enqueue(path, contentOf(path));
    const entries = new Map<string, Entry>(neighboursIn(path).map((name) => [name, linkTo(join(path, name))]));
    for (const below of this.#above) {
      if (below !== path && dirname(below) === path) entries.set(basename(below), this.#towardsProject(below));
    }
    return { kind: "folder", path, entries };
  }

  #enqueue(path: string, found: readonly Dirent[]): Folder {
    const folder: Folder = { kind: "folder", path, mode: statSync(path).mode, entries: new Map() };
    this.#left.entries -= found.length;
    this.#queue.push({ folder, found });
    return folder;
  }

  /** `null` if the copy lacks it. */
  #entryOf(path: string, found: Dirent): Entry | null {
    if (found.isSymbolicLink()) return this.#usersLink(path);
    if (found.isDirectory()) return this.#folderAt(path);
    if (!found.isFile()) return linkTo(path);
    const { size, mtime } = statSync(path);
    if (size > this.#left.bytes) return this.#beyondLimits(path);
    this.#left.bytes -= size;
    return { kind: "file", path, modifiedAt: mtime };
  }

  #folderAt(path: string): Entry | null {
    const name = basename(path);
    if (name === "node_modules" && this.#hasWorkspaces(path)) return this.#packagesIn(path);
    const isOfUser = dirname(path) === this.#home && /^(?:\.|Library$|AppData$)/.test(name);
    if (toolFolders.has(name) || isOfUser || existsSync(join(path, "pyvenv.cfg"))) return linkTo(path);
    const found = contentOf(path);
    // A run must not depend on whether earlier ones were stored.
    if (name === "runs" && found.length === 0) return null;
    return found.length > this.#left.entries ? this.#beyondLimits(path) : this.#enqueue(path, found);
  }

  #beyondLimits(path: string): Link {
    this.excess.push(path);
    return linkTo(path);
  }

  #usersLink(path: string): Link {
    const written = readlinkSync(path);
    const isInward = isAbsolute(written) && this.#isOwn(realPath(written));
    return { kind: "link", path, target: isInward ? realPath(written) : written, isInward };
  }

  /** Whether one of the installed packages is a link to the project's own source, as in a monorepo. */
  #hasWorkspaces(packages: string): boolean {
    return contentOf(packages).some((each) => {
      const path = join(packages, each.name);
      if (each.isSymbolicLink()) return this.#isOwn(realPath(path));
      return each.name.startsWith("@") && this.#hasWorkspaces(path);
    });
  }

  /** Has a link for each package, so that those of the project's own source lead to the node's copy. */
  #packagesIn(path: string): Folder {
    const entries = contentOf(path).map((each): [string, Entry] => {
      const below = join(path, each.name);
      if (each.isSymbolicLink()) return [each.name, this.#usersLink(below)];
      return [each.name, each.name.startsWith("@") ? this.#packagesIn(below) : linkTo(below)];
    });
    return { kind: "folder", path, entries: new Map(entries) };
  }

  #isOwn(path: string): boolean {
    return this.#folders.some((folder) => isWithin(path, folder) && !path.includes("node_modules", folder.length));
  }
}

/** A link to the user's own file or folder, which all nodes then share. */
export function linkTo(path: string): Link {
  return { kind: "link", path, target: path, isInward: false };
}

function contentOf(folder: string): readonly Dirent[] {
  return orElse(() => readdirSync(folder, { withFileTypes: true }), [])
    .filter(({ name }) => name !== bytecodeFolder && !isStoredRun(join(folder, name)))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

function neighboursIn(folder: string): readonly string[] {
  const names = orElse(() => readdirSync(folder), []);
  if (names.length <= neighboursMax) return names;
  const ageOf = (name: string): number => orElse(() => -lstatSync(join(folder, name)).mtimeMs, 0);
  const newest = names.map((name) => ({ name, age: ageOf(name) })).sort((one, other) => one.age - other.age);
  const forNode = names.filter((name) => name === "node_modules" || name === "package.json");
  return [...forNode, ...newest.slice(0, neighboursMax).map(({ name }) => name)];
}
