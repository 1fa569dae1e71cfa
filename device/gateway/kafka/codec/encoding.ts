/** What differs between the classic and the flexible encoding: lengths and tagged fields. */

import { ByteReader } from "../../../byte-reader.ts";
import { ByteWriter } from "../../../byte-writer.ts";

/**
 * The most items in all lists of one request: enough for all topics and partitions of a cluster. An item can be one
 * byte, so this bounds time and heap.
 */
export const itemsMax = 2_048;

/** The most bytes in all strings of one request, for the same reason. */
export const textBytesMax = 256 * 1_024;

/** The size of a length in the classic encoding. The flexible one has a varint of the length + 1. */
type LengthSize = "int16" | "int32";

/** Reads one message. */
export class MessageReader extends ByteReader {
  /** Both are set once the header has been read. */
  version = 0;
  isFlexible = false;
  #itemsLeft = itemsMax;
  #textBytesLeft = textBytesMax;

  /** The number of items so far, unless the limits are lifted. */
  get items(): number {
    return itemsMax - this.#itemsLeft;
  }

  /** Limits the message only by its frame. A response may list far more than its request did. */
  liftLimits(): void {
    this.#itemsLeft = Number.POSITIVE_INFINITY;
    this.#textBytesLeft = Number.POSITIVE_INFINITY;
  }

  /** The length of a string, of bytes or of a list; -1 for `null`. */
  length(size: LengthSize): number {
    return this.isFlexible ? this.unsignedVarint() - 1 : this[size]();
  }

  /** Fails if the rest of the message cannot have that many items. */
  expectItems(count: number): void {
    this.#itemsLeft -= count;
    if (count < 0 || count > this.left || this.#itemsLeft < 0) this.fail();
  }

  /** Fails if the message has too much text. */
  expectText(length: number): void {
    this.#textBytesLeft -= length;
    if (this.#textBytesLeft < 0) this.fail();
  }

  skipTags(): void {
    if (!this.isFlexible) return;
    const count = this.unsignedVarint();
    this.expectItems(count);
    for (let skipped = 0; skipped < count && !this.isMalformed; skipped += 1) {
      this.unsignedVarint();
      this.discard(this.unsignedVarint());
    }
  }
}

/** Writes one message. */
export class MessageWriter extends ByteWriter {
  /** Both are set once the header has been written. */
  version = 0;
  isFlexible = false;

  /** The length of a string, of bytes or of a list; -1 for `null`. */
  length(size: LengthSize, length: number): void {
    if (this.isFlexible) this.unsignedVarint(length + 1);
    else this[size](length);
  }

  /** Bytes after their length. */
  sized(size: LengthSize, bytes: Uint8Array | null): void {
    this.length(size, bytes?.length ?? -1);
    if (bytes !== null) this.bytes(bytes);
  }

  noTags(): void {
    if (this.isFlexible) this.unsignedVarint(0);
  }
}
