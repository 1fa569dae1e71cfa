/** The steps of an adoption. All machines are checked before any is changed. */

import { existsSync, mkdirSync } from "node:fs";
import { isIP } from "node:net";
import { dirname, join, resolve } from "node:path";
import { printable } from "../../../../device/printable.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { readText, unwritable } from "../../../base/named-files.ts";
import { UserError } from "../../../base/shell.ts";
import { createFile } from "../../../base/whole-file.ts";
import { listed } from "../../../base/words.ts";
import { rackBrokers, splitAddress } from "../../cluster/access.ts";
import { rackHosts } from "../../cutters/hosts/command-host.ts";
import { defaultKeyName } from "../../keys/client-with-keys.ts";
import { ignorePrivateFolders } from "../../keys/git-ignore.ts";
import { fillKeyFolder } from "../../keys/key-folder.ts";
import { rosterOf } from "../../keys/roster.ts";
import { recordPath } from "../cards/card-record.ts";
import { type NodeArchive, readNodeArchive } from "../cards/node-archive.ts";
import { checkLogin } from "../doctor/logins.ts";
import { type ConnectedMachine, installBoards, runInstaller } from "./install.ts";
import { dataPath, inspect, type Machine, unresolvedOn } from "./machine.ts";
import { newBenchText } from "./new-bench.ts";
import { downloadNode, nodeReleaseUrl } from "./node-download.ts";
import { type AdoptionPlan, checkDistinct, planAdoption } from "./plan.ts";
import { type AskPassword, type Route, Session } from "./session.ts";

/** The machines of one adoption. */
export type Machines = readonly ConnectedMachine[];

type Log = (line: string) => void;

/** `bench` and `node` name files. */
export type AdoptionRequest = {
  readonly bench: string;
  readonly node?: string;
  readonly join?: true;
  readonly found?: true;
};

/** A plan, with the files that it needs on this machine. */
export type PreparedAdoption = {
  readonly plan: AdoptionPlan<ConnectedMachine>;
  readonly machines: Machines;
  /** The bench's file. */
  readonly path: string;
  /** `null` if that file exists. */
  readonly newText: string | null;
  /** The user's own archive of Node; `null` to download it. */
  readonly given: ReadonlyMap<Machine, NodeArchive> | null;
};

type Logins = {
  readonly routes: readonly Route[];
  readonly passwords: (login: string) => AskPassword;
  readonly isRemoval: boolean;
  readonly log: Log;
};

/** Logs in as root and inspects each machine. The sessions last for the time of `work`. */
export async function withMachines<Result>(
  { routes, passwords, isRemoval, log }: Logins,
  work: (machines: Machines) => Promise<Result>,
): Promise<Result> {
  const sessions: Session[] = [];
  try {
    const machines: ConnectedMachine[] = [];
    // One at a time, because SSH and sudo may prompt.
    for (const route of routes) {
      log(`Checking ${printable(route.login)}`);
      const session = new Session(route.login);
      sessions.push(session);
      await session.becomeRoot(passwords(route.login));
      if (!isRemoval) await runInstaller(session, "check");
      machines.push({ ...(await inspect(session, route)), session });
    }
    checkDistinct(machines);
    if (isRemoval) checkRemovable(machines);
    return await work(machines);
  } finally {
    await Promise.all(sessions.map((session) => session.close()));
  }
}

function checkRemovable(machines: Machines): void {
  const manual = machines.find((machine) => (machine.dataPath ?? dataPath) !== dataPath);
  if (manual !== undefined) {
    throw new UserError(
      printable(`${manual.login} keeps its data in ${manual.dataPath}. Remove Adrift there by hand.`),
    );
  }
}

/** Reads the files, relative to `base`, and changes nothing. */
export async function prepareAdoption(
  base: string,
  machines: Machines,
  options: AdoptionRequest,
): Promise<PreparedAdoption> {
  const path = resolve(base, options.bench);
  const newText = existsSync(path) ? null : newBenchText(machines);
  const bench = parseBench(newText ?? readText(path, options.bench), options.bench);
  const plan = planAdoption(bench, dirname(path), machines, options.found ? "found" : options.join ? "join" : null);
  const { node } = options;
  const given =
    node === undefined
      ? null
      : await archivesFor(machines, (platform) => readNodeArchive(resolve(base, node), node, platform));
  return { plan, machines, path, newText, given };
}

/** A name may exist only on this machine. It is no obstacle, since it may also be that of a board that is still off. */
export async function warnOfUnknownNames(
  log: Log,
  { bench, adoptions }: AdoptionPlan<ConnectedMachine>,
): Promise<void> {
  const hosts = rackBrokers(bench, true).map(({ url }) => splitAddress(new URL(url).host).host);
  for (const { machine, board } of adoptions) {
    const names = hosts.filter((host) => isIP(host) === 0 && host !== board.address);
    const unknown = await unresolvedOn(machine.session, names);
    if (unknown.length === 0) continue;
    log(`Warning: ${board.name} cannot resolve ${listed(unknown)}. Use addresses that all boards can reach.`);
  }
}

/** Writes the bench's folder, with certificates for so many `days`, and installs the boards. It can be repeated. */
export async function carryOutAdoption(log: Log, prepared: PreparedAdoption, days: number): Promise<void> {
  const { plan, machines, given } = prepared;
  const archives = given ?? (await downloadArchives(log, machines));
  await writeFolder(log, prepared, days);
  await installBoards(plan, archives, log).catch((error: unknown) => {
    if (!(error instanceof BenchFailure)) throw error;
    throw new BenchFailure(`${error.message}\nWhen that is resolved, repeat this command. No data is lost.`);
  });
  await checkLogins(plan);
}

function downloadArchives(log: Log, machines: Machines): Promise<ReadonlyMap<Machine, NodeArchive>> {
  const withoutNode = machines.filter(({ node }) => node === null);
  return archivesFor(withoutNode, (platform) => {
    log(`Downloading Node for ${printable(platform)}`);
    return downloadNode(platform, nodeReleaseUrl());
  }).catch((error: unknown) => {
    if (!(error instanceof BenchFailure) || withoutNode.some(({ canInstallNode }) => !canInstallNode)) throw error;
    log(`${error.message}\nContinuing with the package nodejs, which the boards install with apt.`);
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
async function writeFolder(log: Log, { plan, path, newText }: PreparedAdoption, days: number): Promise<void> {
  const { bench, folder } = plan;
  const isTaken = [...bench.boards, ...bench.brokers].some(({ name }) => name === defaultKeyName);
  const clients = isTaken || existsSync(recordPath(folder)) ? [] : [defaultKeyName];
  const subjects = rosterOf(bench, { clients, hosts: [] });
  try {
    mkdirSync(folder, { recursive: true });
    if (newText !== null) createFile(path, newText, 0o644);
    ignorePrivateFolders(folder);
    const settings = { authorityName: `authority of ${bench.name}`, subjects, days, now: new Date() };
    const { warnings } = await fillKeyFolder(join(folder, "keys"), settings);
    for (const warning of warnings) log(warning);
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
