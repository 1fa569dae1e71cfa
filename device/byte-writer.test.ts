import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteReader } from "./byte-reader.ts";
import { ByteWriter } from "./byte-writer.ts";

test("numbers and bytes are read as they were written, across the writer's blocks", async () => {
  const item = fc.record({
    long: fc.maxSafeInteger(),
    signed: fc.maxSafeInteger().map((value) => Math.floor(value / 2)),
    bytes: fc.nat(400).map((length) => new Uint8Array(length).fill(length)),
  });
  await fc.assert(
    fc.property(fc.array(item), (items) => {
      const writer = new ByteWriter();
      for (const { long, signed, bytes } of items) {
        writer.int64(long);
        writer.varint(signed);
        writer.unsignedVarint(bytes.length);
        writer.bytes(bytes);
      }
      const reader = new ByteReader(writer.finish());
      const read = items.map(() => ({
        long: reader.int64(),
        signed: reader.varint(),
        bytes: reader.bytes(reader.unsignedVarint()),
      }));
      expect([read, reader.left, reader.isMalformed]).toEqual([items, 0, false]);
    }),
    { numRuns: 40 },
  );
});

test.each(["7fffffffffffffff", "8000000000000000"])("the extreme 64-bit integer %s survives rounding", (digits) => {
  const writer = new ByteWriter();
  writer.int64(new ByteReader(Buffer.from(digits, "hex")).int64());
  expect(Buffer.from(writer.finish()).toString("hex")).toBe(digits);
});
