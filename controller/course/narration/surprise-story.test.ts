import { expect, test } from "vitest";
import { asNode, fifo, reliable } from "../../../device/algorithms/broadcast/index.ts";
import type { Program } from "../../../device/node/index.ts";
import { findSmallestFailure, momentsOf } from "../../../sim/nodes/surprises.ts";
import type { BroadcastPromise } from "../../check/workloads/orders.ts";
import { broadcastCase } from "../labs/14-tell-everybody/broadcast-cases.fixture.ts";
import { broadcastJudge } from "../labs/14-tell-everybody/broadcast-cases.ts";
import { broadcastNarrator } from "../labs/14-tell-everybody/broadcast-narrator.ts";
import { searchText, stepOf, surpriseRows } from "./surprise-story.ts";

function storyOf(promise: BroadcastPromise, program: Program): string[] {
  const small = broadcastCase(promise);
  const search = findSmallestFailure(program, small, broadcastJudge(promise));
  if (search.failure === null) return [searchText(search, 3)];
  const { run } = search.failure;
  const moments = momentsOf(program, small, run.surprises);
  const rows = surpriseRows(run, moments, broadcastNarrator);
  const sentences = moments.flatMap((moment) => stepOf(moment, run, broadcastNarrator)?.text ?? []);
  return [searchText(search, 3), ...rows, ...sentences];
}

test("the story of a node that delivers too early", () => {
  expect(storyOf("uniform", asNode(reliable))).toEqual([
    "1 surprise, found in the 4th run",
    "n1  ──● A ──✝",
    'n2  ────────────  never delivers "A"',
    'n3  ────────────  never delivers "A"',
    'n1 delivers "A", and a client reads it.',
    "n1 dies. Its last messages, to n2 and n3, are lost.",
  ]);
});

test("the story of an answer that comes before its question", () => {
  expect(storyOf("causal", asNode(fifo))).toEqual([
    "2 surprises, found in the 58th run",
    "n1  ──● Lunch? ──────────────────────● Yes! ──────────────────────",
    "n2  ─────────────● Lunch? ──● Yes! ───────────────────────────────",
    "n3  ──────────────────────────────────────────● Yes! ──● Lunch? ──",
    'n1 delivers "Lunch?".',
    '"Lunch?" is late on its way from n1 to n3.',
    'n2 delivers "Lunch?".',
    '"Lunch?" is late on its way from n2 to n3.',
    'n2 delivers "Yes!".',
    'n1 delivers "Yes!".',
    'n3 delivers "Yes!".',
    'n3 delivers "Lunch?".',
  ]);
});

test("a promise that holds needs one line", () => {
  expect(storyOf("reliable", asNode(reliable))).toEqual(["holds in all 183 runs with up to 3 surprises"]);
});
