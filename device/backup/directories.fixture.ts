/** For tests: data directories in memory. */

import { createMachineHost } from "../machine/host.ts";
import { createMachines } from "../machine/machines.ts";
import { batchesIn } from "../partitions/batch/index.ts";
import type { DiskResult } from "../storage/index.ts";
import { MemoryDisk } from "../storage/memory-disk.fixture.ts";
import { run, type Task } from "../storage/task.ts";
import {
  type Backup,
  backupOfDirectories,
  chooseSurvivor,
  type DirectoryDisks,
  inspectDirectory,
  type NewCluster,
} from "./index.ts";

/** A cluster of one board. */
export const next: NewCluster = { cluster: "new", founding: "abc", index: 5e9, term: 9, founders: ["a"], absent: [] };

/** Creates empty machines. */
export const machines = () => createMachineHost({ machines: createMachines });

const disks: MemoryDisk[] = [];

/** Creates a data directory whose operations `finish` completes. */
export function emptyDisks() {
  const directory = { log: new MemoryDisk(), records: new MemoryDisk() };
  disks.push(directory.log, directory.records);
  return directory;
}

/** Runs a task to its end. */
export function finish<Value>(task: Task<Value>): Value {
  const results: DiskResult<Value>[] = [];
  run(task, (result) => results.push(result));
  for (let round = 0; round < 10_000 && results.length === 0; round += 1) for (const disk of disks) disk.settle();
  if (results[0]?.ok) return results[0].value;
  throw new Error(results[0]?.error.message ?? "The task does not end.");
}

/** The data of the best of these directories. */
export function backupOf(directories: readonly DirectoryDisks[]): Backup {
  const survivors = chooseSurvivor(
    directories.map((directory, place) => finish(inspectDirectory(String(place), directory))),
  );
  if (survivors.kind !== "chosen") throw new Error(survivors.kind);
  return finish(backupOfDirectories(survivors.best, survivors.directories, machines()));
}

/** The header of each batch, with its log and that log's start. */
export function recordsOf(backup: Backup): readonly object[] {
  const all: object[] = [];
  finish(
    backup.readRecords(function* ({ batches, ...place }) {
      for (const { header } of batchesIn(batches)) all.push({ ...place, ...header });
      yield* [];
    }),
  );
  return all;
}
