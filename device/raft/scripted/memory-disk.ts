/** The disk of a board in a scripted cluster. */

import type { Save } from "../effects.ts";
import type { RecoveredLog } from "../log.ts";
import type { Entry, HardState, Message, Snapshot, SnapshotPart, Term } from "../types.ts";

/** A pending save and the messages that wait for it. */
export type PendingSave = { readonly save: Save | null; readonly id: number; readonly held: readonly Message[] };

/** Durable state and pending saves. A crash loses only the pending saves. */
export class MemoryDisk {
  hardState: HardState = { term: 0, votedFor: null };
  pending: PendingSave[] = [];
  #snapshot: Snapshot | null = null;
  /** The state of the snapshot, and the saved parts of the next one. */
  #state = "";
  #incoming = "";
  #entries: Entry[] = [];

  constructor(start?: { readonly hardState: HardState; readonly log: RecoveredLog }) {
    if (start === undefined) return;
    this.hardState = start.hardState;
    this.#snapshot = start.log.snapshot;
    this.#entries = [...start.log.entries];
  }

  get log(): RecoveredLog {
    return { snapshot: this.#snapshot, entries: this.#entries };
  }

  /** The commands in the snapshot. */
  get state(): string[] {
    return commandsOf(this.#state);
  }

  /** Makes the oldest save durable and returns it. */
  complete(): PendingSave | undefined {
    const oldest = this.pending.shift();
    if (oldest?.save) this.#write(oldest.save);
    return oldest;
  }

  /** Stores the board's own snapshot and keeps `trailing` entries below it. */
  compact(snapshot: Snapshot, state: string, trailing: number): void {
    this.#snapshot = snapshot;
    this.#state = state;
    this.#entries = this.#entries.filter((entry) => entry.index > snapshot.index - trailing);
  }

  #write(save: Save): void {
    if (save.hardState !== null) this.hardState = save.hardState;
    for (const part of save.parts) {
      this.#incoming = withPart(this.#incoming, part);
      if (part.isLast) this.#state = this.#incoming;
    }
    if (save.snapshot !== null) {
      this.#snapshot = save.snapshot;
      this.#entries = [];
    }
    const first = save.entries[0];
    if (first === undefined) return;
    this.#entries = [...this.#entries.filter((entry) => entry.index < first.index), ...save.entries];
  }
}

/** Adds a received part to an incoming snapshot. */
export function withPart(before: string, { part, data }: SnapshotPart): string {
  return part === 0 ? data : before + data;
}

/** Splits a scripted board's state into its commands. */
export function commandsOf(state: string): string[] {
  return state === "" ? [] : state.split(";");
}

/** Creates a disk with one command for each of `terms`. `term` is the saved term, by default that of the last entry. */
export function diskOf(
  terms: readonly Term[],
  term?: Term,
): { readonly hardState: HardState; readonly log: RecoveredLog } {
  const entries = terms.map((ofTerm, place): Entry => {
    return { kind: "command", index: place + 1, term: ofTerm, data: `${place + 1}of${ofTerm}` };
  });
  return { hardState: { term: term ?? terms.at(-1) ?? 0, votedFor: null }, log: { snapshot: null, entries } };
}
