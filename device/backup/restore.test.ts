import { expect, test } from "vitest";
import { joinBytes } from "../bytes.ts";
import { batchOf } from "../gateway/kafka/cluster.fixture.ts";
import type { Json } from "../json.ts";
import { encodeCommand } from "../machine/log-command.ts";
import { openAcl, zxidOf } from "../machine/tree/node.ts";
import { stampBatch } from "../partitions/batch/index.ts";
import { run } from "../storage/task.ts";
import { backupOf, emptyDisks, finish, machines, next, recordsOf } from "./directories.fixture.ts";
import {
  type Backup,
  chooseSurvivor,
  firstIndexMax,
  inspectDirectory,
  partitionsOf,
  renew,
  restoreRules,
  writeDirectory,
} from "./index.ts";

/** A topic with three replicas and batches of two records at these offsets, a group at offset 100, and a held lock. */
function sample(offsets: readonly number[] = [0, 2, 4], startOffset = 0): Backup {
  const host = machines();
  let index = 1;
  host.apply(index, encodeCommand({ kind: "register", client: "c", timeMs: 1 }));
  const apply = (machine: string, command: Json) => {
    index += 1;
    const entry = { client: "c", session: 1, request: index, firstPending: 0, machine, command, timeMs: 1 };
    expect(host.apply(index, encodeCommand({ kind: "command", ...entry })).outcome).toMatchObject({ kind: "ok" });
  };
  const board = { board: "x", epoch: 0, boot: "1", disk: "1", timeoutMs: 1_000, damaged: [], members: ["x", "y", "z"] };
  apply("topics", { op: "register", ...board });
  apply("topics", { op: "create", name: "t", partitions: 1, replicas: 3, settings: {} });
  apply("groups", { op: "claim" });
  const topics = [{ id: 3, name: "t", offsets: [[0, 100, 0, ""]] }];
  apply("groups", { op: "write", epoch: 4, steps: [{ op: "commit", group: "g", generation: -1, member: "", topics }] });
  const node = { data: "", czxid: 8, ctimeMs: 0, acl: openAcl };
  const tree: Json[] = [
    { last: 8 },
    { session: 7, owner: "c", password: "", timeoutMs: 1_000, identities: [] },
    { ...node, path: "/lock", lockDelayMs: 60_000 },
    { ...node, path: "/lock/holder", lifetime: { kind: "ephemeral", session: 7 } },
  ];
  for (const item of tree) host.machines.get("tree")?.restore(item);
  const batches = offsets.map((offset) => {
    const batch = batchOf(["one", "two"]);
    stampBatch(batch, offset, 0);
    return batch;
  });
  return {
    origin: { cluster: "old", index, term: 1, timeMs: 1 },
    machines: host,
    ends: new Map([["3-0", Math.max(startOffset, ...offsets.map((offset) => offset + 2))]]),
    losses: [],
    readRecords: (visit) => visit({ log: "3-0", startOffset, batches: joinBytes(batches) }),
  };
}

function directoryOf(backup: Backup, changes: Partial<typeof next> = {}) {
  const [directory, cluster] = [emptyDisks(), { ...next, ...changes }];
  finish(writeDirectory(directory, "a", cluster, renew(backup, cluster, machines())));
  return directory;
}

test("a lock ends despite its lock-delay, and zxids continue above the new index", () => {
  const backup = sample();
  const after = renew(backup, next, machines()).machines;
  const fence = { op: "isHolder", path: "/lock/holder", czxid: 8 };
  expect([backup.machines, after].map((each) => each.query("tree", fence).value)).toEqual([true, false]);
  expect(after.query("tree", { op: "last" }).value).toBeGreaterThanOrEqual(zxidOf(next.index, 0));
});

test("a group gets a later generation, and no offset beyond the records", () => {
  const { value } = renew(sample(), next, machines()).machines.query("groups", { op: "describe", group: "g" });
  expect(value.topics[0].offsets).toEqual([{ partition: 0, offset: 6 }]);
  expect(value.generation).toBeGreaterThan(1e6);
});

test("given too few initial members, then a topic keeps its replication factor for later", () => {
  const state = renew(sample(), { ...next, founders: ["c", "d"], absent: ["a", "b"] }, machines());
  expect(partitionsOf(state.machines)[0]?.boards).toEqual(["c", "d"]);
  expect([...state.machines.machines.get("topics").topics()]).toMatchObject([{ replicationFactor: 3 }]);
});

test.each([
  ["a start inside a batch", [10, 12], 11],
  ["the gaps of compaction", [4, 20], 0],
  ["only deleted records", [], 7],
])("a partition with %s keeps its offsets", (_, offsets, startOffset) => {
  const before = sample(offsets, startOffset);
  const after = backupOf([directoryOf(before)]);
  expect([recordsOf(after), after.ends]).toEqual([recordsOf(before), before.ends]);
});

test("the state comes from the latest term, and a partition from all its replicas", () => {
  const damaged = directoryOf(sample([0, 2, 4, 6]), { index: next.index + 9 });
  for (const [name, bytes] of damaged.records.files) if (name.endsWith(".batches")) bytes.fill(1, 150, 160);
  const backup = backupOf([
    damaged,
    directoryOf(sample([0]), { term: 10 }),
    directoryOf(sample([0, 2, 4])),
    emptyDisks(),
  ]);
  expect([backup.origin.term, recordsOf(backup)]).toEqual([10, recordsOf(sample([0, 2, 4, 6]))]);
});

test("between two clusters, only the operator chooses", () => {
  const directories = [directoryOf(sample()), directoryOf(sample(), { founding: "f", term: 99 })];
  const found = directories.map((directory, place) => finish(inspectDirectory(String(place), directory)));
  expect(chooseSurvivor(found)).toEqual({ kind: "ambiguous" });
  expect(chooseSurvivor(found, "0")).toMatchObject({ best: { name: "0" }, directories: [{ name: "0" }] });
});

test("a directory is empty until the last step of its writing", () => {
  const directory = emptyDisks();
  let isDone = false;
  const copies: ReturnType<typeof emptyDisks>[] = [];
  run(writeDirectory(directory, "a", next, renew(sample(), next, machines())), () => {
    isDone = true;
  });
  while (!isDone) {
    const copy = emptyDisks();
    for (const [name, bytes] of directory.log.files) copy.log.files.set(name, bytes);
    copies.push(copy);
    directory.log.step();
    directory.records.step();
  }
  expect(new Set(copies.map((copy) => finish(inspectDirectory("a", copy)).kind))).toEqual(new Set(["blank"]));
  expect(finish(inspectDirectory("a", directory)).kind).toBe("used");
});

test.each([-1e13, 0, 1e13])(
  "with an age of %d ms, the first index is above all used ones, and leaves room",
  (ageMs) => {
    const index = restoreRules.firstIndex(100, 1e9, ageMs);
    expect(index).toBeGreaterThan(1.2e9);
    expect(index).toBeLessThan(firstIndexMax / 20);
  },
);
