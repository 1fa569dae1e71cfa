/**
 * Creates the boards and brokers of a bench as processes of this computer, with their files and logs, without starting them.
 * The kind of bench decides how they are connected.
 */

import { accessSync, constants, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { totalmem } from "node:os";
import { join, resolve } from "node:path";
import type { BoardConfiguration } from "../../../device/board/configuration/configuration.ts";
import type { Advertised, ListenAddress } from "../../../device/board/configuration/enabled-ports.ts";
import { folderError } from "../../../device/board/disk/data-folder-error.ts";
import { makeFolder } from "../../../device/board/disk/folder.ts";
import { type FolderLock, takeFolderLock } from "../../../device/board/disk/folder-lock.ts";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import type { Copies } from "../../../device/removal/index.ts";
import type { Bench, Board, Broker, NodeName } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import type { BoardDisks } from "../disks/board-disks.ts";
import { configurePorts, type ServedProtocol } from "../protocol-ports.ts";
import { writeConfiguration } from "./board-files.ts";
import { BoardProcess, type BoardSettings } from "./board-process.ts";
import { createBrokerProcess, type Endpoint } from "./broker-process.ts";
import { initCluster } from "./init-cluster.ts";
import { LogFile } from "./log-file.ts";
import { findPrograms } from "./programs.ts";
import type { ProcessChange, SupervisedProcess } from "./supervised-process.ts";

/** The settings of boards and brokers as processes of this computer. */
export type MachineSettings = {
  readonly bench: Bench;
  readonly raft?: BoardConfiguration["raft"];
  /** Whether a board with a damaged log joins again by itself, instead of waiting for a person. */
  readonly rejoinAfterDamage?: boolean;
  /** Boards whose data is set aside, so that they join with an empty disk. */
  readonly rejoin?: readonly NodeName[];
  /** Whether the bench starts although some of its boards do not, as a rack does. */
  readonly startsWithoutAll?: boolean;
  /** The folder of keys for TLS with client certificates; `null` for plain connections on loopback only. */
  readonly keys?: string | null;
  readonly logLevel?: BoardConfiguration["logLevel"];
  readonly onLack?: BoardSettings["onLack"];
  readonly onEvent: (event: MachineEvent) => void;
};

/** An event of a machine. */
export type MachineEvent =
  | {
      /** A board starts with an empty disk in an existing cluster. */
      readonly kind: "joins";
      readonly board: string;
      /** Whether it was an initial member, which has therefore lost its data. */
      readonly isInitialMember: boolean;
      /** The partitions that no other board has, if there are any. */
      readonly kept?: readonly Copies[];
    }
  /** A board is no member any more. `movedTo` has its folder; `null` if the bench still has the board. */
  | { readonly kind: "removed"; readonly board: string; readonly movedTo: string | null }
  | { readonly kind: "process"; readonly name: string; readonly change: ProcessChange };

/** The folders, addresses and network of a bench's processes. */
export type HostLayout = {
  /** The folder of the boards' data and all logs. */
  readonly folder: string;
  /** A temporary folder, removed with the bench. */
  readonly runFolder: string;
  readonly cleanup: CleanupProcess;
  /** Without them, a power cut only kills. */
  readonly disks?: BoardDisks | null;
  /** The address and ports of a broker. */
  endpointOf(broker: Broker): Endpoint;
  /** The brokers' addresses for a board. */
  brokersFor(board: NodeName): BoardConfiguration["brokers"];
  /** Where a board listens for the clients of a protocol. */
  listenAddressOf(protocol: ServedProtocol, board: NodeName): ListenAddress;
  /** The addresses that a board gives to the clients of a protocol. */
  advertisedBy(protocol: ServedProtocol, board: NodeName): Advertised;
  /** The network interfaces that a board watches; empty for all that have a cable. */
  interfacesOf(board: NodeName): readonly string[];
  /** A prefix of the command line, such as one that enters a machine's network namespace. */
  commandOn(machine: NodeName): readonly string[];
  /** Takes the cables of a board or switch down when it loses its power, and up again when it regains it. */
  setPower(node: NodeName, on: boolean): Promise<void>;
};

/** The processes of all boards, and of brokers with their own machine. */
export type Processes = {
  readonly boards: ReadonlyMap<NodeName, BoardProcess>;
  readonly brokers: ReadonlyMap<NodeName, SupervisedProcess>;
  logOf(name: NodeName): LogFile;
  /** The folder of a board's Raft log. */
  logFolderOf(board: NodeName): string;
};

const noRaftSettings: BoardConfiguration["raft"] = {
  leaseReads: false,
  clockDriftPpmMax: null,
  snapshotAfterEntries: null,
  trailingEntries: null,
};

/** A board keeps its whole state in memory, and V8's default limit (a quarter of the memory, at most 4 GB) is too low. */
const heapLimit = `--max-old-space-size=${Math.floor(totalmem() / 2 ** 21)}`;

/**
 * Creates all processes. The caller must hold the lock of the data folder.
 *
 * @throws {BenchFailure} if a board has several brokers, and errors of the data folder
 */
export async function createProcesses(settings: MachineSettings, layout: HostLayout): Promise<Processes> {
  const { bench, keys = null, onEvent, onLack } = settings;
  const { folder, runFolder, cleanup } = layout;
  const programs = await findPrograms();
  rejectSeveralBrokers(bench);
  const logs = new Map([...bench.boards, ...bench.brokers].map(({ name }) => [name, logFileOf(folder, name)]));
  const logOf = (name: NodeName) => logs.get(name) ?? logFileOf(folder, name);

  function processOf(what: "board" | "broker", name: NodeName) {
    const onChange = (change: ProcessChange) => onEvent({ kind: "process", name, change });
    const command = [...layout.commandOn(name), process.execPath, heapLimit, programs[what]];
    return { name, command, log: logOf(name), cleanup, onChange };
  }

  const boards = new Map<NodeName, BoardProcess>();
  const { founders, newcomers, onlyCopies } = await withFolderErrors(folder, () =>
    initCluster(folder, bench, settings.rejoin, (board, movedTo) => onEvent({ kind: "removed", board, movedTo })),
  );
  await layout.disks?.insert(folder);
  for (const board of newcomers) {
    const kept = onlyCopies.filter(({ missing }) => missing.includes(board));
    onEvent({ kind: "joins", board, isInitialMember: founders.includes(board), ...(kept.length > 0 && { kept }) });
  }
  for (const board of bench.boards) {
    const configuration = writeConfiguration(
      join(runFolder, "boards"),
      configurationOf(board, settings, layout, founders),
    );
    boards.set(board.name, new BoardProcess({ ...processOf("board", board.name), configuration, onLack }));
  }
  const brokers = new Map<NodeName, SupervisedProcess>();
  for (const broker of bench.brokers.filter(({ name, node }) => name === node)) {
    const { name } = broker;
    brokers.set(name, createBrokerProcess(processOf("broker", name), bench, layout.endpointOf(broker), keys));
  }
  return { boards, brokers, logOf, logFolderOf: (board) => join(folder, board, "log") };
}

/** Creates the data folder if missing, locks it, and checks that it is writable. @throws {DataFolderError} */
export async function lockDataFolder(folder: string): Promise<FolderLock> {
  return await withFolderErrors(folder, async () => {
    const isNew = !existsSync(folder) || readdirSync(folder).length === 0;
    await makeFolder(folder);
    // In a checkout, git must ignore the boards' data.
    if (isNew) writeFileSync(join(folder, ".gitignore"), "*\n");
    const lock = await takeFolderLock(join(folder, "lock"));
    try {
      mkdirSync(join(folder, "logs"), { recursive: true, mode: 0o700 });
      accessSync(join(folder, "logs"), constants.W_OK | constants.X_OK);
      return lock;
    } catch (error) {
      await lock.release();
      throw error;
    }
  });
}

/** The log file of a process. */
function logFileOf(folder: string, name: string): LogFile {
  return new LogFile(join(folder, "logs", `${name}.log`));
}

/** Turns errors of the operating system into messages that say what to do. */
async function withFolderErrors<Result>(folder: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof BenchFailure ? error : folderError(folder, error);
  }
}

/** A board's configuration supports only one broker. */
function rejectSeveralBrokers({ boards, brokers }: Bench): void {
  for (const { name } of boards) {
    const here = brokers.filter(({ node }) => node === name).map((broker) => broker.name);
    if (here.length <= 1) continue;
    throw new BenchFailure(
      `${here.join(" and ")} run on ${name}, but a board can run only one broker: give the others their own machine.`,
    );
  }
}

function configurationOf(
  { name }: Board,
  settings: MachineSettings,
  layout: HostLayout,
  founders: readonly NodeName[],
): BoardConfiguration {
  const { bench, keys = null } = settings;
  const own = bench.brokers.find(({ node }) => node === name);
  return {
    board: name,
    cluster: bench.cluster,
    data: join(layout.folder, name),
    boards: bench.boards.map(({ name, inbox }) => ({ name, inbox })),
    founders,
    brokers: layout.brokersFor(name),
    serves: own === undefined ? null : { broker: own.name, ...layout.endpointOf(own) },
    timing: bench.timing,
    quotaMegabytes: bench.quotaMegabytes,
    raft: { ...noRaftSettings, ...bench.raft, ...settings.raft },
    rejoinAfterDamage: settings.rejoinAfterDamage ?? false,
    keys: keys === null ? null : keyFiles(resolve(keys), name),
    metricsPort: null,
    logLevel: settings.logLevel ?? "info",
    leds: [],
    console: null,
    ...configurePorts(
      bench,
      (protocol) => layout.listenAddressOf(protocol, name),
      (protocol) => layout.advertisedBy(protocol, name),
    ),
    trustsClock: true,
    interfaces: layout.interfacesOf(name),
  };
}
