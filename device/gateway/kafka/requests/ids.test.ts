import { describe, expect, test } from "vitest";
import { batchOf, fetchOf, produceOf, type TestClient, TestCluster, valuesIn } from "../cluster.fixture.ts";
import { errors } from "../codec/index.ts";

/** The ids that a client of a new topic `t` receives. */
function idsIn(cluster: TestCluster) {
  const client = cluster.createTopic("t");
  const { clusterId, topics } = client.call("metadata", { topics: null });
  return { clusterId, topicId: topics[0]?.topicId ?? "", producerId: client.call("initProducerId", {}).producerId };
}

function send(client: TestClient, producerId: number, firstSequence: number): number | undefined {
  const batch = batchOf([`${firstSequence}`], { producerId, producerEpoch: 0, firstSequence });
  return client.call("produce", produceOf("t", batch)).topics[0]?.partitions[0]?.error;
}

describe("a second cluster with the same history", () => {
  const old = idsIn(new TestCluster({}, {}, "old"));

  test("repeats no id, and does not know the first one's topic", () => {
    const cluster = new TestCluster();
    const ids = idsIn(cluster);
    expect(new Set([...Object.values(old), ...Object.values(ids)]).size).toBe(6);
    const topics = fetchOf("t").topics.map((topic) => ({ ...topic, topicId: old.topicId }));
    const fetched = cluster.connect(cluster.leaderOf("t")).call("fetch", { ...fetchOf("t"), topics });
    expect(fetched.topics[0]?.partitions[0]?.error).toBe(errors.unknownTopicId);
  });

  test("lets a producer of the first continue at its sequence number", () => {
    expect(send(new TestCluster().createTopic("t"), old.producerId, 40)).toBe(errors.none);
  });
});

test("a producer id that is requested before anything else has the cluster's number", () => {
  const cluster = new TestCluster();
  const { producerId } = cluster.connect(cluster.c).call("initProducerId", {});
  expect(producerId).toBe((cluster.topics.identity?.cluster ?? Number.NaN) + cluster.log.length);
});

test.each([3, 4])("a cluster that began in format %i keeps its ids through updates and restarts", (format) => {
  const cluster = new TestCluster();
  cluster.omittedFields = format === 3 ? ["cluster", "holdsElr"] : ["holdsElr"];
  const { clusterId, topicId } = idsIn(cluster);
  cluster.omittedFields = ["holdsElr"];
  for (const board of cluster.boards) cluster.restart(board);
  cluster.pass(1_500);
  expect(idsIn(cluster)).toMatchObject({ clusterId, topicId });
  expect(cluster.topics.stateFormat()).toBe(format);
  expect([clusterId === "adrift", topicId.startsWith("ad21f70000000000")]).toEqual([format === 3, format === 3]);
});

describe("a producer's second batch that arrives before its first", () => {
  test.each(["before", "after"])("waits for it at a new leader, with an id from %s the topic's creation", (time) => {
    const cluster = new TestCluster();
    if (time === "after") cluster.createTopic("t");
    const { producerId } = cluster.connect().call("initProducerId", {});
    const old = cluster.createTopic("t");
    old.call("produce", produceOf("t", batchOf(["other"])));
    old.board.isCut = true;
    cluster.pass(1_500);
    const client = cluster.connect(cluster.leaderOf("t"));
    const answers = [1, 0, 1].map((sequence) => send(client, producerId, sequence));
    expect(answers).toEqual([errors.outOfOrderSequenceNumber, errors.none, errors.none]);
    expect(valuesIn(client.call("fetch", fetchOf("t"), 12).topics[0]?.partitions[0]?.records)).toEqual([
      "other",
      "0",
      "1",
    ]);
  });

  test("is stored if the first went to a topic that was deleted", () => {
    const cluster = new TestCluster();
    const client = cluster.createTopic("t");
    const { producerId } = client.call("initProducerId", {});
    send(client, producerId, 0);
    client.call("deleteTopics", { names: ["t"], timeoutMs: 0 }, 1);
    expect(send(cluster.createTopic("t"), producerId, 1)).toBe(errors.none);
  });
});

test("a batch behind a refused one gets an error that producers retry, and a real gap is still reported", () => {
  const cluster = new TestCluster();
  const client = cluster.createTopicOn(cluster.boards, { "min.insync.replicas": "3" });
  const { producerId } = client.call("initProducerId", {});
  const follower = cluster.c;
  expect(send(client, producerId, 0)).toBe(errors.none);
  follower.isCut = true;
  cluster.pass(1_500);
  expect(send(client, producerId, 1)).toBe(errors.notEnoughReplicas);
  follower.isCut = false;
  cluster.pass(1_500);
  expect([2, 1, 2, 4].map((sequence) => send(client, producerId, sequence))).toEqual([
    errors.notLeaderOrFollower,
    errors.none,
    errors.none,
    errors.outOfOrderSequenceNumber,
  ]);
});
