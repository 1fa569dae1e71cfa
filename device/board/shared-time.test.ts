import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { BoardClock } from "./board-clock.ts";
import { SharedTime } from "./shared-time.ts";

const hourMs = 3_600_000;
let machineMs = 0;
let elapsedMs = 0;
let clock: BoardClock;
let time: SharedTime;

beforeEach(() => {
  [machineMs, elapsedMs] = [100 * hourMs, 0];
  vi.spyOn(Date, "now").mockImplementation(() => machineMs + elapsedMs);
  vi.spyOn(performance, "now").mockImplementation(() => elapsedMs);
  clock = new BoardClock();
  time = new SharedTime(clock, () => ({ boot: 7, monotonicUs: 1_000 * elapsedMs }));
});
afterEach(() => vi.restoreAllMocks());

const hours = () => clock.wallMs() / hourMs;
const at = (hour: number, isControllers = false) => ({ wallUs: 1_000 * hour * hourMs, isControllers });

test("a board takes the time of the first broker, then the controller's through any broker, and then only the controller's own", () => {
  const seen: number[] = [];
  for (const [given, isFirst] of [
    [at(1), false],
    [at(2), true],
    [at(3, true), false],
    [at(4), true],
    [at(5, true), true],
  ] as const) {
    time.fromBroker(given, isFirst, 0);
    seen.push(hours());
  }
  time.fromController({ boot: 7, monotonicUs: 0, wallUs: at(6).wallUs });
  expect([...seen, hours()]).toEqual([100, 2, 3, 3, 3, 6]);
});

test("a late request of the controller sets the right time, and one for an earlier boot none", () => {
  elapsedMs = hourMs;
  time.fromController({ boot: 6, monotonicUs: 0, wallUs: at(1).wallUs });
  expect(hours()).toBe(101);
  time.fromController({ boot: 7, monotonicUs: 0, wallUs: at(200).wallUs });
  expect(hours()).toBe(201);
});

test("a right clock stays in use, also if the broker's time arrives after a pause", () => {
  elapsedMs = hourMs;
  time.fromBroker(at(100), true, 1_000 * hourMs);
  machineMs += hourMs;
  expect(hours()).toBe(102);
});

test("a given time does not move when a time server corrects the machine's clock", () => {
  time.fromBroker(at(200), true, 0);
  machineMs = 200 * hourMs;
  expect(hours()).toBe(200);
});
