/** The output of LZ4 and Snappy, which both consist of literals and of matches with earlier output. */

/** Shorter runs are faster to copy byte by byte. */
const bulkBytesMin = 32;

/** A growing buffer. Its methods throw a `RangeError` for a run that is impossible. */
export class LzOutput {
  /** Matches reach back to here at most. */
  windowStart = 0;
  readonly #bytesMax: number;
  #buffer = new Uint8Array(0);
  #length = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Counts on beyond the limit. */
  get length(): number {
    return this.#length;
  }

  /** `null` if the output exceeds its limit. */
  get bytes(): Uint8Array | null {
    return this.#length > this.#bytesMax ? null : this.#buffer.subarray(0, this.#length);
  }

  add(source: Uint8Array, from: number, count: number): void {
    if (from + count > source.length) throw new RangeError("The literals end after their block.");
    const to = this.#length;
    if (!this.#extend(count)) return;
    if (count >= bulkBytesMin) this.#buffer.set(source.subarray(from, from + count), to);
    else for (let at = 0; at < count; at += 1) this.#buffer[to + at] = source[from + at] ?? 0;
  }

  /** A match may overlap its own result, so each copy takes only what is there already. */
  repeat(distance: number, count: number): void {
    const to = this.#length;
    const from = to - distance;
    if (distance === 0 || from < this.windowStart) throw new RangeError("A match begins before its block.");
    if (!this.#extend(count)) return;
    const buffer = this.#buffer;
    const end = to + count;
    if (count < bulkBytesMin) for (let at = to; at < end; at += 1) buffer[at] = buffer[at - distance] ?? 0;
    else for (let at = to; at < end; at += at - from) buffer.copyWithin(at, from, from + Math.min(at - from, end - at));
  }

  /** Returns whether the further bytes are within the limit. */
  #extend(count: number): boolean {
    this.#length += count;
    if (this.#length <= this.#buffer.length) return true;
    if (this.#length > this.#bytesMax) return false;
    const larger = new Uint8Array(Math.min(this.#bytesMax, 4 * this.#length));
    larger.set(this.#buffer);
    this.#buffer = larger;
    return true;
  }
}
