/** One file of a simulated disk: its content, and the part that would survive a power cut. */

import type { Random } from "../../device/random.ts";
import { drawTear, sectorBytes, sectorRanges } from "./tears.ts";

/** A file of a `SimDisk`. */
export class SimFile {
  /** Grows by doubling, up to `roomMax`; only the first `length` bytes are content. */
  #bytes: Uint8Array;
  #length: number;
  /** Bytes before this offset survive a power cut; later ones are only in the operating system's memory. */
  #durableLength: number;
  /**
   * Bytes before this offset were durable before the last flush began. Bits flip only here, because a log cannot
   * distinguish a corrupt last flush from a torn one.
   */
  #settledLength: number;
  /** Whether the file's name is durable. */
  #named: boolean;
  /** Whether a bit was flipped. A second one could hide the first. */
  #corrupt = false;
  /** Whether an append of this process failed since the last flush because the disk was full. */
  overflowed = false;

  private constructor(bytes: Uint8Array, durable: boolean) {
    this.#bytes = bytes;
    this.#length = bytes.length;
    this.#durableLength = durable ? bytes.length : 0;
    this.#settledLength = this.#durableLength;
    this.#named = durable;
  }

  /** Creates a file that begins with an append. */
  static appended(): SimFile {
    return new SimFile(new Uint8Array(0), false);
  }

  /** Creates a file with durable content. It takes over `bytes`. */
  static replaced(bytes: Uint8Array): SimFile {
    return new SimFile(bytes, true);
  }

  get length(): number {
    return this.#length;
  }

  append(bytes: Uint8Array): void {
    const end = this.#length + bytes.length;
    if (end > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(bytesMin, end + Math.min(end, roomMax)));
      larger.set(this.#bytes.subarray(0, this.#length));
      this.#bytes = larger;
    }
    this.#bytes.set(bytes, this.#length);
    this.#length = end;
  }

  /** Completes a flush that was requested when the file had this length. */
  flushed(length: number): void {
    this.#named = true;
    if (length <= this.#durableLength) return;
    this.#settledLength = this.#durableLength;
    this.#durableLength = length;
  }

  /** Shortens the file and makes it durable. Its new end counts as the last flush, so no bit flips before another. */
  truncate(length: number): void {
    this.#length = Math.min(length, this.#length);
    this.#durableLength = 0;
    this.#settledLength = 0;
    this.overflowed = false;
    this.flushed(this.#length);
  }

  content(start = 0, end = Infinity): Uint8Array {
    return this.#bytes.slice(start, Math.min(end, this.#length));
  }

  durableContent(): Uint8Array | null {
    return this.#named ? this.#bytes.slice(0, this.#durableLength) : null;
  }

  /** Loses a random part of what was not flushed. Returns whether the file still exists. */
  cutPower(random: Random): boolean {
    if (!this.#named && random.chance(1, 2)) return false;
    if (this.#length > this.#durableLength) this.#tear(random);
    this.#durableLength = this.#length;
    this.#named = true;
    return true;
  }

  /** Loses all bytes that were not flushed, their end, some of their sectors, or none. */
  #tear(random: Random): void {
    const tear = drawTear(random);
    if (tear === "lost") this.#length = this.#durableLength;
    else if (tear === "anywhere") this.#length = random.between(this.#durableLength, this.#length);
    else if (tear === "holes") this.#loseSectors(random);
  }

  /** Loses random sectors: the sectors of one flush reach the disk in any order. */
  #loseSectors(random: Random): void {
    for (const [start, end] of sectorRanges(this.#durableLength, this.#length)) {
      if (random.chance(1, 2)) this.#bytes.fill(0, start, end);
    }
  }

  /** Overwrites the last 512 bytes with zeros, durable or not. */
  loseTail(): void {
    this.#bytes.fill(0, Math.max(0, this.#length - sectorBytes), this.#length);
  }

  /** The number of bytes in which a bit may flip. */
  get corruptibleLength(): number {
    return this.#corrupt ? 0 : this.#settledLength;
  }

  /** Flips a bit permanently. */
  rot(offset: number, bit: number): void {
    flipBit(this.#bytes, offset, bit);
    this.#corrupt = true;
  }
}

/** Flips one of the eight bits of a byte. */
export function flipBit(bytes: Uint8Array, offset: number, bit: number): void {
  bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
}

const bytesMin = 1_024;
/** The largest room for later appends: a long run has several large files on each board. */
const roomMax = 256 * 1_024;
