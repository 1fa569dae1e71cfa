/** `adrift open`: serves the page on this machine until Ctrl-C, or writes it into a folder. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseBench } from "../../hardware/bench.ts";
import type { RealKind } from "../base/bench.ts";
import { openBrowser } from "../base/browser.ts";
import { untilInterrupted } from "../base/interruption.ts";
import { type BenchChoice, chooseBench, defaultBenchOf, findBench, unwritable } from "../base/named-files.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../base/shell.ts";
import { personAt, personAtAny } from "../bench/cutters/person.ts";
import { portsFrom } from "../bench/local/ports.ts";
import { enterNamespace, placeOfPage } from "../bench/netns/namespace.ts";
import { offerBench } from "../bench/panel/offer.ts";
import type { OpenedRun } from "../page/film/opened.ts";
import { serveBenchPage } from "../page/live/live-page.ts";
import { PagePerson } from "../page/live/page-person.ts";
import { servePage } from "../page/server.ts";
import { readFreeExperiment, readSite, type Site } from "../page/site.ts";
import { withTypeService } from "../page/type-service-file.ts";
import { isDrawnDifferently } from "../runs/drawn-run.ts";
import { openedRunOf } from "../runs/opened-run.ts";
import { openedTrialOf } from "../runs/opened-trial.ts";
import { startBench } from "../runs/real-time.ts";
import { runFiles } from "../runs/run-folder.ts";
import { readFrom, readRunFolder, type StoredExperiment } from "../runs/stored-run.ts";
import { repeat } from "./replay.ts";

/** The options of `adrift open`. */
export type OpenOptions = {
  readonly port: number;
  readonly browser: boolean;
  readonly export?: string;
  readonly bench?: string;
};

/** Opens the page, with a stored run if one is given, or with two side by side. */
export async function open(shell: Shell, runs: readonly string[], options: OpenOptions): Promise<ExitStatus> {
  const choice = chooseBench(options.bench, shell.folder);
  if (runs.length > 2) throw new UserError("The page compares two runs: give at most two.");
  if (runs.length > 0 && options.bench !== undefined) {
    throw new UserError("A stored run has its own bench: give either a run or --bench.");
  }
  if (choice.kind !== "simulated") return await openLive(shell, choice.kind, choice.bench, options);
  const site = await siteOf(runs, choice, shell);
  if (site === null) return exitStatus.unknown;
  if (options.export === undefined) await serveUntilInterrupted(shell, site, options);
  else exportTo(options.export, await withTypeService(site), shell);
  return exitStatus.done;
}

/** The page for these runs; `null` after Ctrl-C. A schedule of the core alone has no bench, so its report is the page. */
async function siteOf(runs: readonly string[], choice: BenchChoice, shell: Shell): Promise<Site | null> {
  const stored: OpenedRun[] = [];
  for (const run of runs) {
    const kept = readRunFolder(run, shell.folder);
    if (kept.kind === "schedule") {
      if (runs.length > 1) throw new UserError(`${run} ran the core alone, so it cannot be compared: open it alone.`);
      const content = readFrom(kept.path, runFiles.report);
      return new Map([["index.html", { type: "text/html; charset=utf-8", content }]]);
    }
    const opened = kept.kind === "program" ? openedTrialOf(kept) : await openStored(kept, run, shell);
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
  const simulated = { ...kept, record };
  const repeated = isDrawnDifferently(simulated) ? null : await repeat(simulated, shell, () => undefined);
  if (shell.noteInterruption().isRequested) return null;
  const isSame = repeated?.fingerprint === record.fingerprint;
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

/** Starts a real bench, or connects to a rack, and shows it until Ctrl-C. */
async function openLive(
  shell: Shell,
  kind: RealKind,
  given: string | null,
  { port, browser, export: exported }: OpenOptions,
): Promise<ExitStatus> {
  if (exported !== undefined) throw new UserError("A bench that runs now cannot be exported: leave out --export.");
  const benchFile = findBench(given ?? defaultBenchOf(kind), shell.folder);
  const settings = { kind, benchFile, bench: parseBench(benchFile.text, benchFile.name) };
  if (kind === "netns") {
    const ended = await enterNamespace(port);
    if (ended !== null) return ended;
  }
  const interruption = shell.noteInterruption();
  const atTerminal = personAt(
    process.stdin,
    { isTTY: shell.err.isTerminal, write: shell.err.write },
    () => interruption.isRequested,
  );
  const atPage = new PagePerson(patienceMs);
  const person = personAtAny([atTerminal, atPage]);
  const offer = await offerBench(shell.folder, kind);
  const bench = await startBench({ ...settings, experiment: readFreeExperiment() }, person, shell).catch(
    async (error: unknown) => {
      await offer.close();
      throw error;
    },
  );
  try {
    const place = await placeOfPage(kind, port);
    const page = await serveBenchPage(bench, { place, folder: shell.folder, hasClients: true, person: atPage });
    try {
      offer.serve(page.panel);
      // A browser in the namespace would not reach the page.
      announce(shell, page.port, browser && kind !== "netns");
      await untilInterrupted(interruption);
    } finally {
      await page.close();
    }
  } finally {
    for (const leftover of (await bench.close().finally(offer.close)).leftovers) shell.err.write(`${leftover}\n`);
  }
  return exitStatus.done;
}

/** After this time, a request to pull a cable is withdrawn: the lesson has gone on without it. */
const patienceMs = 5 * 60_000;

/** Prints the address of the page, and opens it in a browser if that is wanted. */
export function announce({ out }: Shell, port: number, browser: boolean): void {
  const address = `http://127.0.0.1:${port}/`;
  out.write(`The page is at ${address} until Ctrl-C.\n`);
  if (browser && out.isTerminal) openBrowser(address);
}

/** Serves the page, and prints its address. */
export async function serveUntilInterrupted(
  shell: Shell,
  site: Site,
  { port, browser }: Pick<OpenOptions, "port" | "browser">,
): Promise<void> {
  const interruption = shell.noteInterruption();
  const server = await servePage(site, await portsFrom(port)(), null, shell.folder);
  try {
    announce(shell, server.port, browser);
    await untilInterrupted(interruption);
  } finally {
    await server.close();
  }
}

function exportTo(given: string, site: Site, { folder, out }: Shell): void {
  const path = resolve(folder, given);
  try {
    for (const [name, { content }] of site) {
      const file = join(path, name);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, content);
    }
  } catch (error) {
    throw unwritable(given, error);
  }
  out.write(`The page is in ${given}: any web server can serve that folder.\n`);
}
