/** The checks of a batch that a producer has sent. */

import type { Decompressors } from "../../decompressors.ts";
import { type Batch, type BatchHeader, batchFormat, fieldAt, hasValidChecksum, readBatchHeader } from "./header.ts";
import { type RecordsProblem, type RecordsSummary, summarize } from "./records.ts";

/** The default limit for the size of a batch: Kafka's `max.message.bytes`. */
export const batchBytesMax = 1_048_588;

/** Why a batch is rejected. `error` is a name in the gateway's `errors`; `message` is for the producer's user. */
export type BatchRejection = {
  readonly kind: "rejected";
  readonly error: "corruptMessage" | "messageTooLarge" | "invalidRecord" | "unsupportedCompressionType";
  readonly message: string;
};

/** The result of `checkBatch`. */
export type CheckedBatch = { readonly kind: "accepted"; readonly header: BatchHeader } | BatchRejection;

/** The result of `checkRecords`. */
export type CheckedRecords = ({ readonly kind: "accepted" } & RecordsSummary) | BatchRejection;

/**
 * Checks what a Produce request has for one partition, which must be exactly one batch. It reads only the header and the
 * checksum, so `checkRecords` must follow. Never throws.
 */
export function checkBatch(bytes: Uint8Array, bytesMax: number): CheckedBatch {
  if (bytes.length === 0) return rejected("invalidRecord", "The request has no batch for this partition");
  // The older formats have their number at the same position.
  const format = bytes[fieldAt.format] ?? batchFormat;
  if (format !== batchFormat) return rejected("invalidRecord", `The batch has format ${format}; use format 2`);
  const header = readBatchHeader(bytes);
  if (header === null || header.sizeBytes > bytes.length) {
    return rejected("corruptMessage", "The batch is incomplete, or its header is damaged");
  }
  if (header.sizeBytes < bytes.length) return rejected("invalidRecord", "Send only one batch for each partition");
  if (bytes.length > bytesMax) {
    return rejected("messageTooLarge", `The batch has ${bytes.length} bytes; the limit is ${bytesMax}`);
  }
  if (!hasValidChecksum(bytes)) return rejected("corruptMessage", "The checksum of the batch is wrong");
  if (header.compression === null) return rejected("unsupportedCompressionType", "The compression is unknown");
  const problem = headerProblem(header);
  if (problem !== null) return rejected("invalidRecord", problem);
  return { kind: "accepted", header };
}

/**
 * Checks that a batch has exactly the records that its header declares, within `bytesMax` after decompression. A stored
 * batch that cannot be read would stop every consumer of its partition. It yields where a caller can pause.
 */
export function* checkRecords(
  batch: Batch,
  decompressors: Decompressors,
  bytesMax: number,
): Generator<void, CheckedRecords> {
  const summary = yield* summarize(batch, decompressors, bytesMax);
  if (typeof summary !== "string") return { kind: "accepted", ...summary };
  const rejections: Record<RecordsProblem, BatchRejection> = {
    noDecompressor: rejected("unsupportedCompressionType", "This board lacks the compression of the batch"),
    undecompressable: rejected("invalidRecord", "The compressed records of the batch are damaged"),
    tooLarge: rejected("messageTooLarge", `The batch expands to more than ${bytesMax} bytes`),
    malformed: rejected("invalidRecord", "The records of the batch are malformed"),
  };
  return rejections[summary];
}

function headerProblem(header: BatchHeader): string | null {
  if (header.isControl) return "Producers may not send control batches";
  if (header.isTransactional) return "Transactions are not supported; remove the transactional id";
  if (header.baseOffset < 0 || !Number.isSafeInteger(header.lastOffset)) return "The base offset is out of range";
  if (header.recordCount !== header.lastOffset - header.baseOffset + 1) {
    return "The number of records does not match the offsets of the batch";
  }
  if (header.producerId < -1 || !Number.isSafeInteger(header.producerId)) return "The producer id is out of range";
  if (header.producerId >= 0 && (header.firstSequence < 0 || header.producerEpoch < 0)) {
    return "A batch with a producer id needs an epoch and a sequence number";
  }
  return null;
}

function rejected(error: BatchRejection["error"], message: string): BatchRejection {
  return { kind: "rejected", error, message };
}
