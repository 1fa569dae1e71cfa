/** Opens all logs of a disk, and keeps their memory within one limit. */

import type { DiskError, DiskRoom, Done, SegmentDisk } from "../../storage/index.ts";
import { DiskFailure, Lock, run, type Task, wait } from "../../storage/task.ts";
import type { Batch, Decompressors } from "../batch/index.ts";
import { type Checkpoint, CheckpointWriter, readCheckpoint, type SavedMark } from "./checkpoint.ts";
import type { Log, Logs } from "./log.ts";
import { type LogDisk, withIdentity } from "./log-disk.ts";
import { hasUnknownFormat, logNamePattern, logOf } from "./names.ts";
import { emptyLog, type Recovered, recover } from "./recovery.ts";
import { ReplicaLog, type Shared } from "./replica-log.ts";
import { type LogRules, logRules } from "./rules.ts";

/** The options of `openLogs`. */
export type LogsOptions = {
  /** For compaction and `findTime`. Batches without a decompressor are not compacted. */
  readonly decompressors?: Decompressors;
  /** The limit for batches in memory, 32 MiB by default. Compaction needs up to half as much again for its keys. */
  readonly memoryBytesMax?: number;
  /** The room that the disk would have after these further bytes. By default it is ample until a write fails. */
  readonly roomAfter?: ((bytes: number) => DiskRoom) | undefined;
  /** See `LogDisk`. */
  readonly founding?: (() => string | null) | undefined;
  readonly rules?: LogRules;
  /** Called after a log's `durableOffset`, `startOffset` or `refusal` has changed, possibly more than once. */
  readonly onChange?: (log: Log) => void;
  /** Called with each accepted batch, while the log still ends before it. `isNew`: this log has assigned its offsets. */
  readonly onBatch?: (log: Log, batch: Batch, isNew: boolean) => void;
  /** Called for each failed change of a log's files, including each retry, and for each batch refused for room. */
  readonly onError?: (log: Log, error: DiskError) => void;
};

/**
 * Recovers the logs of a disk; see each log's `damage`. Other files are ignored, and a disk without logs stays
 * unchanged. After a failure it can be called again.
 */
export function openLogs(disk: SegmentDisk, options: LogsOptions, done: Done<Logs>): void {
  run(recoverAll(options.founding ? withIdentity(disk, options.founding) : disk, options), done);
}

/** Lists the files of a disk. @throws {DiskFailure} if one has a later format */
export function* listKnownFiles(disk: LogDisk): Task<readonly string[]> {
  const files = yield* wait<readonly string[]>((done) => disk.list(done));
  const unknown = files.find(hasUnknownFormat);
  if (unknown !== undefined) {
    const message = `${unknown} has a format that this version cannot read. Start the version that wrote it.`;
    throw new DiskFailure({ kind: "failed", message });
  }
  return files;
}

function* recoverAll(disk: LogDisk, options: LogsOptions): Task<Logs> {
  const files = yield* listKnownFiles(disk);
  const checkpoint = yield* readCheckpoint(disk, files);
  const logs = new DiskLogs(disk, options, checkpoint);
  for (const [name, own] of Map.groupBy(files, logOf)) {
    if (name !== null) logs.add(name, yield* recover(disk, name, own, options.rules ?? logRules), checkpoint.get(name));
  }
  return logs;
}

const concurrentReadsMax = 4;

/** In all logs together: 64 for each at the limit of partitions. */
export const producersMax = 65_536;

class DiskLogs implements Logs {
  readonly all = new Map<string, ReplicaLog>();
  readonly #shared: Shared;
  /** The logs with appends since the last `flush`. */
  readonly #appended = new Set<ReplicaLog>();
  readonly #writer: CheckpointWriter;

  constructor(disk: LogDisk, options: LogsOptions, checkpoint: Checkpoint) {
    this.#writer = new CheckpointWriter(disk, checkpoint);
    this.#shared = {
      disk,
      decompressors: options.decompressors ?? {},
      rules: options.rules ?? logRules,
      memory: { bytes: 0, pendingBytes: 0 },
      memoryBytesMax: options.memoryBytesMax ?? 32 * 1_024 * 1_024,
      producersMax: () => producersMax / this.all.size,
      roomAfter: options.roomAfter ?? (() => "ample"),
      locks: { reads: new Lock(concurrentReadsMax), searches: new Lock(), compaction: new Lock() },
      onAppend: (log) => {
        this.#appended.add(log);
        this.#evict();
      },
      onBatch: options.onBatch,
      onChange: options.onChange ?? (() => {}),
      onError: options.onError ?? (() => {}),
    };
  }

  get memoryBytes(): number {
    return this.#shared.memory.bytes;
  }

  log(name: string): Log {
    return this.all.get(name) ?? this.add(name, emptyLog(name, 0));
  }

  add(name: string, recovered: Recovered, marks: readonly SavedMark[] = []): Log {
    if (!logNamePattern.test(name)) throw new RangeError(`${JSON.stringify(name)} is not a valid name for a log.`);
    const log = new ReplicaLog(this.#shared, name, recovered, marks);
    this.all.set(name, log);
    return log;
  }

  remove(name: string, done: Done<null>): void {
    const log = this.all.get(name);
    if (log === undefined) done({ ok: true, value: null });
    log?.remove((result) => {
      if (result.ok && this.all.get(name) === log) this.all.delete(name);
      done(result);
    });
  }

  flush(): void {
    const logs = [...this.#appended];
    this.#appended.clear();
    for (const log of logs) log.write();
  }

  checkpoint(nowMs: number): void {
    this.#writer.save(nowMs, () => {
      const all = [...this.all].map(([name, log]) => [name, log.savedMarks()] as const);
      return new Map(all.filter(([, marks]) => marks.length > 0));
    });
  }

  /** Halving all tails takes most from the largest, and makes room for many appends at once. */
  #evict(): void {
    const { memory, memoryBytesMax } = this.#shared;
    while (memory.bytes > Math.max(memoryBytesMax, memory.pendingBytes)) {
      for (const { tail } of this.all.values()) tail.evict();
    }
  }
}
