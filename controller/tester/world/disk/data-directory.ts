/**
 * One node's files in the simulator. The program works on real files, and a model follows its system calls. When the
 * node is stopped, the model decides what is left, and the real files are rewritten to match.
 *
 * That is sound only while the model has seen every change. So it is compared with the real files first. After a difference it is
 * never used again, and a power cut is only a crash.
 */

import type { FileCall } from "../../../../device/program/protocol/files.ts";
import type { Random } from "../../../../device/random.ts";
import { namesIn } from "../../../base/file-system.ts";
import { CallDecoder, UnreportedChange } from "./call-decoder.ts";
import type { NodeFolder } from "./copies/node-folder.ts";
import type { FileTree } from "./file-tree.ts";
import type { NodeDirectory, StopPoint, StoppedDisk } from "./node-directory.ts";
import { type Fate, type Operation, operationText, type Path } from "./operation.ts";
import { RealFiles } from "./real-files.ts";

/** Linux checks for a fatal signal between the pages of a write. */
const pageBytes = 4_096;
const recentMax = 8;
/** The model keeps each file in memory twice. */
const fileBytesMax = 256 << 20;

/** A node's real files and their model. */
export class DataDirectory implements NodeDirectory {
  unfollowed: Path | null = null;
  readonly #data: string;
  readonly #folder: NodeFolder | null;
  readonly #files: RealFiles;
  #tree: FileTree;
  /** That of the running process. */
  #decoder: CallDecoder;
  /** The last operations of the running process. */
  #recent: (StopPoint & { readonly atUs: number })[] = [];
  /** Set if the process is to be stopped within a call. At this path, the real files are ahead of the model. */
  #interrupted: Path | null = null;

  /** @param folder Has the node's copy of the project. Without it, only the data directory is followed. */
  constructor(data: string, folder: NodeFolder | null = null) {
    this.#data = data;
    this.#folder = folder;
    this.#files = new RealFiles(data, folder?.project ?? null);
    this.#tree = this.#files.createTree();
    this.#decoder = new CallDecoder(this.#files, this.#tree);
  }

  get isDirty(): boolean {
    return this.unfollowed === null && this.#tree.isDirty;
  }

  get hasFiles(): boolean {
    return namesIn(this.#data).length > 0 || (this.#folder?.project.findChanges().length ?? 0) > 0;
  }

  follow(call: FileCall, atUs: number, stopsAt: (point: StopPoint) => boolean): boolean {
    // A crash after a commit needs no model.
    if (this.unfollowed !== null && call.call !== "commit") return false;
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
    if (mayChange) this.unfollowed ??= this.#files.findDifference(this.#tree, this.#interrupted);
    const isFollowed = this.unfollowed === null;
    const fates = powerCut !== null && isFollowed ? this.#tree.cutPower(powerCut) : new Map<Operation, Fate>();
    const damaged = [...fates.values()].filter((fate) => fate !== "kept").length;
    if (isFollowed && (damaged > 0 || this.#interrupted !== null)) this.#files.write(this.#tree);
    const recent = this.#recent.filter(({ operation }) => isFollowed || operation.kind === "commit");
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
    this.#tree = this.#files.createTree();
    this.unfollowed = null;
    if (this.#folder === null) this.#files.write(this.#tree);
    else this.#folder.reset();
    this.#forgetProcess();
  }

  #apply(point: StopPoint, atUs: number): void {
    const { operation } = point;
    if (endOf(operation) > fileBytesMax || !this.#tree.apply(operation)) throw new UnreportedChange(operation.path);
    this.#recent = [...this.#recent.slice(1 - recentMax), { ...point, atUs }];
  }

  #forgetProcess(): void {
    this.#decoder = new CallDecoder(this.#files, this.#tree);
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
