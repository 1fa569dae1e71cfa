import * as fc from "fast-check";
import { expect, test } from "vitest";
import { EventQueue } from "../../../sim/kernel/queue.ts";
import { BoundedClock } from "../agents/bounded-clock.ts";
import { HeldInputs } from "./held-inputs.ts";

const delayUs = fc.integer({ min: 10, max: 50_000 });
const arrivalsUs = fc.array(fc.integer({ min: 100_000, max: 600_000_000 }), { minLength: 1 });

test("given any delays, drift and length of a cut, then inputs keep their order, and each is timed between its arrival and now", async () => {
  await fc.assert(
    fc.property(delayUs, delayUs, fc.integer({ min: -590, max: 590 }), arrivalsUs, (upUs, downUs, ppm, arrivals) => {
      const queue = new EventQueue();
      const ownUs = () => Math.floor(7_000_000 + queue.nowUs * (1 + ppm / 1e6));
      const clock = new BoundedClock(ownUs);
      const echo = { ownUs: ownUs(), receivedUs: upUs + 1 };
      queue.runUntil(upUs + downUs);
      clock.witness(upUs - 1);
      clock.echoed(echo);
      const inputs = new HeldInputs(clock, (us, wake) => queue.at(queue.nowUs + us + 1_000, wake));
      const inOrder = arrivals.toSorted((one, other) => one - other);
      const run: { arrivedUs: number; stampUs: number; nowUs: number }[] = [];
      for (const [place, atUs] of inOrder.entries()) {
        queue.runUntil(atUs + 10 * place);
        const arrivedUs = queue.nowUs;
        inputs.add(() => run.push({ arrivedUs, stampUs: clock.stamp(), nowUs: queue.nowUs }));
      }
      queue.runUntil(queue.nowUs + 2_000_000);
      expect(run.map(({ arrivedUs }) => arrivedUs)).toEqual(inOrder.map((atUs, place) => atUs + 10 * place));
      // Stamps of the same microsecond count up.
      const wrong = run.filter(
        ({ arrivedUs, stampUs, nowUs }) => stampUs < arrivedUs || stampUs > nowUs + 2 * run.length,
      );
      expect(wrong).toEqual([]);
    }),
  );
});
