/** A clock for tests of real sockets, whose outcome must not depend on the load of the machine. */

import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { afterAll, beforeAll, vi } from "vitest";

const stepMs = 5;
const realSleep = timers.setTimeout;

/**
 * Gives a test file a clock that advances at most one step in each turn of the event loop. It follows real time on an idle
 * machine, and stands still while this thread computes or waits for a processor. So no timeout of the product expires while
 * its answer lies unread in a socket. Call it before other hooks. Both ends of a connection must be in this thread.
 */
export function usePatientClock(): void {
  beforeAll(() => {
    vi.useFakeTimers({
      toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "hrtime"],
      shouldAdvanceTime: true,
      advanceTimeDelta: stepMs,
    });
    replaceSleep(patientSleep);
  });
  afterAll(() => {
    vi.useRealTimers();
    replaceSleep(realSleep);
  });
}

/** Awaits work on real sockets while fake timers advance by one step in each turn of the event loop, without sleeping. */
export async function fastForward<Value>(work: Promise<Value>): Promise<Value> {
  let isOver = false;
  void Promise.allSettled([work]).then(() => (isOver = true));
  while (!isOver) {
    await timers.setImmediate();
    vi.advanceTimersByTime(stepMs);
  }
  return await work;
}

/** Vitest replaces only the global timers. */
function replaceSleep(setTimeout: typeof realSleep): void {
  Object.assign(timers, { setTimeout });
  syncBuiltinESMExports();
}

/** Ends with the real function, which returns the value or rejects after an abort. */
const patientSleep: typeof realSleep = async (delayMs, value, options) => {
  await new Promise((resolve) => {
    setTimeout(resolve, delayMs);
    options?.signal?.addEventListener("abort", resolve, { once: true });
  });
  return await realSleep(0, value, options);
};
