/** Compares a model of a node's files with the real ones, and makes the real ones equal to the model. */

import {
  chmodSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  type Stats,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join, sep } from "node:path";
import { namesIn, orElse, removePath } from "../../../base/file-system.ts";
import { CachedFile } from "./cached-file.ts";
import type { ProjectCopy } from "./copies/project-copy.ts";
import { bytecodeFolder, type Entry } from "./copies/project-listing.ts";
import { type Directory, FileTree, type Inode } from "./file-tree.ts";
import { type Path, projectName } from "./operation.ts";

/** A node's data directory, and its copy of the project. */
export class RealFiles {
  readonly #data: string;
  readonly #project: ProjectCopy | null;
  /** Where the copy had each of the project's files and links at first. */
  readonly #origins = new WeakMap<Inode, string>();

  constructor(data: string, project: ProjectCopy | null) {
    this.#data = data;
    this.#project = project;
  }

  /** The model of these files before the node's first start. */
  createTree(): FileTree {
    const [tree, project] = [new FileTree(), this.#project];
    const top = project?.topEntry;
    if (project === null || top === undefined) return tree;
    const seed = (parent: Directory, name: string, file: string, entry: Entry): void => {
      if (entry.kind !== "folder" && !project.has(file)) return;
      const inode = tree.seed(parent, name, inodeOf(entry, project));
      this.#origins.set(inode, file);
      if (entry.kind === "folder" && inode.kind === "directory")
        for (const [below, each] of entry.entries) seed(inode, below, file + sep + below, each);
    };
    seed(tree.root, projectName, project.top, top);
    return tree;
  }

  locate(path: Path): string {
    const isInProject = path[0] === projectName && this.#project !== null;
    return join(isInProject ? this.#project.top : this.#data, ...path);
  }

  /** The files below `top`, in a fixed order: each directory before its content. Sockets and pipes hold no data, and are left out. */
  *entries(top: Path = []): Generator<readonly [Path, Stats]> {
    const file = this.locate(top);
    const stats = orElse(() => lstatSync(file), null);
    if (stats === null || !(stats.isFile() || stats.isDirectory() || stats.isSymbolicLink())) return;
    yield [top, stats];
    if (!stats.isDirectory()) return;
    const names = orElse(() => namesIn(file), []).filter((name) => name !== bytecodeFolder);
    const all = top.length === 0 && this.#project !== null ? [...names, projectName] : names;
    for (const name of all) yield* this.entries([...top, name]);
  }

  /** A path at which the files differ from the model; `null` if there is none. Ignores all that is above or below `except`. */
  findDifference(tree: FileTree, except: Path | null): Path | null {
    const isCompared = ([path]: readonly [Path, unknown]): boolean =>
      except === null || path.slice(0, except.length).some((name, at) => name !== except[at]);
    const real = [...this.entries()].filter(isCompared);
    const differing = real.find(([path, stats]) => !this.#isEqual(this.locate(path), stats, tree.find(path)));
    if (differing !== undefined) return differing[0];
    const names = new Set(real.map(([path]) => path.join("/")));
    return [...tree.entries()].filter(isCompared).find(([path]) => !names.has(path.join("/")))?.[0] ?? null;
  }

  /** Replaces the files by those of the model. A name keeps its permissions, which the model lacks. */
  write(tree: FileTree): void {
    const modes = new Map<string, number>();
    const written = new Map<Inode, string>();
    for (const [path, stats] of [...this.entries()]) {
      const [file, inode] = [this.locate(path), tree.find(path)];
      modes.set(file, stats.mode);
      const stays = inode?.kind === "directory" ? stats.isDirectory() : this.#isUntouched(file, stats, inode);
      if (inode !== undefined && stays) written.set(inode, file);
      else removePath(file);
    }
    for (const [path, inode] of tree.entries()) {
      const file = this.locate(path);
      const [twin, mode] = [written.get(inode), modes.get(file)];
      if (twin === file) continue;
      if (inode.kind === "directory") mkdirSync(file, { recursive: true });
      else if (inode.kind === "symlink") symlinkSync(inode.target, file);
      else if (twin !== undefined) linkSync(twin, file);
      else writeFileSync(file, inode.bytes);
      if (inode.kind === "file" && mode !== undefined) chmodSync(file, mode);
      written.set(inode, file);
    }
  }

  #isEqual(file: string, stats: Stats, inode: Inode | undefined): boolean {
    if (inode?.kind === "directory") return stats.isDirectory();
    if (this.#isUntouched(file, stats, inode)) return true;
    if (inode?.kind === "symlink") return stats.isSymbolicLink() && readlinkSync(file) === inode.target;
    if (inode === undefined || !stats.isFile() || stats.size !== inode.bytes.length) return false;
    return orElse(() => readFileSync(file).equals(inode.bytes), false);
  }

  /** Whether both the model and the copy still have the project's own file or link. Then its content need not be read. */
  #isUntouched(file: string, stats: Stats, inode: Inode | undefined): boolean {
    if (inode === undefined || this.#origins.get(inode) !== file) return false;
    return (inode.kind !== "file" || inode.isOriginal) && this.#project?.isUntouched(file, stats) === true;
  }
}

/** `undefined` for a folder. */
function inodeOf(entry: Entry, project: ProjectCopy): Inode | undefined {
  if (entry.kind === "file") return new CachedFile(() => readFileSync(project.snapshot.contentOf(entry)));
  return entry.kind === "link" ? { kind: "symlink", target: project.targetOf(entry) } : undefined;
}
