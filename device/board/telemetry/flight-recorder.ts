/**
 * A board's flight recorder keeps its latest events on its own disk, so that a run can show what a board did while it
 * was unreachable.
 *
 * When the newer of the two files is full, the older one is overwritten. All records are also in memory, so that
 * reading does not wait for the disk. Writes are not flushed, since flushes would delay those of the Raft log: records
 * survive a crash of the process, but a power failure may lose the last seconds. Disk errors do not affect the board;
 * lost records are counted.
 */

import { writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { type Json, toAsciiJson } from "../../json.ts";
import { countLeading } from "../../lists.ts";
import type { BoardTime, FlightRecord } from "../../transport/envelope.ts";
import { type FlightFile, openFlightFiles } from "./flight-files.ts";
import type { Happening } from "./happening.ts";

/** Settings of a flight recorder. */
export type FlightRecorderSettings = {
  /** The folder for its files, created if necessary. */
  readonly folder: string;
  readonly boot: number;
  readonly wallUs: () => number;
  readonly monotonicUs: () => number;
  /** The maximum size of each of the two files. */
  readonly fileBytesMax?: number;
};

/** Some records, and the number of the newest record. */
export type FlightRecords = { readonly records: readonly FlightRecord[]; readonly last: number };

const defaultFileBytesMax = 512 * 1024;
const writeEveryMs = 100;

/** Numbers skipped at each boot, because the previous boot may have published records that it did not write. */
const numbersSkipped = 1_000;

/** Opens the recorder with the records of earlier boots. If the folder cannot be used, records are only in memory. */
export async function openFlightRecorder(settings: FlightRecorderSettings): Promise<FlightRecorder> {
  const fileBytesMax = settings.fileBytesMax ?? defaultFileBytesMax;
  return new FlightRecorder(settings, fileBytesMax, await openFlightFiles(settings.folder, 2 * fileBytesMax));
}

/** Records a board's events, and returns them to clients in parts. */
export class FlightRecorder {
  readonly #settings: FlightRecorderSettings;
  readonly #fileBytesMax: number;
  #older: FlightFile;
  #newer: FlightFile;
  #last: number;
  #lost = 0;
  #timer: NodeJS.Timeout | null = null;
  /** The current write. There is only one at a time, even if the disk stalls. */
  #writing: Promise<void> | null = null;

  constructor(settings: FlightRecorderSettings, fileBytesMax: number, files: readonly [FlightFile, FlightFile]) {
    [this.#older, this.#newer] = files;
    this.#settings = settings;
    this.#fileBytesMax = fileBytesMax;
    const last = this.#newer.lines.at(-1) ?? this.#older.lines.at(-1);
    this.#last = last === undefined ? 0 : last.number + numbersSkipped;
  }

  /** The number of records in this boot that could not be written to the disk. */
  get lost(): number {
    return this.#lost;
  }

  /** The current time on the clocks with which records are stamped. */
  time(): BoardTime {
    const { boot, wallUs, monotonicUs } = this.#settings;
    return { boot, wallUs: wallUs(), monotonicUs: monotonicUs() };
  }

  /** Records an event. It is written to the disk asynchronously. */
  record(happening: Happening): FlightRecord {
    this.#last += 1;
    // Every `Happening` is JSON.
    const record = { number: this.#last, ...this.time(), happening: happening as Json };
    const text = `${toAsciiJson(record)}\n`;
    if (this.#newer.bytes + text.length > this.#fileBytesMax && this.#newer.bytes > 0) this.#rotate();
    this.#newer.lines.push({ number: record.number, text });
    this.#newer.bytes += text.length;
    this.#writeSoon();
    return record;
  }

  /** Returns the oldest records after `number` that fit into `bytesMax`, but at least one if there is any. */
  after(number: number, bytesMax: number): FlightRecords {
    const records: FlightRecord[] = [];
    let bytes = 0;
    for (const { lines } of [this.#older, this.#newer]) {
      for (let at = countLeading(lines, (line) => line.number <= number); at < lines.length; at += 1) {
        const text = lines[at]?.text ?? "";
        bytes += text.length;
        if (bytes > bytesMax && records.length > 0) return { records, last: this.#last };
        // Written by `record`, or checked when the files were opened.
        records.push(JSON.parse(text) as FlightRecord);
      }
    }
    return { records, last: this.#last };
  }

  /** Writes all pending records. */
  async close(): Promise<void> {
    await this.#writing;
    if (this.#timer !== null) clearTimeout(this.#timer);
    await this.#write();
  }

  /**
   * Writes all pending records synchronously, for a process that is about to exit. This includes those that are being
   * written, since that write may not complete. The next boot ignores records that are there twice.
   */
  writeNow(): void {
    for (const file of [this.#older, this.#newer]) {
      const rest = restOf(file);
      if (rest === null) continue;
      try {
        writeFileSync(file.path, rest.text, { flag: rest.flag });
      } catch {
        this.#lost += rest.lines;
      }
    }
  }

  /** Overwrites the older file, which becomes the newer one. */
  #rotate(): void {
    const { path, lines, written } = this.#older;
    this.#lost += lines.length - written;
    this.#older = this.#newer;
    this.#newer = { path, lines: [], bytes: 0, written: 0, isNew: true, isTorn: false };
  }

  #writeSoon(): void {
    if (this.#timer !== null || this.#writing !== null) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.#writing = this.#write().then(() => {
        this.#writing = null;
        if (this.#newer.written < this.#newer.lines.length) this.#writeSoon();
      });
    }, writeEveryMs).unref();
  }

  async #write(): Promise<void> {
    for (const file of [this.#older, this.#newer]) {
      const rest = restOf(file);
      if (rest === null) continue;
      try {
        await writeFile(file.path, rest.text, { flag: rest.flag });
        file.isNew = false;
        file.isTorn = false;
      } catch {
        // The write may have been partial.
        file.isTorn = true;
        this.#lost += rest.lines;
      }
      file.written += rest.lines;
    }
  }
}

type Rest = { readonly text: string; readonly flag: "w" | "a"; readonly lines: number };

/** The pending lines of a file, with the flag for the write; `null` if there are none. */
function restOf({ lines, written, isNew, isTorn }: FlightFile): Rest | null {
  const rest = lines.slice(written);
  if (rest.length === 0) return null;
  const text = rest.map((line) => line.text).join("");
  return { text: isTorn && !isNew ? `\n${text}` : text, flag: isNew ? "w" : "a", lines: rest.length };
}
