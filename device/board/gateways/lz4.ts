/** Expands an LZ4 frame. The libraries in pure JavaScript trust its lengths, so a few bytes can occupy them for minutes. */

const magic = 0x184d2204;
const flags = { version: 0xc0, blockChecksums: 0x10, contentSize: 0x08, contentChecksum: 0x04, dictionary: 0x01 };
const version1 = 0x40;
const storedBit = 0x8000_0000;
const matchBytesMin = 4;

/** Checksums are skipped, since the caller has its own. @throws {RangeError} for a damaged frame, or beyond `bytesMax` */
export function expandLz4(compressed: Uint8Array, bytesMax: number): Uint8Array | null {
  const frame = Buffer.from(compressed.buffer, compressed.byteOffset, compressed.length);
  const has = (flag: number): boolean => (frame.readUInt8(4) & flag) !== 0;
  if (frame.readUInt32LE(0) !== magic || (frame.readUInt8(4) & flags.version) !== version1) return null;
  if (has(flags.dictionary)) return null;
  const output = new Output(bytesMax);
  let at = has(flags.contentSize) ? 15 : 7;
  for (let header = frame.readUInt32LE(at); header !== 0; header = frame.readUInt32LE(at)) {
    const block = frame.subarray(at + 4, at + 4 + (header % storedBit));
    if (header >= storedBit) output.add(block, 0, block.length);
    else expandBlock(block, output);
    at += 4 + block.length + (has(flags.blockChecksums) ? 4 : 0);
  }
  return at + (has(flags.contentChecksum) ? 8 : 4) === frame.length ? output.bytes : null;
}

/** A block is a list of literals and matches. It ends with literals. */
function expandBlock(block: Buffer, output: Output): void {
  let at = 0;
  const lengthFrom = (nibble: number): number => {
    let length = nibble;
    for (let byte = nibble === 15 ? 255 : 0; byte === 255; length += byte) byte = block.readUInt8(at++);
    return length;
  };
  for (;;) {
    const token = block.readUInt8(at++);
    const literalBytes = lengthFrom(token >> 4);
    output.add(block, at, literalBytes);
    at += literalBytes;
    if (at === block.length) return;
    const distance = block.readUInt16LE(at);
    at += 2;
    output.repeat(distance, lengthFrom(token & 15) + matchBytesMin);
  }
}

class Output {
  readonly #bytesMax: number;
  #buffer = new Uint8Array(0);
  #length = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  add(source: Uint8Array, from: number, count: number): void {
    if (from + count > source.length) throw new RangeError("The literals end after their block.");
    const to = this.#extend(count);
    for (let at = 0; at < count; at += 1) this.#buffer[to + at] = source[from + at] ?? 0;
  }

  /** Copies byte by byte, since a match may overlap its own result. */
  repeat(distance: number, count: number): void {
    if (distance === 0 || distance > this.#length) throw new RangeError("A match begins before the output.");
    const to = this.#extend(count);
    for (let at = to; at < to + count; at += 1) this.#buffer[at] = this.#buffer[at - distance] ?? 0;
  }

  /** Returns where the further bytes begin. */
  #extend(count: number): number {
    const before = this.#length;
    this.#length += count;
    if (this.#length > this.#bytesMax) throw new RangeError(`The output has more than ${this.#bytesMax} bytes.`);
    if (this.#length > this.#buffer.length) {
      const larger = new Uint8Array(Math.min(this.#bytesMax, 2 * this.#length));
      larger.set(this.#buffer);
      this.#buffer = larger;
    }
    return before;
  }
}
