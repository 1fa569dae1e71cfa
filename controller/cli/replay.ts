/** `adrift replay`: repeats a stored run from its seed, and compares both byte for byte. */

import { basename, join } from "node:path";
import { printable } from "../../device/printable.ts";
import { commandText } from "../base/command-text.ts";
import { adrift, asCalled } from "../base/invocation.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../base/shell.ts";
import { seconds } from "../base/words.ts";
import type { SimulatedRecord, SimulatedRun } from "../experiment/run-result.ts";
import type { Difference } from "../runs/comparison.ts";
import { isDrawnDifferently } from "../runs/drawn-run.ts";
import { isOfOtherRelease, needsItsRelease, releaseAdvice } from "../runs/other-release.ts";
import { repeatAndCompare } from "../runs/repeat.ts";
import { runFiles } from "../runs/run-files.ts";
import { readRunFolder, type StoredExperiment } from "../runs/stored-run.ts";
import { replaySchedule } from "./campaign/replay-schedule.ts";
import { comparisonWord, differenceText } from "./replay-text.ts";
import type { ReplayOptions } from "./tester/replay.ts";

/** Repeats a stored run and prints whether it is identical, or else the first difference and a likely reason. */
export async function replay(
  shell: Shell,
  given: string,
  options: ReplayOptions,
  program: readonly string[] = [],
): Promise<ExitStatus> {
  const stored = readRunFolder(given, shell.folder);
  if (stored.kind === "program") {
    const { replayTestRun } = await import("./tester/replay.ts");
    return replayTestRun(shell, stored, options, program);
  }
  if (options.node !== undefined)
    throw new UserError(`--node is for runs of your own nodes, as \`${adrift} test\` makes them.`);
  if (stored.kind === "schedule") return replaySchedule(shell, stored, options);
  const kept = repeatable(stored);
  const { run, differences, isSame, isInterrupted } = await repeatAndCompare(kept, shell);
  if (!isSame && !isInterrupted && isOfOtherRelease(kept.record)) throw needsItsRelease(kept.path, kept.record);

  const { seed, fingerprint } = kept.record;
  if (options.json === true) {
    const fingerprints = { kept: fingerprint, now: run.fingerprint };
    const document = { same: isInterrupted ? null : isSame, seed, fingerprints, differences, run: kept.path };
    shell.out.write(`${JSON.stringify(document, null, 2)}\n`);
  } else if (isInterrupted) {
    shell.out.write(`Stopped after ${seconds(run.durationUs)}, before the end: the runs were not compared.\n`);
  } else shell.out.write(textOf(kept, run, differences, shell));
  return isInterrupted ? exitStatus.unknown : isSame ? exitStatus.done : exitStatus.failed;
}

/** @throws {UserError} for a run in real time, which cannot be repeated. */
function repeatable(kept: StoredExperiment): StoredExperiment<SimulatedRecord> {
  const { record } = kept;
  if (record.kind === "simulated") return { ...kept, record };
  throw new UserError(
    `${kept.path} is a run on a ${record.kind} bench, and runs in real time cannot be repeated exactly. ` +
      `See its report.html. "${adrift} check ${commandText([join(kept.path, runFiles.history)])}" judges its history again, and ` +
      `"${printable(asCalled(record.commandLine))}" runs the experiment again. Without --bench, the simulator runs it, so that it can be repeated.`,
  );
}

function textOf(
  kept: StoredExperiment<SimulatedRecord>,
  run: SimulatedRun,
  differences: readonly Difference[],
  { out }: Shell,
): string {
  const { record, path } = kept;
  const [first] = differences;
  const isSame = first === undefined && run.fingerprint === record.fingerprint;
  const title = `${comparisonWord(isSame, out)}  ${printable(`${record.experiment} on ${record.bench}, seed ${record.seed}`)}\n\n`;
  if (isSame) {
    return `${title}All ${run.history.length} lines of the history, all events and the fingerprint ${run.fingerprint} are identical to those of ${basename(path)}.\n`;
  }
  const lines = [
    `fingerprint  kept ${printable(String(record.fingerprint))}, now ${run.fingerprint}`,
    printable(hint(kept)),
    releaseAdvice(path, record),
  ];
  return `${title}${first === undefined ? "" : differenceText(first)}${lines.join("\n")}\n`;
}

/** A likely reason for the difference. */
function hint(kept: StoredExperiment<SimulatedRecord>): string {
  const { record, path } = kept;
  if (isDrawnDifferently(kept)) {
    return `This version of Adrift draws another scenario from seed ${record.seed}, so it ran the stored ${runFiles.experiment} instead.`;
  }
  return (
    `The same code gives the same run from the same seed. So this code differs from the Adrift ${record.versions.adrift} that stored ` +
    `the run, or a file in ${path} was changed; if not, please report it with that folder.`
  );
}
