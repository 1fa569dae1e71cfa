import { expect, test } from "vitest";
import { Progress } from "./progress.ts";

test("a long copy counts as stuck only while the records left to copy do not fall", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const progress = new Progress(
    (line) => lines.push(line),
    () => nowMs,
  );
  const moves = [{ topic: "orders", partition: 0, to: ["d"], blockedBy: null }];
  const stalls = [0, 900, 500, 500, 700, 100].map((recordsToMove) => {
    nowMs += 5_000;
    progress.moving(moves, new Map([["a", { recordsToMove }]]));
    return progress.stalledMs;
  });
  expect(stalls).toEqual([0, 0, 0, 5_000, 10_000, 0]);
  expect(lines).toEqual([
    "1 partition left to move",
    ...[900, 500, 700, 100].map((records) => `1 partition left to move, ${records} records to copy to d`),
  ]);
});

test("a board that catches up counts as stuck only while its lag does not reach a new low", () => {
  let nowMs = 0;
  const progress = new Progress(
    () => undefined,
    () => nowMs,
  );
  const stalls = [10, 40, 40, 20, 90].map((appliedIndex) => {
    nowMs += 5_000;
    progress.lags("d", new Map([["d", { appliedIndex }]]), 100);
    return progress.stalledMs;
  });
  expect(stalls).toEqual([0, 0, 5_000, 10_000, 0]);
});

test("an obstacle is shown once, and only when it has outlasted an election", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const progress = new Progress(
    (line) => lines.push(line),
    () => nowMs,
  );
  for (const obstacle of ["No board leads.", "d does not answer.", "d does not answer."]) {
    progress.waiting(obstacle);
    nowMs += 5_000;
  }
  expect(lines).toEqual(["waiting: d does not answer."]);
});
