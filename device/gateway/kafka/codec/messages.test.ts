import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MessageReader } from "./encoding.ts";
import {
  type ApiName,
  apiNames,
  apis,
  assignmentPayload,
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  errors,
  itemsMax,
  offeredVersions,
  stringBytesMax,
  subscriptionPayload,
  textBytesMax,
} from "./index.ts";

const runs = { numRuns: 10 };
const noise = fc.array(fc.noBias(fc.integer()), { minLength: 64, maxLength: 64 });

describe.each(apiNames)("%s", (name: ApiName) => {
  const { first, last, request, response } = apis[name];
  const headers = Array.from({ length: last - first + 1 }, (_, at) => {
    return { name, version: first + at, correlationId: 7, clientId: "client" };
  });

  test("requests and responses are unchanged after encoding and decoding, in every version", async () => {
    await fc.assert(
      fc.property(noise, (numbers) => {
        for (const header of headers) {
          const body = request.coding.read(new Inventor(header.version, numbers));
          const decoded = decodeRequest(payloadOf(encodeRequest(header, body)));
          expect(decoded).toEqual({ kind: "request", request: { ...header, body }, items: expect.any(Number) });
          const answer = response.coding.read(new Inventor(header.version, numbers));
          expect(decodeResponse(header, payloadOf(encodeResponse(header, answer)))).toEqual(answer);
        }
      }),
      runs,
    );
  });

  test("every truncated frame is refused, and no corrupted one throws", async () => {
    await fc.assert(
      fc.property(noise, fc.constantFrom(0, 0x7f, 0x80, 0xff), (numbers, byte) => {
        for (const header of headers) {
          const inventor = new Inventor(header.version, numbers);
          const asked = payloadOf(encodeRequest(header, request.coding.read(inventor)));
          const answered = payloadOf(encodeResponse(header, response.coding.read(inventor)));
          expect(prefixesOf(asked).filter((part) => decodeRequest(part).kind !== "refused")).toEqual([]);
          expect(prefixesOf(answered).filter((part) => decodeResponse(header, part) !== null)).toEqual([]);
          for (const at of asked.keys()) decodeRequest(asked.with(at, byte));
          for (const at of answered.keys()) decodeResponse(header, answered.with(at, byte));
        }
      }),
      { numRuns: 3 },
    );
  });
});

describe("headers", () => {
  const beat = { groupId: "g", generation: 5, memberId: "m" };

  test("a classic request has lengths of two bytes", () => {
    const frame = encodeRequest({ name: "heartbeat", version: 3, correlationId: 9, clientId: "c" }, beat);
    expect(frame).toEqual(hex("00000017 000c 0003 00000009 000163  000167 00000005 00016d ffff"));
  });

  test("a flexible request has varints and tagged fields, but a classic client id", () => {
    const frame = encodeRequest({ name: "heartbeat", version: 4, correlationId: 9, clientId: "c" }, beat);
    expect(frame).toEqual(hex("00000016 000c 0004 00000009 000163 00  0267 00000005 026d 00 00"));
  });

  test("unknown tagged fields are skipped, in the header and in the body", () => {
    const frame = hex("000c 0004 00000009 ffff 01 07 02abcd  0267 00000005 026d 00 02 00 00 8101 01ff");
    expect(decodeRequest(frame)).toMatchObject({ request: { clientId: null, body: { ...beat, instanceId: null } } });
  });

  test("the header of a flexible response has tagged fields, except for ApiVersions", () => {
    expect(encodeResponse({ name: "heartbeat", version: 4, correlationId: 9 }, { error: 27 })).toEqual(
      hex("0000000c 00000009 00  00000000 001b 00"),
    );
    expect(encodeResponse({ name: "apiVersions", version: 3, correlationId: 9 }, { error: 0, apis: [] })).toEqual(
      hex("0000000c 00000009  0000 01 00000000 00"),
    );
  });

  test("ApiVersions of an unknown version is answered in version 0, with the supported versions", () => {
    const decoded = decodeRequest(hex("0012 0063 00000009 ffff ffffff"));
    const frame = decoded.kind === "tooNew" ? payloadOf(decoded.response) : hex("");
    expect(decodeResponse({ name: "apiVersions", version: 0, correlationId: 9 }, frame)).toMatchObject({
      error: errors.unsupportedVersion,
      apis: offeredVersions,
    });
  });

  test("a response to another request is not decoded", () => {
    const to = { name: "heartbeat", version: 1, correlationId: 9 } as const;
    expect(decodeResponse({ ...to, correlationId: 8 }, payloadOf(encodeResponse(to, { error: 0 })))).toBeNull();
  });

  test.each([
    ["an unknown key", "0011 0000 00000001 ffff", "key 17", { key: 17, version: 0 }],
    ["a version that is too old", "0001 0003 00000001 ffff", "use 4 to 13", { key: 1, version: 3 }],
    ["a version that is too new", "0001 000e 00000001 ffff", "use 4 to 13", { key: 1, version: 14 }],
    ["null in place of a string", "000c 0001 00000001 ffff ffff 00000005 0000", "malformed"],
    ["a length below -1", "0003 0001 00000001 ffff fffffffe", "malformed"],
    ["a count of two billion", "0003 0001 00000001 ffff 7fffffff 0000", "more than 2048 items"],
    ["a varint without an end", "0003 0009 00000001 ffff 00 80808080808080808080 01 000000 00", "malformed"],
  ])("a request with %s is refused", (_, frame, reason, lacked = undefined) => {
    expect(decodeRequest(hex(frame))).toEqual({ kind: "refused", reason: expect.stringContaining(reason), lacked });
  });
});

describe("limits and memory", () => {
  test("the lists of one request together have a limited number of items", () => {
    const kindWith = (count: number): string => {
      const topics = [itemsMax / 2, count].map((length) => ({ name: "t", partitions: Array<number>(length).fill(0) }));
      const header = { name: "offsetFetch", version: 6, correlationId: 1, clientId: null } as const;
      return decodeRequest(payloadOf(encodeRequest(header, { topics }))).kind;
    };
    expect([kindWith(itemsMax / 2 - 2), kindWith(itemsMax / 2 - 1)]).toEqual(["request", "refused"]);
  });

  test("the strings of one request together have a limited size", () => {
    const groupIds = Array<string>(16).fill("g".repeat(textBytesMax / 16));
    const kindWith = (clientId: string): string => {
      const header = { name: "deleteGroups", version: 2, correlationId: 1, clientId } as const;
      return decodeRequest(payloadOf(encodeRequest(header, { groupIds }))).kind;
    };
    expect([kindWith(""), kindWith("c")]).toEqual(["request", "refused"]);
  });

  test("a response may exceed the limits of a request", () => {
    const to = { name: "deleteGroups", version: 0, correlationId: 1 } as const;
    const groups = Array.from({ length: itemsMax + 1 }, () => ({ groupId: "a-group-of-consumers", error: 0 }));
    expect(decodeResponse(to, payloadOf(encodeResponse(to, { groups })))?.groups.length).toBe(itemsMax + 1);
  });

  test("a message that is too long for a string is cut between two characters", () => {
    const to = { name: "createPartitions", version: 0, correlationId: 1 } as const;
    const frame = encodeResponse(to, { topics: [{ name: "t", error: 3, message: "é".repeat(stringBytesMax) }] });
    expect(decodeResponse(to, payloadOf(frame))?.topics[0]?.message).toBe("é".repeat((stringBytesMax - 1) / 2));
  });

  test("batches are written from pieces, and read as one view into the frame", () => {
    const pieces = [new Uint8Array(1_000).fill(1), hex("02"), new Uint8Array(1_000).fill(3)];
    const topics = [{ name: "t", partitions: [{ partition: 0, records: pieces }] }];
    const header = { name: "produce", version: 7, correlationId: 1, clientId: null } as const;
    const frame = encodeRequest(header, { acks: -1, timeoutMs: 1, topics });
    const decoded = decodeRequest(payloadOf(frame));
    if (decoded.kind !== "request" || decoded.request.name !== "produce") return expect.unreachable();
    const records = decoded.request.body.topics[0]?.partitions[0]?.records;
    expect(records).toEqual(Uint8Array.from(pieces.flatMap((piece) => [...piece])));
    expect(records?.buffer).toBe(frame.buffer);
  });
});

describe("the consumer protocol", () => {
  const owned = [{ name: "t", partitions: [2] }];
  const subscription = { topics: ["t"], userData: null, owned, generation: 4, rack: "r" };

  test("a subscription has the fields of its version", () => {
    expect(subscriptionPayload.encode(0, subscription)).toEqual(hex("0000 00000001 000174 ffffffff"));
    expect(subscriptionPayload.encode(3, subscription)).toEqual(
      hex("0003 00000001 000174 ffffffff 00000001 000174 00000001 00000002 00000004 000172"),
    );
  });

  test("a newer subscription is read as far as it is known", () => {
    const newer = Uint8Array.of(...subscriptionPayload.encode(9, subscription), 1, 2, 3);
    expect(subscriptionPayload.decode(newer)).toEqual(subscription);
  });

  test("a subscription that lacks the fields of its version still has its topics", () => {
    expect(subscriptionPayload.decode(hex("0001 00000001 000174 00000000"))).toMatchObject({
      topics: ["t"],
      owned: [],
    });
  });

  test("an assignment is read whole or not at all", () => {
    const bytes = hex("0001 00000001 000174 00000001 00000002 00000001 ab");
    expect(assignmentPayload.decode(bytes)).toEqual({ topics: owned, userData: hex("ab") });
    expect(prefixesOf(bytes).filter((part) => assignmentPayload.decode(part) !== null)).toEqual([]);
  });
});

/** A reader that makes up what it reads, so that the table itself generates valid messages. */
class Inventor extends MessageReader {
  readonly #numbers: readonly number[];
  #used = 0;

  constructor(version: number, numbers: readonly number[]) {
    super(new Uint8Array(0));
    this.version = version;
    this.#numbers = numbers;
  }

  override fail(): void {}

  override int32(): number {
    this.#used += 1;
    return this.#numbers[this.#used % this.#numbers.length] ?? 0;
  }

  override int8(): number {
    return this.int32() >> 24;
  }

  override int16(): number {
    return this.int32() >> 16;
  }

  override int64(): number {
    return this.int32() * 2 ** 21 + (this.int32() >>> 11);
  }

  override length(): number {
    return [-1, 0, 1, 1, 1, 2, 2, 3][this.int32() & 7] ?? 0;
  }

  override bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.int32());
  }
}

function payloadOf(frame: Uint8Array): Uint8Array {
  expect(new DataView(frame.buffer).getInt32(0)).toBe(frame.length - 4);
  return frame.subarray(4);
}

function prefixesOf(bytes: Uint8Array): Uint8Array[] {
  return Array.from(bytes.keys(), (length) => bytes.subarray(0, length));
}

function hex(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text.replaceAll(" ", ""), "hex"));
}
