import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { bytesOf, textOf } from "./binary.ts";
import { ReplyParser } from "./client.ts";
import { error, integer, map, nullArray, ok, push, type Reply, status, verbatim } from "./reply.ts";
import { encodeReply, ReplyWriter } from "./reply-writer.ts";

test.each<[Reply, string, string?]>([
  [ok, "+OK\r\n"],
  [error("ERR a\r\n+OK"), "-ERR a  +OK\r\n"],
  [-7, ":-7\r\n"],
  [integer(9_223_372_036_854_775_807n), ":9223372036854775807\r\n"],
  ["\xff\r\n", "$3\r\n\xff\r\n\r\n"],
  [[[], [""], 1], "*3\r\n*0\r\n*1\r\n$0\r\n\r\n:1\r\n"],
  [null, "$-1\r\n", "_\r\n"],
  [nullArray, "*-1\r\n", "_\r\n"],
  [map([1, 2]), "*2\r\n:1\r\n:2\r\n", "%1\r\n:1\r\n:2\r\n"],
  [push([1]), "*1\r\n:1\r\n", ">1\r\n:1\r\n"],
  [verbatim("hi"), "$2\r\nhi\r\n", "=6\r\ntxt:hi\r\n"],
])("%j is encoded as Redis does", (reply, resp2, resp3 = resp2) => {
  expect([textOf(encodeReply(reply, 2)), textOf(encodeReply(reply, 3))]).toEqual([resp2, resp3]);
});

test("a client decodes any replies, whatever the size of the pieces", async () => {
  const binary = fc.uint8Array().map((bytes) => textOf(bytes));
  const { reply } = fc.letrec<{ reply: Reply; items: Reply[] }>((tie) => ({
    items: fc.array(tie("reply"), { maxLength: 4 }),
    reply: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(binary, binary.map(verbatim), binary.map(error), fc.string().map(status), fc.constant(null)),
      fc.bigInt({ min: -(1n << 63n), max: 1n << 62n }).map(integer),
      tie("items"),
      tie("items").map(push),
      tie("items").map((items) => map([...items, ...items])),
    ),
  }));
  const property = fc.property(fc.array(fc.tuple(reply, fc.nat(40))), fc.integer({ min: 1, max: 9 }), (steps, size) => {
    const [writer, parser] = [new ReplyWriter(), new ReplyParser()];
    const received: Reply[] = [];
    for (const [each, bytesMax] of steps) {
      writer.add(each, 3);
      received.push(...parser.add(writer.take(bytesMax)));
    }
    while (writer.waitingBytes > 0) received.push(...parser.add(writer.take(size)));
    expect(received).toEqual(steps.map(([each]) => each));
  });
  await fc.assert(property, { numRuns: inject("isThorough") ? 3_000 : 100 });
});

test("a reply of many gigabytes is written piece by piece", () => {
  const writer = new ReplyWriter();
  writer.add(new Array(1_000).fill("x".repeat(8_000_000)), 2);
  expect(textOf(writer.take())).toBe("*1000\r\n$8000000\r\n".padEnd(65_536, "x"));
  expect(writer.waitingBytes).toBeGreaterThan(7.9e9);
});

test("a waiting reply keeps the version that its connection had", () => {
  const writer = new ReplyWriter();
  writer.add([null], 2);
  writer.add([null], 3);
  expect(textOf(writer.take())).toBe("*1\r\n$-1\r\n*1\r\n_\r\n");
});

test("a client rejects what is not a reply", () => {
  expect(() => new ReplyParser().add(bytesOf("HTTP/1.1 400\r\n"))).toThrow("is not a reply in RESP");
});
