/**
 * The binary format of a record in the log or in a snapshot's parts. All numbers are big-endian, for readable hex
 * dumps:
 *
 *     offset  bytes
 *          0      4  magic: AD "log" (AD is not ASCII, so text in a body never looks like the start of a record)
 *          4      4  CRC-32C over everything from byte 8 to the end of the body
 *          8      4  type, in letters
 *         12      4  length of the body in bytes
 *         16      8  sequence number
 *         24      8  flushedThrough: the highest sequence number known to be flushed when this record was written
 *         32      …  body
 *
 * Sequence numbers start at 1 and continue through all segments without a gap. A mark repeats the number of the record
 * before it, so that a lost mark leaves no gap.
 */

import { viewOf } from "../bytes.ts";
import { type ClusterIdentity, parseIdentity } from "../cluster-identity.ts";
import { crc32c } from "../crc32c.ts";
import { parseJson, toAsciiJson } from "../json.ts";
import type { Entry, HardState, LogIndex, Term } from "../raft/types.ts";
import { readAscii, writeAscii } from "./ascii.ts";
import { parseConfiguration, parseHardState } from "./parse.ts";
import { parseSegmentHeader, type SegmentHeader } from "./segment-header.ts";

/** The content of a record. */
export type LogRecord =
  /** The first record of a segment. */
  | { readonly type: "segment"; readonly header: SegmentHeader }
  | { readonly type: "hardState"; readonly hardState: HardState }
  | { readonly type: "founding"; readonly founding: ClusterIdentity }
  /** An entry. It replaces existing entries from its index on. */
  | { readonly type: "entry"; readonly entry: Entry }
  /** A snapshot replaced the whole log, which continues after this index. */
  | { readonly type: "restart"; readonly index: LogIndex; readonly term: Term }
  /** Has no content except `flushedThrough`. */
  | { readonly type: "mark" }
  /** A part of a snapshot, never in a log. Its sequence number is the number of the part. */
  | { readonly type: "part"; readonly data: string };

/** The result of reading a record at some offset. */
export type ReadRecord =
  | {
      readonly kind: "valid";
      readonly record: LogRecord;
      readonly sequence: number;
      readonly flushedThrough: number;
      /** Where the next record starts. */
      readonly end: number;
    }
  /** `isIntact`: its checksum is right, so another version has written it. It is neither damaged nor torn. */
  | { readonly kind: "invalid"; readonly reason: string; readonly isIntact: boolean };

/** Encodes records and collects them for the next append. */
export type RecordBuffer = {
  write(record: LogRecord, sequence: number, flushedThrough: number): void;
  /** Returns the bytes written since the last `take`. They do not change afterwards. */
  take(): Uint8Array;
};

/**
 * Creates a buffer. The arrays that `take` returns are parts of blocks of `blockBytes`, because a separate allocation
 * for each would take longer than the encoding.
 */
export function createRecordBuffer(blockBytes: number): RecordBuffer {
  let block = new Uint8Array(blockBytes);
  let start = 0;
  let end = 0;

  /** Reserves space for a record with a body of this size and returns its offset. */
  function reserve(bodyBytes: number): number {
    const needed = end - start + headerBytes + bodyBytes;
    if (start + needed > block.length) {
      const written = block.subarray(start, end);
      block = new Uint8Array(Math.max(blockBytes, 2 * needed));
      block.set(written);
      start = 0;
      end = written.length;
    }
    const offset = end;
    end += headerBytes + bodyBytes;
    return offset;
  }

  /** Writes the header of the record at `offset`. Its body must be complete. */
  function seal(offset: number, type: number, sequence: number, flushedThrough: number): void {
    writeUint32(block, offset, magic);
    writeUint32(block, offset + 8, type);
    writeUint32(block, offset + 12, end - offset - headerBytes);
    writeUint64(block, offset + 16, sequence);
    writeUint64(block, offset + 24, flushedThrough);
    writeUint32(block, offset + 4, crc32c(block, offset + 8, end));
  }

  function writeText(type: number, text: string, sequence: number, flushedThrough: number): void {
    const offset = reserve(text.length);
    writeAscii(block, offset + headerBytes, text);
    seal(offset, type, sequence, flushedThrough);
  }

  /** Writes a record whose body starts with a position in the log. */
  function writeAt(type: number, at: LogPosition, text: string, sequence: number, flushedThrough: number): void {
    const offset = reserve(positionBytes + text.length);
    writeUint64(block, offset + headerBytes, at.index);
    writeUint64(block, offset + headerBytes + 8, at.term);
    writeAscii(block, offset + headerBytes + positionBytes, text);
    seal(offset, type, sequence, flushedThrough);
  }

  function writeEntry(entry: Entry, sequence: number, flushedThrough: number): void {
    switch (entry.kind) {
      case "empty":
        writeAt(types.empty, entry, "", sequence, flushedThrough);
        break;
      case "command":
        writeAt(types.command, entry, entry.data, sequence, flushedThrough);
        break;
      case "configuration":
        writeAt(types.configuration, entry, toAsciiJson(entry.configuration), sequence, flushedThrough);
        break;
      default:
        entry satisfies never;
    }
  }

  return {
    write(record, sequence, flushedThrough) {
      switch (record.type) {
        case "segment":
          writeText(types.segment, toAsciiJson(record.header), sequence, flushedThrough);
          break;
        case "hardState":
          writeText(types.hardState, toAsciiJson(record.hardState), sequence, flushedThrough);
          break;
        case "founding":
          writeText(types.founding, toAsciiJson(record.founding), sequence, flushedThrough);
          break;
        case "entry":
          writeEntry(record.entry, sequence, flushedThrough);
          break;
        case "restart":
          writeAt(types.restart, record, "", sequence, flushedThrough);
          break;
        case "mark":
          writeText(types.mark, "", sequence, flushedThrough);
          break;
        case "part":
          writeText(types.part, record.data, sequence, flushedThrough);
          break;
        default:
          record satisfies never;
      }
    },
    take() {
      const taken = block.subarray(start, end);
      start = end;
      return taken;
    },
  };
}

/** Encodes one record. */
export function encodeRecord(record: LogRecord, sequence: number, flushedThrough: number): Uint8Array {
  const buffer = createRecordBuffer(0);
  buffer.write(record, sequence, flushedThrough);
  return buffer.take();
}

/** Reads the record at `offset`. Returns `invalid` with the reason if there is none. */
export function readRecord(bytes: Uint8Array, offset: number): ReadRecord {
  if (offset + headerBytes > bytes.length) return invalid(`${bytes.length - offset} bytes are too few for a record`);
  const view = viewOf(bytes);
  if (view.getUint32(offset) !== magic) return invalid("no record starts here");
  const end = offset + headerBytes + view.getUint32(offset + 12);
  if (end > bytes.length)
    return invalid(`the record ends at ${end} by its length, but the file ends at ${bytes.length}`);
  if (view.getUint32(offset + 4) !== crc32c(bytes, offset + 8, end)) return invalid("the record's checksum is wrong");
  const record = readBody(view.getUint32(offset + 8), bytes, offset + headerBytes, end);
  if (record === null) {
    const reason = `the checksum of the record at offset ${offset} is right, but this version does not know its content`;
    return { kind: "invalid", reason, isIntact: true };
  }
  return {
    kind: "valid",
    record,
    sequence: readUint64(view, offset + 16),
    flushedThrough: readUint64(view, offset + 24),
    end,
  };
}

/** The offset of the next magic number at `from` or later; -1 if there is none. The record may still be invalid. */
export function findRecord(bytes: Uint8Array, from: number): number {
  const view = viewOf(bytes);
  let offset = bytes.indexOf(magicFirstByte, from);
  while (offset !== -1 && offset + headerBytes <= bytes.length && view.getUint32(offset) !== magic) {
    offset = bytes.indexOf(magicFirstByte, offset + 1);
  }
  return offset + headerBytes <= bytes.length ? offset : -1;
}

/** Adds the checksum of the record at `offset` to a digest of the records before it. */
export function digestWith(digest: number, bytes: Uint8Array, offset: number): number {
  return (Math.imul(digest, 31) + viewOf(bytes).getUint32(offset + 4)) >>> 0;
}

type LogPosition = { readonly index: LogIndex; readonly term: Term };

/** The size of a record without a body. */
export const headerBytes = 32;
const positionBytes = 16;
const magicFirstByte = 0xad;
const magic = fourBytes("\u00adlog");
const types = {
  segment: fourBytes("segm"),
  hardState: fourBytes("hard"),
  founding: fourBytes("foun"),
  empty: fourBytes("empt"),
  command: fourBytes("comm"),
  configuration: fourBytes("conf"),
  restart: fourBytes("rest"),
  mark: fourBytes("mark"),
  part: fourBytes("part"),
};

function readBody(type: number, bytes: Uint8Array, start: number, end: number): LogRecord | null {
  switch (type) {
    case types.segment: {
      const header = parseSegmentHeader(parseJson(readAscii(bytes, start, end)));
      return header && { type: "segment", header };
    }
    case types.hardState: {
      const hardState = parseHardState(parseJson(readAscii(bytes, start, end)));
      return hardState && { type: "hardState", hardState };
    }
    case types.founding: {
      const founding = parseIdentity(parseJson(readAscii(bytes, start, end)));
      return founding && { type: "founding", founding };
    }
    case types.mark:
      return { type: "mark" };
    case types.part:
      return { type: "part", data: readAscii(bytes, start, end) };
    default:
      return end - start >= positionBytes ? readBodyAt(type, bytes, start, end) : null;
  }
}

/** Reads a body that starts with a position in the log. */
function readBodyAt(type: number, bytes: Uint8Array, start: number, end: number): LogRecord | null {
  const view = viewOf(bytes);
  const index = readUint64(view, start);
  const term = readUint64(view, start + 8);
  const text = readAscii(bytes, start + positionBytes, end);
  switch (type) {
    case types.empty:
      return { type: "entry", entry: { kind: "empty", index, term } };
    case types.command:
      return { type: "entry", entry: { kind: "command", index, term, data: text } };
    case types.configuration: {
      const configuration = parseConfiguration(parseJson(text));
      return configuration && { type: "entry", entry: { kind: "configuration", index, term, configuration } };
    }
    case types.restart:
      return { type: "restart", index, term };
    default:
      return null;
  }
}

function invalid(reason: string): ReadRecord {
  return { kind: "invalid", reason, isIntact: false };
}

function fourBytes(text: string): number {
  return [...text].reduce((word, letter) => ((word << 8) | letter.charCodeAt(0)) >>> 0, 0);
}

function writeUint32(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value >>> 24;
  bytes[offset + 1] = value >>> 16;
  bytes[offset + 2] = value >>> 8;
  bytes[offset + 3] = value;
}

const two32 = 4_294_967_296;

/** Writes a whole number in eight bytes. */
function writeUint64(bytes: Uint8Array, offset: number, value: number): void {
  writeUint32(bytes, offset, Math.floor(value / two32));
  writeUint32(bytes, offset + 4, value);
}

function readUint64(view: DataView, offset: number): number {
  return view.getUint32(offset) * two32 + view.getUint32(offset + 4);
}
