/** Starts a bench for test runs of a learner's nodes on its boards. */

import { dirname, resolve } from "node:path";
import type { Bench } from "../../../hardware/model.ts";
import { initCommand } from "../../base/advice.ts";
import { BenchFailure, type RealKind } from "../../base/bench.ts";
import type { TextFile } from "../../base/built-in.ts";
import { NoVerdict, type Shell } from "../../base/shell.ts";
import { localSites } from "../../bench/agents/sites.ts";
import { refuseBypasses } from "../../bench/bench-driver.ts";
import { rackAccess } from "../../bench/cluster/access.ts";
import { personAt } from "../../bench/cutters/person.ts";
import { withCleanup } from "../../bench/start-cleanly.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { cablesToCut } from "../../experiment/feasibility/rehearse.ts";
import { runOnBoards } from "../../tester/boards/board-run.ts";
import { bundleNodeAgent } from "../../tester/boards/bundles.ts";
import type { Shipment } from "../../tester/boards/protocol.ts";
import type { ProgramOnBoards } from "../../tester/test-plan.ts";
import { startBench } from "../real-time.ts";
import { faultsOfBench } from "./bench-faults.ts";

/** A bench in real time. */
export type BoardBench = { readonly kind: RealKind; readonly bench: Bench; readonly benchFile: TextFile };

/** The program on the boards of this bench. The boards' own processes keep running: some have brokers, and all report on their cables. */
export function onBoards(program: Shipment, chosen: BoardBench, shell: Shell): Omit<ProgramOnBoards, "folder"> {
  const { kind, benchFile } = chosen;
  return {
    kind: "boards",
    where: `it ran on the boards of a ${kind} bench`,
    sharesNetwork: kind === "local",
    use: (watcher, work) =>
      withCleanup(async (atEnd) => {
        const write = watcher.write ?? ((text: string) => shell.err.write(text));
        const warned = new Set<string>();
        const warn = (sentence: string): void => {
          if (!warned.has(sentence)) write(`${sentence}\n`);
          warned.add(sentence);
        };
        const notify = (sentence: string) => shell.err.isTerminal && write(`${sentence}\n`);
        requireKeys(chosen, dirname(resolve(shell.folder, benchFile.name)));
        const person = personAt(process.stdin, { isTTY: shell.err.isTerminal, write }, watcher.isInterrupted);
        const agent = await bundleNodeAgent();
        const experiment = parseExperiment("duration: 1s", "defaults.yaml");
        const bench = await startBench({ ...chosen, experiment }, person, shell, "run");
        atEnd(async () => (await bench.close()).leftovers.map(warn));
        const sites = bench.openSites?.(agent) ?? localSites(bench, agent);
        atEnd(sites.close);
        return await work(async (settings, tools) => {
          const planned = faultsOfBench(settings, chosen.bench);
          await refuseBypasses(bench, cablesToCut(planned, planned.bench, kind));
          return runOnBoards(settings, { bench, sites, program, notify, warn }, tools);
        });
      }).catch((error: unknown) => {
        throw error instanceof BenchFailure ? new NoVerdict(error.message, { cause: error }) : error;
      }),
  };
}

/** @throws {BenchFailure} for a rack without keys */
function requireKeys({ kind, bench }: BoardBench, folder: string): void {
  if (kind !== "rack" || rackAccess(bench, folder).keys !== null) return;
  throw new BenchFailure(
    `The rack ${bench.name} has no keys, so any client could give orders to your program. "${initCommand()}" creates them. Then adopt the boards again.`,
  );
}
