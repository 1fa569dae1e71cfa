import { once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CutterFailure } from "./cutter.ts";
import { abortedAfter, callDevice } from "./deadline.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("given a driver that ends when its signal is aborted, then the call fails with the driver's reason", async () => {
  const call = callDevice("relays", 5_000, (signal) => {
    return new Promise((_, reject) => signal.addEventListener("abort", () => reject(new Error("Its cable is loose."))));
  });
  const failure = expect(call).rejects.toThrow(new CutterFailure("Its cable is loose."));
  await vi.advanceTimersByTimeAsync(5_000);
  await failure;
});

test("given a driver that never ends, then the call fails nevertheless", async () => {
  const failure = expect(callDevice("relays", 5_000, () => new Promise(() => undefined))).rejects.toThrow(
    /^relays: no answer within 5 s/,
  );
  await vi.advanceTimersByTimeAsync(6_000);
  await failure;
});

test("given that this process stalls for longer than the deadline, then the call continues", async () => {
  vi.useRealTimers();
  const call = callDevice("relays", 50, async (signal) => {
    // Fake timers cannot be late, so this blocks the event loop.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
    for (let turns = 0; turns < 20; turns += 1) await nextTurn();
    return signal.aborted;
  });
  expect(await call).toBe(false);
});

test("given a deadline that only a combined signal refers to, then it aborts after a garbage collection too", async () => {
  vi.useRealTimers();
  setFlagsFromString("--expose-gc");
  const combined = AbortSignal.any([abortedAfter(20)]);
  const aborted = once(combined, "abort");
  await nextTurn();
  runInNewContext("gc")();
  await aborted;
  expect(combined.reason.name).toBe("TimeoutError");
});

test.each(["0", "-1", "3s", "1000"])(
  "given ADRIFT_PATIENCE=%s, then no device is called, and the error names it",
  async (text) => {
    vi.stubEnv("ADRIFT_PATIENCE", text);
    const driver = vi.fn(() => Promise.resolve());
    const call = callDevice("relays", 5_000, driver);
    vi.unstubAllEnvs();
    await expect(call).rejects.toThrow(/ADRIFT_PATIENCE.*from 1 to 100/);
    expect(driver).not.toHaveBeenCalled();
  },
);
