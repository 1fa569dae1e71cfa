import { expect, test } from "vitest";
import { painter } from "../base/paint.ts";
import { runAllStages } from "./all-stages.ts";
import type { StageName } from "./plan/stage-names.ts";
import type { ReportedRun } from "./report/figures.ts";
import { stageLine } from "./report/text.ts";

async function stagesOf(whyNoSnapshots: string | null, failing?: StageName) {
  const command = { file: "", args: [], folder: "", environment: {}, courseRaft: { whyNoSnapshots } };
  const ran: StageName[] = [];
  const run = (stage: StageName) => {
    const verdict = stage === failing ? "invalid" : "valid";
    return Promise.resolve({ judged: { verdict }, runs: ran.push(stage) } as ReportedRun);
  };
  const { stages = [], runs } = await runAllStages(command, run, {});
  return { lines: stages.map((outcome) => stageLine(outcome, painter(false))), last: ran[runs - 1] };
}

test("given a Raft without snapshots, then each stage has a line, and the result is that of the last that ran", async () => {
  const { lines, last } = await stagesOf("the method Snapshot is still empty");
  expect(lines.slice(5)).toEqual([
    "✓ hostile    held in 6 runs\n",
    "- retry      skipped, because it tests the service on top of the Raft, which is Adrift's\n",
    "✓ catch-up   held in 7 runs\n",
    "- snapshot   skipped, because the method Snapshot is still empty\n",
  ]);
  expect(last).toBe("catch-up");
});

test("given a stage that fails, then no later one runs", async () => {
  const lines = ["✓ elect      held in 1 run\n", "✗ replicate  failed in run 2\n"];
  expect(await stagesOf(null, "replicate")).toEqual({ lines, last: "replicate" });
});
