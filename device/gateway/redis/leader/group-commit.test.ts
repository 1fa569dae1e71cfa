import { expect, test } from "vitest";
import { createRandom } from "../../../random.ts";
import { GroupCommit } from "./group-commit.ts";

const entryUs = 5_000;

/** The mean time of a write, in entries. A client writes again 500 µs after its reply if it `loops`. */
function meanWait(arrivals: number[], loops: boolean): number {
  const group = new GroupCommit();
  const waits: number[] = [];
  const open: number[] = [];
  let flight: { sentUs: number; writes: number[] } | null = null;
  for (let nowUs = 0, changes = 0; nowUs < 10_000_000; nowUs += 100) {
    for (; arrivals[changes] <= nowUs; changes += 1) open.push(nowUs);
    if (flight?.sentUs === nowUs - entryUs) {
      group.logged(flight.writes.length, changes, flight.sentUs);
      waits.push(...flight.writes.map((fromUs) => nowUs - fromUs));
      if (loops) arrivals.push(...flight.writes.map(() => nowUs + 500));
      flight = null;
    }
    group.update(changes, nowUs);
    if (flight === null && open.length > 0 && group.untilUs === 0) flight = { sentUs: nowUs, writes: open.splice(0) };
  }
  return waits.reduce((sum, each) => sum + each) / waits.length / entryUs;
}

test.each([1, 50])("each of %i clients that write in a loop waits for one entry", (length) => {
  expect(
    meanWait(
      Array.from({ length }, (_, at) => 50 * at),
      true,
    ),
  ).toBeCloseTo(1, 1);
});

test.each([200, 1_500, 5_000])("%i independent writes a second wait at most 5 per cent longer for it", (rate) => {
  const random = createRandom("writes");
  const arrivals = Array.from({ length: 10 * rate }, () => random.between(0, 10_000_000)).sort((a, b) => a - b);
  // A write waits for half of the entry in flight, and for its own.
  expect(meanWait(arrivals, false)).toBeLessThan(1.05 * 1.5);
});
