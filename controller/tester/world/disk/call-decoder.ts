/** Turns a program's system calls into operations, by looking at what they have done to the real files. */

import { existsSync, lstatSync, readFileSync, readlinkSync, statSync } from "node:fs";
import type { FileCall, FlushScope } from "../../../../device/program/protocol/files.ts";
import { readBytes } from "../../../base/file-system.ts";
import type { FileTree, Inode } from "./file-tree.ts";
import { type Operation, type Path, projectName } from "./operation.ts";
import type { RealFiles } from "./real-files.ts";

/** Thrown if the real files have changed without a report, as by a native add-on or another process. */
export class UnreportedChange extends Error {
  readonly path: Path;

  constructor(path: Path) {
    super(`${path.join("/")} has changed without a report.`);
    this.path = path;
  }
}

/** `path` is where the inode was last found. */
type OpenFile = { readonly inode: Inode; path: Path; readonly flushes: FlushScope | null };

type Call<Name> = FileCall & { readonly call: Name };

/** The decoder of one process. Each operation must be applied to the tree before the next one is taken. */
export class CallDecoder {
  readonly #files: RealFiles;
  readonly #tree: FileTree;
  /** By descriptor. A closed one stays until its number is used again. */
  readonly #openFiles = new Map<number, OpenFile>();

  constructor(files: RealFiles, tree: FileTree) {
    this.#files = files;
    this.#tree = tree;
  }

  /** @throws {UnreportedChange} */
  *operationsOf(call: FileCall): Generator<Operation> {
    switch (call.call) {
      case "open":
        return yield* this.#open(call);
      case "write":
      case "truncate":
      case "flush":
        return yield* this.#use(call);
      case "rename":
      case "link":
        if (call.source === null) throw new UnreportedChange(call.path);
        return yield { kind: call.call, source: call.source, path: call.path };
      case "mkdir":
        return yield* this.#makeDirectories(call.path);
      case "remove":
        return yield* this.#remove(call.path);
      case "copy":
        return yield* this.#copy(call.path);
      case "sync":
        return yield* this.#flushAll();
      case "child":
        if (this.#tree.isDirty) throw new UnreportedChange(this.#tree.lastChanged);
        return;
      case "commit":
        return yield { kind: "commit", path: [call.file], statement: call.statement };
      default:
        return call satisfies never;
    }
  }

  *#open({ path, descriptor, creates, truncates, flushes }: Call<"open">): Generator<Operation> {
    if (this.#tree.find(path) === undefined && creates) yield { kind: "create", path };
    const inode = this.#tree.find(path);
    if (inode?.kind === "file" && truncates && inode.bytes.length > 0) yield { kind: "truncate", path, length: 0 };
    if (inode === undefined || (inode.kind === "file" && inode.bytes.length !== this.#sizeOf(path))) {
      throw new UnreportedChange(path);
    }
    if (descriptor !== null) this.#openFiles.set(descriptor, { inode, path, flushes });
  }

  *#use(call: Call<"write" | "truncate" | "flush">): Generator<Operation> {
    const open = this.#openFiles.get(call.descriptor);
    const path = open && this.#pathOf(open);
    // A file without a name is gone when its process ends.
    if (open === undefined || path === undefined) return;
    const { inode, flushes } = open;
    // ext4 commits its journal at any flush of a directory.
    const flush = (scope: FlushScope): Operation => ({
      kind: "flush",
      path,
      isDataOnly: scope === "data" && inode.kind === "file",
    });
    if (call.call === "flush") yield flush(call.scope);
    else if (call.call === "truncate") yield { kind: "truncate", path, length: call.length };
    else if (inode.kind === "file") {
      yield* this.#written(path, inode.bytes, call);
      if (flushes !== null) yield flush(flushes);
    }
  }

  *#written(path: Path, before: Uint8Array, { position: given, length }: Call<"write">): Generator<Operation> {
    const file = this.#files.locate(path);
    // An append ignores the given position.
    const position = this.#sizeOf(path) === before.length + length ? before.length : given;
    if (position !== null) {
      yield { kind: "write", path, position, bytes: readBytes(file, position, length) };
      return;
    }
    // Only the system knows the descriptor's position, so this looks for the bytes that have changed.
    const after = readFileSync(file);
    const isChanged = (byte: number, at: number): boolean => byte !== before[at];
    const [first, last] = [after.findIndex(isChanged), after.findLastIndex(isChanged)];
    if (first !== -1) yield { kind: "write", path, position: first, bytes: after.subarray(first, last + 1) };
  }

  *#flushAll(): Generator<Operation> {
    const entries = [...this.#tree.entries()].reverse();
    const written = entries.filter(([, inode]) => inode.kind === "file" && !inode.isOriginal);
    const changed = entries.filter(([, inode]) => inode.kind === "directory" && this.#tree.hasUnstoredNames(inode));
    for (const [path] of [...written, ...changed]) yield { kind: "flush", path };
  }

  *#makeDirectories(path: Path): Generator<Operation> {
    for (let depth = 1; depth <= path.length; depth += 1) {
      const above = path.slice(0, depth);
      if (this.#tree.find(above) === undefined) yield { kind: "mkdir", path: above };
    }
  }

  *#remove(top: Path): Generator<Operation> {
    for (const [path] of [...this.#tree.entries(top)].reverse()) {
      const isGone = lstatSync(this.#files.locate(path), { throwIfNoEntry: false }) === undefined;
      if (isGone && path.length > 0) yield { kind: "remove", path };
    }
  }

  /** A copy overwrites an existing file in place, as a program's own `open` and `write` would. */
  *#copy(top: Path): Generator<Operation> {
    yield* this.#makeDirectories(top.slice(0, -1));
    for (const [path, stats] of this.#files.entries(top)) {
      if (top.length === 0 && path[0] === projectName) continue;
      const [file, inode] = [this.#files.locate(path), this.#tree.find(path)];
      if (stats.isDirectory()) yield* this.#makeDirectories(path);
      else if (stats.isSymbolicLink()) yield { kind: "symlink", path, target: readlinkSync(file) };
      else {
        const bytes = readFileSync(file);
        // The copy of a directory may have left this file alone.
        if (inode?.kind === "file" && path !== top && bytes.equals(inode.bytes)) continue;
        yield inode?.kind === "file" ? { kind: "truncate", path, length: 0 } : { kind: "create", path };
        if (bytes.length > 0) yield { kind: "write", path, position: 0, bytes };
      }
    }
  }

  #pathOf(open: OpenFile): Path | undefined {
    if (this.#tree.find(open.path) === open.inode) return open.path;
    const [path] = [...this.#tree.entries()].find(([, inode]) => inode === open.inode) ?? [];
    open.path = path ?? open.path;
    return path;
  }

  #sizeOf(path: Path): number {
    const file = this.#files.locate(path);
    if (!existsSync(file)) throw new UnreportedChange(path);
    return statSync(file).size;
  }
}
