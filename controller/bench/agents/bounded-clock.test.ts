import * as fc from "fast-check";
import { expect, test } from "vitest";
import { BoundedClock } from "./bounded-clock.ts";

/** Two boards whose clocks have any offset, and rates as wrong as real ones can be. */
function benchWith(driftsPpm: readonly number[]) {
  const time = { us: 0 };
  const boards = driftsPpm.map((driftPpm, at) => {
    const ownUs = () => (at + 1) * 1e9 + time.us * (1 + driftPpm / 1e6);
    return { ownUs, clock: new BoundedClock(ownUs) };
  });
  return { time, boards };
}

const delay = fc.oneof(fc.integer({ min: 50, max: 2_000 }), fc.integer({ min: 50, max: 900_000_000 }));
const drift = fc.integer({ min: -590, max: 590 });

test("given any drifts and delays, then the bounds contain the true time, and a message arrives after it was sent", async () => {
  const step = fc.record({ kind: fc.constantFrom("order", "echo", "message"), board: fc.nat(1), delay });
  await fc.assert(
    fc.property(fc.tuple(drift, drift), fc.array(step, { size: "medium" }), (drifts, steps) => {
      const { time, boards } = benchWith(drifts);
      for (const { kind, board, delay } of steps) {
        const [one, other] = board === 0 ? boards : boards.toReversed();
        if (one === undefined || other === undefined) throw new Error("There are two boards.");
        const sent = { controllerUs: time.us, ownUs: one.ownUs(), otherUs: other.clock.stamp() };
        time.us += delay;
        const causeUs = { order: sent.controllerUs, message: sent.otherUs, echo: 0 }[kind];
        if (kind === "echo") one.clock.echoed({ ownUs: sent.ownUs, receivedUs: time.us });
        else one.clock.witness(causeUs);
        const stampUs = one.clock.stamp();
        expect(stampUs).toBeGreaterThan(causeUs);
        expect(stampUs).toBeLessThanOrEqual(time.us);
        expect(one.clock.latestUs() ?? time.us).toBeGreaterThanOrEqual(time.us);
      }
    }),
  );
});

test("given a cut of a minute, then the bounds are less than 75 ms apart", () => {
  const time = { us: 0 };
  const clock = new BoundedClock(() => time.us);
  clock.echoed({ ownUs: 0, receivedUs: 500 });
  time.us = 1_000;
  clock.witness(500);
  time.us += 60_000_000;
  expect((clock.latestUs() ?? Number.POSITIVE_INFINITY) - clock.stamp()).toBeLessThan(75_000);
});
