/** `adrift broker`: runs one broker of a bench, or writes the configuration with which Mosquitto replaces it. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { RunningBroker } from "../../../device/broker/broker.ts";
import { startBroker } from "../../../device/broker/embedded-broker.ts";
import { requireKeysUnlessLoopback } from "../../../device/broker/loopback.ts";
import { mosquittoFiles } from "../../../device/broker/mosquitto.ts";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { printable } from "../../../device/printable.ts";
import { type Bench, type Broker, parseBench } from "../../../hardware/bench.ts";
import { initCommand } from "../../base/advice.ts";
import { commandText } from "../../base/command-text.ts";
import { untilInterrupted } from "../../base/interruption.ts";
import { findBenchHere, unwritable } from "../../base/named-files.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { keepCopy } from "../../base/whole-file.ts";

/** The options of `adrift broker`. */
export type BrokerOptions = {
  readonly bench?: string;
  readonly broker?: string;
  readonly host: string;
  readonly port?: number;
  readonly websocketPort?: number;
  readonly keys?: string;
  readonly mosquitto?: true;
  readonly print?: true;
  readonly write?: string;
};

/** Runs the broker until Ctrl-C, or writes Mosquitto's files. */
export async function broker(shell: Shell, options: BrokerOptions): Promise<ExitStatus> {
  const { name, text } = findBenchHere(options.bench, shell.folder);
  const bench = parseBench(text, name);
  const chosen = chooseBroker(bench, options.broker);
  requireKeysUnlessLoopback({ name: chosen.name, host: options.host }, options.keys !== undefined, initCommand());
  if (options.mosquitto === true) writeMosquittoFiles(shell, options, bench, chosen);
  else await runBroker(shell, options, bench, chosen);
  return exitStatus.done;
}

function chooseBroker({ name, brokers }: Bench, requested: string | undefined): Broker {
  const names = brokers.map((one) => one.name).join(", ");
  const [first, ...others] = brokers;
  if (requested === undefined && first !== undefined && others.length === 0) return first;
  if (requested === undefined)
    throw new UserError(`The bench ${name} has several brokers: add --broker with one of ${names}.`);
  const found = brokers.find((one) => one.name === requested);
  if (found === undefined) throw new UserError(`The bench ${name} has no broker ${requested}; it has ${names}.`);
  return found;
}

async function runBroker(shell: Shell, options: BrokerOptions, bench: Bench, chosen: Broker): Promise<void> {
  if (options.print === true || options.write !== undefined) {
    throw new UserError("--print and --write are for Mosquitto's files: add --mosquitto.");
  }
  const interruption = shell.noteInterruption();
  const keys = options.keys === undefined ? null : resolve(shell.folder, options.keys);
  const running = await startBroker({
    name: chosen.name,
    host: options.host,
    port: portOf(options),
    webSocketPort: options.websocketPort ?? null,
    keys: keys === null ? null : readKeys(keys, chosen.node, initCommand(keys)),
    cluster: bench.cluster,
    boards: bench.boards.map((board) => board.name),
    log: (event) => shell.err.write(`${printable(event)}\n`),
  });
  try {
    shell.out.write(`${startMessage(options, bench, chosen, running)}\n`);
    await untilInterrupted(interruption);
  } finally {
    await running.close();
  }
}

function portOf({ port, keys }: BrokerOptions): number {
  return port ?? (keys === undefined ? 1_883 : 8_883);
}

function startMessage({ host, keys }: BrokerOptions, bench: Bench, { name }: Broker, running: RunningBroker): string {
  const secure = keys === undefined ? "" : "s";
  const place = host.includes(":") ? `[${host}]` : host;
  const webSocket =
    running.webSocketPort === null ? "" : `, and for browsers at ws${secure}://${place}:${running.webSocketPort}`;
  return (
    `The broker ${name === "broker" ? "" : `${name} `}of ${bench.name} listens at mqtt${secure}://${place}:${running.port}${webSocket}, ` +
    "until Ctrl-C."
  );
}

function writeMosquittoFiles(shell: Shell, options: BrokerOptions, bench: Bench, chosen: Broker): void {
  const folder = options.write === undefined ? defaultFolder : resolve(shell.folder, options.write);
  const configurationFile = join(folder, `${chosen.name}.conf`);
  const rulesFile = join(folder, `${chosen.name}.acl`);
  const files = mosquittoFiles({
    name: chosen.name,
    host: options.host,
    port: portOf(options),
    webSocketPort: options.websocketPort ?? null,
    cluster: bench.cluster,
    boards: bench.boards.map((board) => board.name),
    keys:
      options.keys === undefined ? null : { folder: resolve(shell.folder, options.keys), name: chosen.node, rulesFile },
  });
  if (options.write === undefined) {
    shell.out.write(files.configuration);
    if (files.rules !== null) {
      shell.err.write(`The access rules belong in ${rulesFile}: --write DIR writes that file too.\n`);
    }
    return;
  }
  try {
    mkdirSync(folder, { recursive: true });
    writeKeepingEarlier(shell, configurationFile, files.configuration, 0o666);
    if (files.rules !== null) writeKeepingEarlier(shell, rulesFile, files.rules, 0o600);
  } catch (error) {
    throw unwritable(options.write, error);
  }
  shell.out.write(`Written. Start it with: ${commandText(["mosquitto", "-c", configurationFile])}\n`);
  if (files.rules === null) return;
  shell.out.write(
    `Mosquitto must be able to read its keys and ${rulesFile}: if root starts it, it runs as the user mosquitto.\n`,
  );
}

/** An earlier file may have the operator's edits, so a copy is kept. Writing in place keeps the owner, whom Mosquitto needs. */
function writeKeepingEarlier({ err }: Shell, path: string, text: string, mode: number): void {
  if (existsSync(path) && readFileSync(path, "utf8") !== text)
    err.write(`The earlier ${path} is now ${keepCopy(path)}.\n`);
  writeFileSync(path, text, { mode });
}

/** Debian's folder for Mosquitto's configuration. */
const defaultFolder = "/etc/mosquitto";
