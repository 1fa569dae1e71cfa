/** ZooKeeper's records: big-endian numbers, and buffers with their length. */

import { ByteReader } from "../../byte-reader.ts";
import { dataLengthOf, type NodeData } from "../../machine/tree/index.ts";
import { decodeUtf8, encodeUtf8 } from "../../utf8.ts";
import { dataOf, writeData } from "./text.ts";

const two32 = 4_294_967_296;

/**
 * Reads the fields of a record. A record that is too short yields default values and sets `isMalformed`, so that
 * callers can read all fields and check once at the end.
 */
export class RecordReader {
  readonly #reader: ByteReader;

  constructor(bytes: Uint8Array) {
    this.#reader = new ByteReader(bytes);
  }

  /** Whether a field was missing or impossible. */
  get isMalformed(): boolean {
    return this.#reader.isMalformed;
  }

  /** The number of bytes not read yet. */
  get left(): number {
    return this.#reader.left;
  }

  int(): number {
    return this.#reader.int32();
  }

  /** A 64-bit integer. Values above 2^53 lose their lowest bits, but Adrift's numbers are never that large. */
  long(): number {
    return this.#reader.int64();
  }

  bool(): boolean {
    return this.#reader.int8() !== 0;
  }

  /** The bytes of a buffer, which share memory with the record; `null` if its length is -1. */
  bytes(): Uint8Array | null {
    const length = this.int();
    if (length === -1) return null;
    const bytes = this.#reader.bytes(length);
    return this.isMalformed ? null : bytes;
  }

  data(): NodeData {
    const bytes = this.bytes();
    return bytes === null ? null : dataOf(bytes);
  }

  /** A string. Some clients send an empty one as null. */
  string(): string {
    const bytes = this.bytes();
    return bytes === null ? "" : decodeUtf8(bytes);
  }

  /** A list, each item read by `read`; empty if its length is -1. */
  list<Item>(read: (reader: this) => Item): Item[] {
    const items: Item[] = [];
    const count = this.int();
    for (let i = 0; i < count && !this.isMalformed; i += 1) items.push(read(this));
    return items;
  }
}

/** Writes frames, each a record with its length in front. */
export class RecordWriter {
  #bytes = new Uint8Array(256);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  /** The number of bytes written. */
  get length(): number {
    return this.#length;
  }

  /** Returns the bytes written and starts again. */
  take(): Uint8Array {
    const bytes = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    // Shrink the buffer, so that one large response does not hold on to its memory.
    if (this.#bytes.length > keptBytesMax) this.#resize(keptBytesMax);
    return bytes;
  }

  /** Writes a frame with what `write` adds. */
  frame(write: (writer: this) => void): void {
    const start = this.#reserve(4);
    write(this);
    this.#view.setInt32(start, this.#length - start - 4);
  }

  int(value: number): void {
    const at = this.#reserve(4);
    this.#view.setInt32(at, value);
  }

  long(value: number): void {
    const at = this.#reserve(8);
    this.#view.setInt32(at, Math.floor(value / two32));
    this.#view.setUint32(at + 4, value >>> 0);
  }

  bool(value: boolean): void {
    const at = this.#reserve(1);
    this.#view.setUint8(at, value ? 1 : 0);
  }

  bytes(value: Uint8Array): void {
    this.int(value.length);
    this.append(value);
  }

  /** Writes bytes without their length. */
  append(value: Uint8Array): void {
    const at = this.#reserve(value.length);
    this.#bytes.set(value, at);
  }

  data(data: NodeData): void {
    if (data === null) {
      this.int(-1);
      return;
    }
    const length = dataLengthOf(data);
    this.int(length);
    const at = this.#reserve(length);
    writeData(data, this.#bytes, at);
  }

  string(text: string): void {
    if (/[\u0080-\uffff]/.test(text)) this.bytes(encodeUtf8(text));
    else this.data(text);
  }

  list<Item>(items: Iterable<Item>, count: number, write: (item: Item) => void): void {
    this.int(count);
    for (const item of items) write(item);
  }

  /** Adds room for `length` bytes and returns where it starts. */
  #reserve(length: number): number {
    const at = this.#length;
    this.#length += length;
    if (this.#length > this.#bytes.length) this.#resize(Math.max(2 * this.#bytes.length, this.#length));
    return at;
  }

  #resize(length: number): void {
    const bytes = new Uint8Array(length);
    bytes.set(this.#bytes.subarray(0, Math.min(length, this.#bytes.length)));
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

const keptBytesMax = 16 * 1_024;
