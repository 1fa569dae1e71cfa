/** Carries datagrams between nodes in real time. The ports in `ADRIFT_PEERS` lead to UDP as well as to TCP. */

import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";

const host = "127.0.0.1";

/** One of two nodes: its own port, and the port at which it finds the other. */
export type RelayEnd = { readonly name: string; readonly port: number; readonly peerPort: number };

/** The delay in ms of each copy of a datagram that arrives. */
export type DatagramFate = (from: RelayEnd, to: RelayEnd, bytes: Buffer) => readonly number[];

/** The relay between two nodes. A datagram from a node's own port comes from the address that the receiver has for that node. */
export class DatagramRelay {
  readonly #fateOf: DatagramFate;
  /** By the port of a node's socket: the socket that stands for it towards the other node. */
  readonly #standIns = new Map<number, Socket>();
  #isClosed = false;

  constructor(fateOf: DatagramFate) {
    this.#fateOf = fateOf;
  }

  /** @throws if a port is taken */
  async open(one: RelayEnd, other: RelayEnd): Promise<void> {
    const sockets = [this.#standIn(one, one.port, other), this.#standIn(other, other.port, one)];
    await Promise.all(sockets.map((socket) => once(socket, "listening")));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#standIns.values(), (socket) => once(socket.close(), "close")));
  }

  /** The socket at which `peer` reaches this port of `owner`. Other ports than a node's own get one at their first datagram. */
  #standIn(owner: RelayEnd, port: number, peer: RelayEnd): Socket {
    const known = this.#standIns.get(port);
    if (known !== undefined) return known;
    const socket = createSocket("udp4").bind(port === owner.port ? peer.peerPort : 0, host);
    this.#standIns.set(port, socket);
    // A datagram may be lost.
    socket.on("error", () => undefined);
    socket.on("message", (bytes, { port: sourcePort }) => {
      const send = (): void => {
        if (!this.#isClosed) this.#standIn(peer, sourcePort, owner).send(bytes, port, host);
      };
      for (const delayMs of this.#fateOf(peer, owner, bytes)) {
        if (delayMs === 0) send();
        else setTimeout(send, delayMs).unref();
      }
    });
    return socket;
  }
}
