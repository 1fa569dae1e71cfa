/** `adrift topics`: checks the arguments, finds the cluster, executes an action and prints its result. */

import { topicConfigs } from "../../../../device/gateway/kafka/requests/configs.ts";
import { defaultTopicSettings } from "../../../../device/machine/topics/index.ts";
import { DefiniteError, IndefiniteError } from "../../../../device/mqtt/client.ts";
import { printable } from "../../../../device/printable.ts";
import { keysMeantBy } from "../../../../device/spelling/foreign-words.ts";
import { thousandsDoubt } from "../../../../device/spelling/thousands.ts";
import { amountIn, unitOfKey } from "../../../../device/spelling/units.ts";
import { suggestion } from "../../../../hardware/suggestion.ts";
import { benchCommand, clientCommand } from "../../../base/advice.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../../base/shell.ts";
import { type RunningCluster, splitAddress } from "../../../bench/cluster/access.ts";
import { readPortAddresses } from "../../../bench/local/up-file.ts";
import { servedProtocols } from "../../../bench/protocol-ports.ts";
import { rackAddresses } from "../../../bench/rack/ports.ts";
import { EventLog } from "../../../bench/running/event-log/event-log.ts";
import { type Address, Ports } from "../../../bench/running/event-log/ports.ts";
import { findCluster, keysOf, withClient } from "../../../bench/running/find-cluster.ts";
import { outcomeStatus } from "../../client/operate.ts";
import { typedText } from "../../client/typed.ts";
import { actions, type Request } from "./actions.ts";
import type { Action, TopicsOptions } from "./options.ts";

/** Longer than any name of a topic or group, and short enough for a request. */
const textLengthMax = 1_000;

/** Exits with `failed` if the action had no effect or found nothing, and with `unknown` if any part is unknown. */
export async function topics(
  shell: Shell,
  action: Action,
  name: string | undefined,
  options: TopicsOptions,
): Promise<ExitStatus> {
  const request = requestOf(action, name, options);
  const cluster = await findCluster(shell, options);
  const addresses = action === "list" ? [] : (options.address ?? addressesOf(cluster, shell.folder, options));
  const ports = new Ports(addresses, keysOf(cluster, options.as));
  const printJson = (fields: object) => shell.out.write(`${JSON.stringify({ op: action, name, ...fields })}\n`);
  try {
    const { result, lines, unknown } = await withClient(cluster, options, (client) =>
      actions[action](new EventLog(client, ports, options.timeout), request),
    );
    if (options.json === true) printJson({ type: "ok", result, unknown });
    else {
      shell.out.write(textOf(lines));
      shell.err.write(textOf(unknown));
    }
    return unknown.length === 0 ? exitStatus.done : exitStatus.unknown;
  } catch (error) {
    if (!(error instanceof DefiniteError || error instanceof IndefiniteError || error instanceof BenchFailure))
      throw error;
    const type = error instanceof IndefiniteError ? "info" : "fail";
    if (options.json === true) printJson({ type, error: error.message });
    else shell.err.write(textOf([error.message]));
    return outcomeStatus[type];
  } finally {
    ports.close();
  }
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${printable(line)}\n`).join("");
}

function requestOf(action: Action, name: string | undefined, { partitions, replicas, config }: TopicsOptions): Request {
  const needsName = action !== "list" && action !== "groups";
  if (needsName && name === undefined) {
    const what = action === "lag" ? "group" : "topic";
    throw new UserError(`Name the ${what}: ${clientCommand("topics", action, what.toUpperCase())}.`);
  }
  if (!needsName && name !== undefined) {
    const [other, what] = action === "list" ? ["describe", "topic"] : ["lag", "group"];
    throw new UserError(
      `${action} takes no name. For one ${what}: ${clientCommand("topics", other, what.toUpperCase())}.`,
    );
  }
  if (action !== "create" && (partitions ?? replicas ?? config) !== undefined) {
    throw new UserError("Only create has the options --partitions, --replicas and --config.");
  }
  if ([name ?? "", ...(config ?? [])].some(({ length }) => length > textLengthMax)) {
    throw new UserError(`A name or a setting has more than ${textLengthMax} characters. Shorten it.`);
  }
  const configs = (config ?? []).map(settingOf);
  return { name: typedText(name ?? ""), partitionCount: partitions ?? -1, replicationFactor: replicas ?? -1, configs };
}

function settingOf(text: string): { readonly name: string; readonly value: string } {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined) {
    throw new UserError(`Write --config ${printable(text)} as NAME=VALUE, such as min.insync.replicas=2.`);
  }
  const known = topicConfigs(defaultTopicSettings).map((each) => each.name);
  const doubt = name.endsWith("ratio") ? null : thousandsDoubt(value);
  if (doubt !== null) throw new UserError(printable(`--config ${name}: ${doubt}`));
  // A number alone stays text, since Kafka's numbers have 64 bits.
  const amount = /\d$/.test(value) ? Number.NaN : amountIn(value, unitOfKey(name));
  if (known.includes(name)) return { name, value: Number.isSafeInteger(amount) ? String(amount) : value };
  const option = keysMeantBy(name).find((word) => word === "partitions" || word === "replicas");
  const same = known.find((each) => keysMeantBy(each).includes(name));
  const advice =
    option === undefined ? suggestion(same ?? name, known) || ` Use: ${known.join(", ")}.` : ` Use --${option}.`;
  throw new UserError(printable(`A topic has no setting "${name}".${advice}`));
}

function addressesOf({ rack }: RunningCluster, folder: string, { broker }: TopicsOptions): readonly Address[] {
  if (broker.length > 0) {
    throw new UserError("With --broker, also name a board's port for Kafka clients: --address HOST:9092.");
  }
  if (rack !== null) {
    const served = servedProtocols(rack.bench).find(({ name }) => name === "kafka");
    if (served !== undefined) return rackAddresses(rack.bench, served);
    throw new UserError(
      `The rack ${rack.bench.name} has no port for Kafka clients. Write "protocols: { kafka: true }" in its bench.yaml, then run "${benchCommand("deploy")}".`,
    );
  }
  const addresses = readPortAddresses(folder, "kafka").map(splitAddress);
  if (addresses.length > 0) return addresses.map(({ host, port = 0 }) => ({ host, port }));
  throw new UserError(
    `The cluster in this folder has no port for Kafka clients. Remove "kafka: false" from its bench, and start it again.`,
  );
}
