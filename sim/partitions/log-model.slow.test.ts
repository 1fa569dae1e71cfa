import { expect, inject, test } from "vitest";
import type { ProducerStamp } from "../../device/partitions/batch/index.ts";
import { openLogs } from "../../device/partitions/log/index.ts";
import { createRandom, type Random } from "../../device/random.ts";
import { batchOf, LogBench, type Stored } from "./log.fixture.ts";

type ModelBatch = { readonly bytes: Uint8Array; readonly records: Stored[]; readonly producer: ProducerStamp };

/** Random operations on a log, and a list of batches as its model. The operations stop after `stepsLeft` events. */
class Scenario {
  stepsLeft = Infinity;
  readonly bench: LogBench;
  readonly #random: Random;
  readonly #hasErrors: boolean;
  /** All that the log may have. */
  #batches: ModelBatch[] = [];
  /** What the log must reach after a power cut: its end, and its start. */
  #safeOffset = 0;
  #deletedOffset = 0;
  /** Nothing below it is truncated, and nothing above it may be deleted or compacted. */
  #highWatermark = 0;
  #isTruncating = false;
  /** Whether the disk has been full since the last start. */
  #wasFull = false;
  #epoch = 0;
  #nowMs = 0;

  constructor(seed: number) {
    const random = createRandom(seed);
    this.#random = random;
    this.#hasErrors = seed % 3 === 2;
    const settings = {
      flushes: seed % 5 !== 4,
      segmentBytes: random.pick([300, 700]),
      compacts: seed % 2 === 1,
      retentionBytes: seed % 4 === 0 ? 1_000 : Infinity,
      dirtyRatio: 0,
      tombstoneMs: 1_000,
    };
    this.bench = new LogBench(settings, { memoryBytesMax: random.pick([6_000, 100_000]) }, seed);
  }

  play(operations: number): void {
    const { bench } = this;
    if (this.#hasErrors) bench.device.setErrorRate(100_000);
    for (let count = 0; count < operations && this.stepsLeft > 0; count += 1) {
      const choice = this.#random.between(0, 20);
      if (choice < 11) this.#append();
      else if (choice < 16) this.#maintain();
      else if (choice < 18) this.#truncate();
      else if (choice < 19) this.#deleteBefore();
      else this.#setFull(this.#hasErrors && this.#random.chance(1, 2));
      // Often the next operation starts while this one is under way.
      for (
        let steps = this.#random.pick([1, 3, 50]);
        steps > 0 && this.stepsLeft > 0 && bench.queue.step();
        steps -= 1
      ) {
        this.stepsLeft -= 1;
        this.#observe();
      }
    }
    bench.device.setErrorRate(0);
    bench.device.setFull(false);
  }

  /** Lets the log finish its retries. It must then have exactly the model's batches. */
  heal(): void {
    this.bench.logs.flush();
    this.bench.settle();
    this.bench.maintain(this.#nowMs, this.#highWatermark);
    this.#observe();
    expect(this.bench.log.refusal).toBeNull();
    expect(this.bench.log.endOffset).toBe(this.#endOffset);
    this.#compare();
  }

  /** Cuts the power, and once more during the recovery. */
  cutPower(): void {
    const { bench } = this;
    bench.device.cutPower();
    openLogs(bench.device.mount(), {}, () => {});
    for (let steps = this.#random.between(0, 20); steps > 0; steps -= 1) bench.queue.step();
    bench.cutPower();
    const { startOffset, recordedStartOffset, endOffset, damage } = bench.log;
    // A full disk cannot record a deletion. The start is then in doubt, until a leader confirms it.
    if (this.#wasFull && recordedStartOffset < startOffset)
      bench.value((done) => bench.log.deleteBefore(startOffset, done));
    else expect(damage?.kind).not.toBe("lost");
    this.#wasFull = false;
    expect(endOffset).toBeGreaterThanOrEqual(this.#safeOffset);
    expect(endOffset).toBeLessThanOrEqual(this.#endOffset);
    this.#isTruncating = false;
    this.#cutModel(endOffset);
    this.#compare();
  }

  get #endOffset(): number {
    return endOf(this.#batches.at(-1));
  }

  #setFull(isFull: boolean): void {
    this.bench.device.setFull(isFull);
    this.#wasFull ||= isFull;
  }

  #observe(): void {
    const { log } = this.bench;
    if (this.#isTruncating && (log.refusal === null || log.endOffset < this.#endOffset)) {
      this.#isTruncating = false;
      this.#cutModel(log.endOffset);
    }
    if (!this.#isTruncating) this.#safeOffset = log.durableOffset;
  }

  #cutModel(offset: number): void {
    this.#batches = this.#batches.filter((batch) => endOf(batch) <= offset);
  }

  #append(): void {
    const random = this.#random;
    if (random.chance(1, 6)) this.#epoch += 1;
    const producerId = random.between(0, 2);
    const last = this.#batches.findLast(({ producer }) => producer.producerId === producerId);
    const firstSequence = last === undefined ? 0 : last.producer.firstSequence + last.records.length;
    const producer = { producerId, producerEpoch: 0, firstSequence };
    const timestamp = random.between(0, 1_000);
    const records = Array.from({ length: random.between(1, 4) }, (_, at) => ({
      offset: this.#endOffset + at,
      epoch: this.#epoch,
      timestamp: timestamp + at,
      key: random.pick(["a", "b", "c", "d", "e", "f"]),
      value: random.chance(1, 4) ? null : String(random.between(0, 1e9)).repeat(random.between(1, 6)),
    }));
    const texts = records.map(({ key, value }) => (value === null ? key : `${key}=${value}`));
    const bytes = batchOf(texts, timestamp, producer);
    if (this.bench.log.append(bytes, this.#epoch) === null) this.#batches.push({ bytes, records, producer });
    if (random.chance(2, 3)) this.bench.logs.flush();
  }

  #maintain(): void {
    this.#nowMs += 700;
    if (this.#random.chance(2, 3)) this.#highWatermark = this.#safeOffset;
    const times = { nowMs: this.#nowMs, highWatermark: this.#highWatermark };
    this.bench.log.maintain({ ...times, isLeader: true, neededOffset: Infinity });
  }

  #truncate(): void {
    if (this.#isTruncating || this.#highWatermark === this.#endOffset) return;
    const offset = this.#random.between(this.#highWatermark, this.#endOffset);
    const keptOffset = endOf(this.#batches.findLast((batch) => endOf(batch) <= offset));
    this.#safeOffset = Math.min(this.#safeOffset, keptOffset);
    this.#isTruncating = true;
    this.bench.log.truncate(offset, ({ ok }) => {
      if (ok) expect(this.bench.log.endOffset).toBe(keptOffset);
    });
    this.#observe();
  }

  #deleteBefore(): void {
    const offset = this.#random.between(0, this.#highWatermark + 1);
    this.bench.log.deleteBefore(offset, ({ ok }) => {
      if (ok) this.#deletedOffset = Math.max(this.#deletedOffset, offset);
    });
  }

  #compare(): void {
    const { bench } = this;
    const { log } = bench;
    expect(log.startOffset).toBeGreaterThanOrEqual(this.#deletedOffset);
    expect(log.startOffset).toBeLessThanOrEqual(this.#highWatermark);
    const actual = bench.records(this.#random.pick([1, 100_000]));
    const all = this.#batches.flatMap(({ records }) => records).filter(({ offset }) => offset >= log.startOffset);
    const offsets = new Set(actual.map(({ offset }) => offset));
    const mayBeGone = ({ offset }: Stored) => bench.settings.compacts && offset < this.#highWatermark;
    expect(actual).toEqual(all.filter((record) => offsets.has(record.offset) || !mayBeGone(record)));
    const committed = ({ offset }: Stored) => offset < this.#highWatermark;
    expect(valuesOf(actual.filter(committed))).toEqual(valuesOf(all.filter(committed)));

    const timestampMs = this.#random.between(0, 1_100);
    const first = actual.find(({ timestamp }) => timestamp >= timestampMs);
    expect(bench.value((done) => log.findTime(timestampMs, Infinity, done))).toEqual(
      first === undefined ? null : { offset: first.offset, timestampMs: first.timestamp, leaderEpoch: first.epoch },
    );
    for (const epoch of new Set(all.map((record) => record.epoch))) {
      const endOffset = all.find((record) => record.epoch > epoch)?.offset ?? log.endOffset;
      expect(log.endOfEpoch(epoch)).toEqual({ epoch, endOffset });
    }
    for (const id of [0, 1]) {
      const lastFive = this.#batches.filter(({ producer }) => producer.producerId === id).slice(-5);
      for (const batch of lastFive.filter((each) => endOf(each) > log.startOffset)) {
        expect(log.checkSequence(batch.bytes)).toMatchObject({ kind: "duplicate", endOffset: endOf(batch) });
      }
    }
  }
}

function endOf(batch: ModelBatch | undefined): number {
  return (batch?.records.at(-1)?.offset ?? -1) + 1;
}

/** What a consumer of these records holds in the end. */
function valuesOf(records: readonly Stored[]): Record<string, string> {
  const last = new Map(records.map(({ key, value }) => [key, value]));
  return Object.fromEntries([...last].flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
}

const seeds = (quick: number, thorough: number) => [...Array(inject("isThorough") ? thorough : quick).keys()];

test.each(seeds(2, 10))("given scenario %i, when the power is cut after any event, then the log matches", (seed) => {
  for (let steps = 0; ; steps += 1) {
    const scenario = new Scenario(seed);
    scenario.stepsLeft = steps;
    scenario.play(50);
    scenario.cutPower();
    if (scenario.stepsLeft > 0) return;
  }
});

test("given long scenarios with power cuts, full disks and errors, then the log matches its model", () => {
  for (const seed of seeds(20, 300)) {
    const scenario = new Scenario(seed);
    for (let round = 0; round < 6; round += 1) {
      scenario.play(40);
      if ((seed + round) % 3 === 0) scenario.heal();
      else scenario.cutPower();
    }
  }
});
