import { describe, expect, test } from "vitest";
import { batchOf, fetchOf, produceOf, type TestClient, TestCluster, valuesIn } from "./cluster.fixture.ts";
import { apis, errors } from "./codec/index.ts";

const produce = (client: TestClient, ...request: Parameters<typeof produceOf>) =>
  client.call("produce", produceOf(...request)).topics[0]?.partitions[0];
const fetch = (client: TestClient, ...request: Parameters<typeof fetchOf>) =>
  client.call("fetch", fetchOf(...request), 12).topics[0]?.partitions[0];
const versionsOf = (name: keyof typeof apis, first = apis[name].first): number[] =>
  Array.from({ length: apis[name].last - first + 1 }, (_, at) => first + at);

describe("metadata", () => {
  test("nothing is logged or stored before the first request, whose response names all boards", () => {
    const cluster = new TestCluster();
    const client = cluster.connect(cluster.b);
    cluster.pass(2_000);
    expect([cluster.log, cluster.b.disk.files.size]).toEqual([[], 0]);
    const { brokers, controllerId } = client.call("metadata", { topics: null });
    expect(brokers.map(({ host }) => host).sort()).toEqual(["a", "b", "c"]);
    expect(brokers.find(({ nodeId }) => nodeId === controllerId)?.host).toBe("a");
  });

  test.each(versionsOf("metadata"))("version %i creates a topic with three replicas at its first use", (version) => {
    const { topics } = new TestCluster()
      .connect()
      .call("metadata", { topics: [{ name: "new" }, { name: "new" }] }, version);
    expect(topics).toMatchObject([{ error: 0, name: "new", partitions: [{ error: 0, isr: [1, 2, 3] }] }]);
  });

  test("with slow timing, the first topic waits for a late board, and boards are fenced later", () => {
    const cluster = new TestCluster({ partitions: 3 });
    cluster.electionTimeoutMaxUs = 1_800_000;
    cluster.c.isStuck = true;
    const client = cluster.connect();
    client.send("metadata", { topics: [{ name: "new" }] });
    cluster.pass(5_000);
    cluster.c.isStuck = false;
    cluster.pass(500);
    expect(cluster.topics.topicNamed("new")?.partitions.map(({ leader }) => leader)).toEqual([1, 2, 3]);
    expect(cluster.topics.boards.map(({ timeoutMs }) => timeoutMs)).toEqual([2_100, 2_100, 2_100]);
  });

  test("a client may do all that Kafka defines for a topic and for the cluster", () => {
    const { topics, authorizedOperations } = new TestCluster().createTopic("t").call("metadata", { topics: null });
    const bitsOf = (mask = 0) => Array.from({ length: 32 }, (_, bit) => bit).filter((bit) => (mask >> bit) & 1);
    expect(bitsOf(topics[0]?.authorizedOperations)).toEqual([3, 4, 5, 6, 7, 8, 10, 11]);
    expect(bitsOf(authorizedOperations)).toEqual([5, 7, 8, 9, 10, 11, 12]);
  });

  test("no topic is created with an invalid name, or against the wish of the client or the board", () => {
    const errorOf = (cluster: TestCluster, name: string, allowAutoTopicCreation: boolean) =>
      cluster.connect().call("metadata", { topics: [{ name }], allowAutoTopicCreation }).topics[0]?.error;
    expect(errorOf(new TestCluster(), "a b", true)).toBe(errors.invalidTopicException);
    expect(errorOf(new TestCluster(), "t", false)).toBe(errors.unknownTopicOrPartition);
    expect(errorOf(new TestCluster({ autoCreateTopics: false }), "t", true)).toBe(errors.unknownTopicOrPartition);
  });

  test.each(["isCut", "isStuck"] as const)("a board with %s names no leader, and closes the connection", (fault) => {
    const cluster = new TestCluster();
    cluster.createTopic("old");
    cluster.c[fault] = true;
    cluster.createTopic("new");
    const client = cluster.connect(cluster.c);
    const { brokers, topics } = client.call("metadata", { topics: [{ name: "old" }, { name: "new" }] });
    expect(brokers).toHaveLength(3);
    expect(topics).toMatchObject([{ partitions: [{ leaderId: -1 }] }, { error: errors.leaderNotAvailable }]);
    expect(client.isClosed).toBe(true);
  });
});

describe("producing and fetching", () => {
  test("what any version produces, any version fetches", () => {
    const client = new TestCluster().createTopic("t");
    const values = versionsOf("produce", 3).map((version, baseOffset) => {
      const { topics } = client.call("produce", produceOf("t", batchOf([`v${version}`])), version);
      expect(topics[0]?.partitions).toMatchObject([{ error: 0, baseOffset }]);
      return `v${version}`;
    });
    const topicId = client.call("metadata", { topics: null }).topics[0]?.topicId ?? "";
    const request = { ...fetchOf("t"), topics: fetchOf("t").topics.map((topic) => ({ ...topic, topicId })) };
    for (const version of versionsOf("fetch")) {
      expect(valuesIn(client.call("fetch", request, version).topics[0]?.partitions[0]?.records)).toEqual(values);
    }
  });

  test("a parked fetch is answered when records are committed, or else at its deadline", () => {
    const cluster = new TestCluster();
    const producer = cluster.createTopic("t");
    const consumer = cluster.connect(producer.board);
    const first = consumer.send("fetch", fetchOf("t"), 12);
    cluster.pass(100);
    expect(first()).toBeNull();
    produce(producer, "t", batchOf(["x"]));
    expect(valuesIn(first()?.topics[0]?.partitions[0]?.records)).toEqual(["x"]);
    const second = consumer.send("fetch", { ...fetchOf("t"), minBytes: 1_000 }, 12);
    cluster.pass(490);
    expect(second()).toBeNull();
    cluster.pass(10);
    expect(valuesIn(second()?.topics[0]?.partitions[0]?.records)).toEqual(["x"]);
  });

  test("only the first batch of a response may exceed its limit, and every partition has its turn", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    const assignments = [0, 1].map((partition) => ({ partition, replicas: [1] }));
    const topics = [{ name: "t", partitionCount: -1, replicationFactor: -1, assignments }];
    client.call("createTopics", { topics, timeoutMs: 0 });
    for (const partition of [0, 0, 1, 1]) produce(client, "t", batchOf([`p${partition}`]), -1, partition);
    const partitions = [0, 1].map((partition) => ({ partition, fetchOffset: 0, maxBytes: 1_000 }));
    const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 10, topics: [{ name: "t", partitions }] };
    const read = () =>
      client.call("fetch", request, 12).topics[0]?.partitions.flatMap((each) => valuesIn(each.records));
    expect(new Set(Array.from({ length: 12 }, () => read()?.join()))).toEqual(new Set(["p0", "p1"]));
  });

  test("wrong partitions, boards, offsets, epochs and batches get Kafka's errors", () => {
    const cluster = new TestCluster();
    const client = cluster.createTopic("t");
    const follower = cluster.connect(cluster.boards.find((board) => board !== client.board));
    const batch = batchOf(["x"]);
    expect(produce(client, "t", batch, -1, 1)?.error).toBe(errors.unknownTopicOrPartition);
    expect(produce(follower, "t", batch)?.error).toBe(errors.notLeaderOrFollower);
    expect(produce(client, "t", batch, 2)?.error).toBe(errors.invalidRequiredAcks);
    expect(produce(client, "t", batch.with(-1, 7))?.error).toBe(errors.corruptMessage);
    expect(client.call("produce", produceOf("t", batch), 2).topics[0]?.partitions[0]?.error).toBe(35);
    expect(fetch(client, "t", { fetchOffset: 1 })?.error).toBe(errors.offsetOutOfRange);
    expect(fetch(client, "t", { currentLeaderEpoch: 5 })?.error).toBe(errors.unknownLeaderEpoch);
    expect(fetch(follower, "t")?.error).toBe(errors.notLeaderOrFollower);
    expect(client.call("fetch", fetchOf("t"), 13).topics[0]?.partitions[0]?.error).toBe(errors.unknownTopicId);
  });

  test.each(["isStuck", "isCut"] as const)("a board that %s does not deny that a topic exists", (condition) => {
    const cluster = new TestCluster();
    cluster.createTopic("first");
    cluster.c[condition] = true;
    cluster.createTopic("t");
    const client = cluster.connect(cluster.c);
    const topics = [{ name: "t", partitions: [{ partition: 0, timestamp: -1 }] }];
    const listed = client.call("listOffsets", { topics }).topics[0]?.partitions[0];
    const answers = [listed, fetch(client, "t"), produce(client, "t", batchOf(["x"]))];
    expect(answers.map((answer) => answer?.error)).toEqual(Array(3).fill(errors.notLeaderOrFollower));
  });

  test("a repeated batch gets the LogAppendTime of its original, also from a closed segment after a restart", () => {
    const cluster = new TestCluster();
    const client = cluster.createTopicOn([cluster.a], { "message.timestamp.type": "LogAppendTime", "segment.ms": "1" });
    const { producerId, producerEpoch } = client.call("initProducerId", {});
    const batch = () => batchOf(["x"], { producerId, producerEpoch, firstSequence: 0 });
    const first = produce(client, "t", batch());
    expect(first?.logAppendTimeMs).toBeGreaterThan(0);
    cluster.pass(4_000);
    cluster.restart(cluster.a);
    cluster.pass(1_000);
    expect(produce(cluster.connect(), "t", batch())).toEqual(first);
  });

  test("after its leader is cut off, a partition keeps its records and recognizes a repeated batch", () => {
    const cluster = new TestCluster();
    const old = cluster.createTopic("t");
    const { producerId, producerEpoch } = old.call("initProducerId", {});
    const batch = batchOf(["x"], { producerId, producerEpoch, firstSequence: 0 });
    expect(produce(old, "t", batch)).toMatchObject({ error: 0, baseOffset: 0 });
    old.board.isCut = true;
    expect(produce(old, "t", batchOf(["lost"]))?.error).toBe(errors.requestTimedOut);
    const next = cluster.connect(cluster.leaderOf("t"));
    expect(produce(next, "t", batch)).toMatchObject({ error: 0, baseOffset: 0 });
    expect(valuesIn(fetch(next, "t")?.records)).toEqual(["x"]);
  });

  test("a producer's second batch does not overtake its first, which was refused", () => {
    const cluster = new TestCluster();
    const clients = cluster.boards.map((board) => cluster.connect(board));
    const send = (client: TestClient, firstSequence: number) =>
      produce(client, "t", batchOf([`${firstSequence}`], { producerId: 7, producerEpoch: 0, firstSequence }))?.error;
    for (const client of clients) expect(send(client, 0)).not.toBe(errors.none);
    const leader = cluster.createTopic("t");
    expect([1, 0, 1].map((sequence) => send(leader, sequence))).toEqual([errors.notLeaderOrFollower, 0, 0]);
    expect(valuesIn(fetch(leader, "t")?.records)).toEqual(["0", "1"]);
  });

  test("a request that deletes the same records again and again is refused beyond a limit", () => {
    const client = new TestCluster().createTopic("t");
    produce(client, "t", batchOf(["x", "y"]));
    const partitions = Array.from({ length: 2_000 }, () => ({ partition: 0, offset: 1 }));
    const { topics } = client.call("deleteRecords", { topics: [{ name: "t", partitions }], timeoutMs: 1_000 });
    expect(new Set(topics[0]?.partitions.map(({ error }) => error))).toEqual(new Set([0, errors.requestTimedOut]));
  });

  test("batches wait in their order while a log has no room, instead of failing", () => {
    const cluster = new TestCluster({}, { logs: { memoryBytesMax: 20_000 } });
    const first = cluster.createTopic("t");
    const responses = [first, cluster.connect(first.board)].map((client) =>
      Array.from({ length: 6 }, () => client.send("produce", produceOf("t", batchOf(["x".repeat(8_000)])))),
    );
    expect(first.board.gateway.replicas?.logs.memoryBytes).toBeLessThan(40_000);
    cluster.pass(1_000);
    const offsets = responses.map((own) => own.map((each) => each()?.topics[0]?.partitions[0]?.baseOffset ?? -1));
    expect(offsets.flat().sort((a, b) => a - b)).toEqual(Array.from({ length: 12 }, (_, at) => at));
    for (const own of offsets) expect(own).toEqual(own.toSorted((a, b) => a - b));
  });

  test("records survive a restart of all boards", () => {
    const cluster = new TestCluster();
    produce(cluster.createTopic("t"), "t", batchOf(["x", "y"]));
    for (const board of cluster.boards) cluster.restart(board);
    cluster.pass(1_500);
    expect(valuesIn(fetch(cluster.connect(cluster.leaderOf("t")), "t")?.records)).toEqual(["x", "y"]);
  });

  test("offsets are found by time, and the start moves when records are deleted", () => {
    const client = new TestCluster().createTopic("t");
    produce(client, "t", batchOf(["x", "y", "z"], undefined, 1_700_000_000_100));
    const topics = [{ name: "t", partitions: [{ partition: 0, offset: 1 }] }];
    const deleted = client.call("deleteRecords", { topics, timeoutMs: 3_000 });
    expect(deleted.topics[0]?.partitions).toEqual([{ partition: 0, error: 0, lowWatermark: 1 }]);
    const partitions = [-2, -1, 1_700_000_000_102, 1_700_000_000_103].map((timestamp) => ({ partition: 0, timestamp }));
    for (const version of versionsOf("listOffsets")) {
      const listed = client.call("listOffsets", { topics: [{ name: "t", partitions }] }, version);
      expect(listed.topics[0]?.partitions.map(({ offset }) => offset)).toEqual([1, 3, 2, -1]);
    }
  });

  test("transactions are refused", () => {
    const cluster = new TestCluster();
    const { error } = cluster.connect().call("initProducerId", { transactionalId: "x" });
    expect(error).toBe(errors.transactionalIdAuthorizationFailed);
    expect(cluster.warnings).toEqual([expect.stringContaining("transactions are not supported")]);
  });

  test("a transaction's coordinator is refused only to clients that show the reason", () => {
    const client = new TestCluster().createTopic("t");
    const find = () => client.call("findCoordinator", { key: "x", keyType: 1 }, 2).error;
    expect(find()).toBe(errors.none);
    client.call("apiVersions", { softwareName: "librdkafka" });
    expect(find()).toBe(errors.transactionalIdAuthorizationFailed);
  });
});

test("Raft's leader coordinates the groups, and its successor has their offsets", () => {
  const cluster = new TestCluster();
  cluster.createTopic("t");
  const coordinator = () => cluster.connect(cluster.c).call("findCoordinator", { keys: ["g"] }).coordinators[0]?.host;
  expect(coordinator()).toBe("a");
  const topics = [{ name: "t", partitions: [{ partition: 0, offset: 7 }] }];
  cluster.connect(cluster.a).call("offsetCommit", { groupId: "g", generation: -1, memberId: "", topics });
  cluster.a.isCut = true;
  expect(coordinator()).toBe("b");
  const { groups } = cluster.connect(cluster.b).call("offsetFetch", { groups: [{ groupId: "g", topics: null }] });
  expect(groups).toMatchObject([{ topics }]);
});

test.each(versionsOf("consumerGroupHeartbeat"))("version %i of KIP-848 is refused with the remedy", (version) => {
  const request = { groupId: "g", memberId: "", memberEpoch: 0, topicNames: ["t"] };
  const { error, message } = new TestCluster().connect().call("consumerGroupHeartbeat", request, version);
  expect([error, message]).toEqual([errors.unsupportedVersion, expect.stringContaining("group.protocol=classic")]);
});

describe("administration", () => {
  const topic = { name: "t", partitionCount: -1, replicationFactor: -1 };

  test("a topic is created, extended, configured and deleted through a board that does not lead", () => {
    const cluster = new TestCluster();
    const client = cluster.connect(cluster.c);
    const configs = [{ name: "cleanup.policy", value: "delete, compact" }];
    const resources = [{ type: 2, name: "t", keys: ["cleanup.policy", "flush.messages"] }];
    const described = () => client.call("describeConfigs", { resources }).resources[0]?.configs.map((c) => c.value);
    const created = client.call("createTopics", { topics: [{ ...topic, configs }], timeoutMs: 0 });
    expect(created.topics).toMatchObject([{ error: 0, partitionCount: 1, replicationFactor: 3 }]);
    expect(described()).toEqual(["delete,compact", "1"]);
    client.call("createPartitions", { topics: [{ name: "t", partitionCount: 4 }], timeoutMs: 0 });
    expect(client.call("metadata", { topics: null }).topics[0]?.partitions).toHaveLength(4);
    const weak = [{ name: "flush.messages", value: "9223372036854775807" }];
    client.call("alterConfigs", { resources: [{ type: 2, name: "t", configs: weak }] });
    expect(described()).toEqual(["delete", "9223372036854775807"]);
    const topics = [{ name: null, topicId: created.topics[0]?.topicId ?? "" }];
    expect(client.call("deleteTopics", { topics, timeoutMs: 0 }).topics).toMatchObject([{ error: 0 }]);
    expect(client.call("deleteTopics", { names: ["t"], timeoutMs: 0 }, 1).topics).toMatchObject([{ error: 3 }]);
  });

  test.each([
    [{ name: "taken" }, errors.topicAlreadyExists, "taken"],
    [{ partitionCount: 2_000_000_000 }, errors.invalidPartitions, "may have 1024 partitions"],
    [{ replicationFactor: 4 }, errors.invalidReplicationFactor, "from 1 to 3"],
    [{ assignments: [{ partition: 1, replicas: [1] }] }, errors.invalidReplicaAssignment, "0, 1, 2"],
    [{ configs: [{ name: "retention.ms", value: "soon" }] }, errors.invalidConfig, "retention.ms must be a whole"],
    [{ configs: [{ name: "retention", value: "1" }] }, errors.invalidConfig, "retention.bytes, retention.ms"],
    [{}, errors.none, null],
  ])("validating %j explains the result and logs nothing", (change, error, words) => {
    const cluster = new TestCluster();
    const client = cluster.createTopic("taken");
    const entries = cluster.log.length;
    const { topics } = client.call("createTopics", {
      topics: [{ ...topic, ...change }],
      timeoutMs: 0,
      validateOnly: true,
    });
    expect(topics).toMatchObject([{ error, message: words && expect.stringContaining(words) }]);
    expect(cluster.log).toHaveLength(entries);
  });

  test("a board that is cut off sends the client to the controller", () => {
    const cluster = new TestCluster();
    cluster.c.isCut = true;
    const { topics } = cluster.connect(cluster.c).call("createTopics", { topics: [topic], timeoutMs: 0 });
    expect(topics).toMatchObject([{ error: errors.notController }]);
  });
});
