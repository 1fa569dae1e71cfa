/** A simulated board: power, clock, disk, and the process with the replica. */

import type { GatewayDriver } from "../../device/gateway/driver.ts";
import type { Machine } from "../../device/machine/machine.ts";
import type { Random } from "../../device/random.ts";
import type { Observer, Status, Via, Wire } from "../../device/replica/host.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import { Replica } from "../../device/replica/replica.ts";
import type { Administration, PeerMessage, Request } from "../../device/transport/protocol.ts";
import type { Stamp } from "../../device/transport/stamp.ts";
import type { BoardClock } from "../kernel/clock.ts";
import type { SimDisk } from "../kernel/disk.ts";
import { type EventQueue, noTicket, type Ticket } from "../kernel/queue.ts";
import type { Laws } from "../laws.ts";

/** The settings of a simulated board. */
export type SimBoardSettings = {
  readonly name: string;
  readonly index: number;
  readonly cluster: string;
  readonly founders: readonly string[];
  readonly boards: readonly string[];
  readonly queue: EventQueue;
  readonly clock: BoardClock;
  readonly disk: SimDisk;
  readonly wire: Wire;
  readonly random: Random;
  readonly options: ReplicaOptions;
  readonly observer: Observer;
  readonly laws: Laws;
  /** Creates the ports of a new process; `null`: the board has none. */
  readonly openPorts: (board: SimBoard) => Ports | null;
  readonly createServiceMachines: (board: SimBoard) => readonly Machine[];
  readonly onTurn?: ((board: string) => void) | undefined;
};

/** The TCP ports of a board's process, and the driver of their gateways. */
export type Ports = {
  /** While it is set, the gateways' requests to the cluster are lost. */
  isMuted: boolean;
  readonly driver: GatewayDriver;
  /** The process has ended: its kernel closes all connections, unless the machine has no power. */
  ended(hasPower: boolean): void;
};

/** `crashed`: the process has ended, the machine runs. `off`: the machine has no power. */
export type BoardState = "running" | "paused" | "crashed" | "off";

/** One board, over all its boots. */
export class SimBoard {
  readonly name: string;
  readonly index: number;
  readonly disk: SimDisk;
  readonly clock: BoardClock;
  readonly #settings: SimBoardSettings;
  #state: BoardState = "off";
  #boots = 0;
  #replica: Replica | null = null;
  #ports: Ports | null = null;
  /** Completions of the disk and of timers that wait while the process is paused. */
  #deferred: (() => void)[] = [];
  #wake: Ticket = noTicket;
  #wakeAtUs = Number.POSITIVE_INFINITY;

  constructor(settings: SimBoardSettings) {
    this.#settings = settings;
    this.name = settings.name;
    this.index = settings.index;
    this.disk = settings.disk;
    this.clock = settings.clock;
  }

  get state(): BoardState {
    return this.#state;
  }

  /** The number of starts of the process. */
  get boots(): number {
    return this.#boots;
  }

  /** The running replica; `null` if the process has ended. */
  get replica(): Replica | null {
    return this.#replica;
  }

  /** The ports of the running process, for clients that do not use MQTT; `null` if it has none. */
  get ports(): Ports | null {
    return this.#ports;
  }

  /** The time on the board's monotonic clock. */
  get monotonicUs(): number {
    return this.clock.monotonicUs(this.#settings.queue.nowUs);
  }

  /** The board's own quota. */
  get quotaBytes(): number {
    return this.#settings.options.quotaBytes;
  }

  get wallMs(): number {
    const { clock, queue } = this.#settings;
    return Math.floor(clock.wallUs(queue.nowUs) / 1_000);
  }

  get status(): Status | null {
    return this.#replica?.status ?? null;
  }

  /** Starts the process, and the machine if it is off. */
  start(): void {
    const { wire, random, queue, clock, disk, laws, ...settings } = this.#settings;
    const { rules, machines, services: _, ...otherLaws } = laws;
    const createMachines = machines(() => this.monotonicUs);
    this.#boots += 1;
    this.#state = "running";
    this.#replica = new Replica({
      board: settings.name,
      cluster: settings.cluster,
      founders: settings.founders,
      boards: settings.boards,
      clock: {
        monotonicUs: () => clock.monotonicUs(queue.nowUs),
        wallMs: () => this.wallMs,
      },
      disk: disk.mount(),
      peersDisk: disk.folder("peers").mount(),
      wire,
      random: random.fork(`boot ${this.#boots}`),
      options: settings.options,
      machines: () => [...createMachines(), ...settings.createServiceMachines(this)],
      observer: settings.observer,
      ...otherLaws,
      rules: rules(),
    });
    this.#ports = settings.openPorts(this);
    this.#replica.start();
    settings.onTurn?.(this.name);
  }

  /** Ends the process (`crashed`), or cuts the machine's power (`off`). */
  end(state: "crashed" | "off"): void {
    this.#state = state;
    this.#replica = null;
    this.#ports?.ended(state === "crashed");
    this.#ports = null;
    this.#deferred = [];
    this.#settings.queue.cancel(this.#wake);
    this.#wake = noTicket;
    this.#wakeAtUs = Number.POSITIVE_INFINITY;
  }

  pause(): void {
    if (this.#state === "running") this.#state = "paused";
  }

  resume(): void {
    if (this.#state !== "paused") return;
    this.#state = "running";
    const deferred = this.#deferred;
    this.#deferred = [];
    for (const callback of deferred) callback();
  }

  /** Calls `callback` now, or when the paused process resumes. */
  whenAwake(callback: () => void): void {
    if (this.#state === "paused") this.#deferred.push(callback);
    else callback();
  }

  receive(message: PeerMessage, stamp?: Stamp): void {
    this.#replica?.receive(message, stamp);
    this.arm();
  }

  request(request: Request | Administration, via: Via): void {
    this.#replica?.request(request, via);
    this.arm();
  }

  boardGone(board: string): void {
    this.#replica?.boardGone(board);
    this.arm();
  }

  /** Call after each input. Schedules the next wake-up; an earlier one that is already scheduled stays. */
  arm(): void {
    if (this.#replica === null) return;
    if (this.#state === "running") this.#ports?.driver.settle();
    const localUs = Math.min(this.#replica.nextWakeUs(), this.#ports?.driver.nextWakeUs() ?? Number.POSITIVE_INFINITY);
    this.#settings.onTurn?.(this.name);
    if (localUs === Number.POSITIVE_INFINITY) return;
    const { queue, clock } = this.#settings;
    const worldUs = Math.max(queue.nowUs, clock.worldUs(localUs));
    if (worldUs >= this.#wakeAtUs) return;
    queue.cancel(this.#wake);
    this.#wakeAtUs = worldUs;
    this.#wake = queue.schedule(worldUs, this.#onWake, 0, 0);
  }

  /** Reschedules the wake-up after a change of the clock's drift. */
  rearm(): void {
    this.#settings.queue.cancel(this.#wake);
    this.#wakeAtUs = Number.POSITIVE_INFINITY;
    this.arm();
  }

  readonly #onWake = (): void => {
    this.#wake = noTicket;
    this.#wakeAtUs = Number.POSITIVE_INFINITY;
    this.whenAwake(this.#wakeUp);
  };

  readonly #wakeUp = (): void => {
    if (this.#replica !== null && this.#replica.nextWakeUs() <= this.monotonicUs) this.#replica.wake();
    this.arm();
  };
}
