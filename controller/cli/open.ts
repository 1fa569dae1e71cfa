/** `adrift open`: serves the page on this machine until Ctrl-C, or writes it into a folder. */

import { join } from "node:path";
import { parseBench } from "../../hardware/bench.ts";
import type { RealKind } from "../base/bench.ts";
import { chooseBench, defaultBenchOf, findBench } from "../base/named-files.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../base/shell.ts";
import { enterNamespace } from "../bench/netns/namespace.ts";
import { clientOfCopy } from "../bench/running/client-copy.ts";
import { hasRack, readRack } from "../bench/running/find-rack.ts";
import { withTypeService } from "../page/type-service-file.ts";
import { exportSite } from "../runs/serve/export-site.ts";
import { serveLiveBench } from "../runs/serve/live-bench.ts";
import { siteOf } from "../runs/serve/site.ts";
import { serveWatchedRack } from "../runs/serve/watched-rack.ts";
import { announce, serveUntilInterrupted } from "./serve.ts";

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
  const isDefault = runs.length === 0 && (options.bench ?? options.export) === undefined;
  if (isDefault && (await hasRack(shell.folder)))
    shell.err.write("This page has the course and the simulator. For the rack of this folder, add --bench rack.\n");
  if (options.export === undefined) await serveUntilInterrupted(shell, site, options);
  else {
    await exportSite(await withTypeService(site), shell, options.export);
    shell.out.write(`The page is in ${options.export}: any web server can serve that folder.\n`);
  }
  return exitStatus.done;
}

/** Starts a real bench, or connects to a rack, and shows it until Ctrl-C. */
async function openLive(
  shell: Shell,
  kind: RealKind,
  given: string | null,
  { port, browser, export: exported }: OpenOptions,
): Promise<ExitStatus> {
  if (exported !== undefined) throw new UserError("A bench that runs now cannot be exported: leave out --export.");
  // A browser in the namespace would not reach the page.
  const onServed = (served: number): void => announce(shell, served, browser && kind !== "netns");
  if (kind === "rack" && given !== null) {
    const rack = await readRack(given, shell.folder);
    const client = clientOfCopy(join(rack.folder, "keys"), rack.bench);
    await (client === null
      ? serveLiveBench(shell, { kind, ...rack }, port, onServed)
      : serveWatchedRack(shell, rack, client, port, onServed));
    return exitStatus.done;
  }
  const benchFile = findBench(given ?? defaultBenchOf(kind), shell.folder);
  const settings = { kind, benchFile, bench: parseBench(benchFile.text, benchFile.name) };
  if (kind === "netns") {
    const ended = await enterNamespace(port);
    if (ended !== null) return ended;
  }
  await serveLiveBench(shell, settings, port, onServed);
  return exitStatus.done;
}
