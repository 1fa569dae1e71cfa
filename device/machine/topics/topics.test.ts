import { describe, expect, test } from "vitest";
import { isObject, type Json, toAsciiJson } from "../../json.ts";
import { type Register, type TopicSettings, type TopicsCommand, TopicsMachine, topicsLimits } from "./index.ts";

const members = ["a", "b", "c"];

/** A machine with the boards 1, 2 and 3, and verbs for its commands. */
function given(registered = members) {
  const machine = new TopicsMachine();
  let index = 0;
  const context = () => {
    index += 1;
    return { index, timeMs: 0, client: "" };
  };
  const epochOf = (board: string): number => machine.boardNamed(board)?.epoch ?? 0;
  /** Returns the new id, or the kind of refusal. */
  const apply = (command: TopicsCommand): Json | undefined => {
    const result = machine.apply(command, context());
    if (!result.ok || !isObject(result.value)) throw new Error(toAsciiJson(result));
    return result.value["refused"] ?? result.value["id"];
  };
  const register = (board: string, more: Partial<Register> = {}) =>
    apply({
      op: "register",
      board,
      epoch: epochOf(board),
      boot: "1",
      disk: "1",
      timeoutMs: 700,
      damaged: [],
      members,
      ...more,
    });
  const create = (name: string, partitions = 1, replicas = 3, settings: Partial<TopicSettings> = {}) =>
    apply({ op: "create", name, partitions, replicas, settings });
  const fence = (...boards: string[]) => machine.upkeep.apply(boards.map(epochOf), context());
  const id = (): number => machine.topicNamed("t")?.id ?? 0;
  const partition = () => machine.topicNamed("t")?.partitions[0];
  const changeIsr = (isr: readonly (readonly [number, number])[], partitionEpoch = partition()?.partitionEpoch ?? 0) =>
    apply({ op: "changeIsr", changes: [{ topic: id(), partition: 0, partitionEpoch, isr }] });
  for (const board of registered) register(board);
  return { machine, apply, register, create, fence, id, partition, changeIsr, epochOf };
}

describe("topics", () => {
  test("an unused machine has no snapshot items, no size and no upkeep", () => {
    const { machine } = given([]);
    expect([[...machine.snapshot()], machine.footprint.sizeBytes(), machine.upkeep.isNeeded()]).toEqual([[], 0, false]);
  });

  test("leaders rotate over the boards, also across topics and added partitions", () => {
    const { machine, apply, create, id } = given();
    create("t", 2, 2);
    create("u", 1, 2);
    apply({ op: "addPartitions", topic: id(), partitions: 3 });
    apply({ op: "addPartitions", topic: id(), partitions: 4, assignment: [[3, 2]] });
    const replicas = [...machine.topics()].map(({ partitions }) =>
      partitions.map((partition) => partition.replicas.join("")),
    );
    expect(replicas).toEqual([["12", "23", "12", "32"], ["31"]]);
  });

  test("a board that has never registered gets replicas, but is not in sync", () => {
    const { create, partition } = given(["b", "c"]);
    create("t");
    expect(partition()).toMatchObject({ replicas: [2, 3, 1], leader: 2, isr: [2, 3], elr: [] });
  });

  test("a topic that is created again has a new id, and producer ids never repeat", () => {
    const { machine, apply, create, id } = given();
    const ids = [
      create("t"),
      apply({ op: "producerId" }),
      apply({ op: "delete", topic: id() }),
      create("t"),
      apply({ op: "producerId" }),
    ];
    expect([new Set(ids).size, [...machine.topics()].map((topic) => topic.id)]).toEqual([5, [ids[3]]]);
  });

  test("impossible requests are refused, and change nothing", () => {
    const { machine, apply, create, id } = given();
    create("t", 2);
    const { revision } = machine;
    const assigned = (assignment: number[][]) => apply({ op: "addPartitions", topic: id(), partitions: 3, assignment });
    expect(["", "..", "a b", "x".repeat(250)].map((name) => create(name))).toEqual(Array(4).fill("invalidName"));
    expect([create("t"), apply({ op: "delete", topic: 99 })]).toEqual(["topicExists", "unknownTopic"]);
    expect([create("u", 0), create("u", 1_023), apply({ op: "addPartitions", topic: id(), partitions: 2 })]).toEqual(
      Array(3).fill("invalidPartitions"),
    );
    expect([create("u", 1, 0), create("u", 1, 4)]).toEqual(Array(2).fill("invalidReplicas"));
    expect([[], [[1, 2]], [[1, 2, 2]], [[1, 2, 4]]].map(assigned)).toEqual(Array(4).fill("invalidAssignment"));
    expect(machine.revision).toBe(revision);
  });

  test("topics and boards have limits", () => {
    const { create, register } = given();
    for (let count = 0; count < topicsLimits.topics; count += 1) create(`t${count}`);
    const strangers = Array.from({ length: topicsLimits.boards }, (_, count) => `pi-${count}`);
    expect([create("t"), register("a", { members: strangers })]).toEqual(["limit", "limit"]);
  });

  test.each<[Json, string]>([
    [null, 'The "op" of a command'],
    [{ op: "toString" }, 'The "op" of a command'],
    [{ op: "delete" }, 'The "topic" of "delete"'],
    [{ op: "producerId", more: 1 }, "has only these fields: op."],
    [{ op: "changeIsr", changes: [{ topic: 1 }] }, 'The "changes" of "changeIsr"'],
    [{ op: "configure", topic: 1, settings: { minIsr: 0 } }, "minIsr must be a whole number from 1."],
    [{ op: "configure", topic: 1, settings: { constructor: 0 } }, "A topic has only these settings"],
  ])("the command %j may not enter the log", (command, problem) => {
    expect(new TopicsMachine().check(command)).toContain(problem);
  });

  test("a full cluster refuses new partitions, but still deletes", () => {
    const { machine, apply } = given();
    const command = { op: "create", name: "t", partitions: 5, replicas: 3, settings: {} } as const;
    const before = machine.footprint.sizeBytes();
    const growthBytes = machine.footprint.fit(command, 1e6)?.growthBytes ?? 0;
    expect(machine.footprint.fit(command, growthBytes - 1)).toBe(null);
    const deletion = { op: "delete", topic: Number(apply(command)) } as const;
    expect([machine.footprint.sizeBytes(), machine.footprint.fit(deletion, -1)?.growthBytes]).toEqual([
      before + growthBytes,
      0,
    ]);
    apply(deletion);
    expect(machine.footprint.sizeBytes()).toBe(before);
  });

  test("a snapshot has small items, ignores later commands, and restores the same state", () => {
    const { machine, create, fence } = given();
    create("t", 1_000, 3, { cleanup: "compact" });
    const before = [machine.boards, [...machine.topics()], machine.footprint.sizeBytes()];
    const items = machine.snapshot();
    fence("a");
    const copy = new TopicsMachine();
    for (const item of items) {
      expect(toAsciiJson(item).length).toBeLessThan(64_000);
      copy.restore(item);
    }
    expect([copy.boards, [...copy.topics()], copy.footprint.sizeBytes()]).toEqual(before);
    expect(() => copy.restore({ boards: [{}] })).toThrow("not an item");
  });
});

describe("elections", () => {
  test("a fenced leader is replaced from the ISR, and returns with a new epoch but not in sync", () => {
    const { machine, create, fence, register, partition, epochOf } = given();
    create("t");
    const heartbeat = { op: "heartbeat", epoch: epochOf("a") };
    expect(machine.upkeep.activeIn(heartbeat, "")).toEqual([heartbeat.epoch]);
    fence("a");
    register("a");
    expect(partition()).toMatchObject({ leader: 2, isr: [2, 3], leaderEpoch: 2 });
    expect([machine.upkeep.activeIn(heartbeat, ""), machine.query(heartbeat)]).toEqual([
      [],
      { ok: true, value: false },
    ]);
  });

  test("a late registration and a late expiry do not affect a board's new epoch", () => {
    const { machine, register, epochOf } = given();
    const epoch = epochOf("a");
    register("a", { boot: "2" });
    machine.upkeep.apply([epoch], { index: 99, timeMs: 0, client: "" });
    expect([register("a", { epoch }), machine.boardNamed("a")]).toMatchObject([
      "staleEpoch",
      { boot: "2", isFenced: false },
    ]);
  });

  test("a replica that left a large enough ISR may not lead, until unclean elections are enabled", () => {
    const { apply, create, fence, register, partition, id } = given();
    create("t");
    fence("c");
    fence("a", "b");
    register("c");
    expect(partition()).toMatchObject({ leader: null, isr: [], elr: [1, 2] });
    apply({ op: "configure", topic: id(), settings: { uncleanElections: true } });
    expect(partition()).toMatchObject({ leader: 3, isr: [3], elr: [] });
  });

  test.each<[string, Partial<TopicSettings>, Partial<Register>, number | null]>([
    ["a restart", {}, { boot: "2" }, 2],
    ["a cut, without flushes", { flushFirst: false }, {}, 2],
    ["a restart without flushes", { flushFirst: false }, { boot: "2" }, null],
    ["the loss of its disk", {}, { boot: "2", disk: "2" }, null],
    ["damage to its log", {}, { boot: "2", damaged: [[4, 0]] }, null],
  ])("after %s, an eligible replica leads only if it has lost nothing", (_, settings, registration, leader) => {
    const { create, fence, register, partition } = given();
    create("t", 1, 3, settings);
    fence("c", "b", "a");
    register("b", registration);
    expect(partition()?.leader).toBe(leader);
  });

  test("a partition's only replica leads again with an empty disk", () => {
    const { create, register, partition } = given();
    create("t", 1, 1);
    register("a", { boot: "2", disk: "2" });
    expect(partition()).toMatchObject({ leader: 1, isr: [1], leaderEpoch: 2 });
  });

  test("a lower minimum empties the ELR, since the high watermark may then advance", () => {
    const { apply, create, fence, partition, id } = given();
    create("t");
    fence("b", "c");
    expect(partition()?.elr).toEqual([3]);
    apply({ op: "configure", topic: id(), settings: { minIsr: 1 } });
    expect(partition()?.elr).toEqual([]);
  });

  test("the ISR changes only for the current partition epoch, and admits only current board epochs (KIP-903)", () => {
    const { create, register, changeIsr, partition, epochOf } = given();
    create("t");
    const oldEpoch = epochOf("c");
    register("c", { boot: "2" });
    changeIsr([[1, 0]], 0);
    changeIsr([[3, epochOf("c")]]);
    const before = partition()?.partitionEpoch ?? 0;
    changeIsr([
      [1, 0],
      [2, 0],
      [3, oldEpoch],
    ]);
    expect(partition()).toMatchObject({ isr: [1, 2], partitionEpoch: before + 1 });
    changeIsr([
      [1, 0],
      [2, 0],
      [3, epochOf("c")],
    ]);
    expect(partition()?.isr).toEqual([1, 2, 3]);
    changeIsr([[3, 0]]);
    expect(partition()).toMatchObject({ leader: 3, isr: [3], elr: [1, 2] });
  });
});

test("the cluster's number and declared settings are format 4, survive a snapshot, and stay out of `describe`", () => {
  const { machine, register, apply, create, id } = given([]);
  register("a", { cluster: 7 });
  register("b", { cluster: 8 });
  const deletion = apply({ op: "delete", topic: Number(create("gone", 1, 1)) });
  create("t", 1, 1);
  const amend: TopicsCommand = { op: "amend", topic: id(), settings: {}, declared: { "flush.ms": "5" } };
  apply(amend);
  const copy = new TopicsMachine();
  for (const item of machine.snapshot()) copy.restore(item);
  expect([copy.identity, copy.topicNamed("t")?.declared]).toEqual([
    { cluster: 7, lastDeletion: deletion },
    amend.declared,
  ]);
  expect(copy.footprint.sizeBytes()).toBe(machine.footprint.sizeBytes());
  expect([machine.formatOf(amend), machine.formatOf({ op: "producerId" }), copy.stateFormat()]).toEqual([4, 3, 4]);
  expect(toAsciiJson(machine.query({ op: "describe" }))).not.toMatch(/cluster|declared/);
});
