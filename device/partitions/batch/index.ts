/** Record batches in Kafka's format 2: headers, checks, records, and writing. */

export type { Decompressor, Decompressors } from "../../decompressors.ts";
export {
  type BatchRejection,
  batchBytesMax,
  type CheckedBatch,
  type CheckedRecords,
  checkBatch,
  checkRecords,
} from "./check.ts";
export { expandedBytesMax } from "./decompression.ts";
export {
  type Batch,
  type BatchHeader,
  batchesIn,
  batchHeaderBytes,
  type Compression,
  checksumOfBatches,
  hasValidChecksum,
  readBatchHeader,
  sequenceAfter,
  stampBatch,
  stampTime,
  timestampMax,
} from "./header.ts";
export { type BatchRecord, type RecordsProblem, readRecords, recordsIn } from "./records.ts";
export { type NewRecord, type ProducerStamp, rewriteBatch, writeBatch } from "./write.ts";
