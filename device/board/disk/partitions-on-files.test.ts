import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { batchesIn, writeBatch } from "../../partitions/batch/index.ts";
import { defaultLogSettings, type Logs, openLogs, type Read } from "../../partitions/log/index.ts";
import type { DiskResult } from "../../storage/index.ts";
import { openFileDisk } from "./file-disk.ts";
import { bytes, contentsOf, resultOf } from "./folder.fixture.ts";

async function start(folder: string) {
  const disk = await openFileDisk(folder, { openFilesMax: 16 });
  const opened = await resultOf<DiskResult<Logs>>((done) => openLogs(disk, {}, done));
  if (!opened.ok) throw new Error(opened.error.message);
  return { disk, logs: opened.value, log: opened.value.log("7-0") };
}

test("given a partition on real files, then it can be truncated, compacted, opened again and removed", async () => {
  const folder = temporaryFolder();
  const first = await start(folder);
  first.log.settings = { ...defaultLogSettings, segmentBytes: 200, compacts: true };
  for (let at = 0; at < 7; at += 1) first.log.append(writeBatch([{ timestamp: 0, key: bytes("k"), value: null }]), 0);
  first.logs.flush();
  expect(await resultOf((done) => first.log.truncate(5, done))).toMatchObject({ ok: true });
  const { sizeBytes } = first.log;
  first.log.maintain({ nowMs: 0, highWatermark: 5, isLeader: true, neededOffset: Infinity });
  await expect.poll(() => first.log.sizeBytes).toBeLessThan(sizeBytes);
  await first.disk.close();

  const { disk, logs, log } = await start(folder);
  expect([log.endOffset, log.damage]).toEqual([5, null]);
  const read = await resultOf<Read>((done) => log.read(0, 5, 1_000, done));
  const batches = read.kind === "batches" ? read.batches.flatMap((batch) => [...batchesIn(batch)]) : [];
  expect(batches.map(({ header }) => `${header.baseOffset}: ${header.recordCount}`)).toEqual(["0: 0", "2: 1"]);
  await resultOf((done) => logs.remove("7-0", done));
  await disk.close();
  expect(contentsOf(folder)).toEqual({});
});
