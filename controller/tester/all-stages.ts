/** Takes a Raft of MIT's course through the stages in their order, up to the first that does not hold. */

import { type StageName, stageNames } from "./plan/stage-names.ts";
import type { ProgramCommand } from "./programs/command.ts";
import type { ReportedRun, StageOutcome } from "./report/figures.ts";

/** Follows the stages. */
export type StagesWatcher = {
  onStage?(outcome: StageOutcome): void;
  readonly onPassed?: ((reported: ReportedRun) => void) | null;
};

/** Returns the last run of the last stage that has run. */
export async function runAllStages(
  { courseRaft }: ProgramCommand,
  run: (stage: StageName) => Promise<ReportedRun>,
  watcher: StagesWatcher,
): Promise<ReportedRun> {
  const skipped: Partial<Record<StageName, string | null | undefined>> = {
    retry: "it tests the service on top of the Raft, which is Adrift's",
    snapshot: courseRaft?.whyNoSnapshots,
  };
  const stages: StageOutcome[] = [];
  const note = (outcome: StageOutcome) => {
    stages.push(outcome);
    watcher.onStage?.(outcome);
  };
  const runNoted = async (stage: StageName) => {
    const reported = await run(stage);
    note({ stage, verdict: reported.judged.verdict, runs: reported.runs });
    return reported;
  };
  const [first, ...later] = stageNames;
  let last = await runNoted(first);
  for (const stage of later) {
    if (last.judged.verdict !== "valid") break;
    const reason = skipped[stage];
    if (reason == null) {
      watcher.onPassed?.({ ...last, stages });
      last = await runNoted(stage);
    } else note({ stage, verdict: "skipped", reason });
  }
  return { ...last, stages };
}
