/** Reads the folder and asks the cluster, for a plan. Changes nothing. */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { defaultConfigurationPath } from "../../../../device/board/configuration/read-configuration.ts";
import { KeysError } from "../../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../../device/transport/topics.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { readText } from "../../../base/named-files.ts";
import { patient } from "../../../base/patience.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { authorityIn } from "../../keys/authority-id.ts";
import { subjectsIn } from "../../keys/key-folder.ts";
import { findSshLogin, recordedHostKeys } from "../../keys/ssh-logins.ts";
import { type BootstrapDecision, decideBootstrap, type Intent, recordPath } from "../cards/card-record.ts";
import { surveyOf } from "../members/change.ts";
import { withCluster } from "./connect.ts";
import { boardOnDisk, type Machine, parseSettings, type Settings } from "./machine.ts";
import { newBenchText } from "./new-bench.ts";
import { type Bootstrap, type Observed, type ObservedCluster, silentCluster } from "./observed.ts";
import { recoveredBenchText } from "./recovered-bench.ts";

type Log = (line: string) => void;

const electionMsMax = 5_000;
const loginMsMax = 20_000;

/** Reads the bench's file at `path`, which the user has called `name`, and the keys beside it. */
export function observeFolder<M extends Machine>(path: string, name: string, machines: readonly M[]): Observed<M> {
  const folder = dirname(path);
  const keys = join(folder, "keys");
  const isMissing = !existsSync(path);
  const text = isMissing ? (recoveredBenchText(machines) ?? newBenchText(machines)) : readText(path, name);
  const bench = parseBench(text, name);
  const clients = subjectsIn(keys).filter(({ name, servesAt }) => servesAt === null && name !== controllerName);
  return {
    machines,
    file: { name, text, isMissing },
    bench,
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
  const { bench, machines, authority } = observed;
  if (authority === null) return observed;
  log(`Checking the cluster ${bench.cluster}`);
  const unnamed = bench.boards.filter(({ name }) => machines.every((machine) => boardOnDisk(machine) !== name));
  const hosts = rackHosts(bench, folder);
  const reading = Promise.all(unnamed.map(({ name }) => readSettings(hosts, bench, name)));
  const [reports, settings] = await Promise.all([askBoards(bench, folder, log), reading.finally(() => hosts.close())]);
  const byBoard = new Map(settings.flatMap((each) => (each === null ? [] : [[each.configuration.board, each]])));
  return { ...observed, cluster: { ...silentCluster, ...reports, settings: byBoard } };
}

function askBoards(bench: Bench, folder: string, log: Log): Promise<Omit<ObservedCluster, "settings"> | null> {
  return unlessUnreachable(() =>
    withCluster({ bench, folder, log }, async (change) => {
      const survey = await unlessUnreachable(() => surveyOf(change, patient(electionMsMax)));
      return { survey, statuses: survey?.statuses ?? (await change.cluster.statuses()), formatOf: change.formatOf };
    }),
  );
}

function readSettings(hosts: Hosts, { cluster }: Bench, board: string): Promise<Settings | null> {
  return unlessUnreachable(async () => {
    const command = asRoot(["cat", defaultConfigurationPath]);
    const settings = parseSettings((await hosts.hostOf(board).run(command, "", abortedAfter(loginMsMax))).out);
    // Copies of one card have the same host key, so another board may answer at this address.
    return settings?.configuration.board === board && settings.configuration.cluster === cluster ? settings : null;
  });
}

async function unlessUnreachable<Result>(ask: () => Promise<Result>): Promise<Result | null> {
  try {
    return await ask();
  } catch (error) {
    if (error instanceof BenchFailure || error instanceof KeysError) return null;
    throw error;
  }
}
