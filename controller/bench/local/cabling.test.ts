import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { controllerNode, parseBench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type CableEvent, Cabling } from "./cabling.ts";

const bench = parseBench("boards: 3", "bench.yaml");
let events: string[] = [];
let cabling: Cabling;

beforeEach(async () => {
  events = [];
  cabling = new Cabling(bench, (event) => events.push(textOf(event)));
  await cabling.addPath(controllerNode, "broker", 1, 0);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});
afterEach(async () => {
  vi.useRealTimers();
  await cabling.close();
});

function textOf(event: CableEvent): string {
  return `${event.cable} ${event.kind === "cut" ? event.direction : event.because}`;
}

test("given a cut with a time limit, then the cable heals by itself, once", () => {
  cabling.cut("pi-1", "both", 30_000);
  vi.advanceTimersByTime(10_000);
  expect(cabling.cuts).toEqual([{ cable: "pi-1", direction: "both", remainingMs: 20_000 }]);
  vi.advanceTimersByTime(60_000);
  expect(cabling.cuts).toEqual([]);
  expect(events).toEqual(["pi-1 both", "pi-1 leaseExpired"]);
});

test("given a second cut of the same cable, then its time limit replaces the first, and both directions add up", () => {
  cabling.cut("pi-1", "fromFirstEnd", 1_000);
  cabling.cut("pi-1", "fromSecondEnd", 5_000);
  vi.advanceTimersByTime(4_999);
  expect(cabling.cuts).toEqual([{ cable: "pi-1", direction: "both", remainingMs: 1 }]);
  cabling.cut("pi-1", "both", null);
  vi.advanceTimersByTime(10_000);
  expect(cabling.cuts).toEqual([{ cable: "pi-1", direction: "both", remainingMs: null }]);
});

test("given a cable that is healed earlier, then its time limit has no further effect", () => {
  cabling.cut("pi-1", "both", 1_000);
  cabling.heal("pi-1");
  cabling.heal("pi-1");
  cabling.cut("pi-1", "both", null);
  vi.advanceTimersByTime(10_000);
  expect(events).toEqual(["pi-1 both", "pi-1 requested", "pi-1 both"]);
});

test("given an unknown cable, then the error suggests a similar one", () => {
  expect(() => cabling.cut("pi1", "both", null)).toThrow(BenchFailure);
  expect(() => cabling.cut("pi1", "both", null)).toThrow(/Did you mean "pi-1"/);
});
