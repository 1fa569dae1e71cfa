/** A batch in a file: the eight bytes before it, and a reader that verifies both. */

import { int64At, joinBytes, viewOf } from "../../bytes.ts";
import { crc32c } from "../../crc32c.ts";
import { type Task, unlessMissing } from "../../storage/task.ts";
import { batchFormat, fieldAt } from "../batch/header.ts";
import { type Batch, type BatchHeader, batchHeaderBytes, hasValidChecksum, readBatchHeader } from "../batch/index.ts";
import { type LogDisk, saltOf } from "./log-disk.ts";
import { logOf } from "./names.ts";

/** The bytes that a frame has before its batch. */
export const prefixBytes = 8;

/** How much of a file one step reads, unless a batch is larger. */
export const stepBytes = 256 * 1_024;

const headBytes = prefixBytes + batchHeaderBytes;

/** Copies a batch into a frame, which must be sealed before it is written. */
export function frameOf(batch: Uint8Array): Uint8Array {
  const frame = new Uint8Array(prefixBytes + batch.length);
  frame.set(batch, prefixBytes);
  return frame;
}

/** Writes the prefix of a frame for its position in a file that is durable up to `durableBytes`. */
export function sealFrame(frame: Uint8Array, position: number, durableBytes: number, salt: number): void {
  const view = viewOf(frame);
  view.setUint32(4, durableBytes);
  view.setUint32(0, checksumOf(frame, position ^ salt));
}

/** Reads the batches of a file in order. A missing file counts as empty. */
export class FrameReader {
  /** Where the next frame starts. */
  position: number;
  readonly #disk: LogDisk;
  readonly #file: string;
  readonly #salt: number;
  readonly #chunkBytes: number;
  /** The bytes from `position` on that have been read. */
  #ahead: Uint8Array = new Uint8Array(0);

  constructor(disk: LogDisk, file: string, position = 0, chunkBytes = stepBytes) {
    this.#disk = disk;
    this.#file = file;
    this.#salt = saltOf(disk, logOf(file) ?? "");
    this.position = position;
    this.#chunkBytes = chunkBytes;
  }

  /** The next batch; `null` at the end of the file, or at a frame that is not valid. */
  *next(): Task<Batch | null> {
    // A bit may flip on its way from the disk, so only a second failure counts.
    for (let attempt = 0; attempt < 2; attempt += 1) {
      if (this.#ahead.length < headBytes) yield* this.#readMore(headBytes);
      const frameBytes = sizeOf(this.#ahead, this.position, this.#salt);
      if (frameBytes !== null && this.#ahead.length < frameBytes) yield* this.#readMore(frameBytes);
      const batch = this.nextInMemory();
      if (batch !== null) return batch;
      this.#ahead = new Uint8Array(0);
    }
    return null;
  }

  /** The next batch, if it is valid and needs no further read. */
  nextInMemory(): Batch | null {
    const frameBytes = sizeOf(this.#ahead, this.position, this.#salt);
    if (frameBytes === null || frameBytes > this.#ahead.length) return null;
    const bytes = this.#ahead.subarray(prefixBytes, frameBytes);
    const header = readBatchHeader(bytes);
    if (header === null || !hasValidChecksum(bytes)) return null;
    this.#ahead = this.#ahead.subarray(frameBytes);
    this.position += frameBytes;
    return { header, bytes };
  }

  /** The fields of the next batch that its frame protects, even if the rest is damaged; `null` if they are too. */
  *head(): Task<Pick<BatchHeader, "baseOffset" | "leaderEpoch" | "sizeBytes"> | null> {
    const bytes = yield* this.#read(this.position, headBytes);
    const frameBytes = sizeOf(bytes, this.position, this.#salt);
    if (frameBytes === null) return null;
    const view = viewOf(bytes.subarray(prefixBytes));
    return {
      baseOffset: int64At(view, fieldAt.baseOffset),
      leaderEpoch: view.getInt32(fieldAt.leaderEpoch),
      sizeBytes: frameBytes - prefixBytes,
    };
  }

  /** Moves past a damaged frame, to the next one with a valid head. Returns false, and stays, if there is none. */
  *skip(): Task<boolean> {
    const frameBytes = sizeOf(yield* this.#read(this.position, headBytes), this.position, this.#salt);
    for (let start = this.position + (frameBytes ?? 1); ; start += stepBytes) {
      const chunk = yield* this.#read(start, stepBytes + headBytes);
      const [at] = headsIn(chunk, start, this.#salt);
      if (at !== undefined) {
        this.position = start + at;
        this.#ahead = chunk.subarray(at);
        return true;
      }
      if (chunk.length <= stepBytes) return false;
    }
  }

  /** Classifies the bytes from `position` on. They are `lost` if a later frame shows that they had been durable. */
  *rest(): Task<"zeros" | "torn" | "lost"> {
    let isZeros = true;
    for (let start = this.position; ; start += stepBytes) {
      const chunk = yield* this.#read(start, stepBytes + headBytes);
      isZeros &&= chunk.every((byte) => byte === 0);
      for (const at of isZeros ? [] : headsIn(chunk, start, this.#salt)) {
        if (viewOf(chunk).getUint32(at + 4) > this.position) return "lost";
      }
      if (chunk.length <= stepBytes) return isZeros ? "zeros" : "torn";
    }
  }

  *#readMore(neededBytes: number): Task<void> {
    const { length } = this.#ahead;
    const more = yield* this.#read(this.position + length, Math.max(neededBytes - length, this.#chunkBytes));
    this.#ahead = length === 0 ? more : joinBytes([this.#ahead, more]);
  }

  *#read(position: number, lengthBytes: number): Task<Uint8Array> {
    const bytes = yield* unlessMissing<Uint8Array>((done) =>
      this.#disk.readPart(this.#file, position, lengthBytes, done),
    );
    return bytes ?? new Uint8Array(0);
  }
}

/** Where valid heads start within one step of a chunk, which was read at `position`. */
function* headsIn(chunk: Uint8Array, position: number, salt: number): Generator<number, void> {
  for (let at = 0; at < Math.min(stepBytes, chunk.length); at += 1) {
    if (chunk[at + prefixBytes + fieldAt.format] !== batchFormat) continue;
    if (sizeOf(chunk.subarray(at), position + at, salt) !== null) yield at;
  }
}

/** The size of the frame at the start of `bytes`; `null` unless its head is complete and valid. */
function sizeOf(bytes: Uint8Array, position: number, salt: number): number | null {
  if (bytes.length < headBytes || bytes[prefixBytes + fieldAt.format] !== batchFormat) return null;
  const view = viewOf(bytes);
  const foundSalt = (view.getUint32(0) ^ checksumOf(bytes, position)) >>> 0;
  if (foundSalt !== salt && foundSalt !== 0) return null;
  return prefixBytes + fieldAt.leaderEpoch + view.getUint32(prefixBytes + fieldAt.length);
}

/** Includes the position, so that a frame is not valid as a misdirected write, or as the value of a record. */
function checksumOf(frame: Uint8Array, position: number): number {
  return (crc32c(frame, 4, prefixBytes + fieldAt.attributes) ^ position) >>> 0;
}
