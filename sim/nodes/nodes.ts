/**
 * Learners' nodes in virtual time, on the simulator's queue, cables, clocks and disks.
 *
 * Nodes act in turns. A program answers a turn at once, a process later: then the world stands still until it does, and
 * `runUntil` returns false. Clients and services are beside the nodes, so a cut separates only nodes.
 */

import type { Json } from "../../device/json.ts";
import { stringifyExact } from "../../device/node/exact-json.ts";
import type { Body, Message } from "../../device/node/index.ts";
import { isReport, MalformedReport, type RaftReport, ReportReader } from "../../device/node/raft-reports.ts";
import { createRandom, type Random } from "../../device/random.ts";
import type { BoardClock } from "../kernel/clock.ts";
import { type DiskTiming, SimDisk } from "../kernel/disk.ts";
import { Fingerprint } from "../kernel/fingerprint.ts";
import { EventQueue } from "../kernel/queue.ts";
import { Topology, type Wiring } from "../kernel/topology.ts";
import type { CutDirection } from "../network/network-types.ts";
import type { BegunTurn, StartNode } from "./node-host.ts";
import { SimNode } from "./sim-node.ts";

/** The settings of a world. */
export type NodeWorldSettings = {
  readonly ids: readonly string[];
  readonly seed: string | number;
  readonly start: StartNode;
  /** Default: a cable between every two nodes (`meshOf`). Its boards must be the nodes. */
  readonly wiring?: Wiring;
  /** The time of each message between two nodes, in microseconds. Messages can overtake each other. Default: 1 ms. */
  readonly latencyUs?: (random: Random) => number;
  readonly disk?: DiskTiming;
  /**
   * Called after each turn with the messages that a node sends to others, which have not moved yet. For searches, which
   * decide about each message. Default: all travel at once.
   */
  readonly onSent?: (by: string, flights: readonly Flight[]) => void;
  readonly onMessage?: MessageLog | undefined;
  readonly onTurn?: (turn: BegunTurn) => void;
  /** Called with each message and report of a turn, before it leaves. */
  readonly onOutput?: (node: string, message: Message) => void;
  readonly onReport?: (event: ReportEvent) => void;
  /** Whether `onSent` also gets the messages that a node sends to itself. Default: no. */
  readonly holdsOwnMessages?: boolean;
  readonly witness?: Witness | undefined;
  /** Takes a turn's calls on sockets, when its messages leave. */
  readonly onSocketCalls?: (node: string, calls: readonly Body[]) => void;
  /** Takes the messages that arrive for nodes, if their programs read none. */
  readonly onNodeMessage?: ((message: Message) => void) | undefined;
};

/** Follows a run without changing it. */
export type Witness = {
  /** Called before the receiver gets the message. */
  onArrival(world: NodeWorld, flight: Flight): void;
  onTurn?(world: NodeWorld, turn: BegunTurn): void;
  /** Called when the code of that turn has returned or thrown. */
  onTurnEnd?(): void;
  /** Called with each report in the log, and the message that carried it. */
  onReport?(event: ReportEvent, message: Message): void;
  /** Called after each turn, when its state is durable and its messages are in the log. */
  onSaved(world: NodeWorld, node: string): void;
};

/** Called when a message is sent, and when it is received. */
export type MessageLog = (step: "send" | "recv", message: Message, atUs: number) => void;

/** What happened, in order. */
export type NodeEvent =
  | Flight
  | ReportEvent
  | { readonly kind: "starts" | "dies" | "pauses" | "resumes"; readonly atUs: number; readonly node: string }
  /** A node with a network has reported that its server leads, or no longer does. */
  | { readonly kind: "leads" | "follows"; readonly atUs: number; readonly node: string }
  | { readonly kind: "fails"; readonly atUs: number; readonly node: string; readonly error: unknown }
  /** `direction`: the only one that is cut, if not both. */
  | { readonly kind: "cut"; readonly atUs: number; readonly cable: string; readonly direction?: CutDirection }
  | { readonly kind: "heal"; readonly atUs: number; readonly cable: string };

/** A report of a learner's Raft. A node's log is empty when it starts, and a `raft_log` has only what has changed. */
export type ReportEvent = {
  readonly kind: "report";
  readonly atUs: number;
  readonly node: string;
  readonly report: RaftReport;
};

/** A message on its way. */
export type Flight = {
  readonly kind: "message";
  readonly atUs: number;
  message: Message;
  /** What the program of a lying node meant to send; missing if it is honest. */
  meant?: Body;
  /** The node, client or service that sent it. `src` may differ, if a node forwards a request. */
  readonly by: string;
  /** `null` if it is lost or still on its way. */
  arrivedUs: number | null;
  lost: Loss | null;
  /** Set if the message stands for bytes on a socket: a hash of all that the socket has sent, for the run's fingerprint. */
  checksum?: string;
  /** Set if TCP has sent it again after a loss. */
  isRetransmitted?: true;
};

/** Why a message did not arrive. */
export type Loss =
  | "cut"
  | "noise"
  | "dead receiver"
  | "dying sender"
  | "silent sender"
  | "unknown receiver"
  | "refused"
  | "closed connection"
  | "reset";

/** The name of the cable between two nodes of `meshOf`, whose order does not matter. */
export function cableBetween(one: string, other: string): string {
  return one < other ? `${one}-${other}` : `${other}-${one}`;
}

/** A cable between every two nodes. */
export function meshOf(ids: readonly string[]): Wiring {
  const cables = ids.flatMap((one, index) =>
    ids.slice(index + 1).map((other) => ({
      name: cableBetween(one, other),
      ends: [{ node: one }, { node: other }] as const,
    })),
  );
  return { boards: ids.map((name) => ({ name })), brokers: [], switches: [], cables, controller: { switches: [] } };
}

/** A client or a service. */
type Neighbour = { readonly receive: (message: Message) => void; readonly beside: string | null };

/** One run of learners' nodes. */
export class NodeWorld {
  readonly queue = new EventQueue();
  readonly log: NodeEvent[] = [];
  /** Whether a node has ended with an error. Never reset. */
  hasFailed = false;
  readonly #settings: NodeWorldSettings;
  readonly #topology: Topology;
  readonly #latency: Random;
  readonly #nodes: ReadonlyMap<string, SimNode>;
  readonly #neighbours = new Map<string, Neighbour>();
  readonly #reports: ReportReader;
  /** Events that will happen soon: everything except timers. */
  #pending = 0;
  #isWaiting = false;

  /** Starts all nodes at time 0. */
  constructor(settings: NodeWorldSettings) {
    const { ids, seed, wiring = meshOf(ids), disk: timing = instantDisk } = settings;
    const random = createRandom(seed);
    this.#settings = settings;
    this.#topology = new Topology(wiring);
    this.#latency = random.fork("latency");
    this.#reports = new ReportReader(ids);
    this.#nodes = new Map(ids.map((id) => [id, this.#createNode(id, random.fork(`disk ${id}`), timing)]));
    for (const id of ids) this.start(id);
  }

  get nowUs(): number {
    return this.queue.nowUs;
  }

  /** Whether nothing is left to happen except timers: no message is on its way, and no disk is busy. */
  get isQuiet(): boolean {
    return this.#pending === 0;
  }

  /** A hash over the whole run: equal for the same seed on every machine. */
  get fingerprint(): string {
    return fingerprintOf(this.log);
  }

  /**
   * Executes all events up to `untilUs`. Returns false if a host has not answered its turn yet: call this again
   * afterwards.
   */
  runUntil(untilUs: number): boolean {
    while (!this.#isWaiting && this.queue.stepUntil(untilUs));
    if (!this.#isWaiting) this.queue.runUntil(untilUs);
    return !this.#isWaiting;
  }

  /** Executes events until the world is quiet. Returns false like `runUntil`. */
  runUntilQuiet(): boolean {
    while (!this.#isWaiting && !this.isQuiet) this.queue.step();
    return !this.#isWaiting;
  }

  /** Calls `action` after `delayUs`. The world is not quiet before that. */
  soon(delayUs: number, action: () => void): void {
    this.#pending += 1;
    this.queue.at(this.nowUs + delayUs, () => {
      this.#pending -= 1;
      action();
    });
  }

  /** The node's answer to a request that only reads (`SimNode.peek`). */
  peek(id: string, body: Body): Body | null {
    return this.#node(id).peek(body);
  }

  /** Runs a turn without a message, as a timer does. */
  wake(id: string): void {
    this.#node(id).act(null);
  }

  /** Runs a turn for a message from the bench itself, which is not among the events. */
  notify(id: string, body: Body): void {
    this.#node(id).act({ src: "bench", dest: id, body });
  }

  /** Whether the cables let a message pass from one node to another. */
  reaches(from: string, to: string): boolean {
    return from === to || this.#topology.reaches(this.#topology.indexOf(from), this.#topology.indexOf(to));
  }

  // Clients and services

  /** Adds a client or a service. It is beside the node `beside`, or beside every node. */
  attach(name: string, receive: (message: Message) => void, beside: string | null = null): void {
    this.#neighbours.set(name, { receive, beside });
  }

  /** Sends a message from a node, client or service. */
  carry(message: Message, by: string = message.src): void {
    this.travel(this.depart(message, by));
  }

  /** Notes a message that a node, client or service sends. It does not move before `travel`. */
  depart(message: Message, by: string): Flight {
    const flight: Flight = { kind: "message", atUs: this.nowUs, message, by, arrivedUs: null, lost: null };
    this.log.push(flight);
    this.#settings.onMessage?.("send", message, this.nowUs);
    return flight;
  }

  /** Notes a message for which `isReport` holds. A malformed one is noted as a failure of the node. */
  report(node: string, message: Message): void {
    const { nowUs: atUs } = this;
    this.#settings.onMessage?.("send", message, atUs);
    try {
      const report = this.#reports.read(node, message.body);
      if (report === null) return;
      const event = { kind: "report", atUs, node, report } as const;
      this.log.push(event);
      this.#settings.witness?.onReport?.(event, message);
      this.#settings.onReport?.(event);
    } catch (error) {
      if (!(error instanceof MalformedReport)) throw error;
      this.log.push({ kind: "fails", atUs, node, error });
    }
  }

  /** Lets a message travel. It is lost if its path is cut now or at its arrival, or if its receiver is dead then. */
  travel(flight: Flight): void {
    const { by } = flight;
    const { dest } = flight.message;
    if (!this.#nodes.has(dest) && !this.#neighbours.has(dest)) {
      flight.lost = "unknown receiver";
      return;
    }
    const [from, to] = [this.#boardOf(by), this.#boardOf(dest)];
    const isLocal = from === null || to === null || from === to;
    const isWhole = () => isLocal || this.reaches(from, to);
    if (!isWhole()) {
      flight.lost = "cut";
      return;
    }
    const latencyUs = isLocal && by !== dest ? besideUs : (this.#settings.latencyUs?.(this.#latency) ?? 1_000);
    this.soon(latencyUs, () => {
      if (isWhole()) this.deliver(flight);
      else flight.lost = "cut";
    });
  }

  /** Hands a message to its receiver now, whatever the cables. */
  deliver(flight: Flight): void {
    const { message } = flight;
    const neighbour = this.#neighbours.get(message.dest);
    if (neighbour === undefined && !this.isAlive(message.dest)) {
      flight.lost = "dead receiver";
      return;
    }
    this.noteArrival(flight);
    const receive = neighbour?.receive ?? this.#settings.onNodeMessage;
    if (receive === undefined) this.#node(message.dest).act(message);
    else receive(message);
  }

  /** Notes that a message arrives now. The caller hands it over. */
  noteArrival(flight: Flight): void {
    flight.arrivedUs = this.nowUs;
    this.#settings.witness?.onArrival(this, flight);
    this.#settings.onMessage?.("recv", flight.message, this.nowUs);
  }

  // Faults. A call that does not change the state of a node has no effect.

  /** Starts a dead node with the state that it saved. */
  start(id: string): void {
    if (!this.#node(id).start()) return;
    this.#reports.restart(id);
    this.log.push({ kind: "starts", atUs: this.nowUs, node: id });
  }

  /** Cuts a node's power. It loses what it had not saved; messages that have left still arrive. */
  crash(id: string): void {
    if (this.#node(id).crash()) this.log.push({ kind: "dies", atUs: this.nowUs, node: id });
  }

  /** Stops a node's process. What it receives waits. */
  pause(id: string): void {
    if (this.#node(id).pause()) this.log.push({ kind: "pauses", atUs: this.nowUs, node: id });
  }

  resume(id: string): void {
    if (this.#node(id).resume()) this.log.push({ kind: "resumes", atUs: this.nowUs, node: id });
  }

  cut(cable: string, direction: CutDirection = "both"): void {
    this.#topology.cut(cable, direction);
    this.log.push({ kind: "cut", atUs: this.nowUs, cable, ...(direction !== "both" && { direction }) });
  }

  heal(cable: string): void {
    this.#topology.heal(cable);
    this.log.push({ kind: "heal", atUs: this.nowUs, cable });
  }

  isAlive(id: string): boolean {
    return this.#node(id).isAlive;
  }

  hasUnsentTurns(id: string): boolean {
    return this.#node(id).hasUnsentTurns;
  }

  /** The clock of a node, for jumps. */
  clockOf(id: string): BoardClock {
    return this.#node(id).clock;
  }

  /** Lets a node's clock run too fast or, below 0, too slow. Its timers follow. */
  setClockDrift(id: string, driftPpm: number): void {
    this.#node(id).setClockDrift(driftPpm);
  }

  /** The state of a node that would survive a crash now. */
  savedBy(id: string): Json {
    return this.#node(id).saved;
  }

  /** How often a node has saved a state that differs from the one before. */
  saveCountOf(id: string): number {
    return this.#node(id).saveCount;
  }

  /** The disk on which a node's state is saved. */
  diskOf(id: string): SimDisk {
    return this.#node(id).disk;
  }

  #createNode(id: string, random: Random, timing: DiskTiming): SimNode {
    const { ids, seed, start } = this.#settings;
    const schedule = (delayUs: number, completion: () => void) => this.soon(delayUs, completion);
    return new SimNode({
      id,
      ids,
      seed,
      start,
      queue: this.queue,
      disk: new SimDisk({ schedule, random, timing }),
      defer: (action) => this.soon(0, action),
      onTurn: (turn) => {
        this.#isWaiting = turn !== null;
        if (turn === null) return this.#settings.witness?.onTurnEnd?.();
        this.#settings.onTurn?.(turn);
        this.#settings.witness?.onTurn?.(this, turn);
      },
      send: (messages) => this.#sendFrom(id, messages),
      onFailure: (error) => {
        this.hasFailed = true;
        this.log.push({ kind: "fails", atUs: this.nowUs, node: id, error });
      },
    });
  }

  /** Sends the messages of a node's turn. Those to other nodes wait for `onSent`, if there is one. */
  #sendFrom(id: string, output: readonly Message[]): void {
    const { onOutput, onSent, onSocketCalls, holdsOwnMessages = false } = this.#settings;
    const calls = onSocketCalls === undefined ? [] : output.filter(isSocketCall).map(({ body }) => body);
    const messages = calls.length === 0 ? output : output.filter((message) => !isSocketCall(message));
    if (calls.length > 0) onSocketCalls?.(id, calls);
    for (const message of messages) onOutput?.(id, message);
    for (const message of messages) if (isReport(message)) this.report(id, message);
    const flights = messages.filter((message) => !isReport(message)).map((message) => this.depart(message, id));
    this.#settings.witness?.onSaved(this, id);
    const isHeld = ({ message: { dest } }: Flight) =>
      onSent !== undefined && this.#nodes.has(dest) && (dest !== id || holdsOwnMessages);
    for (const flight of flights) if (!isHeld(flight)) this.travel(flight);
    onSent?.(id, flights.filter(isHeld));
  }

  /** The board on which a node, client or service is; `null` if it is beside every node. */
  #boardOf(name: string): string | null {
    return this.#nodes.has(name) ? name : (this.#neighbours.get(name)?.beside ?? null);
  }

  #node(id: string): SimNode {
    const node = this.#nodes.get(id);
    if (node === undefined)
      throw new RangeError(`There is no node ${id}; there are ${[...this.#nodes.keys()].join(", ")}.`);
    return node;
  }
}

function isSocketCall({ dest, body }: Message): boolean {
  return dest === "bench" && body.type === "socket";
}

/** Flushes take no time: what a node saves is durable when its turn ends. */
const instantDisk: DiskTiming = { flushUs: [0, 0], changeUs: [0, 0], readUs: [0, 0] };

/** The time of a message between a node and a client or service beside it. */
const besideUs = 100;

/** A hash of a run's events. */
export function fingerprintOf(events: readonly NodeEvent[]): string {
  const fingerprint = new Fingerprint();
  for (const event of events) fingerprint.mixText(stringifyExact(event));
  return fingerprint.digest();
}
