import { gzipSync, zstdCompressSync } from "node:zlib";
import * as fc from "fast-check";
import { compress } from "snappyjs";
import { expect, test } from "vitest";
import { decompressors } from "./decompressors.ts";

const text = "0123456789abcdefghij".repeat(100);
const hex = (digits: string): Uint8Array => Buffer.from(digits, "hex");
const literals = "303132333435363738396162636465666768696a";
const block = `26000000ff05${literals}1400ffffffffffffffab50666768696a`;

/** The frames of LZ4 and zstd are the output of the commands that are named. */
const samples = [
  ["gzip", "zlib", gzipSync(text)],
  ["snappy", "one block", compress(Buffer.from(text))],
  ["lz4", "lz4", hex(`04224d186440a7${block}000000005d856511`)],
  ["lz4", "lz4 -BX --content-size", hex(`04224d187c40d00700000000000018${block}911cea51000000005d856511`)],
  ["zstd", "zstd FILE", hex(`28b52ffd64d006e50000a0${literals}010072bf7f320192c47b60`)],
  ["zstd", "zstd < FILE", hex(`28b52ffd0458e50000a0${literals}010072bf7f320192c47b60`)],
] as const;

function expand(kind: keyof typeof decompressors, compressed: Uint8Array, bytesMax: number): string | null {
  try {
    const bytes = decompressors[kind](compressed, bytesMax);
    return bytes === null ? null : Buffer.from(bytes).toString("latin1");
  } catch {
    return "damaged";
  }
}

test.each(samples)(
  "%s (%s) is expanded up to the limit, and refused beyond it or without its end",
  (kind, _, bytes) => {
    expect([2_000, 1_999].map((bytesMax) => expand(kind, bytes, bytesMax))).toEqual([text, null]);
    expect(expand(kind, bytes.subarray(0, -1), 200_000)).toBe("damaged");
  },
);

test.each(samples)(
  "%s (%s) with a wrong byte keeps the limit, and does not affect the next call",
  async (kind, _, bytes) => {
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.nat(255), (at, byte) => {
        const damaged = Uint8Array.from(bytes).fill(byte, at, at + 1);
        expect(expand(kind, damaged, 4_000)?.length ?? 0).toBeLessThanOrEqual(4_000);
      }),
    );
    expect(expand(kind, bytes, 2_000)).toBe(text);
  },
);

test("zstd may have several frames, but nothing after them, at which a consumer would stop", () => {
  const frame = zstdCompressSync("abc");
  expect(expand("zstd", Buffer.concat([frame, frame]), 9)).toBe("abcabc");
  expect(expand("zstd", Buffer.concat([frame, Buffer.from("other")]), 9)).toBe("damaged");
});

test("a block that LZ4 has stored without compression is copied", () => {
  expect(expand("lz4", hex("04224d186440a70300008061626300000000ff53d132"), 3)).toBe("abc");
});

test.each([
  ["its header", `04224d186440a8${block}000000005d856511`],
  ["a block", `04224d187c40d00700000000000018${block}911cea52000000005d856511`],
  ["its content", `04224d186440a7${block}000000005d856512`],
])("LZ4 with a wrong checksum of %s is damaged", (_, digits) => {
  expect(expand("lz4", hex(digits), 2_000)).toBe("damaged");
});

test("Snappy that ends before its declared length is damaged", () => {
  expect(["0308616263", "0408616263"].map((digits) => expand("snappy", hex(digits), 9))).toEqual(["abc", "damaged"]);
});

test("Snappy expands whatever another library has compressed", async () => {
  const runs = fc.array(fc.tuple(fc.string({ maxLength: 400, size: "max" }), fc.nat(40)));
  await fc.assert(
    fc.property(runs, (parts) => {
      const original = parts.map(([part, count]) => part.repeat(count)).join("");
      expect(expand("snappy", compress(Buffer.from(original)), original.length)).toBe(original);
    }),
  );
});
