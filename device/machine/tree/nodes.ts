/** The nodes by path, with indexes derived from them. */

import { CopyOnWriteMap } from "../copy-on-write-map.ts";
import { dataLengthOf, type TreeNode } from "./node.ts";
import { nameOf, parentOf } from "./paths.ts";
import { nodeBytesOf } from "./sizes.ts";

const noNames: ReadonlySet<string> = new Set();

/** All nodes of a tree. */
export class Nodes {
  readonly #byPath = new CopyOnWriteMap<TreeNode>();
  readonly #children = new Map<string, Set<string>>();
  readonly #ephemerals = new Map<number, Set<string>>();
  /** The nodes that the leader's upkeep may delete. */
  readonly #ending = new Set<string>();
  #contentBytes = 0;
  /** The undo log: each changed path with its previous node; `null` outside `atomically`. */
  #undo: (readonly [path: string, before: TreeNode | null])[] | null = null;
  #sizeBytes = 0;

  /** The estimated bytes of heap that all nodes take. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get size(): number {
    return this.#byPath.size;
  }

  get(path: string): TreeNode | undefined {
    return this.#byPath.get(path);
  }

  /** The names of a node's children. */
  childrenOf(path: string): ReadonlySet<string> {
    return this.#children.get(path) ?? noNames;
  }

  /** The paths of a session's ephemeral nodes. */
  ephemeralsOf(session: number): ReadonlySet<string> {
    return this.#ephemerals.get(session) ?? noNames;
  }

  /** The number of ephemeral nodes. */
  get ephemeralCount(): number {
    let count = 0;
    for (const { size } of this.#ephemerals.values()) count += size;
    return count;
  }

  /** The total length of all paths and data. */
  get contentBytes(): number {
    return this.#contentBytes;
  }

  /** The paths of containers, of nodes with a time to live, and of those that remain for a lock-delay. */
  get ending(): ReadonlySet<string> {
    return this.#ending;
  }

  /** Creates or replaces a node; `null` deletes it. */
  put(path: string, node: TreeNode | null): void {
    const before = this.#byPath.get(path) ?? null;
    this.#undo?.push([path, before]);
    // Most changes of a node are those of its counters.
    if (before?.data !== node?.data || before?.acl !== node?.acl) {
      this.#sizeBytes +=
        (node === null ? 0 : nodeBytesOf(path, node)) - (before === null ? 0 : nodeBytesOf(path, before));
    }
    if (node === null) this.#byPath.delete(path);
    else this.#byPath.set(path, node);
    if ((before === null) !== (node === null)) this.#link(path, node !== null);
    this.#contentBytes += contentBytesOf(path, node) - contentBytesOf(path, before);
    if (before?.lifetime !== node?.lifetime) this.#index(path, before, node);
  }

  /** Makes several changes. Undoes all of them if `change` returns `false`. */
  atomically(change: () => boolean): void {
    const undo: (readonly [string, TreeNode | null])[] = [];
    this.#undo = undo;
    const isComplete = change();
    this.#undo = null;
    if (!isComplete) for (const [path, before] of undo.reverse()) this.put(path, before);
  }

  /** A view of all paths and nodes that later changes do not affect. */
  view(): Iterable<readonly [path: string, node: TreeNode]> {
    return this.#byPath.view();
  }

  /** Adds a node to its parent's children, or removes it. */
  #link(path: string, exists: boolean): void {
    if (path === "/") return;
    change(this.#children, parentOf(path), nameOf(path), exists);
  }

  #index(path: string, before: TreeNode | null, node: TreeNode | null): void {
    if (before?.lifetime.kind === "ephemeral") change(this.#ephemerals, before.lifetime.session, path, false);
    if (node?.lifetime.kind === "ephemeral") change(this.#ephemerals, node.lifetime.session, path, true);
    const kind = node?.lifetime.kind;
    if (kind === "container" || kind === "ttl" || kind === "delayed") this.#ending.add(path);
    else this.#ending.delete(path);
  }
}

function contentBytesOf(path: string, node: TreeNode | null): number {
  return node === null ? 0 : path.length + dataLengthOf(node.data);
}

function change<Key>(sets: Map<Key, Set<string>>, key: Key, item: string, isMember: boolean): void {
  const set = sets.get(key);
  if (isMember) {
    if (set === undefined) sets.set(key, new Set([item]));
    else set.add(item);
  } else if (set !== undefined) {
    set.delete(item);
    if (set.size === 0) sets.delete(key);
  }
}
