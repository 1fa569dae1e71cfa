import * as fc from "fast-check";
import { expect, test } from "vitest";
import { joinBytes } from "../bytes.ts";
import { FrameSplitter } from "./frames.ts";

test("frames arrive whole and in order, wherever the stream is cut", async () => {
  const payloads = fc.array(fc.uint8Array({ maxLength: 20 }));
  await fc.assert(
    fc.property(payloads, fc.array(fc.nat(30), { size: "medium" }), (sent, cuts) => {
      const splitter = new FrameSplitter(20);
      let rest = joinBytes(sent.flatMap((payload) => [Uint8Array.of(0, 0, 0, payload.length), payload]));
      const received = [...cuts, rest.length].flatMap((length) => {
        const chunk = rest.subarray(0, length);
        rest = rest.subarray(length);
        return splitter.add(chunk);
      });
      expect([received, splitter.heldBytes, splitter.refusedLength]).toEqual([sent, 0, null]);
    }),
  );
});

test("a declared length reserves no memory", () => {
  const splitter = new FrameSplitter(2 ** 20);
  splitter.add(Uint8Array.of(0, 0x10, 0, 0));
  for (let received = 5; received < 200; received += 1) {
    splitter.add(Uint8Array.of(1));
    expect(splitter.heldBytes).toBeLessThanOrEqual(2 * received);
  }
});

test("closing frees the incomplete frame, and leaves the frames that were returned", () => {
  const splitter = new FrameSplitter(20);
  const chunks = [Uint8Array.of(0, 0, 0, 2, 7), Uint8Array.of(8, 0, 0, 0, 1, 9, 0, 0, 0, 2, 1)];
  const frames = chunks.flatMap((chunk) => splitter.add(chunk));
  expect(splitter.heldBytes).toBeGreaterThan(0);
  splitter.close();
  expect([frames, splitter.heldBytes]).toEqual([[Uint8Array.of(7, 8), Uint8Array.of(9)], 0]);
});

test.each([
  ["one byte above the limit", [0, 0, 0, 21], 21],
  ["negative", [0xff, 0xff, 0xff, 0xff], -1],
  ["the start of an HTTP request", [...Buffer.from("GET ")], 1_195_725_856],
])("a length that is %s ends the stream, after the frames before it", (_, length, refused) => {
  const stream = Uint8Array.of(0, 0, 0, 1, 7, ...length, 0, 0, 0, 1, 8);
  for (const cut of stream.keys()) {
    const splitter = new FrameSplitter(20);
    const frames = [...splitter.add(stream.subarray(0, cut)), ...splitter.add(stream.subarray(cut))];
    expect([frames, splitter.refusedLength]).toEqual([[Uint8Array.of(7)], refused]);
  }
});
