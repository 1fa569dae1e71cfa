/**
 * One node's data directory in the simulator. The program works on real files, and a model follows its system calls. When the
 * node is stopped, the model decides what is left, and the real files are rewritten to match.
 *
 * That is sound only while the model has seen every change. So it is compared with the real files first. After a difference it is
 * never used again, and a power cut is only a crash.
 */

import type { FileCall } from "../../../../device/program/protocol/files.ts";
import type { Random } from "../../../../device/random.ts";
import { CallDecoder, UnreportedChange } from "./call-decoder.ts";
import { FileTree } from "./file-tree.ts";
import type { NodeDirectory, StopPoint, StoppedDisk } from "./node-directory.ts";
import { type Fate, type Operation, operationText, type Path } from "./operation.ts";
import { findDifference, realEntries, writeTree } from "./real-files.ts";

/** Linux checks for a fatal signal between the pages of a write. */
const pageBytes = 4_096;
const recentMax = 8;
/** The model keeps each file in memory twice. */
const fileBytesMax = 256 << 20;

/** A real directory and its model. */
export class DataDirectory implements NodeDirectory {
  readonly path: string;
  unfollowed: Path | null = null;
  #tree = new FileTree();
  /** That of the running process. */
  #decoder: CallDecoder;
  /** The last operations of the running process. */
  #recent: (StopPoint & { readonly atUs: number })[] = [];
  /** Set if the process is to be stopped within a call. At this path, the real files are ahead of the model. */
  #interrupted: Path | null = null;

  constructor(path: string) {
    this.path = path;
    this.#decoder = new CallDecoder(path, this.#tree);
  }

  get isDirty(): boolean {
    return this.unfollowed === null && this.#tree.isDirty;
  }

  get hasFiles(): boolean {
    const [_root, first] = realEntries(this.path);
    return first !== undefined;
  }

  follow(call: FileCall, atUs: number, stopsAt: (point: StopPoint) => boolean): boolean {
    if (this.unfollowed !== null) return false;
    try {
      const operations = this.#decoder.operationsOf(call);
      for (let next = operations.next(); !next.done; next = operations.next()) {
        const part = firstPartOf(next.value);
        const isPartial = part !== null && stopsAt({ operation: part, isPartial: true });
        const point = { operation: isPartial ? part : next.value, isPartial };
        this.#apply(point, atUs);
        if (!(isPartial || stopsAt(point))) continue;
        if (isPartial || !operations.next().done) this.#interrupted = "path" in call ? call.path : next.value.path;
        return true;
      }
    } catch (error) {
      if (!(error instanceof UnreportedChange)) throw error;
      this.unfollowed = error.path;
    }
    return false;
  }

  stop(powerCut: Random | null): StoppedDisk {
    const mayChange = powerCut !== null || this.#interrupted !== null;
    if (mayChange) this.unfollowed ??= findDifference(this.path, this.#tree, this.#interrupted);
    const isFollowed = this.unfollowed === null;
    const fates = powerCut !== null && isFollowed ? this.#tree.cutPower(powerCut) : new Map<Operation, Fate>();
    const damaged = [...fates.values()].filter((fate) => fate !== "kept").length;
    if (isFollowed && (damaged > 0 || this.#interrupted !== null)) writeTree(this.path, this.#tree);
    const recent = isFollowed ? this.#recent : [];
    const operations = recent.map(({ atUs, operation, isPartial }) => ({
      atUs,
      text: operationText(operation) + (isPartial ? ", the first part of a longer write" : ""),
      fate: fates.get(operation),
    }));
    const last = recent.at(-1);
    const isMidUpdate = last !== undefined && (last.isPartial || !["write", "flush"].includes(last.operation.kind));
    this.#forgetProcess();
    return { operations, unflushed: fates.size, damaged, isMidUpdate };
  }

  wipe(): void {
    this.#tree = new FileTree();
    this.unfollowed = null;
    writeTree(this.path, this.#tree);
    this.#forgetProcess();
  }

  #apply(point: StopPoint, atUs: number): void {
    const { operation } = point;
    if (endOf(operation) > fileBytesMax || !this.#tree.apply(operation)) throw new UnreportedChange(operation.path);
    this.#recent = [...this.#recent.slice(1 - recentMax), { ...point, atUs }];
  }

  #forgetProcess(): void {
    this.#decoder = new CallDecoder(this.path, this.#tree);
    this.#recent = [];
    this.#interrupted = null;
  }
}

/** About half of a write that is longer than a page; `null` for any other operation. */
function firstPartOf(operation: Operation): Operation | null {
  if (operation.kind !== "write" || operation.bytes.length <= pageBytes) return null;
  const { position, bytes } = operation;
  const lastBoundary = Math.ceil((position + bytes.length) / pageBytes) - 1;
  const boundary = Math.ceil((Math.floor(position / pageBytes) + lastBoundary) / 2);
  return { ...operation, bytes: bytes.subarray(0, boundary * pageBytes - position) };
}

function endOf(operation: Operation): number {
  if (operation.kind === "write") return operation.position + operation.bytes.length;
  return operation.kind === "truncate" ? operation.length : 0;
}
