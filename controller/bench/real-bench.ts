/**
 * A bench in real time consists of machines, cables, and the cluster that runs on them. Each kind of bench provides the first
 * two, and a function that starts them.
 */

import { ConnectError } from "../../device/mqtt/client.ts";
import { type Bench, type Cable, cablesPulledByHand, controllerNode, type NodeName } from "../../hardware/bench.ts";
import type { CutDirection } from "../../sim/network/network-types.ts";
import { BenchFailure, type BoardAddress, type Death, type ExperimentBench, type RealKind } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import type { RaftSettings } from "../experiment/model.ts";
import type { CableDetector } from "./cable-detector.ts";
import type { RackAccess } from "./cluster/access.ts";
import { ClusterObserver, type ClusterObserverSettings } from "./cluster/observer.ts";
import type { OperatorAction, Refusal } from "./cluster/operator.ts";
import type { CircuitState } from "./cutters/cutter.ts";
import type { Person } from "./cutters/cutter-context.ts";
import { type NeededProtocols, type ServedProtocol, servedProtocols } from "./protocol-ports.ts";
import type { AtEnd } from "./start-cleanly.ts";

/** The boards and brokers of a bench. A call whose effect already holds changes nothing. */
export type Machines = {
  /** The boards whose process runs. */
  readonly running: readonly string[];
  kill(board: string): Promise<void>;
  /** Cuts the board's power. Unlike a killed process, it leaves its connections open. */
  powerOff(board: string): Promise<void>;
  /** Restores the power and starts the process, as needed. */
  start(board: string): Promise<void>;
  pause(board: string): Promise<void>;
  resume(board: string): Promise<void>;
  /** Carries out an action that only emulated machines support. @throws {BenchFailure} on real ones */
  order(action: MachineOrder): Promise<void>;
};

/** The cables of a bench, and its brokers as far as they can replace cables. */
export type Cables = {
  cut(cable: string, direction: CutDirection): Promise<void>;
  heal(cable: string): Promise<void>;
  /** Drops the messages from one board to another, until `deliver`. */
  withhold(from: string, to: string): Promise<void>;
  deliver(from: string, to: string): Promise<void>;
};

/** The actions on disks, clocks, brokers and switches. */
export type MachineOrder = Exclude<
  BenchAction,
  OperatorAction | { readonly kind: keyof Cables | Exclude<keyof Machines, "running" | "order"> }
>;

/** The settings with which a run opens its bench. */
export type BenchSettings = {
  readonly bench: Bench;
  /** The folder of the bench's file, to which its relative paths refer. It contains the keys of a rack. */
  readonly folder: string;
  readonly raft: RaftSettings;
  /** The ports that the run needs. A rack must have them already; other benches open them. Default: none. */
  readonly protocols?: NeededProtocols;
  /** Whether the run cuts the power of boards, for which a netns bench gives them disks. */
  readonly cutsPower?: boolean;
  /** Pulls the cables whose cutter is `hand`. */
  readonly person: Person;
  /** A name that is unique among the cluster's runs. */
  readonly run: string;
  /** Called with a sentence for each leftover cut that was healed, and for each step that takes long. */
  readonly log: (sentence: string) => void;
  /** Whether the user wants to end now. For benches that take minutes to start. */
  readonly isInterrupted?: () => boolean;
  /** Set for runs, which need the whole rack: how long its boards may still take to boot. */
  readonly bootWithinUs?: number;
};

/** The parts of a bench. */
export type BenchParts = {
  readonly kind: RealKind;
  readonly bench: Bench;
  readonly machines: Machines;
  readonly cables: Cables;
  readonly cluster: ClusterObserver;
  /** The brokers' addresses for clients beside a board; `null` if no client can be there. */
  readonly brokersBeside: ((board: string) => Promise<RackAccess["brokers"]>) | null;
  /** The addresses of the boards' ports for a client on a board or on the controller. */
  readonly addressesFor: (protocol: ServedProtocol, from: NodeName) => Promise<readonly BoardAddress[]>;
  /** The keys of the controller and its clients. */
  readonly keys: RackAccess["keys"];
  /** Observes cables that a person pulls; `null` if the bench cuts all cables itself. */
  readonly detector: CableDetector | null;
  /** The observed state of a cable; `null` if nothing shows it at the moment. */
  readonly stateOf: (cable: Cable) => CircuitState | null;
  /** Grows when a process dies by itself. */
  readonly deaths: readonly Death[];
};

/**
 * Connects to the cluster on a bench.
 *
 * @param nowUs the time line of the run, if the boards do not share this computer's clock
 * @throws {BenchFailure} if no broker answers in time
 */
export async function connectCluster(
  bench: Bench,
  access: RackAccess & Pick<ClusterObserverSettings, "keepsRecords">,
  atEnd: AtEnd,
  nowUs?: () => number,
): Promise<ClusterObserver> {
  const settings = { bench, ...access, ...(nowUs === undefined ? {} : { nowUs }) };
  const cluster = await ClusterObserver.connect(settings).catch((error: unknown) => {
    throw error instanceof ConnectError ? new BenchFailure(error.message, { cause: error }) : error;
  });
  atEnd(() => cluster.close());
  return cluster;
}

/** Combines the parts to a bench for experiments. The caller closes them. */
export function createRealBench(parts: BenchParts): Omit<ExperimentBench, "close"> {
  const { kind, bench, machines, cluster, detector, deaths, brokersBeside } = parts;
  return {
    kind,
    bench,
    deaths,
    pulledByHand: detector === null ? [] : cablesPulledByHand(bench),
    carryOut(action) {
      detector?.note(action);
      return carryOut(action, parts);
    },
    view: () => cluster.view(machines.running),
    query: (query) => cluster.query(query),
    connectClient: (name, workload) => cluster.connectClient(name, workload),
    ...(brokersBeside === null
      ? {}
      : {
          connectBeside: async (board, name, workload) =>
            cluster.connectCalling(name, workload, await brokersBeside(board)),
        }),
    async accessTo(name, beside = controllerNode) {
      const protocol = servedProtocols(bench).find((each) => each.name === name);
      if (protocol === undefined) throw new BenchFailure(`The boards of ${bench.name} have no port for ${name}.`);
      return { addresses: await parts.addressesFor(protocol, beside), keys: parts.keys };
    },
    statuses: () => cluster.statuses(),
    watch: (watcher) => cluster.watch(watcher),
    flightRecords: () => cluster.flightRecords(),
    observeCable: (name) => observedState(bench, name, parts.stateOf),
  };
}

/** See `ExperimentBench.observeCable`. */
export function observedState(bench: Bench, name: string, stateOf: BenchParts["stateOf"]): "whole" | "cut" | null {
  const cable = bench.cables.find((each) => each.name === name);
  const state = cable === undefined ? null : stateOf(cable);
  return state === null || state === "whole" ? state : "cut";
}

async function carryOut(action: BenchAction, { machines, cables, cluster }: BenchParts): Promise<Refusal> {
  switch (action.kind) {
    case "cut":
      await cables.cut(action.cable, action.direction);
      return null;
    case "heal":
      await cables.heal(action.cable);
      return null;
    case "withhold":
    case "deliver":
      await cables[action.kind](action.from, action.to);
      return null;
    case "kill":
    case "powerOff":
    case "start":
    case "pause":
    case "resume":
      await machines[action.kind](action.board);
      return null;
    case "transferLeadership":
    case "addMembers":
    case "removeMembers":
    case "demoteMembers":
      return await cluster.carryOut(action);
    default:
      await machines.order(action);
      return null;
  }
}
