import { describe, expect, test } from "vitest";
import type { AnyRequest } from "../../transport/envelope.ts";
import { type RequestPayload, RequestQueue, waitingRequestBytesMax } from "./request-queue.ts";

/** A queue with a simulated clock, on which each request takes a millisecond. */
function open({ isReady = (_client: string): boolean => true } = {}) {
  const served: string[] = [];
  let nowMs = 0;
  let late = 0;
  const queue = new RequestQueue({
    decode: ({ client, payload }) =>
      Array.from(
        { length: Number(payload.toString()) },
        (_, at): AnyRequest => ({ type: "time", client, request: at }),
      ),
    serve: ({ client }) => {
      served.push(client);
      nowMs += 1;
      return 4_096;
    },
    isReady,
    onLate: () => {
      late += 1;
    },
    nowMs: () => nowMs,
  });
  return {
    queue,
    served,
    late: () => late,
    now: () => nowMs,
    pass: (ms: number) => {
      nowMs += ms;
    },
  };
}

function payload(client: string, requests: number, isForBoard = false): RequestPayload {
  return { client, broker: "main", isForBoard, payload: Buffer.from(String(requests)) };
}

describe("clients' requests", () => {
  test("given a client with a thousand requests, when another sends one, then it is served after a few of them", () => {
    const { queue, served } = open();
    for (let sent = 0; sent < 10; sent += 1) queue.add(payload("eve", 100));
    queue.add(payload("alice", 1));
    queue.serve(100);
    expect(served.indexOf("alice")).toBeLessThan(5);
  });

  test("given more requests than one turn has time for, then the rest is served in later turns", () => {
    const { queue, served, now } = open();
    queue.add(payload("eve", 100));
    expect(queue.serve(10)).toBe(0);
    expect(served.length).toBeLessThan(20);
    while (queue.serve(now() + 10) === 0);
    expect(served).toHaveLength(100);
    expect(queue.serve(now() + 10)).toBe(Number.POSITIVE_INFINITY);
  });

  test("given large requests, then only a few are served in one turn", () => {
    const { queue, served, now } = open();
    for (let sent = 0; sent < 8; sent += 1)
      queue.add({ ...payload("eve", 1), payload: Buffer.from("1".padEnd(100_000)) });
    expect(queue.serve(now() + 100)).toBe(0);
    expect(served).toHaveLength(3);
  });

  test("given a client that fills the queue, then half of the space is left for others", () => {
    const { queue } = open();
    const large = { ...payload("eve", 1), payload: Buffer.alloc(waitingRequestBytesMax / 16 - 512) };
    const taken = Array.from({ length: 16 }, () => queue.add(large)).filter((isTaken) => isTaken);
    expect(taken).toHaveLength(8);
    expect(queue.add({ ...large, client: "alice" })).toBe(true);
  });

  test("given a client with queued replies, then its requests wait, and those of others are served", () => {
    const { queue, served, now } = open({ isReady: (client) => client !== "eve" });
    queue.add(payload("eve", 1));
    queue.add(payload("alice", 1));
    expect(queue.serve(now() + 10)).toBe(1);
    expect(served).toEqual(["alice"]);
  });

  test("given requests that have waited for more than a second, then they are dropped", () => {
    const { queue, served, late, now, pass } = open();
    queue.add(payload("eve", 1));
    pass(1_001);
    queue.add(payload("eve", 1));
    queue.serve(now() + 10);
    expect([served.length, late()]).toEqual([1, 1]);
  });

  test.each([
    [50, false],
    [1_000, true],
  ])(
    "given %i payloads of 100 requests, then their client has pauses: %s, and another one has none",
    (count, pauses) => {
      const { queue, served, now } = open();
      for (let sent = 0; sent < count; sent += 1) queue.add(payload("eve", 100));
      queue.add(payload("alice", 20));
      expect(queue.serve(now() + 50) > 0).toBe(pauses);
      expect(served.filter((client) => client === "alice")).toHaveLength(20);
    },
  );

  test("given a client that sends requests to this board by name without pause, then they take only a small part of its time", () => {
    const { queue, served, now, pass } = open();
    for (let sent = 0; sent < 100; sent += 1) queue.add(payload("eve", 100, true));
    while (now() < 900) {
      const againMs = queue.serve(now() + 8);
      pass(Math.max(1, againMs));
    }
    expect(served.length).toBeLessThan(90);
  });
});
