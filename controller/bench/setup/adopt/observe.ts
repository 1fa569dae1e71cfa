/** Reads the folder and asks the cluster, for a plan. Changes nothing. */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { collectStatuses } from "../../../../device/mqtt/collect-statuses.ts";
import { KeysError } from "../../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../../device/transport/topics.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { readText } from "../../../base/named-files.ts";
import { patient } from "../../../base/patience.ts";
import { version } from "../../../base/version.ts";
import { rackAccess } from "../../cluster/access.ts";
import { boardsWithOtherKeys } from "../../cluster/other-keys.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { authorityIn } from "../../keys/authority-id.ts";
import { subjectsIn } from "../../keys/key-folder.ts";
import { findSshLogin, recordedHostKeys } from "../../keys/ssh-logins.ts";
import { rejectsLogin } from "../../running/rejected-login.ts";
import { type BootstrapDecision, decideBootstrap, type Intent, recordPath } from "../cards/card-record.ts";
import { surveyOf } from "../members/change.ts";
import { withCluster } from "./connect.ts";
import { readInstallation } from "./machines/installation.ts";
import type { Machine } from "./machines/machine.ts";
import { withAmendedBench } from "./plan/amendments.ts";
import { newBenchText } from "./plan/new-bench.ts";
import { type Bootstrap, type Observed, type ObservedCluster, type Resident, silentCluster } from "./plan/observed.ts";
import { recoveredBenchText } from "./plan/recovered-bench.ts";

type Log = (line: string) => void;

const electionMsMax = 5_000;
const loginMsMax = 20_000;
/** Boards publish their status every second. */
const statusMsMax = 2_000;

/** Reads the bench's file at `path`, which the user has called `name`, and the keys beside it. */
export function observeFolder<M extends Machine>(path: string, name: string, machines: readonly M[]): Observed<M> {
  const folder = dirname(path);
  const keys = join(folder, "keys");
  const stored = existsSync(path) ? readText(path, name) : null;
  const text = stored ?? recoveredBenchText(machines) ?? newBenchText(machines);
  const bench = parseBench(text, name);
  const clients = subjectsIn(keys).filter(({ name, servesAt }) => servesAt === null && name !== controllerName);
  return {
    machines,
    file: { name, stored, text, amendments: [] },
    bench,
    version,
    authority: authorityIn(keys),
    clients: clients.map(({ name }) => name),
    hostKeys: new Map(bench.boards.map(({ name }) => [name, recordedHostKeys(folder, name)])),
    cluster: silentCluster,
  };
}

/** Reads the record of the boards' first logs. `decision` extends it. */
export function observeBootstrap(
  folder: string,
  { bench, machines }: Observed,
  intent: Intent,
): { readonly bootstrap: Bootstrap; readonly decision: BootstrapDecision } {
  const isRecorded = existsSync(recordPath(folder));
  const hasLogins = bench.boards.some(({ name }) => findSshLogin(folder, name) !== null);
  const isRecordLost = !isRecorded && (hasLogins || machines.some(({ data }) => data === "used"));
  const chosen = intent ?? (isRecordLost ? "join" : null);
  // Unlike a second card, a repeat needs no choice: the machines show what they have.
  const renewed = chosen === "found" ? bench.boards.map(({ name }) => name) : [];
  const decision = decideBootstrap(folder, bench, renewed, chosen);
  const hasBegun = chosen === null ? isRecorded : chosen === "join";
  const missing = decision.missing().filter(decision.bootstraps);
  return { bootstrap: { hasBegun, founders: decision.founders, missing }, decision };
}

/** Adds what the cluster reports. A cluster that is down is no error, since the plan may be what brings it back. */
export async function observeCluster<M extends Machine>(
  folder: string,
  observed: Observed<M>,
  log: Log,
): Promise<Observed<M>> {
  const ask = async (known: Observed<M>): Promise<Observed<M>> =>
    known.authority === null ? known : { ...known, cluster: await askCluster(known.bench, folder, log) };
  if (observed.authority !== null) log(`Checking the cluster ${observed.bench.cluster}`);
  const first = await ask(observed);
  const amended = withAmendedBench(first);
  // The boards may have named members and addresses that the file lacks.
  return amended === first ? first : await ask(amended);
}

async function askCluster(bench: Bench, folder: string, log: Log): Promise<ObservedCluster> {
  const [reports, boots, residents, otherKeys] = await Promise.all([
    askBoards(bench, folder, log),
    unlessUnreachable(() => collectBoots(bench, folder)),
    readResidents(bench, folder),
    findOtherKeys(bench, folder),
  ]);
  return { ...silentCluster, ...reports, ...(boots && { boots }), residents, otherKeys };
}

function askBoards(
  bench: Bench,
  folder: string,
  log: Log,
): Promise<Pick<ObservedCluster, "survey" | "statuses"> | null> {
  return unlessUnreachable(() =>
    withCluster({ bench, folder, log }, async (change) => {
      const survey = await unlessUnreachable(() => surveyOf(change, patient(electionMsMax)));
      return { survey, statuses: survey?.statuses ?? (await change.cluster.statuses()) };
    }),
  );
}

/** A board shows its keys by its broker, or else by its SSH server. */
async function findOtherKeys(bench: Bench, folder: string): Promise<readonly string[]> {
  const brokerless = bench.boards.filter(({ name }) => bench.brokers.every(({ node }) => node !== name));
  const rejecting = brokerless.map(async ({ name }) => ((await rejectsLogin({ bench, folder }, name)) ? [name] : []));
  return (await Promise.all([boardsWithOtherKeys(bench, folder), ...rejecting])).flat();
}

async function collectBoots(bench: Bench, folder: string): Promise<ObservedCluster["boots"]> {
  const listening = { cluster: bench.cluster, name: controllerName, ...rackAccess(bench, folder) };
  const all = await collectStatuses(listening, patient(statusMsMax));
  // A copy of a card reports too, until it has noticed its original. It never gets a leader.
  const led = all.filter(({ status }) => status?.leader !== null);
  return new Map([...all, ...led].map(({ from, boot }) => [from, boot]));
}

async function readResidents(bench: Bench, folder: string): Promise<ObservedCluster["residents"]> {
  const hosts = rackHosts(bench, folder);
  const reading = bench.boards.map(async ({ name }): Promise<readonly (readonly [string, Resident])[]> => {
    const resident = await unlessUnreachable(() => readResident(hosts, bench, name));
    return resident === null ? [] : [[name, resident]];
  });
  return new Map((await Promise.all(reading).finally(() => hosts.close())).flat());
}

async function readResident(hosts: Hosts, { cluster }: Bench, board: string): Promise<Resident | null> {
  const { settings, ...rest } = await readInstallation(
    async (command) => (await hosts.hostOf(board).run(asRoot(command), "", abortedAfter(loginMsMax))).out,
  );
  // Copies of one card have the same host key, so another board may answer at this address.
  const isThatBoard = settings?.configuration.board === board && settings.configuration.cluster === cluster;
  return isThatBoard ? { ...rest, settings } : null;
}

async function unlessUnreachable<Result>(ask: () => Promise<Result>): Promise<Result | null> {
  try {
    return await ask();
  } catch (error) {
    if (error instanceof BenchFailure || error instanceof KeysError) return null;
    throw error;
  }
}
