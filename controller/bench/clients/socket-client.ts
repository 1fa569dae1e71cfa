/** Runs a service's pure client over real sockets, with timers in real time. */

import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { secureContextOf } from "../../../device/mqtt/connection.ts";
import { sharedLookup } from "../../../device/mqtt/host-names.ts";
import { EventQueue } from "../../../sim/kernel/queue.ts";
import type { ClientEnd } from "../../../sim/network/streams.ts";
import type { ClientConnection, ClientPlace, ServiceClient } from "../../../sim/services/client.ts";
import type { PortAccess } from "../../base/bench.ts";
import { realTime } from "../time.ts";

/** Creates the pure client, with the parts of its place that sockets and timers provide. */
export type CreateClient = (place: Pick<ClientPlace, "queue" | "open">) => ServiceClient;

/** One client. Before each input, its queue catches up with real time. */
export class SocketClient implements ServiceClient {
  readonly name: string;
  readonly #access: PortAccess;
  readonly #deliver: (input: () => void) => void;
  readonly #client: ServiceClient;
  readonly #queue = new EventQueue();
  readonly #zeroUs = realTime.nowUs();
  /** The connections that neither side has closed. Only these deliver input. */
  readonly #sockets = new Set<Socket>();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** @param deliver Passes input from the sockets on, in order. Default: at once. */
  constructor(access: PortAccess, create: CreateClient, deliver = (input: () => void): void => input()) {
    this.#deliver = deliver;
    this.#access = access;
    this.#client = create({ queue: this.#queue, open: (board, end) => this.#open(board, end) });
    this.name = this.#client.name;
    this.#handle();
  }

  get answered(): number {
    return this.#client.answered;
  }

  get isQuiet(): boolean {
    return this.#client.isQuiet;
  }

  startWork(): void {
    this.#handle(() => this.#client.startWork());
  }

  stopWork(): void {
    this.#handle(() => this.#client.stopWork());
  }

  hurry(): void {
    this.#handle(() => this.#client.hurry?.());
  }

  removeData(): void {
    this.#handle(() => this.#client.removeData?.());
  }

  /** Closes all connections. The client gets no further input. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const socket of this.#sockets) socket.destroy();
  }

  #open(board: string, end: ClientEnd): ClientConnection {
    const { addresses, keys } = this.#access;
    const address = addresses.find((each) => each.board === board);
    if (address === undefined) throw new RangeError(`There is no board ${board}.`);
    const { host, port } = address;
    const socket: Socket =
      keys === null
        ? connect({ host, port, lookup: sharedLookup })
        : connectTls({ host, port, lookup: sharedLookup, secureContext: secureContextOf(keys) });
    this.#sockets.add(socket);
    socket.setNoDelay();
    const take = (input: () => unknown): void => this.#deliver(() => this.#handle(input));
    socket.on("data", (bytes: Uint8Array) =>
      take(() => this.#sockets.has(socket) && end.received(bytes, this.#queue.nowUs)),
    );
    // An error is followed by `close`, and the client tries another board.
    socket.on("error", () => undefined);
    socket.on("close", () => take(() => this.#sockets.delete(socket) && end.closed()));
    return {
      write: (bytes) => void socket.write(bytes),
      end: () => {
        this.#sockets.delete(socket);
        socket.destroy();
      },
    };
  }

  /** Runs the timers that are due, then the input, and waits for the next timer. */
  #handle(input?: () => unknown): void {
    if (this.#isClosed) return;
    const queue = this.#queue;
    queue.runUntil(realTime.nowUs() - this.#zeroUs);
    input?.();
    clearTimeout(this.#timer);
    const waitMs = Math.ceil((queue.nextUs - queue.nowUs) / 1_000);
    if (Number.isFinite(waitMs)) this.#timer = setTimeout(() => this.#handle(), waitMs);
  }
}
