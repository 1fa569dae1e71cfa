/** Visits the records of batches in short steps, however far they expand. */

import type { SegmentDisk } from "../../storage/index.ts";
import type { Task } from "../../storage/task.ts";
import { type Batch, type BatchRecord, type Decompressors, recordsIn } from "../batch/index.ts";
import { stepBytes } from "./frames.ts";

/** Visiting a record takes about as long as this many of its bytes. */
const recordCostBytes = 64;

/** The walker of one task. */
export class RecordWalker {
  readonly #disk: SegmentDisk;
  readonly #decompressors: Decompressors;
  /** The work since the last pause. */
  #workBytes = 0;

  constructor(disk: SegmentDisk, decompressors: Decompressors) {
    this.#disk = disk;
    this.#decompressors = decompressors;
  }

  /** Calls `visit` for each record while it returns true. Returns false if the records cannot be read. */
  *walk(batch: Batch, visit: (record: BatchRecord) => boolean): Task<boolean> {
    const records = recordsIn(batch, this.#decompressors);
    for (;;) {
      if (this.#workBytes >= stepBytes) yield* this.pause();
      const step = records.next();
      if (step.done) {
        // Finding the problem may have taken a whole decompression.
        if (step.value !== null && step.value !== "noDecompressor") this.#workBytes = stepBytes;
        return step.value === null;
      }
      this.#workBytes += recordCostBytes + step.value.encoded.length;
      if (!visit(step.value)) return true;
    }
  }

  /** Ends this turn of the event loop. Pure code has no timer, so it uses an empty read and ignores the result. */
  *pause(): Task<void> {
    this.#workBytes = 0;
    yield (resume) => this.#disk.readPart("pause", 0, 0, () => resume());
  }
}
