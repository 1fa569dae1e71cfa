/** Tests a learner's nodes with one seed after the other, until one fails. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringifyExact } from "../../device/node/exact-json.ts";
import type { Program } from "../../device/node/index.ts";
import type { MessageLog } from "../../sim/nodes/nodes.ts";
import { CleanupProcess } from "../base/child/cleanup-process.ts";
import { removePath } from "../base/file-system.ts";
import { withAdapter } from "./clients/http/adapter.ts";
import type { RunSettings } from "./plan/settings.ts";
import type { ProgramCommand } from "./programs/command.ts";
import { NodeFailure, OutsideWorld } from "./programs/failures.ts";
import { localAddresses } from "./programs/local-ports.ts";
import { type FunctionFile, tryInProcess, withCommand } from "./programs/modules/function-file.ts";
import type { ReportedRun } from "./report/figures.ts";
import { measureBaseline, withCheckedOutages } from "./run/baseline-run.ts";
import type { RunWatcher } from "./run/driver.ts";
import { executeRun, type JournalWriter, type NodeProgram, type RunTools } from "./run/execute.ts";
import { readLogs, restoreLogs } from "./run/node-logs.ts";
import { findWhetherItKeepsTurns } from "./run/probe-node.ts";
import { findWhetherServerKeepsTurns } from "./run/probe-server.ts";
import type { RecordedRun } from "./run/result.ts";
import { type RunSize, sizeOf, type VariantRun } from "./shrink/variant.ts";
import { smallestFailure } from "./shrink/variant-runs.ts";
import { runStage, type StagePlan } from "./stages/stage-runs.ts";
import { measureRun } from "./verdict/costs.ts";
import { judgeRun, type RunDemands } from "./verdict/judge.ts";
import { withUndeliveredFailed } from "./verdict/undelivered.ts";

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
};

/** Executes one run. */
export type ExecuteRun = (settings: RunSettings, tools: RunTools) => Promise<RecordedRun>;

/** A program for the boards of a bench in real time. */
export type ProgramOnBoards = {
  readonly kind: "boards";
  /** Why its runs are in real time, as part of a sentence. */
  readonly where: string;
  /** Starts the bench, does the work, and cleans up. */
  use<Result>(watcher: TestWatcher, work: (run: ExecuteRun) => Promise<Result>): Promise<Result>;
};

type CommandProgram = Extract<NodeProgram, { readonly kind: "command" }>;

/** A program that has not yet been probed for whether it acts in turns. */
export type NodeProgramGiven =
  | Pick<CommandProgram, "kind" | "command">
  | ({ readonly kind: "file" } & FunctionFile)
  | ProgramOnBoards;

/** Follows the runs. */
export type TestWatcher = RunWatcher & {
  onRun(run: number, of: number): void;
  /** Called when the runs begin again in real time. `why` is part of a sentence. */
  onRealTime?(why: string): void;
  /** See `VariantParts.onShrinking`. */
  onShrinking?(share: number, smallest: RunSize): void;
  /** Called with each seed's run except the last. */
  readonly onPassed?: ((reported: ReportedRun) => void) | null;
  onEnd?(finished: ReportedRun, logFolder: string): void;
  /** Called when a run on boards begins, with its outcome in case this process is killed. */
  openJournal?(unfinished: ReportedRun): JournalWriter | undefined;
  /** Prints a text for the user while a run goes on. */
  readonly write?: (text: string) => void;
  readonly onMessage?: MessageLog | undefined;
  readonly onErrorLine?: ((node: string, line: string) => void) | undefined;
};

/** Executes a plan, and returns its last run. The nodes' logs stay in `logFolder`; without it, only until `onEnd` returns. */
export async function executeTest(plan: TestPlan, watcher: TestWatcher, logFolder?: string): Promise<ReportedRun> {
  const cleanup = new CleanupProcess();
  const folder = logFolder ?? mkdtempSync(join(tmpdir(), "adrift-test-run-"));
  if (logFolder === undefined) cleanup.remove(folder);
  const tools: RunTools = { cleanup, logFolder: folder, watcher, onErrorLine: watcher.onErrorLine };
  try {
    const finished = await runInPossibleTime(plan, watcher, tools);
    watcher.onEnd?.(finished, folder);
    return finished;
  } finally {
    await cleanup.release();
    if (logFolder === undefined) removePath(folder);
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
  if (program.kind === "boards")
    return program.use(watcher, (run) => runSeeds(plan, run, program.where, watcher, tools));
  if (program.kind === "file") return runFile(plan, program, watcher, tools);
  const isServer = plan.settings.workload.http !== undefined;
  const command = { ...program.command, ...(isServer && { isServer, hasWallClock: true as const }) };
  const real = (why: OutsideWorld) => runInRealTime(plan, program.command, why, watcher, tools);
  if (plan.isReal) return real(new OutsideWorld("--real was given"));
  try {
    if (!(await (isServer ? findWhetherServerKeepsTurns : findWhetherItKeepsTurns)(command, plan.settings, tools))) {
      return await real(new OutsideWorld(withoutTurns[isServer ? "server" : "node"]));
    }
    return await runHere(plan, { kind: "command", command, keepsTurns: true }, null, watcher, tools);
  } catch (error) {
    if (error instanceof NodeFailure)
      return withoutRecords(plan.demands, plan.firstSeed, { failure: error.toProgramFailure() });
    if (!(error instanceof OutsideWorld)) throw error;
    watcher.onRealTime?.(error.message);
    return real(error);
  }
}

/** Runs a command with real sockets, on the ports of this machine. */
async function runInRealTime(
  plan: TestPlan,
  command: ProgramCommand,
  why: OutsideWorld,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  const nodes = plan.settings.bench.boards.map(({ name }) => name);
  const run = (program: Pick<CommandProgram, "command" | "bypass" | "addresses">) =>
    runHere(plan, { ...program, kind: "command", keepsTurns: false }, why.message, watcher, tools);
  if (plan.settings.workload.http !== undefined)
    return withAdapter(command, nodes, tools.cleanup, (adapter) => run({ command: adapter, bypass: "connections" }));
  const bypass = why.usesNetwork ? "sockets" : undefined;
  return run({ command, bypass, addresses: await localAddresses(nodes) });
}

/** Runs a file with a function in this process, or as processes if it needs them. */
async function runFile(
  plan: TestPlan,
  file: FunctionFile,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  const inProcess = (program: Program) => runHere(plan, { kind: "module", program }, null, watcher, tools);
  const asProcesses = (command: ProgramCommand) =>
    runInPossibleTime({ ...plan, program: { kind: "command", command } }, watcher, tools);
  return (await tryInProcess(file, inProcess, tools)) ?? withCommand(file, tools.cleanup, asProcesses);
}

/** Runs the seeds or the stage on this machine. */
async function runHere(
  plan: TestPlan,
  program: NodeProgram,
  realTime: string | null,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  const { stage, demands } = plan;
  if (stage === undefined)
    return runSeeds(plan, (settings, given) => executeRun(settings, program, given), realTime, watcher, tools);
  const { storedFormat } = plan.settings;
  const { run, runs, again } = await runStage({ ...stage, storedFormat }, program, tools, watcher);
  const { result, judged, stageCase } = run;
  const costs = measureRun(result, demands.workload);
  return { result, judged, costs, seed: stageCase.seed, runs, realTime, ...comparison(result, again) };
}

const killed = { interrupted: true, benchFailure: "The test was killed before its verdict, or is still running." };

async function runSeeds(
  { settings, demands, firstSeed, runs, mayShrink = false }: TestPlan,
  runOne: ExecuteRun,
  realTime: string | null,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  // A run in virtual time must follow from its seed alone.
  const tried = realTime !== null && runs > 1 ? new Map<string, number>() : undefined;
  const timed = { ...settings, isRealTime: realTime !== null };
  const runAside = async (calm: RunSettings) => {
    const logs = readLogs(tools.logFolder);
    const quiet = { onProgress: () => undefined, isInterrupted: watcher.isInterrupted };
    const result = await runOne(calm, { cleanup: tools.cleanup, logFolder: tools.logFolder, watcher: quiet });
    restoreLogs(tools.logFolder, logs);
    return result;
  };
  const baseline = await measureBaseline(timed, runAside);
  const run = async (seed: number, onMessage?: MessageLog) => {
    restoreLogs(tools.logFolder, []);
    const unfinished = { ...withoutRecords(demands, seed, killed), realTime, runs: seed - firstSeed + 1 };
    const openJournal = () => watcher.openJournal?.(unfinished);
    const seeded = { ...settings, baseline, seed, isRealTime: realTime !== null, onMessage, tried };
    return withUndeliveredFailed(await runOne(seeded, { ...tools, openJournal }));
  };
  const shrink = (original: VariantRun, seed: number, runMs: number) =>
    smallestFailure(original, {
      settings: { ...settings, baseline, seed, isRealTime: false },
      tools,
      runMs,
      runOne,
      onShrinking: (share, smallest) => watcher.onShrinking?.(share, smallest),
    });
  const repeat = async (seed: number) => {
    const logs = readLogs(tools.logFolder);
    const again = await run(seed);
    restoreLogs(tools.logFolder, logs);
    return again;
  };
  for (let number = 1; ; number += 1) {
    watcher.onRun(number, runs);
    const seed = firstSeed + number - 1;
    const startedMs = performance.now();
    const recorded = await run(seed, watcher.onMessage);
    const runMs = performance.now() - startedMs;
    const whole = await withCheckedOutages(recorded, timed, runAside);
    const original: VariantRun = { result: whole, judged: judgeRun(whole, demands) };
    const isCutShort = !isComplete(whole) || (whole.failure !== null && whole.isCostly === true);
    const isRepeatable = realTime === null && !isCutShort;
    // With threads, each run may differ or not, and none is wrong for that.
    const { hasThreads = false } = whole;
    const isChecked = hasThreads ? number === runs || original.judged.verdict !== "valid" : number === 1;
    const compared = comparison(whole, isChecked && isRepeatable ? await repeat(seed) : null);
    const isErratic = compared.difference !== null && !hasThreads;
    const shrinks = mayShrink && isRepeatable && !isErratic && whole.beganAtUs !== null;
    const { result, judged, variant } = shrinks ? await shrink(original, seed, runMs) : original;
    const shrunk = variant && { variant, from: sizeOf(whole) };
    const reported = { result, judged, seed, runs: number, realTime, ...compared, shrunk };
    const measured = () => ({ ...reported, costs: measureRun(result, demands.workload) });
    if (number === runs || judged.verdict !== "valid" || isErratic) return measured();
    watcher.onPassed?.(measured());
  }
}

function isComplete({ interrupted, benchFailure }: RecordedRun): boolean {
  return !interrupted && benchFailure === undefined;
}

/** @param again `null` if the run was not repeated. */
function comparison(run: RecordedRun, again: RecordedRun | null): Pick<ReportedRun, "difference" | "repeats"> {
  if (again === null || !isComplete(again)) return { difference: null };
  const repeats = run.fingerprint === again.fingerprint;
  return { difference: repeats ? null : firstDifference(run, again), repeats };
}

function firstDifference(one: RecordedRun, other: RecordedRun): ReportedRun["difference"] {
  for (let at = 0; ; at += 1) {
    const [first = null, second = null] = [one.events[at], other.events[at]].map((event) =>
      event === undefined ? null : stringifyExact(event),
    );
    if (first !== second || first === null) return { first, second };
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
