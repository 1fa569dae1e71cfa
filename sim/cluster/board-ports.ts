/** The TCP ports of a simulated board during one boot: they connect streams with the gateways of its services. */

import { type DriverHost, GatewayDriver } from "../../device/gateway/driver.ts";
import type {
  Gateway,
  GatewayHost,
  HttpGet,
  HttpResult,
  Peer,
  PortEffects,
  StoringHost,
} from "../../device/gateway/gateway.ts";
import { waitingBytesLimit, waitingBytesMax } from "../../device/gateway/port-limits.ts";
import type { Random } from "../../device/random.ts";
import { consensusViewOf } from "../../device/replica/view.ts";
import type { SegmentDisk } from "../../device/storage/index.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { Port, Stream } from "../network/streams.ts";
import type { Ports, SimBoard } from "./sim-board.ts";

/** The gateway of a service, and the service's random numbers. */
export type PortSettings = {
  readonly service: string;
  readonly gateway: ServiceGateway;
  readonly random: Random;
  /** Distinguishes this process from all others with the board's name. Default: the board's count of boots. */
  readonly boot?: number;
};

/** A service's gateway on the boards. */
export type ServiceGateway = {
  /** The name of its protocol, which is part of its client name in the cluster. */
  readonly protocol: string;
  /** Where its clients reach each board. Default: at the board's name. */
  readonly addresses?: Required<Peer>["boards"];
  /** Called whenever a board's process starts. */
  create(host: StoringHost): Gateway;
  /** Stands for the HTTP server. Must call `done` once, in a later event. */
  get?(request: HttpGet, done: (result: HttpResult) => void): void;
};

type PortsWorld = { readonly queue: EventQueue; readonly boards: readonly Pick<SimBoard, "name">[] };

/** All ports of one process. */
export class BoardPorts implements Ports {
  isMuted = false;
  readonly driver: GatewayDriver;
  readonly #byService = new Map<string, SimPort>();

  constructor(
    board: SimBoard,
    ports: readonly PortSettings[],
    { queue, boards }: PortsWorld,
    send: Required<DriverHost>["send"],
  ) {
    const addresses = boards.map(({ name }) => ({ board: name, host: name, port: 1 }));
    const driven = ports.map((settings) => {
      const host = hostOf(board, settings, (id, furtherBytes) => port.isCongested(id, furtherBytes));
      const gateway = settings.gateway.create(host);
      const port: SimPort = new SimPort(board, gateway, queue, settings.gateway.addresses ?? addresses);
      this.#byService.set(settings.service, port);
      return { name: host.name, protocol: settings.gateway.protocol, gateway, port };
    });
    this.driver = new GatewayDriver(driven, {
      nowUs: () => board.monotonicUs,
      mayServe: () => board.replica?.whyNotServing === null,
      onServed: () => board.replica?.clientServed(),
      send,
      get: (protocol, request) => {
        const { gateway } = ports.find((each) => each.gateway.protocol === protocol) ?? {};
        gateway?.get?.(request, (result) =>
          board.whenAwake(() => {
            if (board.ports !== this) return;
            this.driver.fetched(protocol, result);
            board.arm();
          }),
        );
      },
      forward: (requests) => {
        if (this.isMuted) return;
        const { replica } = board;
        replica?.batch(() => {
          for (const request of requests) replica.forward(request);
        });
      },
    });
  }

  /** The port of a service; `null` if it has none, it is closed, or the process has ended. */
  portOf(service: string): Port | null {
    const port = this.#byService.get(service);
    return port?.isOpen ? port : null;
  }

  ended(hasPower: boolean): void {
    for (const { streams } of this.#byService.values()) {
      for (const stream of streams.values()) {
        if (hasPower) stream.reply(null);
        else stream.forget();
      }
      streams.clear();
    }
    this.#byService.clear();
  }
}

class SimPort implements Port {
  isOpen = true;
  /** The open connections, by their ids. */
  readonly streams = new Map<number, Stream>();
  readonly #board: SimBoard;
  readonly #gateway: Gateway;
  readonly #queue: EventQueue;
  readonly #addresses: Required<Peer>["boards"];
  /** The connections that wait until the gateway may read or their client has read, each with the bytes for the gateway. */
  readonly #waiting = new Map<Stream, Uint8Array[]>();
  #isScheduled = false;

  constructor(board: SimBoard, gateway: Gateway, queue: EventQueue, addresses: Required<Peer>["boards"]) {
    this.#queue = queue;
    this.#addresses = addresses;
    this.#board = board;
    this.#gateway = gateway;
  }

  connected(stream: Stream): void {
    this.streams.set(stream.id, stream);
    const peer = { address: "10.0.0.1", port: stream.id, boards: this.#addresses };
    this.#gateway.connected(stream.id, peer, this.#board.monotonicUs);
  }

  received(stream: Stream, bytes: Uint8Array): void {
    if (!this.streams.has(stream.id)) return;
    const unread = this.#waiting.get(stream);
    if (unread !== undefined) unread.push(bytes);
    else if (this.#gateway.mayRead(stream.id)) this.#gateway.receive(stream.id, bytes, this.#board.monotonicUs);
    else this.#waiting.set(stream, [bytes]);
  }

  disconnected(stream: Stream): void {
    this.streams.delete(stream.id);
    this.#waiting.delete(stream);
    this.#gateway.disconnected(stream.id);
  }

  drained(stream: Stream): void {
    if (this.#waiting.has(stream)) this.#continueSoon();
  }

  isCongested(id: number, furtherBytes: number): boolean {
    const stream = this.streams.get(id);
    if (stream === undefined || stream.unreadBytes + furtherBytes <= waitingBytesMax) return false;
    if (!this.#waiting.has(stream)) this.#waiting.set(stream, []);
    return true;
  }

  execute({ send, close }: PortEffects): void {
    for (const { connection, bytes } of send) this.streams.get(connection)?.reply(bytes);
    for (const connection of close) {
      this.streams.get(connection)?.reply(null);
      this.streams.delete(connection);
    }
    for (const { connection } of send) {
      const stream = this.streams.get(connection);
      if (stream !== undefined && stream.unreadBytes > waitingBytesLimit) this.#reset(stream);
    }
    for (const [stream, unread] of this.#waiting) {
      if (!this.streams.has(stream.id)) this.#waiting.delete(stream);
      else if (unread.length > 0 && this.#gateway.mayRead(stream.id)) this.#continueSoon();
    }
  }

  setOpen(isOpen: boolean): void {
    this.isOpen = isOpen;
    if (isOpen) return;
    for (const stream of this.streams.values()) {
      stream.reply(null);
      this.disconnected(stream);
    }
  }

  #reset(stream: Stream): void {
    stream.forget();
    stream.reply(null);
    this.disconnected(stream);
  }

  #continueSoon(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#queue.at(this.#queue.nowUs, () => this.#board.whenAwake(() => this.#continue()));
  }

  #continue(): void {
    this.#isScheduled = false;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const [stream, unread] of waiting) for (const bytes of unread) this.received(stream, bytes);
    this.#board.arm();
  }
}

/** A simulated board is never short of time, and measures nothing. */
function hostOf(board: SimBoard, settings: PortSettings, isCongested: GatewayHost["isCongested"]): StoringHost {
  const random = settings.random.fork(`gateway ${board.name} ${board.boots}`);
  const secrets = random.fork("passwords");
  const diskId = (): string | null => board.replica?.raft?.id ?? null;
  const folder = () => board.disk.folder(`${settings.gateway.protocol} ${diskId()}`);
  return {
    ...consensusViewOf(() => board.replica),
    disk: mountedAtFirstUse(() => folder().mount()),
    setAside(isChosen, done) {
      for (const [file, bytes] of folder().content())
        if (isChosen(file)) board.disk.folder("set-aside").overwrite(file, bytes);
      done({ ok: true, value: "set-aside" });
    },
    diskId,
    decompressors: {},
    name: `${board.name}.${settings.gateway.protocol}.${settings.boot ?? board.boots}`,
    board: board.name,
    machine: (name) => board.replica?.machines?.machines.get(name),
    standing: () => (board.status?.role === "leader" ? "leader" : "follower"),
    cluster: () => board.replica?.cluster ?? { voters: 0, stateBytes: 0, quotaBytes: 0, electionTimeoutMaxUs: 0 },
    wallMs: () => board.wallMs,
    random,
    createSecret: () => secrets.between(0, Number.MAX_SAFE_INTEGER).toString(16).padStart(32, "0"),
    isCongested,
    hasTime: () => true,
    figures: () => ({ uptimeMs: 0, openFiles: null, openFilesMax: null, diskBytes: 0, members: null }),
    warn: () => undefined,
  };
}

/** Each identity of a board has its own folder, and a process learns its identity only from Raft's files. */
function mountedAtFirstUse(mount: () => SegmentDisk): SegmentDisk {
  let mounted: SegmentDisk | undefined;
  const disk = (): SegmentDisk => {
    mounted ??= mount();
    return mounted;
  };
  return {
    list: (done) => disk().list(done),
    read: (file, done) => disk().read(file, done),
    readPart: (file, position, lengthBytes, done) => disk().readPart(file, position, lengthBytes, done),
    append: (file, bytes) => disk().append(file, bytes),
    flush: (file, done) => disk().flush(file, done),
    truncate: (file, lengthBytes, done) => disk().truncate(file, lengthBytes, done),
    replace: (file, bytes, done) => disk().replace(file, bytes, done),
    remove: (file, done) => disk().remove(file, done),
  };
}
