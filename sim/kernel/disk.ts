/**
 * The simulated disk: a board's storage device and the operating system's page cache.
 *
 * Appended bytes are in the cache immediately and on the device only after a flush. A crash of the process keeps the
 * cache; a power cut keeps a random part of it. The random generator and the schedule are injected.
 */

import type { Random } from "../../device/random.ts";
import type { DiskResult, Done, SegmentDisk } from "../../device/storage/index.ts";
import type { RangeUs } from "../network/mqtt-timing.ts";
import { damageFile } from "./disk-damage.ts";
import { flipBit, SimFile } from "./disk-file.ts";

/** The dependencies of a simulated disk. */
export type SimDiskOptions = {
  /** Calls `completion` after `delayUs` of virtual time. */
  readonly schedule: (delayUs: number, completion: () => void) => void;
  readonly random: Random;
  readonly timing: DiskTiming;
};

/** The duration of each operation, random between two bounds. */
export type DiskTiming = {
  readonly flushUs: RangeUs;
  /** Replacing or removing a file: flushes of the file and of the folder. */
  readonly changeUs: RangeUs;
  /** Reading a file, or the list of files. */
  readonly readUs: RangeUs;
};

/** A good disk: the duration of `fdatasync` on Linux with a solid-state disk. */
export const goodDiskTiming: DiskTiming = { flushUs: [200, 1_000], changeUs: [400, 2_000], readUs: [50, 200] };

/** The position of a flipped bit. */
export type CorruptByte = { readonly file: string; readonly offset: number };

/** A pending replacement or removal. */
type Change = { readonly file: string; readonly bytes: Uint8Array | null };

/** The disk of one simulated board, over all its boots, with injected faults. */
export class SimDisk {
  readonly #schedule: SimDiskOptions["schedule"];
  readonly #random: Random;
  readonly #timing: DiskTiming;
  readonly #files = new Map<string, SimFile>();
  /** Pending changes. A power cut carries out a random part of them. */
  readonly #changes = new Set<Change>();
  readonly #folders = new Map<string, SimDisk>();
  /** The disk whose faults apply: this one, or the one of which this is a folder. */
  #device: SimDisk = this;
  /** The number of boots. Operations of an earlier boot are ignored and never complete. */
  #epoch = 0;
  #stalled = false;
  /** Completions held back while the disk is stalled. */
  #held: (() => void)[] = [];
  /** Added to the duration of each write to the disk. */
  #writeDelayUs = 0;
  #full = false;
  #errorPpm = 0;
  /** Whether errors are frequent at present. A bad disk fails in spells, often from its start. */
  #isInSpell = false;
  #corruptsNextRead = false;
  #flushes = 0;
  /** Whether the latest process has flushed its log. Only then has it written marks. */
  #hasFlushedLog = false;

  constructor(options: SimDiskOptions) {
    this.#schedule = options.schedule;
    this.#random = options.random;
    this.#timing = options.timing;
  }

  /** Returns the disk for a process that starts now. It works until the process ends or the power is cut. */
  mount(): SegmentDisk {
    const epoch = this.#epoch;
    const timing = this.#timing;
    this.#hasFlushedLog = false;
    for (const file of this.#files.values()) file.overflowed = false;
    if (this.hasErrors && this.#random.chance(1, 3)) this.#isInSpell = true;
    return {
      list: (done) => this.#later(epoch, timing.readUs, () => done(this.#list())),
      read: (file, done) => this.#later(epoch, timing.readUs, () => done(this.#read(file))),
      readPart: (file, position, lengthBytes, done) =>
        this.#later(epoch, timing.readUs, () => done(this.#read(file, position, position + lengthBytes))),
      truncate: (file, lengthBytes, done) =>
        this.#writeLater(epoch, timing.flushUs, () => done(this.#truncate(file, lengthBytes))),
      append: (file, bytes) => this.#append(epoch, file, bytes),
      flush: (file, done) => this.#flush(epoch, file, done),
      replace: (file, bytes, done) => this.#change(epoch, { file, bytes: bytes.slice() }, done),
      remove: (file, done) => this.#change(epoch, { file, bytes: null }, done),
    };
  }

  /** Another folder of this disk, empty at first. It shares the power and the faults, but only `overwrite` damages its files. */
  folder(name: string): SimDisk {
    const folder =
      this.#folders.get(name) ??
      new SimDisk({ schedule: this.#schedule, random: this.#random.fork(name), timing: this.#timing });
    folder.#device = this;
    this.#folders.set(name, folder);
    return folder;
  }

  /** Cuts the power. Unflushed bytes are lost, torn or kept with holes; pending operations never complete. */
  cutPower(): void {
    this.crashProcess();
    for (const [name, file] of this.#files) if (!file.cutPower(this.#random)) this.#files.delete(name);
    for (const folder of this.#folders.values()) folder.cutPower();
  }

  /** Ends the process. Appended bytes remain; pending operations never complete. */
  crashProcess(): void {
    this.#epoch += 1;
    this.#held = [];
    for (const change of this.#changes) {
      const roomForIt = change.bytes === null || !this.#device.#full;
      if (roomForIt && this.#random.chance(1, 2)) this.#carryOut(change);
    }
    this.#changes.clear();
    for (const folder of this.#folders.values()) folder.crashProcess();
  }

  /**
   * Overwrites the last 512 bytes of the log with zeros, although their flush succeeded. Call it after the process
   * ended. No effect if that process did not flush its log, or if the disk was too full for the marks that show the loss.
   */
  loseFlush(leavesMarks: boolean): void {
    const marks = this.#files.get("marks");
    if (!this.#hasFlushedLog || (leavesMarks && marks?.overflowed)) return;
    if (leavesMarks) marks?.flushed(marks.length);
    else this.#files.delete("marks");
    const newest = [...this.#files.keys()].sort().findLast(isSegment);
    if (newest !== undefined) this.#files.get(newest)?.loseTail();
  }

  /** A new, empty disk. */
  wipe(): void {
    this.crashProcess();
    this.#files.clear();
    this.#folders.clear();
  }

  /** Holds back all completions until `resume`. */
  stall(): void {
    this.#stalled = true;
  }

  resume(): void {
    this.#stalled = false;
    for (const completion of this.#held.splice(0)) this.#schedule(0, completion);
  }

  /** Delays each flush, replacement and removal by `delayUs`; 0 ends the delay. */
  setWriteDelay(delayUs: number): void {
    this.#writeDelayUs = delayUs;
  }

  /** While full, the disk rejects writes; reads and removals still work. */
  setFull(full: boolean): void {
    this.#full = full;
  }

  /** Lets spells of input/output errors begin at this share of the operations; 0 ends them. */
  setErrorRate(ppm: number): void {
    this.#errorPpm = ppm;
    this.#isInSpell = false;
  }

  get hasErrors(): boolean {
    return this.#device.#errorPpm > 0;
  }

  /** Loses, shortens or overwrites a whole file, and returns what happened. `null` if there is no suitable file. */
  damageFile(): string | null {
    return damageFile(this.#files, this.#random);
  }

  /** Flips one bit of content that was durable before the last flush. `null` if there is none. */
  rot(): CorruptByte | null {
    const corruptible = [...this.#files].filter(([, file]) => file.corruptibleLength > 0);
    const total = corruptible.reduce((sum, [, file]) => sum + file.corruptibleLength, 0);
    if (total === 0) return null;
    let offset = this.#random.between(0, total);
    for (const [name, file] of corruptible) {
      if (offset < file.corruptibleLength) {
        file.rot(offset, this.#random.between(0, 8));
        return { file: name, offset };
      }
      offset -= file.corruptibleLength;
    }
    return null;
  }

  /** Flips a bit in the result of the next read, not on the disk. */
  corruptNextRead(): void {
    this.#corruptsNextRead = true;
  }

  /** By file: the content that a process would read now. */
  content(): ReadonlyMap<string, Uint8Array> {
    return new Map(Array.from(this.#files, ([name, file]) => [name, file.content()]));
  }

  /** Replaces a file at once and durably, or with `null` removes it, behind the back of any process. */
  overwrite(file: string, bytes: Uint8Array | null): void {
    this.#carryOut({ file, bytes });
  }

  /** By file: the content that would certainly survive a power cut now. */
  durableContent(): ReadonlyMap<string, Uint8Array> {
    const durable = new Map<string, Uint8Array>();
    for (const [name, file] of this.#files) {
      const content = file.durableContent();
      if (content !== null) durable.set(name, content);
    }
    return durable;
  }

  /** The number of successful flushes. */
  get flushes(): number {
    return this.#flushes;
  }

  #append(epoch: number, name: string, bytes: Uint8Array): void {
    if (epoch !== this.#epoch) return;
    let file = this.#files.get(name);
    if (file === undefined) {
      file = SimFile.appended();
      this.#files.set(name, file);
    }
    if (this.#device.#full || file.overflowed) {
      // A random part fits: from nothing to all but the last byte.
      if (!file.overflowed) file.append(bytes.subarray(0, this.#random.between(0, Math.max(bytes.length, 1))));
      file.overflowed = true;
    } else {
      file.append(bytes);
    }
  }

  #flush(epoch: number, name: string, done: Done<null>): void {
    if (epoch !== this.#epoch) return;
    const file = this.#files.get(name);
    const length = file?.length ?? 0;
    const overflowed = file?.overflowed ?? false;
    if (file !== undefined) file.overflowed = false;
    this.#writeLater(epoch, this.#timing.flushUs, () => {
      if (file === undefined) {
        done(missing(name));
      } else if (overflowed) {
        done(full(name));
      } else if (this.#fails()) {
        done(failed(name));
      } else {
        file.flushed(length);
        this.#flushes += 1;
        this.#hasFlushedLog ||= isSegment(name);
        done(success(null));
      }
    });
  }

  #change(epoch: number, change: Change, done: Done<null>): void {
    if (epoch !== this.#epoch) return;
    this.#changes.add(change);
    this.#writeLater(epoch, this.#timing.changeUs, () => {
      this.#changes.delete(change);
      if (this.#device.#full && change.bytes !== null) {
        done(full(change.file));
      } else if (this.#fails()) {
        // The error may be that of the last step, the flush of the folder.
        if (this.#random.chance(1, 2)) this.#carryOut(change);
        done(failed(change.file));
      } else {
        this.#carryOut(change);
        done(success(null));
      }
    });
  }

  #truncate(name: string, lengthBytes: number): DiskResult<null> {
    const file = this.#files.get(name);
    if (file === undefined) return missing(name);
    // As with a replacement, the error may be that of the last step.
    const fails = this.#fails();
    if (!fails || this.#random.chance(1, 2)) file.truncate(lengthBytes);
    return fails ? failed(name) : success(null);
  }

  #carryOut({ file, bytes }: Change): void {
    if (bytes === null) this.#files.delete(file);
    else this.#files.set(file, SimFile.replaced(bytes));
  }

  /** Decides whether an operation fails with an input/output error. */
  #fails(): boolean {
    if (!this.hasErrors) return false;
    this.#isInSpell ||= this.#random.chance(this.#device.#errorPpm, 1_000_000);
    if (!this.#isInSpell || !this.#random.chance(1, 8)) return false;
    this.#isInSpell = this.#random.chance(1, 2);
    return true;
  }

  #list(): DiskResult<readonly string[]> {
    return this.#fails() ? failed("the folder") : success([...this.#files.keys()].sort());
  }

  #read(name: string, start = 0, end = Infinity): DiskResult<Uint8Array> {
    if (this.#fails()) return failed(name);
    const file = this.#files.get(name);
    if (file === undefined) return missing(name);
    const content = file.content(start, end);
    const corruptibleLength = Math.min(file.corruptibleLength - start, content.length);
    if (this.#corruptsNextRead && corruptibleLength > 0) {
      this.#corruptsNextRead = false;
      flipBit(content, this.#random.between(0, corruptibleLength), this.#random.between(0, 8));
    }
    return success(content);
  }

  #writeLater(epoch: number, rangeUs: RangeUs, completion: () => void): void {
    this.#later(epoch, rangeUs, completion, this.#device.#writeDelayUs);
  }

  /** Completes an operation after its duration, unless its boot has ended; later if the disk is stalled. */
  #later(epoch: number, rangeUs: RangeUs, completion: () => void, delayUs = 0): void {
    if (epoch !== this.#epoch) return;
    this.#schedule(delayUs + this.#random.between(rangeUs[0], rangeUs[1] + 1), () => this.#arrive(epoch, completion));
  }

  #arrive(epoch: number, completion: () => void): void {
    if (epoch !== this.#epoch) return;
    if (this.#device.#stalled) this.#device.#held.push(() => this.#arrive(epoch, completion));
    else completion();
  }
}

function success<Value>(value: Value): DiskResult<Value> {
  return { ok: true, value };
}

function missing(file: string): DiskResult<never> {
  return { ok: false, error: { kind: "missing", message: `There is no file ${file} on the simulated disk.` } };
}

function failed(file: string): DiskResult<never> {
  return { ok: false, error: { kind: "failed", message: `The simulated disk has an input/output error at ${file}.` } };
}

function full(file: string): DiskResult<never> {
  const message = `The simulated disk is full: ${file} could not be written. Make room, or heal the fault.`;
  return { ok: false, error: { kind: "full", message } };
}

function isSegment(name: string): boolean {
  return name.startsWith("log-");
}
