/** Sends the gateways' messages over one connection, so that Raft's messages overtake them. */

import type { BrokerConnection } from "../../mqtt/connection.ts";

/** Messages wait while the connection has this many unsent bytes: 10 ms at 100 Mbit/s. */
const backlogBytesMax = 128 * 1_024;

/** Further messages are dropped. Gateways that keep their limits reach this only during a cut. */
const waitingBytesMax = 8 * 1_024 * 1_024;

const retryMs = 2;

/** The messages that wait for one connection to a broker. */
export class GatewayOutbox {
  readonly #connection: Pick<BrokerConnection, "isUp" | "waitingBytes">;
  readonly #waiting: { readonly bytes: number; readonly publish: () => void }[] = [];
  #waitingBytes = 0;

  constructor(connection: Pick<BrokerConnection, "isUp" | "waitingBytes">) {
    this.#connection = connection;
  }

  /** Calls `publish` when the connection has room, or is down. Returns `false` if the message is dropped. */
  add(bytes: number, publish: () => void): boolean {
    if (this.#waitingBytes + bytes > waitingBytesMax) return false;
    // Raft's messages of this turn are published in the next tick, which precedes microtasks.
    if (this.#waiting.length === 0) queueMicrotask(this.#flush);
    this.#waiting.push({ bytes, publish });
    this.#waitingBytes += bytes;
    return true;
  }

  readonly #flush = (): void => {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      if (this.#connection.isUp && this.#connection.waitingBytes >= backlogBytesMax) {
        setTimeout(this.#flush, retryMs).unref();
        return;
      }
      next.publish();
      this.#waiting.shift();
      this.#waitingBytes -= next.bytes;
    }
  };
}
