/** Reads a disk and decides whether it has everything that was ever acknowledged. Changes nothing. */

import type { Snapshot } from "../raft/types.ts";
import { type BootRecord, bootFile, decodeBootRecord } from "./boot-record.ts";
import type { Disk, Done } from "./disk.ts";
import { marksFile, type SortedFiles, sortFiles } from "./files.ts";
import { LogReader, type LogTail, unknownFormat } from "./log-reader.ts";
import { readAhead } from "./read-ahead.ts";
import { readRecord } from "./record.ts";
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
export type ValidDisk = {
  readonly kind: "valid";
  readonly boot: BootRecord;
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
  disk.list(
    step(done, (names) => {
      const files = sortFiles(names);
      readFiles(disk, identity, files, onPart, (result) => done(refuseUnknownFiles(files, result)));
      return pending;
    }),
  );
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

function readFiles(
  disk: Disk,
  identity: StorageIdentity,
  files: SortedFiles,
  onPart: OnRecoveredPart,
  done: (result: RecoveryResult) => void,
): void {
  if (!files.boot) {
    done(checkWithoutBoot(files));
    return;
  }
  disk.read(
    bootFile,
    step(done, (bytes) => {
      const boot = decodeBootRecord(bytes);
      if (boot.kind === "unknown") return unknownFormat(bootFile, boot.reason);
      if (boot.kind === "broken") return damaged(bootFile, boot.reason, null);
      const refusal = checkIdentity(boot.boot, identity);
      if (refusal !== null) return { kind: "refused", file: bootFile, reason: refusal };
      if (boot.state === "formatting") return { kind: "empty" };
      if (boot.state === "incomplete") return damaged(bootFile, "the log has lost acknowledged entries", boot.boot);
      readMarks(disk, files, done, (markedThrough) => {
        readLog(disk, new LogReader(boot.boot, markedThrough), boot.boot, files, onPart, done);
      });
      return pending;
    }),
  );
}

/** Reads from the marks file up to which record the log was flushed; 0 if there are no marks. */
function readMarks(
  disk: Disk,
  files: SortedFiles,
  done: (result: RecoveryResult) => void,
  next: (markedThrough: number) => void,
): void {
  if (!files.marks) {
    next(0);
    return;
  }
  disk.read(
    marksFile,
    step(done, (bytes) => {
      next(flushedThroughAfter(bytes, 0));
      return pending;
    }),
  );
}

function readLog(
  disk: Disk,
  log: LogReader,
  boot: BootRecord,
  files: SortedFiles,
  onPart: OnRecoveredPart,
  done: (result: RecoveryResult) => void,
): void {
  const readNext = readAhead(disk, files.segments.map(segmentFile));
  const readFrom = (position: number): void => {
    const number = files.segments[position];
    if (number === undefined) {
      readSnapshots(disk, boot, files, log, onPart, done);
      return;
    }
    readNext(
      step(done, (bytes) => {
        const problem = log.read(number, bytes, position === files.segments.length - 1);
        if (problem !== null) return problem.kind === "damaged" ? { ...problem, boot } : problem;
        readFrom(position + 1);
        return pending;
      }),
    );
  };
  readFrom(0);
}

/** Finds the newest valid snapshot that matches the log. */
function readSnapshots(
  disk: Disk,
  boot: BootRecord,
  files: SortedFiles,
  log: LogReader,
  onPart: OnRecoveredPart,
  done: (result: RecoveryResult) => void,
): void {
  // A snapshot that does not match was being installed when the power was cut. The log has no restart record for it.
  const fitting = files.snapshots.filter(({ index, term }) => log.replay.termAt(index) === term).reverse();
  let broken: Damage | null = null;
  const readFrom = (position: number): void => {
    const file = fitting[position]?.file;
    if (file === undefined) {
      done(conclude(boot, files, log, null, broken));
      return;
    }
    const readOlder = (damage: Damage): null => {
      broken ??= damage;
      readFrom(position + 1);
      return pending;
    };
    disk.read(
      file,
      step(done, (bytes) => {
        const decoded = decodeSnapshot(bytes);
        if (decoded.kind === "unknown") return unknownFormat(file, decoded.reason);
        if (decoded.kind === "broken") return readOlder({ file, offset: 0, reason: decoded.reason });
        const { snapshot, series, otherParts, lastPart } = decoded;
        const { index, term } = snapshot;
        if (snapshotFile(index, term) !== file) {
          return readOlder({ file, offset: 0, reason: `it contains the snapshot of entry ${index} in term ${term}` });
        }
        readParts(disk, series, otherParts, onPart, (result) => {
          if (result.kind === "failed" || result.kind === "refused") {
            done(result);
          } else if (result.kind === "broken") {
            readOlder(result.damage);
          } else {
            onPart(otherParts, { data: lastPart, isLast: true });
            const stored = { index, term, series, otherParts, sizeBytes: result.sizeBytes + bytes.length };
            done(conclude(boot, files, log, { snapshot, stored }, broken));
          }
        });
        return pending;
      }),
    );
  };
  readFrom(0);
}

/** The result of reading all parts but the last. */
type PartsRead =
  | { readonly kind: "valid"; readonly sizeBytes: number }
  | { readonly kind: "broken"; readonly damage: Damage }
  | Extract<Opened, { readonly kind: "failed" | "refused" }>;

/** Reads the first `count` parts in order. */
function readParts(
  disk: Disk,
  series: number,
  count: number,
  onPart: OnRecoveredPart,
  done: (result: PartsRead) => void,
): void {
  const readNext = readAhead(disk, snapshotPartsFiles(series, count));
  const readFrom = (firstPart: number, sizeBytes: number): void => {
    if (firstPart === count) {
      done({ kind: "valid", sizeBytes });
      return;
    }
    const file = snapshotPartsFile(series, firstPart);
    const broken = (offset: number, reason: string): void => done({ kind: "broken", damage: { file, offset, reason } });
    readNext((result) => {
      if (!result.ok) {
        if (result.error.kind === "missing") broken(0, "the file is missing, but other parts of the snapshot exist");
        else done({ kind: "failed", error: result.error });
        return;
      }
      let part = firstPart;
      let offset = 0;
      while (part < count && snapshotPartsFile(series, part) === file) {
        const read = readRecord(result.value, offset);
        if (read.kind === "invalid")
          return read.isIntact ? done(unknownFormat(file, read.reason)) : broken(offset, read.reason);
        if (read.record.type !== "part" || read.sequence !== part)
          return broken(offset, `part ${part} is expected here`);
        onPart(part, { data: read.record.data, isLast: false });
        offset = read.end;
        part += 1;
      }
      readFrom(part, sizeBytes + offset);
    });
  };
  readFrom(0, 0);
}

function conclude(
  boot: BootRecord,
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

/** Returned by a step that has requested another read instead of a result. */
const pending: null = null;

/** Creates a disk callback that passes the value to `next`, and the result of `next` or the disk's error to `done`. */
function step<Value>(
  done: (result: RecoveryResult) => void,
  next: (value: Value) => RecoveryResult | null,
): Done<Value> {
  return (result) => {
    const recovery = result.ok ? next(result.value) : ({ kind: "failed", error: result.error } as const);
    if (recovery !== pending) done(recovery);
  };
}
