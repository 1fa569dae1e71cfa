/** Learners' nodes on the boards of a local or netns bench, or of a rack: what is checked before anything starts. */

import { resolve } from "node:path";
import { parseBench } from "../../../hardware/bench.ts";
import { type ExitStatus, type Shell, UserError } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { systemProblems } from "../../benches/system-limits.ts";
import { problemsOf } from "../../experiment/feasibility/problems.ts";
import { cablesToPull } from "../../experiment/feasibility/rehearse.ts";
import type { Fault } from "../../experiment/model.ts";
import { packModule } from "../../programs/boards/bundles.ts";
import { faultsOnBoards, stepsOnBoards } from "../../programs/boards/nemesis.ts";
import { directBench, networkProblem } from "../../programs/boards/network.ts";
import type { Shipment } from "../../programs/boards/protocol.ts";
import { packCommand } from "../../programs/boards/shipment.ts";
import { type BoardBench, onBoards } from "../../runs/board-trials.ts";
import { loadProgram } from "../../runs/load-program.ts";
import { requirePerson } from "../../runs/real-time.ts";
import type { ProgramOnBoards, TrialPlan } from "../../runs/trials.ts";
import { enterNamespace } from "../namespace.ts";
import type { RealNodeBench } from "./find-bench.ts";
import { findCommand, isModule, namesFile } from "./find-program.ts";

/** The faults of later seeds are checked only when they happen. */
const seedsCheckedMax = 20;

/** The program, as `--bin` and the arguments give it, and the folder in which it is looked up. */
export type ProgramWords = {
  readonly words: readonly string[];
  readonly bin?: string | undefined;
  readonly folder: string;
};

/**
 * Moves a plan to the boards of a bench.
 *
 * @returns an exit status if the command has run in a network namespace of its own
 * @throws {UserError} if the boards cannot run it
 */
export async function planOnBoards(
  shell: Shell,
  { kind, file: benchFile }: RealNodeBench,
  given: ProgramWords,
  planOf: (program: ProgramOnBoards) => TrialPlan,
): Promise<TrialPlan | { readonly ended: ExitStatus }> {
  const chosen = { kind, benchFile, bench: parseBench(benchFile.text, benchFile.name) };
  const simulated = planOf(onBoards(await pack(given), chosen, shell));
  const plan = { ...simulated, settings: { ...simulated.settings, bench: chosen.bench } };
  const problem = plan.settings.network && networkProblem(kind, chosen.bench, benchFile.name);
  if (problem) throw new UserError(problem);
  checkFaults(plan, chosen);
  const ended = kind === "netns" ? await enterNamespace(null) : null;
  return ended === null ? plan : { ended };
}

async function pack({ words, bin, folder }: ProgramWords): Promise<Shipment> {
  const [name = "", ...args] = bin === undefined ? words : [bin, ...words];
  if (bin === undefined && isModule(words, folder)) {
    // Reports an error in the file with its line.
    await loadProgram(resolve(folder, name), name, () => undefined);
    return packModule(resolve(folder, name), name);
  }
  // An interpreter must be on the boards, which check that, and need not be on this machine.
  const isChecked = name === "" || bin !== undefined || namesFile(name, folder);
  return packCommand([isChecked ? findCommand(bin, words, folder).file : name, ...args], folder);
}

function checkFaults({ settings, firstSeed, runs }: TrialPlan, { kind, bench: wired }: BoardBench): void {
  const bench = settings.network === undefined ? wired : directBench(wired);
  if (settings.latency.meanMs > 0)
    throw new UserError(`The cables of a ${kind} bench have their own latency: give none.`);
  const kinds = [...settings.faults, ...settings.steps.map(({ occurrence }) => occurrence.fault.kind)];
  const refused = kinds.find((each) => !faultsOnBoards.includes(each));
  if (refused !== undefined) {
    throw new UserError(
      `For your own nodes, the fault "${refused}" needs a simulated bench. Boards support ${listed(faultsOnBoards)}.`,
    );
  }
  const seeds = Array.from({ length: Math.min(runs, seedsCheckedMax) }, (_, run) => firstSeed + run);
  const steps = seeds.flatMap((seed) => stepsOnBoards({ ...settings, seed }));
  const faults = [...new Set(steps.map(({ occurrence }) => occurrence.fault))];
  const needsCutter = ({ kind }: Fault) => kind !== "one-way" || settings.network === undefined;
  const [problem] = faults
    .filter(needsCutter)
    .flatMap((fault) => [...problemsOf(fault, bench, kind).messages, ...systemProblems(fault, kind)]);
  if (problem !== undefined) throw new UserError(problem);
  requirePerson(cablesToPull({ faults: faults.map((fault) => ({ fault })) }, bench, kind));
}
