import { describe, expect, test } from "vitest";
import { groupLimits } from "../../../machine/groups/index.ts";
import { topicsLimits } from "../../../machine/topics/index.ts";
import { assignmentPayload, errors } from "../codec/index.ts";
import { answerOf, Cluster } from "./cluster.fixture.ts";
import { Consumer, errorOf, form, groupId, protocolsOf } from "./consumer.fixture.ts";

type Settings = Consumer["settings"];

function stablePair(first: Settings = {}, second: Settings = {}) {
  const cluster = new Cluster();
  const [a, b] = [new Consumer(cluster, first), new Consumer(cluster, second)];
  form(cluster, a, b);
  return { cluster, a, b };
}

function describeGroup(cluster: Cluster) {
  return cluster.ask("describeGroups", { groupIds: [groupId] }).groups[0];
}

/** Lets time pass while these consumers send heartbeats. */
function live(cluster: Cluster, seconds: number, ...consumers: readonly Consumer[]): void {
  for (let second = 0; second < seconds; second += 1) {
    cluster.advance(1_000);
    for (const consumer of consumers) consumer.heartbeat();
  }
}

describe("a rebalance", () => {
  test.each([2, 3, 4, 5, 6])("with JoinGroup %i, members that start together share the first generation", (version) => {
    const cluster = new Cluster();
    const [a, b] = [new Consumer(cluster), new Consumer(cluster)];
    a.join({ version });
    expect(a.memberId !== "").toBe(version >= 4);
    cluster.advance(2_000);
    b.join({ version });
    cluster.advance(2_999);
    expect(a.joining.response).toBeNull();
    cluster.advance(1);
    const { memberId, members } = answerOf(a.joining);
    expect(members.map(({ metadata }) => [...metadata])).toEqual(protocolsOf(["", ""]).map((p) => [...p.metadata]));
    expect(b.joining.response).toMatchObject({ error: 0, generation: 1, leader: memberId, members: [] });
    const waiting = b.sync({ version: Math.min(4, version - 1) });
    expect([waiting.response, b.heartbeat()]).toEqual([null, errors.none]);
    expect([...answerOf(a.sync()).assignment]).toEqual([0, 2]);
    expect([...answerOf(waiting).assignment]).toEqual([1, 3]);
  });

  test("a new member makes the others join again, and they may commit until they have", () => {
    const { cluster, a, b } = stablePair();
    const c = new Consumer(cluster);
    c.join();
    expect([a.heartbeat(), errorOf(a.commit(5))]).toEqual([errors.rebalanceInProgress, errors.none]);
    a.join();
    b.join();
    expect([a.heartbeat(), errorOf(a.commit(6))]).toEqual([errors.illegalGeneration, errors.illegalGeneration]);
    b.sync();
    expect([b.generation, errorOf(b.commit(7))]).toEqual([2, errors.rebalanceInProgress]);
  });

  test("a member that leaves, or is silent for its session timeout, loses its partitions", () => {
    const { cluster, a, b } = stablePair();
    const c = new Consumer(cluster);
    expect([b.leave(), b.leave(), errorOf(b.commit(1))]).toEqual([0, errors.unknownMemberId, errors.unknownMemberId]);
    expect(form(cluster, c, a)).toEqual([
      [1, 3],
      [0, 2],
    ]);
    live(cluster, 9, c);
    expect(c.heartbeat()).toBe(errors.none);
    live(cluster, 1, c);
    expect([a.heartbeat(), c.heartbeat()]).toEqual([errors.unknownMemberId, errors.rebalanceInProgress]);
    expect(form(cluster, c)).toEqual([[0, 1, 2, 3]]);
  });

  test("a member that sends heartbeats but does not join is removed after the rebalance timeout", () => {
    const { cluster, a, b } = stablePair();
    a.join();
    live(cluster, 59, b);
    expect(a.joining.response).toBeNull();
    live(cluster, 1, b);
    expect([answerOf(a.joining).members.length, b.heartbeat()]).toEqual([1, errors.unknownMemberId]);
  });

  test("a leader that never assigns is removed, and the waiting members join again", () => {
    const { cluster, a, b } = stablePair();
    a.join();
    b.join();
    const waiting = b.sync();
    a.generation = b.generation;
    live(cluster, 60, a);
    expect([waiting.response?.error, a.heartbeat()]).toEqual([errors.rebalanceInProgress, errors.unknownMemberId]);
  });

  test("a slow log does not use up the leader's time to assign", () => {
    const { cluster, a, b } = stablePair();
    for (const consumer of [a, b]) consumer.settings = { rebalanceTimeoutMs: 1_000 };
    cluster.isLogHeld = true;
    a.join();
    b.join();
    cluster.advance(4_000);
    expect(a.joining.response).toBeNull();
    cluster.release();
    cluster.advance(999);
    expect([a.sync().response?.error, a.generation]).toEqual([errors.none, 2]);
  });

  test("a cooperative member that has given up a partition starts the second round; an unchanged one starts none", () => {
    const owning = (...owned: number[]) => ({ protocols: protocolsOf(["cooperative-sticky"], ["orders"], owned) });
    const { cluster, a, b } = stablePair(owning(), owning(1, 3));
    expect([form(cluster, b), b.generation, a.heartbeat()]).toEqual([[[1, 3]], 1, errors.none]);
    b.settings = owning(1);
    expect(b.join().response).toBeNull();
    expect([a.heartbeat(), errorOf(a.commit(9))]).toEqual([errors.rebalanceInProgress, errors.none]);
    expect(a.join().response?.generation).toBe(2);
  });

  test("the protocol is the one that most members prefer, and a member without a common one is refused", () => {
    const cluster = new Cluster();
    const preferring = (...names: string[]) => new Consumer(cluster, { protocols: protocolsOf(names) });
    form(cluster, preferring("range", "fair"), preferring("own", "fair", "range"), preferring("fair", "range"));
    expect(preferring("own").join().response?.error).toBe(errors.inconsistentGroupProtocol);
    expect(new Consumer(cluster, { protocolType: "connect" }).join().response?.error).toBe(23);
    expect(describeGroup(cluster)).toMatchObject({ state: "Stable", protocolName: "fair" });
  });

  test("a new member whose connection closes is not waited for; an old one has its session timeout", () => {
    const { cluster, a, b } = stablePair();
    new Consumer(cluster).join({ connection: 1 });
    b.join({ connection: 2 });
    cluster.disconnect(1);
    cluster.disconnect(2);
    a.join();
    cluster.advance(9_999);
    expect(a.joining.response).toBeNull();
    cluster.advance(1);
    expect([answerOf(a.joining).members.length, b.joining.response]).toEqual([1, null]);
  });

  test("a repeated JoinGroup ends the first", () => {
    const { a } = stablePair();
    expect([a.join(), a.join()].map(({ response }) => response?.error)).toEqual([27, undefined]);
  });
});

describe("a static member", () => {
  test.each(["one", "two"])("%s restarts without a rebalance, and fences its old process for good", (instanceId) => {
    const { cluster, a, b } = stablePair({ instanceId: "one" }, { instanceId: "two" });
    const [old, other] = instanceId === "one" ? [a, b] : [b, a];
    const restarted = new Consumer(cluster, { instanceId, protocols: protocolsOf(["range"], ["orders"], [9]) });
    expect(form(cluster, restarted)).toEqual([old === a ? [0, 2] : [1, 3]]);
    expect(answerOf(restarted.joining).leader).not.toBe(restarted.memberId);
    cluster.failOver();
    expect([restarted.heartbeat(), other.heartbeat(), other.generation]).toEqual([0, 0, 1]);
    const refusals = [old.heartbeat(), errorOf(old.commit(1)), old.sync().response?.error, old.join().response?.error];
    expect(refusals).toEqual([82, 82, 82, 82]);
  });

  test("is not fenced by a deposed coordinator that has missed its restart", () => {
    const { cluster } = stablePair({}, { instanceId: "two" });
    cluster.failOver({ isCutOff: true });
    const restarted = new Consumer(cluster, { instanceId: "two" });
    form(cluster, restarted);
    const beat = cluster.send("heartbeat", restarted.identity, { board: 0 });
    cluster.heal();
    expect(beat.response?.error).toBe(errors.notCoordinator);
  });

  test("that restarts with other topics starts a rebalance", () => {
    const { cluster, a } = stablePair({}, { instanceId: "two" });
    new Consumer(cluster, { instanceId: "two", protocols: protocolsOf(["range"], ["refunds"]) }).join();
    expect(a.heartbeat()).toBe(errors.rebalanceInProgress);
  });

  test("keeps its place in a rebalance that it misses, until a tool removes it", () => {
    const { cluster, a } = stablePair({}, { instanceId: "two", sessionTimeoutMs: 300_000 });
    a.join();
    cluster.advance(60_000);
    expect(answerOf(a.joining).members.map(({ instanceId }) => instanceId)).toEqual([null, "two"]);
    const members = [
      { memberId: "other", instanceId: "two" },
      { memberId: "", instanceId: "two" },
      { memberId: "", instanceId: "two" },
    ];
    expect(cluster.ask("leaveGroup", { groupId, members }).members.map(({ error }) => error)).toEqual([82, 0, 25]);
  });
});

describe("a failover of the coordinator", () => {
  test("needs no rebalance, and gives each member its full session timeout", () => {
    const { cluster, a, b } = stablePair();
    cluster.advance(9_000);
    cluster.failOver();
    expect(a.heartbeat({ board: 0 })).toBe(errors.notCoordinator);
    live(cluster, 9, a);
    expect([a.heartbeat(), errorOf(a.commit(1))]).toEqual([0, 0]);
    live(cluster, 1, a);
    expect(b.heartbeat()).toBe(errors.unknownMemberId);
  });

  test("ends the parked requests, and the successor finishes the rebalance", () => {
    const { cluster, a, b } = stablePair();
    a.join();
    b.join();
    const parked = b.sync();
    cluster.failOver();
    expect(parked.response?.error).toBe(errors.notCoordinator);
    expect([form(cluster, b, a).flat(), a.generation]).toEqual([[1, 3, 0, 2], 2]);
    a.join();
    cluster.failOver();
    expect(a.joining.response?.error).toBe(errors.notCoordinator);
  });

  test("removes silent members although no request arrives", () => {
    const { cluster } = stablePair();
    cluster.failOver();
    cluster.advance(10_000);
    expect(cluster.machine.groups.get(groupId)?.membership).toMatchObject({ generation: 2, members: [] });
  });

  test("a deposed coordinator announces no generation", () => {
    const { cluster, a, b } = stablePair();
    cluster.failOver({ isCutOff: true });
    a.join({ board: 0 });
    b.join({ board: 0 });
    expect(a.joining.response).toBeNull();
    cluster.heal();
    expect([a.joining.response?.error, a.heartbeat()]).toEqual([errors.notCoordinator, errors.none]);
  });
});

describe("limits", () => {
  const many = Array.from({ length: 17 }, String);
  test.each<[string, Settings, number]>([
    ["no group", { groupId: "" }, errors.invalidGroupId],
    ["a long group id", { groupId: "g".repeat(256) }, errors.invalidGroupId],
    ["a long instance id", { instanceId: "i".repeat(256) }, errors.invalidRequest],
    ["an unknown member id", { memberId: "m".repeat(9_000) }, errors.unknownMemberId],
    ["a short session", { sessionTimeoutMs: 999 }, errors.invalidSessionTimeout],
    ["a long session", { sessionTimeoutMs: 1_800_001 }, errors.invalidSessionTimeout],
    ["no protocol", { protocols: [] }, errors.inconsistentGroupProtocol],
    ["17 protocols", { protocols: protocolsOf(many) }, errors.invalidRequest],
    ["large metadata", { protocols: [{ name: "range", metadata: new Uint8Array(225_000) }] }, errors.messageTooLarge],
  ])("a join with %s is refused, and leaves no group", (_title, settings, error) => {
    const cluster = new Cluster();
    expect(new Consumer(cluster, settings).join().response?.error).toBe(error);
    expect(cluster.ask("listGroups", {}).groups).toEqual([]);
  });

  test.each([
    [0, groupLimits.membersMax],
    [35_000, 6],
  ])("with %i bytes of metadata, a group has at most %i members", (bytes, count) => {
    const cluster = new Cluster();
    const settings = { protocols: [{ name: "range", metadata: new Uint8Array(bytes) }] };
    form(cluster, ...Array.from({ length: count }, () => new Consumer(cluster, settings)));
    expect(new Consumer(cluster, settings).join().response?.error).toBe(errors.groupMaxSizeReached);
    expect(describeGroup(cluster)?.state).toBe("Stable");
  });

  test("the members of all groups share a size", () => {
    const cluster = new Cluster({ limits: { allMembersBytesMax: 1_200 } });
    form(cluster, new Consumer(cluster));
    expect(new Consumer(cluster, { groupId: "other" }).join().response?.error).toBe(errors.groupMaxSizeReached);
  });

  test("ids that clients never use count against the groups only for a while", () => {
    const cluster = new Cluster();
    const request = { sessionTimeoutMs: 6_000, rebalanceTimeoutMs: 0, memberId: "", protocolType: "consumer" };
    const join = (id: string) => cluster.ask("joinGroup", { ...request, groupId: id, protocols: protocolsOf(["a"]) });
    for (let count = 0; count < groupLimits.groupsMax; count += 1) join(`g${count}`);
    expect(join("last").error).toBe(errors.policyViolation);
    cluster.advance(30_000);
    expect(join("last").error).toBe(errors.memberIdRequired);
  });

  test.each([
    [topicsLimits.topics, topicsLimits.nameLength, 4],
    [200, 55, 3],
  ])("one member that owns %i topics with names of %i is stored in format %i", (count, length, format) => {
    const cluster = new Cluster();
    const names = Array.from({ length: count }, (_, at) => String(at).padStart(length, "t"));
    const consumer = new Consumer(cluster, { protocols: protocolsOf(["range", "roundrobin"], names) });
    consumer.join();
    cluster.advance(3_000);
    const { memberId, generation } = answerOf(consumer.joining);
    const assignment = assignmentPayload.encode(0, {
      topics: names.map((name) => ({ name, partitions: [0, 1, 2, 3] })),
    });
    const request = { groupId, memberId, generation, assignments: [{ memberId, assignment }] };
    expect(cluster.ask("syncGroup", request).error).toBe(errors.none);
    expect(Math.max(...cluster.log.map((command) => cluster.machine.formatOf(command)))).toBe(format);
  });

  test("an assignment that is too large is refused, and the group joins again", () => {
    const { cluster, a, b } = stablePair();
    a.join();
    b.join();
    const waiting = b.sync();
    const assignments = [{ memberId: b.memberId, assignment: new Uint8Array(300_000) }];
    expect(cluster.ask("syncGroup", { ...a.identity, generation: 2, assignments }).error).toBe(errors.messageTooLarge);
    expect(waiting.response?.error).toBe(errors.rebalanceInProgress);
  });

  test("a full cluster refuses a new member, and the others go on", () => {
    const { cluster, a, b } = stablePair();
    a.commit(1);
    cluster.roomBytes = 0;
    const joins = [new Consumer(cluster), a, b].map((consumer) => consumer.join());
    expect(joins.map(({ response }) => response?.error)).toEqual([81, 15, 15]);
    expect(cluster.warnings).toEqual(["The cluster is too full for the members of a consumer group"]);
    expect(form(cluster, a, b).flat()).toEqual([0, 2, 1, 3]);
    expect([errorOf(a.commit(2)), errorOf(a.commit(2, {}, 2))]).toEqual([0, errors.invalidCommitOffsetSize]);
  });
});
