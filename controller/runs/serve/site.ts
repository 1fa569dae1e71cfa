/** The page for stored runs, or for a new simulated one. */

import { parseBench } from "../../../hardware/bench.ts";
import { type BenchChoice, findBench } from "../../base/named-files.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import type { OpenedRun } from "../../page/film/opened.ts";
import { readFreeExperiment, readSite, type Site } from "../../page/site.ts";
import { readWalkthroughPage } from "../../page/walkthrough-site.ts";
import { openedRunOf, repeatsAsStored } from "../opened-run.ts";
import { runFiles } from "../run-files.ts";
import { readFrom, readRunFolder, type StoredExperiment } from "../stored-run.ts";
import { openedTestRunOf } from "../tester/opened-test-run.ts";
import { storedWalkthroughOf } from "../tester/stored-walkthrough.ts";

/** The page for these runs; `null` after Ctrl-C. A schedule of the core alone has no bench, so its report is the page. */
export async function siteOf(runs: readonly string[], choice: BenchChoice, shell: Shell): Promise<Site | null> {
  const folders = runs.map((run) => [run, readRunFolder(run, shell.folder)] as const);
  const walkthroughs = folders.map(([, kept]) => (kept.kind === "program" ? storedWalkthroughOf(kept) : null));
  const [first, second] = walkthroughs;
  if (first != null && second !== null) return readWalkthroughPage(first, second);
  const stored: OpenedRun[] = [];
  for (const [run, kept] of folders) {
    if (kept.kind === "schedule") {
      if (runs.length > 1) throw new UserError(`${run} ran the core alone, so it cannot be compared: open it alone.`);
      const content = readFrom(kept.path, runFiles.report);
      return new Map([["index.html", { type: "text/html; charset=utf-8", content }]]);
    }
    const opened = kept.kind === "program" ? openedTestRunOf(kept) : await openStored(kept, run, shell);
    if (opened === null) return null;
    stored.push(opened);
  }
  const [opened = newRunOn(choice, shell), beside = null] = stored;
  return readSite(opened, beside);
}

/**
 * A stored run; `null` after Ctrl-C. If this version of Adrift runs it differently, the page shows its records instead of
 * repeating it.
 */
async function openStored(kept: StoredExperiment, given: string, shell: Shell): Promise<OpenedRun | null> {
  const { record } = kept;
  if (record.kind !== "simulated") return openedRunOf(kept);
  const isSame = await repeatsAsStored({ ...kept, record }, shell);
  if (shell.noteInterruption().isRequested) return null;
  if (!isSame) {
    shell.err.write(
      `${given}: this version of Adrift runs it differently. The page shows its records, without messages.\n`,
    );
  }
  return openedRunOf(kept, isSame);
}

/** A new run on the bench that the user has named; `null` without one. */
function newRunOn({ bench: given }: BenchChoice, { folder }: Shell): OpenedRun | null {
  if (given === null) return null;
  const { name, text } = findBench(given, folder);
  const run = { bench: parseBench(text, name), experiment: readFreeExperiment(), seed: 1, mutant: null, acts: [] };
  return { kind: "simulated", run, fingerprint: null };
}
