import { describe, expect, test } from "vitest";
import { batchOf, fetchOf, produceOf, type TestClient, TestCluster, valuesIn } from "../cluster.fixture.ts";
import { errors } from "../codec/index.ts";

const produce = (client: TestClient, ...batch: Parameters<typeof batchOf>) =>
  client.call("produce", produceOf("t", batchOf(...batch))).topics[0]?.partitions[0]?.error;
const values = (client: TestClient) =>
  valuesIn(client.call("fetch", fetchOf("t"), 12).topics[0]?.partitions[0]?.records);
const elect = (client: TestClient, kind: number, partitions: readonly number[] | null = [0]) =>
  client
    .call("electLeaders", { kind, topics: partitions && [{ name: "t", partitions }], timeoutMs: 0 })
    .topics[0]?.partitions.map(({ error }) => error);

/** A partition whose only complete replica, on `b`, is cut off. The one on `c` lacks the second record. */
function withoutLeader() {
  const cluster = new TestCluster();
  const client = cluster.createTopicOn([cluster.b, cluster.c], { "min.insync.replicas": "1" });
  produce(client, ["on both"]);
  cluster.c.isCut = true;
  produce(client, ["only on b"]);
  cluster.b.isCut = true;
  cluster.pass(1_500);
  return cluster;
}

describe("elections on request", () => {
  test("the first replica leads again once it is in sync, with all records", () => {
    const cluster = new TestCluster();
    const first = cluster.createTopicOn([cluster.b, cluster.c, cluster.a]);
    const admin = cluster.connect();
    cluster.b.isCut = true;
    cluster.pass(1_500);
    const second = cluster.connect(cluster.c);
    produce(second, ["x"]);
    expect(elect(admin, 0, [0, 1])).toEqual([errors.preferredLeaderNotAvailable, errors.unknownTopicOrPartition]);
    cluster.b.isCut = false;
    cluster.pass(2_000);
    expect(elect(admin, 0, null)).toEqual([errors.none]);
    expect([produce(second, ["y"]), produce(first, ["z"])]).toEqual([errors.notLeaderOrFollower, errors.none]);
    expect(values(first)).toEqual(["x", "z"]);
    expect([elect(admin, 0), elect(admin, 1), elect(admin, 0, null)]).toEqual([[84], [84], []]);
  });

  test("an unclean one needs a live replica", () => {
    const cluster = withoutLeader();
    const admin = cluster.connect();
    expect(elect(admin, 1)).toEqual([errors.eligibleLeadersNotAvailable]);
    cluster.c.isCut = false;
    cluster.pass(1_500);
    expect(elect(admin, 1)).toEqual([errors.none]);
    expect(values(cluster.connect(cluster.c))).toEqual(["on both"]);
  });
});

test("after an unclean election, a consumer learns where its epoch ends", () => {
  const cluster = withoutLeader();
  cluster.c.isCut = false;
  cluster.pass(1_500);
  elect(cluster.connect(), 1);
  const client = cluster.connect(cluster.c);
  produce(client, ["new", "newer"]);
  const endOf = (leaderEpoch: number, currentLeaderEpoch = -1, through = client) => {
    const topics = [{ name: "t", partitions: [{ partition: 0, leaderEpoch, currentLeaderEpoch }] }];
    const end = through.call("offsetForLeaderEpoch", { topics }).topics[0]?.partitions[0];
    return end?.error || `epoch ${end?.leaderEpoch} ends at ${end?.endOffset}`;
  };
  const unknown = "epoch -1 ends at -1";
  const ends = [unknown, "epoch 0 ends at 1", "epoch 0 ends at 1", "epoch 2 ends at 3", unknown];
  expect([-1, 0, 1, 2, 3].map((epoch) => endOf(epoch))).toEqual(ends);
  expect([endOf(0, 1), endOf(0, 3), endOf(0, 2, cluster.connect())]).toEqual([74, 75, errors.notLeaderOrFollower]);
});

test("each board reports the sizes of its own replicas", () => {
  const cluster = new TestCluster();
  produce(cluster.createTopicOn([cluster.b, cluster.c]), ["x".repeat(1_000)]);
  const topics = cluster.boards.map(
    (board) => cluster.connect(board).call("describeLogDirs", { topics: null }).folders[0]?.topics,
  );
  const own = [{ name: "t", partitions: [{ partition: 0, sizeBytes: 1_078, offsetLag: 0, isFuture: false }] }];
  expect(topics).toEqual([[], own, own]);
});

test("the highest timestamp is that of the records that consumers can read", () => {
  const cluster = new TestCluster();
  const client = cluster.createTopicOn([cluster.a, cluster.b]);
  const newest = () => {
    const topics = [{ name: "t", partitions: [{ partition: 0, timestamp: -3 }] }];
    const { offset, timestamp } = client.call("listOffsets", { topics }).topics[0]?.partitions[0] ?? {};
    return [offset, timestamp];
  };
  const startMs = 1_700_000_000_000;
  expect(newest()).toEqual([-1, -1]);
  for (const ms of [900, 100, 500, 500, 200]) produce(client, ["x", "y"], undefined, startMs + ms);
  expect(newest()).toEqual([1, startMs + 901]);
  client.call("deleteRecords", { topics: [{ name: "t", partitions: [{ partition: 0, offset: 2 }] }], timeoutMs: 900 });
  cluster.b.isCut = true;
  client.call("produce", produceOf("t", batchOf(["uncommitted"], undefined, startMs + 999), 1));
  expect(newest()).toEqual([5, startMs + 501]);
});
