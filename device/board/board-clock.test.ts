import os from "node:os";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { BoardClock } from "./board-clock.ts";

let systemMs = 1_000_000;
let elapsedMs = 500;

beforeEach(() => {
  systemMs = 1_000_000;
  elapsedMs = 500;
  vi.spyOn(Date, "now").mockImplementation(() => systemMs);
  // Time passes between any two calls.
  vi.spyOn(performance, "now").mockImplementation(() => {
    elapsedMs += 0.002;
    return elapsedMs;
  });
});
afterEach(() => vi.restoreAllMocks());

function pass(ms: number): void {
  systemMs += ms;
  elapsedMs += ms;
}

test("given a board without simulated faults, when a time server corrects the machine's clock, then the wall clock follows", () => {
  const clock = new BoardClock();
  pass(10);
  expect(clock.wallMs()).toBe(1_000_010);
  systemMs += 3_600_000;
  expect(clock.wallMs()).toBe(4_600_010);
});

test("given a corrected clock, when it drifts, then both clocks continue from their present time, faster", () => {
  const clock = new BoardClock();
  systemMs += 3_600_000;
  const startUs = clock.monotonicUs();
  clock.setDrift(100_000);
  pass(1_000);
  expect((clock.monotonicUs() - startUs) / 1_000).toBeCloseTo(1_100, 1);
  expect(clock.wallMs()).toBe(4_601_100);
  clock.setDrift(0);
  pass(1_000);
  expect(clock.wallMs()).toBe(4_602_100);
});

test("given a jump, then only the wall clock moves", () => {
  const clock = new BoardClock();
  const beforeUs = clock.monotonicUs();
  clock.jump(-5_000_000);
  expect(clock.wallMs()).toBe(995_000);
  expect(clock.monotonicUs() - beforeUs).toBeLessThan(10);
});

test.each([
  ["the machine sleeps", { wallMs: 60_400, uptimeMs: 60_000 }, undefined, 60_400],
  ["its clock is set", { wallMs: 60_000, uptimeMs: 0 }, undefined, 0],
  ["both happen", { wallMs: -90_000, uptimeMs: 60_000 }, undefined, 60_000],
  ["Windows sleeps below WSL", { wallMs: 60_000, uptimeMs: 0 }, "Ubuntu", 60_000],
])("given a time that was set or drifts, when %s, then it gains just the sleep", (_, step, wsl, sleptMs) => {
  vi.stubEnv("WSL_DISTRO_NAME", wsl);
  onTestFinished(() => void vi.unstubAllEnvs());
  const uptime = vi.spyOn(os, "uptime").mockReturnValue(0);
  const [given, drifting] = [new BoardClock(), new BoardClock()];
  given.set(5_000_000, 0, 0);
  drifting.setDrift(10);
  systemMs += step.wallMs;
  uptime.mockReturnValue(step.uptimeMs / 1_000);
  expect(given.wallMs()).toBeCloseTo(5_000 + sleptMs, -1);
  expect(drifting.wallMs()).toBeCloseTo(1_000_000 + sleptMs, -1);
});
