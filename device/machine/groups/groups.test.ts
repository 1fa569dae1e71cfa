import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Json, parseJson, toAsciiJson } from "../../json.ts";
import {
  GroupsMachine,
  groupLimits,
  type Member,
  type Offset,
  type Position,
  type Step,
  stepBytesOf,
} from "./index.ts";

const hourMs = 3_600_000;
const at = (index: number) => ({ index, timeMs: 0, client: "" });

function member(id: string, metadata = "AAAA"): Member {
  const timeouts = { sessionTimeoutMs: 6_000, rebalanceTimeoutMs: 9_000 };
  return { id, instance: null, clientId: "", address: "", ...timeouts, protocols: [["r", metadata]], assignment: "" };
}

function store(group: string, generation: number, ...members: Member[]): Step {
  const membership = { generation, protocolType: "consumer", protocol: "r", leader: "a", isAssigned: true, members };
  return { op: "store", group, membership };
}

function commit(group: string, generation: number, id: string, offsets: readonly Offset[] = [[0, 5, -1, ""]]): Step {
  return { op: "commit", group, generation, member: id, topics: [{ id: 7, name: "orders", offsets }] };
}

function claimed(): GroupsMachine {
  const machine = new GroupsMachine();
  machine.apply({ op: "claim" }, at(1));
  return machine;
}

function write(machine: GroupsMachine, ...steps: Step[]): Position["results"] {
  const result = machine.apply({ op: "write", epoch: machine.epoch, steps }, at(machine.index + 1));
  if (!result.ok) throw new Error(result.error);
  return (result.value as Position).results;
}

function restored(items: Iterable<Json>): GroupsMachine {
  const machine = new GroupsMachine();
  for (const item of items) machine.restore(parseJson(toAsciiJson(item)));
  return machine;
}

/** Lets an hour pass on the leader's monotonic clock. */
function keepUp(machine: GroupsMachine, timeMs: number): void {
  const expired = [...machine.upkeep.timeouts()].flatMap(([session, timeoutMs]) =>
    timeoutMs <= hourMs ? session : [],
  );
  const command = machine.upkeep.commandFor(expired, timeMs);
  // A leader repeats its command until it has applied one.
  if (command !== null) for (const _ of [1, 2]) machine.upkeep.apply(command, at(0));
}

const anyName = fc.constantFrom("a", "b", 'é"\n');
const anyOffset = fc.tuple(fc.nat(3), fc.maxSafeInteger(), fc.integer(), fc.string({ unit: "binary" }));
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  fc
    .tuple(anyName, fc.nat(3), fc.uniqueArray(anyName))
    .map(([id, n, ids]) => store(id, n, ...ids.map((i) => member(i)))),
  fc
    .tuple(anyName, fc.integer({ min: -1, max: 1 }), anyName, fc.array(anyOffset, { minLength: 1 }))
    .map((parts) => commit(...parts)),
  anyName.map((group) => ({ op: "delete" as const, group })),
  fc.constant({ op: "dropTopic" as const, topicId: 7 }),
);

describe("the machine groups", () => {
  test("has no items and no upkeep until it is claimed", () => {
    const machine = new GroupsMachine();
    expect(machine.apply({ op: "write", epoch: 0, steps: [commit("g", -1, "")] }, at(1)).ok).toBe(false);
    expect([[...machine.snapshot()], machine.upkeep.isNeeded(), machine.footprint.sizeBytes()]).toEqual([[], false, 0]);
  });

  test("accepts commits only from the current coordinator, generation and members", () => {
    const machine = claimed();
    write(machine, store("g", 2, member("a")));
    const steps = [commit("g", 1, "a"), commit("g", 2, "b"), commit("g", -1, ""), store("g", 1), commit("g", 2, "a")];
    expect(write(machine, ...steps).join()).toBe("illegalGeneration,unknownMember,unknownMember,illegalGeneration,ok");
    machine.apply({ op: "claim" }, at(9));
    expect(machine.apply({ op: "write", epoch: 1, steps }, at(10))).toEqual({
      ok: false,
      error: "The groups' coordinator has the epoch 9, not 1.",
    });
    expect(machine.query({ op: "describe", group: "g" })).toMatchObject({
      value: { generation: 2, members: [{ id: "a" }], topics: [{ name: "orders", offsets: [{ offset: 5 }] }] },
    });
  });

  test("deletes an empty group after a week of running, however far a clock jumps", () => {
    const machine = claimed();
    write(machine, commit("idle", -1, ""), store("bare", 4), store("busy", 1, member("a")), commit("busy", 1, "a"));
    for (const timeMs of [500_000 * hourMs, 0]) expect(machine.upkeep.commandFor([], timeMs)).toBeNull();
    for (let hour = 0; hour < groupLimits.retentionHours; hour += 1) keepUp(machine, 0);
    expect(machine.query({ op: "list" })).toEqual({ ok: true, value: ["idle", "busy"] });
    keepUp(machine, 0);
    expect([[...machine.groups.keys()], machine.upkeep.isNeeded()]).toEqual([["busy"], false]);
    expect(machine.groupOrEmpty("bare").membership.generation).toBe(4);
  });

  test("needs format 4 only for a large member, and to delete single offsets", () => {
    const machine = claimed();
    const steps: Step[] = [
      store("g", 1, member("a", "A".repeat(63_000))),
      store("g", 2, member("a", "A".repeat(64_000))),
      store("g", 3),
      { op: "forget", group: "g", partitions: [] },
    ];
    const formats = steps.map((step) => {
      write(machine, step);
      return `${machine.formatOf({ op: "write", epoch: 1, steps: [step] })} ${restored(machine.snapshot()).stateFormat()}`;
    });
    expect(formats).toEqual(["3 3", "4 4", "3 3", "4 3"]);
  });

  test("limits its groups and a group's offsets, and still accepts new values", () => {
    const machine = claimed();
    const large = (first: number) =>
      Array.from({ length: 100 }, (_, n): Offset => [first + n, 1, -1, "m".repeat(4_000)]);
    expect([0, 100, 200, 0].flatMap((first) => write(machine, commit("g", -1, "", large(first)))).join()).toBe(
      "ok,ok,full,ok",
    );
    write(machine, store("g", 1, member("a", "A".repeat(63_000)), member("b", "A".repeat(63_000))));
    expect(Math.max(...Array.from(machine.snapshot(), (item) => toAsciiJson(item).length))).toBeLessThan(64_000);
    expect(restored(machine.snapshot()).groups).toEqual(machine.groups);
    for (let count = 1; count < groupLimits.groupsMax; count += 1) write(machine, store(`g${count}`, 1));
    expect(write(machine, store("more", 1), commit("more", -1, ""), commit("g1", -1, "")).join()).toBe("full,full,ok");
  });

  test.each<[string, Json]>([
    ["an unknown op", { op: "join" }],
    ["an unknown key", { op: "delete", group: "g", force: true }],
    ["a long name", store("g".repeat(256), 1)],
    ["a member twice", store("g", 1, member("a"), member("a"))],
    ["broken base64", store("g", 1, member("a", "A*AA"))],
    ["a large member", store("g", 1, member("a", "A".repeat(400_000)))],
    ["a fraction", commit("g", 1, "a", [[0, 0.5, -1, ""]])],
    ["a negative partition", commit("g", 1, "a", [[-1, 0, -1, ""]])],
    ["no offsets", commit("g", 1, "a", [])],
  ])("refuses a step with %s", (_title, step) => {
    expect(claimed().check({ op: "write", epoch: 1, steps: [{ op: "full" }, step] })).toMatch(/^Step 2 is not/);
  });

  test("refuses any other JSON as a command or an item", async () => {
    await fc.assert(
      fc.property(fc.json().map(parseJson), (json) => {
        expect(claimed().apply({ op: "write", epoch: 1, steps: [json] }, at(2)).ok).toBe(false);
        expect(() => claimed().restore(json)).toThrow("This is not an item of the groups' state");
      }),
    );
  });

  test("a snapshot stays as it was taken, and continues like the original", async () => {
    await fc.assert(
      fc.property(fc.array(anyStep), fc.array(anyStep), (first, second) => {
        const machine = claimed();
        write(machine, ...first);
        keepUp(machine, hourMs);
        const items = machine.snapshot();
        const results = write(machine, ...second);
        const copy = restored(items);
        expect(write(copy, ...second)).toEqual(results);
        expect([...copy.snapshot()]).toEqual([...machine.snapshot()]);
        expect(restored(copy.snapshot()).footprint.sizeBytes()).toBe(machine.footprint.sizeBytes());
      }),
    );
  });

  test("a fitted command grows the state by no more than it may, and a step's size bounds its JSON", async () => {
    await fc.assert(
      fc.property(fc.array(anyStep), fc.array(anyStep), fc.nat(3_000), (first, steps, roomBytes) => {
        const machine = claimed();
        write(machine, ...first);
        const before = machine.footprint.sizeBytes();
        const fitted = machine.footprint.fit({ op: "write", epoch: 1, steps }, roomBytes);
        expect(machine.apply(fitted?.command ?? null, at(9)).ok).toBe(true);
        expect(machine.footprint.sizeBytes() - before).toBeLessThanOrEqual(
          Math.min(roomBytes, fitted?.growthBytes ?? 0),
        );
        for (const step of steps) expect(toAsciiJson(step).length).toBeLessThanOrEqual(stepBytesOf(step));
      }),
    );
  });
});

test("only a group with members has clients at Raft's leader", () => {
  const machine = claimed();
  write(machine, store("g", 1, member("a")));
  expect(machine.hasClientsAtLeader()).toBe(true);
  write(machine, store("g", 2));
  expect(machine.hasClientsAtLeader()).toBe(false);
});
