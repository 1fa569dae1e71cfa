import { expect, test } from "vitest";
import { MachineWatch, watchTickMs } from "./machine-watch.ts";

/** In cores: what the run gets, what it waits for, and what other processes use. */
type Load = { readonly run: number; readonly wait: number; readonly others: number };

/** A watch on a machine with two cores, which the test lets run or stand still. */
function watchOf({ run, wait, others }: Load = { run: 0, wait: 0, others: 0 }) {
  const state = { nowUs: 0, ownUs: 0, loadedUs: 0 };
  const watch = new MachineWatch({
    cores: 2,
    nowUs: () => state.nowUs,
    ownUs: () => state.ownUs,
    load: () => {
      const us = state.nowUs - state.loadedUs;
      state.loadedUs = state.nowUs;
      return { runUs: run * us, ownRunUs: 0, waitUs: wait * us, allUs: (run + others) * us };
    },
  });
  const tickAfter = (ms: number, ownMs = 0) => {
    state.nowUs += ms * 1_000;
    state.ownUs += ownMs * 1_000;
    watch.tick();
  };
  const runFor = (ms: number) => {
    for (let done = 0; done < ms; done += watchTickMs) tickAfter(watchTickMs);
  };
  const lostUs = () => watch.stalls.reduce((sum, stall) => sum + stall.lostUs, 0);
  const seconds = () => ({ clock: watch.clockUs() / 1e6, lost: lostUs() / 1e6 });
  return { tickAfter, runFor, seconds };
}

test("the clock skips one long stall", () => {
  const { tickAfter, runFor, seconds } = watchOf();
  runFor(1_000);
  tickAfter(7_000);
  runFor(1_000);
  expect(seconds()).toEqual({ clock: 2.01, lost: 6.99 });
});

test("the clock skips many short stalls", () => {
  const { tickAfter, runFor, seconds } = watchOf();
  for (let stall = 0; stall < 90; stall += 1) {
    runFor(20);
    tickAfter(80);
  }
  expect(seconds()).toEqual({ clock: 2.7, lost: 6.3 });
});

test("the time in which the bench itself works is no stall", () => {
  const { tickAfter, seconds } = watchOf();
  tickAfter(3_000, 3_000);
  expect(seconds()).toEqual({ clock: 3, lost: 0 });
});

test("nodes that leave the bench no processor cause no stall", () => {
  const { tickAfter, seconds } = watchOf({ run: 2, wait: 20, others: 0 });
  tickAfter(3_000, 300);
  expect(seconds().lost).toBe(0);
});

test.each([
  ["other processes take three quarters of a node's time", { run: 0.25, wait: 0.75, others: 1.75 }, 2.7, 7.5],
  ["other processes take nearly all of it", { run: 0.01, wait: 0.99, others: 1.99 }, 2.2, 9.9],
  ["other processes are busy, but the nodes sleep", { run: 0.01, wait: 0.02, others: 1.99 }, 10, 0],
  ["five nodes loop on an idle machine", { run: 2, wait: 3, others: 0 }, 10, 0],
  ["many nodes wake at once on an idle machine", { run: 0.3, wait: 3, others: 0.05 }, 10, 0],
])("given ten seconds in which %s, then the clock shows the time that they had", (_what, load, clock, lost) => {
  const { runFor, seconds } = watchOf(load);
  runFor(10_000);
  expect(seconds()).toEqual({ clock: expect.closeTo(clock, 1), lost: expect.closeTo(lost, 1) });
});
