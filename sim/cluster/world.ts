/**
 * The world: a whole bench in virtual time, with one event queue and one seed.
 *
 * Boards run the production replica, clients the production client. The world provides clocks, disks, network and
 * power, injects faults, and checks the invariants after each step.
 */

import { createRandom, type Random } from "../../device/random.ts";
import { keepAliveSecondsOf } from "../../device/transport/keep-alive.ts";
import { type Bench, controllerNode } from "../../hardware/model.ts";
import { Invariants } from "../checks/invariants.ts";
import type { Violation } from "../checks/violation.ts";
import { Fingerprint } from "../kernel/fingerprint.ts";
import { EventQueue } from "../kernel/queue.ts";
import { Network } from "../network/network.ts";
import { defaultNetworkOptions } from "../network/network-types.ts";
import { BesideBoards } from "./beside-boards.ts";
import type { BoardLinks } from "./board-links.ts";
import { BoardWiring, besideVia, viaBase, type WorldPayloads } from "./board-wiring.ts";
import { Inbound } from "./inbound.ts";
import { LostDisks } from "./lost-disks.ts";
import { Operator } from "./operator.ts";
import { firstUnloggedSession, paperSettingsOf } from "./paper.ts";
import { RunningServices } from "./running-services.ts";
import type { SimBoard } from "./sim-board.ts";
import { SimClient, type SimClientSettings } from "./sim-client.ts";
import { Turns } from "./turns.ts";
import { foreignIdentity, type WorldSettings } from "./world-settings.ts";

/** The name of the client for manual operations in a history, and how many of them may be pending. */
const spareClientName = "you";
const spareMax = 8;

/** One run of a simulated bench. */
export class World {
  readonly bench: Bench;
  readonly queue = new EventQueue();
  readonly boards: readonly SimBoard[];
  readonly clients: readonly SimClient[];
  readonly network: Network<WorldPayloads>;
  /** `undefined` if messages travel as objects. */
  readonly links: BoardLinks | undefined;
  readonly invariants: Invariants;
  /** Requests member changes and leadership transfers. */
  readonly operator: Operator = new Operator(this);
  readonly lostDisks: LostDisks = new LostDisks(() => this.invariants.configurationsInForce);
  readonly services: RunningServices;
  /** Lets the spare client ask a chosen board. */
  readonly besideBoards: BesideBoards = new BesideBoards({
    queue: this.queue,
    toBoard: ({ index }, request) => this.#inbound.request(index, besideVia, request),
    toClient: (reply, { name }) => this.#spareClient?.receive(reply, name),
  });
  /** For experiments and tests. Independent of the numbers that the world itself draws. */
  readonly random: Random;
  readonly #fingerprint = new Fingerprint();
  readonly #settings: WorldSettings;
  readonly #boardByName: ReadonlyMap<string, SimBoard>;
  readonly #inbound: Inbound;
  readonly #wirings: readonly BoardWiring[];
  #spareClient: SimClient | null = null;

  /** Creates a bench with empty disks and without power. Call `powerOn` to start it. */
  constructor(given: WorldSettings) {
    const settings = given.isPaper === true ? paperSettingsOf(given) : given;
    const { bench, seed, workload } = settings;
    const random = createRandom(seed);
    this.#settings = settings;
    this.bench = bench;
    this.random = random.fork("experiment");
    const names = bench.boards.map((board) => board.name);
    this.invariants = new Invariants(
      names,
      settings,
      () => this.boards,
      () => this.queue.nowUs,
    );
    this.#wirings = names.map((name, index) => {
      return new BoardWiring(this, settings, this.#fingerprint, index, random.fork(`board ${name}`));
    });
    this.boards = this.#wirings.map(({ board }) => board);
    this.services = new RunningServices(this, settings, this.#fingerprint);
    const { clients } = this.services;
    const clientNodes = Array.from(
      { length: workload.clients },
      (_, index) => clients?.nodeOf(index) ?? controllerNode,
    );
    this.#boardByName = new Map(this.boards.map((board) => [board.name, board]));
    const inbound = new Inbound({
      bench,
      boards: this.boards,
      invariants: this.invariants,
      fingerprint: this.#fingerprint,
      appends: settings.shortensAppends === true ? random.fork("appends") : null,
      readsAtFollowers: settings.readsAtFollowers === true,
      hasCarelessClient: settings.hasCarelessClient === true,
      turns: settings.turnUs ? new Turns(this.queue, settings.turnUs) : null,
    });
    this.#inbound = inbound;
    this.network = new Network<WorldPayloads>({
      bench,
      clientNodes: [...clientNodes, controllerNode],
      spareClients: 1,
      keepAliveSeconds: keepAliveSecondsOf(settings.replica.raft),
      queue: this.queue,
      random: random.fork("network"),
      fingerprint: this.#fingerprint,
      listener: {
        onRaft: (to, from, message, boot, stamp) => inbound.peerMessage(to, from, message, boot, stamp),
        onGateway: (to, from, payload, boot) =>
          this.links ? this.links.arrived(to, from, payload, boot) : inbound.gatewayMessage(to, from, payload, boot),
        onRequest: (board, broker, client, request) => inbound.request(board, broker * viaBase + client, request),
        onReply: (client, _broker, board, reply) =>
          (this.clients[client - names.length] ?? this.#spareClient)?.receive(reply, names[board] ?? ""),
        onStatus: (reader, broker, board, status, boot) => inbound.status(reader, broker, board, status, boot),
        onConnection: () => undefined,
      },
      options: { ...defaultNetworkOptions, ...settings.network },
      sizeBytes: (payload) => JSON.stringify(payload).length,
      ...(settings.watch === undefined ? {} : { watch: settings.watch }),
    });
    const { queue, boards, network } = this;
    this.links = settings.createLinks?.({ queue, boards, network, inbound, timers: settings.replica.raft });
    this.clients = Array.from({ length: workload.clients }, (_, index) => {
      const client = this.#clientSettings(`c${index + 1}`, index, random.fork(`client c${index + 1}`));
      return clients?.create(client, index) ?? new SimClient(client);
    });
  }

  /** A client without a workload, for manual operations. It connects on its first use, so a run without them is the same. */
  get spareClient(): SimClient {
    const { clients } = this;
    const random = this.random.fork("spare client");
    const settings = this.#clientSettings(spareClientName, clients.length, random, spareMax);
    this.#spareClient ??= new SimClient({
      ...settings,
      publish: (request) => {
        if (!this.besideBoards.send(request)) settings.publish(request);
      },
    });
    this.network.clientStarted(this.boards.length + clients.length);
    return this.#spareClient;
  }

  /** Another cluster on a bench of its own, with the same names and workload. Its power is off. */
  createForeignWorld(predatesIdentities = false): World {
    const { bench, seed, replica, workload, services = [] } = this.#settings;
    const founding = predatesIdentities ? null : foreignIdentity;
    return new World({ bench, seed: `${seed} foreign`, replica, workload, services, founding, predatesIdentities });
  }

  get nowUs(): number {
    return this.queue.nowUs;
  }

  /** The first violation, or `null`. */
  get violation(): Violation | null {
    return this.invariants.violation;
  }

  /** A hash over all events so far: equal for the same seed on every machine. */
  get fingerprint(): string {
    return this.#fingerprint.digest();
  }

  /** Whether a violation has ended the run (see `WorldSettings.stopsAtViolation`). */
  get isStopped(): boolean {
    return this.invariants.violation !== null && this.#settings.stopsAtViolation !== false;
  }

  /** Formats the disks of all boards and starts them. */
  powerOn(): void {
    for (const wiring of this.#wirings) wiring.format();
    for (const { disk } of this.boards) disk.setErrorRate(this.#settings.diskErrorPpm ?? 0);
    for (const board of this.boards) this.start(board.name);
    for (const part of this.services.parts) part.poweredOn?.();
  }

  /** Advances time to `untilUs`, or to the violation that ends the run. */
  runUntil(untilUs: number): void {
    const { queue } = this;
    while (!this.isStopped && queue.stepUntil(untilUs));
    if (!this.isStopped) queue.runUntil(untilUs);
  }

  runFor(durationUs: number): void {
    this.runUntil(this.nowUs + durationUs);
  }

  /** Advances time until `condition` holds, checked after each event. Returns false after `withinUs`. */
  runUntilTrue(condition: () => boolean, withinUs: number): boolean {
    const { queue } = this;
    const untilUs = this.nowUs + withinUs;
    while (!condition()) {
      if (queue.nextUs > untilUs || this.isStopped) return false;
      queue.step();
    }
    return true;
  }

  board(name: string): SimBoard {
    const board = this.#boardByName.get(name);
    if (board === undefined)
      throw new RangeError(`There is no board ${name}; there are ${[...this.#boardByName.keys()].join(", ")}.`);
    return board;
  }

  /** The leader with the latest term, if any. */
  get leader(): SimBoard | null {
    let latest: SimBoard | null = null;
    let latestTerm = -1;
    for (const board of this.boards) {
      const raft = board.replica?.raft;
      if (raft?.role !== "leader" || raft.term <= latestTerm) continue;
      latest = board;
      latestTerm = raft.term;
    }
    return latest;
  }

  // Faults of boards

  /** Powers the board on, or restarts its process. No effect if it runs. */
  start(name: string): void {
    const board = this.board(name);
    if (board.state === "running" || board.state === "paused") return;
    const broken = this.#settings.checkDisk?.(board, this);
    if (broken) this.invariants.report(broken.invariant, name, broken.detail);
    this.#inbound.boardStarted(board);
    this.network.boardStarted(board.index, board.boots + 1);
    board.start();
    this.services.faulted(board, { kind: "start" });
    this.noteFault(`${name} starts`, false);
  }

  /** Kills the process. The machine and its page cache remain. */
  crash(name: string): void {
    const board = this.board(name);
    if (board.state !== "running" && board.state !== "paused") return;
    board.end("crashed");
    board.disk.crashProcess();
    this.network.processDied(board.index);
    this.services.faulted(board, { kind: "crash" });
    this.noteFault(`${name} is killed`, true);
  }

  /** Cuts the power: writes that were not flushed may be lost, torn or reordered. */
  powerCut(name: string): void {
    const board = this.board(name);
    if (board.state === "off") return;
    board.end("off");
    board.disk.cutPower();
    this.network.powerCut(board.index);
    this.services.faulted(board, { kind: "powerCut" });
    this.noteFault(`${name} loses its power`, true);
  }

  /** Cuts the power and replaces the disk with an empty one. */
  wipe(name: string): void {
    this.powerCut(name);
    this.lostDisks.add(this.invariants.memberOf(this.board(name)));
    this.board(name).disk.wipe();
    this.noteFault(`${name} gets an empty card`, true);
  }

  /**
   * Kills the process and loses the last 512 bytes of its log, although the disk had reported them as flushed. With
   * `leavesMarks`, the board can detect the loss from other files; otherwise only other boards can.
   */
  loseFlush(name: string, leavesMarks = true): void {
    const board = this.board(name);
    // A power cut may already have removed the marks that show the loss.
    if (board.state === "off") return;
    const member = this.invariants.memberOf(board);
    this.crash(name);
    this.lostDisks.add(member);
    board.disk.loseFlush(leavesMarks);
    if (!leavesMarks) this.invariants.lostFlush(member);
    this.noteFault(`the disk of ${name} has lost its last flush`, true);
  }

  /** Flips a bit on the board's disk. The board detects it at its next start. */
  rot(name: string): void {
    const board = this.board(name);
    const corrupt = board.disk.rot();
    if (corrupt === null) return;
    this.lostDisks.add(this.invariants.memberOf(board));
    this.noteFault(`a bit of ${name}'s ${corrupt.file} flips at offset ${corrupt.offset}`, true);
  }

  /** Damages a whole file on the board's disk. The board detects it at its next start, if it needs the file. */
  damageFile(name: string): void {
    const board = this.board(name);
    const damage = board.disk.damageFile();
    if (damage === null) return;
    const member = this.invariants.memberOf(board);
    this.lostDisks.add(member);
    this.invariants.lostFile(member);
    this.noteFault(`${name}'s ${damage}`, true);
  }

  /** Whether a quorum of each configuration in force still has its disk, without these members. */
  keepsQuorum(without: readonly string[]): boolean {
    return this.lostDisks.keepsQuorum(without);
  }

  /** Whether a majority of each configuration in force still has its disk if this board loses its own. */
  mayLose(name: string): boolean {
    return this.keepsQuorum([this.invariants.memberOf(this.board(name))]);
  }

  pause(name: string): void {
    const board = this.board(name);
    if (board.state !== "running") return;
    board.pause();
    this.network.setPaused(board.index, true);
    this.services.faulted(board, { kind: "pause" });
    this.noteFault(`${name} stands still`, true);
  }

  resume(name: string): void {
    const board = this.board(name);
    if (board.state !== "paused") return;
    this.network.setPaused(board.index, false);
    board.resume();
    this.services.faulted(board, { kind: "resume" });
    this.noteFault(`${name} goes on`, false);
  }

  /** Lets the election timeout of a running board pass now. */
  timeOut(name: string): void {
    const board = this.board(name);
    if (board.state !== "running") return;
    board.replica?.timeOut();
    board.arm();
    this.noteFault(`${name} times out`, true);
  }

  /** Lets the board's clock gain `driftPpm`, or lose it if negative. */
  setClockDrift(name: string, driftPpm: number): void {
    const board = this.board(name);
    board.clock.setDrift(this.nowUs, driftPpm);
    this.services.faulted(board, { kind: "drift", driftPpm });
    board.rearm();
    this.noteFault(`the clock of ${name} drifts by ${driftPpm} ppm`, driftPpm !== 0);
  }

  /** Moves the board's wall clock by `byUs`. */
  jumpClock(name: string, byUs: number): void {
    this.board(name).clock.jumpWall(byUs);
    this.noteFault(`the clock of ${name} jumps by ${byUs} µs`, true);
  }

  #clientSettings(name: string, index: number, random: Random, pendingMax?: number): SimClientSettings {
    return {
      name,
      random,
      queue: this.queue,
      workload: this.#settings.workload,
      pendingMax: pendingMax ?? this.#settings.pendingPerClientMax ?? 1,
      session: this.#settings.isPaper === true ? firstUnloggedSession + index : undefined,
      publish: (request) => this.network.publishRequest(this.boards.length + index, request),
      record: (event) => this.#settings.record?.(event),
    };
  }

  /** Records a fault or a heal. `what` is part of the fingerprint, so a changed text changes stored fingerprints. */
  noteFault(what: string, begins: boolean): void {
    this.#fingerprint.mixText(what);
    this.#settings.onEvent?.({ atUs: this.nowUs, kind: "fault", what, begins });
  }
}
