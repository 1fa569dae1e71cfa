/**
 * Runs the same replica as the simulator, on a real disk, real connections and a real clock.
 *
 * Inputs are payloads, timers, completed disk operations and orders. The outputs that follow are sent at the end of the
 * turn of the event loop. `main.ts` is the process around it.
 */

import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { GatewayDriver } from "../gateway/driver.ts";
import type { GatewayHost } from "../gateway/gateway.ts";
import type { ProtocolName } from "../gateway/protocols.ts";
import { contentLabels } from "../machine/labels.ts";
import { createMachines } from "../machine/machines.ts";
import { expiryMsOf } from "../mqtt/expiry.ts";
import type { Keys } from "../mqtt/keys.ts";
import { createRandom } from "../random.ts";
import type { Observer, Via } from "../replica/host.ts";
import type { ReplicaOptions } from "../replica/options.ts";
import { Replica } from "../replica/replica.ts";
import { correctRules } from "../replica/settings.ts";
import type { SegmentDisk } from "../storage/index.ts";
import { DropCounters } from "../transport/drop-counters.ts";
import type { AnyRequest, BoardStatus } from "../transport/envelope.ts";
import type { Outcome, PeerMessage, Reply } from "../transport/protocol.ts";
import { decodeRequests } from "../transport/request-codec.ts";
import type { Stamp } from "../transport/stamp.ts";
import { BackupTransfers } from "./backup/transfers.ts";
import type { BoardClock } from "./board-clock.ts";
import type { BoardConfiguration } from "./configuration/configuration.ts";
import { enabledPorts } from "./configuration/enabled-ports.ts";
import { replicaOptionsOf } from "./configuration/replica-options.ts";
import { FreeSpace } from "./disk/free-space.ts";
import { wrapDisk } from "./disk/wrapped-disk.ts";
import { Gateways } from "./gateways/gateways.ts";
import { Links } from "./links/links.ts";
import type { OwnBroker } from "./links/own-broker.ts";
import { type RequestPayload, RequestQueue } from "./links/request-queue.ts";
import { defaultsForHeap, usableHeapBytes } from "./memory.ts";
import { RunningTimer } from "./running-timer.ts";
import { SharedTime } from "./shared-time.ts";
import type { FlightRecorder } from "./telemetry/flight-recorder.ts";
import type { Happening } from "./telemetry/happening.ts";
import { ObstacleLog } from "./telemetry/obstacle-log.ts";
import { ReplicaRecorder } from "./telemetry/replica-recorder.ts";
import { TrustedClock } from "./trusted-clock.ts";
import { Turn } from "./turn.ts";
import { version } from "./version.ts";

/** Settings of a `Board`. */
export type BoardSettings = {
  readonly configuration: BoardConfiguration;
  readonly boot: number;
  readonly keys: Keys | null;
  /** The broker on this board, if there is one. */
  readonly ownBroker: OwnBroker | null;
  readonly disk: SegmentDisk;
  /** Adds the simulated faults of the card to `disk`, and to the disks of gateways. */
  readonly withFaults: (disk: SegmentDisk) => SegmentDisk;
  /** The folder of `disk`. */
  readonly logFolder: string;
  readonly clock: BoardClock;
  readonly flight: FlightRecorder;
  /** Whether a network interface has a carrier; `null`: unknown. */
  readonly carrier: () => boolean | null;
  /** Blinks the board's LEDs. Returns `false` if it has none that works. */
  readonly blink: (forMs: number) => boolean;
  readonly handlers: BoardHandlers;
};

/** Callbacks of a board to its process. */
export type BoardHandlers = {
  recorded(happening: Happening): void;
  commitMeasured(us: number): void;
  unreachable(broker: string, reason: string): void;
  /** Another board's version cannot do what this one needs from it. */
  outdated(board: string, reason: string): void;
  /** The board or a gateway has a warning for the operator. */
  readonly warn: GatewayHost["warn"];
  /** An invariant was violated or the disk failed: the process must exit. */
  stopped(reason: string): void;
};

/** How often the status is published even if nothing has changed, as a sign of life. */
const statusEveryMs = 1_000;
/** How long a board that cannot start waits for its brokers. */
const connectMsMax = 1_000;
/** The maximum size of the flight records in one reply. */
const flightBytesMax = 128 * 1024;
/** The estimated cost of any other request. */
const requestBytes = 512;

/** A running board. */
export class Board {
  readonly drops = new DropCounters();
  readonly #settings: BoardSettings;
  readonly #options: ReplicaOptions;
  readonly #links: Links;
  readonly #replica: Replica;
  readonly #recorder: ReplicaRecorder;
  readonly #requests = new RequestQueue({
    decode: (payload) => this.#decode(payload),
    serve: (request, payload) => this.#serve(request, this.#links.viaOf(payload)),
    isReady: (client) => !this.#links.isBehindWithReplies(client),
    onLate: () => this.drops.count("stale"),
    nowMs: () => performance.now(),
  });
  readonly #turn = new Turn(
    (inputs) => this.#process(inputs),
    (untilMs) => this.#serveClients(untilMs),
  );
  readonly #gateways: Gateways;
  readonly #backups: BackupTransfers;
  readonly #obstacles: ObstacleLog;
  readonly #time: SharedTime;
  readonly #keysExpireAtMs: number | null;
  readonly #electionTimer = new RunningTimer();
  readonly #intervals: readonly NodeJS.Timeout[];
  #wake: NodeJS.Timeout | null = null;
  #wakeAtUs = Number.POSITIVE_INFINITY;
  #isClosed = false;

  /** Opens the log and starts to connect. The board joins the cluster when both are ready. */
  constructor(settings: BoardSettings) {
    const { configuration, boot, keys, ownBroker, clock, handlers } = settings;
    this.#settings = settings;
    this.#keysExpireAtMs = keys && expiryMsOf(keys.certificate, keys.authority);
    const { reserveBytes } = new FreeSpace(settings.logFolder, () => 0);
    this.#options = replicaOptionsOf(configuration, defaultsForHeap(usableHeapBytes(), reserveBytes));
    this.#recorder = new ReplicaRecorder({
      nowUs: () => clock.monotonicUs(),
      record: (happening) => this.record(happening),
      commitMeasured: handlers.commitMeasured,
    });
    this.#time = new SharedTime(clock, () => settings.flight.time());
    this.#obstacles = new ObstacleLog(handlers.warn);
    this.#links = new Links({
      configuration,
      boot,
      machines: createMachines().map(({ name }) => name),
      replication: this.#options.raft.replication,
      timers: this.#options.raft,
      hasGateways: enabledPorts(configuration).length > 0,
      keys,
      ownBroker,
      drops: this.drops,
      nowMs: () => performance.now(),
      status: () => this.status,
      cards: () => this.#replica.cards,
      formatInUse: () => this.#replica.formats?.inUse() ?? 1,
      handlers: {
        peer: (messages, stamp) => this.#turn.input(() => this.#receive(messages, stamp)),
        stamp: (board, stamp) => this.#turn.input(() => this.#replica.stampReported(board, stamp)),
        overheardStamp: (board, stamp) => this.#turn.input(() => this.#replica.stampOverheard(board, stamp)),
        anyStatus: (status) => this.#obstacles.note(status),
        twin: (place, mustStop) => this.#onTwin(place, mustStop),
        gateway: (message) =>
          this.#turn.input(() => this.#gateways.driver.message(message.protocol, message.from, message)),
        requests: (payload) => this.#queue(payload),
        gone: (board) => this.#turn.input(() => this.#replica.boardGone(board)),
        quota: (board, bytes) => this.#replica.quotaReported(board, bytes),
        connection: (broker, up) => this.record({ kind: "connection", broker, up }),
        time: (...given) => this.#time.fromBroker(...given),
        failed: handlers.unreachable,
        outdated: handlers.outdated,
        otherReplication: (peer, reason) => handlers.warn("another board uses another replication", { peer, reason }),
      },
    });
    const trusted = new TrustedClock(configuration.trustsClock);
    this.#gateways = new Gateways({
      configuration,
      keys,
      logFolder: settings.logFolder,
      withFaults: settings.withFaults,
      settling: (disk) => this.#settling(disk),
      nowUs: () => clock.monotonicUs(),
      wallMs: () => clock.wallMs(),
      trustedMs: () => (clock.hasFault ? null : trusted.read()),
      replica: () => this.#replica,
      links: this.#links,
      onInput: () => this.#turn.serveClients(),
      onWake: () => this.#settle(),
      warn: handlers.warn,
    });
    this.#replica = this.#createReplica();
    this.#backups = new BackupTransfers(this.#replica, this.#gateways.all);
    this.#intervals = [
      setInterval(() => this.#publishRegularly(), statusEveryMs),
      setInterval(() => {
        if (this.#electionTimer.look(this.#replica.raft?.timeoutAt)) this.#links.publishStatus();
      }, configuration.timing.heartbeatMs),
    ];
    this.#replica.start();
  }

  get replica(): Replica {
    return this.#replica;
  }

  get links(): Pick<Links, "state"> {
    return this.#links;
  }

  /** The status that the board publishes. */
  get status(): BoardStatus {
    const configuration = this.#replica.raft?.configuration;
    const pinned = configuration?.pinned ?? [];
    const { founding, cards } = this.#replica;
    const strangers = [...(cards?.strangers ?? [])];
    const { copies } = this.#links.twins;
    const tooOld = this.#links.olderBoards.tooOld(strangers);
    return {
      ...this.#replica.status,
      lastTerm: this.#replica.raft?.lastTerm ?? 0,
      voters: configuration?.voters ?? [],
      learners: configuration?.learners ?? [],
      ...(pinned.length === 0 ? {} : { pinned }),
      ...(founding === null ? {} : { founding }),
      ...(strangers.length === 0 ? {} : { strangers }),
      boards: this.#settings.configuration.boards.map(({ name }) => name),
      ...this.#replica.waiting,
      ...(tooOld.length === 0 ? {} : { tooOld }),
      ...this.#gateways.status,
      ...(copies === null ? {} : { copies }),
      ...this.#electionTimer.status(this.#replica.raft?.timeoutAt, this.#settings.clock.monotonicUs()),
      space: {
        stateBytes: this.#replica.machines?.sizeBytes() ?? 0,
        quotaBytes: this.#replica.quota?.bytes ?? this.#options.quotaBytes,
        ownQuotaBytes: this.#options.quotaBytes,
      },
      replication: this.#options.raft.replication,
      ...(this.#keysExpireAtMs !== null && { keysExpireAtMs: this.#keysExpireAtMs }),
      version,
      carrier: this.#settings.carrier(),
    };
  }

  /** Opens the ports for the protocols of other systems, and returns their numbers. Rejects if one cannot be used. */
  listen(): Promise<ReadonlyMap<ProtocolName, number>> {
    return this.#gateways.listen();
  }

  /** Records an event and publishes it. */
  record(happening: Happening): void {
    const { flight, handlers } = this.#settings;
    handlers.recorded(happening);
    const record = flight.record(happening);
    // Events during the constructor can occur before the links exist.
    this.#links?.publishEvent(record);
    if (happening.kind === "replica" && happening.event.type === "stopped") void this.#fail(happening.event.reason);
  }

  /** Must be called after the clock was changed, to schedule the replica's next wake-up again. */
  clockChanged(): void {
    this.#wakeAtUs = Number.POSITIVE_INFINITY;
    this.#arm();
  }

  /** Transfers leadership, if the board leads, and disconnects. */
  async shutDown(withinMs: number): Promise<void> {
    const untilMs = performance.now() + withinMs;
    await this.#transferLeadership(untilMs - withinMs / 3);
    this.#isClosed = true;
    for (const interval of this.#intervals) clearInterval(interval);
    if (this.#wake !== null) clearTimeout(this.#wake);
    await this.#gateways.close();
    await this.#links.close();
  }

  /** Leaves the reason on the brokers, for `adrift status`. A start may find damage before it has connected. */
  async #fail(reason: string): Promise<void> {
    this.#isClosed = true;
    const untilMs = performance.now() + (this.#replica.raft === null ? connectMsMax : 0);
    while (this.#links.state().some(({ isUp }) => !isUp) && performance.now() < untilMs) await pause(20);
    await this.#links.close(reason);
    this.#settings.handlers.stopped(reason);
  }

  #createReplica(): Replica {
    const { configuration, clock, disk, withFaults } = this.#settings;
    const faulty = withFaults(disk);
    const { driver } = this.#gateways;
    return new Replica({
      board: configuration.board,
      cluster: configuration.cluster,
      founders: configuration.founders,
      boards: configuration.boards.map(({ name }) => name),
      clock,
      disk: this.#settling(() => faulty),
      wire: {
        send: (board, message) => this.#links.send(board, message),
        reply: (via, reply) => this.#links.reply(via, reply),
        takeRequests: (wanted) => this.#links.takeRequests(wanted),
        publishStatus: () => {
          this.#links.publishStatus();
          driver.leaderChanged();
        },
        forwardReply: (reply) => driver.reply(reply),
        whyNotApplicable: (command, members) => this.#links.olderBoards.whyNotApplicable(command, members),
        formatOf: (board) => this.#links.olderBoards.formatOf(board),
      },
      // Different in each boot, so that late replies to an earlier boot match no request.
      random: createRandom(randomBytes(16).toString("hex")),
      options: { ...this.#options, storage: { ...this.#options.storage, labels: contentLabels } },
      machines: createMachines,
      ...correctRules,
      observer: { ...both(this.#recorder, driver), stranger: (peer) => this.#onStranger(peer) },
    });
  }

  /** Serves clients until `untilMs`. Returns the milliseconds until there is more to do. */
  #serveClients(untilMs: number): number {
    const hasServedAll = this.#gateways.serve(untilMs);
    const againMs = this.#requests.serve(untilMs);
    return hasServedAll ? againMs : 0;
  }

  /** A completed disk operation is an input, so settle after each. */
  #settling(disk: () => SegmentDisk): SegmentDisk {
    return wrapDisk(disk, (done) => (result) => {
      if (this.#isClosed) return;
      done(result);
      this.#settle();
    });
  }

  #process(inputs: readonly (() => void)[]): void {
    if (this.#isClosed) return;
    this.#replica.batch(() => {
      for (const input of inputs) input();
    });
    this.#settle();
  }

  #receive(messages: readonly PeerMessage[], stamp: Stamp | null): void {
    for (const message of messages) this.#replica.receive(message, stamp);
  }

  #onTwin(place: string, mustStop: boolean): void {
    const { configuration, handlers } = this.#settings;
    const reason = `${configuration.board} also runs as ${place}. Switch off the board with the copied card, and keep that card until you have checked the cluster's data.`;
    if (mustStop) void this.#links.disconnect().then(() => handlers.stopped(reason));
    else handlers.warn("another board has this board's name, and stops", { reason });
  }

  #onStranger(peer: string): void {
    const { configuration, handlers } = this.#settings;
    if (this.#links.olderBoards.reportIfUnstamped(peer)) return;
    const reason = `The cards of ${peer} and ${configuration.board} belong to different foundings of the cluster ${configuration.cluster}, so they exchange no messages. Keep both cards, since each may be the only copy of its data. "adrift status" shows what to do.`;
    handlers.warn("another board belongs to another cluster", { peer, reason });
  }

  #queue(payload: RequestPayload): void {
    if (this.#requests.add(payload)) this.#turn.serveClients();
    else this.drops.count("congested");
  }

  #decode({ client, payload }: RequestPayload): readonly AnyRequest[] {
    const decoded = decodeRequests(payload.toString(), { client });
    if (decoded.ok) return decoded.value.requests;
    this.drops.count(decoded.reason);
    return [];
  }

  /** Handles a request. Returns its cost in bytes to read and write. */
  #serve(request: AnyRequest, via: Via): number {
    switch (request.type) {
      case "status":
        this.#reply(via, request, { ...this.status, sent: this.#links.sent });
        break;
      case "flight":
        this.#reply(via, request, this.#settings.flight.after(request.after, flightBytesMax));
        return flightBytesMax;
      case "time":
        if (request.set !== undefined) this.#time.fromController(request.set);
        this.#reply(via, request, { ...this.#settings.flight.time(), wallUs: 1_000 * this.#settings.clock.wallMs() });
        break;
      case "backup":
        void this.#backups.serve(request, (reply) => this.#links.reply(via, reply));
        break;
      case "identify":
        this.#identify(via, request);
        break;
      default:
        this.#replica.request(request, via);
    }
    return requestBytes;
  }

  #identify(via: Via, { client, request, forMs }: Extract<AnyRequest, { readonly type: "identify" }>): void {
    const { blink, configuration } = this.#settings;
    const error = `${configuration.board} has no working LED: add one under \`leds\` in its board.yaml.`;
    const outcome: Outcome = blink(forMs) ? { kind: "ok", value: true } : { kind: "refused", error };
    this.#links.reply(via, { client, request, outcome });
  }

  #reply(via: Via, { client, request }: AnyRequest, value: object): void {
    // All values passed here are JSON.
    const reply = { client, request, outcome: { kind: "ok", value } } as Reply;
    this.#links.reply(via, reply);
  }

  /** Call after each input: sends what follows from it, and schedules the next wake-up. */
  #settle(): void {
    if (this.#isClosed) return;
    this.#gateways.settle();
    this.#arm();
  }

  /** Schedules the replica's next wake-up, unless an earlier one is already scheduled. */
  #arm(): void {
    const nextUs = this.#replica.nextWakeUs();
    if (nextUs >= this.#wakeAtUs || nextUs === Number.POSITIVE_INFINITY || this.#isClosed) return;
    if (this.#wake !== null) clearTimeout(this.#wake);
    this.#wakeAtUs = nextUs;
    const inMs = Math.ceil((nextUs - this.#settings.clock.monotonicUs()) / 1_000);
    this.#wake = setTimeout(this.#onWake, Math.max(0, inMs));
  }

  /**
   * After a pause of this process, late timers fire before the sockets are read. The leader's heartbeat may have
   * arrived, so read the sockets first: otherwise each pause would cause an election.
   */
  readonly #onWake = (): void => {
    this.#wake = null;
    setImmediate(() => {
      if (this.#isClosed) return;
      this.#wakeAtUs = Number.POSITIVE_INFINITY;
      this.#replica.wake();
      this.#settle();
    });
  };

  #publishRegularly(): void {
    this.#recorder.recordCommit(0);
    this.#obstacles.check(this.status);
    this.#links.publishStatus();
  }

  /** A follower that has not replied since this time is not a candidate for a transfer. */
  #activeSinceUs(): number {
    const { clock, configuration } = this.#settings;
    return clock.monotonicUs() - 3 * configuration.timing.heartbeatMs * 1_000;
  }

  /** Transfers leadership to the active follower with the longest log, and waits until this board no longer leads. */
  async #transferLeadership(untilMs: number): Promise<void> {
    while (this.#replica.raft?.role === "leader" && performance.now() < untilMs) {
      const target = nextLeader(this.#replica, this.#activeSinceUs());
      if (target === null) return;
      this.#replica.request({ type: "transfer", client: "", request: 0, to: target }, 0);
      const retryAtMs = Math.min(untilMs, performance.now() + 300);
      while (this.#replica.raft?.role === "leader" && performance.now() < retryAtMs) {
        await pause(5);
      }
    }
  }
}

/** Passes the events that gateways need to their driver too. */
function both(one: Observer, driver: GatewayDriver): Observer {
  return {
    event: (event) => one.event(event),
    saving: (save) => one.saving(save),
    saved: (saveId) => one.saved(saveId),
    compacted: (snapshot) => one.compacted(snapshot),
    restored(snapshot) {
      one.restored(snapshot);
      driver.restored();
    },
    applied(entry, applied) {
      one.applied(entry, applied);
      if (applied !== null) driver.applied(entry.index, applied);
    },
  };
}

/** Of the voters that have replied since `sinceUs`, the one with the highest match index. */
function nextLeader({ raft }: Replica, sinceUs: number): string | null {
  if (raft === null) return null;
  const { voters } = raft.configuration;
  const followers = raft.followers().filter(({ member, lastContactAt }) => {
    return voters.includes(member) && lastContactAt >= sinceUs;
  });
  return followers.toSorted((one, other) => other.matchIndex - one.matchIndex)[0]?.member ?? null;
}
