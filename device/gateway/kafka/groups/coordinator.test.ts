import { describe, expect, test } from "vitest";
import { groupsRules } from "../../../machine/groups/index.ts";
import { errors } from "../codec/index.ts";
import { answerOf, Cluster } from "./cluster.fixture.ts";
import { Consumer, committed, errorOf, fetchOffsets, form, groupId } from "./consumer.fixture.ts";

function oneMember(options: ConstructorParameters<typeof Cluster>[0] = {}) {
  const cluster = new Cluster(options);
  const consumer = new Consumer(cluster);
  form(cluster, consumer);
  return { cluster, consumer };
}

describe("FindCoordinator", () => {
  test.each([0, 1, 2, 3, 4])("version %i names the leader on any board, and logs nothing", (version) => {
    const cluster = new Cluster();
    cluster.advance(600_000);
    const response = cluster.ask("findCoordinator", { key: groupId, keys: [groupId] }, { board: 2, version });
    expect(response.coordinators[0] ?? response).toMatchObject({ error: 0, nodeId: 1, host: "pi-1", port: 9092 });
    expect(cluster.log).toEqual([]);
  });

  test("a transactional id is refused with the reason", () => {
    const response = new Cluster().ask("findCoordinator", { key: "payments", keyType: 1 }, { version: 2 });
    expect(response).toMatchObject({ error: 53, message: expect.stringContaining("does not support transactions") });
  });
});

describe("offsets", () => {
  test.each([2, 3, 4, 5, 6, 7, 8])("version %i commits and fetches each partition with its own error", (version) => {
    const { cluster, consumer } = oneMember();
    const partitions = [
      { partition: 0, offset: 5_000_000_000, leaderEpoch: 3, metadata: "é" },
      { partition: 1, offset: 1, metadata: "m".repeat(4_097) },
      { partition: 2, offset: 2 ** 60 },
      { partition: 4, offset: 1 },
    ];
    const topics = ["orders", "unknown"].map((name) => ({ name, partitions }));
    const response = cluster.ask("offsetCommit", { ...consumer.identity, topics }, { version });
    expect(response.topics.flatMap((topic) => topic.partitions.map(({ error }) => error))).toEqual([
      0, 12, 42, 3, 3, 3, 3, 3,
    ]);
    cluster.failOver();
    const wanted = { groupId, topics: [{ name: "orders", partitions: [0, 1, 0] }] };
    const fetched = cluster.ask("offsetFetch", { ...wanted, groups: [wanted] }, { version });
    expect((fetched.groups[0] ?? fetched).topics[0]?.partitions).toEqual([
      { partition: 0, offset: 5_000_000_000, leaderEpoch: version >= 6 ? 3 : -1, metadata: "é", error: 0 },
      { partition: 1, offset: -1, leaderEpoch: -1, metadata: "", error: 0 },
    ]);
  });

  test("a tool may commit only while the group has no members", () => {
    const cluster = new Cluster();
    const [tool, member] = [new Consumer(cluster), new Consumer(cluster)];
    expect(errorOf(tool.commit(4))).toBe(errors.none);
    member.join();
    expect(errorOf(tool.commit(5))).toBe(errors.unknownMemberId);
    form(cluster, member);
    member.leave();
    expect([committed(cluster), errorOf(tool.commit(2)), committed(cluster)]).toEqual([4, errors.none, 2]);
  });

  test("commits that arrive together share an entry and keep their order, and a fetch waits for them", () => {
    const { cluster, consumer } = oneMember();
    const entries = cluster.log.length;
    cluster.isLogHeld = true;
    const commits = [1, 2, 3, 4].map((offset) => consumer.commit(offset));
    const fetched = fetchOffsets(cluster, [0]);
    expect(commits.map(errorOf)).toEqual([undefined, undefined, undefined, undefined]);
    cluster.hasTime = false;
    cluster.release();
    expect(fetched.response).toBeNull();
    cluster.advance(1);
    expect([cluster.log.length - entries, answerOf(fetched).topics[0]?.partitions[0]?.offset]).toEqual([2, 4]);
  });

  test("a deposed coordinator returns no offsets, and its late commit does not undo a newer one", () => {
    const offsetAfterHealing = (machineRules = groupsRules) => {
      const { cluster, consumer } = oneMember({ machineRules });
      cluster.failOver({ isCutOff: true });
      const late = consumer.commit(5, { board: 0 });
      consumer.commit(9);
      const fetched = fetchOffsets(cluster, [0], { board: 0, version: 1 });
      cluster.heal();
      expect([errorOf(late), answerOf(fetched).topics[0]?.partitions[0]?.error]).toEqual([16, 16]);
      return committed(cluster);
    };
    expect(offsetAfterHealing()).toBe(9);
    expect(offsetAfterHealing({ ...groupsRules, acceptsEpoch: () => true })).toBe(5);
  });

  test("a topic that is created again has no offsets, and the old ones are removed", () => {
    const cluster = new Cluster();
    new Consumer(cluster).commit(4);
    const all = () => cluster.ask("offsetFetch", { groupId, topics: null }, { version: 2 }).topics;
    expect(all()).toMatchObject([{ name: "orders", partitions: [{ partition: 0, offset: 4 }] }]);
    cluster.topics.set("orders", { id: 99, partitionCount: 1 });
    expect([committed(cluster), all()]).toEqual([-1, []]);
    cluster.advance(60_000);
    expect(cluster.machine.groups.get(groupId)?.offsetsBytes).toBe(0);
  });

  test("a commit that exceeds a command is refused, and large ones are not joined", () => {
    const { cluster, consumer } = oneMember();
    const commit = (count: number) => {
      const partitions = Array(count).fill({ partition: 0, offset: 1, metadata: "é".repeat(4_096) });
      return cluster.send("offsetCommit", { ...consumer.identity, topics: [{ name: "orders", partitions }] });
    };
    cluster.isLogHeld = true;
    const commits = [18, 16, 16, 16].map(commit);
    cluster.release();
    expect(commits.map(errorOf)).toEqual([errors.invalidCommitOffsetSize, 0, 0, 0]);
  });

  test("too many waiting requests are refused, before the claim and after it, but heartbeats are answered", () => {
    const { cluster, consumer } = oneMember({ limits: { waitingMax: 2 } });
    const overload = () => {
      cluster.isLogHeld = true;
      return [1, 2, 3].map((offset) => consumer.commit(offset));
    };
    const commits = overload();
    expect(consumer.heartbeat()).toBe(errors.none);
    cluster.release();
    cluster.isLogHeld = true;
    cluster.failOver();
    commits.push(...overload());
    cluster.release();
    expect(commits.map(errorOf)).toEqual([0, 0, 16, 0, 0, 16]);
  });
});

describe("administration", () => {
  test.each([0, 1, 2, 3, 4])("version %i lists groups on the leader alone, and describes them", (version) => {
    const { cluster, consumer } = oneMember();
    const listed = [0, 1].map((board) => cluster.ask("listGroups", {}, { board, version }));
    expect(listed).toMatchObject([
      { error: 0, groups: [{ groupId, protocolType: "consumer" }] },
      { error: 0, groups: [] },
    ]);
    const { groups } = cluster.ask("describeGroups", { groupIds: [groupId, "unknown"] }, { version });
    const member = { memberId: consumer.memberId, clientId: "app", clientHost: "/10.0.0.9" };
    expect(groups).toMatchObject([
      { error: 0, state: "Stable", protocolName: "range", members: [member] },
      { error: 0, state: "Dead", members: [] },
    ]);
    expect([...(groups[0]?.members[0]?.assignment ?? [])]).toEqual([0, 1, 2, 3]);
  });

  test("ListGroups filters by state", () => {
    const { cluster } = oneMember();
    const counts = ["stable", "Empty"].map((state) => cluster.ask("listGroups", { states: [state] }).groups.length);
    expect(counts).toEqual([1, 0]);
  });

  test("a response about many groups has a limit", () => {
    const { cluster, consumer } = oneMember({ limits: { responseBytesMax: 100 } });
    consumer.commit(1);
    const described = cluster.ask("describeGroups", { groupIds: [groupId, groupId] });
    const fetched = cluster.ask("offsetFetch", { groups: Array(2).fill({ groupId, topics: null }) });
    expect([...described.groups, ...fetched.groups].map(({ error }) => error)).toEqual([0, 44, 0, 44]);
  });

  test("single offsets are deleted, unless a member reads their topic", () => {
    const { cluster, consumer } = oneMember();
    const remove = (id = groupId) => {
      const request = { groupId: id, topics: [{ name: "orders", partitions: [0, 9] }] };
      const { error, topics } = cluster.ask("offsetDelete", request);
      return error || topics[0]?.partitions.map((each) => each.error);
    };
    const offsets = () => answerOf(fetchOffsets(cluster, [0, 1])).topics[0]?.partitions.map(({ offset }) => offset);
    for (const partition of [0, 1]) consumer.commit(3, {}, partition);
    expect([remove(), offsets()].flat()).toEqual([errors.groupSubscribedToTopic, errors.unknownTopicOrPartition, 3, 3]);
    consumer.leave();
    expect([remove(), offsets()].flat()).toEqual([errors.none, errors.unknownTopicOrPartition, -1, 3]);
    form(cluster, new Consumer(cluster, { protocolType: "connect" }));
    expect([remove(), remove("unknown")]).toEqual([errors.nonEmptyGroup, errors.groupIdNotFound]);
  });

  test("only an empty group is deleted, with its offsets, and its generations do not repeat", () => {
    const { cluster, consumer } = oneMember();
    const remove = () =>
      cluster.ask("deleteGroups", { groupIds: [groupId, "unknown"] }).groups.map(({ error }) => error);
    consumer.commit(3);
    expect(remove()).toEqual([errors.nonEmptyGroup, errors.groupIdNotFound]);
    consumer.leave();
    expect([remove(), committed(cluster), cluster.ask("listGroups", {}).groups]).toEqual([[0, 69], -1, []]);
    const next = new Consumer(cluster);
    form(cluster, next);
    expect(next.generation).toBe(3);
  });
});
