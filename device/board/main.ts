/**
 * The process of a board: `node board.mjs [--config FILE]`.
 *
 * SIGTERM and SIGINT shut it down in order. After an unexpected error it logs the error and exits immediately, so that
 * its supervisor restarts it. This is safe, because the Raft log is on the disk.
 */

import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { messageOf, stackOf } from "../errors.ts";
import { protocols } from "../gateway/protocols.ts";
import { printableLines } from "../printable.ts";
import { BoardRuntime } from "./board-runtime.ts";
import type { BoardConfiguration } from "./configuration/configuration.ts";
import { defaultConfigurationPath, readBoardConfiguration } from "./configuration/read-configuration.ts";
import { provision } from "./disk/data-folder.ts";
import { findUnfitStorage, type UnfitStorage } from "./disk/unfit-storage.ts";
import { adaptGarbageCollection } from "./garbage-collection.ts";
import { memoryBytesHere } from "./memory.ts";
import type { Order, OrderReport } from "./orders.ts";
import { reportRefusal } from "./refusal.ts";
import { createLog, type Log } from "./telemetry/log.ts";
import { version } from "./version.ts";

const exitStatus = { failed: 1, usage: 64, fault: 70 } as const;
/** The process exits after this time even if the shutdown is not complete. */
const shutdownMsMax = 1_900;
/** How long a board reports an absent disk before it exits. Only a restart gives it a sandbox with that disk. */
const absentDiskMs = 10_000;
/** Only the installer of a rack's boards writes this file, and has done so in every release. */
const installedNamePath = "/etc/adrift/name";

const usage = `Usage: node board.mjs [--config FILE]

  --config FILE  the board's configuration (default: ${defaultConfigurationPath})
  --provision    prepare an empty data directory to bootstrap the cluster, then exit
  --orders       accept orders from the parent process, for benches of local processes
  --lacks        report requests that a service lacks to the parent process
  --version      print the version
`;

async function main(): Promise<void> {
  adaptGarbageCollection(memoryBytesHere());
  const options = readOptions();
  if (options === null) return;
  const configuration = readConfiguration(options.config);
  if (configuration === null) return;
  if (options.provision) return await provisionData(configuration);
  const log = createLog(configuration.logLevel, configuration.board);
  exitOnUnexpectedErrors(log);
  try {
    const unfit = isServiceOfRack(options) ? findUnfitStorage(configuration.data) : null;
    await (unfit === null ? run(configuration, log, options) : refuse(configuration, log, unfit));
  } catch (error) {
    log.fatal({ reason: messageOf(error) }, "this board cannot start");
    print("stderr", `${messageOf(error)}\n`);
    process.exit(exitStatus.failed);
  }
}

/** Whether systemd has started the board that `adrift flash` or `adrift adopt` has installed. Other boards may use any folder. */
function isServiceOfRack({ config }: Options): boolean {
  return (
    process.env["NOTIFY_SOCKET"] !== undefined && config === defaultConfigurationPath && existsSync(installedNamePath)
  );
}

async function refuse(configuration: BoardConfiguration, log: Log, { kind, reason }: UnfitStorage): Promise<void> {
  log.fatal({ reason }, "this board does not take part");
  shutDownOnSignals(await reportRefusal({ configuration, log, environment: process.env }, reason), log);
  if (kind === "absent") setTimeout(() => process.exit(exitStatus.failed), absentDiskMs);
}

async function run(configuration: BoardConfiguration, log: Log, options: Options): Promise<void> {
  const runtime = await BoardRuntime.open({
    configuration,
    log,
    acceptsOrders: options.orders,
    ...(options.lacks && { onLack: (lack, isGuess = false) => report({ type: "lack", lack, isGuess }) }),
    // A board with a parent process is supervised by the parent, not by systemd.
    ...(process.send === undefined ? { environment: process.env } : {}),
    stopped: (reason) => {
      log.fatal({ reason }, "this board cannot continue");
      process.exit(exitStatus.failed);
    },
  });
  shutDownOnSignals(() => runtime.shutDown(), log);
  if (process.send !== undefined) followParent(runtime, options.orders);
  const { boot, brokerPort: port, metricsPort, ports } = runtime;
  const protocolPorts = Object.fromEntries(protocols.map(({ name }) => [`${name}Port`, ports.get(name) ?? null]));
  log.info({ version, boot, port, metricsPort, ...protocolPorts }, "started");
}

type Options = Readonly<{ config: string; orders: boolean; lacks: boolean; provision: boolean }>;

function readOptions(): Options | null {
  try {
    const { values } = parseArgs({
      options: {
        config: { type: "string", default: defaultConfigurationPath },
        provision: { type: "boolean", default: false },
        orders: { type: "boolean", default: false },
        lacks: { type: "boolean", default: false },
        version: { type: "boolean", default: false },
        help: { type: "boolean", default: false },
      },
    });
    if (!values.version && !values.help) return values;
    print("stdout", values.version ? `${version}\n` : usage);
  } catch (error) {
    print("stderr", `${messageOf(error)}\n\n${usage}`);
    process.exitCode = exitStatus.usage;
  }
  return null;
}

function readConfiguration(path: string): ReturnType<typeof readBoardConfiguration> | null {
  try {
    return readBoardConfiguration(path, process.env);
  } catch (error) {
    print("stderr", `${messageOf(error)}\n`);
    process.exitCode = exitStatus.usage;
    return null;
  }
}

/** Without this, a board with an empty data folder assumes that it lost its disk, and asks to join the cluster. */
async function provisionData(configuration: BoardConfiguration): Promise<void> {
  const { board, cluster, data, founders } = configuration;
  const unlisted = founders.find((member) => !configuration.boards.some(({ name }) => name === member));
  if (unlisted !== undefined) {
    print("stderr", `The initial member ${unlisted} is not in \`boards\`. Add it there, or correct \`founders\`.\n`);
    process.exitCode = exitStatus.usage;
    return;
  }
  if (!founders.includes(board)) {
    print(
      "stderr",
      `${board} is not an initial member of the cluster, so it needs no --provision: start it, and the others will admit it.\n`,
    );
    process.exitCode = exitStatus.usage;
    return;
  }
  try {
    await provision(data, { cluster, board, founders });
    print(
      "stdout",
      `${data} is ready: ${board} will bootstrap the cluster ${cluster} with the other initial members.\n`,
    );
  } catch (error) {
    print("stderr", `${messageOf(error)}\n`);
    process.exitCode = exitStatus.failed;
  }
}

function exitOnUnexpectedErrors(log: Log): void {
  const exit = (error: unknown): void => {
    log.fatal({ error: stackOf(error) }, "internal error");
    process.exit(exitStatus.fault);
  };
  process.on("uncaughtException", exit);
  process.on("unhandledRejection", exit);
}

function shutDownOnSignals(close: () => Promise<void>, log: Log): void {
  let isShuttingDown = false;
  const shutDown = (signal: string): void => {
    if (isShuttingDown) return;
    isShuttingDown = true;
    log.info({ signal }, "shutting down");
    setTimeout(() => process.exit(exitStatus.failed), shutdownMsMax).unref();
    void close().then(() => process.exit(0));
  };
  process.on("SIGTERM", shutDown);
  process.on("SIGINT", shutDown);
}

/** Reports the start to the parent process, exits when the parent closes the channel, and executes its orders. */
function followParent(runtime: BoardRuntime, acceptsOrders: boolean): void {
  process.on("disconnect", () => process.exit(0));
  if (acceptsOrders) {
    // Only the parent, which runs the same software, writes to the channel, so orders need no validation.
    process.on("message", (order: Order) => {
      void runtime.execute(order).then(() => report({ type: "done", order: order.type }));
    });
  }
  report({ type: "started", brokerPort: runtime.brokerPort });
}

function report(message: OrderReport): void {
  process.send?.(message);
}

function print(stream: "stdout" | "stderr", text: string): void {
  process[stream].write(printableLines(text));
}

await main();
