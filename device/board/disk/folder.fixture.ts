/** Helpers for tests of disks and of storage on them. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Disk, DiskResult } from "../../storage/disk.ts";
import { openStorage } from "../../storage/index.ts";
import { batch, boot, ReadState } from "../../storage/storage.fixture.ts";
import type { Opened, SaveBatch, Storage, StorageOptions } from "../../storage/storage.ts";

/** Runs an operation with a callback, and resolves to its result. */
export function resultOf<Value>(start: (done: (value: Value) => void) => void): Promise<Value> {
  return new Promise(start);
}

/** Appends and flushes text. */
export function appendAndFlush(disk: Disk, file: string, text: string): Promise<DiskResult<null>> {
  disk.append(file, bytes(text));
  return resultOf((done) => disk.flush(file, done));
}

/** Opens the log on a disk. Checks that the state that it reads is that of the snapshot. */
export async function openLog(disk: Disk, options: StorageOptions = {}): Promise<Opened> {
  const state = new ReadState();
  const result = await resultOf<Opened>((done) => openStorage(disk, boot, options, state.take, done));
  if (result.kind === "ready") state.expectToBeOf(result.recovered.snapshot);
  return result;
}

/** Opens a log that must not be damaged. */
export async function openReadyLog(
  disk: Disk,
  options: StorageOptions = {},
): Promise<Extract<Opened, { kind: "ready" }>> {
  const result = await openLog(disk, options);
  if (result.kind !== "ready") throw new Error(`The disk cannot be used: ${JSON.stringify(result)}`);
  return result;
}

/** Saves a part of a batch. */
export function save(storage: Storage, part: Partial<SaveBatch>): Promise<DiskResult<null>> {
  return resultOf((done) => storage.save(batch(part), done));
}

/** The content of each file in a folder. */
export function contentsOf(folder: string): Record<string, string> {
  return Object.fromEntries(
    readdirSync(folder).map((name) => [name, readFileSync(join(folder, name)).toString("latin1")]),
  );
}

/** Encodes text as Latin-1. */
export function bytes(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, "latin1"));
}
