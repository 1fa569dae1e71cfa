/** The result of `adrift test` as JSON: `verdict.json`, and most of the output with `--json`. */

import { suspectStops } from "./disk-story.ts";
import { testEvidence } from "./evidence.ts";
import { testExplanationOf } from "./explanation.ts";
import { type ReportedTestRun, testCaveats, testFigures } from "./figures.ts";

/** The verdict with its reasons and figures. */
export function testDocument(testRun: ReportedTestRun) {
  const { result, judged, seed, runs, realTime, difference } = testRun;
  return {
    verdict: judged.verdict,
    lostWrites: judged.lostWrites ?? null,
    promises: judged.promises.map(({ name, verdict, reason, calls, diagram }) => ({
      name,
      verdict,
      reason,
      calls,
      diagram,
    })),
    failure: result.failure,
    explanation: testExplanationOf(testRun),
    advice: judged.advice,
    story: judged.story,
    diskStops: suspectStops(testRun),
    violation: judged.violation,
    steps: judged.steps.map(({ atUs, text }) => ({ atUs, text })),
    stage: result.stage?.stageCase ?? null,
    seed,
    runs,
    shrunkFrom: testRun.shrunk?.from ?? null,
    fingerprint: realTime === null ? result.fingerprint : null,
    time: realTime === null ? "virtual" : "real",
    difference,
    repeats: testRun.repeats ?? null,
    evidence: testEvidence(result),
    caveats: testCaveats(testRun),
    figures: testFigures(testRun),
    faults: result.faults,
    interrupted: result.interrupted,
  };
}
