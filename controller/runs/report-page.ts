/** Adds the page to the report of a stored run, so that the report shows every message and can go back in time. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../device/errors.ts";
import type { Shell } from "../base/shell.ts";
import { replaceFile } from "../base/whole-file.ts";
import { readSingleFile } from "../page/single-file.ts";
import { frameInReport } from "../report/page-frame.ts";
import { readTrial } from "./keep-trial.ts";
import { openedRunOf } from "./opened-run.ts";
import { openedTrialOf } from "./opened-trial.ts";
import { readRunFolder, runFiles } from "./run-folder.ts";

/** Without the page, the report is still complete, so a failure is only reported. @param folder The path of the run's folder */
export async function addPageToReport(folder: string, { err }: Pick<Shell, "err">): Promise<void> {
  const file = join(folder, runFiles.report);
  try {
    const trial = readTrial(folder);
    const run = trial === null ? openedRunOf(readRunFolder(folder, folder)) : openedTrialOf(trial);
    const page = await readSingleFile(run);
    replaceFile(file, frameInReport(readFileSync(file, "utf8"), page));
  } catch (error) {
    err.write(`${file} cannot show the run interactively: ${messageOf(error)}\n`);
  }
}
