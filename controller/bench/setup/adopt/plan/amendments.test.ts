import { beforeEach, expect, test } from "vitest";
import type { Pi } from "./model-boards.fixture.ts";
import { RackModel } from "./rack-model.fixture.ts";

let rack: RackModel;
let one: Pi;
let two: Pi;
let three: Pi;
/** The bench's file before three was added. */
let oldText: string;

beforeEach(() => {
  rack = new RackModel();
  [one, two] = [rack.plugIn("one"), rack.plugIn("two")];
  rack.run(rack.plan(rack.pis));
  oldText = rack.folder.text;
  three = rack.plugIn("three");
  rack.run(rack.plan([three]));
});

function adoptWith(settings: string): void {
  rack.folder.text += settings;
  rack.run(rack.plan(rack.pis));
}

test.each(["runs", "is off"])("a member that an old file lacks, and that %s, is added to it again", (state) => {
  const current = rack.folder.text;
  rack.folder.text = oldText;
  if (state === "is off") rack.switchOff(three);
  const plan = rack.plan([one, two]);
  expect(plan.notes).toContainEqual(expect.stringContaining("lacks the member three"));
  expect(plan.changes.get("one")).toContain("Members: one, two, three");
  rack.run(plan);
  expect(rack.folder.text).toBe(current);
});

test("without a leader, all boards that the named ones list are kept", () => {
  rack.folder.text = oldText;
  for (const pi of [two, three]) rack.switchOff(pi);
  expect(rack.plan([one]).bench.boards).toHaveLength(3);
});

test("a member's former address is not written back to the boards", () => {
  const former = rack.folder.text;
  three.host = "kitchen.local";
  rack.run(rack.plan([three]));
  rack.folder.text = former;
  rack.run(rack.plan([one, two]));
  expect(rack.followersOf(rack.clusters[0])).toEqual([one, two, three]);
  expect(rack.folder.text).toContain("kitchen.local");
});

test("a port that an old file lacks stays open, with its settings", () => {
  const former = rack.folder.text;
  adoptWith("protocols: { redis: { port: 7000 } }\n");
  rack.folder.text = former;
  const plan = rack.plan([one]);
  expect(plan.notes).toContainEqual(expect.stringContaining("lacks the protocol redis"));
  expect([plan.changes.get("one")[2], plan.losses]).toEqual(["Ports: 8883 (broker), 7000 (Redis clients)", []]);
});

test("the plan lists what changes on each Pi, and asks about a closed port and an older version", () => {
  adoptWith("protocols: { redis: true }\nquotaMegabytes: 48\n");
  rack.folder.text = rack.folder.text.replace("redis: true", "redis: false, kafka: true").replace("48", "64");
  rack.folder.text = rack.folder.text.replace("timing: sd-card", "");
  one.version = "1.10.0";
  const { changes, losses } = rack.plan([one, rack.plugIn("four")]);
  expect(Object.fromEntries(changes)).toEqual({
    one: [
      "Version: 1.10.0 → 1.0.0",
      "Members: one, two, three; adds four",
      "Ports: 8883 (broker); opens 9092 (Kafka clients); closes 6379 (Redis clients)",
      "Quota: 48 MB → 64 MB",
      "Other settings that change: timing",
    ],
    two: ["Members: one, two, three; adds four"],
    three: ["Members: one, two, three; adds four"],
    four: [
      "Version: 1.0.0",
      "Members: one, two, three, four",
      "Ports: 8883 (broker), 9092 (Kafka clients)",
      "Quota: 64 MB",
    ],
  });
  expect(losses).toEqual([expect.stringContaining("one goes back"), "Port 6379 (Redis clients) closes on one."]);
});

test("another replication is refused for only some boards", () => {
  rack.folder.text += "raft: { replication: pull }\n";
  expect(() => rack.plan([one, two])).toThrow(/three uses "pu(sh|ll)"/);
});

test("a Pi that lowers the cluster's quota is named, and one that cannot hold the state is refused", () => {
  const small = Object.assign(rack.plugIn("four"), { memoryBytes: 436e6 });
  expect(rack.plan([small]).losses).toEqual([expect.stringMatching(/436 MB of memory.* 62 MB.* 323 MB/)]);
  small.memoryBytes = 128e6;
  expect(() => rack.plan([small])).toThrow(/quota of 11 MB, but the cluster holds 20 MB/);
  small.memoryBytes = 1.95e9;
  expect(rack.plan([small]).losses).toEqual([]);
});

test("a quota in the bench's file is compared with each Pi's memory, and with the state", () => {
  adoptWith("quotaMegabytes: 200\n");
  const small = Object.assign(rack.plugIn("four"), { memoryBytes: 436e6 });
  expect(rack.plan([small]).losses).toEqual([expect.stringContaining("may run out of memory")]);
  rack.folder.text = rack.folder.text.replace("200", "10");
  expect(() => rack.plan([one])).toThrow("sets a quota of 10 MB, but the cluster holds 20 MB");
});
