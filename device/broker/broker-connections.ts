/** Limits how many TCP connections a broker sets up at the same time, and how many it holds before they are set up. */

import type { Socket } from "node:net";
import { resetSocket } from "../mqtt/reset-socket.ts";
import { brokerLimits } from "./broker-limits.ts";

/** How long to wait for a client's first bytes before its connection is queued without them. */
const silenceMs = 100;

/** A setup that takes longer no longer counts towards `setupsMax`. */
const setupMsMax = 100;

/**
 * Sets up a few connections at a time: first those that have sent something, and of these the newest. If a thousand were
 * set up together, every client would time out before its own is done. The oldest connections are the first to time out,
 * and their clients reconnect.
 *
 * A TLS socket is identified by the TCP socket below it, with which it shares its address.
 */
export class BrokerConnections {
  readonly #all = new Map<string, Socket>();
  /** The socket that is written to: TLS or TCP. Missing during a setup, in which TLS does not reveal its socket. */
  readonly #streams = new Map<string, Socket>();
  /** Connections that have sent nothing yet, the oldest first. */
  readonly #silent = new Map<string, Socket>();
  /** Connections that wait to be set up, the oldest first. */
  readonly #waiting = new Map<string, () => void>();
  readonly #beingSetUp = new Set<string>();
  readonly #log: (event: string) => void;

  constructor(log: (event: string) => void) {
    this.#log = log;
  }

  /** Registers a socket that has just been accepted. */
  add(socket: Socket): void {
    const key = keyOf(socket);
    socket.on("error", () => {});
    socket.once("close", () => this.#forget(key));
    this.#all.set(key, socket);
    this.#silent.set(key, socket);
    this.#endOldest(this.#silent, brokerLimits.silentMax);
  }

  /** Registers a socket that has just been accepted, and calls `begin` when it may be set up. */
  queue(socket: Socket, begin: () => void): void {
    this.add(socket);
    const key = keyOf(socket);
    this.#streams.set(key, socket);
    const noteBytes = (): void => {
      if (socket.readableLength > 0) this.#silent.delete(key);
    };
    const enqueue = (): void => {
      clearTimeout(timer);
      socket.off("readable", enqueue);
      // Without a listener, the socket would not detect that its client has closed it.
      socket.on("readable", noteBytes);
      noteBytes();
      this.#waiting.set(key, () => {
        socket.off("readable", noteBytes);
        this.#streams.delete(key);
        begin();
      });
      this.#endOldest(this.#waiting, brokerLimits.waitingMax);
      this.#beginNext();
    };
    const timer = setTimeout(enqueue, silenceMs);
    socket.on("readable", enqueue);
    socket.once("close", () => clearTimeout(timer));
  }

  /** Call it when the client has sent its first data and the connection is set up. */
  finishSetup(socket: Socket): void {
    const key = keyOf(socket);
    if (this.#all.has(key)) this.#streams.set(key, socket);
    this.#silent.delete(key);
    this.#isSetUp(key);
  }

  /** Resets a connection, so that the kernel does not send the rest of its buffer after a cut is healed. */
  reset(socket: Socket, reason: string): void {
    this.#reset(keyOf(socket), reason);
  }

  resetAll(): void {
    for (const [key, tcp] of this.#all) this.#end(key, tcp);
    for (const map of [this.#all, this.#streams, this.#silent, this.#waiting, this.#beingSetUp]) map.clear();
  }

  #beginNext(): void {
    if (this.#beingSetUp.size >= brokerLimits.setupsMax) return;
    const isSilent = ([key]: readonly [string, unknown]): number => Number(this.#silent.has(key));
    const inOrder = [...this.#waiting].reverse().sort((one, other) => isSilent(one) - isSilent(other));
    for (const [key, begin] of inOrder) {
      if (this.#beingSetUp.size >= brokerLimits.setupsMax) return;
      this.#waiting.delete(key);
      this.#beingSetUp.add(key);
      setTimeout(() => this.#isSetUp(key), setupMsMax).unref();
      begin();
    }
  }

  #isSetUp(key: string): void {
    if (this.#beingSetUp.delete(key)) this.#beginNext();
  }

  #endOldest(connections: ReadonlyMap<string, unknown>, max: number): void {
    const [oldest] = connections.keys();
    if (connections.size > max && oldest !== undefined) this.#reset(oldest, "too many new connections");
  }

  #reset(key: string, reason: string): void {
    const tcp = this.#all.get(key);
    if (tcp === undefined) return;
    this.#end(key, tcp);
    this.#forget(key);
    this.#log(`disconnected ${key}: ${reason}`);
  }

  #end(key: string, tcp: Socket): void {
    const stream = this.#streams.get(key);
    // During a setup, the kernel has no message that it could send late.
    if (stream === undefined) tcp.destroy();
    else resetSocket(tcp, stream);
  }

  #forget(key: string): void {
    this.#all.delete(key);
    this.#streams.delete(key);
    this.#silent.delete(key);
    this.#waiting.delete(key);
    this.#isSetUp(key);
  }
}

function keyOf(socket: Socket): string {
  return `${socket.remoteAddress}:${socket.remotePort}`;
}
