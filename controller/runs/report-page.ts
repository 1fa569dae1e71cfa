/** Adds the page to the report of a stored run, so that the report shows every message and can go back in time. */

import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../device/errors.ts";
import { HeapFull, hasHeapFor } from "../base/limits/heap.ts";
import type { Shell } from "../base/shell.ts";
import { replaceFile } from "../base/whole-file.ts";
import { frameInReport } from "../experiment/report/page-frame.ts";
import { readSingleFile, readWalkthroughFile } from "../page/single-file.ts";
import { stepsHtml } from "../tester/report/walkthrough/steps-html.ts";
import { runFiles } from "./run-files.ts";
import { readRunFolder, type StoredExperiment, type StoredTestRun } from "./stored-run.ts";
import { storedWalkthroughOf } from "./tester/stored-walkthrough.ts";

/** The records are in memory as a file's text, as objects, and in the page's text. */
const copies = 4;

/** Without the page, the report is still complete, so a failure is only reported. @param folder The path of the run's folder */
export async function addPageToReport(folder: string, { err }: Pick<Shell, "err">): Promise<void> {
  const file = join(folder, runFiles.report);
  try {
    const sizeOf = (name: string) => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0;
    if (!hasHeapFor(copies * (sizeOf(runFiles.events) + sizeOf(runFiles.history)))) throw new HeapFull("The page");
    const stored = readRunFolder(folder, folder);
    if (stored.kind === "schedule") return;
    const walkthrough = stored.kind === "program" ? storedWalkthroughOf(stored) : null;
    const page = await (walkthrough === null ? timelineOf(stored) : readWalkthroughFile(walkthrough));
    const still = walkthrough === null ? "" : stepsHtml(walkthrough).text;
    replaceFile(file, frameInReport(readFileSync(file, "utf8"), page, still));
  } catch (error) {
    err.write(`${file} cannot show the run interactively: ${messageOf(error)}\n`);
  }
}

/** Imports lazily, since a walkthrough needs none of the simulator's many modules. */
async function timelineOf(stored: StoredExperiment | StoredTestRun): Promise<string> {
  if (stored.kind === "experiment") {
    const { openedRunOf } = await import("./opened-run.ts");
    return readSingleFile(openedRunOf(stored));
  }
  const { openedTestRunOf } = await import("./tester/opened-test-run.ts");
  return readSingleFile(openedTestRunOf(stored));
}
