/** Shows how far a test is: as a bar in a terminal, and for a model file elsewhere as a line every few seconds. */

import { createProgressBar, createProgressLines, type ProgressBar } from "../../base/progress.ts";
import type { Stream } from "../../base/shell.ts";
import { count, grouped } from "../../base/words.ts";
import { sizeText } from "../../tester/shrink/variant.ts";
import type { TestPlan, TestWatcher } from "../../tester/test-plan.ts";

/** The handlers that draw the progress. */
export type TestProgress = Pick<ProgressBar, "clear"> &
  Required<Pick<TestWatcher, "onRun" | "onProgress" | "onSeries" | "onShrinking">>;

/** @param name Begins each line. */
export function showProgress(stream: Stream, name: string, plan: TestPlan): TestProgress {
  const hasLines = !stream.isTerminal && plan.settings.workload.isUserDefined === true;
  const bar = hasLines ? createProgressLines(stream, name) : createProgressBar(stream, name);
  const place = { run: 1, of: plan.runs };
  let isShrinking = false;
  return {
    clear: bar.clear,
    onRun: (run, of) => Object.assign(place, { run, of }),
    onProgress: (doneUs, finishingUs = 0) => {
      const run = `run ${place.run} of ${place.of}`;
      const time = finishingUs > 0 ? `waiting for recovery and final reads, ${whole(finishingUs)}` : whole(doneUs);
      if (plan.stage !== undefined) bar.show(place.run / place.of, run);
      else bar.show(Math.min(1, doneUs / plan.settings.durationUs), place.of > 1 ? `${run}, ${time}` : time);
    },
    onSeries: ({ runs, of, faults, virtualUs }) =>
      bar.show(runs / of, `${runs} of ${of} runs, ${count(faults, "fault")}, ${whole(virtualUs)} of virtual time`),
    onShrinking: (share, smallest) => {
      const text = `shrinking a failure: ${sizeText(smallest)}`;
      // A log should show at once that the test has failed.
      if (hasLines && !isShrinking) stream.write(`${name}: ${text}\n`);
      else bar.show(share, text);
      isShrinking = true;
    },
  };
}

function whole(us: number): string {
  return `${grouped(us / 1_000_000)} s`;
}
