import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { LoopDisk } from "./loop-disk.ts";
import { MountSpace } from "./mount-space.ts";

test.skipIf(lacks("root", "/dev/loop-control", "mkfs.ext4", "perl"))(
  "given a /dev without files for the free loop devices, as in a container, then a disk survives a power cut",
  async () => {
    const folder = temporaryFolder();
    const space = new MountSpace();
    onTestFinished(() => space.close());
    space.runSync("mount -n -t tmpfs none /dev; mknod /dev/null c 1 3; mknod /dev/loop-control c 10 237");
    const disk = new LoopDisk(space, join(folder, "node"), 64);
    const file = join(space.outside(disk.path), "vote");
    writeFileSync(file, "pi-2");
    await disk.flush();
    await disk.cutPower(() => Promise.resolve(), createRandom(1));
    expect(readFileSync(file, "utf8")).toBe("pi-2");
    await disk.close();
  },
);

/** Each thread writes ever higher versions of 16 sectors in its own way, and prints each version that it has flushed. */
const writer = `
import itertools, mmap, os, sys, threading
os.chdir(sys.argv[1])
def work(way):
    flags = {"direct": os.O_DIRECT, "dsync": os.O_DSYNC}.get(way, 0)
    file, data = os.open(way, os.O_RDWR | os.O_CREAT | os.O_TRUNC | flags), mmap.mmap(-1, 8192)
    if way == "allocated": os.posix_fallocate(file, 0, 8 << 20)
    if way == "mapped": os.ftruncate(file, 8192); data = mmap.mmap(file, 8192)
    for version in itertools.count(1):
        data[:] = b"%512d" % version * 16
        if way == "replaced": os.close(file); file = os.open("new", os.O_RDWR | os.O_CREAT | os.O_TRUNC)
        if way == "mapped": data.flush()
        else: os.pwrite(file, data, (version - 1) * 8192 if way in ("allocated", "appended") else 0)
        if way not in ("mapped", "dsync"): os.fdatasync(file)
        if way == "replaced": os.rename("new", way); os.fsync(folder)
        os.write(1, b"%s %d\\n" % (way.encode(), version))
        if version == 1: begun.wait()
folder, begun = os.open(".", os.O_RDONLY), threading.Barrier(len(sys.argv) - 2, lambda: os.write(2, b"begun"))
for way in sys.argv[2:]: threading.Thread(target=work, args=[way]).start()`;

test.skipIf(lacks("root", "/dev/loop-control", "mkfs.ext4", "perl", "python3"))(
  "given writers of every kind, then power cuts tear only the writes whose flushes have not returned",
  async () => {
    const space = new MountSpace();
    onTestFinished(() => space.close());
    const disk = new LoopDisk(space, join(temporaryFolder(), "node"), 1_024);
    const files = space.outside(disk.path);
    const ways = ["allocated", "appended", "overwritten", "mapped", "direct", "dsync", "replaced"];
    const torn = new Set<string>();
    for (let seed = 0; seed < 8 || (torn.size < 3 && seed < 100); seed += 1) {
      const child = spawn("python3", ["-c", writer, files, ...ways]);
      const output = text(child.stdout);
      expect(String(await once(child.stderr, "data"))).toBe("begun");
      await disk.cutPower(
        async () => void child.kill("SIGKILL"),
        createRandom(seed),
        async () => void (await output),
      );
      for (const way of ways) {
        const flushed = (await output).split(`${way} `).length - 1;
        const sectors = readFileSync(join(files, way), "latin1").match(/.{512}/gs) ?? [];
        const versions = sectors.map((sector) => Number(sector) || 0);
        const isLog = way === "allocated" || way === "appended";
        const kept = isLog ? versions.splice(0, flushed * 16) : [];
        expect(kept, way).toEqual(Array.from({ length: isLog ? flushed * 16 : 0 }, (_, at) => (at >> 4) + 1));
        if (!isLog) expect(versions, way).toHaveLength(16);
        expect([isLog ? 0 : flushed, flushed + 1], way).toEqual(expect.arrayContaining([...new Set(versions)]));
        if (new Set(versions.slice(0, 16)).size > 1) torn.add(way);
      }
    }
    expect(torn.size).toBeGreaterThanOrEqual(3);
    expect(torn).not.toContain("replaced");
  },
);
