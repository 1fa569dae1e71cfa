import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { usePatientClock } from "./patient-clock.fixture.ts";

usePatientClock();

test("given a thread that is held up past a timeout, then the timeout expires only after further turns", async () => {
  const fromMs = performance.now();
  let turns = 0;
  let isLate = false;
  void sleep(50).then(() => {
    isLate = true;
  });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
  expect(performance.now()).toBe(fromMs);
  for (; !isLate; turns += 1) await new Promise(setImmediate);
  expect(turns).toBeGreaterThan(5);
});
