/** The keys that connections watch for their transactions. */

import type { CacheCaller } from "./caller.ts";
import type { Copy } from "./copy.ts";

type Watch = {
  readonly name: string;
  readonly database: number;
  readonly key: string;
  readonly callers: Set<CacheCaller>;
};

/** The watches at one leader. */
export class Watches {
  readonly #byName = new Map<string, Watch>();
  readonly #byCaller = new Map<CacheCaller, Set<Watch>>();

  add(caller: CacheCaller, key: string): void {
    const { database } = caller;
    const name = nameOf(database, key);
    const watch = this.#byName.get(name) ?? { name, database, key, callers: new Set() };
    this.#byName.set(name, watch);
    watch.callers.add(caller);
    this.#byCaller.set(caller, (this.#byCaller.get(caller) ?? new Set<Watch>()).add(watch));
  }

  remove(caller: CacheCaller): void {
    for (const { name, callers } of this.#byCaller.get(caller) ?? []) {
      callers.delete(caller);
      if (callers.size === 0) this.#byName.delete(name);
    }
    this.#byCaller.delete(caller);
  }

  /** Call before a key changes, or with `null` before a flush. A flush changes only the keys that exist. */
  changing(copy: Copy, database: number, key: string | null): void {
    if (this.#byName.size === 0) return;
    if (key !== null) {
      for (const caller of this.#byName.get(nameOf(database, key))?.callers ?? []) caller.isDirty = true;
      return;
    }
    for (const watch of this.#byName.values()) {
      if (watch.database === database && copy.item(database, watch.key) !== undefined)
        this.changing(copy, database, watch.key);
    }
  }

  /** Ends a caller's watches. Returns whether none of its keys has changed or expired. */
  end(caller: CacheCaller, copy: Copy): boolean {
    for (const { database, key } of this.#byCaller.get(caller) ?? []) copy.database(database).find(key);
    const isClean = !caller.isDirty;
    this.remove(caller);
    caller.isDirty = false;
    return isClean;
  }
}

/** One string for a key in any database. */
export function nameOf(database: number, key: string): string {
  return `${database} ${key}`;
}
