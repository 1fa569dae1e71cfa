/** The result of `adrift test` as JSON: `verdict.json`, and most of the output with `--json`. */

import { suspectStops } from "./disk-story.ts";
import { trialEvidence } from "./evidence.ts";
import { trialExplanationOf } from "./explanation.ts";
import { type ReportedTrial, trialCaveats, trialFigures } from "./figures.ts";

/** The verdict with its reasons and figures. */
export function trialDocument(trial: ReportedTrial) {
  const { result, judged, seed, runs, realTime, difference } = trial;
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
    explanation: trialExplanationOf(trial),
    advice: judged.advice,
    story: judged.story,
    diskStops: suspectStops(trial),
    violation: judged.violation,
    steps: judged.steps.map(({ atUs, text }) => ({ atUs, text })),
    stage: result.stage?.stageCase ?? null,
    seed,
    runs,
    shrunkFrom: trial.shrunk?.from ?? null,
    fingerprint: realTime === null ? result.fingerprint : null,
    time: realTime === null ? "virtual" : "real",
    difference,
    repeats: trial.repeats ?? null,
    evidence: trialEvidence(result),
    caveats: trialCaveats(trial),
    figures: trialFigures(trial),
    faults: result.faults,
    interrupted: result.interrupted,
  };
}
