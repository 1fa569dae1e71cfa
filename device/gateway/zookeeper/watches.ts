/** The watches of one board's clients. They are not in the log: each board matches changes against its own watches. */

import { type Acl, ancestorsOf, type NodeChange, parentOf } from "../../machine/tree/index.ts";
import { type EventType, eventType } from "./response.ts";

/**
 * The kinds of watches. `data` and `child` fire once. `persistent` receives all events of a node. `recursive` receives
 * the events of a node and all its descendants, except `childrenChanged`.
 */
export type WatchType = "data" | "child" | "persistent" | "recursive";

/** All kinds of watches. */
export const watchTypes: readonly WatchType[] = ["data", "child", "persistent", "recursive"];

/** The event of a change. Only clients that may read a node with `acl` receive it. */
export type WatchEvent = { readonly type: EventType; readonly path: string; readonly acl: Acl };

/** The registered watches. A `Watcher` object identifies each client. */
export class Watches<Watcher> {
  readonly #byType: Readonly<Record<WatchType, Map<string, Set<Watcher>>>> = {
    data: new Map(),
    child: new Map(),
    persistent: new Map(),
    recursive: new Map(),
  };
  /** By client: the paths that it watches now. */
  readonly #pathsOf = new Map<Watcher, Set<string>>();

  /** The number of watches. */
  get size(): number {
    let size = 0;
    for (const type of watchTypes) for (const watchers of this.#byType[type].values()) size += watchers.size;
    return size;
  }

  /** The number of clients with watches, and of the paths that they watch. */
  get spread(): { readonly watchers: number; readonly paths: number } {
    const paths = new Set([...this.#pathsOf.values()].flatMap((watched) => [...watched]));
    return { watchers: this.#pathsOf.size, paths: paths.size };
  }

  /** By client: the paths that it watches. */
  get paths(): ReadonlyMap<Watcher, ReadonlySet<string>> {
    return this.#pathsOf;
  }

  /** Several watches of one type on one path count as one. */
  add(type: WatchType, path: string, watcher: Watcher): void {
    setOf(this.#byType[type], path).add(watcher);
    setOf(this.#pathsOf, watcher).add(path);
  }

  has(type: WatchType, path: string, watcher: Watcher): boolean {
    return this.#byType[type].get(path)?.has(watcher) ?? false;
  }

  delete(type: WatchType, path: string, watcher: Watcher): void {
    const watchers = this.#byType[type].get(path);
    watchers?.delete(watcher);
    if (watchers?.size === 0) this.#byType[type].delete(path);
    this.#forgetIfUnwatched(path, watcher);
  }

  /** Removes all watches of a client. */
  forget(watcher: Watcher): void {
    for (const path of this.#pathsOf.get(watcher) ?? []) {
      for (const type of watchTypes) this.delete(type, path, watcher);
    }
  }

  /** Calls `notify` for each event of a change, once for each client, and removes the one-shot watches. */
  fire({ kind, path, acl, parentAcl }: NodeChange, notify: (watcher: Watcher, event: WatchEvent) => void): void {
    const own = new Set<Watcher>();
    this.#takeOnce("data", path, own);
    if (kind === "deleted") this.#takeOnce("child", path, own);
    this.#addAll("persistent", path, own);
    if (this.#byType.recursive.size > 0) {
      this.#addAll("recursive", path, own);
      for (const ancestor of ancestorsOf(path)) this.#addAll("recursive", ancestor, own);
    }
    for (const watcher of own) notify(watcher, { type: eventOf[kind], path, acl });
    if (parentAcl === null) return;
    const parent = parentOf(path);
    const others = new Set<Watcher>();
    this.#takeOnce("child", parent, others);
    this.#addAll("persistent", parent, others);
    for (const watcher of others) notify(watcher, { type: eventType.childrenChanged, path: parent, acl: parentAcl });
  }

  #takeOnce(type: "data" | "child", path: string, to: Set<Watcher>): void {
    const watchers = this.#byType[type].get(path) ?? [];
    this.#byType[type].delete(path);
    for (const watcher of watchers) {
      to.add(watcher);
      this.#forgetIfUnwatched(path, watcher);
    }
  }

  #forgetIfUnwatched(path: string, watcher: Watcher): void {
    const paths = this.#pathsOf.get(watcher);
    if (paths === undefined || watchTypes.some((type) => this.has(type, path, watcher))) return;
    paths.delete(path);
    if (paths.size === 0) this.#pathsOf.delete(watcher);
  }

  #addAll(type: WatchType, path: string, to: Set<Watcher>): void {
    for (const watcher of this.#byType[type].get(path) ?? []) to.add(watcher);
  }
}

const eventOf = {
  created: eventType.created,
  deleted: eventType.deleted,
  changed: eventType.dataChanged,
} as const satisfies Record<NodeChange["kind"], EventType>;

function setOf<Key, Item>(sets: Map<Key, Set<Item>>, key: Key): Set<Item> {
  const known = sets.get(key);
  if (known !== undefined) return known;
  const set = new Set<Item>();
  sets.set(key, set);
  return set;
}
