import { expect, test } from "vitest";
import { defaultRaftOptions } from "../../raft/options.ts";
import type { PeerMessage } from "../protocol.ts";
import { PeerInbox } from "./peer-inbox.ts";
import { PeerOutbox } from "./peer-outbox.ts";
import { SignalReader } from "./signals.ts";

const header = { from: "a", to: "b", term: 1 };
const heartbeat = { type: "heartbeat", ...header, commit: 0, match: 0, round: 1 } as const;

/** An append with entries of these sizes. */
function append(...sizes: number[]) {
  const entries = sizes.map(
    (size, at) => ({ kind: "command", index: at + 1, term: 1, data: "x".repeat(size) }) as const,
  );
  return { type: "append", ...header, prevIndex: 0, prevTerm: 0, commit: 0, entries } as const;
}

/** The boards `a` and `b`. Payloads stay on the cable until `deliver`. */
function connect() {
  const link = { nowMs: 0, cable: [], received: [], flushes: [], seq: 0 };
  const nowMs = () => link.nowMs;
  const [a, b] = ["a", "b"].map((from) => {
    const outbox = new PeerOutbox({
      timers: defaultRaftOptions,
      nowMs,
      originFor: () => ({ from, boot: 1, connection: 1, seq: ++link.seq }),
      stamp: () => ({ member: from, life: 1, founding: null, started: 0, saved: 0 }),
      publish: (topic, _to, { text, body = Buffer.of() }) =>
        link.cable.push({ topic, from, bytes: Buffer.concat([Buffer.from(text), body]) }),
      atEndOfTurn: (flush) => link.flushes.push(flush),
      onCongested: () => link.received.push("congested"),
    });
    const handlers = {
      peer: (messages) => link.received.push(...messages),
      gateway: ({ body }) => link.received.push(body.length),
      signal: (...given) => outbox.signal(...given),
    };
    const textOf = (bytes) => Buffer.from(bytes).toString("latin1");
    return { outbox, inbox: new PeerInbox({ board: from, boards: ["a", "b"], nowMs, textOf, handlers }) };
  });
  const send = (...messages: PeerMessage[]) => {
    for (const message of messages) a.outbox.send("b", message);
    for (const flush of link.flushes.splice(0)) flush();
  };
  const deliver = () => {
    for (send(); link.cable.length > 0; send()) {
      const { topic, from, bytes } = link.cable.shift();
      expect((from === "a" ? b : a).inbox.take(topic, from, bytes)).toBeNull();
    }
    return link.received.splice(0);
  };
  return { link, outbox: a.outbox, other: b.outbox, send, deliver };
}

test("given small messages of one turn, then they share one payload, in order", () => {
  const { link, send, deliver } = connect();
  send(append(10), heartbeat);
  expect(link.cable).toHaveLength(1);
  expect(deliver()).toEqual([append(10), heartbeat]);
});

test.each([
  ["answers", 0],
  ["is silent", 10],
])("given small appends to a board that %s, then %i payloads ask for a receipt", (behaviour, expected) => {
  const { link, other, send, deliver } = connect();
  let signals = 0;
  for (let count = 0; count < 30; count += 1) {
    link.nowMs += 100;
    send(append(1_000));
    signals += link.cable.length - 1;
    expect(deliver()).toHaveLength(1);
    if (behaviour === "answers")
      other.send("a", { type: "appendAccepted", from: "b", to: "a", term: 1, matchIndex: 1 });
    deliver();
  }
  expect(signals).toBe(expected);
});

test("given a large append, then little of it is ahead of a heartbeat", () => {
  const { link, send, deliver } = connect();
  send(append(1_000_000));
  send(heartbeat);
  expect(Buffer.concat(link.cable.map(({ bytes }) => bytes)).length).toBeLessThan(20_000);
  expect(deliver()).toEqual([heartbeat, append(1_000_000)]);
});

test("given entries that the leader repeats, then only new ones are sent, until the follower rejects one", () => {
  const { outbox, send, deliver } = connect();
  send(append(100_000), append(100_000), append(100_000, 5));
  expect(deliver()).toMatchObject([{ prevIndex: 0 }, { prevIndex: 1, prevTerm: 1, entries: [{ index: 2 }] }]);
  outbox.received("b", [{ type: "appendRejected" }]);
  send(append(100_000));
  expect(deliver()).toHaveLength(1);
});

test("given a large command that a gateway repeats, then a copy is sent only after a reply, or when it counts as lost", () => {
  const { link, outbox, send, deliver } = connect();
  const id = { client: "a.zookeeper", request: 1 };
  const request = { ...id, type: "command", session: 1, firstPending: 1, machine: "tree", command: "x".repeat(50_000) };
  const arrivalsAt = (nowMs: number): number => {
    link.nowMs = nowMs;
    send({ type: "forward", from: "a", to: "b", request });
    return deliver().length;
  };
  expect([0, 300, 1_000, 1_010].map(arrivalsAt)).toEqual([1, 0, 1, 0]);
  outbox.received("b", [{ type: "forwardReply", reply: id }]);
  expect(arrivalsAt(1_020)).toBe(1);
});

test.each([100, 4_000])("given a cut of %i ms that loses pieces, then later data arrives", (cutMs) => {
  const { link, send, deliver } = connect();
  send(append(100_000));
  link.cable.length = 0;
  link.nowMs = cutMs;
  send(heartbeat);
  expect(deliver()).toEqual([heartbeat]);
  link.nowMs += 1_000;
  send(append(100_000));
  expect(deliver()).toEqual([append(100_000)]);
});

test("given messages of a gateway, then they keep their order, and those beyond the limit are dropped", () => {
  const { outbox, deliver } = connect();
  for (const size of [300_000, 0, 9_000_000, 7])
    outbox.sendToGateway("p", { to: "b", header: 1, body: Buffer.alloc(size) });
  expect(deliver()).toEqual(["congested", 300_000, 0, 7]);
});

test.each([
  '{"v":6,"mark":1}',
  '{"v":6,"mark":-1}\n',
  '{"v":6,"mark":1,"at":0,"size":1}\nxx',
  '{"v":6,"mark":1,"at":0,"size":9000000}\nx',
])("given the signal %j, then it is malformed", (text) => {
  expect(new SignalReader().read(Buffer.from(text))).toMatchObject({ reason: "malformed" });
});
