import { expect, test } from "vitest";
import type { Json } from "../../../../device/json.ts";
import type { Topic, TopicsView } from "../../../../device/machine/topics/index.ts";
import { decodeGatewayHead, encodeGatewayHead } from "../../../../device/transport/gateway-codec.ts";
import { SeenReplicas } from "./seen-replicas.ts";

/** A watcher of the topic 7. Each message passes the wire's format, and takes a second. */
function createWatcher() {
  const partition = { leaderEpoch: 0 };
  const topic = { name: "events", partitions: [partition] } as unknown as Topic;
  const view = { topic: (id: number) => (id === 7 ? topic : undefined) } as TopicsView;
  const ends: Record<string, number[]> = {};
  const watermarks: Record<string, number> = {};
  let nowUs = 0;
  const replicas = new SeenReplicas(
    view,
    () => nowUs,
    ({ board, endOffset, highWatermark }) => {
      watermarks[board] = highWatermark;
      ends[board] = [...(ends[board] ?? []), endOffset].filter((end, at, all) => end !== all[at - 1]);
    },
  );
  const send = (from: string, to: string, header: Json): void => {
    const envelope = { from, to, boot: 1, connection: 1, seq: 1, protocol: "kafka", header, body: new Uint8Array(1) };
    const head = decodeGatewayHead(`${encodeGatewayHead(envelope)}\uFFFD`, envelope);
    nowUs += 1_000_000;
    if (head.ok) replicas.add(head.value);
  };
  const fetch = (from: string, to: string, epoch: number, end: number, lastEpoch: number, topicId = 7): void =>
    send(from, to, {
      fetch: 1,
      epoch: 1,
      isOverdue: false,
      parts: [[topicId, 0, epoch, end, lastEpoch, end, 0, 0, 1]],
    });
  return { partition, ends, watermarks, send, fetch, refresh: () => replicas.setTopics(view) };
}

test("when a former leader returns, then its fetches show its longer log, and then the truncation", () => {
  const { partition, ends, fetch } = createWatcher();
  fetch("b", "a", 0, 10, 0);
  partition.leaderEpoch = 2;
  fetch("a", "b", 2, 19, 0);
  fetch("a", "b", 2, 10, 0);
  fetch("a", "b", 2, 25, 2);
  expect(ends).toEqual({ a: [10, 19, 10, 25], b: [10, 25] });
});

test("when a leader has restarted with a shorter log, then its response to a diverging fetch shows that", () => {
  const { partition, ends, send, fetch } = createWatcher();
  fetch("b", "a", 0, 10, 0);
  partition.leaderEpoch = 2;
  send("a", "b", { fetched: 1, epoch: 1, parts: [], diverged: [[7, 0, 2, 10, 0, 6]] });
  expect(ends["a"]).toEqual([10, 6]);
});

test("given a malformed header, an unknown topic or an earlier epoch, then the leader's log is unchanged", () => {
  const { partition, ends, send, fetch } = createWatcher();
  partition.leaderEpoch = 2;
  send("b", "a", { fetch: "x" });
  fetch("b", "a", 2, 10, 2, 8);
  fetch("b", "a", 0, 10, 0);
  expect(ends).toEqual({ b: [10] });
});

test("when the leader's responses were missed, then a follower's fetch shows its high watermark", () => {
  const { watermarks, send } = createWatcher();
  send("b", "a", { fetch: 1, epoch: 1, isOverdue: true, parts: [[7, 0, 0, 10, 0, 10, 9, 0, 1]] });
  expect(watermarks).toEqual({ a: 9, b: 9 });
});

test("given fetches of an epoch that no query has shown yet, then their samples wait for it", () => {
  const { partition, ends, fetch, refresh } = createWatcher();
  fetch("a", "b", 1, 19, 0);
  fetch("a", "b", 1, 10, 0);
  expect(ends).toEqual({});
  partition.leaderEpoch = 1;
  refresh();
  expect(ends).toEqual({ a: [19, 10] });
});
