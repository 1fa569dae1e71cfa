/** What a run needs of its nodes' data directories. `Run` also works in a browser, so it must not depend on real files. */

import type { FileCall } from "../../../../device/program/protocol/files.ts";
import type { Random } from "../../../../device/random.ts";
import type { Fate, Operation, Path } from "./operation.ts";

/** The directories of one run. A node without a process has none. */
export type NodeDirectories = { get(node: string): NodeDirectory | undefined };

/** The directory of one node, over all its starts. */
export type NodeDirectory = {
  /** The first file that the model could not follow; `null` while it has followed all. Only `wipe` resets it. */
  readonly unfollowed: Path | null;
  /** Whether a power cut could change anything. */
  readonly isDirty: boolean;
  readonly hasFiles: boolean;
  /** Follows a system call as far as `stopsAt` lets it come. Returns whether the process must not continue. */
  follow(call: FileCall, atUs: number, stopsAt: (point: StopPoint) => boolean): boolean;
  /** Call it when the process has been killed. Without `powerCut`, all that it has written stays. */
  stop(powerCut: Random | null): StoppedDisk;
  /** Undoes all that a node has written. It must not run. */
  wipe(): void;
};

/** A point at which the node could be stopped: after an operation, or after a part of a write. */
export type StopPoint = { readonly operation: Operation; readonly isPartial: boolean };

/** What a stop has found on the disk, and done to it. */
export type StoppedDisk = {
  /** The last operations before it, with a `fate` if a power cut found them unflushed. */
  readonly operations: readonly { readonly atUs: number; readonly text: string; readonly fate?: Fate | undefined }[];
  /** Of all operations: how many a power cut found unflushed, and how many of these it has lost or torn. */
  readonly unflushed: number;
  readonly damaged: number;
  /** Whether the last operation has taken data away, or is incomplete. A program usually means to continue then. */
  readonly isMidUpdate: boolean;
};

/** The files that a node has at the end of a run. Their paths begin with `data`, `project` or `parent`, and have `/`. */
export type WrittenFiles = {
  readonly node: string;
  readonly kept: readonly { readonly path: string; readonly bytes: Uint8Array }[];
  /** Those beyond the limits. */
  readonly omitted: readonly string[];
};

/** A crash or a power cut of a node that has files. */
export type DiskStop = StoppedDisk & {
  readonly node: string;
  readonly kind: "crash" | "power-cut";
  readonly atUs: number;
};
