/** Finds out how a run with a broken rule fails, without recording a film. */

import { Session } from "../../experiment/session.ts";
import { lawsOf } from "./interactive-run.ts";
import type { FailureKind, RunDescription } from "./protocol.ts";
import { wholeParts } from "./whole-parts.ts";

/**
 * How the run fails when the page shows it; `null` if it does not.
 *
 * @param wanted Only for a wrong answer does the run continue after a broken invariant.
 */
export function failureKindOf(run: RunDescription, wanted: FailureKind): FailureKind | null {
  const session = new Session(
    run.experiment,
    run.bench,
    { seed: run.seed, ...run.conditions, ...lawsOf(run, wholeParts) },
    wholeParts,
  );
  while (session.isRunning && (wanted === "wrong answer" || session.world.violation === null)) session.advance();
  const { violation, liveness } = run.conditions?.adversarial ? session.finish() : session.interrupt();
  if (session.hasWrongAnswer()) return "wrong answer";
  if (violation !== null) return "broken invariant";
  return liveness === null ? null : "no recovery";
}
