import { gunzipSync, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { joinBytes, viewOf } from "../../device/bytes.ts";
import { checksumOf, fieldAt } from "../../device/partitions/batch/header.ts";
import { batchHeaderBytes, stampBatch } from "../../device/partitions/batch/index.ts";
import { type LogSettings, type Logs, openLogs } from "../../device/partitions/log/index.ts";
import type { DiskResult } from "../../device/storage/index.ts";
import { flipBit } from "../kernel/disk-file.ts";
import { batchOf, LogBench } from "./log.fixture.ts";

const dayMs = 86_400_000;

/** A log of records `k=0` to `k=5`, a second apart, flushed one by one. By default each segment has two. */
function sixBatches(settings: Partial<LogSettings> = {}): LogBench {
  const bench = new LogBench({ segmentBytes: 100, ...settings });
  for (let at = 0; at < 6; at += 1) bench.write([batchOf([`k=${at}`], at * 1_000)]);
  return bench;
}

function flipped(position: number): (bytes: Uint8Array) => Uint8Array {
  return (bytes) => {
    flipBit(bytes, position, 0);
    return bytes;
  };
}

function gzipped(batch: Uint8Array): Uint8Array {
  const bytes = joinBytes([batch.subarray(0, batchHeaderBytes), gzipSync(batch.subarray(batchHeaderBytes))]);
  viewOf(bytes).setInt32(fieldAt.length, bytes.length - fieldAt.leaderEpoch);
  viewOf(bytes).setInt16(fieldAt.attributes, 1);
  viewOf(bytes).setUint32(fieldAt.checksum, checksumOf(bytes));
  return bytes;
}

describe("appends and reads", () => {
  test("given a log without appends, then it writes no file", () => {
    const bench = new LogBench();
    bench.maintain(0);
    expect(bench.files()).toEqual([]);
  });

  test("given batches of one turn, then they share a flush, and are durable only after it", () => {
    const changes: number[] = [];
    const bench = new LogBench({}, { onChange: (log) => changes.push(log.durableOffset) });
    for (const text of ["a=1", "b=2", "c=3"]) bench.log.append(batchOf([text]), 0);
    bench.logs.flush();
    expect([bench.log.endOffset, bench.log.durableOffset]).toEqual([3, 0]);
    bench.settle();
    expect([bench.device.flushes, changes]).toEqual([1, [3]]);
  });

  test("given a log that does not flush, then its batches survive a crash, and are durable after 30 s", () => {
    const bench = new LogBench({ flushes: false });
    bench.write([batchOf(["a=1"])]);
    bench.start();
    bench.write([batchOf(["b=2"])]);
    bench.maintain(0);
    expect([bench.log.endOffset, bench.log.durableOffset]).toEqual([2, 1]);
    bench.maintain(30_000);
    expect(bench.log.durableOffset).toBe(2);
  });

  test("given a bound and a size, then reads from memory and from the disk return the same whole batches", () => {
    const bench = new LogBench();
    bench.write([batchOf(["a=1", "b=2"]), batchOf(["c=3", "d=4"]), batchOf(["e=5"])]);
    const reads = () => [
      bench.read(1),
      bench.read(1, 3),
      bench.read(2, 3),
      bench.read(3, 9, 1),
      bench.read(5),
      bench.read(6),
    ];
    const fromMemory = reads();
    const counts = fromMemory.map((read) => (read.kind === "batches" ? read.batches.length : read.kind));
    expect(counts).toEqual([3, 1, 0, 1, 0, "out-of-range"]);
    bench.cutPower();
    expect(reads()).toEqual(fromMemory);
  });

  test("given a follower, then it accepts a gap, but no lower offset or epoch", () => {
    const bench = new LogBench();
    const append = (offset: number, epoch: number) => {
      const batch = batchOf(["a=1"]);
      stampBatch(batch, offset, epoch);
      return bench.log.append(batch);
    };
    expect([append(0, 2), append(5, 4), append(5, 4), append(6, 3)]).toEqual([null, null, "misplaced", "misplaced"]);
    bench.write([]);
    bench.cutPower();
    expect(bench.texts()).toEqual(["0:a=1", "5:a=1"]);
    expect([1, 3, 9].map((epoch) => bench.log.endOfEpoch(epoch))).toEqual([
      { epoch: 1, endOffset: 0 },
      { epoch: 2, endOffset: 5 },
      { epoch: 4, endOffset: 6 },
    ]);
  });

  test("given a log larger than memory, then all is readable, and a start reads only the open segment", () => {
    const bench = new LogBench({ segmentBytes: 300_000 }, { memoryBytesMax: 100_000 });
    for (let at = 0; at < 100; at += 1) {
      bench.write([batchOf([`k=${"x".repeat(10_000)}`], at)]);
      expect(bench.logs.memoryBytes).toBeLessThanOrEqual(100_000);
    }
    bench.cutPower();
    expect(bench.readBytes).toBeLessThan(110_000);
    expect(bench.records(25_000).map(({ timestamp }) => timestamp)).toEqual([...Array(100).keys()]);
    bench.readBytes = 0;
    expect(bench.value((done) => bench.log.findTime(58, Infinity, done))).toMatchObject({ offset: 58 });
    expect(bench.readBytes).toBeLessThan(100_000);
  });

  test("given a stalled disk, then all logs refuse appends before memory is full", () => {
    const bench = new LogBench({}, { memoryBytesMax: 10_000 });
    bench.device.stall();
    while (bench.log.append(batchOf(["a=1"]), 0) === null) bench.write([]);
    expect(bench.logs.log("8-0").refusal).toBe("busy");
    expect(bench.logs.memoryBytes).toBeLessThan(10_000);
    bench.device.resume();
    bench.settle();
    expect(bench.log.refusal).toBeNull();
  });

  test("given a full disk, then appends are refused, reads and deletions work, and room ends the refusal", () => {
    const bench = sixBatches({ segmentBytes: 200 });
    bench.device.setFull(true);
    bench.write([batchOf(["k=6"])]);
    bench.maintain(0);
    expect([bench.log.append(batchOf(["k=7"]), 0), bench.log.durableOffset]).toEqual(["full", 6]);
    expect(bench.texts()).toHaveLength(7);
    bench.value((done) => bench.log.deleteBefore(3, done));
    bench.device.setFull(false);
    bench.maintain(0);
    bench.write([batchOf(["k=7"])]);
    bench.cutPower();
    expect(bench.texts()).toEqual(["3:k=3", "4:k=4", "5:k=5", "6:k=6", "7:k=7"]);
  });
});

describe("producers", () => {
  const from = (firstSequence: number, producerEpoch = 1, producerId = 9) =>
    batchOf(["a=1"], 0, { producerId, producerEpoch, firstSequence });

  test("given six batches, then five are duplicates, and only the next number or a new epoch may follow", () => {
    const bench = new LogBench({ segmentBytes: 100 });
    bench.write([10, 11, 12, 13, 14, 15].map((sequence) => from(sequence)));
    const kinds = (...batches: Uint8Array[]) => batches.map((batch) => bench.log.checkSequence(batch).kind).join(" ");
    expect(kinds(from(10), from(11), from(16), from(17))).toBe("out-of-order duplicate next out-of-order");
    expect(kinds(from(16, 0), from(0, 2), from(16, 2), from(77, 0, 8))).toBe("old-epoch next out-of-order next");
    bench.value((done) => bench.log.truncate(5, done));
    expect(kinds(from(10), from(15), from(16))).toBe("duplicate next out-of-order");
    bench.maintain(0);
    bench.maintain(dayMs);
    expect(kinds(from(99))).toBe("next");
  });

  test("given a log that may have dropped a producer, then an unknown one may begin at any number", () => {
    const kindIn = (bench: LogBench) => bench.log.checkSequence(from(5, 0, 8), true).kind;
    const [expired, restarted] = [new LogBench(), new LogBench({ segmentBytes: 100 })];
    for (const bench of [expired, restarted]) bench.write([0, 1, 2].map((sequence) => from(sequence)));
    expired.cutPower();
    expect([expired, restarted].map(kindIn)).toEqual(["out-of-order", "out-of-order"]);
    expired.maintain(0);
    expired.maintain(dayMs);
    restarted.cutPower();
    expect([expired, restarted].map(kindIn)).toEqual(["next", "next"]);
  });

  test("given the highest sequence number, then 0 follows", () => {
    const bench = new LogBench();
    bench.write([from(0x7fff_ffff)]);
    expect(bench.log.checkSequence(from(0))).toEqual({ kind: "next" });
  });
});

describe("recovery", () => {
  const segment = (offset: number) => `partition1.7-0.000000000000000${offset}.0.batches`;
  const index = (offset: number) => `partition1.7-0.000000000000000${offset}.index`;

  test("given the stored format, then the files have these names and bytes", () => {
    const bench = sixBatches();
    bench.value((done) => bench.log.deleteBefore(3, done));
    const files = [...bench.device.durableContent()].sort();
    const texts = files.map(([name, bytes]) => [
      name,
      Buffer.from(bytes).toString(/batches/.test(name) ? "hex" : "ascii"),
    ]);
    expect(Object.fromEntries(texts)).toMatchInlineSnapshot(`
      {
        "partition1.7-0.0000000000000002.0.batches": "8f3b88930000000000000000000000020000003a0000000002225029c200000000000000000000000007d000000000000007d0ffffffffffffffffffffffffffff0000000110000000026b023200ab8dea140000004e00000000000000030000003a00000000027dcf64030000000000000000000000000bb80000000000000bb8ffffffffffffffffffffffffffff0000000110000000026b023300",
        "partition1.7-0.0000000000000002.index": "9feb4f2c adrift-partition-index 1
      {"log":"7-0","baseOffset":2,"generation":0,"endOffset":4,"sizeBytes":156,"newestMs":3000,"positions":[],"offsets":[],"times":[],"epochs":[[0,2]],"producers":[]}",
        "partition1.7-0.0000000000000004.0.batches": "53a1a5ce0000000000000000000000040000003a00000000028b3cd1270000000000000000000000000fa00000000000000fa0ffffffffffffffffffffffffffff0000000110000000026b023400a6893e590000004e00000000000000050000003a0000000002833b137200000000000000000000000013880000000000001388ffffffffffffffffffffffffffff0000000110000000026b023500",
        "partition1.7-0.start": "391f21e2 adrift-partition-start 1
      {"log":"7-0","startOffset":3}",
      }
    `);
  });

  test("given zeros or half a batch at the end, then only the latter is reported, as torn", () => {
    const bench = sixBatches();
    bench.edit(segment(4), (bytes) => joinBytes([bytes, new Uint8Array(65_536)]));
    bench.cutPower();
    expect([bench.log.endOffset, bench.log.damage]).toEqual([6, null]);
    bench.edit(segment(4), (bytes) => bytes.subarray(0, -3));
    bench.cutPower();
    expect(bench.log.damage).toMatchObject({ kind: "torn", offset: 5 });
  });

  test("given any flipped byte in a batch before the last flush, then the loss is reported", () => {
    for (let position = 0; position < batchOf(["k=4"]).length + 8; position += 1) {
      const bench = sixBatches();
      bench.edit(segment(4), flipped(position));
      bench.cutPower();
      expect(bench.log.damage).toMatchObject({ kind: "lost", offset: 4 });
    }
  });

  test.each([0, 2, 4])("given no segment at %i, then each start reports the loss, until the next write", (offset) => {
    const bench = sixBatches();
    bench.value((done) => bench.disk.remove(segment(offset), done));
    bench.cutPower();
    bench.cutPower();
    expect(bench.log.damage).toMatchObject({ kind: "lost", offset });
    bench.write([batchOf(["k=new"])]);
    bench.cutPower();
    expect([bench.log.damage, bench.texts().length]).toEqual([null, offset + 1]);
  });

  test("given a damaged index, or a bit that flips in a read, then nothing is lost", () => {
    const bench = sixBatches();
    const before = bench.device.durableContent();
    bench.edit(index(2), flipped(60));
    bench.device.corruptNextRead();
    bench.cutPower();
    bench.device.corruptNextRead();
    expect([bench.log.damage, bench.texts().length]).toEqual([null, 6]);
    expect(bench.device.durableContent()).toEqual(before);
  });

  test("given damage in a closed segment, then a read reports it, and a truncation removes it", () => {
    const bench = sixBatches();
    bench.edit(segment(2), flipped(100));
    bench.cutPower();
    expect(bench.read(2)).toMatchObject({ kind: "batches", batches: { length: 1 } });
    expect(bench.read(3)).toEqual({ kind: "damaged", resumeOffset: 4, message: expect.stringContaining(segment(2)) });
    bench.value((done) => bench.log.truncate(3, done));
    expect(bench.texts()).toEqual(["0:k=0", "1:k=1", "2:k=2"]);
  });

  test("given a file of a later format, then the logs are not opened, and no file changes", () => {
    const bench = sixBatches();
    bench.value((done) => bench.disk.replace("partition2.7-0.start", new Uint8Array(1), done));
    const before = bench.device.durableContent();
    const opened = bench.result<DiskResult<Logs>>((done) => openLogs(bench.disk, {}, done));
    expect(opened).toMatchObject({ ok: false, error: { message: expect.stringContaining("partition2.7-0.start") } });
    expect(bench.device.durableContent()).toEqual(before);
  });
});

describe("deletion", () => {
  test("given expired records, then segments go up to the high watermark, and the end offset stays", () => {
    const bench = sixBatches({ retentionMs: 10_000 });
    const startAt = (nowMs: number, highWatermark: number): number => {
      bench.maintain(dayMs + nowMs, highWatermark);
      return bench.log.startOffset;
    };
    expect([startAt(0, 2), startAt(10_000, 5), startAt(10_001, 5), startAt(90_000, 6)]).toEqual([0, 0, 2, 4]);
    bench.maintain(dayMs + 100_001);
    bench.cutPower();
    expect([bench.log.startOffset, bench.log.endOffset, bench.log.sizeBytes]).toEqual([6, 6, 0]);
  });

  /** A log whose records were 9 s old at its checkpoint. */
  function agedBatches(): LogBench {
    const bench = sixBatches({ retentionMs: 10_000 });
    for (const nowMs of [0, 9_000]) bench.maintain(nowMs);
    bench.logs.checkpoint(9_000);
    bench.settle();
    return bench;
  }

  test("given a restart with any clock, then the high watermark and the ages go on from the checkpoint", () => {
    const bench = agedBatches();
    bench.cutPower();
    for (const nowMs of [dayMs, dayMs + 1_000]) bench.maintain(nowMs);
    expect([bench.log.recoveredHighWatermark, bench.log.startOffset]).toEqual([6, 0]);
    bench.maintain(dayMs + 1_001);
    expect(bench.log.startOffset).toBe(6);
  });

  test.each([false, true])(
    "given other records at the same offsets, then they are new; with a restart: %s",
    (restarts) => {
      const bench = agedBatches();
      bench.value((done) => bench.log.truncate(4, done));
      bench.write([batchOf(["k=new", "k=newer"])], 1);
      if (restarts) bench.cutPower();
      for (const nowMs of [9_000, 19_000]) bench.maintain(nowMs);
      expect([bench.log.recoveredHighWatermark, bench.texts().slice(-2)]).toEqual([0, ["4:k=new", "5:k=newer"]]);
    },
  );

  test("given a damaged checkpoint, then the records stay, and count as new", () => {
    const bench = agedBatches();
    bench.edit("checkpoint", flipped(50));
    bench.cutPower();
    for (const nowMs of [0, 10_000]) bench.maintain(nowMs);
    expect([bench.log.recoveredHighWatermark, bench.texts().length]).toEqual([0, 6]);
  });

  test("given a limit for the size, then at least that much stays, and so does the open segment", () => {
    const bench = sixBatches({ retentionBytes: 200 });
    bench.maintain(0);
    expect([bench.log.startOffset, bench.read(1).kind]).toEqual([2, "out-of-range"]);
    const small = sixBatches({ segmentBytes: 1_000, retentionBytes: 0 });
    small.maintain(0);
    expect(small.log.startOffset).toBe(0);
  });

  test.each([1, 50])("given a reset to %i, then the log is empty there, also after a power cut", (offset) => {
    const bench = sixBatches();
    bench.value((done) => bench.log.deleteBefore(3, done));
    bench.value((done) => (offset === 1 ? bench.log.truncate(offset, done) : bench.log.reset(offset, done)));
    bench.cutPower();
    expect([bench.log.startOffset, bench.log.endOffset, bench.log.lastEpoch]).toEqual([offset, offset, -1]);
  });

  test("given a power cut at any point of a truncation over several segments, then a prefix remains", () => {
    const ends = new Set<number>();
    for (let steps = 0; steps < 15; steps += 1) {
      const bench = sixBatches();
      const before = bench.texts();
      bench.log.truncate(1, () => {});
      for (let step = 0; step < steps; step += 1) bench.queue.step();
      bench.cutPower();
      expect([bench.log.damage, bench.texts()]).toEqual([null, before.slice(0, bench.log.endOffset)]);
      ends.add(bench.log.endOffset);
    }
    expect([...ends]).toEqual([6, 4, 2, 1]);
  });

  test("given a power cut at any point of a removal, then a prefix remains, which can be removed", () => {
    for (let steps = 0; steps < 10; steps += 1) {
      const bench = sixBatches();
      const before = bench.texts();
      bench.logs.remove("7-0", () => {});
      for (let step = 0; step < steps; step += 1) bench.queue.step();
      bench.cutPower();
      expect([bench.log.damage, bench.texts()]).toEqual([null, before.slice(0, bench.log.endOffset)]);
      bench.value((done) => bench.logs.remove("7-0", done));
      expect([bench.files(), bench.logs.all.size, bench.logs.memoryBytes]).toEqual([[], 0, 0]);
    }
  });
});

describe("compaction", () => {
  const compacting = { compacts: true, segmentMs: 0, dirtyRatio: 0 };
  const decompressors = { gzip: (bytes: Uint8Array) => gunzipSync(bytes) };

  test("given several values of keys, then the last ones stay, and a tombstone stays for a day", () => {
    const bench = new LogBench(compacting, { decompressors });
    bench.write([gzipped(batchOf(["a=1", "b=1", "c=1"])), batchOf(["a=2"]), batchOf(["b"]), batchOf(["a=3"])]);
    bench.maintain(0, 5);
    expect(bench.texts()).toHaveLength(6);
    bench.maintain(0);
    bench.maintain(dayMs - 1);
    expect(bench.texts()).toEqual(["2:c=1", "4:b", "5:a=3"]);
    bench.maintain(dayMs);
    bench.cutPower();
    expect(bench.texts()).toEqual(["2:c=1", "5:a=3"]);
  });

  test("given endless updates of one key, then segments are merged", () => {
    const bench = new LogBench(compacting);
    for (let at = 0; at < 20; at += 1) {
      bench.write([batchOf([`k=${at}`])]);
      bench.maintain(at);
    }
    expect([bench.texts(), bench.files("batches").length]).toEqual([["19:k=19"], 2]);
  });

  test("given more keys than fit into memory, then several passes compact them", () => {
    const bench = new LogBench(compacting, { memoryBytesMax: 4_000 });
    const texts = Array.from({ length: 50 }, (_, at) => `k${at}=v`);
    bench.write([batchOf([...texts, ...texts])]);
    for (let round = 0; round < 3; round += 1) bench.maintain(0);
    expect(bench.texts()).toEqual(texts.map((text, at) => `${50 + at}:${text}`));
  });

  test("given a batch that would grow too large, then it stays, and so does the tombstone of its key", () => {
    const bench = new LogBench(compacting, { decompressors });
    bench.write([gzipped(batchOf(["a=1", `b=${"x".repeat(1_100_000)}`])), batchOf(["a"])]);
    for (const day of [0, 1, 2]) bench.maintain(day * dayMs);
    expect(bench.records().map(({ offset }) => offset)).toEqual([0, 1, 2]);
  });
});
