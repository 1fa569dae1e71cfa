/** `adrift adopt`: makes running machines boards, over the user's own SSH login. All are checked before any is changed. */

import { existsSync, mkdirSync } from "node:fs";
import { isIP } from "node:net";
import { dirname, join, resolve } from "node:path";
import { printable } from "../../../device/printable.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { commandWith, rackCommand } from "../../base/advice.ts";
import { confirms } from "../../base/answer.ts";
import { BenchFailure } from "../../base/bench.ts";
import { readText, unwritable } from "../../base/named-files.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { createFile } from "../../base/whole-file.ts";
import { listed } from "../../base/words.ts";
import { rackBrokers, splitAddress } from "../../bench/cluster/access.ts";
import { rackHosts } from "../../bench/cutters/hosts/command-host.ts";
import { defaultKeyName } from "../../bench/keys/client-with-keys.ts";
import { ignorePrivateFolders } from "../../bench/keys/git-ignore.ts";
import { fillKeyFolder } from "../../bench/keys/key-folder.ts";
import { rosterOf } from "../../bench/keys/roster.ts";
import { type ConnectedMachine, installBoards, runInstaller } from "../../bench/setup/adopt/install.ts";
import { dataPath, inspect, type Machine, unresolvedOn } from "../../bench/setup/adopt/machine.ts";
import { newBenchText } from "../../bench/setup/adopt/new-bench.ts";
import { downloadNode, nodeReleaseUrl } from "../../bench/setup/adopt/node-download.ts";
import { type AdoptionPlan, checkDistinct, planAdoption } from "../../bench/setup/adopt/plan.ts";
import { findRoute, Session } from "../../bench/setup/adopt/session.ts";
import { recordPath } from "../../bench/setup/cards/card-record.ts";
import { type NodeArchive, readNodeArchive } from "../../bench/setup/cards/node-archive.ts";
import { checkLogin } from "../../bench/setup/doctor/logins.ts";
import { certificateDays } from "../keys/commands.ts";
import { showAdoption, showRemoval } from "./adopt-plan.ts";
import { passwordsFromInput, passwordsFromTerminal } from "./sudo-passwords.ts";

/** The options of `adrift adopt`. */
export type AdoptOptions = {
  readonly bench: string;
  readonly node?: string;
  readonly join?: true;
  readonly found?: true;
  readonly remove?: true;
  readonly sudoPasswordStdin?: true;
  readonly yes?: true;
  readonly dryRun?: true;
};

type Machines = readonly ConnectedMachine[];

/** Installs Adrift on the machines, or removes it. */
export async function adopt(shell: Shell, logins: readonly string[], options: AdoptOptions): Promise<ExitStatus> {
  checkOptions(options);
  const routes = await Promise.all(logins.map(findRoute));
  const passwords = options.sudoPasswordStdin ? await passwordsFromInput(shell, logins) : passwordsFromTerminal(shell);
  const sessions: Session[] = [];
  try {
    const machines: ConnectedMachine[] = [];
    // One at a time, because SSH and sudo may prompt.
    for (const route of routes) {
      shell.err.write(`Checking ${printable(route.login)}\n`);
      const session = new Session(route.login);
      sessions.push(session);
      await session.becomeRoot(passwords(route.login));
      if (!options.remove) await runInstaller(session, "check");
      machines.push({ ...(await inspect(session, route)), session });
    }
    checkDistinct(machines);
    return await (options.remove ? remove : install)(shell, machines, options);
  } finally {
    await Promise.all(sessions.map((session) => session.close()));
  }
}

function checkOptions(options: AdoptOptions): void {
  if ([options.join, options.found, options.remove].filter(Boolean).length > 1) {
    throw new UserError("Give only one of --join, --found and --remove.");
  }
  if (options.sudoPasswordStdin && !options.yes && !options.dryRun) {
    throw new UserError("With --sudo-password-stdin, no confirmation can be read. Add --yes or --dry-run.");
  }
  if (!/[./\\]/.test(options.bench) || /^[a-z]{2,}:/.test(options.bench)) {
    throw new UserError(
      `--bench needs the path of a file here, such as bench.yaml, not "${printable(options.bench)}".`,
    );
  }
}

async function install(shell: Shell, machines: Machines, options: AdoptOptions): Promise<ExitStatus> {
  const path = resolve(shell.folder, options.bench);
  const newText = existsSync(path) ? null : newBenchText(machines);
  const bench = parseBench(newText ?? readText(path, options.bench), options.bench);
  const plan = planAdoption(bench, dirname(path), machines, options.found ? "found" : options.join ? "join" : null);
  const { node } = options;
  const given =
    node === undefined
      ? null
      : await archivesFor(machines, (platform) => readNodeArchive(resolve(shell.folder, node), node, platform));
  showAdoption(shell, plan, node);
  shell.out.write(
    `Here: ${options.bench} ${newText === null ? "stays" : "is written"}, and missing keys are created.\n`,
  );
  await warnOfUnknownNames(shell, plan);
  const stopped = await stopUnlessConfirmed(shell, options);
  if (stopped !== null) return stopped;

  shell.err.write("If this command is interrupted, repeat it.\n");
  const archives = given ?? (await downloadArchives(shell, machines));
  await writeFolder(shell, plan, path, newText);
  await installBoards(plan, archives, (line) => shell.err.write(`${line}\n`)).catch((error: unknown) => {
    if (!(error instanceof BenchFailure)) throw error;
    throw new BenchFailure(`${error.message}\nWhen that is resolved, repeat this command. No data is lost.`);
  });
  await checkLogins(plan);
  showResult(shell, plan, options.bench);
  return exitStatus.done;
}

async function remove(shell: Shell, machines: Machines, options: AdoptOptions): Promise<ExitStatus> {
  const manual = machines.find((machine) => (machine.dataPath ?? dataPath) !== dataPath);
  if (manual !== undefined) {
    throw new UserError(
      printable(`${manual.login} keeps its data in ${manual.dataPath}. Remove Adrift there by hand.`),
    );
  }
  showRemoval(shell, machines);
  const stopped = await stopUnlessConfirmed(shell, options);
  if (stopped !== null) return stopped;
  for (const { session, login } of machines) {
    await runInstaller(session, "remove");
    shell.out.write(`${printable(login)}: Adrift is removed.\n`);
  }
  return exitStatus.done;
}

/** The status with which the command ends after its plan; `null` to continue. */
async function stopUnlessConfirmed(shell: Shell, { dryRun, yes }: AdoptOptions): Promise<ExitStatus | null> {
  if (dryRun) {
    shell.out.write("Nothing was changed (--dry-run).\n");
    return exitStatus.done;
  }
  if (yes || (await confirms(shell))) return null;
  shell.err.write("Nothing was changed.\n");
  return exitStatus.failed;
}

/** A name may exist only on this machine. It is no obstacle, since it may also be that of a board that is still off. */
async function warnOfUnknownNames({ err }: Shell, { bench, adoptions }: AdoptionPlan<ConnectedMachine>): Promise<void> {
  const hosts = rackBrokers(bench, true).map(({ url }) => splitAddress(new URL(url).host).host);
  for (const { machine, board } of adoptions) {
    const names = hosts.filter((host) => isIP(host) === 0 && host !== board.address);
    const unknown = await unresolvedOn(machine.session, names);
    if (unknown.length === 0) continue;
    err.write(`Warning: ${board.name} cannot resolve ${listed(unknown)}. Use addresses that all boards can reach.\n`);
  }
}

function downloadArchives({ err }: Shell, machines: Machines): Promise<ReadonlyMap<Machine, NodeArchive>> {
  const withoutNode = machines.filter(({ node }) => node === null);
  return archivesFor(withoutNode, (platform) => {
    err.write(`Downloading Node for ${printable(platform)}\n`);
    return downloadNode(platform, nodeReleaseUrl());
  }).catch((error: unknown) => {
    if (!(error instanceof BenchFailure) || withoutNode.some(({ canInstallNode }) => !canInstallNode)) throw error;
    err.write(`${error.message}\nContinuing with the package nodejs, which the boards install with apt.\n`);
    return new Map();
  });
}

/** Loads one archive for each platform. */
async function archivesFor(
  machines: Machines,
  load: (platform: string) => Promise<NodeArchive>,
): Promise<ReadonlyMap<Machine, NodeArchive>> {
  const archives = new Map<Machine, NodeArchive>();
  for (const platform of new Set(machines.map((machine) => machine.platform))) {
    const archive = await load(platform);
    for (const machine of machines) if (machine.platform === platform) archives.set(machine, archive);
  }
  return archives;
}

/** Writes a new bench's file, and the keys that are missing. */
async function writeFolder(
  { err }: Shell,
  { bench, folder }: AdoptionPlan,
  path: string,
  newText: string | null,
): Promise<void> {
  const isTaken = [...bench.boards, ...bench.brokers].some(({ name }) => name === defaultKeyName);
  const clients = isTaken || existsSync(recordPath(folder)) ? [] : [defaultKeyName];
  const subjects = rosterOf(bench, { clients, hosts: [] });
  try {
    mkdirSync(folder, { recursive: true });
    if (newText !== null) createFile(path, newText, 0o644);
    ignorePrivateFolders(folder);
    const settings = { authorityName: `authority of ${bench.name}`, subjects, days: certificateDays, now: new Date() };
    const { warnings } = await fillKeyFolder(join(folder, "keys"), settings);
    for (const warning of warnings) err.write(`${warning}\n`);
  } catch (error) {
    throw unwritable(folder, error);
  }
}

/** Logs in as later commands will. */
async function checkLogins({ bench, folder, adoptions }: AdoptionPlan): Promise<void> {
  const hosts = rackHosts(bench, folder);
  const checks = adoptions.map(({ board }) => checkLogin(board.name, hosts.hostOf(board.name)));
  const findings = await Promise.all(checks).finally(() => hosts.close());
  const problems = findings.flat().filter(({ condition }) => condition !== "ok");
  if (problems.length === 0) return;
  const lines = problems.map(({ where, what, advice }) => printable(`${where}: ${what}. ${advice}`));
  throw new BenchFailure(`The boards run, but the bench's login does not work.\n${lines.join("\n")}`);
}

function showResult({ out }: Shell, { adoptions, founding }: AdoptionPlan, file: string): void {
  out.write(`\nAdrift runs on ${listed(adoptions.map(({ board }) => board.name))}.\n`);
  const missing = founding.missing();
  if (missing.length > 0) out.write(`These initial members are still missing: ${missing.join(", ")}.\n`);
  for (const { board } of adoptions.filter(({ board }) => !founding.founders.includes(board.name))) {
    out.write(`If ${board.name} is not a member yet, add it: "${rackCommand("members", "add", board.name)}".\n`);
  }
  const run = commandWith(["run", "cut-leader"], { bench: `rack:${file}` });
  out.write(`In half a minute, check the cluster with "${rackCommand("doctor")}". Then pull a cable: "${run}".\n`);
}
