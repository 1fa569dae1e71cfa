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
