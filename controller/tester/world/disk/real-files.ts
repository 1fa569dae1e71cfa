/** Compares a model of a data directory with the real one, and makes the real one equal to the model. */

import {
  chmodSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  type Stats,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { namesIn, orElse, removePath } from "../../../base/file-system.ts";
import type { FileTree, Inode } from "./file-tree.ts";
import type { Path } from "./operation.ts";

/** The real files below `top`, in a fixed order: each directory before its content. Sockets and pipes hold no data, and are left out. */
export function* realEntries(root: string, top: Path = []): Generator<readonly [Path, Stats]> {
  const stats = orElse(() => lstatSync(join(root, ...top)), null);
  if (stats === null || !(stats.isFile() || stats.isDirectory() || stats.isSymbolicLink())) return;
  yield [top, stats];
  if (!stats.isDirectory()) return;
  for (const name of orElse(() => namesIn(join(root, ...top)), [])) yield* realEntries(root, [...top, name]);
}

/** A path at which the real files differ from the model; `null` if there is none. Ignores all that is above or below `except`. */
export function findDifference(root: string, tree: FileTree, except: Path | null): Path | null {
  const isCompared = ([path]: readonly [Path, unknown]): boolean =>
    except === null || path.slice(0, except.length).some((name, at) => name !== except[at]);
  const real = [...realEntries(root)].filter(isCompared);
  const differing = real.find(([path, stats]) => !isEqual(join(root, ...path), stats, tree.find(path)));
  if (differing !== undefined) return differing[0];
  const names = new Set(real.map(([path]) => path.join("/")));
  return [...tree.entries()].filter(isCompared).find(([path]) => !names.has(path.join("/")))?.[0] ?? null;
}

function isEqual(file: string, stats: Stats, inode: Inode | undefined): boolean {
  if (inode?.kind === "directory") return stats.isDirectory();
  if (inode?.kind === "symlink") return stats.isSymbolicLink() && readlinkSync(file) === inode.target;
  if (inode === undefined || !stats.isFile() || stats.size !== inode.bytes.length) return false;
  return orElse(() => readFileSync(file).equals(inode.bytes), false);
}

/** Replaces the real files by those of the model. A name keeps its permissions, which the model lacks. */
export function writeTree(root: string, tree: FileTree): void {
  const modes = new Map(Array.from(realEntries(root), ([path, { mode }]) => [join(root, ...path), mode]));
  mkdirSync(root, { recursive: true });
  for (const name of readdirSync(root)) removePath(join(root, name));
  const written = new Map<Inode, string>();
  for (const [path, inode] of tree.entries()) {
    const file = join(root, ...path);
    const [twin, mode] = [written.get(inode), modes.get(file)];
    if (inode.kind === "directory") mkdirSync(file, { recursive: true });
    else if (inode.kind === "symlink") symlinkSync(inode.target, file);
    else if (twin !== undefined) linkSync(twin, file);
    else writeFileSync(file, inode.bytes);
    if (inode.kind === "file" && mode !== undefined) chmodSync(file, mode);
    written.set(inode, file);
  }
}
