/** Adds the page to the report of a stored run, so that the report shows every message and can go back in time. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../device/errors.ts";
import type { Shell } from "../base/shell.ts";
import { replaceFile } from "../base/whole-file.ts";
import { frameInReport } from "../experiment/report/page-frame.ts";
import { readSingleFile } from "../page/single-file.ts";
import { openedRunOf } from "./opened-run.ts";
import { runFiles } from "./run-folder.ts";
import { readRunFolder } from "./stored-run.ts";
import { openedTestRunOf } from "./tester/opened-test-run.ts";

/** Without the page, the report is still complete, so a failure is only reported. @param folder The path of the run's folder */
export async function addPageToReport(folder: string, { err }: Pick<Shell, "err">): Promise<void> {
  const file = join(folder, runFiles.report);
  try {
    const stored = readRunFolder(folder, folder);
    if (stored.kind === "schedule") return;
    const page = await readSingleFile(stored.kind === "program" ? openedTestRunOf(stored) : openedRunOf(stored));
    replaceFile(file, frameInReport(readFileSync(file, "utf8"), page));
  } catch (error) {
    err.write(`${file} cannot show the run interactively: ${messageOf(error)}\n`);
  }
}
