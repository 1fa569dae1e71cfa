import { expect, test } from "vitest";
import type { Usage } from "./meter.ts";
import { checkEveryMs, forStart, TimeLimit } from "./time-limit.ts";

/** The usage of one interval, in shares of it. */
function usageOf({ own = 0, children = 0, starved = 0 }): Usage {
  const us = checkEveryMs * 1_000;
  return { ownRunUs: own * us, runUs: (own + children) * us, waitUs: starved * us };
}

/** When a start with this usage ends, and why. */
function endOf(usageAt: (check: number) => Usage | null) {
  const limit = new TimeLimit(forStart);
  for (let check = 1; ; check += 1) {
    const overrun = limit.check(usageAt(check));
    if (overrun !== null) return [overrun.activity, (check * checkEveryMs) / 1_000];
  }
}

test.each([
  ["loops", { own: 1 }, "computing", 10],
  ["loops in four threads", { own: 4 }, "computing", 10],
  ["loops, and gets a tenth of a processor", { own: 0.1, starved: 0.9 }, "computing", 100],
  ["sleeps", {}, "waiting", 15],
  ["lets a compiler work", { children: 2 }, "working", 30],
])("a program that %s has its time", (_what, shares, activity, seconds) => {
  expect(endOf(() => usageOf(shares))).toEqual([activity, seconds]);
});

test("a wait for a processor does not count, also if it is reported late", () => {
  expect(endOf((check) => usageOf(check % 10 === 0 ? { own: 1, starved: 9 } : {}))).toEqual(["computing", 100]);
});

test("a program is not late while this process, for which it may wait, has no processor", () => {
  const limit = new TimeLimit(forStart);
  expect(Array.from({ length: 100 }, () => limit.check(usageOf({}), 60_000_000)).filter(Boolean)).toEqual([]);
});

test("where the usage is unknown, a program has the longest time", () => {
  expect(endOf(() => null)).toEqual(["working", 30]);
});
