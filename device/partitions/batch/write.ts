/** Writes batches without compression: new ones for producers, and what compaction keeps of a stored one. */

import { ByteWriter } from "../../byte-writer.ts";
import { joinBytes, setInt64, viewOf } from "../../bytes.ts";
import { type Batch, batchFormat, batchHeaderBytes, checksumOf, compressionBits, fieldAt } from "./header.ts";
import type { BatchRecord } from "./records.ts";

/** A record that a producer sends. `timestamp` is in milliseconds since 1970. */
export type NewRecord = Pick<BatchRecord, "timestamp" | "key" | "value">;

/** What an idempotent producer adds to a batch. */
export type ProducerStamp = {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly firstSequence: number;
};

const noProducer: ProducerStamp = { producerId: -1, producerEpoch: -1, firstSequence: -1 };

/** Writes a producer's batch, with the base offset 0. Throws if there is no record. */
export function writeBatch(records: readonly NewRecord[], producer = noProducer): Uint8Array {
  const [first] = records;
  if (first === undefined) throw new RangeError("A new batch needs at least one record");
  const header = new Uint8Array(batchHeaderBytes);
  const view = viewOf(header);
  view.setInt32(fieldAt.leaderEpoch, -1);
  view.setInt8(fieldAt.format, batchFormat);
  view.setInt32(fieldAt.lastOffsetDelta, records.length - 1);
  setInt64(view, fieldAt.firstTimestamp, first.timestamp);
  setInt64(view, fieldAt.producerId, producer.producerId);
  view.setInt16(fieldAt.producerEpoch, producer.producerEpoch);
  view.setInt32(fieldAt.firstSequence, producer.firstSequence);
  const encoded = records.map((record, at) => ({
    timestamp: record.timestamp,
    encoded: encodeRecord(record, at, record.timestamp - first.timestamp),
  }));
  return assemble(header, encoded);
}

/**
 * Writes a batch with only the records `kept`, which were read from it, in their order; there may be none. First and
 * last offset, epoch, producer and sequence numbers stay, since the state of producers is rebuilt from them. The result
 * is not compressed, so it can be larger than the original.
 */
export function rewriteBatch(original: Batch, kept: readonly BatchRecord[]): Uint8Array {
  return assemble(original.bytes.subarray(0, batchHeaderBytes), kept);
}

/** Joins a header and records, and sets the fields that depend on the records. */
function assemble(header: Uint8Array, records: readonly Pick<BatchRecord, "timestamp" | "encoded">[]): Uint8Array {
  const batch = joinBytes([header, ...records.map(({ encoded }) => encoded)]);
  const view = viewOf(batch);
  view.setInt32(fieldAt.length, batch.length - fieldAt.leaderEpoch);
  view.setInt16(fieldAt.attributes, view.getInt16(fieldAt.attributes) & ~compressionBits);
  view.setInt32(fieldAt.recordCount, records.length);
  // An empty batch keeps its time, by which its producer's state expires.
  if (records.length > 0) {
    const maxTimestamp = records.reduce((max, { timestamp }) => Math.max(max, timestamp), -1);
    setInt64(view, fieldAt.maxTimestamp, maxTimestamp);
  }
  view.setUint32(fieldAt.checksum, checksumOf(batch));
  return batch;
}

function encodeRecord({ key, value }: NewRecord, offsetDelta: number, timestampDelta: number): Uint8Array {
  const fields = new ByteWriter();
  const attributes = 0;
  const headerCount = 0;
  fields.int8(attributes);
  fields.varint(timestampDelta);
  fields.varint(offsetDelta);
  writeSized(fields, key);
  writeSized(fields, value);
  fields.varint(headerCount);
  const record = new ByteWriter();
  writeSized(record, fields.finish());
  return record.finish();
}

function writeSized(writer: ByteWriter, bytes: Uint8Array | null): void {
  writer.varint(bytes?.length ?? -1);
  if (bytes !== null) writer.bytes(bytes);
}
