/** The settings of a simulated world, and the events that it reports. */

import type { ReplicaEvent } from "../../device/replica/host.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import type { Bench } from "../../hardware/model.ts";
import type { WatchLimits } from "../checks/limit-watch.ts";
import type { BrokenInvariant } from "../checks/violation.ts";
import type { DiskTiming } from "../kernel/disk.ts";
import type { Laws } from "../laws.ts";
import type { NetworkOptions } from "../network/network-types.ts";
import type { SimService } from "../services/service.ts";
import type { ServiceEvent, ServiceSettings } from "../services/services.ts";
import type { BoardLinks, LinksHost } from "./board-links.ts";
import type { Differences } from "./differences.ts";
import type { HistoryEvent } from "./history.ts";
import type { LostDisks } from "./lost-disks.ts";
import type { SimBoard } from "./sim-board.ts";
import type { Watch } from "./watch.ts";
import type { Workload } from "./workload.ts";

/** The settings of a world. */
export type WorldSettings = {
  readonly bench: Bench;
  readonly seed: string | number;
  readonly replica: ReplicaOptions;
  /** Default: all boards are the same. */
  readonly differences?: Differences;
  readonly network?: Partial<NetworkOptions>;
  readonly disk?: DiskTiming;
  readonly workload: Workload;
  /** The services that this world may need, usually `simServices`. Default: none, so a bundle can leave them out. */
  readonly services?: readonly Omit<SimService<string, unknown, unknown, ServiceEvent>, "mutants" | "draw">[];
  /** The services whose gateways the boards run. Default: boards have no such ports. */
  readonly serviceSettings?: ServiceSettings;
  /** The maximum number of pending operations of each client. Default: 1. */
  readonly pendingPerClientMax?: number;
  /** The rules of the boards. Default: `lawful`, the correct ones. */
  readonly laws?: Laws;
  /** Whether the rules of `paper.ts` replace some of these. Default: false. */
  readonly isPaper?: boolean;
  /** Whether the run ends at the first violation. Default: true. If false, clients can observe the consequences. */
  readonly stopsAtViolation?: boolean;
  /** Also sends some linearizable reads to a follower (§6.4). */
  readonly readsAtFollowers?: boolean;
  /** Removes the last entries of some appends. */
  readonly shortensAppends?: boolean;
  /** Adds a client that sends malformed requests and stale reads. */
  readonly hasCarelessClient?: boolean;
  /** The share of disk operations at which a spell of input/output errors begins. Default: 0. */
  readonly diskErrorPpm?: number;
  /** How long a board collects inputs to handle them as one batch. Default: 0, it handles each alone. */
  readonly turnUs?: number;
  /** The cluster id with which the disks are formatted. `null`: the first leader draws one, as on real boards. */
  readonly founding?: string | null;
  /** With `founding: null`, no leader draws an identity, as in releases before format 6. */
  readonly predatesIdentities?: boolean;
  /** Sends the boards' messages as payloads. Default: they travel as objects, which is several times faster. */
  readonly createLinks?: (host: LinksHost) => BoardLinks;
  /** An additional check of a board's disk before each start. It must not change the disk. */
  readonly checkDisk?: DiskCheck;
  /** The same after each completed operation of a disk. */
  readonly checkDurable?: DiskCheck;
  /** Recognizes the situations in which a board reaches a limit. Default: they are not counted. */
  readonly watchLimits?: WatchLimits;
  /** Called with each event of the history. */
  readonly record?: (event: HistoryEvent) => void;
  /** Called with each event. */
  readonly onEvent?: (event: WorldEvent) => void;
  /** Observes the messages between boards. */
  readonly watch?: Watch;
  /** Called whenever a board has started or has handled an input. */
  readonly onTurn?: (board: string) => void;
};

/** The disks of a world, and which of them faults have harmed. */
export type AllDisks = { readonly bench: Bench; readonly boards: readonly SimBoard[]; readonly lostDisks: LostDisks };

/** Inspects a board's disk. */
export type DiskCheck = (board: SimBoard, world: AllDisks) => BrokenInvariant | null;

/** The cluster id of data directories that a fault brings in from another world. The invariants ignore a board with such a directory. */
export const foreignIdentity = "f";

/** Whether a board runs with such a data directory, or with a used one that has no identity. */
export function hasForeignData({ replica }: SimBoard): boolean {
  if (replica?.founding !== null) return replica?.founding === foreignIdentity;
  const stamp = replica.guard?.stamp;
  if (replica.raft === null) return stamp?.founding?.id === foreignIdentity;
  return stamp?.founding === null && stamp.isBlank !== true;
}

/** An event of a board, the begin or end of a fault, or an event of a service. */
export type WorldEvent =
  | ServiceEvent
  | { readonly atUs: number; readonly kind: "board"; readonly board: string; readonly event: ReplicaEvent }
  | { readonly atUs: number; readonly kind: "fault"; readonly what: string; readonly begins: boolean };
