/** Raises the label of the boot record before a disk holds content that older versions would misread. They then refuse the disk. */

import { formatOfIdentity } from "../cluster-identity.ts";
import type { Entry } from "../raft/types.ts";
import { type BootContent, bootFile, encodeBootRecord } from "./boot-record.ts";
import type { Disk, DiskResult, Done } from "./disk.ts";
import type { Exclusion } from "./exclusion.ts";
import type { ContentLabels, SaveBatch } from "./storage.ts";

type Writer = { save(batch: SaveBatch, done: Done<null>): void };

/** Replaces the boot record of a formatted disk, atomically. */
export function storeBootRecord(disk: Disk, { boot, label, exclusion }: BootContent, done: Done<null>): void {
  disk.replace(bootFile, encodeBootRecord(boot, "formatted", label, exclusion), done);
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

/** Passes saves to the log's writer, each after the label that it needs is durable. Keeps the exclusion over each new label. */
export class LabellingWriter implements Writer {
  readonly #writer: Writer;
  readonly #disk: Disk;
  readonly #labels: ContentLabels | undefined;
  /** The durable boot record. Its label never decreases. */
  #stored: Required<BootContent>;
  /** The calls that wait for a boot record, in order; `null` while none is being stored. */
  #waiting: (() => void)[] | null = null;
  /** The result of its last write. A failure is permanent, like one of the log. */
  #written: DiskResult<null> | null = null;

  constructor(writer: Writer, disk: Disk, { boot, label, exclusion = {} }: BootContent, labels?: ContentLabels) {
    this.#writer = writer;
    this.#disk = disk;
    this.#labels = labels;
    this.#stored = { boot, label, exclusion };
  }

  get label(): number {
    return this.#stored.label;
  }

  get exclusion(): Exclusion {
    return this.#stored.exclusion;
  }

  save(batch: SaveBatch, done: Done<null>): void {
    this.#inOrder(done, () => {
      const label = this.#labelOf(batch);
      if (label === this.label) this.#writer.save(batch, done);
      else this.#store({ ...this.#stored, label }, [() => this.save(batch, done)]);
    });
  }

  saveExclusion(exclusion: Exclusion, done: Done<null>): void {
    this.#inOrder(done, () => this.#store({ ...this.#stored, exclusion }, [], done));
  }

  /** Runs `step` while no boot record is being stored, or fails `done` if one could not be. */
  #inOrder(done: Done<null>, step: () => void): void {
    if (this.#written?.ok === false) done(this.#written);
    else if (this.#waiting !== null) this.#waiting.push(() => this.#inOrder(done, step));
    else step();
  }

  /** `done` comes last, so that the saves which it causes overtake none of the `waiting` ones. */
  #store(content: Required<BootContent>, waiting: (() => void)[], done?: Done<null>): void {
    this.#waiting = waiting;
    storeBootRecord(this.#disk, content, (result) => {
      this.#written = result;
      if (result.ok) this.#stored = content;
      this.#waiting = null;
      for (const next of waiting) next();
      done?.(result);
    });
  }

  #labelOf({ entries, founding, parts }: SaveBatch): number {
    const labels = this.#labels;
    if (labels === undefined) return this.label;
    let label = labelFor(entries, labels, this.label);
    if (founding !== undefined) label = Math.max(label, formatOfIdentity(founding));
    for (const { part, data } of parts) if (part === 0) label = Math.max(label, labels.ofSnapshot(data));
    return label;
  }
}
