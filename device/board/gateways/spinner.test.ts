import { beforeEach, describe, expect, test } from "vitest";
import { Spinner } from "./spinner.ts";

const never = Number.POSITIVE_INFINITY;

let nowUs: number;
let spinner: Spinner;
beforeEach(() => {
  nowUs = 0;
  spinner = new Spinner(() => nowUs / 1_000);
});

describe("given a thread that waits for another", () => {
  test("when answers come soon, then it sleeps only for a single late one", () => {
    expect([wait(100, 10), wait(1, never), wait(100, 10)].map(({ sleeps }) => sleeps)).toEqual([0, 1, 0]);
  });

  test("when no answer comes, then it polls for 50 µs, and rarely again", () => {
    wait(1, never);
    expect(nowUs).toBeLessThanOrEqual(52);
    expect(wait(10_000, never).spins).toBeLessThanOrEqual(20);
  });

  test("when answers come only while it is preempted, then it rarely polls", () => {
    expect(wait(10_000, 2, 3_000).spins).toBeLessThanOrEqual(20);
  });

  test("when answers come soon again after any number of failures, then it stops sleeping", () => {
    wait(100_000, never);
    expect(wait(10_000, 10).sleeps).toBeLessThanOrEqual(1_024);
  });
});

/** Waits for `count` answers, each of which arrives with the poll of the number `readyAt`. */
function wait(count: number, readyAt: number, pollUs = 1): { spins: number; sleeps: number } {
  const sums = { spins: 0, sleeps: 0 };
  for (let round = 0; round < count; round += 1) {
    let polls = 0;
    const isReady = spinner.until(() => {
      nowUs += pollUs;
      polls += 1;
      return polls >= readyAt;
    });
    sums.spins += Number(polls > 1);
    sums.sleeps += Number(!isReady);
  }
  return sums;
}
