/** The TCP port for the clients of any protocol. Its gateway decides what they get; this file only moves bytes. */

import { createServer, type Socket } from "node:net";
import { createServer as createTlsServer, type TLSSocket } from "node:tls";
import { tlsOptions } from "../../broker/tls-options.ts";
import { errorCode, messageOf } from "../../errors.ts";
import { type ClosingCause, reportClosing } from "../../gateway/closing.ts";
import type { BoardAddress, Gateway, GatewayHost, PortEffects, Protocol } from "../../gateway/gateway.ts";
import { waitingBytesLimit, waitingBytesMax } from "../../gateway/port-limits.ts";
import type { Keys } from "../../mqtt/keys.ts";
import { resetSocket } from "../../mqtt/reset-socket.ts";
import { Listeners } from "./listeners.ts";

/** Settings of a port. */
export type GatewayPortSettings = {
  readonly protocol: Pick<Protocol, "name" | "title">;
  readonly gateway: Gateway;
  /** The boards' addresses for a client that has connected to this address of this board. */
  readonly addressesFor?: (own: Omit<BoardAddress, "board">) => readonly BoardAddress[];
  /** Microseconds on the board's monotonic clock. */
  readonly nowUs: () => number;
  /** With keys, clients need a certificate of the bench's authority. */
  readonly keys: Keys | null;
  /** Called when there is something to read, or a client has read its responses. Must call `serve` soon. */
  readonly onInput: () => void;
  readonly warn: GatewayHost["warn"];
};

/** The maximum number of connections to each listening socket. */
const connectionsMax = 16_384;

/** After one side has ended it, a connection is closed when nothing was written to it for this long. */
const halfOpenMs = 20_000;

/** How long a client may go on sending after the last bytes to it were written. */
const lingerMs = 2_000;

/** The sockets of one gateway's clients. */
export class GatewayPort {
  readonly #settings: GatewayPortSettings;
  readonly #listeners: Listeners;
  /** All TCP connections, also those whose TLS handshake is not complete. */
  readonly #connections = new Set<Socket>();
  readonly #sockets = new Map<number, Socket>();
  /** The connections with something to read, in the order in which they are served. */
  readonly #readable = new Set<number>();
  /** Those that must wait until earlier requests are answered, and the responses read. */
  readonly #waiting = new Set<number>();
  #nextId = 1;

  constructor(settings: GatewayPortSettings) {
    this.#settings = settings;
    this.#listeners = new Listeners(settings.warn);
  }

  /** Starts to listen on one more port; 0: any free one. Returns the port. Rejects if it cannot be used. */
  async listen(host: string, port: number): Promise<number> {
    const { keys } = this.#settings;
    const accept = (socket: Socket): void => this.#accept(socket);
    const server = keys === null ? createServer({ noDelay: true }, accept) : createTlsServer(tlsOptions(keys), accept);
    server.maxConnections = connectionsMax;
    server.on("drop", (dropped) => this.#report(dropped?.remoteAddress, "tooMany"));
    server.on("tlsClientError", (error: Error, socket: TLSSocket) => {
      const code = String(socket.authorizationError ?? errorCode(error));
      // A reset without a rejected certificate means that the client has left, as a check of the port does.
      if (code !== "ECONNRESET") this.#report(socket.remoteAddress, "tls", `The TLS handshake failed (${code})`);
      socket.destroy();
    });
    server.on("connection", (connection: Socket) => {
      this.#connections.add(connection);
      connection.once("close", () => this.#connections.delete(connection));
    });
    return await this.#listeners.add(server, host, port).catch((error: unknown) => {
      const { name, title } = this.#settings.protocol;
      const place = `${host}:${port} (${messageOf(error)})`;
      throw new Error(`${title} cannot be served on ${place}: set another port under \`${name}\`.`);
    });
  }

  /** A closed port stops listening: some clients try no further address after a server has accepted and dropped them. */
  setOpen(isOpen: boolean): void {
    void (isOpen ? this.#listeners.setOpen(true) : this.close());
  }

  /** Passes received bytes to the gateway until `untilMs`. Returns whether all were passed on. */
  serve(untilMs: number): boolean {
    const { gateway, nowUs } = this.#settings;
    for (const id of this.#readable) {
      if (performance.now() >= untilMs) return false;
      this.#readable.delete(id);
      const socket = this.#sockets.get(id);
      if (socket === undefined) continue;
      if (!gateway.mayRead(id)) {
        this.#waiting.add(id);
        continue;
      }
      const bytes: Buffer | null = socket.read();
      if (bytes !== null) gateway.receive(id, bytes, nowUs());
      // Node 26 returns one chunk at a time, and emits no further event for the rest.
      if (socket.readableLength > 0) this.#readable.add(id);
    }
    return true;
  }

  /** Sends the gateway's output. */
  execute({ send, close }: PortEffects): void {
    for (const { connection, bytes } of send) {
      const socket = this.#sockets.get(connection);
      // V8 keeps short arrays in its heap, and would allocate a buffer for each. A copy shares Node's pool.
      socket?.write(bytes.length <= 64 ? Buffer.from(bytes) : bytes);
      if (socket === undefined || socket.writableLength <= waitingBytesLimit) continue;
      this.#report(socket.remoteAddress, "slowReader");
      resetSocket(socket);
    }
    for (const id of close) this.#end(id);
    if (this.#waiting.size === 0) return;
    for (const id of this.#waiting) {
      if (!this.#settings.gateway.mayRead(id)) continue;
      this.#waiting.delete(id);
      this.#wantToRead(id);
    }
  }

  /** Whether a client must read before it is served further, if these further bytes are sent to it. */
  isCongested(id: number, furtherBytes = 0): boolean {
    return (this.#sockets.get(id)?.writableLength ?? 0) + furtherBytes > waitingBytesMax;
  }

  async close(): Promise<void> {
    for (const connection of this.#connections) connection.destroy();
    for (const id of this.#sockets.keys()) this.#forget(id);
    await this.#listeners.setOpen(false);
  }

  #accept(socket: Socket): void {
    if (!this.#listeners.isOpen) {
      socket.destroy();
      return;
    }
    const id = this.#nextId;
    this.#nextId += 1;
    this.#sockets.set(id, socket);
    const { gateway, addressesFor, nowUs } = this.#settings;
    const boards = addressesFor?.({ host: plain(socket.localAddress), port: socket.localPort ?? 0 }) ?? [];
    gateway.connected(id, { address: plain(socket.remoteAddress), port: socket.remotePort ?? 0, boards }, nowUs());
    socket.setNoDelay(true);
    socket.on("readable", () => this.#wantToRead(id));
    socket.on("drain", () => this.#wantToRead(id));
    if (gateway.ended !== undefined) {
      socket.allowHalfOpen = true;
      socket.on("end", () => {
        socket.setTimeout(halfOpenMs, () => socket.destroy());
        gateway.ended?.(id, nowUs());
        this.#settings.onInput();
      });
    }
    // The end of the connection follows.
    socket.on("error", () => undefined);
    socket.on("close", () => this.#forget(id));
  }

  /**
   * Sends the end, and discards further input. Closing a socket with unread input would reset it, and the peer's next
   * write would fail. A client or a forwarder in Node then closes its socket without reading the last reply.
   */
  #end(id: number): void {
    const socket = this.#sockets.get(id);
    if (socket === undefined || socket.writableEnded) return;
    // A client that does not read its last bytes would never free the socket and its buffer.
    socket.setTimeout(halfOpenMs, () => socket.destroy());
    socket.end(() => {
      this.#forget(id);
      socket.removeAllListeners("readable").on("data", () => undefined);
      const timer = setTimeout(() => socket.destroy(), lingerMs).unref();
      socket.once("close", () => clearTimeout(timer));
    });
  }

  #report(address: string | undefined, cause: ClosingCause, detail?: string): void {
    reportClosing(this.#settings, { address: plain(address ?? "unknown") }, cause, detail);
  }

  #forget(id: number): void {
    this.#readable.delete(id);
    this.#waiting.delete(id);
    if (this.#sockets.delete(id)) this.#settings.gateway.disconnected(id);
  }

  #wantToRead(id: number): void {
    this.#readable.add(id);
    this.#settings.onInput();
  }
}

/** A server for IPv4 and IPv6 shows an IPv4 address as part of an IPv6 one. */
function plain(address = ""): string {
  return address.replace(/^::ffff:/, "");
}
