import fs, {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { diskSuite } from "../../storage/disk.suite.ts";
import type { DiskResult } from "../../storage/disk.ts";
import { platform } from "../platform.ts";
import { type FileDisk, type FileDiskOptions, openFileDisk } from "./file-disk.ts";
import { appendAndFlush, bytes, resultOf } from "./folder.fixture.ts";

const success = { ok: true, value: null };

diskSuite("a disk of files", async () => {
  const folder = mkdtempSync(join(tmpdir(), "adrift-disk-"));
  let disk = await openFileDisk(folder);
  return {
    disk: () => disk,
    segmentDisk: () => disk,
    settle: () => resultOf((done) => disk.list(() => setImmediate(done, undefined))),
    restart: async () => {
      await disk.close();
      disk = await openFileDisk(folder);
    },
    cutPower: null,
    dispose: async () => {
      await disk.close();
      rmSync(folder, { recursive: true });
    },
  };
});

afterEach(() => {
  vi.restoreAllMocks();
});

async function openDisk(folder = temporaryFolder(), options: FileDiskOptions = {}): Promise<FileDisk> {
  const disk = await openFileDisk(folder, options);
  onTestFinished(() => disk.close());
  return disk;
}

describe("opening a folder as a disk", () => {
  test("given no such folder, then it is created, for this user only", async () => {
    const folder = join(temporaryFolder(), "card", "log");
    await openDisk(folder);
    if (platform.hasFileModes) expect(fs.statSync(folder).mode & 0o777).toBe(0o700);
  });

  test("given a file at its path, or at the path of a parent, then the error says so", async () => {
    const file = join(temporaryFolder(), "file");
    writeFileSync(file, "");
    for (const path of [file, join(file, "log")]) {
      await expect(openFileDisk(path)).rejects.toMatchObject({
        name: "DataFolderError",
        message: `${path}: this is not a folder, or a part of the path is a file. Choose another path.`,
      });
    }
  });

  const obeysModes = platform.hasFileModes && process.getuid?.() !== 0;

  test.runIf(obeysModes)("given a read-only folder, then the error says so", async () => {
    const folder = temporaryFolder();
    chmodSync(folder, 0o500);
    await expect(openFileDisk(folder)).rejects.toThrow(/this user may not write there/);
  });

  test.runIf(existsSync("/proc/self"))("given a path below /proc, then the error says that it is missing", async () => {
    await expect(openFileDisk("/proc/adrift/log")).rejects.toThrow(/^\/proc\/adrift\/log: there is no such folder/);
  });

  test("given a replacement that a crash interrupted, then the old file remains and the unfinished one is removed", async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, "boot"), "old");
    writeFileSync(join(folder, "boot~"), "ne");
    const disk = await openDisk(folder);
    expect(readdirSync(folder)).toEqual(["boot"]);
    expect(await resultOf((done) => disk.list(done))).toEqual({ ok: true, value: ["boot"] });
  });

  test("given folders and files with other names, then they are neither listed nor changed", async () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, "lost+found"));
    mkdirSync(join(folder, "log-1"));
    writeFileSync(join(folder, "README"), "");
    const disk = await openDisk(folder);
    expect(await resultOf((done) => disk.list(done))).toEqual({ ok: true, value: [] });
    expect(readdirSync(folder).sort()).toEqual(["README", "log-1", "lost+found"]);
  });
});

describe("writing to a disk of files", () => {
  test("given flushes during another flush, then all of them share the next one", async () => {
    const flushTimesUs: number[] = [];
    const disk = await openDisk(temporaryFolder(), { observeFlush: (us) => flushTimesUs.push(us) });
    const first = appendAndFlush(disk, "log-1", "first,");
    await new Promise(process.nextTick);
    const others = Array.from({ length: 50 }, (_, at) => appendAndFlush(disk, "log-1", `${at},`));
    expect(await Promise.all([first, ...others])).toEqual(Array.from({ length: 51 }, () => success));
    expect(flushTimesUs).toHaveLength(2);
    expect(Math.min(...flushTimesUs)).toBeGreaterThan(0);
  });

  test("given messages of the same turn, then they are sent before the disk writes", async () => {
    const disk = await openDisk();
    await appendAndFlush(disk, "log", "opens the file");
    const order: string[] = [];
    const { write } = fs;
    vi.spyOn(fs, "write").mockImplementation((...args: unknown[]) => {
      order.push("disk");
      Reflect.apply(write, fs, args);
    });

    // As `PeerOutbox` and MQTT.js do, each by a tick.
    process.nextTick(() => process.nextTick(() => order.push("socket")));
    await appendAndFlush(disk, "log", "an entry");

    expect(order).toEqual(["socket", "disk"]);
  });

  test("given appended bytes without a flush, then they are soon written to the file", async () => {
    const folder = temporaryFolder();
    const disk = await openDisk(folder);
    disk.append("log-1", bytes("mark"));
    await expect.poll(() => written(folder, "log-1")).toBe("mark");
    expect(await appendAndFlush(disk, "log-1", " and more")).toEqual(success);
    expect(written(folder, "log-1")).toBe("mark and more");
  });

  test("given bytes written without a flush, when the file is flushed, then they are written durably too", async () => {
    const disk = await openDisk();
    disk.append("log-1", bytes("one "));
    await resultOf((done) => disk.read("log-1", done));
    const write = vi.spyOn(fs, "writev");
    await appendAndFlush(disk, "log-1", "two");
    const [call] = write.mock.calls;
    expect(write).toHaveBeenCalledTimes(1);
    expect(withoutZeros(Buffer.concat((call?.[1] ?? []) as Buffer[]))).toBe("one two");
    expect(call?.[2]).toBe(0);
  });

  test("given small writes, then the file grows by blocks of zeros, which are truncated when it is closed", async () => {
    const folder = temporaryFolder();
    const disk = await openFileDisk(folder);
    for (let number = 0; number < 60; number += 1) await appendAndFlush(disk, "log-1", "x".repeat(2_000));
    const size = statSync(join(folder, "log-1")).size;
    expect(size).toBe(2 * 64 * 1024);
    expect(written(folder, "log-1")).toBe("x".repeat(60 * 2_000));
    expect(await resultOf((done) => disk.read("log-1", done))).toEqual({
      ok: true,
      value: bytes("x".repeat(60 * 2_000)),
    });
    await disk.close();
    expect(statSync(join(folder, "log-1")).size).toBe(60 * 2_000);
  });

  test("given a large write, then no space is reserved", async () => {
    const folder = temporaryFolder();
    const disk = await openDisk(folder);
    await appendAndFlush(disk, "log-1", "x".repeat(100_000));
    expect(statSync(join(folder, "log-1")).size).toBe(100_000);
  });

  test("given a new file, then the folder is flushed before the file's first flush succeeds", async () => {
    const disk = await openDisk();
    const fsync = vi.spyOn(fs, "fsync");
    await appendAndFlush(disk, "log-1", "a");
    const calls = fsync.mock.calls.length;
    expect(calls).toBe(platform.canFlushFolders ? 2 : 1);
    await appendAndFlush(disk, "log-1", "b");
    expect(fsync).toHaveBeenCalledTimes(calls);
  });

  test("given a system that cannot replace open files, when a scanner holds one, then it is replaced later", async () => {
    vi.spyOn(platform, "canReplaceOpenFiles", "get").mockReturnValue(false);
    const folder = temporaryFolder();
    const disk = await openDisk(folder);
    await appendAndFlush(disk, "log-1", "a");
    vi.spyOn(fs.promises, "rename").mockRejectedValueOnce(Object.assign(new Error("in use"), { code: "EPERM" }));
    expect(await resultOf((done) => disk.replace("log-1", bytes("b"), done))).toEqual(success);
    await appendAndFlush(disk, "log-1", "c");
    expect(written(folder, "log-1")).toBe("bc");
  });

  test("given a partial write by the operating system, then the rest is written too", async () => {
    const folder = temporaryFolder();
    const disk = await openDisk(folder);
    await appendAndFlush(disk, "log-1", "zero ");
    const write = fs.write;
    vi.spyOn(fs, "write").mockImplementation(((
      file: number,
      piece: Uint8Array,
      offset: number,
      length: number,
      position: number,
      done: (error: Error | null, written: number, piece: Uint8Array) => void,
    ) => write(file, piece, offset, Math.min(length, 3), position, done)) as typeof fs.write);
    expect(await appendAndFlush(disk, "log-1", "one two three")).toEqual(success);
    expect(written(folder, "log-1")).toBe("zero one two three");
  });

  test("given many files, then only a few are open at the same time", async () => {
    const folder = temporaryFolder();
    const disk = await openDisk(folder);
    for (let number = 0; number < 20; number += 1) await appendAndFlush(disk, `log-${number}`, "a");
    for (let number = 0; number < 20; number += 1) await appendAndFlush(disk, `log-${number}`, "b");
    await resultOf((done) => disk.list(done));
    const open = openFilesIn(folder);
    if (open !== null) expect(open.length).toBeLessThanOrEqual(2 * 4 + 1);
    expect(written(folder, "log-7")).toBe("ab");
  });

  test("given an invalid file name, such as a path out of the folder, then the call throws", async () => {
    const disk = await openDisk();
    for (const name of ["../boot", "a/b", "Boot", "", "boot~"]) {
      expect(() => disk.replace(name, bytes(""), () => {})).toThrow(RangeError);
    }
  });

  test("given a closed disk, then earlier operations have completed, and later ones fail", async () => {
    const folder = temporaryFolder();
    const disk = await openFileDisk(folder);
    disk.append("log-1", bytes("a"));
    let ok: boolean | null = null;
    disk.replace("boot", bytes("b"), (result) => {
      ok = result.ok;
    });
    await disk.close();
    expect(ok).toBe(true);
    expect(written(folder, "log-1")).toBe("a");
    disk.append("log-1", bytes("b"));
    expect(await resultOf((done) => disk.flush("log-1", done))).toMatchObject({ ok: false, error: { kind: "failed" } });
    expect(openFilesIn(folder) ?? []).toEqual([]);
    await disk.close();
  });
});

describe("a disk that fails", () => {
  test("given a failed write, then all later operations on that file fail until it is replaced", async () => {
    const folder = temporaryFolder();
    const disk = await openDisk(folder);
    await appendAndFlush(disk, "log-1", "a");
    failOnce("write", "EIO");
    const failed = await appendAndFlush(disk, "log-1", "b");
    expect(failed).toMatchObject({
      ok: false,
      error: { kind: "failed", message: expect.stringMatching(/log-1.*EIO/) },
    });
    expect(await appendAndFlush(disk, "log-1", "c")).toEqual(failed);
    expect(await resultOf((done) => disk.read("log-1", done))).toEqual(failed);
    expect(written(folder, "log-1")).toBe("a");
    expect(await appendAndFlush(disk, "log-2", "d")).toEqual(success);
    expect(await resultOf((done) => disk.replace("log-1", bytes("e"), done))).toEqual(success);
    expect(await appendAndFlush(disk, "log-1", "f")).toEqual(success);
    expect(written(folder, "log-1")).toBe("ef");
  });

  test("given a failed write of bytes without a flush, then the next flush fails", async () => {
    const disk = await openDisk();
    await appendAndFlush(disk, "log-1", "a");
    failOnce("write", "EIO");
    disk.append("log-1", bytes("b"));
    await resultOf((done) => disk.list(done));
    expect(await appendAndFlush(disk, "log-1", "c")).toMatchObject({ ok: false, error: { kind: "failed" } });
  });

  test.each(["ENOSPC", "EDQUOT"])("given a write that ends in %s, then the disk is full", async (code) => {
    const disk = await openDisk();
    failOnce("writev", code);
    expect(await appendAndFlush(disk, "log-1", "a")).toMatchObject({
      ok: false,
      error: { kind: "full", message: expect.stringContaining("Make room") },
    });
  });

  test("given a failed flush, then durable bytes can be read, and appends work again after a truncation", async () => {
    const disk = await openDisk();
    await appendAndFlush(disk, "log-1", "one");
    failOnce("write", "ENOSPC");
    expect(await appendAndFlush(disk, "log-1", " two")).toMatchObject({ ok: false, error: { kind: "full" } });
    expect(await resultOf((done) => disk.readPart("log-1", 1, 2, done))).toEqual({ ok: true, value: bytes("ne") });
    expect(await resultOf((done) => disk.truncate("log-1", 3, done))).toEqual(success);
    expect(await appendAndFlush(disk, "log-1", " 2")).toEqual(success);
    expect(await resultOf((done) => disk.read("log-1", done))).toEqual({ ok: true, value: bytes("one 2") });
  });

  test("given a replacement on a full disk, then the old file remains, and no unfinished one", async () => {
    const folder = temporaryFolder();
    const disk = await openDisk(folder);
    await resultOf((done) => disk.replace("boot", bytes("old"), done));
    failOnce("write", "ENOSPC");
    expect(await resultOf((done) => disk.replace("boot", bytes("new"), done))).toMatchObject({
      ok: false,
      error: { kind: "full" },
    });
    expect(readdirSync(folder)).toEqual(["boot"]);
    expect(await resultOf((done) => disk.read("boot", done))).toEqual({ ok: true, value: bytes("old") });
  });

  test.runIf(platform.canFlushFolders)(
    "given a failed flush of the folder, then no later change of names succeeds",
    async () => {
      const disk = await openDisk();
      await appendAndFlush(disk, "log-1", "a");
      failOnce("fsync", "EIO");
      const results: DiskResult<null>[] = [
        await resultOf((done) => disk.remove("boot", done)),
        await resultOf((done) => disk.remove("boot", done)),
        await resultOf((done) => disk.replace("boot", bytes("new"), done)),
        await appendAndFlush(disk, "log-2", "a"),
      ];
      expect(results.map(({ ok }) => ok)).toEqual([false, false, false, false]);
      expect(await appendAndFlush(disk, "log-1", "b")).toEqual(success);
    },
  );
});

/** The content of a file, without reserved zeros at its end. */
function written(folder: string, name: string): string {
  return withoutZeros(readFileSync(join(folder, name)));
}

function withoutZeros(content: Buffer): string {
  return content.toString("utf8").replace(/\0+$/, "");
}

/** Makes the next call of a function of node:fs fail with an error of the operating system. */
function failOnce(name: "write" | "writev" | "fsync", code: string): void {
  vi.spyOn(fs, name).mockImplementationOnce(((...parameters: unknown[]) => {
    const done = parameters.at(-1) as (error: Error) => void;
    setImmediate(done, Object.assign(new Error(`${code}: simulated, ${name}`), { code }));
  }) as never);
}

/** The files in a folder that this process has open; `null` on systems without /proc. */
function openFilesIn(folder: string): string[] | null {
  if (!existsSync("/proc/self/fd")) return null;
  return readdirSync("/proc/self/fd").flatMap((descriptor) => {
    try {
      const path = fs.readlinkSync(`/proc/self/fd/${descriptor}`);
      return path.startsWith(folder) ? [path] : [];
    } catch {
      return [];
    }
  });
}
