/**
 * Five places for boards, whose data directories an operator exchanges. A `World` checks one log with fixed initial members. Here one cluster follows
 * another.
 */

import { recordsFolder } from "../../device/backup/index.ts";
import type { Json } from "../../device/json.ts";
import { contentLabels } from "../../device/machine/labels.ts";
import type { Machine } from "../../device/machine/machine.ts";
import type { Random } from "../../device/random.ts";
import type { ReplicaEvent, Wire } from "../../device/replica/host.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import { type DiskResult, formatStorage } from "../../device/storage/index.ts";
import { run, type Task } from "../../device/storage/task.ts";
import type { PeerMessage, Reply } from "../../device/transport/protocol.ts";
import type { Stamp } from "../../device/transport/stamp.ts";
import { BoardPorts, type ServiceGateway } from "../cluster/board-ports.ts";
import { SimBoard } from "../cluster/sim-board.ts";
import { BoardClock } from "../kernel/clock.ts";
import { goodDiskTiming, SimDisk } from "../kernel/disk.ts";
import { EventQueue } from "../kernel/queue.ts";
import { type Laws, withoutIdentity } from "../laws.ts";
import { type ClientEnd, Stream } from "../network/streams.ts";

/** The names of the boards. */
export const places: readonly string[] = ["pi-1", "pi-2", "pi-3", "pi-4", "pi-5"];
/** The name of every cluster on the rack. */
export const clusterName = "owned";
/** In microseconds. */
export const second = 1_000_000;
/** The time in which each board receives a status of every other one. */
export const statusesUs = 1.2 * second;

/** One cluster, as the operator knows it. */
export type Era = { readonly founders: readonly string[] };

/** A data directory with its program and its `board.yaml`. */
export type RackDirectory = {
  readonly board: SimBoard;
  /** The lists in `board.yaml`. They change only while it is off. */
  readonly founders: string[];
  readonly boards: string[];
  /** Whether it writes the data of a release before identities. Changes only while it is off. */
  predatesIdentities: boolean;
  /** `null` until it is written for a cluster, or follows a leader. */
  era: Era | null;
};

/** Observes the data directories. */
export type RackListener = {
  event(directory: RackDirectory, event: ReplicaEvent | { readonly type: "doubted" }): void;
  received(directory: RackDirectory, sender: RackDirectory): void;
  replied(directory: RackDirectory, reply: Reply): void;
};

/** The service whose port the boards open. */
export type RackService = { createMachines(): readonly Machine[]; gatewayOf(directory: RackDirectory): ServiceGateway };

/** What the boards run. `service` is `null` for the key-value store alone. */
export type RackSettings = {
  readonly laws: Laws;
  readonly options: ReplicaOptions;
  readonly service: RackService | null;
};

const hopUs = second / 1_000;
const portName = "service";
/** The client that sends the commands of `submit`. */
const operatorName = "operator";
const ignore = (): void => undefined;

/** The data directories in their places, and the network between them. */
export class Rack {
  readonly queue = new EventQueue();
  readonly #inserted = new Map<string, RackDirectory>();
  readonly #random: Random;
  readonly #laws: Laws;
  readonly #options: ReplicaOptions;
  readonly #listener: RackListener;
  readonly #service: RackService | null;
  /** The delay between gateways. Raft's messages may overtake theirs, as they overtake data on real links. */
  readonly #gatewayHopUs: number;
  /** The commands of `submit` that wait for their session, by the number of its request. */
  readonly #submitted = new Map<number, { readonly machine: string; readonly command: Json }>();
  /** The latest network partition separates these places from the others. */
  #cut: { readonly side: readonly string[]; readonly untilUs: number } = { side: [], untilUs: 0 };
  #created = 0;
  #boots = 0;
  #streams = 0;
  #requests = 0;

  constructor(random: Random, { laws, options, service }: RackSettings, listener: RackListener) {
    this.#service = service;
    this.#gatewayHopUs = hopUs * random.pick([1, 10, 30]);
    this.#random = random;
    this.#laws = laws;
    this.#options = { ...options, storage: { labels: contentLabels } };
    this.#listener = listener;
    this.every(second, () => {
      for (const directory of this.directories) this.#publishStatus(directory);
    });
  }

  get directories(): readonly RackDirectory[] {
    return [...this.#inserted.values()];
  }

  get isCut(): boolean {
    return this.queue.nowUs < this.#cut.untilUs;
  }

  directoryAt(place: string): RackDirectory | undefined {
    return this.#inserted.get(place);
  }

  /** An empty data directory, which is in no place yet. */
  createDirectory(name: string, founders: readonly string[]): RackDirectory {
    const { queue } = this;
    this.#created += 1;
    const random = this.#random.fork(`card ${this.#created}`);
    const lists = { founders: [...founders], boards: [...places] };
    const schedule = (delayUs: number, completion: () => void): void =>
      this.after(delayUs, () => {
        completion();
        board.arm();
      });
    const board: SimBoard = new SimBoard({
      name,
      index: places.indexOf(name),
      cluster: clusterName,
      ...lists,
      queue,
      clock: new BoardClock(0, random.between(0, second), 0),
      disk: new SimDisk({ schedule, random: random.fork("disk"), timing: goodDiskTiming }),
      wire: this.#createWire(() => directory),
      random,
      options: this.#options,
      observer: {
        event: (event) => this.#onEvent(directory, event),
        doubted: () => this.#listener.event(directory, { type: "doubted" }),
        saving: ignore,
        saved: ignore,
        restored: () => board.ports?.driver.restored(),
        applied: ({ index }, applied) => applied && board.ports?.driver.applied(index, applied),
        compacted: ignore,
      },
      laws: withoutIdentity(this.#laws, () => directory.predatesIdentities),
      openPorts: () => this.#openPorts(directory, random),
      createServiceMachines: () => this.#service?.createMachines() ?? [],
    });
    const directory: RackDirectory = { board, ...lists, predatesIdentities: false, era: null };
    return directory;
  }

  /** An initial member's data directory, as `--provision` prepares it, or did in a release before identities. */
  provision(name: string, founders: readonly string[], predatesIdentities = false): RackDirectory {
    const directory = this.createDirectory(name, founders);
    directory.predatesIdentities = predatesIdentities;
    const boot = { cluster: clusterName, board: name, member: name, ...(!predatesIdentities && { founders }) };
    formatStorage(directory.board.disk.mount(), boot, () => undefined);
    this.runFor(second / 20);
    return directory;
  }

  /** A data directory with the files that another one has now. */
  copy({ board, founders, era }: RackDirectory): RackDirectory {
    const copy = this.createDirectory(board.name, founders);
    copy.era = era;
    copyFiles(board.disk, copy.board.disk);
    for (const name of ["peers", recordsFolder]) copyFiles(board.disk.folder(name), copy.board.disk.folder(name));
    return copy;
  }

  /** Starts a data directory in its place. Returns the directory that was there. */
  insert(directory: RackDirectory): RackDirectory | undefined {
    const former = this.takeOut(directory.board.name);
    this.#inserted.set(directory.board.name, directory);
    directory.board.start();
    this.#passRetainedStatuses(directory);
    return former;
  }

  /** Cuts the power of a place, and takes its data directory out. */
  takeOut(place: string): RackDirectory | undefined {
    const directory = this.#inserted.get(place);
    if (directory === undefined) return undefined;
    this.#inserted.delete(place);
    directory.board.end("off");
    directory.board.disk.cutPower();
    for (const other of places) this.#deliver(directory, other, ({ board }) => board.boardGone(place));
    return directory;
  }

  takeOutAll(): readonly RackDirectory[] {
    return places.flatMap((place) => this.takeOut(place) ?? []);
  }

  /** Separates these places from the others for a while, instead of any earlier cut. Clients reach both sides. */
  cut(side: readonly string[], durationUs: number): void {
    this.#cut = { side, untilUs: this.queue.nowUs + durationUs };
  }

  heal(): void {
    this.cut([], 0);
  }

  reaches(from: string, to: string): boolean {
    const { side } = this.#cut;
    return !this.isCut || side.includes(from) === side.includes(to);
  }

  /** Connects a client to the service's port in a place, which must have a data directory. */
  connect(place: string, client: ClientEnd): Stream {
    const board = this.directoryAt(place)?.board;
    if (board === undefined) throw new Error(`A client connects to ${place}, which has no disk.`);
    const timing = { queue: this.queue, random: this.#random, hopUsMin: 100, hopUsMax: hopUs };
    const network = { ...timing, reaches: () => true, arrived: ignore };
    const portOf = ({ ports }: SimBoard) => (ports instanceof BoardPorts ? ports.portOf(portName) : null);
    this.#streams += 1;
    return new Stream(this.#streams, { from: "client", board }, network, { client, portOf });
  }

  /** Sends a command once, in a session of its own. */
  submit({ board }: RackDirectory, machine: string, command: Json): void {
    this.#requests += 1;
    this.#submitted.set(this.#requests, { machine, command });
    board.request({ type: "register", client: operatorName, request: this.#requests }, 0);
  }

  /** Lets time pass until a task on the disks has ended. Throws if it fails. */
  complete<Value>(task: Task<Value>): Value {
    const results: DiskResult<Value>[] = [];
    run(task, (result) => results.push(result));
    while (results[0] === undefined) this.queue.step();
    if (!results[0].ok) throw new Error(results[0].error.message);
    return results[0].value;
  }

  runFor(durationUs: number): void {
    this.queue.runUntil(this.queue.nowUs + durationUs);
  }

  after(delayUs: number, action: () => void): void {
    this.queue.at(this.queue.nowUs + delayUs, action);
  }

  every(intervalUs: number, action: () => void): void {
    this.after(intervalUs, () => {
      action();
      this.every(intervalUs, action);
    });
  }

  #createWire(directory: () => RackDirectory): Wire {
    return {
      send: (to, message) => this.#send(directory(), to, message),
      reply: (_via, reply) => this.#onReply(directory(), reply),
      forwardReply: (reply) => directory().board.ports?.driver.reply(reply),
      takeRequests: () => undefined,
      publishStatus: () => {
        this.#publishStatus(directory());
        directory().board.ports?.driver.leaderChanged();
      },
    };
  }

  #onReply(directory: RackDirectory, reply: Reply): void {
    this.#listener.replied(directory, reply);
    const { client, outcome } = reply;
    const submitted = client === operatorName ? this.#submitted.get(reply.request) : undefined;
    if (submitted === undefined || outcome.kind !== "ok") return;
    this.#submitted.delete(reply.request);
    this.#requests += 1;
    const numbers = { session: Number(outcome.value), request: this.#requests, firstPending: this.#requests };
    this.after(hopUs, () => directory.board.request({ type: "command", client, ...numbers, ...submitted }, 0));
  }

  #openPorts(sender: RackDirectory, random: Random): BoardPorts | null {
    if (this.#service === null) return null;
    const { name } = sender.board;
    this.#boots += 1;
    const port = { service: portName, gateway: this.#service.gatewayOf(sender), random, boot: this.#boots };
    const world = { queue: this.queue, boards: places.map((place) => ({ name: place })) };
    return new BoardPorts(sender.board, [port], world, (protocol, message) => {
      const receive = ({ board, boards }: RackDirectory): void => {
        if (!boards.includes(name)) return;
        board.ports?.driver.message(protocol, name, message);
        board.arm();
      };
      this.#deliver(sender, message.to, receive, this.#gatewayHopUs);
    });
  }

  #send(sender: RackDirectory, to: string, message: PeerMessage): void {
    const stamp = stampOf(sender);
    this.#deliver(sender, to, (directory) => {
      if (!directory.boards.includes(sender.board.name)) return;
      directory.board.receive(message, stamp);
      this.#listener.received(directory, sender);
    });
  }

  #publishStatus(sender: RackDirectory): void {
    const { board } = sender;
    const stamp = stampOf(sender);
    for (const other of places.filter((place) => place !== board.name)) {
      this.#deliver(sender, other, (directory) => {
        if (stamp !== undefined) directory.board.replica?.stampReported(board.name, stamp);
        directory.board.arm();
      });
    }
  }

  #passRetainedStatuses(directory: RackDirectory): void {
    const { name, replica } = directory.board;
    for (const other of this.directories) {
      const stamp = stampOf(other);
      if (stamp && this.reaches(other.board.name, name)) replica?.stampOverheard(other.board.name, stamp);
    }
  }

  /** Only the process that runs now gets a payload. */
  #deliver(sender: RackDirectory, place: string, receive: (directory: RackDirectory) => void, delayUs = hopUs): void {
    if (!this.reaches(sender.board.name, place)) return;
    const directory = this.#inserted.get(place);
    const replica = directory?.board.replica;
    this.after(delayUs, () => {
      if (directory !== undefined && directory.board.replica === replica) receive(directory);
    });
  }

  /** A supervisor restarts a board that has stopped. */
  #onEvent(directory: RackDirectory, event: ReplicaEvent): void {
    this.#listener.event(directory, event);
    if (event.type !== "stopped") return;
    const { replica } = directory.board;
    this.after(second / 2, () => {
      if (directory.board.replica === replica) this.insert(directory);
    });
  }
}

function copyFiles(from: SimDisk, to: SimDisk): void {
  for (const [file, bytes] of from.content()) to.overwrite(file, bytes);
}

function stampOf({ board }: RackDirectory): Stamp | undefined {
  return board.replica?.guard?.stamp;
}
