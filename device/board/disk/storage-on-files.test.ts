/** Tests of the log with files that were damaged, removed, or written by another version or board. */

import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, inject, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { crc32c } from "../../crc32c.ts";
import { boot, commands, snapshotAt, startCompaction, voted } from "../../storage/storage.fixture.ts";
import type { Opened } from "../../storage/storage.ts";
import { provision } from "./data-folder.ts";
import { openFileDisk } from "./file-disk.ts";
import { contentsOf, openLog, openReadyLog, resultOf, save } from "./folder.fixture.ts";

const firstSegment = "log-0000000000000001";

/** How many bytes lie between those that are damaged. Each needs its own start. */
const strides = inject("isThorough") ? { torn: 1, flipped: 13 } : { torn: 7, flipped: 53 };

/** Creates a log with several segments and a snapshot. Returns its folder. */
async function createLog(): Promise<string> {
  const path = temporaryFolder();
  await provision(path, boot);
  const folder = join(path, "log");
  const disk = await openFileDisk(folder);
  const { storage } = await openReadyLog(disk, { segmentBytesMax: 400 });
  await save(storage, { hardState: voted(3) });
  for (let index = 1; index <= 12; index += 1) await save(storage, { entries: commands(index, index) });
  await resultOf((done) => startCompaction(storage, snapshotAt(6), 1, done));
  await save(storage, { entries: commands(13, 14) });
  await disk.close();
  return folder;
}

/** Opens the log in a folder, and closes the disk again. */
async function openFolder(folder: string): Promise<Opened> {
  const disk = await openFileDisk(folder);
  try {
    return await openLog(disk);
  } finally {
    await disk.close();
  }
}

function entriesOf(result: Opened): number[] {
  return result.kind === "ready" ? result.recovered.entries.map(({ index }) => index) : [];
}

describe("a log on files", () => {
  test("given saves, a snapshot and many segments, when the log is opened again, then nothing is lost", async () => {
    const result = await openFolder(await createLog());
    expect(result).toMatchObject({ kind: "ready", recovered: { hardState: voted(3), snapshot: snapshotAt(6) } });
    expect(entriesOf(result).at(-1)).toBe(14);
  });

  test("given a last record torn at any byte, then all earlier records are kept, and the lost bytes are reported", async () => {
    const path = temporaryFolder();
    await provision(path, boot);
    const folder = join(path, "log");
    const disk = await openFileDisk(folder);
    const { storage } = await openReadyLog(disk);
    await save(storage, { entries: commands(1, 2) });
    await resultOf((done) => disk.flush(firstSegment, done));
    const wholeBytes = writtenBytes(join(folder, firstSegment));
    await save(storage, { entries: commands(3, 3) });
    await disk.close();
    // The simulated power failure was before the end of this flush, so there is no mark for it.
    rmSync(join(folder, "marks"));
    const torn = join(path, "torn");
    // The end of the record of entry 3, without the mark of 32 bytes after it.
    const endBytes = writtenBytes(join(folder, firstSegment)) - 32;
    expect(endBytes).toBeGreaterThan(wholeBytes + 32);
    for (let length = wholeBytes; length < endBytes; length += strides.torn) {
      rmSync(torn, { recursive: true, force: true });
      cpSync(folder, torn, { recursive: true });
      truncateSync(join(torn, firstSegment), length);
      const result = await openFolder(torn);
      expect(entriesOf(result)).toEqual([1, 2]);
      const tornTail =
        length === wholeBytes ? null : { file: firstSegment, offset: wholeBytes, bytesLost: length - wholeBytes };
      expect(result).toMatchObject({ kind: "ready", recovered: { tornTail } });
    }
  });

  test("given a stopped board, when the last 512 bytes of its log become zeros, then the log is reported as damaged", async () => {
    const path = temporaryFolder();
    await provision(path, boot);
    const folder = join(path, "log");
    const disk = await openFileDisk(folder);
    const { storage } = await openReadyLog(disk);
    await save(storage, { entries: commands(1, 30) });
    await disk.close();
    loseFlush(folder);
    expect(await openFolder(folder)).toMatchObject({ kind: "damaged", damage: { file: firstSegment } });
  });

  test("given a flipped bit in any file, then that file is reported as damaged, and nothing is changed", async () => {
    const folder = await createLog();
    const last = readdirSync(folder)
      .filter((name) => name.startsWith("log-"))
      .at(-1);
    for (const name of readdirSync(folder).filter((name) => name !== "marks")) {
      const whole = readFileSync(join(folder, name));
      // The newest segment ends with a mark, which may be lost.
      const sizeBytes = name === last ? whole.length - 32 : whole.length;
      for (let at = 0; at < sizeBytes; at += strides.flipped) {
        const damaged = Buffer.from(whole);
        damaged[at] = (damaged[at] ?? 0) ^ (1 << (at % 8));
        writeFileSync(join(folder, name), damaged);
        const before = contentsOf(folder);
        expect(await openFolder(folder)).toMatchObject({
          kind: "damaged",
          damage: { file: name, reason: expect.stringMatching(/\w+ \w+/) },
        });
        expect(contentsOf(folder)).toEqual(before);
      }
      writeFileSync(join(folder, name), whole);
    }
    expect((await openFolder(folder)).kind).toBe("ready");
  });

  test("given any missing file except the newest segment, then the log is reported as damaged, and nothing is changed", async () => {
    const folder = await createLog();
    const names = readdirSync(folder);
    const newest = names.filter((name) => name.startsWith("log-")).at(-1);
    for (const name of names.filter((name) => name !== newest && name !== "marks")) {
      const without = join(folder, "..", `without-${name}`);
      cpSync(folder, without, { recursive: true });
      rmSync(join(without, name));
      const before = contentsOf(without);
      expect(await openFolder(without)).toMatchObject({ kind: "damaged", damage: { reason: expect.any(String) } });
      expect(contentsOf(without)).toEqual(before);
    }
  });

  test.each([
    ["newer", 2],
    ["older", 0],
  ])("given a disk of a %s format, then it is rejected, and nothing is changed", async (_, format) => {
    const folder = await createLog();
    const file = join(folder, "boot");
    writeFileSync(file, withFormat(readFileSync(file), format));
    const before = contentsOf(folder);
    expect(await openFolder(folder)).toMatchObject({
      kind: "refused",
      file: "boot",
      reason: expect.stringContaining(`it has format ${format}, which this version does not know`),
    });
    expect(contentsOf(folder)).toEqual(before);
  });

  test("given the directory of another board, then it is rejected, and nothing is changed", async () => {
    const path = temporaryFolder();
    await provision(path, { cluster: "bench", board: "grace" });
    const folder = join(path, "log");
    const before = contentsOf(folder);
    expect(await openFolder(folder)).toMatchObject({
      kind: "refused",
      reason: "the disk belongs to board grace of cluster bench, and this is board ada of cluster bench",
    });
    expect(contentsOf(folder)).toEqual(before);
  });

  test("given foreign files in the folder, then they are reported and not changed", async () => {
    const folder = await createLog();
    writeFileSync(join(folder, "notes.txt"), "mine");
    expect(await openFolder(folder)).toMatchObject({ kind: "ready", recovered: { foreignFiles: ["notes.txt"] } });
    expect(readFileSync(join(folder, "notes.txt"), "utf8")).toBe("mine");
  });
});

/** The length of a file without reserved zeros at its end. */
function writtenBytes(file: string): number {
  return readFileSync(file).findLastIndex((byte) => byte !== 0) + 1;
}

/** Overwrites the last 512 bytes of the first segment's content with zeros. */
function loseFlush(folder: string): void {
  const file = join(folder, firstSegment);
  writeFileSync(file, readFileSync(file).fill(0, writtenBytes(file) - 512));
}

/** A sealed file with another format number and a valid checksum. */
function withFormat(sealed: Uint8Array, format: number): Uint8Array {
  const text = Buffer.from(sealed).toString("latin1");
  const other = Buffer.from(text.replace(/^(\w{8} adrift-\w+) \d+/, `$1 ${format}`), "latin1");
  other.write(crc32c(other, 8, other.length).toString(16).padStart(8, "0"), "latin1");
  return other;
}
