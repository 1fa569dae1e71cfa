import { expect, test } from "vitest";
import { RunningTimer } from "./running-timer.ts";

test("a deadline is published once after two intervals without a heartbeat, and is gone with the next one", () => {
  const timer = new RunningTimer();
  const deadlines = [undefined, undefined, undefined, 1_000, 1_000, 400_000, 400_000, 400_000, 400_000];
  expect(deadlines.flatMap((each, at) => (timer.look(each) ? [at] : []))).toEqual([7]);
  expect([timer.status(400_000, 150_000), timer.status(500_000, 150_000)]).toEqual([{ timeoutInMs: 250 }, {}]);
});
