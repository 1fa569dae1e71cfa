/** What a service adds to the simulator: its clients, its checks and its mutants. The world provides the rest. */

import type { Applied } from "../../device/machine/host.ts";
import type { Machine } from "../../device/machine/machine.ts";
import type { Random } from "../../device/random.ts";
import type { Bench, NodeName } from "../../hardware/model.ts";
import type { FileSet } from "../checks/bad-disk/harms.ts";
import type { LivenessFailure } from "../checks/violation.ts";
import type { ServiceGateway } from "../cluster/board-ports.ts";
import type { HistoryEvent } from "../cluster/history.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import type { SimClient, SimClientSettings } from "../cluster/sim-client.ts";
import type { Workload } from "../cluster/workload.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { Mutant } from "../laws.ts";
import type { ClientEnd, Stream } from "../network/streams.ts";
import type { Tcp } from "./tcp.ts";

/** A service. `Settings` is plain data, `Rules` is what its mutants replace, and `Event` is what it adds to `events.jsonl`. */
export type SimService<Name extends string, Settings, Rules, Event> = {
  /** Its key in `serviceSettings` and in `Laws.services`, and the name of its fork of the random numbers. */
  readonly name: Name;
  readonly tcp: Tcp;
  /** The correct rules. */
  readonly rules: Rules;
  readonly mutants: readonly Omit<Mutant, "service">[];
  /** Draws its part of a seed of a campaign. */
  draw(random: Random, hasQuota: boolean): Drawn<Settings>;
  /**
   * Creates the parts that this world needs; `undefined` stands for a part that it does not need. Called for every
   * world, before its power is on, and without `settings` if the world has none for this service.
   */
  start(world: ServiceWorld<Event>, settings: Settings | undefined, rules: Rules): readonly (ServicePart | undefined)[];
};

/** A service in one seed of a campaign. */
export type Drawn<Settings> = {
  readonly settings: Settings;
  /** The campaign times its faults around this. */
  readonly timeoutUs: number;
  /** The target for further faults, if the service elects a leader. */
  readonly leader?: string;
  /** The target of a follower, if that leader replicates data outside Raft's log. This calls for other faults. */
  readonly follower?: string;
  /** Its files on a disk, if these settings promise to survive any harm to those of one board. */
  readonly files?: readonly FileSet[];
  /** The nearest workload that an experiment's file can name. */
  readonly workload?: Partial<Workload>;
  /** Whether the seed runs that workload. Otherwise the service adds its own clients to those of the seed. */
  readonly runsWorkload?: boolean;
  /** Whether the seed must not have a campaign's quota, since the service's first commands would exceed it. */
  readonly needsRoom?: boolean;
};

/** What the world offers to one service. */
export type ServiceWorld<Event = never> = {
  readonly bench: Bench;
  readonly workload: Workload;
  readonly boards: readonly SimBoard[];
  readonly queue: EventQueue;
  /** The service's own numbers, so that its draws affect no other part. The fork `network` is taken. */
  readonly random: Random;
  /** Reports a broken invariant. */
  readonly report: (invariant: string, board: string, detail: string, entries?: readonly number[]) => void;
  /** Records an event of the run; `undefined` if the run records none. */
  readonly emit: ((event: Event) => void) | undefined;
  /** Adds an event to the run's history. */
  readonly record: (event: HistoryEvent) => void;
  /** Opens a TCP connection from a machine to this service's gateway on a board. */
  readonly connect: (from: NodeName, board: NodeName, client: ClientEnd) => Stream;
};

/** A part of a service in one world, such as its clients or its checks. It has only the members that it needs. */
export type ServicePart = {
  /** Replaces the clients of the workload. */
  readonly clients?: WorkloadClients;
  /** Opens a port on each board. At most one part of a service has it. */
  readonly gateway?: ServiceGateway;
  /** Creates the service's empty machine for a board. Only the worlds that have the service need its code. */
  createMachine?(board: SimBoard): Machine;
  /** All boards have started for the first time. */
  poweredOn?(): void;
  /** A board has applied a command. Its gateways receive it afterwards. */
  applied?(board: SimBoard, index: number, applied: Applied): void;
  /** The leader counts from now on how long a session is silent. It was silent for `silentUs` by then. */
  sessionActive?(session: number, silentUs: number): void;
  /** A fault of a board has begun or ended. */
  faulted?(board: SimBoard, fault: BoardFault): void;
  /** The board that a fault's target such as `holder` means now; `null` if there is none, or the target is another part's. */
  boardOf?(target: string): NodeName | null;
  /** Whether its clients need particular boards, so that a majority is not enough to serve them. */
  readonly needsAllBoards?: boolean;
  /** Whether its clients rightly get no answer from a healed bench, since the faults have destroyed too much. */
  isLost?(): boolean;
  /** A fault has changed the files of a board's disk. */
  harmed?(board: SimBoard): void;
  /** Whether all copies of its data outside Raft's log are complete. */
  isInSync?(): boolean;
  /** The steps by which a board becomes the leader of that data, and all of it is read. Each is called until it returns true. */
  leadAndRead?(board: SimBoard, client: Pick<SimClient, "submit">): readonly (() => boolean)[];
  /** The faults are over, and every client must soon be served. */
  healed?(): void;
  /** Checks that its clients make progress with these healed boards, then stops them. */
  demandProgress?(healed: readonly SimBoard[], runUntil: RunUntil): LivenessFailure | null;
  /** Its clients are done, and everything pending must end. So it stops its gateways' periodic requests. */
  rest?(): void;
};

/** The clients of a workload, by their index. */
export type WorkloadClients = {
  /** The machine of a client. Beside a board, it shares that board's cable. */
  nodeOf(index: number): NodeName;
  create(settings: SimClientSettings, index: number): SimClient;
};

/** `start`: the process starts, and the machine if it was off. `crash` ends only the process. */
export type BoardFault =
  | { readonly kind: "start" | "crash" | "powerCut" | "pause" | "resume" }
  | { readonly kind: "drift"; readonly driftPpm: number };

/** Advances time until the condition holds. Returns false after `withinUs`, or if a violation ends the run. */
export type RunUntil = (condition: () => boolean, withinUs: number) => boolean;
