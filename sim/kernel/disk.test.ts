import { describe, expect, test } from "vitest";
import { createRandom } from "../../device/random.ts";
import { diskSuite } from "../../device/storage/disk.suite.ts";
import type { Disk, DiskResult } from "../../device/storage/index.ts";
import { goodDiskTiming, SimDisk } from "./disk.ts";
import { EventQueue } from "./queue.ts";

diskSuite("the simulated disk", () => {
  const bench = simulated("suite");
  let disk = bench.disk.mount();
  return {
    disk: () => disk,
    segmentDisk: () => disk,
    settle: bench.settle,
    restart: () => {
      bench.disk.crashProcess();
      disk = bench.disk.mount();
    },
    cutPower: () => {
      bench.disk.cutPower();
      disk = bench.disk.mount();
    },
    dispose: () => {},
  };
});

describe("the power is cut", () => {
  test("given bytes that were not flushed, then a cut loses them, tears them, leaves holes in them, or keeps them", () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 200; seed += 1) {
      const { disk, settle } = simulated(seed);
      const process = disk.mount();
      process.append("log", filled(300));
      process.flush("log", () => {});
      settle();
      process.append("log", filled(2_000));
      disk.cutPower();
      const content = disk.durableContent().get("log") ?? new Uint8Array(0);
      const tail = content.subarray(300);
      expect(content.subarray(0, 300)).toEqual(filled(300));
      if (tail.length === 0) seen.add("lost");
      else if (tail.includes(0)) seen.add("holes");
      else seen.add(tail.length < 2_000 ? "torn" : "whole");
      // Sectors of 512 bytes are there or not, as a whole, and what was durable stays.
      for (let offset = 512; offset < content.length; offset += 512) {
        const sector = content.subarray(offset, offset + 512);
        expect(new Set(sector).size).toBe(1);
      }
    }
    expect([...seen].sort()).toEqual(["holes", "lost", "torn", "whole"]);
  });

  test("given a file that was never flushed, then its name may be lost too", () => {
    const present = new Set<boolean>();
    for (let seed = 0; seed < 20; seed += 1) {
      const { disk } = simulated(seed);
      disk.mount().append("log", filled(10));
      disk.cutPower();
      present.add(disk.durableContent().has("log"));
    }
    expect(present).toEqual(new Set([true, false]));
  });

  test("given the same seed, then the same bytes are lost", () => {
    const contents = [1, 1, 2].map((seed) => {
      const { disk } = simulated(seed);
      const process = disk.mount();
      for (const file of ["a", "b", "c"]) process.append(file, filled(5_000));
      disk.cutPower();
      return [...disk.durableContent()].map(([file, bytes]) => [file, bytes.length, bytes.indexOf(0)]);
    });
    expect(contents[0]).toEqual(contents[1]);
    expect(contents[0]).not.toEqual(contents[2]);
  });
});

describe("a boot ends", () => {
  for (const [how, end] of [
    ["the power is cut", (disk: SimDisk) => disk.cutPower()],
    ["the process crashes", (disk: SimDisk) => disk.crashProcess()],
    ["the card is replaced", (disk: SimDisk) => disk.wipe()],
  ] as const) {
    test(`given pending operations, when ${how}, then none of them completes, and the old boot has no further effect`, () => {
      const { disk, settle } = simulated("epoch");
      const old = disk.mount();
      let reported = 0;
      const ask = (): void => {
        old.append("log", filled(10));
        old.flush("log", () => (reported += 1));
        old.replace("boot", filled(10), () => (reported += 1));
        old.remove("boot", () => (reported += 1));
        old.list(() => (reported += 1));
      };
      ask();
      end(disk);
      const before = [...disk.durableContent().keys()];
      ask();
      settle();
      expect(reported).toBe(0);
      expect([...disk.durableContent().keys()]).toEqual(before);
    });
  }

  test("given bytes that were not flushed, when only the process crashes, then they remain, but are not durable", () => {
    const { disk, settle } = simulated("crash");
    disk.mount().append("log", filled(100));
    disk.crashProcess();
    const results: DiskResult<Uint8Array>[] = [];
    disk.mount().read("log", (result) => results.push(result));
    settle();
    expect(results).toEqual([{ ok: true, value: filled(100) }]);
    expect(disk.durableContent().size).toBe(0);
  });

  test("given a wiped disk, then it is empty", () => {
    const { disk, settle } = simulated("wipe");
    disk.mount().replace("boot", filled(10), () => {});
    settle();
    disk.wipe();
    expect(disk.durableContent().size).toBe(0);
  });
});

describe("the disk has a fault", () => {
  test("given a stalled disk, then operations complete only after the stall", () => {
    const { disk, settle } = simulated("stall");
    const { process, flushed } = writing(disk);
    disk.stall();
    process.append("log", filled(10));
    process.flush("log", flushed.push);
    settle();
    expect(flushed.results).toEqual([]);
    expect(disk.durableContent().size).toBe(0);
    disk.resume();
    expect(flushed.results).toEqual([]);
    settle();
    expect(flushed.results).toEqual([{ ok: true, value: null }]);
    expect(disk.flushes).toBe(1);
  });

  test("given a slow disk, then a flush takes longer by exactly the delay", () => {
    const { disk, queue } = simulated("slow");
    const { process, flushed } = writing(disk);
    disk.setWriteDelay(200_000);
    process.append("log", filled(10));
    process.flush("log", flushed.push);
    queue.runUntil(199_999);
    expect(flushed.results).toEqual([]);
    queue.runUntil(201_000);
    expect(flushed.results).toHaveLength(1);
  });

  test("given a full disk, then flushes and replacements fail, and succeed again when there is room", () => {
    const { disk, settle } = simulated("full");
    const { process, flushed } = writing(disk);
    process.append("log", filled(10));
    process.flush("log", flushed.push);
    settle();
    disk.setFull(true);
    process.append("log", filled(100));
    process.flush("log", flushed.push);
    process.replace("boot", filled(10), flushed.push);
    settle();
    disk.setFull(false);
    process.flush("log", flushed.push);
    process.replace("boot", filled(10), flushed.push);
    settle();
    expect(flushed.results.map((result) => (result.ok ? "done" : result.error.kind))).toEqual([
      "done",
      "full",
      "full",
      "done",
      "done",
    ]);
    expect(disk.durableContent().get("log")?.length).toBeLessThan(110);
  });

  test("given a file that is never flushed, when the disk was full, then the next process can append to it again", () => {
    const { disk, settle } = simulated("full");
    disk.setFull(true);
    disk.mount().append("marks", filled(1));
    disk.crashProcess();
    disk.setFull(false);
    const process = disk.mount();
    process.append("marks", filled(10));
    process.flush("marks", () => {});
    settle();
    expect(disk.durableContent().get("marks")).toHaveLength(10);
  });

  test("given a full disk that rejected the last mark, then no flush is lost, because no mark would show it", () => {
    const { disk, settle } = simulated("full");
    const process = disk.mount();
    process.append("log-1", filled(10));
    process.flush("log-1", () => {});
    settle();
    disk.setFull(true);
    process.append("marks", filled(1));
    disk.crashProcess();
    disk.loseFlush(true);
    expect(disk.durableContent().get("log-1")).toEqual(filled(10));
  });

  test("given a process that has flushed only a snapshot, then no flush of the log is lost, because it wrote no mark", () => {
    const { disk, settle } = simulated("snapshot");
    for (const file of ["log-1", "snapshot-1"]) {
      const process = disk.mount();
      process.append(file, filled(10));
      process.flush(file, () => {});
      settle();
      disk.crashProcess();
    }
    disk.loseFlush(true);
    expect(disk.durableContent().get("log-1")).toEqual(filled(10));
  });

  test("given flipped bits, then they are in bytes that were durable before the last flush, at most one in a file", () => {
    const touched = new Set<number>();
    for (let seed = 0; seed < 50; seed += 1) {
      const { disk, settle } = simulated(seed);
      const process = disk.mount();
      expect(disk.rot()).toBeNull();
      for (let flush = 0; flush < 3; flush += 1) {
        process.append("log", filled(10));
        process.flush("log", () => {});
        settle();
      }
      const rotten = disk.rot();
      const content = disk.durableContent().get("log") ?? new Uint8Array(0);
      const offset = content.findIndex((byte) => byte !== 1);
      expect(rotten).toEqual({ file: "log", offset });
      expect(offset).toBeLessThan(20);
      expect(disk.rot()).toBeNull();
      touched.add(offset);
    }
    expect(touched.size).toBeGreaterThan(10);
  });

  test("given a corrupt read, then only that read returns wrong bytes", () => {
    const { disk, settle } = simulated("corrupt");
    const process = disk.mount();
    process.replace("boot", filled(10), () => {});
    settle();
    disk.corruptNextRead();
    const results: DiskResult<Uint8Array>[] = [];
    for (let read = 0; read < 2; read += 1) process.read("boot", (result) => results.push(result));
    settle();
    expect(results.map((result) => result.ok && result.value.every((byte) => byte === 1))).toEqual([false, true]);
  });
});

describe("a bad disk", () => {
  test("given errors, then each kind of operation fails now and then; after their end none does", () => {
    const { disk, settle } = simulated("errors");
    const process = disk.mount();
    const failedOperations = (): readonly string[] => {
      const failed = new Set<string>();
      const note = (operation: string) => (result: DiskResult<unknown>) => {
        if (!result.ok && result.error.kind === "failed") failed.add(operation);
      };
      for (let round = 0; round < 200; round += 1) {
        process.append("log", filled(1));
        process.flush("log", note("flush"));
        process.read("log", note("read"));
        process.list(note("list"));
        process.replace("boot", filled(1), note("replace"));
        process.remove("boot", note("remove"));
        settle();
      }
      return [...failed].toSorted();
    };
    disk.setErrorRate(100_000);
    expect(failedOperations()).toEqual(["flush", "list", "read", "remove", "replace"]);
    disk.setErrorRate(0);
    expect(failedOperations()).toEqual([]);
  });

  test("given damage to a file, then it hits exactly one, and never the end of the log or its marks", () => {
    const names = ["boot", "log-1", "log-2", "marks", "snapshot-7-1", "snapshot-parts-1-0"];
    const hit = new Set<string>();
    for (let seed = 0; seed < 50; seed += 1) {
      const { disk, settle } = simulated(seed);
      const process = disk.mount();
      for (const [place, name] of names.entries()) process.replace(name, filled(10 + place).fill(place), () => {});
      settle();
      const before = disk.durableContent();
      disk.damageFile();
      const changed = names.filter((name) => String(disk.durableContent().get(name)) !== String(before.get(name)));
      expect(changed).toHaveLength(1);
      for (const name of changed) hit.add(name);
    }
    expect([...hit].toSorted()).toEqual(["boot", "log-1", "snapshot-7-1", "snapshot-parts-1-0"]);
  });
});

function simulated(seed: string | number) {
  const queue = new EventQueue();
  const disk = new SimDisk({
    schedule: (delayUs, completion) => queue.at(queue.nowUs + delayUs, completion),
    random: createRandom(seed),
    timing: goodDiskTiming,
  });
  const settle = (): void => {
    while (queue.step());
  };
  return { queue, disk, settle };
}

function writing(disk: SimDisk): {
  process: Disk;
  flushed: { results: DiskResult<null>[]; push: (result: DiskResult<null>) => void };
} {
  const results: DiskResult<null>[] = [];
  return { process: disk.mount(), flushed: { results, push: (result) => void results.push(result) } };
}

function filled(length: number): Uint8Array {
  return new Uint8Array(length).fill(1);
}
