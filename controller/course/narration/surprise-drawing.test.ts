import { expect, test } from "vitest";
import { asNode, bestEffort, fifo } from "../../../device/algorithms/broadcast/index.ts";
import type { Program } from "../../../device/node/index.ts";
import { findSmallestFailure, momentsOf } from "../../../sim/nodes/surprises.ts";
import type { BroadcastPromise } from "../../check/workloads/orders.ts";
import { broadcastCase } from "../labs/14-tell-everybody/broadcast-cases.fixture.ts";
import { broadcastJudge } from "../labs/14-tell-everybody/broadcast-cases.ts";
import { broadcastNarrator } from "../labs/14-tell-everybody/broadcast-narrator.ts";
import { surpriseDrawing } from "./surprise-drawing.ts";

function drawingOf(promise: BroadcastPromise, program: Program) {
  const small = broadcastCase(promise);
  const run = findSmallestFailure(program, small, broadcastJudge(promise)).failure?.run ?? expect.unreachable();
  const moments = momentsOf(program, small, run.surprises);
  return surpriseDrawing(run, moments, broadcastNarrator) ?? expect.unreachable();
}

test("given a node that dies, then its row ends, and its lost messages end before the next row", () => {
  const { rows, messages, marks, width } = drawingOf("reliable", asNode(bestEffort));
  expect(rows.map(({ name, isDead, endX }) => [name, isDead, endX < width])).toEqual([
    ["n1", true, true],
    ["n2", false, false],
    ["n3", false, false],
  ]);
  expect(rows[2]?.remark).toBe('never delivers "A"');
  const [first, second] = rows.map(({ y }) => y);
  const lost = messages.filter(({ isLost }) => isLost);
  expect(lost).toHaveLength(1);
  expect(lost[0]?.to.y).toBeGreaterThan(first ?? 0);
  expect(lost[0]?.to.y).toBeLessThan(second ?? 0);
  expect(marks.map(({ number, label }) => [number, label])).toEqual([
    [1, "A"],
    [2, "dies"],
    [3, "A"],
  ]);
});

test("given late messages, then their sentences are on them, between two rows", () => {
  const { rows, marks } = drawingOf("causal", asNode(fifo));
  const isOnRow = marks.map((mark) => rows.some(({ y }) => y === mark.y));
  expect(isOnRow).toEqual([true, false, true, false, true, true, true, true]);
});
