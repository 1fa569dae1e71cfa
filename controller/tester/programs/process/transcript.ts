/** What the processes of one run have received and printed, for the diagnosis of a failure. */

import type { Message } from "../../../../device/node/index.ts";
import type { BegunTurn } from "../../../../sim/nodes/node-host.ts";
import type { RecordedTurn } from "../recorded-program.ts";

/** A turn begins, or a node prints a message, prints to standard error, or fails. */
type TranscriptEntry =
  | ({ readonly kind: "turn"; readonly atMs: number } & BegunTurn)
  | { readonly kind: "output"; readonly node: string; readonly message: Message }
  | { readonly kind: "print"; readonly node: string; readonly line: string }
  | { readonly kind: "failure"; readonly node: string; readonly problem: string };

/** An endless loop may print without end. Above either limit, the older half of the prints is dropped. */
const printsMax = { lines: 50_000, characters: 16 << 20 };

/** The entries of all nodes, in order. */
export class Transcript {
  entries: TranscriptEntry[] = [];
  droppedPrints = 0;
  /** In virtual time: the turns that have ended. */
  readonly turns: RecordedTurn[] = [];
  /** The prints among the entries. */
  readonly #kept = { lines: 0, characters: 0 };

  add(entry: TranscriptEntry): void {
    this.entries.push(entry);
    if (entry.kind !== "print") return;
    this.#kept.lines += 1;
    this.#kept.characters += entry.line.length;
    if (this.#kept.lines > printsMax.lines || this.#kept.characters > printsMax.characters) this.#dropOlderPrints();
  }

  #dropOlderPrints(): void {
    const older = this.entries.filter((entry) => entry.kind === "print").slice(0, this.#kept.lines / 2);
    const dropped = new Set<TranscriptEntry>(older);
    this.entries = this.entries.filter((entry) => !dropped.has(entry));
    this.droppedPrints += older.length;
    this.#kept.lines -= older.length;
    for (const { line } of older) this.#kept.characters -= line.length;
  }
}
