import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createFirstMachines } from "../machine/first-machines.ts";
import { contentLabels } from "../machine/labels.ts";
import { encodeCommand, machineOfCommand } from "../machine/log-command.ts";
import { createMachines } from "../machine/machines.ts";
import { simpleConfiguration } from "../raft/index.ts";
import { decodeBootRecord } from "./boot-record.ts";
import { openStorage } from "./open.ts";
import { bootKind, bootLabels, sealText, unsealText } from "./sealed-text.ts";
import { batch, boot, formattedDisk, openReady, save } from "./storage.fixture.ts";

const options = { labels: contentLabels };
const numbers = { session: 1, request: 1, firstPending: 1, timeMs: 0 };
const commandFor = (machine, client = "c") =>
  encodeCommand({ kind: "command", client, ...numbers, machine, command: 1 });
const entryFor = (machine, index) => ({ kind: "command", index, term: 1, data: commandFor(machine) });
const labelOf = (disk) => decodeBootRecord(disk.files.get("boot")).label;

test("the machine of a command is found whatever the client is called", async () => {
  const names = fc.oneof(fc.string(), fc.constant('","session":1,"request":1,"firstPending":1,"machine":"kv'));
  await fc.assert(fc.property(names, (client) => machineOfCommand(commandFor("cache", client)) === "cache"));
  expect(machineOfCommand(encodeCommand({ kind: "upkeep", machine: "topics", command: 1, timeMs: 0 }))).toBe("topics");
});

test("each machine that came after the first ones raises the label", () => {
  const unlabelled = createMachines().filter(({ name }) => contentLabels.ofCommand(commandFor(name)) === 1);
  expect(unlabelled.map(({ name }) => name)).toEqual(createFirstMachines().map(({ name }) => name));
});

test("given the first entry of a newer machine, then nothing is appended before the label is durable", () => {
  const disk = formattedDisk();
  const { storage } = openReady(disk, options);
  save(disk, storage, { entries: [entryFor("kv", 1), entryFor("tree", 2)] });
  expect(labelOf(disk)).toBe(1);
  const before = storage.statistics().sizeBytes;
  const done: unknown[] = [];
  for (const [index, machine] of [
    [3, "cache"],
    [4, "kv"],
  ]) {
    storage.save(batch({ entries: [entryFor(machine, index)] }), ({ ok }) => done.push([index, ok]));
  }
  expect(storage.statistics().sizeBytes).toBe(before);
  disk.settle();
  expect(done).toEqual([
    [3, true],
    [4, true],
  ]);
  expect(labelOf(disk)).toBe(3);
  expect(openReady(disk, options).recovered.entries).toHaveLength(4);
});

test.each([
  [["kv", "tree"], 1],
  [["kv", "tree", "groups"], 3],
])(
  "given a leader's snapshot of %j, then the label is %i, also after an older version stored it",
  (machines, label) => {
    const configuration = simpleConfiguration(["ada"]);
    const data = JSON.stringify({ index: 9, timeMs: 0, machines });
    const parts = [{ part: 0, isLast: true, data, snapshotIndex: 9, snapshotTerm: 1, configuration }];
    for (const stored of [options, {}]) {
      const disk = formattedDisk();
      save(disk, openReady(disk, stored).storage, { parts, snapshot: { index: 9, term: 1, configuration } });
      if (stored !== options)
        openStorage(
          disk,
          boot,
          options,
          () => {},
          () => {},
        );
      disk.settle();
      expect(labelOf(disk)).toBe(label);
    }
  },
);

test.each([
  ["a command of a newer machine", { entries: [entryFor("cache", 1), entryFor("kv", 2)] }, 3],
  ["an identity", { founding: { id: "c1" } }, 6],
  ["a restored identity", { founding: { id: "c1", lineage: { index: 1, roots: null } } }, 8],
  ["an entry without a command", { entries: [{ kind: "empty", index: 1, term: 1 }] }, 1],
])("given %s, then its label is stored, also after an older version stored it", (_, content, label) => {
  for (const stored of [options, {}]) {
    const disk = formattedDisk();
    const { storage } = openReady(disk, stored);
    save(disk, storage, content);
    expect([storage.label, labelOf(disk)]).toEqual(stored === options ? [label, label] : [1, 1]);
    expect([openReady(disk, options).storage.label, labelOf(disk)]).toEqual([label, label]);
  }
});

test("given an exclusion, then one write stores it with its label, which is lower again once it is cleared", () => {
  const disk = formattedDisk();
  const { storage } = openReady(disk, options);
  const fileLabel = () => unsealText(bootKind, disk.files.get("boot"), bootLabels).label;
  const exclusion = { removal: { index: 5, term: 1 }, successor: { board: "pi-2", founding: { id: "b" } } };
  disk.journal.length = 0;
  storage.saveExclusion(exclusion, () => undefined);
  disk.settle();
  expect([disk.journal, fileLabel()]).toEqual([["replace boot"], 11]);
  save(disk, storage, { entries: [entryFor("cache", 1)] });
  const reopened = openReady(disk, options).storage;
  expect([reopened.exclusion, reopened.label, fileLabel()]).toEqual([exclusion, 3, 11]);
  reopened.saveExclusion({}, () => undefined);
  disk.settle();
  expect([openReady(disk, options).storage.exclusion, fileLabel()]).toEqual([{}, 3]);
});

test.each([7, { removal: { index: 5 } }, { successor: { board: "pi-2" } }])(
  "given the exclusion %j in a boot record, then it is not taken for none",
  (exclusion) => {
    const bytes = sealText(bootKind, JSON.stringify({ ...boot, state: "formatted", exclusion }), 11);
    expect(decodeBootRecord(bytes).kind).toBe("unknown");
  },
);

test("given a label that cannot be stored, then its content is not written, and all later saves fail", () => {
  const disk = formattedDisk();
  const { storage } = openReady(disk, options);
  const error = { kind: "full", message: "The disk is full." } as const;
  disk.error = error;
  expect(save(disk, storage, { entries: [entryFor("cache", 1)] })).toEqual({ ok: false, error });
  disk.error = null;
  expect(save(disk, storage, { entries: [entryFor("kv", 2)] })).toEqual({ ok: false, error });
  expect(openReady(disk, options).recovered.entries).toEqual([]);
  expect(storage.label).toBe(1);
});
