import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type PacketProblem, WholePackets } from "./whole-packets.ts";

/** A CONNECT packet with a body of this length. */
function packet(bodyBytes: number): Buffer {
  const length: number[] = [];
  let rest = bodyBytes;
  do {
    length.push((rest % 128) | (rest >= 128 ? 0x80 : 0));
    rest = Math.floor(rest / 128);
  } while (rest > 0);
  return Buffer.concat([Buffer.from([0x10, ...length]), Buffer.alloc(bodyBytes, 0xff)]);
}

/** Takes the bytes in pieces. Returns all complete packets, or the first problem. */
function take(packets: WholePackets, bytes: Buffer, piece: number): Buffer | PacketProblem {
  const whole: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += piece) {
    const found = packets.take(bytes.subarray(at, at + piece));
    if (typeof found === "string") return found;
    if (found !== null) whole.push(found);
  }
  return Buffer.concat(whole);
}

describe("limits on the length of packets", () => {
  test("given packets within the limit, in any pieces, then exactly the complete ones are returned", async () => {
    const bodies = fc.array(fc.integer({ min: 0, max: 20_000 }), { maxLength: 6 });
    await fc.assert(
      fc.property(bodies, fc.integer({ min: 1, max: 5_000 }), (sizes, piece) => {
        const bytes = Buffer.concat(sizes.map(packet));
        const unfinished = packet(200).subarray(0, 100);
        const taken = take(new WholePackets(20_000, 20_000), Buffer.concat([bytes, unfinished]), piece);
        expect(taken.toString("hex")).toBe(bytes.toString("hex"));
      }),
      { numRuns: 50 },
    );
  });

  test("given a packet that is too long, in any pieces, then its header is enough to reject it", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 0, max: 1_000 }), { maxLength: 4 }),
        fc.integer({ min: 1, max: 700 }),
        (sizes, piece) => {
          const head = packet(1_001).subarray(0, 3);
          const bytes = Buffer.concat([...sizes.map(packet), head]);
          expect(take(new WholePackets(1_000, 1_000), bytes, piece)).toBe("tooLong");
        },
      ),
      { numRuns: 50 },
    );
  });

  test("given a first packet, then it has a limit of its own", () => {
    expect(new WholePackets(10, 1_000).take(packet(11))).toBe("tooLong");
    expect(new WholePackets(10, 1_000).take(Buffer.concat([packet(10), packet(1_000)]))).toBeInstanceOf(Buffer);
  });

  test("given an HTTP request, then its first byte is enough to reject it", () => {
    expect(new WholePackets(1_000, 1_000).take(Buffer.from("POST / HTTP/1.1"))).toBe("malformed");
  });

  test("given a length of more than four bytes, then it is malformed", () => {
    expect(new WholePackets(10, 10).take(Buffer.from([0x10, 0xff, 0xff, 0xff, 0xff]))).toBe("malformed");
  });
});
