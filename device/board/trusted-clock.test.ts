import { expect, test } from "vitest";
import { TrustedClock } from "./trusted-clock.ts";

test.each([
  [undefined, false, null],
  [undefined, true, 9_000],
  [true, false, 9_000],
  [false, true, null],
])("given trustsClock %s and a synchronisation that is %s, the time is %s", (setting, isSynchronized, ms) => {
  expect(new TrustedClock(setting, () => ({ wallMs: 9_000, uptimeMs: 0, isSynchronized })).read()).toBe(ms);
});

test("a clock keeps its trust through its first synchronisation and a sleep, but not through a jump", () => {
  const system = { wallMs: 0, uptimeMs: 0, isSynchronized: false };
  const clock = new TrustedClock(undefined, () => system);
  const readAfter = (change: object) => Object.assign(system, change) && clock.read();
  expect(readAfter({ wallMs: 100_000, isSynchronized: true })).toBe(100_000);
  expect(readAfter({ wallMs: 150_000, uptimeMs: 50_000 })).toBe(150_000);
  expect([readAfter({ wallMs: 200_000 }), clock.read()]).toEqual([null, null]);
  expect(readAfter({ wallMs: 150_000 })).toBe(150_000);
});
