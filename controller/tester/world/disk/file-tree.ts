/**
 * A model of a node's files that knows what a power cut may take away.
 *
 * Names and contents are stored independently, as in the ALICE paper (Pillai et al., OSDI 2014). So after "write a.tmp, rename
 * a.tmp to a" without a flush, `a` may be the old file, the new one, or the new one without its bytes. These rules limit the damage:
 *
 * - Flushing a directory stores the changes to its names.
 * - Flushing a file stores its content. As on ext4, it also stores the names by which that file has been reached so far.
 * - `fdatasync` does so only if ext4 must commit its journal for it: if the file is new, or has a new size or block. Otherwise it
 *   stores only those names that an earlier commit has covered.
 * - A rename is atomic, and the changes to one name are stored in order.
 * - A directory is renamed or removed only after all earlier changes to names.
 */

import type { Random } from "../../../../device/random.ts";
import { drawTear } from "../../../../sim/kernel/tears.ts";
import { CachedFile } from "./cached-file.ts";
import type { Fate, Operation, Path } from "./operation.ts";

/** What a name leads to. Several names may lead to one file. */
export type Inode = CachedFile | Directory | { readonly kind: "symlink"; readonly target: string };

/** `names` is what a program sees, and `stored` what is on the disk. */
export type Directory = {
  readonly kind: "directory";
  readonly id: number;
  names: Map<string, Inode>;
  readonly stored: Map<string, Inode>;
};

/** Gives a name to an inode or, with `null`, removes the name. */
type Naming = { readonly directory: Directory; readonly name: string; readonly inode: Inode | null };

/** Its namings are stored together, or not at all. */
type NameChange = { readonly operation: Operation; readonly namings: readonly Naming[]; readonly followsAll: boolean };

/** Beyond this, the system stores everything by itself, as Linux does when too many pages are dirty. */
const unflushedBytesMax = 64 << 20;

/** The files of one node, over all its starts. A crash of the process changes nothing here. */
export class FileTree {
  #directories = 0;
  readonly root = this.#newDirectory();
  /** The changes that no flush has covered, in order. */
  #nameChanges: NameChange[] = [];
  /** Those of them that follow the last flush at which ext4 commits its journal. */
  readonly #uncommitted = new Set<NameChange>();
  /** The files with unflushed content, also those that have no name any more, and the bytes written to each. */
  readonly #dirtyFiles = new Map<CachedFile, number>();
  #dirtyBytes = 0;
  /** The path of the last operation that was not a flush. */
  lastChanged: Path = [];

  /** Whether a power cut could change anything. */
  get isDirty(): boolean {
    return this.#nameChanges.length > 0 || this.#dirtyFiles.size > 0;
  }

  find(path: Path): Inode | undefined {
    let inode: Inode | undefined = this.root;
    for (const name of path) inode = inode?.kind === "directory" ? inode.names.get(name) : undefined;
    return inode;
  }

  /** Everything that has a name, each directory before its content. */
  *entries(path: Path = []): Generator<readonly [Path, Inode]> {
    const inode = this.find(path);
    if (inode === undefined) return;
    yield [path, inode];
    if (inode.kind === "directory") for (const name of inode.names.keys()) yield* this.entries([...path, name]);
  }

  /** Adds what was on the disk before the node's first start. Without `inode`, that is a directory. */
  seed(parent: Directory, name: string, inode: Inode = this.#newDirectory()): Inode {
    parent.names.set(name, inode);
    parent.stored.set(name, inode);
    return inode;
  }

  /** Whether a flush of a directory would store anything. */
  hasUnstoredNames(directory: Directory): boolean {
    return this.#nameChanges.some(({ namings }) => namings.some((naming) => naming.directory === directory));
  }

  /** Applies an operation. Returns `false`, and changes nothing, if this tree lacks what it refers to. */
  apply(operation: Operation): boolean {
    const inode = this.find(operation.path);
    if (operation.kind !== "flush") this.lastChanged = operation.path;
    switch (operation.kind) {
      case "create":
        return this.#name(operation, new CachedFile());
      case "mkdir":
        return this.#name(operation, this.#newDirectory());
      case "symlink":
        return this.#name(operation, { kind: "symlink", target: operation.target });
      case "remove":
        return inode !== undefined && this.#name(operation, null);
      case "rename":
      case "link": {
        const source = this.find(operation.source);
        // A rename between two names of one file has no effect.
        return source !== undefined && (source === inode || this.#name(operation, source));
      }
      case "write":
      case "truncate":
        if (inode?.kind !== "file") return false;
        inode.change(operation);
        this.#noteDirty(inode, operation.kind === "write" ? operation.bytes.length : 0);
        return true;
      case "flush":
        if (inode !== undefined) this.#flush(operation.path, inode, operation.isDataOnly === true);
        return inode !== undefined;
      case "commit":
        return true;
      default:
        return operation satisfies never;
    }
  }

  /** Keeps a random part of what was not flushed, and returns the fate of each such operation. */
  cutPower(random: Random): ReadonlyMap<Operation, Fate> {
    const fates = new Map<Operation, Fate>(this.#nameChanges.map(({ operation }) => [operation, "kept"]));
    const tear = drawTear(random);
    const { length } = this.#nameChanges;
    const keptCount = { lost: 0, anywhere: random.between(0, Math.max(1, length)), whole: length };
    this.#storeNames((_change, at) => (tear === "holes" ? random.chance(1, 2) : at < keptCount[tear]));
    for (const { operation } of this.#nameChanges.splice(0)) fates.set(operation, "lost");
    for (const file of this.#dirtyFiles.keys())
      for (const [change, fate] of file.cutPower(random)) fates.set(change, fate);
    this.#uncommitted.clear();
    this.#dirtyFiles.clear();
    this.#dirtyBytes = 0;
    forgetCachedNames(this.root);
    return fates;
  }

  #name(operation: Operation, inode: Inode | null): boolean {
    const namingAt = (path: Path, to: Inode | null): Naming | null => {
      const [directory, name] = [this.find(path.slice(0, -1)), path.at(-1)];
      return directory?.kind === "directory" && name !== undefined ? { directory, name, inode: to } : null;
    };
    const source = operation.kind === "rename" ? [namingAt(operation.source, null)] : [];
    const namings = [...source, namingAt(operation.path, inode)];
    if (!namings.every((naming) => naming !== null)) return false;
    const followsAll = namings.some(({ directory, name }) => directory.names.get(name)?.kind === "directory");
    for (const naming of namings) assign(naming.directory.names, naming);
    const change = { operation, namings, followsAll };
    this.#nameChanges.push(change);
    this.#uncommitted.add(change);
    return true;
  }

  #flush(path: Path, inode: Inode, isDataOnly: boolean): void {
    if (!isDataOnly || this.#needsCommit(inode)) this.#uncommitted.clear();
    if (inode.kind === "file") this.#flushContent(inode);
    const way = new Set(path.map((_name, at) => this.find(path.slice(0, at + 1))));
    const isCovered = (naming: Naming): boolean => naming.directory === inode || way.has(naming.inode ?? undefined);
    this.#storeNames((change) => !this.#uncommitted.has(change) && change.namings.some(isCovered));
  }

  /** Whether `fdatasync` commits the journal. In ext4, these changes advance the inode's `i_datasync_tid`, and a rename does not. */
  #needsCommit(inode: Inode): boolean {
    const creates = ({ operation, namings }: NameChange) => operation.kind === "create" && namings[0]?.inode === inode;
    return inode.kind !== "file" || !inode.isOnlyOverwritten || [...this.#uncommitted].some(creates);
  }

  #flushContent(file: CachedFile): void {
    file.flush();
    this.#dirtyBytes -= this.#dirtyFiles.get(file) ?? 0;
    this.#dirtyFiles.delete(file);
  }

  #noteDirty(file: CachedFile, bytes: number): void {
    this.#dirtyFiles.set(file, (this.#dirtyFiles.get(file) ?? 0) + bytes);
    this.#dirtyBytes += bytes;
    if (this.#dirtyBytes <= unflushedBytesMax) return;
    for (const each of this.#dirtyFiles.keys()) this.#flushContent(each);
    this.#uncommitted.clear();
    this.#storeNames(() => true);
  }

  /** Stores the chosen changes, and the earlier ones that they must follow. */
  #storeNames(isChosen: (change: NameChange, at: number) => boolean): void {
    const keysOf = ({ namings }: NameChange) => namings.map(({ directory, name }) => `${directory.id}/${name}`);
    const laterKeys = new Set<string>();
    const stored = new Set<NameChange>();
    let needsAll = false;
    for (const [at, change] of [...this.#nameChanges.entries()].reverse()) {
      const keys = keysOf(change);
      if (!(needsAll || isChosen(change, at) || keys.some((key) => laterKeys.has(key)))) continue;
      stored.add(change);
      for (const key of keys) laterKeys.add(key);
      needsAll ||= change.followsAll;
    }
    for (const { namings } of [...stored].reverse())
      for (const naming of namings) assign(naming.directory.stored, naming);
    this.#nameChanges = this.#nameChanges.filter((change) => !stored.has(change));
  }

  #newDirectory(): Directory {
    this.#directories += 1;
    return { kind: "directory", id: this.#directories, names: new Map(), stored: new Map() };
  }
}

function assign(names: Map<string, Inode>, { name, inode }: Naming): void {
  if (inode === null) names.delete(name);
  else names.set(name, inode);
}

function forgetCachedNames(directory: Directory): void {
  directory.names = new Map(directory.stored);
  for (const inode of directory.names.values()) if (inode.kind === "directory") forgetCachedNames(inode);
}
