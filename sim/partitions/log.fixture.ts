/** A replica's log on a simulated disk, for tests. */

import { type ProducerStamp, readBatchHeader, readRecords, writeBatch } from "../../device/partitions/batch/index.ts";
import type { Log, LogSettings, Logs, LogsOptions, Read } from "../../device/partitions/log/index.ts";
import { defaultLogSettings, openLogs } from "../../device/partitions/log/index.ts";
import { createRandom } from "../../device/random.ts";
import { asciiBytes, readAscii } from "../../device/storage/ascii.ts";
import type { DiskResult, Done, SegmentDisk } from "../../device/storage/index.ts";
import { goodDiskTiming, SimDisk } from "../kernel/disk.ts";
import { EventQueue } from "../kernel/queue.ts";

/** A record that was read, with the epoch of its batch. */
export type Stored = { offset: number; epoch: number; timestamp: number; key: string; value: string | null };

/** A batch of records written as `key=value`, or as `key` for a tombstone. */
export function batchOf(texts: readonly string[], timestamp = 0, producer?: ProducerStamp): Uint8Array {
  const records = texts.map((text, at) => {
    const [key = "", value] = text.split("=");
    return { timestamp: timestamp + at, key: asciiBytes(key), value: value === undefined ? null : asciiBytes(value) };
  });
  return writeBatch(records, producer);
}

/** One board with the log `7-0`. */
export class LogBench {
  readonly queue = new EventQueue();
  readonly device: SimDisk;
  readonly settings: LogSettings;
  readonly options: LogsOptions;
  disk: SegmentDisk;
  logs: Logs;
  /** The bytes that `readPart` was asked for since the last start began. */
  readBytes = 0;

  constructor(settings: Partial<LogSettings> = {}, options: LogsOptions = {}, seed: number | string = 0) {
    this.settings = { ...defaultLogSettings, ...settings };
    this.options = options;
    this.device = new SimDisk({
      schedule: (delayUs, completion) => this.queue.at(this.queue.nowUs + delayUs, completion),
      random: createRandom(seed),
      timing: goodDiskTiming,
    });
    this.disk = this.device.mount();
    this.logs = this.start();
  }

  get log(): Log {
    const log = this.logs.log("7-0");
    log.settings = this.settings;
    return log;
  }

  /** The names of the files that end with `suffix`. */
  files(suffix = ""): readonly string[] {
    return this.value<readonly string[]>((done) => this.disk.list(done)).filter((file) => file.endsWith(suffix));
  }

  /** Starts a process, and opens its logs. */
  start(): Logs {
    this.device.crashProcess();
    const disk = this.device.mount();
    this.readBytes = 0;
    this.disk = {
      ...disk,
      readPart: (file, position, lengthBytes, done) =>
        disk.readPart(file, position, lengthBytes, (result) => {
          if (result.ok) this.readBytes += result.value.length;
          done(result);
        }),
    };
    this.logs = this.value((done) => openLogs(this.disk, this.options, done));
    return this.logs;
  }

  cutPower(): void {
    this.device.cutPower();
    this.start();
  }

  settle(): void {
    while (this.queue.step());
  }

  /** Appends batches as a leader, in one turn, and waits for the disk. */
  write(batches: readonly Uint8Array[], epoch = 0): void {
    for (const batch of batches) {
      const refusal = this.log.append(batch, epoch);
      if (refusal !== null) throw new Error(`The append was refused: ${refusal}`);
    }
    this.logs.flush();
    this.settle();
  }

  /** Calls `maintain` three times: to close a segment, to act on it, and to start the time of tombstones. */
  maintain(nowMs: number, highWatermark = this.log.endOffset): void {
    for (let round = 0; round < 3; round += 1) {
      this.log.maintain({ nowMs, highWatermark, isLeader: true, neededOffset: Infinity });
      this.settle();
    }
  }

  /** Runs an operation to its end. */
  result<Result>(start: (done: (result: Result) => void) => void): Result {
    const results: Result[] = [];
    start((result) => results.push(result));
    this.settle();
    const [result] = results;
    if (result === undefined || results.length > 1) throw new Error(`It completed ${results.length} times`);
    return result;
  }

  /** Runs an operation that must succeed. */
  value<Value>(start: (done: Done<Value>) => void): Value {
    const result = this.result<DiskResult<Value>>(start);
    if (!result.ok) throw new Error(result.error.message);
    return result.value;
  }

  read(offset: number, boundOffset = Infinity, bytesMax = 100_000): Read {
    return this.result((done) => this.log.read(offset, boundOffset, bytesMax, done));
  }

  /** All records from `startOffset` on, as a consumer reads them. */
  records(bytesMax?: number): readonly Stored[] {
    const stored: Stored[] = [];
    const text = (bytes: Uint8Array | null) => (bytes === null ? null : readAscii(bytes, 0, bytes.length));
    for (let from = this.log.startOffset; from < this.log.endOffset;) {
      const read = this.read(from, Infinity, bytesMax);
      if (read.kind !== "batches" || read.batches.length === 0) throw new Error(`At ${from}: ${JSON.stringify(read)}`);
      for (const bytes of read.batches) {
        const header = readBatchHeader(bytes);
        const records =
          header === null ? "no header" : readRecords({ header, bytes }, this.options.decompressors ?? {});
        if (header === null || typeof records === "string") throw new Error(`At ${from}: ${records}`);
        for (const { offset, timestamp, key, value } of records) {
          if (offset < from) continue;
          stored.push({ offset, epoch: header.leaderEpoch, timestamp, key: text(key) ?? "", value: text(value) });
        }
        from = header.lastOffset + 1;
      }
    }
    return stored;
  }

  /** The records as `offset:key=value`. */
  texts(): readonly string[] {
    return this.records().map(({ offset, key, value }) => `${offset}:${key}${value === null ? "" : `=${value}`}`);
  }

  /** Replaces the content of a file. */
  edit(file: string, change: (bytes: Uint8Array) => Uint8Array): void {
    const bytes = this.value<Uint8Array>((done) => this.disk.read(file, done));
    this.value<null>((done) => this.disk.replace(file, change(bytes), done));
  }
}
