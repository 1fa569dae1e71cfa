/** Reads a disk and decides whether it has everything that was ever acknowledged. Changes nothing. */

import type { Snapshot } from "../raft/types.ts";
import { type BootContent, type BootRecord, bootFile, decodeBootRecord } from "./boot-record.ts";
import type { Disk, DiskError } from "./disk.ts";
import { marksFile, type SortedFiles, sortFiles } from "./files.ts";
import { LogReader, type LogTail, unknownFormat } from "./log-reader.ts";
import { readAhead } from "./read-ahead.ts";
import { digestWith, readRecord } from "./record.ts";
import { firstLabel } from "./sealed-text.ts";
import { flushedThroughAfter, segmentFile } from "./segment.ts";
import {
  decodeSnapshot,
  type SnapshotName,
  type SnapshotPartsName,
  type StoredSnapshot,
  snapshotFile,
  snapshotPartsFile,
  snapshotPartsFiles,
} from "./snapshot-file.ts";
import type { Damage, OnRecoveredPart, Opened, StorageIdentity } from "./storage.ts";

/** The contents of a disk, or why it cannot be used. */
export type RecoveryResult = Exclude<Opened, { readonly kind: "ready" }> | ValidDisk;

/** The contents of a disk on which nothing is missing. */
export type ValidDisk = BootContent & {
  readonly kind: "valid";
  readonly log: LogReader;
  readonly tail: LogTail;
  readonly snapshot: FoundSnapshot | null;
  readonly damagedSnapshot: Damage | null;
  /** Files that complete snapshots which are superseded, broken or were never installed. */
  readonly superfluousSnapshots: readonly string[];
  /** The files with their other parts, which may be removed later. */
  readonly superfluousParts: readonly SnapshotPartsName[];
  /** The series number for the next snapshot. */
  readonly nextSeries: number;
  readonly foreignFiles: readonly string[];
};

/** A snapshot that was read, and its files on the disk. */
export type FoundSnapshot = { readonly snapshot: Snapshot; readonly stored: StoredSnapshot };

/** Reads the whole disk. */
export function recover(
  disk: Disk,
  identity: StorageIdentity,
  onPart: OnRecoveredPart,
  done: (result: RecoveryResult) => void,
): void {
  disk.list((listed) => {
    if (!listed.ok) return done({ kind: "failed", error: listed.error });
    const files = sortFiles(listed.value);
    new Recovery(disk, files, onPart, (result) => done(refuseUnknownFiles(files, result))).start(identity);
  });
}

/** What seems to be missing may be in a file whose name only another version knows. */
function refuseUnknownFiles({ foreign }: SortedFiles, result: RecoveryResult): RecoveryResult {
  const file = foreign.find((name) => /^(?:log|snapshot)-/.test(name));
  if (result.kind !== "damaged" || file === undefined) return result;
  const { file: other, reason } = result.damage;
  return unknownFormat(
    file,
    `this version does not know the file, and cannot open the log without it (${other}: ${reason})`,
  );
}

/** Reads the files of a disk one after the other. Each step either requests a read or calls `done`. */
class Recovery {
  readonly #disk: Disk;
  readonly #files: SortedFiles;
  readonly #onPart: OnRecoveredPart;
  readonly #done: (result: RecoveryResult) => void;
  #stored: Omit<BootContent, "boot"> = { label: firstLabel };

  constructor(disk: Disk, files: SortedFiles, onPart: OnRecoveredPart, done: (result: RecoveryResult) => void) {
    this.#disk = disk;
    this.#files = files;
    this.#onPart = onPart;
    this.#done = done;
  }

  /** Reads the boot record, then the marks, the log and the snapshot. */
  start(identity: StorageIdentity): void {
    const done = this.#done;
    if (!this.#files.boot) {
      done(checkWithoutBoot(this.#files));
      return;
    }
    this.#read(bootFile, (bytes) => {
      const record = decodeBootRecord(bytes);
      if (record.kind === "unknown") return done(unknownFormat(bootFile, record.reason));
      if (record.kind === "broken") return done(damaged(bootFile, record.reason, null));
      const { boot, state } = record;
      this.#stored = record;
      const refusal = checkIdentity(boot, identity);
      if (refusal !== null) return done({ kind: "refused", file: bootFile, reason: refusal });
      if (state === "formatting") return done({ kind: "empty" });
      if (state === "incomplete") return done(damaged(bootFile, "the log has lost acknowledged entries", boot));
      if (!this.#files.marks) return this.#readLog(boot, 0);
      this.#read(marksFile, (marks) => this.#readLog(boot, flushedThroughAfter(marks, 0)));
    });
  }

  /** `markedThrough`: up to which record the log was flushed, according to the marks file. */
  #readLog(boot: BootRecord, markedThrough: number): void {
    const { segments } = this.#files;
    const log = new LogReader(boot, markedThrough);
    const readNext = readAhead(this.#disk, segments.map(segmentFile));
    const readFrom = (position: number): void => {
      const number = segments[position];
      if (number === undefined) {
        this.#readSnapshots(boot, log);
        return;
      }
      readNext((result) => {
        if (!result.ok) return this.#fail(result);
        const problem = log.read(number, result.value, position === segments.length - 1);
        if (problem === null) readFrom(position + 1);
        else this.#done(problem.kind === "damaged" ? { ...problem, boot } : problem);
      });
    };
    readFrom(0);
  }

  /** Finds the newest valid snapshot that matches the log. */
  #readSnapshots(boot: BootRecord, log: LogReader): void {
    // A snapshot that does not match was being installed when the power was cut. The log has no restart record for it.
    const fitting = this.#files.snapshots.filter(({ index, term }) => log.replay.termAt(index) === term);
    const readNewest = (firstDamage: Damage | null): void => {
      const finish = (found: FoundSnapshot | null) =>
        this.#done(conclude({ ...this.#stored, boot }, this.#files, log, found, firstDamage));
      const file = fitting.pop()?.file;
      if (file === undefined) finish(null);
      else this.#readSnapshot(file, log, finish, (damage) => readNewest(firstDamage ?? damage));
    };
    readNewest(null);
  }

  #readSnapshot(
    file: string,
    log: LogReader,
    found: (snapshot: FoundSnapshot) => void,
    broken: (damage: Damage) => void,
  ): void {
    this.#read(file, (bytes) => {
      const decoded = decodeSnapshot(bytes);
      if (decoded.kind === "unknown") return this.#done(unknownFormat(file, decoded.reason));
      if (decoded.kind === "broken") return broken({ file, offset: 0, reason: decoded.reason });
      const { snapshot, series, otherParts, lastPart, origin } = decoded;
      const { index, term } = snapshot;
      if (snapshotFile(index, term) !== file) {
        return broken({ file, offset: 0, reason: `it contains the snapshot of entry ${index} in term ${term}` });
      }
      if (origin !== null && origin.founding !== log.replay.founding?.id) {
        return broken({ file, offset: 0, reason: "it belongs to another cluster than the log" });
      }
      this.#readParts(series, otherParts, broken, (sizeBytes, digest) => {
        if (origin !== null && origin.digest !== digest) {
          return broken({ file, offset: 0, reason: "its other parts are those of another snapshot" });
        }
        this.#onPart(otherParts, { data: lastPart, isLast: true });
        found({ snapshot, stored: { index, term, series, otherParts, sizeBytes: sizeBytes + bytes.length } });
      });
    });
  }

  /** Reads the first `count` parts in order, and passes their size and digest to `next`. */
  #readParts(
    series: number,
    count: number,
    broken: (damage: Damage) => void,
    next: (sizeBytes: number, digest: number) => void,
  ): void {
    const readNext = readAhead(this.#disk, snapshotPartsFiles(series, count));
    let digest = 0;
    const readFrom = (firstPart: number, sizeBytes: number): void => {
      if (firstPart === count) {
        next(sizeBytes, digest);
        return;
      }
      const file = snapshotPartsFile(series, firstPart);
      readNext((result) => {
        if (!result.ok) {
          const reason = "the file is missing, but other parts of the snapshot exist";
          return result.error.kind === "missing" ? broken({ file, offset: 0, reason }) : this.#fail(result);
        }
        let part = firstPart;
        let offset = 0;
        while (part < count && snapshotPartsFile(series, part) === file) {
          const read = readRecord(result.value, offset);
          if (read.kind === "invalid") {
            const { reason } = read;
            return read.isIntact ? this.#done(unknownFormat(file, reason)) : broken({ file, offset, reason });
          }
          if (read.record.type !== "part" || read.sequence !== part) {
            return broken({ file, offset, reason: `part ${part} is expected here` });
          }
          this.#onPart(part, { data: read.record.data, isLast: false });
          digest = digestWith(digest, result.value, offset);
          offset = read.end;
          part += 1;
        }
        readFrom(part, sizeBytes + offset);
      });
    };
    readFrom(0, 0);
  }

  #read(file: string, next: (bytes: Uint8Array) => void): void {
    this.#disk.read(file, (result) => (result.ok ? next(result.value) : this.#fail(result)));
  }

  #fail({ error }: { readonly error: DiskError }): void {
    this.#done({ kind: "failed", error });
  }
}

function conclude(
  { boot, label, exclusion }: BootContent,
  files: SortedFiles,
  log: LogReader,
  snapshot: FoundSnapshot | null,
  damagedSnapshot: Damage | null,
): RecoveryResult {
  const { tail } = log;
  const { baseIndex } = log.replay;
  const [oldest] = log.segments;
  if (oldest === undefined || tail === null)
    return damaged(segmentFile(1), "the disk is formatted, but has no log", boot);
  if (snapshot === null && baseIndex > 0) {
    const reason = `the log starts after entry ${baseIndex}, and there is no snapshot of the entries before`;
    return damagedSnapshot === null
      ? damaged(oldest.file, reason, boot)
      : { kind: "damaged", damage: damagedSnapshot, boot };
  }
  const isSuperfluous = ({ index, term }: SnapshotName): boolean =>
    index !== snapshot?.stored.index || term !== snapshot.stored.term;
  const superfluousParts = files.snapshotParts.filter(({ series }) => series !== snapshot?.stored.series);
  return {
    kind: "valid",
    boot,
    label,
    ...(exclusion && { exclusion }),
    log,
    tail,
    snapshot,
    damagedSnapshot,
    superfluousSnapshots: files.snapshots.filter(isSuperfluous).map(({ file }) => file),
    superfluousParts,
    nextSeries: superfluousParts.reduce(
      (next, { series }) => Math.max(next, series + 1),
      (snapshot?.stored.series ?? 0) + 1,
    ),
    foreignFiles: files.foreign,
  };
}

function checkWithoutBoot(files: SortedFiles): RecoveryResult {
  if (files.segments.length === 0 && files.snapshots.length === 0) return { kind: "empty" };
  return damaged(bootFile, "the file is missing, but a log or snapshots exist", null);
}

function checkIdentity(boot: BootRecord, identity: StorageIdentity): string | null {
  if (boot.cluster === identity.cluster && boot.board === identity.board) return null;
  const found = `board ${boot.board} of cluster ${boot.cluster}`;
  return `the disk belongs to ${found}, and this is board ${identity.board} of cluster ${identity.cluster}`;
}

function damaged(file: string, reason: string, boot: BootRecord | null): RecoveryResult {
  return { kind: "damaged", damage: { file, offset: 0, reason }, boot };
}
