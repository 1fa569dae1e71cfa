/** Helpers for the tests of storage. */

import type { Entry, HardState, Snapshot, SnapshotPart, StatePart } from "../raft/types.ts";
import type { BootRecord } from "./boot-record.ts";
import type { Disk, DiskResult, Done } from "./disk.ts";
import { formatStorage } from "./format.ts";
import { MemoryDisk } from "./memory-disk.fixture.ts";
import { openStorage } from "./open.ts";
import type { Opened, SaveBatch, Storage, StorageOptions } from "./storage.ts";

/** The owner of the disks in the tests. */
export const boot: BootRecord = { cluster: "bench", board: "ada", member: "ada" };

/** A formatted disk in memory. */
export function formattedDisk(): MemoryDisk {
  const disk = new MemoryDisk();
  const results: DiskResult<null>[] = [];
  formatStorage(disk, boot, (result) => results.push(result));
  disk.settle();
  if (results[0]?.ok !== true) throw new Error("The disk in memory could not be formatted.");
  disk.journal.length = 0;
  return disk;
}

/** Opens a disk in memory and returns the result. */
export function openDisk(disk: MemoryDisk, options: StorageOptions = {}): Opened {
  return opened(disk, () => disk.settle(), options);
}

/** Opens any disk. `settle` must complete its operations. Checks that the state read is that of the snapshot. */
export function opened(disk: Disk, settle: () => void, options: StorageOptions = {}): Opened {
  const results: Opened[] = [];
  const state = new ReadState();
  openStorage(disk, boot, options, state.take, (result) => results.push(result));
  settle();
  const [result] = results;
  if (result === undefined || results.length > 1) throw new Error("Opening a disk must have exactly one result.");
  if (result.kind === "ready") state.expectToBeOf(result.recovered.snapshot);
  return result;
}

/** Collects the state that is read when a disk is opened. */
export class ReadState {
  #parts: StatePart[] = [];

  readonly take = (number: number, part: StatePart): void => {
    this.#parts = [...this.#parts.slice(0, number), part];
  };

  /** Throws unless exactly the state of this snapshot was read. */
  expectToBeOf(snapshot: Snapshot | null): void {
    const expected = snapshot === null ? [] : stateOf(snapshot);
    const [read, wanted] = [JSON.stringify(this.#parts), JSON.stringify(expected)];
    if (snapshot !== null && read !== wanted) throw new Error(`The state read is ${read}, not ${wanted}.`);
  }
}

/** Opens a disk that must be valid. */
export function openReady(disk: MemoryDisk, options: StorageOptions = {}): Extract<Opened, { kind: "ready" }> {
  const result = openDisk(disk, options);
  if (result.kind !== "ready") throw new Error(`The disk cannot be used: ${JSON.stringify(result)}`);
  return result;
}

/** Saves a batch and completes all operations. */
export function save(disk: MemoryDisk, storage: Storage, part: Partial<SaveBatch>): DiskResult<null> {
  return finished(disk, (done) => storage.save(batch(part), done));
}

/** Compacts the log and completes all operations. */
export function compact(disk: MemoryDisk, storage: Storage, at: number, trailingEntries: number): DiskResult<null> {
  return finished(disk, (done) => startCompaction(storage, snapshotAt(at), trailingEntries, done));
}

/** Starts a compaction with this snapshot and its state. */
export function startCompaction(
  storage: Storage,
  snapshot: Snapshot,
  trailingEntries: number,
  done: (result: DiskResult<null>) => void = () => {},
): void {
  storage.compact(snapshot, stateOf(snapshot)[Symbol.iterator](), trailingEntries, done);
}

/** Makes a request, completes all operations, and returns its result. */
export function finished<Value = null>(disk: MemoryDisk, ask: (done: Done<Value>) => void): DiskResult<Value> {
  const results: DiskResult<Value>[] = [];
  ask((result) => results.push(result));
  disk.settle();
  const [result] = results;
  if (result === undefined || results.length > 1)
    throw new Error("Every request to storage must complete exactly once.");
  return result;
}

/** Creates a batch with empty defaults. By default a snapshot comes with all parts of its state. */
export function batch(part: Partial<SaveBatch>): SaveBatch {
  const parts = part.snapshot ? partsOf(part.snapshot) : [];
  return { hardState: null, entries: [], parts, snapshot: null, ...part };
}

/** The messages with which a leader sends a snapshot. */
export function partsOf(snapshot: Snapshot): readonly SnapshotPart[] {
  const { index: snapshotIndex, term: snapshotTerm, configuration } = snapshot;
  const addressed = { type: "snapshot", from: "grace", to: "ada", term: snapshotTerm } as const;
  return stateOf(snapshot).map((state, part) => {
    return { ...addressed, snapshotIndex, snapshotTerm, configuration, part, ...state };
  });
}

/** Creates commands with the indexes `from` through `to`. */
export function commands(from: number, to: number, term = 1): Entry[] {
  return Array.from({ length: Math.max(to - from + 1, 0) }, (_, position) => {
    const index = from + position;
    return { kind: "command", index, term, data: `set x to ${index} in ${term}` };
  });
}

/** The hard state of a member that voted for Grace. */
export function voted(term: number): HardState {
  return { term, votedFor: "grace" };
}

/** The state in a snapshot, in two parts. */
export function stateOf({ index, term }: Snapshot): readonly StatePart[] {
  const parts = [`x is ${index}`, `since term ${term}`];
  return parts.map((data, place) => ({ data, isLast: place === parts.length - 1 }));
}

/** Creates a snapshot as of one entry. */
export function snapshotAt(index: number, term = 1): Snapshot {
  const members = { voters: ["ada"], votersOutgoing: [], learners: [], learnersNext: [], pinned: [] };
  return { index, term, configuration: { ...members, autoLeave: false } };
}
