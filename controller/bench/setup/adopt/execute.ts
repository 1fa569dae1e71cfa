/** Carries out the steps of a plan, in their order. */

import { existsSync, mkdirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { readTextFileOrNull } from "../../../../device/board/text-file.ts";
import { printable } from "../../../../device/printable.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { unwritable } from "../../../base/named-files.ts";
import { patient } from "../../../base/patience.ts";
import { createFile, replaceFile } from "../../../base/whole-file.ts";
import { listed } from "../../../base/words.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { defaultKeyName } from "../../keys/client-with-keys.ts";
import { ignorePrivateFolders } from "../../keys/git-ignore.ts";
import { fillKeyFolder } from "../../keys/key-folder.ts";
import { renewKeys } from "../../keys/renewal.ts";
import { rosterOf } from "../../keys/roster.ts";
import { recordUninstalled } from "../../keys/ssh-logins.ts";
import { rejectsLogin } from "../../running/rejected-login.ts";
import { recordPath } from "../cards/card-record.ts";
import { BoardProgram } from "../deploy/board-program.ts";
import { awaitReturn, awaitTurn } from "../deploy/deploy.ts";
import { whyNotWithout } from "../deploy/order.ts";
import { checkLogin } from "../doctor/logins.ts";
import { admitMembers, removeMembers } from "../members/change.ts";
import { withCluster } from "./connect.ts";
import { checkNetwork, unreachableBrokers } from "./firewall.ts";
import { type ConnectedMachine, type Installer, runInstaller, stageBoard } from "./install.ts";
import { SessionFailure } from "./machines/session.ts";
import { type RestartStep, type Step, withRoster } from "./plan/steps.ts";

/** What the steps need. `path` is that of the bench's file, and `days` the validity of new certificates. */
export type Executor = Installer & { readonly path: string; readonly days: number };

type StepOf<Kind extends Step["kind"]> = Extract<Step<ConnectedMachine>, { readonly kind: Kind }>;

const followMsMax = 60_000;
/** An optional wait only saves the clients a pause, so it is short. */
const optionalMsMax = 20_000;

/** Ctrl-C ends the process at once, since every step can be repeated. */
const isInterrupted = (): boolean => false;

/** @throws {BenchFailure} at the first step that fails */
export async function execute(steps: readonly Step<ConnectedMachine>[], executor: Executor): Promise<void> {
  for (const step of steps) {
    try {
      await take(step, executor);
    } catch (error) {
      if (!(error instanceof BenchFailure)) throw error;
      const mayBeNetwork = waitsForCluster(step) && !(error instanceof SessionFailure);
      const causes = mayBeNetwork ? await networkFaults(steps, executor) : [];
      const advice = "When that is resolved, repeat this command. No data is deleted.";
      throw new BenchFailure([error.message, ...causes.map(printable), advice].join("\n"));
    }
  }
}

/** The machines that these steps install, by their boards. */
export function installedMachines(steps: readonly Step<ConnectedMachine>[]): ReadonlyMap<string, ConnectedMachine> {
  return new Map(steps.filter((step) => step.kind === "install").map(({ board, machine }) => [board, machine]));
}

function waitsForCluster(step: Step): boolean {
  return "turn" in step ? step.turn !== "now" : step.kind === "admit" || step.kind === "dismiss";
}

/** What may have kept the cluster from answering. The network may have changed since the plan was made. */
async function networkFaults(steps: readonly Step<ConnectedMachine>[], executor: Executor): Promise<readonly string[]> {
  const { bench, folder, log } = executor;
  log("Checking ports and names");
  const checking = checkNetwork(bench, installedMachines(steps), folder).catch((error: unknown) => {
    if (error instanceof SessionFailure) return { obstacles: [], warnings: [] };
    throw error;
  });
  const { obstacles, warnings } = await checking;
  return [...(obstacles.length > 0 ? obstacles : await unreachableBrokers(bench)), ...warnings];
}

async function take(step: Step<ConnectedMachine>, executor: Executor): Promise<void> {
  switch (step.kind) {
    case "writeBench":
      return await inFolder(executor, () => writeBench(step, executor));
    case "renewKeys":
      return await inFolder(executor, () => replaceKeys(executor));
    case "createMissingKeys":
      return await inFolder(executor, () => createMissingKeys(executor));
    case "install":
      return await restartInTurn(step, executor, await stageBoard(step, executor));
    case "configure":
      return await withHosts(executor, (hosts) => configure(step, executor, hosts));
    case "checkLogins":
      return await withHosts(executor, (hosts) => checkLogins(step, hosts));
    case "admit":
      return await admit(step, executor);
    case "dismiss":
      return await withCluster(executor, (change) => removeMembers(change, step.removal, isInterrupted));
    case "uninstall":
      return await uninstall(step, executor);
    default:
      return step satisfies never;
  }
}

async function inFolder({ folder }: Executor, write: () => Promise<void> | void): Promise<void> {
  try {
    mkdirSync(folder, { recursive: true });
    ignorePrivateFolders(folder);
    await write();
  } catch (error) {
    throw unwritable(folder, error);
  }
}

function writeBench({ before, text }: StepOf<"writeBench">, { path }: Executor): void {
  if (readTextFileOrNull(path) !== before) {
    throw new BenchFailure(`${printable(path)} has changed since the plan was made, so it stays as it is.`);
  }
  if (before === null) createFile(path, text, 0o644);
  else replaceFile(realpathSync(path), text, statSync(path).mode);
}

function keySettings({ bench, days }: Executor) {
  return { authorityName: `authority of ${bench.name}`, days, now: new Date() };
}

async function replaceKeys(executor: Executor): Promise<void> {
  const former = await renewKeys(executor.folder, keySettings(executor));
  if (former !== null) executor.log(`The old keys are now in ${printable(former)}.`);
}

async function createMissingKeys(executor: Executor): Promise<void> {
  const { bench, folder, log } = executor;
  const keys = join(folder, "keys");
  const isTaken = [...bench.boards, ...bench.brokers].some(({ name }) => name === defaultKeyName);
  // In a folder that is in use, the user may have deleted this key on purpose.
  const isInUse = existsSync(recordPath(folder)) && existsSync(keys);
  const subjects = rosterOf(bench, { clients: isTaken || isInUse ? [] : [defaultKeyName], hosts: [] });
  const { warnings } = await fillKeyFolder(keys, { ...keySettings(executor), subjects });
  for (const warning of warnings) log(warning);
}

async function withHosts({ bench, folder }: Executor, work: (hosts: Hosts) => Promise<void>): Promise<void> {
  const hosts = rackHosts(bench, folder);
  await work(hosts).finally(() => hosts.close());
}

async function configure(step: StepOf<"configure">, executor: Executor, hosts: Hosts): Promise<void> {
  const program = new BoardProgram(hosts.hostOf(step.board), (text) => withRoster(executor.bench, step.roster, text));
  await program.copy(null);
  await restartInTurn(step, executor, async () => {
    executor.log(`${step.board}: restarting with the new list of boards`);
    await program.change();
  });
}

/** Restarts a board between the health checks of `deploy`. */
async function restartInTurn(
  { board, turn }: RestartStep,
  executor: Executor,
  restart: () => Promise<void>,
): Promise<void> {
  if (turn === "now") return await restart();
  await withCluster(executor, async ({ cluster, log }) => {
    // Other boards may have become voters since the plan was made.
    const mayPause = turn === "pausing" && whyNotWithout(board, await cluster.statuses()) !== null;
    const parts = { cluster, log, mayPause, followMsMax, isInterrupted };
    const epoch = await awaitTurn(board, parts);
    await restart();
    await awaitReturn(board, epoch, parts);
  });
}

/** Logs in as later commands will. */
async function checkLogins({ boards }: StepOf<"checkLogins">, hosts: Hosts): Promise<void> {
  const findings = await Promise.all(boards.map((board) => checkLogin(board, hosts.hostOf(board))));
  const problems = findings.flat().filter(({ condition }) => condition !== "ok");
  if (problems.length === 0) return;
  const lines = problems.map(({ where, what, advice }) => printable(`${where}: ${what}. ${advice}`));
  throw new BenchFailure(`The boards run, but the bench's login does not work.\n${lines.join("\n")}`);
}

/** A board that rejects the bench's login would seem to have other keys. It may be on another machine, if this one is a copy. */
async function uninstall({ machine }: StepOf<"uninstall">, executor: Executor): Promise<void> {
  const board = machine.settings?.configuration.board;
  const hadLogin = board !== undefined && !(await rejectsLogin(executor, board));
  await runInstaller(machine.session, "remove");
  if (hadLogin && (await rejectsLogin(executor, board))) {
    await inFolder(executor, () => recordUninstalled(executor.folder, board));
  }
  executor.log(`${printable(machine.login)}: uninstalled`);
}

async function admit({ boards, isOptional }: StepOf<"admit">, executor: Executor): Promise<void> {
  executor.log(`waiting for the votes of ${listed(boards)}`);
  try {
    const limit = isOptional ? { waitMs: patient(optionalMsMax) } : {};
    await withCluster(executor, (change) => admitMembers({ ...change, ...limit, boards }, isInterrupted));
  } catch (error) {
    if (!isOptional || !(error instanceof BenchFailure)) throw error;
    executor.log(`${error.message}\nContinuing without them, so the cluster may pause.`);
  }
}
