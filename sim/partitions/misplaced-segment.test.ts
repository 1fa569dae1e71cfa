import { expect, test } from "vitest";
import { stampBatch } from "../../device/partitions/batch/index.ts";
import { batchOf, LogBench } from "./log.fixture.ts";

function append(bench: LogBench, offset: number): void {
  const batch = batchOf([`k${offset}=v`]);
  stampBatch(batch, offset, 0);
  expect(bench.log.append(batch)).toBeNull();
  bench.logs.flush();
}

/** A follower's log with a segment for each of these offsets. */
function copyOf(offsets: readonly number[], settings = {}): LogBench {
  const bench = new LogBench({ segmentBytes: 14, ...settings });
  for (const offset of offsets) append(bench, offset);
  bench.settle();
  return bench;
}

/** Gives a segment's file the content of another replica's segment, which begins at `offset`. */
function misplace(bench: LogBench, place: number, offset: number): void {
  const other = copyOf([offset]);
  bench.edit(bench.files(".batches")[place], () => other.value((done) => other.disk.read(other.files()[0], done)));
  bench.cutPower();
}

test("when the power fails while a follower copies a gap, then its log opens without a loss", () => {
  for (let steps = 0, isDone = false; !isDone; steps += 1) {
    const bench = copyOf([0]);
    append(bench, 5);
    for (let left = steps; left > 0; left -= 1) isDone = !bench.queue.step();
    bench.cutPower();
    expect(bench.log.damage?.kind).not.toBe("lost");
    if (isDone) expect(bench.texts()).toEqual(["0:k0=v", "5:k5=v"]);
    append(bench, 7);
    bench.settle();
    bench.cutPower();
    expect([bench.log.damage, bench.texts().at(-1)]).toEqual([null, "7:k7=v"]);
  }
});

test.each([1, 5])("when the open segment from offset %i has later batches, then each start reports the gap", (from) => {
  const bench = copyOf([0, from]);
  misplace(bench, 1, from + 1);
  bench.cutPower();
  expect(bench.log.damage).toMatchObject({ kind: "lost", offset: 1, isKept: true });
  expect(bench.log.endOffset).toBe(from + 2);
});

test("when a closed segment has later batches, then a read reports damage, and compaction does not hide it", () => {
  const bench = copyOf([0, 1, 2, 3], { compacts: true, dirtyRatio: 0 });
  misplace(bench, 1, 2);
  Object.assign(bench.settings, { segmentBytes: 1_000 });
  bench.maintain(0);
  expect(bench.read(1).kind).toBe("damaged");
});

test.each([
  ["more", [0, 2], [0, 1, 2]],
  ["fewer", [0, 1, 2], [0, 2]],
])(
  "when a closed segment is replaced by a compaction with %s batches, then each start reports it",
  (_, own, others) => {
    const [bench, other] = [own, others].map((offsets) => copyOf(offsets, { segmentBytes: 1_000 }));
    Object.assign(bench.settings, { segmentBytes: 14 });
    append(bench, 3);
    const [file] = other.files();
    bench.settle();
    bench.edit(file, () => other.value((done) => other.disk.read(file, done)));
    bench.cutPower();
    bench.cutPower();
    expect([bench.log.damage, bench.log.endOffset]).toMatchObject([{ kind: "lost", offset: 0, isKept: true }, 4]);
  },
);
