/** The event log on real files that are damaged, lost or out of room. */

import { execFileSync } from "node:child_process";
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { batchOf } from "../../../device/gateway/kafka/cluster.fixture.ts";
import { errors } from "../../../device/gateway/kafka/codec/index.ts";
import { temporaryFolder } from "../../folders.fixture.ts";
import { lacks } from "../../parts.fixture.ts";
import { ask, Boards, patience, produce, store } from "./boards.fixture.ts";

/** Three segments with two batches each. The first two have an index. */
type Files = { readonly first: string; readonly middle: string; readonly last: string; readonly index: string };

const values = Array.from({ length: 6 }, (_, at) => `${at}`.repeat(500));

function change(file: string, edit: (bytes: Buffer) => Uint8Array): void {
  writeFileSync(file, edit(readFileSync(file)));
}

const flipped = (bytes: Buffer): Uint8Array => bytes.map((byte, at) => (at === 300 ? byte ^ 1 : byte));

const harms: Readonly<Record<string, (files: Files) => void>> = {
  intact: () => undefined,
  "cut-off": ({ last }) => change(last, (bytes) => bytes.subarray(0, 900)),
  zeros: ({ last }) => change(last, (bytes) => bytes.fill(0, 400)),
  "garbage-at-the-end": ({ last }) => appendFileSync(last, "garbage".repeat(50)),
  "flipped-in-the-open-segment": ({ last }) => change(last, flipped),
  "flipped-in-a-closed-segment": ({ middle }) => change(middle, flipped),
  "garbage-segment": ({ middle }) => change(middle, (bytes) => bytes.fill("garbage")),
  "no-first-segment": ({ first }) => rmSync(first),
  "no-last-segment": ({ last }) => rmSync(last),
  "garbage-index": ({ index }) => writeFileSync(index, "garbage"),
  "no-index": ({ index }) => rmSync(index),
};

test.skipIf(lacks("kcat"))("after all boards are killed, no harm to a leader's files loses a record", async () => {
  const boards = await Boards.start();
  const names = Object.keys(harms);
  const folderOf = (board: string): string => join(boards.local.folder, board, "kafka");
  const prepared = names.map(async (name) => {
    const leader = await boards.create(name, { "segment.bytes": "1000" });
    for (const value of values) await store(leader, name, batchOf([value], undefined, Date.now()));
    const id = Number.parseInt((await boards.describe(name)).topicId.slice(16), 16);
    return { name, folder: folderOf(leader.board), log: `.${id}-0.` };
  });
  const readAll = () => Promise.all(names.map(async (name) => [name, await boards.read(name)] as const));
  const expectAllRecords = async (): Promise<void> => {
    for (const name of names) await boards.inSync(name);
    expect(await readAll()).toEqual(names.map((name) => [name, values]));
  };
  const logs = await Promise.all(prepared);
  await boards.each("kill");
  for (const { name, folder, log } of logs) {
    const own = readdirSync(folder).filter((file) => file.includes(log));
    const [first = "", index = "", middle = "", , last = ""] = own.sort().map((file) => join(folder, file));
    harms[name]?.({ first, index, middle, last });
  }
  await boards.each("start");
  // During the repair a leader may serve up to an older high watermark, but no gap and no damaged record.
  for (const [name, read] of await readAll()) expect(read, name).toEqual(values.slice(0, read.length));
  await expectAllRecords();

  // Board by board, the disk is emptied, so in the end every record has been copied back.
  for (const { board } of boards.addresses) {
    await boards.local.machines.kill(board);
    rmSync(folderOf(board), { recursive: true });
    await boards.inSync("intact", 2);
    await boards.local.machines.start(board);
    for (const name of names) await boards.inSync(name);
  }
  await expectAllRecords();
});

test.skipIf(lacks("kcat", "root"))("a full disk refuses writes, serves reads, and leaves room for Raft", async () => {
  const folder = temporaryFolder();
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=32m", "tmpfs", folder]);
  onTestFinished(() => {
    execFileSync("umount", ["--lazy", folder]);
  });
  const boards = await Boards.start(folder);
  const batch = batchOf(["x".repeat(200_000)], undefined, Date.now());
  const fill = async (name: string): Promise<number> => {
    const leader = await boards.create(name, { "segment.bytes": "1000000" });
    await store(leader, name, batch);
    for (let count = 1; ; count += 1) {
      const error = await produce(leader, name, batch);
      if (error === errors.kafkaStorageError) return count;
      expect(error).toBe(errors.none);
    }
  };

  const count = await fill("first");
  expect(count).toBeGreaterThan(25);
  await boards.each("kill");
  await boards.each("start");
  expect(await boards.read("first", "%S\n")).toEqual(Array(count).fill("200000"));

  const { controller } = await boards.describe("first");
  await ask(controller, "deleteTopics", { topics: [{ name: "first" }], timeoutMs: 9_000 });
  await fill("second");
  const resources = [{ type: 2, name: "second", configs: [{ name: "retention.bytes", value: "1" }] }];
  await ask(controller, "alterConfigs", { resources });
  await expect.poll(async () => await produce(await boards.inSync("second"), "second", batch), patience).toBe(0);
  expect(boards.local.machines.running).toHaveLength(3);
});
