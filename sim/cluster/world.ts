/**
 * The world: a whole bench in virtual time, with one event queue and one seed.
 *
 * Boards run the production replica, clients the production client. The world provides clocks, disks, network and
 * power, injects faults, and checks the invariants after each step.
 */

import { createRandom, type Random } from "../../device/random.ts";
import type { Observer, ReplicaEvent, Status, Wire } from "../../device/replica/host.ts";
import { formatStorage } from "../../device/storage/index.ts";
import type { Administration, PeerMessage, Reply, Request } from "../../device/transport/protocol.ts";
import type { Bench } from "../../hardware/model.ts";
import { Invariants } from "../checks/invariants.ts";
import type { Violation } from "../checks/violation.ts";
import { BoardClock } from "../kernel/clock.ts";
import { goodDiskTiming, SimDisk } from "../kernel/disk.ts";
import { Fingerprint } from "../kernel/fingerprint.ts";
import { EventQueue } from "../kernel/queue.ts";
import { lawful } from "../laws.ts";
import { createNetwork } from "../network/network.ts";
import type { Network } from "../network/network-interface.ts";
import { defaultNetworkOptions } from "../network/network-types.ts";
import {
  Applications,
  clientNodesOf,
  createWorkloadClient,
} from "../services/coordination/applications/applications.ts";
import { Coordination, type CoordinationSettings } from "../services/coordination/coordination.ts";
import { TreeRecorder } from "../services/coordination/tree-recorder.ts";
import { Inbound } from "./inbound.ts";
import { LostDisks } from "./lost-disks.ts";
import { Operator } from "./operator.ts";
import { SimBoard } from "./sim-board.ts";
import { SimClient, type SimClientSettings } from "./sim-client.ts";
import { Turns } from "./turns.ts";
import type { WorldSettings } from "./world-settings.ts";

type WorldPayloads = {
  readonly raft: PeerMessage;
  readonly request: Request | Administration;
  readonly reply: Reply;
  readonly status: Status;
};

/** The name of the client for manual operations in a history, and how many of them may be pending. */
const spareClientName = "you";
const spareMax = 8;

/** One run of a simulated bench. */
export class World {
  readonly bench: Bench;
  readonly queue = new EventQueue();
  readonly boards: readonly SimBoard[];
  readonly clients: readonly SimClient[];
  readonly applications: Applications;
  readonly network: Network<WorldPayloads>;
  readonly invariants: Invariants;
  /** Requests member changes and leadership transfers. */
  readonly operator: Operator = new Operator(this);
  readonly lostDisks: LostDisks = new LostDisks(() => this.invariants.configurationsInForce);
  /** The clients of the boards' gateways; `null` if the settings ask for none. */
  readonly coordination: Coordination | null;
  /** For experiments and tests. Independent of the numbers that the world itself draws. */
  readonly random: Random;
  readonly #fingerprint = new Fingerprint();
  readonly #settings: WorldSettings;
  readonly #boardByName: ReadonlyMap<string, SimBoard>;
  readonly #inbound: Inbound;
  /** Before `powerOn` completes, disk operations take no time. */
  #isPoweredOn = false;
  readonly #completionsBeforeStart: (() => void)[] = [];
  readonly #treeRecorder: TreeRecorder;
  #spareClient: SimClient | null = null;

  /** Creates a bench with empty disks and without power. Call `powerOn` to start it. */
  constructor(settings: WorldSettings) {
    const { bench, seed, workload } = settings;
    const random = createRandom(seed);
    this.#settings = settings;
    this.bench = bench;
    this.random = random.fork("experiment");
    this.#treeRecorder = new TreeRecorder(() => this.nowUs, settings.onEvent);
    const names = bench.boards.map((board) => board.name);
    this.invariants = new Invariants(
      names,
      settings.replica,
      () => this.boards,
      () => this.queue.nowUs,
    );
    this.boards = names.map((name, index) => this.#createBoard(name, index, names, random.fork(`board ${name}`)));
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
    this.network = createNetwork<WorldPayloads>({
      bench,
      clientNodes: clientNodesOf(workload, bench),
      spareClients: 1,
      queue: this.queue,
      random: random.fork("network"),
      fingerprint: this.#fingerprint,
      listener: {
        onRaft: (to, from, message, boot) => inbound.peerMessage(to, from, message, boot),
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
    this.clients = Array.from({ length: workload.clients }, (_, index) => {
      const client = this.#clientSettings(`c${index + 1}`, index, random.fork(`client c${index + 1}`));
      return createWorkloadClient(client, index, bench, (event) => settings.onEvent?.(event));
    });
    this.applications = new Applications(this.clients);
    this.coordination = settings.coordination === undefined ? null : this.#createCoordination(settings.coordination);
  }

  /** A client without a workload, for manual operations. It connects on its first use, so a run without them is the same. */
  get spareClient(): SimClient {
    const { clients } = this;
    const random = this.random.fork("spare client");
    this.#spareClient ??= new SimClient(this.#clientSettings(spareClientName, clients.length, random, spareMax));
    this.network.clientStarted(this.boards.length + clients.length);
    return this.#spareClient;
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
    for (const { name, disk } of this.boards) {
      formatStorage(disk.mount(), { cluster: this.bench.cluster, board: name, member: name }, (result) => {
        if (!result.ok) throw new Error(`The simulated disk of ${name}: ${result.error.message}`);
      });
    }
    // A completion may add others, which this loop reaches too.
    for (const complete of this.#completionsBeforeStart) complete();
    this.#isPoweredOn = true;
    for (const { disk } of this.boards) disk.setErrorRate(this.#settings.diskErrorPpm ?? 0);
    for (const board of this.boards) this.start(board.name);
    this.coordination?.start();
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
    const broken = this.#settings.checkDisk?.(board);
    if (broken) this.invariants.report(broken.invariant, name, broken.detail);
    this.#inbound.boardStarted(board);
    this.network.boardStarted(board.index, board.boots + 1);
    board.start();
    this.applications.machineChanged(name, "restart");
    this.noteFault(`${name} starts`, false);
  }

  /** Kills the process. The machine and its page cache remain. */
  crash(name: string): void {
    const board = this.board(name);
    if (board.state !== "running" && board.state !== "paused") return;
    board.end("crashed");
    this.coordination?.processEnded(board, true);
    board.disk.crashProcess();
    this.network.processDied(board.index);
    this.noteFault(`${name} is killed`, true);
  }

  /** Cuts the power: writes that were not flushed may be lost, torn or reordered. */
  powerCut(name: string): void {
    const board = this.board(name);
    if (board.state === "off") return;
    board.end("off");
    this.coordination?.processEnded(board, false);
    board.disk.cutPower();
    this.network.powerCut(board.index);
    this.applications.machineChanged(name, "kill");
    this.noteFault(`${name} loses its power`, true);
  }

  /** Cuts the power and replaces the card with an empty one. */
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
    this.applications.machineChanged(name, "pause");
    this.noteFault(`${name} stands still`, true);
  }

  resume(name: string): void {
    const board = this.board(name);
    if (board.state !== "paused") return;
    this.network.setPaused(board.index, false);
    board.resume();
    this.applications.machineChanged(name, "resume");
    this.noteFault(`${name} goes on`, false);
  }

  /** Lets the board's clock gain `driftPpm`, or lose it if negative. */
  setClockDrift(name: string, driftPpm: number): void {
    const board = this.board(name);
    board.clock.setDrift(this.nowUs, driftPpm);
    this.coordination?.driftChanged(board, driftPpm);
    board.rearm();
    this.noteFault(`the clock of ${name} drifts by ${driftPpm} ppm`, driftPpm !== 0);
  }

  /** Moves the board's wall clock by `byUs`. */
  jumpClock(name: string, byUs: number): void {
    this.board(name).clock.jumpWall(byUs);
    this.noteFault(`the clock of ${name} jumps by ${byUs} µs`, true);
  }

  #createBoard(name: string, index: number, names: readonly string[], random: Random): SimBoard {
    const { queue } = this;
    const { bench, replica, laws, differences } = this.#settings;
    const board: SimBoard = new SimBoard({
      name,
      index,
      cluster: bench.cluster,
      founders: names,
      boards: names,
      queue,
      // Boards start at different times, so their clocks differ.
      clock: new BoardClock(0, random.between(0, 1_000_000), epochUs + random.between(0, 100_000)),
      disk: new SimDisk({
        schedule: (delayUs, completion) => this.#schedule(index, delayUs, completion),
        random: random.fork("disk"),
        timing: this.#settings.disk ?? goodDiskTiming,
      }),
      wire: this.#wireOf(index),
      random: random.fork("replica"),
      options: { ...replica, quotaBytes: differences?.quotaBytes[name] ?? replica.quotaBytes },
      observer: this.#treeRecorder.extend(this.#observerOf(index), () => board),
      laws: laws ?? lawful,
      createGateway: (started) => this.coordination?.createGateway(started) ?? null,
    });
    return board;
  }

  #createCoordination(settings: CoordinationSettings): Coordination {
    const { hopUsMin, hopUsMax } = { ...defaultNetworkOptions, ...this.#settings.network };
    return new Coordination(settings, {
      boards: this.boards,
      random: createRandom(this.#settings.seed).fork("coordination"),
      laws: this.#settings.laws ?? lawful,
      report: (invariant, board, detail) => this.invariants.report(invariant, board, detail),
      reaches: (from, to) => this.network.connects(from, to),
      queue: this.queue,
      fingerprint: this.#fingerprint,
      hopUsMin,
      hopUsMax,
    });
  }

  #clientSettings(name: string, index: number, random: Random, pendingMax?: number): SimClientSettings {
    return {
      name,
      random,
      queue: this.queue,
      workload: this.#settings.workload,
      pendingMax: pendingMax ?? this.#settings.pendingPerClientMax ?? 1,
      publish: (request) => this.network.publishRequest(this.boards.length + index, request),
      record: (event) => this.#settings.record?.(event),
    };
  }

  /** Schedules the completion of a disk operation. */
  #schedule(index: number, delayUs: number, completion: () => void): void {
    if (!this.#isPoweredOn) {
      this.#completionsBeforeStart.push(completion);
      return;
    }
    this.queue.at(this.nowUs + delayUs, () => {
      const board = this.boards[index];
      if (board === undefined) return;
      board.whenAwake(() => {
        completion();
        board.arm();
      });
    });
  }

  #wireOf(index: number): Wire {
    const isNow = ([fromUs, untilUs]: readonly [number, number]) => fromUs <= this.nowUs && this.nowUs < untilUs;
    return {
      send: (to, message) => {
        this.invariants.sent(this.#boardAt(index), message);
        this.#settings.watch?.sent?.(message);
        this.network.sendRaft(index, this.board(to).index, message);
      },
      reply: (via, reply) => {
        this.invariants.replied(this.#boardAt(index), reply);
        this.network.reply(index, Math.floor(via / viaBase), via % viaBase, reply);
      },
      takeRequests: (wanted) => this.network.subscribeRequests(index, wanted),
      publishStatus: (status) => {
        this.network.publishStatus(index, status);
        this.coordination?.leaderChanged(index);
      },
      forwardReply: (reply) => this.coordination?.reply(index, reply),
      whyNotApplicable: () => (this.#settings.differences?.outdated.some(isNow) ? "a member is outdated" : null),
    };
  }

  #observerOf(index: number): Observer {
    const { invariants } = this;
    // Looked up at each call, because the observer is created before its board.
    const board = (): SimBoard => this.#boardAt(index);
    return {
      event: (event) => this.#onBoardEvent(board(), event),
      saving: (save) => invariants.saving(board(), save),
      saved: (saveId) => invariants.saved(board(), saveId),
      restored: (snapshot) => {
        invariants.restored(board(), snapshot);
        this.coordination?.restored(board());
      },
      applied: (entry, applied) => {
        invariants.applied(board(), entry, applied);
        if (applied !== null) this.coordination?.applied(board(), entry.index, applied);
      },
      compacted: (snapshot) => invariants.compacted(board(), snapshot),
    };
  }

  #boardAt(index: number): SimBoard {
    const board = this.boards[index];
    if (board === undefined) throw new RangeError(`There is no board ${index}.`);
    return board;
  }

  #onBoardEvent(board: SimBoard, event: ReplicaEvent): void {
    this.invariants.event(board, event);
    this.#fingerprint.mixNumber(board.index);
    this.#fingerprint.mixText(event.type);
    this.#settings.onEvent?.({ atUs: this.nowUs, kind: "board", board: board.name, event });
    if (event.type === "stopped") this.#restartLater(board);
  }

  /** Ends the process of a stopped replica and restarts it after a delay, as a supervisor does. */
  #restartLater(board: SimBoard): void {
    const boot = board.boots;
    this.queue.at(this.nowUs, () => {
      if (board.boots === boot) this.crash(board.name);
    });
    this.queue.at(this.nowUs + supervisorRestartUs, () => {
      if (board.boots === boot && board.state === "crashed") this.start(board.name);
    });
  }

  /** Records a fault or a heal. `what` is part of the fingerprint, so a changed text changes stored fingerprints. */
  noteFault(what: string, begins: boolean): void {
    this.#fingerprint.mixText(what);
    this.#settings.onEvent?.({ atUs: this.nowUs, kind: "fault", what, begins });
  }
}

/** A `Via` holds the broker and the client in one number. */
const viaBase = 65_536;
/** The wall clock at the start of every run: a day in 2026. */
const epochUs = 1_780_000_000_000_000;
const supervisorRestartUs = 1_000_000;
