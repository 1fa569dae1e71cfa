/** Learners' nodes on the boards of a local or netns bench, or of a rack: what is checked before anything starts. */

import { realpathSync } from "node:fs";
import { resolve } from "node:path";
import { parseBench } from "../../../hardware/bench.ts";
import type { Bench } from "../../../hardware/model.ts";
import { withPython3 } from "../../base/child/python-names.ts";
import { type ExitStatus, type Shell, UserError } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { enterNamespace } from "../../bench/netns/namespace.ts";
import { systemProblems } from "../../bench/system-limits.ts";
import { faultKinds, meansOnBoards, whyImpossible } from "../../experiment/fault-kinds.ts";
import { problemsOf } from "../../experiment/feasibility/problems.ts";
import { cablesToPull } from "../../experiment/feasibility/rehearse.ts";
import { type CommandPlace, checkEnvironmentsForRack, withEnvironments } from "../../tester/boards/environments.ts";
import { networkProblem } from "../../tester/boards/network.ts";
import { packProject } from "../../tester/boards/project-shipment.ts";
import type { Shipment } from "../../tester/boards/protocol.ts";
import { packServer } from "../../tester/boards/server-shipment.ts";
import { packCommand } from "../../tester/boards/shipment.ts";
import type { RealNodeBench } from "../../tester/plan/find-bench.ts";
import { checkedWords, goSourceIn, isModule } from "../../tester/programs/find-program.ts";
import { buildGo } from "../../tester/programs/go-build.ts";
import { projectOf, tryInProcess } from "../../tester/programs/modules/function-file.ts";
import type { ProgramOnBoards, TestPlan } from "../../tester/test-plan.ts";
import { requirePerson } from "../real-time.ts";
import { faultsOfBench } from "./bench-faults.ts";
import { type BoardBench, onBoards } from "./board-runs.ts";

/** The program, as `--bin` and the arguments give it, and the folder in which it is looked up. */
export type ProgramWords = {
  readonly words: readonly string[];
  readonly bin?: string | undefined;
  readonly folder: string;
  /** Whether it is an HTTP server. That is always a command, even if its file has a default export. */
  readonly isHttp: boolean;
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
  planOf: (program: ProgramOnBoards) => TestPlan,
): Promise<TestPlan | { readonly ended: ExitStatus }> {
  const chosen = { kind, benchFile, bench: parseBench(benchFile.text, benchFile.name) };
  const simulated = planOf({ ...onBoards(await pack(given, kind, shell), chosen, shell), folder: given.folder });
  const plan = { ...simulated, settings: { ...simulated.settings, bench: chosen.bench } };
  if ((plan.settings.backing?.outside.length ?? 0) > 0)
    throw new UserError(`--outside does not work on a ${kind} bench, whose nodes are confined. Leave out --bench.`);
  const problem = plan.settings.network && networkProblem(kind, chosen.bench, benchFile.name);
  if (problem) throw new UserError(problem);
  checkFaults(plan, chosen);
  const ended = kind === "netns" ? await enterNamespace(null) : null;
  return ended === null ? plan : { ended };
}

async function pack(given: ProgramWords, kind: BoardBench["kind"], shell: Shell): Promise<Shipment> {
  const { folder, isHttp } = given;
  const { words, bin } = withGoBuilt(given, kind);
  const sharesFiles = kind === "netns";
  const warn = (text: string): void => void shell.err.write(`${text}\n`);
  // An interpreter must be on the boards, which check that, and need not be on this machine.
  const placeIn = (place: string): CommandPlace => ({
    words: withPython3(checkedWords(bin, words, place)),
    folder: place,
    searchPath: process.env["PATH"] ?? "",
  });
  const [name = ""] = words;
  if (!isHttp && bin === undefined && isModule(words, folder)) {
    const file = { path: resolve(folder, name), name, folder };
    // Reports an error in the file with its line.
    await tryInProcess(file, async () => undefined);
    return packProject(await projectOf(file), name, warn);
  }
  const place = placeIn(isHttp ? realpathSync(folder) : folder);
  if (kind === "rack") checkEnvironmentsForRack(place, warn);
  const shipment = isHttp
    ? await packServer(place.words, place.folder, sharesFiles, warn)
    : packCommand(place.words, place.folder, sharesFiles);
  return kind === "rack" ? shipment : withEnvironments(shipment, place);
}

/** Boards get the executable of a program in Go, and so need no compiler. */
function withGoBuilt(given: ProgramWords, kind: BoardBench["kind"]): Pick<ProgramWords, "words" | "bin"> {
  const source = goSourceIn(given.bin, given.words, given.folder);
  if (source === null) return given;
  const { file } = buildGo(source.paths, { boards: kind === "rack" ? "of a rack" : "on this machine" });
  return { bin: file, words: source.args };
}

function checkFaults({ settings }: TestPlan, { kind, bench: wired }: BoardBench): void {
  const { bench, faults } = faultsOfBench(settings, wired);
  if (settings.latency.meanMs > 0)
    throw new UserError(`The cables of a ${kind} bench have their own latency: give none.`);
  const scheduled = settings.scheduled.map(({ fault }) => fault);
  const hasNetwork = settings.network !== undefined;
  const supported = Object.keys(faultKinds).filter((each) => meansOnBoards(each, hasNetwork) !== null);
  const asked = [...settings.faults, ...scheduled.map(({ kind }) => kind)];
  const refused = asked.find((each) => meansOnBoards(each, hasNetwork) === null);
  if (refused !== undefined) {
    const place = placeFor(refused, bench, scheduled.length > 0);
    throw new UserError(
      `For your own nodes, the fault "${refused}" needs ${place}. Boards support ${listed(supported)}.`,
    );
  }
  const [problem] = faults
    .map(({ fault }) => fault)
    .filter((fault) => meansOnBoards(fault.kind, hasNetwork) === "devices")
    .flatMap((fault) => [...problemsOf(fault, bench, kind).messages, ...systemProblems(fault, kind)]);
  if (problem !== undefined) throw new UserError(problem);
  requirePerson(cablesToPull({ faults }, bench, kind));
}

/** Where a fault works that the boards refuse. */
function placeFor(fault: string, bench: Bench, isInExperiment: boolean): string {
  if (meansOnBoards(fault, true) === null) return "a simulated bench";
  const isSimulated = whyImpossible(fault, { bench, isRealTime: false }, !isInExperiment) === null;
  return `${isSimulated ? "a simulated bench, or " : ""}${isInExperiment ? '"network: true"' : "--network"}`;
}
