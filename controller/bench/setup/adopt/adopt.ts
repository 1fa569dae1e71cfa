/**
 * An adoption from its logins to its end: observe, plan, execute. All machines are checked before any is changed.
 * `machines/` logs in to a Pi and describes it. `plan/` decides from that alone, without touching anything.
 */

import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { printable } from "../../../../device/printable.ts";
import { UserError } from "../../../base/shell.ts";
import { getBoardNode, type NodeFile } from "../node/board-node.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import { execute, installedMachines } from "./execute.ts";
import { checkNetwork } from "./firewall.ts";
import { hostNameWarnings } from "./host-names.ts";
import { type ConnectedMachine, type Installer, runInstaller } from "./install.ts";
import { dataPath } from "./machines/installation.ts";
import { inspect } from "./machines/machine.ts";
import { type AskPassword, type Route, Session } from "./machines/session.ts";
import { observeBootstrap, observeCluster, observeFolder } from "./observe.ts";
import { refuse } from "./plan/obstacles.ts";
import { type Permissions, planAdoption } from "./plan/plan.ts";
import { planRemoval, planUninstall } from "./plan/removal-plan.ts";
import type { Plan } from "./plan/steps.ts";

/** The machines of one adoption. */
export type Machines = readonly ConnectedMachine[];

type Log = (line: string) => void;

/** `bench` and `node` name files. */
export type AdoptionRequest = Permissions & {
  readonly bench: string;
  readonly node?: string;
  readonly join?: true;
  readonly keepMembers?: true;
};

/** Where a command runs. Files are relative to `base`, and new certificates last for so many `days`. */
export type Surroundings = { readonly base: string; readonly days: number; readonly log: Log };

/** A plan, and the way to carry it out. */
export type Prepared = { readonly plan: Plan; carryOut(): Promise<void> };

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
      const session = new Session(route.login, log);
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

function checkDistinct(machines: Machines): void {
  for (const [at, { identity, login }] of machines.entries()) {
    const twin = machines.slice(0, at).find((other) => other.identity === identity);
    if (twin === undefined) continue;
    throw new UserError(printable(`${twin.login} and ${login} are the same machine. Name each machine once.`));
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

/** Plans an installation, and changes nothing. */
export async function prepareAdoption(
  machines: Machines,
  request: AdoptionRequest,
  { base, days, log }: Surroundings,
): Promise<Prepared> {
  const { path, folder, files } = observeBench(base, request.bench, machines);
  const { bootstrap, decision } = observeBootstrap(
    folder,
    files,
    request.found ? "found" : request.join ? "join" : null,
  );
  const observed = bootstrap.hasBegun || request.found ? await observeCluster(folder, files, log) : files;
  const plan = planAdoption(observed, bootstrap, request);
  const { node } = request;
  const given = node === undefined ? null : await archivesFor(machines, { path: resolve(base, node), name: node }, log);
  const { bench, steps } = plan;
  return {
    plan: { ...plan, notes: [...plan.notes, ...(await checkSurroundings(plan, folder, log))] },
    async carryOut() {
      const archives =
        given ??
        (await archivesFor(
          machines.filter((machine) => machine.node === null),
          null,
          log,
        ));
      await execute(steps, { bench, folder, path, days, archives, record: decision.note, log });
    },
  };
}

/** Plans a removal, and changes nothing. */
export async function prepareRemoval(
  machines: Machines,
  request: AdoptionRequest,
  { base, days, log }: Surroundings,
): Promise<Prepared> {
  const { path, folder, files } = observeBench(base, request.bench, machines);
  const asksCluster = existsSync(path) && request.keepMembers !== true;
  const plan = asksCluster ? planRemoval(await observeCluster(folder, files, log)) : planUninstall(files);
  // No step installs a board, so there is no archive, and nothing to record.
  const executor = { bench: plan.bench, folder, path, days, archives: new Map(), record: () => undefined, log };
  return { plan, carryOut: () => execute(plan.steps, executor) };
}

/** Locates the bench's file, and reads it with the records beside it. */
function observeBench(base: string, file: string, machines: Machines) {
  const path = resolve(base, file);
  return { path, folder: dirname(path), files: observeFolder(path, file, machines) };
}

/** Returns the warnings about ports and names. @throws {UserError} if the boards could not reach each other */
async function checkSurroundings(
  { bench, steps }: Plan<ConnectedMachine>,
  folder: string,
  log: Log,
): Promise<readonly string[]> {
  log("Checking ports and names");
  const named = installedMachines(steps);
  const { obstacles, warnings } = await checkNetwork(bench, named, folder);
  const names = await Promise.all([...named].map(([board, machine]) => hostNameWarnings(bench, board, machine)));
  const all = [...warnings, ...names.flat()];
  // A warning may explain an obstacle.
  if (obstacles.length > 0) refuse([...obstacles, ...all]);
  return all;
}

/** Reads or downloads one archive for each platform. */
async function archivesFor(machines: Machines, file: NodeFile | null, log: Log): Promise<Installer["archives"]> {
  const archives = new Map<string, NodeArchive>();
  for (const platform of new Set(machines.map((machine) => machine.platform))) {
    const archive = await getBoardNode(platform, file, log);
    for (const machine of machines) if (machine.platform === platform) archives.set(machine.identity, archive);
  }
  return archives;
}
