/** Raises the label of the boot record before a disk holds content that older versions would misread. They then refuse the disk. */

import { formatOfIdentity } from "../cluster-identity.ts";
import type { Entry } from "../raft/types.ts";
import { type BootRecord, bootFile, encodeBootRecord } from "./boot-record.ts";
import type { Disk, DiskResult, Done } from "./disk.ts";
import type { ContentLabels, SaveBatch } from "./storage.ts";

type Writer = { save(batch: SaveBatch, done: Done<null>): void };

/** Stores the boot record of a formatted disk with this label. */
export function raiseLabel(disk: Disk, boot: BootRecord, label: number, done: Done<null>): void {
  disk.replace(bootFile, encodeBootRecord(boot, "formatted", label), done);
}

/** The highest label that these entries need, and at least `label`. */
export function labelFor(entries: readonly Entry[], labels: ContentLabels, label: number): number {
  let highest = label;
  for (const entry of entries) {
    if (highest >= labels.max || entry.kind !== "command") continue;
    highest = Math.max(highest, labels.ofCommand(entry.data, entry.index, highest));
  }
  return highest;
}

/** Passes saves to the log's writer, each after the label that it needs is durable. */
export class LabellingWriter implements Writer {
  readonly #writer: Writer;
  readonly #labels: ContentLabels;
  readonly #raise: (label: number, done: Done<null>) => void;
  /** The durable label. It never decreases. */
  #label: number;
  /** The saves that wait for a label, in order; `null` while none is being stored. */
  #waiting: (readonly [SaveBatch, Done<null>])[] | null = null;
  /** The result of the last raise. A failure is permanent, like one of the log. */
  #raised: DiskResult<null> | null = null;

  constructor(writer: Writer, disk: Disk, found: { boot: BootRecord; label: number }, labels: ContentLabels) {
    this.#writer = writer;
    this.#labels = labels;
    this.#label = found.label;
    this.#raise = (label, done) => raiseLabel(disk, found.boot, label, done);
  }

  get label(): number {
    return this.#label;
  }

  save(batch: SaveBatch, done: Done<null>): void {
    if (this.#raised?.ok === false) done(this.#raised);
    else if (this.#waiting !== null) this.#waiting.push([batch, done]);
    else this.#saveWithLabel(batch, done);
  }

  #saveWithLabel(batch: SaveBatch, done: Done<null>): void {
    let label = labelFor(batch.entries, this.#labels, Math.max(this.#label, batch.labelMin ?? 0));
    if (batch.founding !== undefined) label = Math.max(label, formatOfIdentity(batch.founding));
    for (const { part, data } of batch.parts) if (part === 0) label = Math.max(label, this.#labels.ofSnapshot(data));
    if (label === this.#label) {
      this.#writer.save(batch, done);
      return;
    }
    const waiting = [[batch, done] as const];
    this.#waiting = waiting;
    this.#raise(label, (result) => {
      this.#raised = result;
      if (result.ok) this.#label = label;
      this.#waiting = null;
      for (const save of waiting) this.save(...save);
    });
  }
}
