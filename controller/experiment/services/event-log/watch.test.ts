import { expect, test } from "vitest";
import type { Step } from "../../../../device/machine/groups/index.ts";
import type { EventLogEvent } from "../../../../sim/services/event-log/events.ts";
import { Roles } from "../../roles.ts";
import { Watched } from "../watched.fixture.ts";
import { dropEventsBefore } from "./leaders.ts";
import { eventLog } from "./service.ts";
import { watchEventLog } from "./watch.ts";

function createLog() {
  const watched = new Watched<EventLogEvent>();
  watched.apply("topics", {
    op: "register",
    board: "pi-1",
    epoch: 0,
    boot: "b",
    disk: "d",
    timeoutMs: 1_000,
    damaged: [],
    members: [],
  });
  const epoch = watched.apply("groups", { op: "claim" });
  const write = (step: Step) => watched.apply("groups", { op: "write", epoch, steps: [step] });
  /** Creates a topic, and a group of the same name with an offset in it. */
  function use(name: string): number {
    const id = watched.apply("topics", { op: "create", name, partitions: 1, replicas: 1, settings: {} });
    write({ op: "commit", group: name, generation: -1, member: "", topics: [{ id, name, offsets: [[0, 5, -1, ""]] }] });
    return id;
  }
  return { watched, write, use };
}

test("given topics and groups from before the start, then those with the run's prefix are reported", async () => {
  const { watched, use } = createLog();
  for (const name of ["other", "run-events"]) use(name);
  watched.start(watchEventLog, { prefix: "run-" });
  expect(await watched.pass()).toMatchObject([
    { kind: "partition", topic: "run-events", leader: "pi-1", isr: ["pi-1"] },
    { kind: "generation", group: "run-events" },
    { kind: "groupOffset", group: "run-events", offset: 5 },
  ]);
});

test("given deleted topics, offsets and groups, then the past keeps only what exists", async () => {
  const { watched, write, use } = createLog();
  const past = async () => {
    await watched.pass();
    return dropEventsBefore(watched.events, watched.nowUs).map(({ kind }) => kind);
  };
  watched.start(watchEventLog);
  // The second round shows that the recorder has forgotten the first.
  for (const _ of [1, 2]) {
    const topic = use("orders");
    expect(await past()).toEqual(["partition", "generation", "groupOffset"]);
    watched.apply("topics", { op: "delete", topic });
    write({ op: "forget", group: "orders", partitions: [[topic, 0]] });
    expect(await past()).toEqual(["generation"]);
    write({ op: "delete", group: "orders" });
    expect(await past()).toEqual([]);
  }
});

test("given a gap in the boards' events, then a follower that a client found in a later epoch is the target", () => {
  const roles = new Roles(eventLog, false);
  const old = { atUs: 0, topic: "events", partition: 0, leader: "pi-1", leaderEpoch: 0, isr: ["pi-1", "pi-2"] };
  const events: EventLogEvent[] = [
    { ...old, kind: "partition", index: 900, replicas: [], elr: [] },
    { ...old, kind: "partitionReached", client: "c1", leader: "pi-2", leaderEpoch: 1, isr: ["pi-2", "pi-3"] },
  ];
  for (const event of events) roles.add(event);
  expect(roles.boardOf("partition-follower")).toBe("pi-3");
});
