import { once } from "node:events";
import { Duplex } from "node:stream";
import { Aedes } from "aedes";
import * as fc from "fast-check";
import { generate } from "mqtt-packet";
import { describe, expect, onTestFinished, test } from "vitest";
import { BoundedStream, type DisconnectReason } from "./bounded-stream.ts";
import { brokerLimits } from "./broker-limits.ts";

/** A transport whose peer is the test: `deliver` sends bytes, and `written` has one item for each system call. */
class TestTransport extends Duplex {
  readonly written: string[] = [];
  isBlocked = false;

  override _read(): void {}

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this.written.push(Buffer.concat(chunks.map(({ chunk }) => chunk)).toString());
    if (!this.isBlocked) done();
  }

  deliver(bytes: Buffer): void {
    this.push(bytes);
  }
}

function open(): { transport: TestTransport; stream: BoundedStream; reasons: DisconnectReason[] } {
  const transport = new TestTransport();
  const reasons: DisconnectReason[] = [];
  return { transport, stream: new BoundedStream(transport, (reason) => reasons.push(reason)), reasons };
}

/** A CONNECT packet with a body of one repeated byte. */
function packet(bodyBytes: number, filling: number): Buffer {
  const length = bodyBytes < 128 ? [bodyBytes] : [(bodyBytes % 128) | 0x80, Math.floor(bodyBytes / 128)];
  return Buffer.concat([Buffer.from([0x10, ...length]), Buffer.alloc(bodyBytes, filling)]);
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("the broker's stream for one client", () => {
  test("given packets split anywhere, then every chunk ends with a complete packet, and no byte is missing", async () => {
    const sizes = fc.array(fc.integer({ min: 0, max: 400 }), { minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(sizes, fc.integer({ min: 1, max: 500 }), async (bodies, pieceBytes) => {
        const { transport, stream } = open();
        const chunks: Buffer[] = [];
        stream.on("data", (chunk: Buffer) => chunks.push(chunk));
        const packets = bodies.map((bodyBytes, number) => packet(bodyBytes, number));
        const bytes = Buffer.concat(packets);

        for (let at = 0; at < bytes.length; at += pieceBytes) transport.deliver(bytes.subarray(at, at + pieceBytes));
        await turn();

        expect(Buffer.concat(chunks)).toEqual(bytes);
        const packetEnds = new Set(packets.map((_, last) => Buffer.concat(packets.slice(0, last + 1)).length));
        const chunkEnds = chunks.map((_, last) => Buffer.concat(chunks.slice(0, last + 1)).length);
        expect(chunkEnds.filter((end) => !packetEnds.has(end))).toEqual([]);
      }),
      { numRuns: 100 },
    );
  });

  test("given several chunks in one turn, then aedes handles each of their packets once, and in order", async () => {
    const aedes = await Aedes.createBroker({ concurrency: 0 });
    onTestFinished(() => aedes.close());
    const { transport, stream } = open();
    const client = aedes.handle(stream);
    transport.deliver(generate({ cmd: "connect", clientId: "anna" }));
    await once(client, "connected");
    const received: string[] = [];
    aedes.authorizePublish = (_client, { payload }, callback) => {
      received.push(String(payload));
      callback(null);
    };

    const payloads = ["a", "bb", "ccc", "dddd", "eeeee"];
    for (const payload of payloads) {
      transport.deliver(generate({ cmd: "publish", topic: "t", payload, qos: 0, dup: false, retain: false }));
    }
    transport.push(null);
    await once(stream, "close");

    expect(received).toEqual(payloads);
  });

  test("given a client that sends a packet and closes immediately, then the packet can still be read, and the stream ends", async () => {
    const { transport, stream } = open();
    transport.deliver(packet(10, 1));
    transport.push(null);
    await turn();
    transport.destroy();
    await turn();

    const chunks: Buffer[] = [];
    stream.on("data", (chunk: Buffer) => chunks.push(chunk));
    await once(stream, "close");

    expect(Buffer.concat(chunks)).toEqual(packet(10, 1));
  });

  test("given several writes in one turn, then the first is sent immediately and the others in one system call", async () => {
    const { transport, stream } = open();

    for (const text of ["a", "b", "c"]) stream.write(text);
    expect(transport.written).toEqual(["a"]);
    await turn();
    stream.write("d");
    await turn();

    expect(transport.written).toEqual(["a", "bc", "d"]);
  });

  test("given a reader that does not read, then writing never blocks, and the connection is reported as too slow", () => {
    const { transport, stream, reasons } = open();
    transport.isBlocked = true;

    expect(stream.write(Buffer.alloc(brokerLimits.waitingBytesMax))).toBe(true);
    expect(reasons).toEqual([]);
    expect(stream.write(Buffer.alloc(1))).toBe(true);

    expect(reasons).toEqual(["it reads too slowly"]);
  });

  test("given a packet that is too long, then its header is enough to end the connection", async () => {
    const { transport, stream, reasons } = open();
    stream.resume();

    transport.deliver(Buffer.from([0x10, 0xff, 0xff, 0x7f]));
    await turn();

    expect(reasons).toEqual(["a packet is too long"]);
  });
});
