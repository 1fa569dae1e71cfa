/** Tests a learner's nodes with several seeds, until one fails. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Program } from "../../device/node/index.ts";
import type { MessageLog } from "../../sim/nodes/nodes.ts";
import { CleanupProcess } from "../base/child/cleanup-process.ts";
import { removePath } from "../base/file-system.ts";
import { UserError } from "../base/shell.ts";
import { runAllStages, type StagesWatcher } from "./all-stages.ts";
import { withAdapter } from "./clients/http/adapter.ts";
import { remoteRisks, startsNode, unguardedRisks } from "./consent.ts";
import { type Peers, runWithPeers } from "./peer-addresses.ts";
import { drawnKinds } from "./plan/faults/nemesis.ts";
import { clientNodesOf, type RunSettings } from "./plan/settings.ts";
import type { StageName } from "./plan/stage-names.ts";
import { isNodeItself, type ProgramCommand } from "./programs/command.ts";
import { NeedsGuard, NodeFailure, OutsideWorld } from "./programs/failures.ts";
import { hasNamespaces } from "./programs/guard/namespace.ts";
import { type Guarding, RunGuard, strongestGuarding } from "./programs/guard/run-guard.ts";
import { commandInStage } from "./programs/mit/build.ts";
import type { CapturedOutput } from "./programs/modules/captured-output.ts";
import { type FunctionFile, tryInProcess, withCommand } from "./programs/modules/function-file.ts";
import { runBeforeEach } from "./programs/outside/before-each.ts";
import { namedServersOf, readOutsideVariables } from "./programs/outside/variables.ts";
import type { ReportedRun } from "./report/figures.ts";
import { measureBaseline, noFaults } from "./run/baseline-run.ts";
import { withPorts } from "./run/discover-ports.ts";
import type { RunWatcher } from "./run/driver.ts";
import {
  type CommandProgram,
  type ExecuteRun,
  executeRun,
  type JournalWriter,
  type NodeProgram,
  type RunTools,
} from "./run/execute.ts";
import { outsideService } from "./run/outside-service.ts";
import { findWhetherItKeepsTurns } from "./run/probe-node.ts";
import { findWhetherServerKeepsTurns } from "./run/probe-server.ts";
import type { StartRealService } from "./run/real-service.ts";
import type { RecordedRun } from "./run/result.ts";
import type { SeriesWatcher } from "./seeds/dispatch.ts";
import { comparison, isErratic, runAside, runSeed, type SeedParts, shrinkRun } from "./seeds/seed-run.ts";
import { runSeries, type SeriesPlan } from "./seeds/series.ts";
import type { RunSize } from "./shrink/variant.ts";
import type { ShrinkParts } from "./shrink/variant-runs.ts";
import { runStage, type StagePlan } from "./stages/stage-runs.ts";
import { measureRun } from "./verdict/costs.ts";
import { reachedFaults } from "./verdict/fault-reach.ts";
import { kindsTried } from "./verdict/faults.ts";
import { judgeRun, type RunDemands } from "./verdict/judge.ts";

/** What to run. */
export type TestPlan = {
  readonly settings: Omit<RunSettings, "seed" | "isRealTime">;
  readonly demands: RunDemands;
  readonly program: NodeProgramGiven;
  readonly firstSeed: number;
  readonly runs: number;
  /** Whether to use real time even if the program could keep virtual time. */
  readonly isReal: boolean;
  /** Replaces the load and the faults of `settings`. */
  readonly stage?: StagePlan | undefined;
  /** Whether a run in virtual time may be replaced by a smaller one that fails. Only for the requests of a model file. */
  readonly mayShrink?: boolean;
  /** In virtual time, replaces the single run of `settings` with a series of short ones. */
  readonly series?: SeriesPlan | undefined;
};

/** A program for the boards of a bench in real time. */
export type ProgramOnBoards = {
  readonly kind: "boards";
  /** Why its runs are in real time, as part of a sentence. */
  readonly where: string;
  /** Where the program was looked up on this machine. */
  readonly folder: string;
  /** Whether the nodes may use this machine's network. */
  readonly sharesNetwork: boolean;
  /** Starts the bench, does the work, and cleans up. */
  use<Result>(watcher: TestWatcher, work: (run: ExecuteRun) => Promise<Result>): Promise<Result>;
};

/** A program that has not yet been probed for whether it acts in turns. */
export type NodeProgramGiven =
  Pick<CommandProgram, "kind" | "command"> | ({ readonly kind: "file" } & FunctionFile) | ProgramOnBoards;

/** Follows the runs. */
export type TestWatcher = RunWatcher &
  SeriesWatcher &
  StagesWatcher & {
    onRun(run: number, of: number): void;
    /** Called when the runs begin again in real time. `why` is part of a sentence. */
    onRealTime?(why: string): void;
    /** Called with a sentence for each thing that the test could change outside itself. Throws unless the user consents. */
    confirm?(risks: readonly string[]): Promise<void>;
    /** See `ShrinkParts.onShrinking`. */
    onShrinking?(share: number, smallest: RunSize): void;
    /** Called with each seed's run except the last, or with the last run of each stage except the last. */
    readonly onPassed?: ((reported: ReportedRun) => void) | null;
    onEnd?(finished: ReportedRun, logFolder: string): void;
    /** Called when a run on boards begins, with its outcome in case this process is killed. */
    openJournal?(unfinished: ReportedRun, logFolder: string): JournalWriter | undefined;
    /** Prints a text for the user while a run goes on. */
    readonly write?: (text: string) => void;
    readonly onMessage?: MessageLog | undefined;
    readonly onErrorLine?: ((node: string, line: string) => void) | undefined;
  };

const withoutReset =
  "--outside needs --before-each 'COMMAND', which resets that server before each run. Earlier data could hide a lost write, or " +
  "cause a wrong answer. Give --before-each true if the server keeps no data. In an experiment, the key is beforeEach.";

/** Executes a plan, and returns its last run. The nodes' logs are in a temporary folder until `onEnd` returns. */
export async function executeTest(plan: TestPlan, watcher: TestWatcher): Promise<ReportedRun> {
  // Reports a wrong choice before anything starts.
  clientNodesOf(plan.settings);
  if (hasOutside(plan) && plan.settings.backing?.beforeEach === null) throw new UserError(withoutReset);
  const cleanup = new CleanupProcess();
  const folder = mkdtempSync(join(tmpdir(), "adrift-test-run-"));
  cleanup.remove(folder);
  const tools: RunTools = { cleanup, logFolder: folder, watcher, onErrorLine: watcher.onErrorLine };
  try {
    const finished = await runInPossibleTime(plan, watcher, tools);
    watcher.onEnd?.(finished, folder);
    return finished;
  } finally {
    await cleanup.release();
    removePath(folder);
  }
}

/** Why a program that has passed its probe runs in real time. */
const withoutTurns = {
  node: 'the program does not answer "init" with "turns": true, as the libraries for Python and Go do',
  server: "only servers in Node.js can use virtual time, and only if NODE_OPTIONS reaches them",
} as const;

/** Uses virtual time if the program supports it. */
async function runInPossibleTime(plan: TestPlan, watcher: TestWatcher, tools: RunTools): Promise<ReportedRun> {
  const { program } = plan;
  if (program.kind === "boards") {
    if (program.sharesNetwork) await watcher.confirm?.(await unguardedRisks(plan.settings, tools.cleanup));
    const partsOf = (run: ExecuteRun) => ({ ...seedPartsOf(plan, run, watcher, tools), isInProcess: false });
    return program.use(watcher, (run) => runSeeds(plan, partsOf(run), program.where, watcher));
  }
  if (program.kind === "file") return runFile(plan, program, watcher, tools);
  const { command } = program;
  const real = (why: OutsideWorld) => runInRealTime(plan, command, why, watcher, tools);
  const outside = readOutsideVariables(plan.settings.backing?.outside ?? [], command.environment);
  await watcher.confirm?.([
    ...remoteRisks(outside),
    ...(startsNode(command) ? [] : await unguardedRisks(plan.settings, tools.cleanup)),
  ]);
  if (hasOutside(plan)) return real(new OutsideWorld("the servers of --outside keep their own time"));
  if (plan.isReal) return real(new OutsideWorld("--real was given"));
  const virtual = (guarding: Guarding) => runInVirtualTime(plan, command, guarding, watcher, tools);
  const guarded = async () => virtual(await strongestGuarding(tools.cleanup));
  try {
    // The kernel's guard is a process, which would slow down each of the many starts.
    const finished = await (isNodeItself(command)
      ? virtual({ kind: "on request" }).catch((error) =>
          error instanceof NeedsGuard ? guarded() : Promise.reject(error),
        )
      : guarded());
    if (finished !== null) return finished;
  } catch (error) {
    if (!(error instanceof OutsideWorld)) throw error;
    watcher.onRealTime?.(error.message);
    return real(error);
  }
  // A launcher such as npm has started a program in another language.
  if (startsNode(command) && !isNodeItself(command))
    await watcher.confirm?.(await unguardedRisks(plan.settings, tools.cleanup));
  return real(new OutsideWorld(withoutTurns[plan.settings.workload.http === undefined ? "node" : "server"]));
}

/** `null` if the command's probe shows that it keeps no turns. @throws {OutsideWorld} */
async function runInVirtualTime(
  plan: TestPlan,
  given: ProgramCommand,
  guarding: Guarding,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun | null> {
  const isServer = plan.settings.workload.http !== undefined;
  const command = { ...given, ...(isServer && { isServer, hasWallClock: true as const }) };
  await reset(plan, tools);
  const guards = await RunGuard.open(guarding, tools.cleanup);
  const probe = isServer ? findWhetherServerKeepsTurns : findWhetherItKeepsTurns;
  const found = await probe(command, plan.settings, { ...tools, guards }).catch((error: unknown) => error);
  const { refused, stop } = guards.close();
  if (stop !== undefined) return withoutRecords(plan.demands, plan.firstSeed, stop);
  if (found instanceof NodeFailure)
    return withoutRecords(plan.demands, plan.firstSeed, { failure: found.toProgramFailure(), refused });
  if (typeof found !== "boolean") throw found;
  if (!found) return null;
  // A stage starts thousands of processes, and gives them no network.
  const isIsolated =
    plan.stage !== undefined && guarding.kind === "on" && refused.length === 0 && (await hasNamespaces());
  const program: CommandProgram = {
    kind: "command",
    command,
    keepsTurns: true,
    guarding: isIsolated ? { kind: "namespace" } : guarding,
  };
  const resetting = { ...tools, reset: () => reset(plan, tools) };
  return withPorts(program, plan.settings, resetting, (known) => runHere(plan, known, null, watcher, tools));
}

/** Runs a command with real sockets, on the ports of this machine. */
async function runInRealTime(
  plan: TestPlan,
  command: ProgramCommand,
  why: OutsideWorld,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  const { backing, workload } = plan.settings;
  const settings = { ...plan.settings, isRealTime: true };
  const outside = readOutsideVariables(backing?.outside ?? [], command.environment);
  const [guarding, servers] = await Promise.all([strongestGuarding(tools.cleanup), namedServersOf(outside)]);
  const services = [...outside.map(outsideService), ...(await builtInServicesOf(plan, guarding))];
  const withProgram = <Result>(peers: Peers, work: (program: NodeProgram) => Promise<Result>): Promise<Result> => {
    const run = (started: ProgramCommand) =>
      work({ kind: "command", command: started, keepsTurns: false, ...peers, services, servers, guarding, cause: why });
    return workload.http === undefined ? run(command) : withAdapter(command, peers.addresses, tools.cleanup, run);
  };
  const runCalm = async (program: NodeProgram, seed: number) => {
    const parts = seedPartsOf(plan, (calm, given) => executeRun(calm, program, given), watcher, tools);
    return judgeRun(await runAside({ ...settings, ...noFaults, seed }, parts), { ...plan.demands, ...noFaults });
  };
  return runWithPeers(settings, {
    runAll: (peers) => withProgram(peers, (program) => runHere(plan, program, why.message, watcher, tools)),
    runCalm: (peers, seed) => withProgram(peers, (program) => runCalm(program, seed)),
  });
}

/** Imports lazily, since few tests need real boards. */
async function builtInServicesOf({ settings }: TestPlan, { kind }: Guarding): Promise<readonly StartRealService[]> {
  const { builtIn = [] } = settings.backing ?? {};
  return builtIn.length === 0 ? [] : [(await import("./run/board-services.ts")).boardServices(builtIn, kind !== "on")];
}

function hasOutside({ settings }: TestPlan): boolean {
  return (settings.backing?.outside.length ?? 0) > 0;
}

/** Runs the command of `--before-each`, if there is one. */
async function reset({ settings, program }: TestPlan, { cleanup, watcher }: RunTools): Promise<void> {
  const text = settings.backing?.beforeEach ?? null;
  const { folder } = program.kind === "command" ? program.command : program;
  if (text !== null) await runBeforeEach({ text, folder }, cleanup, watcher.isInterrupted);
}

/** Runs a file with a function in this process, or as processes if it needs them. */
async function runFile(
  plan: TestPlan,
  file: FunctionFile,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  const inProcess = (program: Program, output: CapturedOutput) =>
    runHere(plan, { kind: "module", program, output }, null, watcher, tools);
  const asProcesses = (command: ProgramCommand) =>
    runInPossibleTime({ ...plan, program: { kind: "command", command } }, watcher, tools);
  return (
    (hasOutside(plan) ? null : await tryInProcess(file, inProcess)) ?? withCommand(file, tools.cleanup, asProcesses)
  );
}

/** Runs the seeds or the stage on this machine. */
function runHere(
  plan: TestPlan,
  program: NodeProgram,
  realTime: string | null,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  const { stage, series, demands, firstSeed } = plan;
  const runOne: ExecuteRun = (settings, given) => executeRun(settings, program, given);
  const parts = { ...seedPartsOf(plan, runOne, watcher, tools), isInProcess: program.kind === "module" };
  if (series !== undefined && realTime === null) {
    const settings = { ...plan.settings, isRealTime: false, onMessage: watcher.onMessage };
    // A reset would disturb the runs in other lanes.
    const workers = settings.backing?.beforeEach == null ? series.workers : undefined;
    return runSeries({ ...series, workers }, { ...parts, settings, program, firstSeed, watcher });
  }
  if (stage === undefined) return runSeeds(plan, parts, realTime, watcher);
  const runNamed = async (name: StageName): Promise<ReportedRun> => {
    const staged =
      program.kind === "command" ? { ...program, command: commandInStage(program.command, name) } : program;
    const { storedFormat } = plan.settings;
    const { run, runs, again } = await runStage({ ...stage, name, storedFormat }, staged, tools, watcher);
    const { result, judged, stageCase } = run;
    const costs = measureRun(result, demands.workload);
    return { result, judged, costs, seed: stageCase.seed, runs, realTime, ...comparison(result, again) };
  };
  if (stage.isFirstOfAll !== true || program.kind !== "command") return runNamed(stage.name);
  return runAllStages(program.command, runNamed, watcher);
}

/** Shows only in the journal of a run on boards. */
const killed = { interrupted: true, benchFailure: "The test was killed before its verdict, or is still running." };

function seedPartsOf(plan: TestPlan, execute: ExecuteRun, watcher: TestWatcher, tools: RunTools) {
  const { demands, mayShrink = false } = plan;
  const runOne: ExecuteRun = async (settings, given) => {
    await reset(plan, given);
    return execute(settings, given);
  };
  const onShrinking = (share: number, smallest: RunSize) => watcher.onShrinking?.(share, smallest);
  return { runOne, tools, demands, mayShrink, onShrinking };
}

/** Runs one seed after the other, with the same settings. */
async function runSeeds(
  plan: TestPlan,
  parts: SeedParts & Omit<ShrinkParts, "settings">,
  realTime: string | null,
  watcher: TestWatcher,
): Promise<ReportedRun> {
  const { demands, firstSeed, runs } = plan;
  // A run in virtual time must follow from its seed alone.
  const tried = realTime !== null && runs > 1 ? new Map<string, number>() : undefined;
  const timed = { ...plan.settings, isRealTime: realTime !== null };
  const baseline = await measureBaseline(timed, (calm) => runAside(calm, parts));
  const reached = new Set<string>();
  const hasRandomFaults = drawnKinds(timed).length > 0 && timed.swarm === undefined;
  const forgoesSeries = realTime === null && demands.workload.isUserDefined === true && hasRandomFaults;
  for (let number = 1; ; number += 1) {
    watcher.onRun(number, runs);
    const seed = firstSeed + number - 1;
    const settings = { ...timed, baseline, seed, tried, reachedBefore: [...reached] };
    const openJournal = () =>
      watcher.openJournal?.(
        { ...withoutRecords(demands, seed, killed), realTime, runs: number },
        parts.tools.logFolder,
      );
    const first = await runSeed(
      { ...settings, onMessage: watcher.onMessage },
      { isFirst: number === 1, isLast: number === runs },
      { ...parts, tools: { ...parts.tools, openJournal } },
    );
    const run = await shrinkRun(first, { ...parts, settings });
    const measured = (): ReportedRun => ({
      ...run,
      runs: number,
      realTime,
      costs: measureRun(run.result, demands.workload),
      ...(plan.series !== undefined && { isOnlyRun: true }),
      ...(forgoesSeries && { forgoesSeries }),
    });
    if (number === runs || run.judged.verdict !== "valid" || isErratic(run)) return measured();
    watcher.onPassed?.(measured());
    if (realTime !== null) for (const kind of kindsTried({ faults: reachedFaults(run.result) })) reached.add(kind);
  }
}

/** A run that has recorded nothing. */
function withoutRecords(demands: RunDemands, seed: number, ending: Partial<RecordedRun>): ReportedRun {
  const result: RecordedRun = {
    nodes: [],
    beganAtUs: null,
    calls: [],
    unsentRequests: 0,
    events: [],
    faults: [],
    failure: null,
    interrupted: false,
    lagUs: 0,
    fingerprint: "",
    ...ending,
  };
  const costs = measureRun(result, demands.workload);
  const judged = judgeRun(result, demands);
  return { result, judged, costs, seed, runs: 1, realTime: null, difference: null };
}
