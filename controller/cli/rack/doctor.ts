/** `adrift doctor`: finds problems of this machine and of a rack, and prints what to do. */

import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { diagnose, readBench, relayBoards } from "../../bench/setup/doctor/diagnose.ts";
import { checkReportFile, writeReportFile } from "../../bench/setup/doctor/report-file.ts";
import { doctorText, tallyOf } from "../../bench/setup/doctor/text.ts";

/** The options of `adrift doctor`. */
export type DoctorOptions = {
  readonly bench?: string;
  readonly tryCut?: true;
  readonly report?: string;
  readonly json?: true;
};

/** Runs all checks and prints the findings. Exits with `failed` if something is wrong, but not for warnings. */
export async function doctor(shell: Shell, options: DoctorOptions): Promise<ExitStatus> {
  const read = readBench(shell.folder, options.bench);
  if (options.report !== undefined) checkReportFile(shell, options.report);
  const relays = read.bench === null ? [] : relayBoards(read.bench);
  if (relays.length > 0) {
    shell.err.write(`Opening ${listed(relays)} heals all cables there, except those that a run uses.\n`);
  }
  const { groups, evidence } = await diagnose(shell.folder, read, options.tryCut === true);
  const tally = tallyOf(groups);
  if (options.json === true) {
    shell.out.write(`${JSON.stringify({ bench: read.bench?.name ?? null, ...tally, groups }, null, 2)}\n`);
  } else {
    shell.out.write(doctorText(groups, { columns: shell.out.columns, paint: painter(shell.out.isColoured) }));
  }
  if (options.report !== undefined) {
    writeReportFile(shell, options.report, { groups, file: read, evidence });
    const notices = options.json === true ? shell.err : shell.out;
    notices.write(`The report is in ${options.report}. Read it before you share it.\n`);
  }
  return tally.wrong === 0 ? exitStatus.done : exitStatus.failed;
}
