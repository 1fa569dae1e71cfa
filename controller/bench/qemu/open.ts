/**
 * Opens a qemu bench. Each board is an emulated machine that boots the card image. Brokers and cables are those of a local bench:
 * a board reaches its forwarders through QEMU's user network, which needs no privileges.
 */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { PortsConfiguration } from "../../../device/board/configuration/enabled-ports.ts";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { type Bench, controllerNode, type NodeName } from "../../../hardware/bench.ts";
import { BenchFailure, type Death, type ExperimentBench } from "../../base/bench.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { UserError } from "../../base/shell.ts";
import { count } from "../../base/words.ts";
import type { RaftSettings } from "../../experiment/model.ts";
import type { BrokerAddress } from "../cluster/access.ts";
import { createRunKeys } from "../keys/key-folder.ts";
import { createBrokerProcess } from "../local/broker-process.ts";
import { Cabling } from "../local/cabling.ts";
import { type ForwardedPorts, placePorts } from "../local/forwarded-ports.ts";
import { placeBrokers } from "../local/local-bench.ts";
import { LogFile } from "../local/log-file.ts";
import { noteDeath } from "../local/machines.ts";
import { forwardedCables } from "../local/open.ts";
import { findPrograms } from "../local/programs.ts";
import { createRunFolder } from "../local/stale-benches.ts";
import type { ProcessChange, SupervisedProcess } from "../local/supervised-process.ts";
import { configurePorts, onAllInterfaces, servedProtocols, withProtocols } from "../protocol-ports.ts";
import { type BenchSettings, type Cables, connectCluster, createRealBench } from "../real-bench.ts";
import { type AtEnd, startCleanly } from "../start-cleanly.ts";
import { realTime, waitUntil } from "../time.ts";
import { findBaseImage } from "./base-image.ts";
import { EmulatedBoard } from "./emulated-board.ts";
import { emulatedBench, slowdown } from "./emulation.ts";
import { EmulatedMachines } from "./machines.ts";
import { checkRequirements, guestNetwork, type Model, virt } from "./models.ts";

/** The card of an emulated board. */
export type EmulatedCard = {
  /** The bench, with the addresses at which this board reaches the brokers. */
  readonly bench: Bench;
  readonly board: NodeName;
  readonly raft: RaftSettings;
  /** Its ports for other systems, which clients reach through forwarders. */
  readonly ports: PortsConfiguration;
  /** Whether the board is one of the first members of the cluster; otherwise it asks to join. */
  readonly bootstraps: boolean;
  readonly image: string;
  /** The board's program. */
  readonly program: string;
  /** Its `lua.mjs`. */
  readonly lua: string;
  /** The folder that contains `keys/`. */
  readonly benchFolder: string;
  /** The folder for the card and the other `machineFiles`. */
  readonly boardFolder: string;
};

/** The settings of a qemu bench. */
export type QemuSettings = Pick<BenchSettings, "bench" | "raft" | "protocols" | "log" | "isInterrupted"> & {
  /** Writes a card with the code of `adrift flash`, which this layer may not import. */
  readonly writeCard: (card: EmulatedCard) => Promise<void>;
  /** The machine that QEMU emulates for a board. Default: `virt`. */
  readonly modelOf?: (board: NodeName) => Model;
};

/** A qemu bench that runs. */
export type QemuBench = ExperimentBench & { readonly boardOf: (name: NodeName) => EmulatedBoard };

/** Ctrl-C before the bench runs. */
class StartInterrupted extends UserError {
  override readonly kind = "unknown";
}

/** Boots all boards. Resolves when their programs are ready. @throws {BenchFailure} if something is missing or does not start */
export function openQemuBench(given: QemuSettings): Promise<QemuBench> {
  checkRequirements();
  const settings = { ...given, bench: emulatedBench(withProtocols(given.bench, given.protocols)) };
  const { bench, log } = settings;
  return startCleanly(async (atEnd) => {
    const { cabling, ports, access, deaths, boardOf, brokers, writeCard } = await createParts(settings, atEnd);
    for (const [name, broker] of brokers) {
      if (!(await broker.start())) throw new BenchFailure(`The broker ${name} did not start.`);
    }
    const { heartbeatMs, electionMinMs, electionMaxMs } = bench.timing;
    log(
      `Booting ${count(bench.boards.length, "emulated board")}, which takes some minutes. Raft's timers: heartbeat ` +
        `${heartbeatMs} ms, election ${electionMinMs}-${electionMaxMs} ms. Client timeouts and expected time limits are ` +
        `${slowdown} times as long as the experiment says.`,
    );
    const startedUs = realTime.nowUs();
    await duringStart(Promise.all(bench.boards.map(({ name }) => boardOf(name).powerOn())), settings);
    log(`All boards run, after ${Math.round((realTime.nowUs() - startedUs) / 1_000_000)} s.`);

    const machines = new EmulatedMachines({
      bench,
      cabling,
      boardOf,
      brokers,
      boot: (board) => untilInterrupted(boardOf(board).powerOn(), settings),
      replaceCard: (board) => writeCard(board, false),
    });
    const { cables: forwarded, ...observed } = forwardedCables(bench, cabling, access, atEnd);
    // A cut also takes the carrier of a board's network card.
    const cables: Cables = {
      ...forwarded,
      cut: (cable, direction) => machines.cut(cable, direction),
      heal: (cable) => machines.heal(cable),
    };
    const cluster = await connectCluster(bench, access, atEnd, realTime.nowUs);
    const forClients = { brokersBeside: null, addressesFor: ports.addressesFor, keys: access.keys };
    return {
      ...createRealBench({ kind: "qemu", bench, machines, cables, cluster, ...observed, ...forClients, deaths }),
      place: (board, moment) => cluster.place(board, moment),
      boardOf,
    };
  });
}

/** Creates keys, forwarders, cards and processes, without starting the processes. */
async function createParts(settings: QemuSettings, atEnd: AtEnd) {
  const { bench, raft, log, modelOf = () => virt } = settings;
  const cleanup = new CleanupProcess();
  atEnd(() => cleanup.release());
  const folder = await createRunFolder(cleanup);
  const programs = await findPrograms();
  const image = await duringStart(findBaseImage({ program: programs.board, folder, cleanup, atEnd, log }), settings);

  const keys = join(folder, "keys");
  await createRunKeys(keys, bench, [guestNetwork.host]);
  const cabling = new Cabling(bench, () => undefined);
  atEnd(() => cabling.close());
  const { portOf, addressesFor } = await placeBrokers({ bench, forwarders: true, keys }, cabling);
  const ports = await placePorts({ bench, forwarders: true, besideBoards: false }, cabling);

  const deaths: Death[] = [];
  const folderOf = (name: NodeName): string => join(folder, "machines", name);
  function machineOf(name: NodeName) {
    mkdirSync(folderOf(name), { recursive: true });
    return { name, cleanup, onChange: (change: ProcessChange) => noteDeath(deaths, name, change) };
  }
  const writeCard = (board: NodeName, bootstraps: boolean): Promise<void> =>
    settings.writeCard({
      bench: asSeenBy(board, bench, addressesFor(board), ports),
      board,
      raft,
      ports: configurePorts(
        bench,
        (protocol) => onAllInterfaces({ ...protocol, port: ports.portOf(protocol, board) }),
        (protocol) => ports.advertisedBy(protocol, board),
      ),
      bootstraps,
      image,
      program: programs.board,
      lua: programs.lua,
      benchFolder: folder,
      boardFolder: folderOf(board),
    });

  const brokers = new Map<NodeName, SupervisedProcess>();
  for (const { name } of bench.brokers.filter(({ name, node }) => name === node)) {
    const log = new LogFile(join(folderOf(name), "broker.log"));
    const command = [process.execPath, programs.broker];
    const endpoint = { host: "127.0.0.1", port: portOf(name), webSocketPort: null };
    const broker = createBrokerProcess({ ...machineOf(name), command, log }, bench, endpoint, keys);
    atEnd(() => broker.kill());
    brokers.set(name, broker);
  }
  const boards = new Map<NodeName, EmulatedBoard>();
  for (const { name } of bench.boards) {
    const served = [
      ...bench.brokers.filter(({ node }) => node === name).map((broker) => portOf(broker.name)),
      ...servedProtocols(bench).map((protocol) => ports.portOf(protocol, name)),
    ];
    const board = new EmulatedBoard({
      ...machineOf(name),
      model: modelOf(name),
      folder: folderOf(name),
      ports: served,
    });
    atEnd(() => board.powerOff());
    boards.set(name, board);
    await writeCard(name, true);
  }
  function boardOf(name: NodeName): EmulatedBoard {
    const board = boards.get(name);
    if (board !== undefined) return board;
    throw new BenchFailure(`There is no board ${name} on this bench.`);
  }
  const access = { brokers: addressesFor(controllerNode), keys: readKeys(keys, controllerNode) };
  return { cabling, ports, access, deaths, boardOf, brokers, writeCard };
}

/** The bench as a rack that one board is part of. `forwarders` lead from that board to the brokers. */
function asSeenBy(board: NodeName, bench: Bench, forwarders: readonly BrokerAddress[], ports: ForwardedPorts): Bench {
  const brokers = forwarders.map(({ name, url }) => {
    const node = bench.brokers.find((broker) => broker.name === name)?.node ?? name;
    return { name, node, address: `${node === board ? "127.0.0.1" : guestNetwork.host}:${new URL(url).port}` };
  });
  const boards = bench.boards.map((each) => ({ ...each, address: guestNetwork.board, console: null }));
  const protocols = servedProtocols(bench).map((protocol) => {
    return [protocol.name, { port: ports.portOf(protocol, board), settings: protocol.settings }] as const;
  });
  return { ...bench, boards, brokers, protocols: Object.fromEntries(protocols) };
}

/** Waits for work that takes minutes, or for Ctrl-C. Closing the bench ends the work. */
async function untilInterrupted(work: Promise<unknown>, { isInterrupted }: QemuSettings): Promise<void> {
  let isOver = false;
  const ended = work.finally(() => {
    isOver = true;
  });
  await Promise.race([ended, waitUntil(() => isOver || isInterrupted?.() === true, Infinity, realTime)]);
}

/** Waits for a step of the start. @throws {UserError} after Ctrl-C */
async function duringStart<Result>(work: Promise<Result>, settings: QemuSettings): Promise<Result> {
  await untilInterrupted(work, settings);
  if (settings.isInterrupted?.() === true) throw new StartInterrupted("Stopped before the emulated boards ran.");
  return await work;
}
