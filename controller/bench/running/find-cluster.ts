/** Finds the cluster that a command's options name, and connects to it. */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { isProcessIdInUse } from "../../../device/board/disk/process-identity.ts";
import {
  ConnectError,
  type ConnectedClient,
  type ConnectOptions,
  connect,
  DefiniteError,
  IndefiniteError,
  type Keys,
} from "../../../device/mqtt/client.ts";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { printable } from "../../../device/printable.ts";
import { otherKeysCure, otherKeysText } from "../../../device/replica/data-directory/obstacles.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { benchCommand, initCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";
import { adrift } from "../../base/invocation.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import { type RunningCluster, rackBrokers } from "../cluster/access.ts";
import { machinesWithOtherKeys, otherKeysAdvice } from "../cluster/other-keys.ts";
import { defaultKeyName } from "../keys/client-with-keys.ts";
import { readUpFile } from "../local/up-file.ts";
import { clientOfCopy } from "./client-copy.ts";
import { chooseRack, type Rack } from "./find-rack.ts";

/** What names a cluster, and how to connect to it. */
export type ClusterOptions = {
  /** The brokers' addresses; empty for the cluster that runs in this folder. */
  readonly broker: readonly string[];
  /** The file of a rack's bench. */
  readonly bench?: string;
  readonly cluster?: string;
  readonly keys?: string;
  readonly as?: string;
  /** The advice for brokers that are only slow, of a command without `--timeout`. */
  readonly slowAdvice?: string;
  /** In milliseconds. */
  readonly timeout: number;
};

/** The cluster that the options name, or else that of this folder. @throws {UserError} if there is none. */
export async function findCluster(
  shell: Pick<Shell, "folder" | "err">,
  { broker, cluster, bench, keys: given }: ClusterOptions,
): Promise<RunningCluster> {
  const keys = given === undefined ? null : resolve(shell.folder, given);
  if (bench !== undefined && (broker.length > 0 || cluster !== undefined)) {
    throw new UserError("--bench includes the brokers: leave out --broker and --cluster, or --bench.");
  }
  if (broker.length === 0) {
    const local = runningIn(shell.folder);
    const rack = await chooseRack(shell, bench, local !== null);
    const running = rack === null ? local : clusterOn(rack, keys);
    if (running === null) {
      throw new UserError(
        `No cluster runs in this folder. Start one with ${adrift} up, or name brokers with --broker, or a rack with --bench.`,
      );
    }
    if (cluster === undefined || cluster === running.cluster) return { ...running, keys: keys ?? running.keys };
    throw new UserError(
      `The cluster in this folder is ${running.cluster}, not ${cluster}: name the brokers of ${cluster} with --broker.`,
    );
  }
  if (cluster === undefined) throw new UserError("Name the cluster too: --cluster NAME, as in its bench.yaml.");
  const brokers = broker.map((url) => ({ name: url.replace(/^mqtts?:\/\//, ""), url }));
  return { cluster, brokers, boards: [], keys, rack: null };
}

function clusterOn({ bench, folder }: Rack, keys: string | null): RunningCluster {
  const beside = join(folder, "keys");
  const found = keys ?? (existsSync(beside) ? beside : null);
  return {
    cluster: bench.cluster,
    brokers: rackBrokers(bench, found !== null),
    boards: bench.boards.map((board) => board.name),
    keys: found,
    rack: { bench, folder },
  };
}

/**
 * Connects to it for the time of `use`. A `name` also chooses the keys, unless `--as` does.
 *
 * @throws {UserError} if the options are wrong.
 * @throws {BenchFailure} if no broker answers.
 */
export async function withClient<Result>(
  target: RunningCluster,
  { as, timeout, slowAdvice = "If they are only slow, raise --timeout." }: ClusterOptions,
  use: (client: ConnectedClient) => Promise<Result>,
  settings: Pick<ConnectOptions, "name" | "retryAfterMs"> = {},
): Promise<Result> {
  const keys = keysOf(target, as, settings.name);
  const client = await connect({
    cluster: target.cluster,
    brokers: target.brokers.map(({ url }) => url),
    deadlineMs: timeout,
    ...settings,
    ...(keys === null ? {} : { keys }),
  }).catch(async (error: unknown) => {
    if (!(error instanceof ConnectError)) throw error;
    if (error.reason === "options") throw new UserError(error.message);
    throw new BenchFailure(await whyUnconnected(target, error, slowAdvice));
  });
  try {
    return await use(client);
  } catch (error) {
    if (error instanceof DefiniteError || error instanceof IndefiniteError)
      error.message += otherKeysNote(client) || replacedNote(client);
    throw error;
  } finally {
    await client.close();
  }
}

async function whyUnconnected(
  { keys, rack }: RunningCluster,
  { message, hasOtherKeys }: ConnectError,
  slowAdvice: string,
): Promise<string> {
  if (hasOtherKeys) return `${message} ${otherKeysCure(benchCommand)}`;
  // A client without keys has tried another port, and has seen no certificate.
  const machines = keys === null && rack !== null ? await machinesWithOtherKeys(rack.bench, rack.folder) : [];
  if (machines.length === 0) return `${message} ${slowAdvice}`;
  return `${otherKeysText(machines)}: this folder has none. Use the folder that has them. If it is lost, see docs/guide/keys.md.`;
}

/** Sentences to append to a failure, if no board has replied and the leader may have other keys. */
function otherKeysNote(client: ConnectedClient): string {
  const names = client.brokers().flatMap(({ foreignName }) => foreignName ?? []);
  if (names.length === 0 || client.answeredBy() !== null) return "";
  return ` ${otherKeysAdvice(names.map((name) => printable(name)))}`;
}

/** Sentences to append to a failure, if the running boards are all replaced. Such boards take no requests, so none replies. */
function replacedNote(client: ConnectedClient): string {
  const running = new Map<string, boolean>();
  client.onStatus(({ from, status }) => status !== null && running.set(from, status.replacedBy !== undefined))();
  const [board] = [...running.keys()].sort();
  if (board === undefined || [...running.values()].includes(false)) return "";
  const recover = benchCommand("recover", "--from", board);
  return ` Another cluster has replaced this one. Start that cluster, or go back to this one with "${recover}".`;
}

/** The keys of the name that `--as` gives; `null` for a cluster without keys. A client's copy of a rack's folder needs no `--as`. */
export function keysOf(
  { keys, boards, rack }: RunningCluster,
  as: string | undefined,
  byDefault?: string,
): Keys | null {
  if (keys === null) {
    if (as === undefined) return null;
    throw new UserError("--as needs --keys, the folder of the keys.");
  }
  const name = as ?? byDefault ?? (rack && clientOfCopy(keys, rack.bench)) ?? defaultKeyName;
  return readKeys(keys, name, initCommand(keys, [controllerName, ...boards].includes(name) ? undefined : name));
}

/** The cluster of the `adrift up` that runs in a folder, or `null`. */
export function runningIn(folder: string): RunningCluster | null {
  const running = readUpFile(folder);
  return running !== null && isProcessIdInUse(running.pid) ? { ...running, boards: [], rack: null } : null;
}
