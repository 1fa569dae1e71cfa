/** Simulates disk faults, for benches of local processes. */

import type { DiskError, Done, SegmentDisk } from "../../storage/disk.ts";
import type { DiskCondition } from "../orders.ts";
import { wrapDisk } from "./wrapped-disk.ts";

/** A condition that can be changed, for all folders on one disk. */
export type DiskFaults = {
  /** Returns a disk that has the condition. */
  wrap(disk: SegmentDisk): SegmentDisk;
  /** Changes the condition. When a disk is no longer stalled, pending operations complete in order. */
  setCondition(condition: DiskCondition): void;
};

/** The condition is healthy at first. */
export function createDiskFaults(): DiskFaults {
  let condition: DiskCondition = { kind: "healthy" };
  const pending: (() => void)[] = [];

  function finish(callback: () => void): void {
    if (condition.kind === "stalled") pending.push(callback);
    else callback();
  }

  /** Delays `done` while the disk is stalled. */
  function unlessStalled<Value>(done: Done<Value>): Done<Value> {
    return (result) => finish(() => done(result));
  }

  /** Also delays `done` if the disk is slow. For flushes and replacements. */
  function slowed(done: Done<null>): Done<null> {
    if (condition.kind !== "slow") return unlessStalled(done);
    const endMs = performance.now() + condition.flushUs / 1000;
    return (result) => {
      const leftMs = Math.max(0, Math.ceil(endMs - performance.now()));
      setTimeout(() => finish(() => done(result)), leftMs);
    };
  }

  function fail(file: string, done: Done<null>): void {
    setImmediate(() => finish(() => done({ ok: false, error: full(file) })));
  }

  return {
    setCondition(next) {
      condition = next;
      while (condition.kind !== "stalled") {
        const callback = pending.shift();
        if (callback === undefined) return;
        callback();
      }
    },
    wrap(disk) {
      /** Files with lost bytes. They fail even when there is space again, since nothing may be appended after a gap. */
      const broken = new Set<string>();
      return {
        ...wrapDisk(() => disk, unlessStalled),
        append(file, bytes) {
          if (condition.kind === "full") broken.add(file);
          if (!broken.has(file)) disk.append(file, bytes);
        },
        flush(file, done) {
          if (condition.kind === "full") broken.add(file);
          if (broken.has(file)) fail(file, done);
          else disk.flush(file, slowed(done));
        },
        replace(file, bytes, done) {
          if (condition.kind === "full") {
            fail(file, done);
            return;
          }
          broken.delete(file);
          disk.replace(file, bytes, slowed(done));
        },
        truncate(file, lengthBytes, done) {
          broken.delete(file);
          disk.truncate(file, lengthBytes, slowed(done));
        },
        remove(file, done) {
          broken.delete(file);
          disk.remove(file, unlessStalled(done));
        },
      };
    },
  };
}

function full(file: string): DiskError {
  return { kind: "full", message: `${file} could not be written: the disk is full (simulated).` };
}
