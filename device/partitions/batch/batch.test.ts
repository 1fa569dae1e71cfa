import { gunzipSync, gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { joinBytes, viewOf } from "../../bytes.ts";
import { crc32c } from "../../crc32c.ts";
import { checksumOf, checksumOfBatches, fieldAt } from "./header.ts";
import {
  type Batch,
  type BatchRecord,
  batchBytesMax,
  batchesIn,
  batchHeaderBytes,
  type CheckedRecords,
  checkBatch,
  checkRecords,
  type Decompressors,
  hasValidChecksum,
  readBatchHeader,
  readRecords,
  rewriteBatch,
  stampBatch,
  stampTime,
  writeBatch,
} from "./index.ts";

const runs = { numRuns: 50 };
const nullableBytes = fc.option(fc.uint8Array());
const anyRecords = fc.array(
  fc.record({ timestamp: fc.integer({ min: -1, max: 2 ** 45 }), key: nullableBytes, value: nullableBytes }),
  { minLength: 1 },
);
const producer = { producerId: 2 ** 40, producerEpoch: 3, firstSequence: 2 ** 31 - 2 };
const three = writeBatch(
  [30, 50, 40].map((timestamp) => ({ timestamp, key: Uint8Array.of(timestamp), value: new Uint8Array(20) })),
  producer,
);
const plainRecords = three.subarray(batchHeaderBytes);
const gzip: Decompressors = { gzip: (bytes) => gunzipSync(bytes) };

describe("writing and reading", () => {
  test("a written batch is accepted, and has its records at the stamped offsets", async () => {
    await fc.assert(
      fc.property(anyRecords, fc.integer({ min: 0, max: 2 ** 50 }), (records, baseOffset) => {
        const bytes = writeBatch(records);
        expect(checkBatch(bytes, bytes.length).kind).toBe("accepted");
        stampBatch(bytes, baseOffset, 9);
        expect(hasValidChecksum(bytes)).toBe(true);
        expect(batchOf(bytes).header).toMatchObject({
          leaderEpoch: 9,
          lastOffset: baseOffset + records.length - 1,
          maxTimestamp: Math.max(...records.map(({ timestamp }) => timestamp)),
          lastSequence: -1,
        });
        expect(recordsOf(bytes)).toMatchObject(records.map((record, at) => ({ ...record, offset: baseOffset + at })));
      }),
      runs,
    );
  });

  test("a batch that kafka-python wrote is read, and written again byte for byte", () => {
    const bytes = Uint8Array.from(
      Buffer.from(
        "0000000000000000000000490000000002ed14fd9c0000000000010000018bcfe568000000018bcfe568000000" +
          "00000000004d000200000005000000021c000000026b010402680278026e011000cf0f0201027600",
        "hex",
      ),
    );
    expect(checkBatch(bytes, batchBytesMax)).toMatchObject({
      header: { recordCount: 2, producerId: 77, producerEpoch: 2, firstSequence: 5, lastSequence: 6 },
    });
    expect(recordsOf(bytes)).toMatchObject([
      { offset: 0, timestamp: 1_700_000_000_000, key: Uint8Array.of(0x6b), value: null },
      { offset: 1, timestamp: 1_699_999_999_000, key: null, value: Uint8Array.of(0x76) },
    ]);
    expect(rewriteBatch(batchOf(bytes), recordsOf(bytes))).toEqual(bytes);
  });

  test("sequence numbers continue at 0 after the highest", () => {
    expect(readBatchHeader(three)).toMatchObject({ ...producer, lastSequence: 0 });
  });

  test("with log append time, all records have the batch's highest timestamp", () => {
    expect(recordsOf(withAttributes(0x08)).map(({ timestamp }) => timestamp)).toEqual([50, 50, 50]);
  });

  test.each([
    ["a part of a header", three.subarray(0, 60)],
    ["a part of a batch", three.subarray(0, -1)],
    ["zeros", new Uint8Array(100)],
  ])("consecutive batches end before %s", (_, tail) => {
    expect(Array.from(batchesIn(joinBytes([three, three, tail])), ({ bytes }) => bytes)).toEqual([three, three]);
  });
});

describe("the checks of a producer's batch", () => {
  const overlong = Uint8Array.of((plainRecords[0] ?? 0) | 0x80, 0x80, 0x80, 0x80, 0x80, 0, ...plainRecords.subarray(1));

  test.each([
    ["no batch", new Uint8Array(0), "invalidRecord"],
    ["two batches", joinBytes([three, three]), "invalidRecord"],
    ["an older format", three.with(fieldAt.format, 1), "invalidRecord"],
    ["a changed byte", three.with(-3, 1), "corruptMessage"],
    ["a negative length", three.with(fieldAt.length, 0xff), "corruptMessage"],
    ["an unknown compression", withAttributes(5), "unsupportedCompressionType"],
    ["a transaction", withAttributes(0x10), "invalidRecord"],
    ["the control bit", withAttributes(0x20), "invalidRecord"],
    ["a gap in its offsets", changed((view) => view.setInt32(fieldAt.lastOffsetDelta, 3)), "invalidRecord"],
    ["no sequence number", changed((view) => view.setInt32(fieldAt.firstSequence, -1)), "invalidRecord"],
    ["no producer epoch", changed((view) => view.setInt16(fieldAt.producerEpoch, -1)), "invalidRecord"],
    ["a producer id beyond 2^53", changed((view) => view.setInt8(fieldAt.producerId, 1)), "invalidRecord"],
    ["a record too few", withAttributes(0, plainRecords.subarray(0, (plainRecords.length / 3) * 2)), "invalidRecord"],
    ["bytes after the records", withAttributes(0, Uint8Array.of(...plainRecords, 0)), "invalidRecord"],
    ["two records at one offset", withAttributes(0, plainRecords.with(3, 2)), "invalidRecord"],
    ["a varint that is too long", withAttributes(0, overlong), "invalidRecord"],
    ["half of a gzip stream", withAttributes(1, gzipSync(plainRecords).subarray(0, 30)), "invalidRecord"],
    ["compressed bytes that are no records", withAttributes(1, gzipSync("text")), "invalidRecord"],
    [
      "a compressed record too many",
      withAttributes(1, gzipSync(Buffer.concat([plainRecords, plainRecords]))),
      "invalidRecord",
    ],
    ["two compressed records at one offset", withAttributes(1, gzipSync(plainRecords.with(3, 2))), "invalidRecord"],
    ["records that expand too far", withAttributes(1, gzipSync(new Uint8Array(1_001))), "messageTooLarge"],
  ])("rejects %s", (_, bytes, error) => {
    expect(checkAll(bytes)).toMatchObject({ kind: "rejected", error });
  });

  test.each([0, 0x08, 0x40, 1])(
    "with the attributes %i, the highest timestamp is that of the records",
    (attributes) => {
      const honest = attributes === 1 ? withAttributes(1, gzipSync(plainRecords)) : three;
      const bytes = changed((view) => {
        view.setInt16(fieldAt.attributes, attributes);
        view.setInt32(fieldAt.maxTimestamp, 7);
      }, honest);
      expect(checkAll(bytes)).toEqual({ kind: "accepted", maxTimestamp: 50, hasAllKeys: true });
      stampTime(bytes, 50, false);
      expect(bytes).toEqual(honest);
    },
  );

  test("rejects a base offset whose rounding would hide a gap", () => {
    const bytes = changed((view) => view.setInt32(fieldAt.recordCount, 1), withAttributes(1));
    stampBatch(bytes, 2 ** 60, 0);
    expect(checkBatch(bytes, batchBytesMax)).toMatchObject({ error: "invalidRecord" });
  });

  test("rejects a batch that is one byte too large", () => {
    expect(checkBatch(three, three.length - 1)).toMatchObject({ error: "messageTooLarge" });
  });

  test("rejects every truncated batch", () => {
    const kinds = Array.from(three.keys(), (length) => checkBatch(three.subarray(0, length), batchBytesMax).kind);
    expect(new Set(kinds)).toEqual(new Set(["rejected"]));
  });

  test("a damaged batch with a right checksum is rejected, or all its records can be read", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(three.length - 1), fc.nat(255)), { maxLength: 3 }), (damage) => {
        const bytes = changed((view) => {
          for (const [at, byte] of damage) view.setUint8(at, byte);
        });
        const checked = checkAll(bytes);
        const [records] = Array.from(batchesIn(bytes), (batch) => readRecords(batch, gzip));
        if (checked.kind === "accepted") {
          expect(records).toEqual([expect.anything(), expect.anything(), expect.anything()]);
        }
      }),
      { numRuns: 500 },
    );
  });
});

describe("compression", () => {
  const zipped = batchOf(withAttributes(1, gzipSync(plainRecords)));
  const reversing: Decompressors = { snappy: (bytes) => bytes.toReversed() };
  const xerial = (blocks: readonly Uint8Array[]): Uint8Array =>
    joinBytes([
      Buffer.from("82534e41505059000000000100000001", "hex"),
      ...blocks.flatMap((block) => [Uint8Array.of(0, 0, 0, block.length), block.toReversed()]),
    ]);

  test("records are expanded up to the limit, by the decompressor of their kind", () => {
    expect(readRecords(zipped, gzip, plainRecords.length)).toHaveLength(3);
    expect(readRecords(zipped, gzip, plainRecords.length - 1)).toBe("tooLarge");
    expect(readRecords(zipped, reversing)).toBe("noDecompressor");
    expect(readRecords(batchOf(withAttributes(1)), gzip)).toBe("undecompressable");
  });

  test("Snappy is read as one block or as several, with one limit for all", () => {
    const blocks = xerial([plainRecords.subarray(0, 30), plainRecords.subarray(30)]);
    for (const compressed of [plainRecords.toReversed(), blocks]) {
      const batch = batchOf(withAttributes(2, compressed));
      expect(readRecords(batch, reversing, plainRecords.length)).toEqual(recordsOf(three));
      expect(readRecords(batch, reversing, plainRecords.length - 1)).toBe("tooLarge");
    }
    expect(readRecords(batchOf(withAttributes(2, blocks.subarray(0, -1))), reversing)).toBe("undecompressable");
  });

  test.each([[[0, 1, 2]], [[1]], [[0, 2]], [[]]])(
    "compaction to the records %j keeps offsets and sequences",
    (places) => {
      const original = withAttributes(1, gzipSync(plainRecords));
      stampBatch(original, 100, 7);
      const kept = recordsOf(original).filter((_, at) => places.some((place) => place === at));
      const bytes = rewriteBatch(batchOf(original), kept);
      expect(hasValidChecksum(bytes)).toBe(true);
      expect(batchOf(bytes).header).toEqual({
        ...batchOf(original).header,
        sizeBytes: bytes.length,
        compression: "none",
        recordCount: kept.length,
        maxTimestamp: kept.length === 2 ? 40 : 50,
      });
      const plain = ({ offset, timestamp, encoded }: BatchRecord) => [offset, timestamp, ...encoded];
      expect(recordsOf(bytes).map(plain)).toEqual(kept.map(plain));
    },
  );
});

function checkAll(bytes: Uint8Array): CheckedRecords {
  const checked = checkBatch(bytes, batchBytesMax);
  if (checked.kind === "rejected") return checked;
  const steps = checkRecords({ header: checked.header, bytes }, gzip, 1_000);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

function batchOf(bytes: Uint8Array): Batch {
  return { header: readBatchHeader(bytes) ?? expect.unreachable(), bytes };
}

function recordsOf(bytes: Uint8Array): readonly BatchRecord[] {
  const records = readRecords(batchOf(bytes), gzip);
  return typeof records === "string" ? expect.unreachable(records) : records;
}

/** A changed copy with a right checksum. */
function changed(change: (view: DataView) => void, original = three): Uint8Array {
  const bytes = original.slice();
  change(viewOf(bytes));
  viewOf(bytes).setUint32(fieldAt.checksum, checksumOf(bytes));
  return bytes;
}

function withAttributes(attributes: number, records = plainRecords): Uint8Array {
  const joined = joinBytes([three.subarray(0, batchHeaderBytes), records]);
  return changed((view) => {
    view.setInt16(fieldAt.attributes, attributes);
    view.setInt32(fieldAt.length, joined.length - fieldAt.leaderEpoch);
  }, joined);
}

describe("the checksum of consecutive batches", () => {
  const batchWith = (valueBytes: number) =>
    writeBatch([{ timestamp: 1, key: null, value: Uint8Array.from({ length: valueBytes }, (_, at) => 7 * at) }]);

  test("is that of their bytes, for any mix of small and large ones", async () => {
    const property = fc.property(fc.array(fc.nat(9_000), { maxLength: 6 }), (sizes) => {
      const bytes = joinBytes(sizes.map(batchWith));
      expect(checksumOfBatches(bytes)).toBe(crc32c(bytes, 0, bytes.length));
    });
    await fc.assert(property, runs);
  });

  test("reveals a large batch that was damaged in the sender's memory", () => {
    const damaged = batchWith(9_000).fill(0, 5_000, 5_010);
    expect(checksumOfBatches(damaged)).not.toBe(crc32c(damaged, 0, damaged.length));
  });
});
