/** What a log keeps in memory about a segment, and the index file that stores it. */

import { isCount, isList, type Json, type JsonObject } from "../../json.ts";
import { countLeading } from "../../lists.ts";
import type { BatchHeader } from "../batch/index.ts";
import { prefixBytes } from "./frames.ts";
import { type LogDisk, sealJson, unsealJson } from "./log-disk.ts";
import { batchesFile } from "./names.ts";
import type { ProducerBatch } from "./producers.ts";

/** A start reads each log's open segment, and a truncation reads one segment, so segments are small. */
export const segmentBytesMax = 8 * 1_024 * 1_024;

/** The distance between the points of the sparse index. A point needs 24 bytes of memory. */
export const pointSpacingBytes = 64 * 1_024;

/** The first offset of a leader epoch. */
export type EpochStart = { readonly epoch: number; readonly offset: number };

/** A place where reading can start: a frame, the end offset before it, and the newest timestamp before it. */
type Points = { readonly positions: number[]; readonly offsets: number[]; readonly times: number[] };

/** The durable batches of one file. */
export class Segment {
  /** The end offset of the previous segment. The first batch may start later. */
  readonly baseOffset: number;
  /** It starts as the distance from `baseOffset` to the first batch, and each rewrite by compaction adds 1. */
  readonly generation: number;
  readonly file: string;
  endOffset: number;
  sizeBytes = 0;
  /** The highest timestamp; -1 if no record has one. */
  newestMs = -1;
  /** Where each epoch starts within this segment. */
  epochs: EpochStart[] = [];
  points: Points = { positions: [], offsets: [], times: [] };

  constructor(log: string, baseOffset: number, generation = 0) {
    this.baseOffset = baseOffset;
    this.endOffset = baseOffset;
    this.generation = generation;
    this.file = batchesFile(log, baseOffset, generation);
  }

  /** The base offset of the first batch. */
  get firstOffset(): number {
    return this.epochs[0]?.offset ?? this.baseOffset;
  }

  /** Whether the first batch starts later than the file's name allows, as when the file has another segment's content. */
  get startsLate(): boolean {
    return this.firstOffset > this.baseOffset + this.generation;
  }

  /** Records the batch that follows in the file. */
  add(header: BatchHeader): void {
    const { positions, offsets, times } = this.points;
    if (this.sizeBytes - (positions.at(-1) ?? 0) >= pointSpacingBytes) {
      positions.push(this.sizeBytes);
      offsets.push(this.endOffset);
      times.push(this.newestMs);
    }
    addEpoch(this.epochs, { epoch: header.leaderEpoch, offset: header.baseOffset });
    this.endOffset = header.lastOffset + 1;
    this.sizeBytes += prefixBytes + header.sizeBytes;
    this.newestMs = Math.max(this.newestMs, header.maxTimestamp);
  }

  /** A position before which no batch ends after `offset`. */
  positionOf(offset: number): number {
    return this.points.positions[countLeading(this.points.offsets, (each) => each <= offset) - 1] ?? 0;
  }

  /** An offset below which all records of this segment are older than `timestampMs`. */
  offsetOfTime(timestampMs: number): number {
    if (this.newestMs < timestampMs) return this.endOffset;
    return this.points.offsets[countLeading(this.points.times, (each) => each < timestampMs) - 1] ?? this.baseOffset;
  }
}

/** Appends a start unless the list already ends with its epoch. */
export function addEpoch(epochs: EpochStart[], start: EpochStart): void {
  if (epochs.at(-1)?.epoch !== start.epoch) epochs.push(start);
}

/** The content of an index file. `producers` are those at the end of the segment. */
export type Index = { readonly segment: Segment; readonly producers: readonly ProducerBatch[] };

const indexKind = "adrift-partition-index";
const startKind = "adrift-partition-start";

/** Encodes an index file. */
export function encodeIndex(disk: LogDisk, log: string, { segment, producers }: Index): Uint8Array {
  const { baseOffset, generation, endOffset, sizeBytes, newestMs, points } = segment;
  const lists = {
    epochs: segment.epochs.map(({ epoch, offset }) => [epoch, offset]),
    producers: producers.map((batch) => producerFields.map((field) => batch[field])),
  };
  const content = { log, baseOffset, generation, endOffset, sizeBytes, newestMs, ...points, ...lists };
  return sealJson(disk, indexKind, content);
}

/** Decodes an index file; `null` if it is damaged, or belongs to another segment. */
export function decodeIndex(disk: LogDisk, log: string, baseOffset: number, bytes: Uint8Array): Index | null {
  const content = unseal(disk, indexKind, log, bytes);
  if (content?.["baseOffset"] !== baseOffset) return null;
  const { generation, endOffset, sizeBytes, newestMs, positions, offsets, times, epochs, producers } = content;
  if (!isCount(generation) || !isCount(endOffset) || !isCount(sizeBytes) || typeof newestMs !== "number") return null;
  if (!isList(epochs) || !isList(producers)) return null;
  const segment = new Segment(log, baseOffset, generation);
  segment.endOffset = endOffset;
  segment.sizeBytes = sizeBytes;
  segment.newestMs = newestMs;
  segment.points = { positions: numbers(positions), offsets: numbers(offsets), times: numbers(times) };
  segment.epochs = epochs.map(numbers).map(([epoch = -1, offset = 0]) => ({ epoch, offset }));
  return { segment, producers: producers.map(numbers).map(producerBatch) };
}

/** Encodes a start file. */
export function encodeStart(disk: LogDisk, log: string, startOffset: number): Uint8Array {
  return sealJson(disk, startKind, { log, startOffset });
}

/** Decodes a start file; `null` if it is damaged. */
export function decodeStart(disk: LogDisk, log: string, bytes: Uint8Array): number | null {
  const startOffset = unseal(disk, startKind, log, bytes)?.["startOffset"];
  return isCount(startOffset) ? startOffset : null;
}

const producerFields = [
  "producerId",
  "producerEpoch",
  "firstSequence",
  "lastSequence",
  "baseOffset",
  "lastOffset",
  "maxTimestamp",
] as const;

function producerBatch(row: readonly number[]): ProducerBatch {
  const [producerId = -1, producerEpoch = 0, firstSequence = 0, lastSequence = 0, baseOffset = 0, lastOffset = 0] = row;
  return { producerId, producerEpoch, firstSequence, lastSequence, baseOffset, lastOffset, maxTimestamp: row[6] ?? -1 };
}

function unseal(disk: LogDisk, kind: string, log: string, bytes: Uint8Array): JsonObject | null {
  const content = unsealJson(disk, kind, bytes);
  return content?.["log"] === log ? content : null;
}

function numbers(list: Json | undefined): number[] {
  return isList(list) ? list.map(Number) : [];
}
