import fc from "fast-check";
import { expect, test } from "vitest";
import { createFirstMachines } from "../machine/first-machines.ts";
import { contentLabels } from "../machine/labels.ts";
import { encodeCommand, machineOfCommand } from "../machine/log-command.ts";
import { createMachines } from "../machine/machines.ts";
import { simpleConfiguration } from "../raft/index.ts";
import { decodeBootRecord } from "./boot-record.ts";
import { openStorage } from "./open.ts";
import { batch, boot, formattedDisk, openReady, save } from "./storage.fixture.ts";

const options = { labels: contentLabels };
const numbers = { session: 1, request: 1, firstPending: 1, timeMs: 0 };
const commandFor = (machine, client = "c") =>
  encodeCommand({ kind: "command", client, ...numbers, machine, command: 1 });
const entryFor = (machine, index) => ({ kind: "command", index, term: 1, data: commandFor(machine) });
const labelOf = (disk) => decodeBootRecord(disk.files.get("boot")).label;

test("the machine of a command is found whatever the client is called", () => {
  const names = fc.oneof(fc.string(), fc.constant('","session":1,"request":1,"firstPending":1,"machine":"kv'));
  fc.assert(fc.property(names, (client) => machineOfCommand(commandFor("cache", client)) === "cache"));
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
