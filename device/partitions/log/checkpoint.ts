/** The file that carries the high watermarks and the ages of all logs over a restart. Without it, no record is lost. */

import { isCount, isList, type Json } from "../../json.ts";
import { attempt, type Task, wait } from "../../storage/task.ts";
import { type LogDisk, sealJson, unsealJson } from "./log-disk.ts";
import { checkpointFile } from "./names.ts";

/** A `Mark` with the leader epoch of its last record, which shows whether the log still has that record. */
export type SavedMark = readonly [offset: number, epoch: number, ageMs: number];

/** The marks of the logs that have any, by name. */
export type Checkpoint = ReadonlyMap<string, readonly SavedMark[]>;

const kind = "adrift-partition-checkpoint";

/** The time between two writes while high watermarks move, as in Kafka, and while only the ages grow. */
const busyMs = 5_000;
const idleMs = 300_000;

/** Reads the file. One that is missing or damaged counts as empty. */
export function* readCheckpoint(disk: LogDisk, files: readonly string[]): Task<Checkpoint> {
  if (!files.includes(checkpointFile)) return new Map();
  const read = yield* attempt(wait<Uint8Array>((done) => disk.read(checkpointFile, done)));
  const content = read.ok ? unsealJson(disk, kind, read.value) : null;
  const logs = Object.entries(content ?? {});
  return new Map(logs.map(([name, marks]) => [name, isList(marks) ? marks.filter(isSavedMark) : []]));
}

/** Encodes the file. */
export function encodeCheckpoint(disk: LogDisk, checkpoint: Checkpoint): Uint8Array {
  return sealJson(disk, kind, Object.fromEntries(checkpoint));
}

/** Writes the file when that is due. */
export class CheckpointWriter {
  readonly #disk: LogDisk;
  /** The high watermarks in the file. */
  #saved: string;
  /** When the last write of this boot began. */
  #writtenMs = -Infinity;
  #isWriting = false;

  constructor(disk: LogDisk, found: Checkpoint) {
    this.#disk = disk;
    this.#saved = watermarksOf(found);
  }

  /** A write that fails is repeated by a later call. */
  save(nowMs: number, create: () => Checkpoint): void {
    const waitedMs = nowMs - this.#writtenMs;
    if (this.#isWriting || waitedMs < busyMs) return;
    const checkpoint = create();
    const watermarks = watermarksOf(checkpoint);
    if (watermarks === this.#saved && (checkpoint.size === 0 || waitedMs < idleMs)) return;
    this.#isWriting = true;
    this.#writtenMs = nowMs;
    const done = ({ ok }: { readonly ok: boolean }): void => {
      this.#isWriting = false;
      if (ok) this.#saved = watermarks;
    };
    if (checkpoint.size === 0) this.#disk.remove(checkpointFile, done);
    else this.#disk.replace(checkpointFile, encodeCheckpoint(this.#disk, checkpoint), done);
  }
}

function watermarksOf(checkpoint: Checkpoint): string {
  return [...checkpoint].map(([name, marks]) => `${name} ${marks.at(-1)?.[0]}`).join();
}

function isSavedMark(value: Json): value is SavedMark {
  return isList(value) && value.length === 3 && value.every(isCount);
}
