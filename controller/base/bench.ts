/** The interface through which experiments run on real-time benches of every kind. */

import type { Call, CallOutcome } from "../../device/client/client.ts";
import type { KeyValueOperation } from "../../device/client/key-value-call.ts";
import type { ProtocolName } from "../../device/gateway/protocols.ts";
import type { Keys } from "../../device/mqtt/keys.ts";
import type { BoardStatus, BoardTime, FlightRecord } from "../../device/transport/envelope.ts";
import type { GatewayHead } from "../../device/transport/gateway-codec.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import type { Bench } from "../../hardware/bench.ts";
import type { Workload } from "../../sim/cluster/workload.ts";
import type { BenchAction } from "./bench-action.ts";
import { UserError } from "./shell.ts";

/**
 * The kinds of real-time benches. `local`: boards and brokers are processes of this machine. `netns`: each runs in
 * its own network namespace, with the kernel's virtual cables and switches. `qemu`: emulated machines boot the card image.
 * `rack`: real hardware.
 */
export type RealKind = (typeof realKinds)[number];
export const realKinds = ["local", "netns", "qemu", "rack"] as const;

/** Every kind of bench. */
export type BenchKind = "simulated" | RealKind;

/** A running bench with all cables whole. */
export type ExperimentBench = {
  readonly kind: RealKind;
  readonly bench: Bench;
  /**
   * Carries out one action, and resolves once its effect was observed. Returns the reason if the cluster refuses a
   * request such as a leadership transfer, or has no leader; otherwise `null`.
   *
   * @throws {BenchFailure} if the bench cannot carry it out.
   */
  carryOut(action: BenchAction): Promise<string | null>;
  /** The current state of the cluster, which resolves targets such as `leader`. */
  view(): ClusterView;
  /** Sends a query to Raft's leader. It fails if no leader answers within a few seconds. */
  query(query: Query): Promise<CallOutcome>;
  /** Connects a new client at the controller's place in the network. */
  connectClient(name: string, workload: ExperimentWorkload): Promise<BenchClient>;
  /**
   * Connects a new client beside a board, whose cables it then shares. Missing where boards are machines of their
   * own.
   */
  readonly connectBeside?: (board: string, name: string, workload: ExperimentWorkload) => Promise<CallingClient>;
  /**
   * How a client reaches each board's port for a protocol, through the cables: from beside a board, or by default from
   * the controller.
   *
   * @throws {BenchFailure} if the bench was opened without that protocol, or no client can be beside a board.
   */
  accessTo(protocol: ProtocolName, beside?: string): Promise<PortAccess>;
  /** The current status of each board. Boards that do not answer in time are missing. */
  statuses(): Promise<ReadonlyMap<string, BoardStatus>>;
  /**
   * All records of the boards' flight recorders, and those received during the run. For a board that does not answer,
   * only the latter.
   */
  flightRecords(): Promise<readonly BoardRecord[]>;
  /** The cables that a person has to pull and plug in. */
  readonly pulledByHand: readonly string[];
  /**
   * Converts a moment of a board's clock to the controller's time line. Missing where boards share the controller's
   * wall clock.
   */
  readonly place?: PlaceMoment;
  /**
   * Calls `onChange` when a cutter detects that a cable's link went up or down, also when a person pulled the cable.
   * Missing if no cutter can detect links. `byPanel` marks a change that the control panel made.
   */
  readonly watchLinks?: (onChange: (cable: string, up: boolean, byPanel?: true) => void) => void;
  /**
   * Whether a cable is whole, by what can be observed now, whatever was requested; `null` if nothing shows it. Observations of
   * connections lag a cut by a few seconds.
   */
  observeCable(cable: string): "whole" | "cut" | null;
  /** Only on racks, whose boards may have links that the bench's file lacks. */
  readonly bypasses?: Bypasses;
  /** Reports what happens on the boards, as it happens. */
  watch(watcher: Partial<BenchWatcher>): void;
  /** The brokers that stopped answering by themselves so far. Missing where the bench runs the brokers. */
  readonly brokerOutages?: () => readonly BrokerOutage[];
  /** On a netns bench: whether a power cut takes what a board has not flushed. */
  readonly hasLoopDisks?: boolean;
  /** Where a board is on this machine. Missing for boards that are machines of their own. */
  readonly placeOf?: (board: string) => LocalPlace;
  /** Prepares to start this program as an agent on the boards. Only on racks. */
  readonly openSites?: (agent: string) => Sites;
  /** The processes that ended unexpectedly so far. */
  readonly deaths: readonly Death[];
  /** Heals all cuts, stops all processes and removes all traces. */
  close(): Promise<BenchClosing>;
};

/** Finds links, such as Wi-Fi, that bypass a cable. Its sentences name the board and the link, and say what to do. */
export type Bypasses = {
  /** Reads the boards' links. Empty unless one of them would bypass one of these cables; then it has all that were found. */
  predict(cables: readonly string[]): Promise<readonly string[]>;
  /** Whether a cable has no carrier, while connections that should depend on it are up. They may still time out. */
  isBypassed(cable: string): boolean;
  /** Waits for these connections to time out. Returns an explanation if they do not, otherwise `null`. */
  confirm(cable: string): Promise<string | null>;
};

/** A call that only reads one of the cluster's machines. */
export type Query = Extract<Call, { readonly kind: "query" }>;

/** The boards of a bench, as places for agents. */
export type Sites = {
  /** Copies the agent to a board. Returns the command that runs it there. @throws {UserError} if the board is out of reach */
  install(board: string, run: string): Promise<readonly string[]>;
  /** The way to agents whose standard input and output a cut would interrupt; `null` for those on this machine. */
  readonly remote: {
    send(board: string, payload: string): void;
    /** Replaces the receiver of a board's payloads. */
    listen(board: string, receive: (payload: string) => void): void;
  } | null;
  close(): Promise<unknown>;
};

/** A board of this machine: the prefix of commands that run on it, the path of its `board.yaml`, and the bench's temporary folder. */
export type LocalPlace = {
  readonly prefix: readonly string[];
  readonly configuration: string;
  readonly runFolder: string;
};

/** What the page and the control panel need of a bench that runs now. The simulator can provide it too. */
export type ShownBench = { readonly kind: BenchKind } & Omit<
  ExperimentBench,
  "kind" | "accessTo" | "statuses" | "flightRecords" | "close"
>;

/** The addresses of all boards, in the order of `bench.yaml`, and the client's keys for TLS; `null`: plain TCP. */
export type PortAccess = { readonly addresses: readonly BoardAddress[]; readonly keys: Keys | null };

/** Where a client connects to reach a board's port. */
export type BoardAddress = { readonly board: string; readonly host: string; readonly port: number };

/** Receives what happens on the boards. Records and messages may be missing while a cable is cut. */
export type BenchWatcher = {
  /** A new record of a board's flight recorder. */
  record(board: string, record: FlightRecord): void;
  status(board: string, status: BoardStatus): void;
  /** A message between boards that has reached its broker or, in the simulator, the end of its flight. */
  message(message: PeerMessage, end?: { readonly flightUs: number; readonly fate: "arrived" | "lost" }): void;
  /** A message between the gateways of real boards. These can be large, so watch them only if they are needed. */
  gatewayMessage(head: GatewayHead): void;
};

/** What remained after a bench was closed, as sentences for people; usually nothing. */
export type BenchClosing = { readonly leftovers: readonly string[] };

/**
 * A board or broker process that ended unexpectedly: the time on the controller's clock, and its exit status and last
 * output.
 */
export type Death = { readonly name: string; readonly atUs: number; readonly reason: string };

/** A broker may have been silent from `fromUs` on the controller's clock; `toUs` is `null` until it is back. */
export type BrokerOutage = { readonly broker: string; readonly fromUs: number; readonly toUs: number | null };

/** Converts a moment of a board's clock to the controller's time line; `null` if that is not possible. */
export type PlaceMoment = (board: string, moment: BoardMoment) => PlacedMoment | null;

/** A record of a board's flight recorder. */
export type BoardRecord = { readonly board: string; readonly record: FlightRecord };

/** A client of the production library. */
export type BenchClient = {
  perform(operation: KeyValueOperation): Promise<CallOutcome>;
  close(): Promise<void>;
};

/** The same for calls to any of the cluster's machines. */
export type CallingClient = {
  submit(call: Call): Promise<CallOutcome>;
  close(): Promise<void>;
};

/** A bench that did not start, or could not carry out a fault. */
export class BenchFailure extends UserError {
  override readonly kind = "failed";
}

/** The clients' workload. `Settings` are those of a service's clients. */
export type ExperimentWorkload<Settings = unknown> = Workload & { readonly settings?: Settings };

/** The part of the cluster's state that resolves fault targets. */
export type ClusterView = {
  /** The boards whose process runs, in the order of `bench.yaml`. */
  readonly boards: readonly string[];
  /** The current leader or, during an election, the previous one; `null` before the first election. */
  readonly leader: string | null;
  /** Whether `leader` is known to lead no more. */
  readonly isLeaderless?: boolean;
  /** The voting members. */
  readonly voters: readonly string[];
  /** The board that has a role in a service, such as `holder`; `null` if none has it. */
  readonly boardOf?: (role: string) => string | null;
};

/** A moment on a board's monotonic clock. */
export type BoardMoment = Pick<BoardTime, "boot" | "monotonicUs">;

/** A moment on the controller's time line, accurate to `uncertaintyUs`. */
export type PlacedMoment = { readonly atUs: number; readonly uncertaintyUs: number };
