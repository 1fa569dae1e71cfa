/** A disk with the weakest guarantees that the core may rely on (`Save` in `device/raft/effects.ts`). */

import type { Entry, HardState, Save, Snapshot } from "../../device/raft/index.ts";
import { report } from "./broken.ts";
import { endOf, isSame, type Prefix, type Prefixes } from "./prefix.ts";

/** The board's own snapshot, which may be stored at any time after the save `afterSave`. */
type Compaction = { readonly snapshot: Snapshot; readonly trailing: number; readonly afterSave: number };

/** Saves become durable in order, and a power cut may end one after any of its records. */
export class HostileDisk {
  hardState: HardState = { term: 0, votedFor: null };
  snapshot: Snapshot | null = null;
  entries: Entry[] = [];
  /** The log that `snapshot` and `entries` represent. */
  log: Prefix;
  pending: Save[] = [];
  #compaction: Compaction | null = null;
  readonly #prefixes: Prefixes;

  constructor(prefixes: Prefixes) {
    this.#prefixes = prefixes;
    this.log = prefixes.empty;
  }

  /** Completes up to `count` saves. Returns the id of the last one; `null` if none was pending. */
  flush(count: number): number | null {
    const saves = this.pending.splice(0, count);
    for (const save of saves) this.#write(save, Number.POSITIVE_INFINITY);
    return saves.at(-1)?.id ?? null;
  }

  /** Writes the first `records` of the pending saves, and loses the rest. */
  cutPower(records: number): void {
    let left = records;
    for (const save of this.pending) left = this.#write(save, left);
    this.pending = [];
    this.#compaction = null;
  }

  beginCompaction(snapshot: Snapshot, trailing: number): void {
    this.#compaction = { snapshot, trailing, afterSave: this.pending.at(-1)?.id ?? 0 };
  }

  get isCompacting(): boolean {
    return this.#compaction !== null;
  }

  finishCompaction(): void {
    if (this.#compaction === null) return;
    const { snapshot, trailing, afterSave } = this.#compaction;
    if (this.pending.some(({ id }) => id <= afterSave)) return;
    this.#compaction = null;
    if (snapshot.index <= (this.snapshot?.index ?? 0)) return;
    this.snapshot = snapshot;
    this.entries = this.entries.filter(({ index }) => index > snapshot.index - trailing);
  }

  /** Writes at most `records` of a save, and returns how many are left. */
  #write({ hardState, snapshot, entries }: Save, records: number): number {
    let left = records;
    if (hardState !== null && left-- > 0) this.hardState = hardState;
    if (snapshot !== null && left-- > 0) {
      this.snapshot = snapshot;
      this.entries = [];
      this.log = this.#prefixes.find(snapshot.index, snapshot.term) ?? this.#prefixes.empty;
    }
    for (const entry of entries) if (left-- > 0) this.#writeEntry(entry);
    return left;
  }

  #writeEntry(entry: Entry): void {
    const { entries } = this;
    while ((entries.at(-1)?.index ?? 0) >= entry.index) entries.pop();
    const before = entries.at(-1) ?? this.snapshot ?? this.#prefixes.empty;
    const log = this.#prefixes.find(entry.index, entry.term);
    if (log?.before !== this.#prefixes.find(before.index, before.term) || !log || !isSame(log.entry, entry)) {
      report("log matching", `its disk gets entry ${endOf(entry)} after ${endOf(before)}`);
    }
    entries.push(entry);
    this.log = log;
  }
}
