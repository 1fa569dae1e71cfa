/** `adrift demo`: a simulated bench, the leader's cable cut, a timeline, a verdict. */

import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { ReadStream } from "node:tty";
import type { Replication } from "../../hardware/model.ts";
import { adrift } from "../base/invocation.ts";
import { findBench } from "../base/named-files.ts";
import { painter } from "../base/paint.ts";
import { showWhile } from "../base/progress.ts";
import type { ExitStatus, Shell } from "../base/shell.ts";
import type { ConcludedRun } from "../experiment/analysis/conclude.ts";
import { runText } from "../experiment/report/run-text.ts";
import { wrapped } from "../experiment/report/text.ts";
import type { SimulatedRun } from "../experiment/run-result.ts";
import { readSiteLazily } from "../page/site.ts";
import { prepare } from "../runs/prepare.ts";
import { addPageToReport } from "../runs/report-page.ts";
import { simulateAndStore } from "../runs/simulated.ts";
import { pagePort } from "./options.ts";
import { statusOf } from "./status.ts";

const file = new URL("./demo.yaml", import.meta.url);

/** The options of `adrift demo`. */
export type DemoOptions = { readonly seed: number; readonly open?: true; readonly replication?: Replication };

/** Runs the demonstration and prints what happened. */
export async function demo(shell: Shell, options: DemoOptions): Promise<ExitStatus> {
  const { out } = shell;
  const paint = painter(out.isColoured);
  const experimentFile = { name: "demo.yaml", text: readFileSync(file, "utf8") };
  const prepared = prepare(experimentFile, "simulated", () => findBench("five-boards", shell.folder), options);
  const simulation = { ...prepared, settings: { seed: options.seed } };
  const { concluded, folder } = await simulateAndStore(simulation, shell);
  const kept = folder === null ? null : relative(shell.folder, folder);
  const columns = Math.min(out.columns, columnsMax);
  const lines = [
    ...wrapped(options.replication === "pull" ? pullOpening : opening, columns - 1),
    "",
    runText(concluded, { columns, paint, linesMax: 40 }),
    ...closing(options.seed, kept),
  ];
  out.write(`${lines.join("\n")}\n`);
  if (folder !== null) await showWhile(shell.err, "building the page", () => addPageToReport(folder, shell));
  const isInteractive = shell.input instanceof ReadStream && out.isTerminal;
  if (options.open === true && !concluded.run.interrupted) {
    if (isInteractive) await openPage(concluded, shell);
    else out.write(`\nFor guided stories and a bench to play with in your browser, run: ${adrift} open\n`);
  }
  return statusOf(concluded.judgement.verdict);
}

/** Opens the page's first screen, which links to the run, until Ctrl-C. */
async function openPage({ experiment, bench, run }: ConcludedRun<SimulatedRun>, shell: Shell): Promise<void> {
  const { serveUntilInterrupted } = await import("./serve.ts");
  const description = { experiment, bench, seed: Number(run.seed), mutant: null, acts: [] };
  const opened = { kind: "simulated", run: description, fingerprint: run.fingerprint, isOnlyOffered: true } as const;
  shell.out.write("\n");
  await serveUntilInterrupted(shell, await readSiteLazily(opened), { port: pagePort, browser: true });
}

/** Wider lines are hard to read. */
const columnsMax = 120;

const opening =
  "Five boards on one switch run Raft. The one that leads takes every write, and keeps it safe with a majority of the " +
  "others before it answers. Now the leader's cable is cut.";

const pullOpening =
  "Five boards on one switch run Raft with pull replication. The one that leads takes every write, and answers when a " +
  "majority has fetched it. Now the leader's cable is cut.";

function closing(seed: number, kept: string | null): readonly string[] {
  return [
    ...(kept === null ? [] : [`Stored in ${kept}; open its report.html in a browser.`, ""]),
    "Try next:",
    `  ${adrift} ${`demo --seed ${seed + 1}`.padEnd(20)}another run; the same seed, the same run`,
    `  ${adrift} run trunk-split     cut the bench in two, clients on both sides`,
    `  ${adrift} run --list          more experiments, each a few lines of YAML`,
    `  ${adrift} replay latest       the last run again, compared byte for byte`,
    `  ${adrift} fuzz --mutant all   break a rule of Raft, and see it caught`,
  ];
}
