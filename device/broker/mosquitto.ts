/**
 * Generates the files with which Mosquitto 2 serves as a broker of a bench: its configuration and, with keys, its
 * access rules, from the same table that the embedded broker uses.
 */

import { keyFiles } from "../mqtt/read-keys.ts";
import { printable } from "../printable.ts";
import { controllerName } from "../transport/topics.ts";
import { BrokerError } from "./broker.ts";
import { brokerLimits } from "./broker-limits.ts";
import { requireKeysUnlessLoopback } from "./loopback.ts";
import { rules, topicsFor } from "./permissions.ts";

/** Settings for Mosquitto's files. Paths are copied unchanged, so they should be absolute. */
export type MosquittoSettings = {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** The port for MQTT over WebSocket, if Mosquitto was built with it (Debian 12's was not); `null`: none. */
  readonly webSocketPort: number | null;
  readonly cluster: string;
  readonly boards: readonly string[];
  /** The broker's own keys, or those of the board that it runs on. `null`: no keys, loopback only. */
  readonly keys: { readonly folder: string; readonly name: string; readonly rulesFile: string } | null;
};

/** The texts of the files; `rules` is Mosquitto's `acl_file`, and `null` without keys. */
export type MosquittoFiles = { readonly configuration: string; readonly rules: string | null };

/**
 * Generates both texts.
 *
 * @throws {BrokerError} if there are no keys and the address is not loopback, or if the file cannot hold the address or a path.
 */
export function mosquittoFiles(settings: MosquittoSettings): MosquittoFiles {
  const { keys, cluster, boards } = settings;
  requireWritable(settings);
  requireKeysUnlessLoopback(settings, keys !== null);
  return {
    configuration: `${configurationLines(settings).join("\n")}\n`,
    rules: keys === null ? null : `${ruleLines(cluster, boards).join("\n")}\n`,
  };
}

/** Mosquitto's format has no quotes and no escapes: a value ends with its line, and an address with a space. */
function requireWritable({ host, keys }: MosquittoSettings): void {
  if (!/^[\w.:%-]+$/.test(host)) {
    throw new BrokerError(`"${printable(host)}" is not an IP address or a host name. Give one such as 127.0.0.1.`);
  }
  for (const path of keys === null ? [] : [keys.folder, keys.rulesFile]) {
    if (printable(path) === path) continue;
    throw new BrokerError(
      `${printable(path)}: Mosquitto's configuration cannot hold a path with a line break or another control character. ` +
        "Rename the folder, or choose another.",
    );
  }
}

function configurationLines(settings: MosquittoSettings): readonly string[] {
  const { name, host, port, webSocketPort, cluster } = settings;
  return [
    `# Mosquitto as "${name}", a broker of the cluster ${cluster}. Start it with: mosquitto -c <this file>`,
    "# Each connection needs an open file: raise LimitNOFILE in its systemd unit.",
    "",
    "# The boards store all state themselves, so the broker starts empty.",
    "persistence false",
    "",
    "# Send small packets without waiting for earlier ones to be acknowledged.",
    "set_tcp_nodelay true",
    "",
    `max_packet_size ${brokerLimits.packetBytesMax}`,
    `max_inflight_messages ${brokerLimits.inFlightMax}`,
    "queue_qos0_messages false",
    `max_queued_bytes ${brokerLimits.waitingBytesMax}`,
    "max_queued_messages 100",
    "persistent_client_expiration 1h",
    "",
    "sys_interval 0",
    "log_dest stderr",
    "log_type error",
    "log_type warning",
    "log_type notice",
    "connection_messages true",
    "",
    ...listenerLines(settings, port, host, "mqtt"),
    "",
    "# For all listeners. Do not combine this file with one that has separate settings for each listener.",
    ...accessLines(settings),
    ...(webSocketPort === null ? [] : ["", ...listenerLines(settings, webSocketPort, host, "websockets")]),
  ];
}

/** These apply to all listeners. Mosquitto 2.1 deprecates `acl_file` for a plugin that 2.0 lacks, and accepts it until 3.0. */
function accessLines({ keys }: MosquittoSettings): readonly string[] {
  if (keys === null) return ["# Only programs of this machine can connect.", "allow_anonymous true"];
  return ["allow_anonymous false", `acl_file ${keys.rulesFile}`];
}

function listenerLines(
  { keys }: MosquittoSettings,
  port: number,
  host: string,
  protocol: "mqtt" | "websockets",
): readonly string[] {
  const head = [`listener ${port} ${host}`, `protocol ${protocol}`, `max_connections ${connectionsMax}`];
  if (keys === null) return head;
  const files = keyFiles(keys.folder, keys.name);
  return [
    ...head,
    "# Clients need a certificate of this authority. The name in it is their user name.",
    `cafile ${files.authority}`,
    `certfile ${files.certificate}`,
    `keyfile ${files.privateKey}`,
    "tls_version tlsv1.2",
    "require_certificate true",
    "use_identity_as_username true",
  ];
}

/** High, because Mosquitto also counts connections that have sent nothing. */
const connectionsMax = 16_384;

/** `pattern` lines apply to all users, with `%u` for the user's name; lines below `user` apply to that user. */
function ruleLines(cluster: string, boards: readonly string[]): readonly string[] {
  const access = { publish: "write", subscribe: "read" } as const;
  const linesFor = (role: "board" | "controller", self: string): readonly string[] => [
    "",
    `user ${self}`,
    ...rules
      .filter((rule) => rule.role === role)
      .map((rule) => `topic ${access[rule.may]} ${topicsFor(rule, cluster, self)}`),
  ];
  return [
    `# Permissions on the brokers of the cluster ${cluster}.`,
    "# Mosquitto warns about patterns without %u. They are intended: they apply to all clients with a certificate.",
    ...rules
      .filter((rule) => rule.role === "client")
      .map((rule) => `pattern ${access[rule.may]} ${topicsFor(rule, cluster, "%u")}`),
    ...boards.flatMap((board) => linesFor("board", board)),
    ...linesFor("controller", controllerName),
  ];
}
