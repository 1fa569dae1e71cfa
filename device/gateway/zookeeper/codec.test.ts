import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { anyText } from "../../any-text.suite.ts";
import { dataLengthOf } from "../../machine/tree/index.ts";
import { decodeUtf8, encodeUtf8 } from "../../utf8.ts";
import { type Asked, decodeConnected, encodeConnect, encodeRequest } from "./client-codec.ts";
import { TestCluster } from "./cluster.fixture.ts";
import { FrameBuffer } from "./frames.ts";
import { RecordReader, RecordWriter } from "./records.ts";
import { decodeConnect, decodeRequest } from "./request.ts";
import { writeConnected } from "./response.ts";
import { sha1 } from "./sha1.ts";
import { dataOf, writeData } from "./text.ts";

const bytes = (maxLength = 300) => fc.uint8Array({ maxLength });

describe("text and bytes", () => {
  test("given any bytes, then they are the same after they were stored as data", async () => {
    await fc.assert(
      fc.property(bytes(), fc.boolean(), (value, isText) => {
        const given = isText ? value.map((byte) => 0x23 + (byte % 50)) : value;
        const data = dataOf(given);
        if (isText) expect(typeof data).toBe("string");
        const stored = new Uint8Array(dataLengthOf(data));
        if (data !== null) writeData(data, stored, 0);
        expect(stored).toEqual(given);
        expect(given.toBase64()).toBe(Buffer.from(given).toString("base64"));
      }),
    );
  });

  test("given stored data that only has the length of base64, then it is written as zeros", () => {
    const target = Uint8Array.of(1, 1, 1, 1, 1);
    writeData({ base64: "!?=a" }, target, 1);
    expect([...target]).toEqual([1, 0, 0, 0, 1]);
  });

  test("given text of quotes, each of which needs two characters in the log, then it is stored as base64", () => {
    expect(dataOf(new TextEncoder().encode('""""'))).toEqual({ base64: "IiIiIg==" });
    expect(dataOf(new TextEncoder().encode('{"a":1}'))).toBe('{"a":1}');
  });

  test("given any text or bytes, then UTF-8 is read and written as by Node", async () => {
    await fc.assert(
      fc.property(anyText(), bytes(), (text, any) => {
        expect(encodeUtf8(text)).toEqual(new TextEncoder().encode(text));
        expect(decodeUtf8(encodeUtf8(text))).toBe(text);
        expect(decodeUtf8(any)).toBe(Buffer.from(any).toString());
      }),
    );
  });

  test("given any bytes, then the hash of a password is that of Node", async () => {
    await fc.assert(
      fc.property(bytes(), (value) => {
        expect(Buffer.from(sha1(value))).toEqual(createHash("sha1").update(value).digest());
      }),
    );
  });
});

describe("records", () => {
  test("given any numbers, then they are the same after writing and reading", async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), fc.integer(), fc.boolean(), bytes(), (long, int, bool, buffer) => {
        const writer = new RecordWriter();
        writer.long(long);
        writer.int(int);
        writer.bool(bool);
        writer.bytes(buffer);
        const reader = new RecordReader(writer.take());
        expect([reader.long(), reader.int(), reader.bool(), reader.bytes()]).toEqual([long, int, bool, buffer]);
        expect([reader.left, reader.isMalformed]).toEqual([0, false]);
        expect([reader.int(), reader.isMalformed]).toEqual([0, true]);
      }),
    );
  });

  test("given frames that arrive in any pieces, then they are complete and in order", async () => {
    await fc.assert(
      fc.property(fc.array(bytes(50), { maxLength: 8 }), fc.array(fc.integer({ min: 1, max: 40 })), (frames, sizes) => {
        const writer = new RecordWriter();
        for (const frame of frames) {
          writer.frame(() => {
            for (const byte of frame) writer.bool(byte % 2 === 1);
          });
        }
        const sent = writer.take();
        const buffer = new FrameBuffer(1_000);
        const received: Uint8Array[] = [];
        let at = 0;
        for (const size of [...sizes, sent.length]) {
          const result = buffer.add(sent.slice(at, at + size));
          at += size;
          if (result.kind === "frames") received.push(...result.frames);
        }
        expect(received).toEqual(frames.map((frame) => frame.map((byte) => byte % 2)));
      }),
    );
  });

  test("given a frame that is too long or has a negative length, then the connection must be closed", () => {
    expect(new FrameBuffer(10).add(Uint8Array.of(0, 0, 0, 11))).toEqual({ kind: "malformed" });
    expect(new FrameBuffer(10).add(Uint8Array.of(255, 0, 0, 0))).toEqual({ kind: "malformed" });
  });
});

describe("requests", () => {
  const path = fc.constantFrom("/", "/a", "/é/日本");
  const version = fc.integer({ min: -1, max: 9 });
  const data = fc.constantFrom(null, "", "text", { base64: "/w==" });

  test("given any operation, then the server reads what the client wrote", async () => {
    await fc.assert(
      fc.property(path, version, data, (path, version, data) => {
        const bodyOf = (asked: Asked) => decodeRequest(encodeRequest(7, asked).subarray(4))?.body;
        expect(bodyOf({ type: "setData", path, data, version })).toEqual({
          kind: "operation",
          type: 5,
          operation: { op: "setData", path, data, version },
        });
        expect(bodyOf({ type: "create", path, data, mode: "ephemeralSequential" })).toMatchObject({
          operation: { op: "create", path, data, kind: "ephemeral", sequential: true },
        });
        expect(bodyOf({ type: "getData", path, watch: true })).toEqual({ kind: "getData", path, watch: true });
        expect(bodyOf({ type: "multi", operations: [{ type: "delete", path, version }] })).toMatchObject({
          kind: "multi",
          operations: [{ type: 2, operation: { op: "delete", path, version } }],
        });
      }),
    );
  });

  test("given a client that omits the last field of the handshake, then the response omits it too", () => {
    const full = encodeConnect({ lastZxid: 5, timeoutMs: 6, session: 7, password: new Uint8Array(16) }).subarray(4);
    expect(decodeConnect(full)).toMatchObject({ lastZxid: 5, timeoutMs: 6, session: 7, hasReadOnly: true });
    expect(decodeConnect(full.subarray(0, -1))).toMatchObject({ session: 7, hasReadOnly: false });
    const lengths = [true, false].map((hasReadOnly) => {
      const writer = new RecordWriter();
      writeConnected(writer, { timeoutMs: 6, session: 7, password: new Uint8Array(16), hasReadOnly });
      const response = writer.take();
      expect(decodeConnected(response.subarray(4))).toMatchObject({ timeoutMs: 6, session: 7 });
      return response.length;
    });
    expect(lengths).toEqual([41, 40]);
  });
});

describe("given a client that sends any bytes", () => {
  const valid = fc.constantFrom<Asked>(
    { type: "create", path: "/a", data: "x" },
    { type: "setAcl", path: "/a", acl: [[31, "world", "anyone"]] },
    { type: "multi", operations: [{ type: "setData", path: "/a", data: "y" }] },
    { type: "getChildren2", path: "/", watch: true },
    {
      type: "setWatches2",
      watches: { zxid: 0, data: ["/a"], exists: [], child: ["/"], persistent: [], recursive: ["/"] },
    },
    { type: "auth", scheme: "digest", credentials: "a:b" },
  );

  test("then the gateway continues, and serves others", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(valid, fc.nat(80), fc.nat(255)), { maxLength: 6 }), bytes(40), (damaged, rest) => {
        const cluster = new TestCluster();
        const eve = cluster.connect();
        for (const [asked, at, byte] of damaged) {
          const frame = encodeRequest(1, asked);
          // The length stays, so that the damage reaches the decoder.
          if (frame.length > 4) frame[4 + (at % (frame.length - 4))] = byte;
          if (!eve.isClosed) eve.sendBytes(frame);
        }
        if (!eve.isClosed) eve.sendBytes(rest);
        const alice = cluster.connect();
        expect(alice.errorOf({ type: "exists", path: "/zookeeper" })).toBe(0);
        expect(alice.errorOf({ type: "create", path: "/alice" })).toBe(0);
      }),
      { numRuns: 300 },
    );
  });

  test("then a connection that starts with any bytes does no harm either", async () => {
    await fc.assert(
      fc.property(bytes(80), (start) => {
        const cluster = new TestCluster();
        const client = cluster.connect();
        client.sendBytes(Uint8Array.of(0, 0, 0, start.length, ...start));
        expect(cluster.connect().errorOf({ type: "exists", path: "/" })).toBe(0);
      }),
    );
  });
});
