/** A board's connection to the broker in its own process. */

import type { InProcessBroker } from "../../broker/broker.ts";
import type { LocalClient } from "../../broker/local-client.ts";
import type { BrokerConnection, ConnectionHandlers, Published } from "../../mqtt/connection.ts";

/**
 * Behaves like a `Connection`, but needs no socket, no codec and no extra turn of the event loop, which saves two of
 * the six hops of a write. It is up while the broker runs. It needs no will, since the broker ends with the process.
 */
export class LocalConnection implements BrokerConnection {
  /** It has no socket. */
  readonly localAddress = null;
  readonly #name: string;
  readonly #handlers: ConnectionHandlers;
  readonly #subscriptions = new Set<string>();
  #client: LocalClient | null = null;
  #number = 0;

  /** @param name the board's name, which determines its permissions at the broker */
  constructor(name: string, handlers: ConnectionHandlers) {
    this.#name = name;
    this.#handlers = handlers;
  }

  get isUp(): boolean {
    return this.#client !== null;
  }

  /** Always 0: the broker accepts every message immediately. */
  get waitingBytes(): number {
    return 0;
  }

  /** Connects to a broker that has just started. */
  open(broker: InProcessBroker): void {
    this.#number += 1;
    this.#client = broker.admit(this.#name, (topic, payload) => this.#handlers.message(topic, payload, false));
    for (const filter of this.#subscriptions) this.#client.subscribe(filter, () => {});
    this.#handlers.up(this.#number);
  }

  /** Disconnects after the broker has stopped. */
  brokerStopped(): void {
    if (this.#client === null) return;
    this.#client = null;
    this.#handlers.down();
  }

  publish(topic: string, payload: string | Buffer, retain = false): Published {
    if (this.#client === null) return "notConnected";
    this.#client.publish(topic, typeof payload === "string" ? Buffer.from(payload) : payload, retain);
    return "sent";
  }

  confirm(done: () => void): void {
    done();
  }

  subscribe(filter: string, done: () => void = () => {}): void {
    this.#subscriptions.add(filter);
    if (this.#client === null) done();
    else this.#client.subscribe(filter, done);
  }

  unsubscribe(filter: string): void {
    this.#subscriptions.delete(filter);
    this.#client?.unsubscribe(filter);
  }

  /** Resolves when all earlier publications have been passed to the operating system. */
  async close(): Promise<void> {
    const client = this.#client;
    this.#client = null;
    await client?.close();
  }
}
