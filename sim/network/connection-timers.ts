/** Timers of connections, with random delays. */

import type { Random } from "../../device/random.ts";
import { type EventHandler, type EventQueue, noTicket, type Ticket } from "../kernel/queue.ts";
import type { Connection } from "./connection.ts";
import type { RangeUs } from "./mqtt-timing.ts";
import type { NetworkSetup } from "./network-setup.ts";
import type { Payloads } from "./network-types.ts";

/** Schedules handlers for connections. */
export class ConnectionTimers<P extends Payloads> {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #connections: readonly Connection<P>[];

  constructor(setup: NetworkSetup<P>, connections: readonly Connection<P>[]) {
    this.#queue = setup.queue;
    this.#random = setup.random;
    this.#connections = connections;
  }

  /** Creates a handler for `start`. Create it once, not for each timer. */
  handler(callback: (connection: Connection<P>) => void): EventHandler {
    return (index) => {
      const connection = this.#connections[index];
      if (connection === undefined) throw new RangeError(`There is no connection ${index}.`);
      callback(connection);
    };
  }

  /** Calls `handler` for the connection after a random time between the two bounds. */
  start([minUs, maxUs]: RangeUs, handler: EventHandler, connection: Connection<P>): Ticket {
    const waitUs = this.#random.between(minUs, maxUs + 1);
    return this.#queue.schedule(this.#queue.nowUs + waitUs, handler, connection.index, 0);
  }

  /** Stops a timer if it runs. Returns `noTicket`, to replace the stopped ticket. */
  stop(ticket: Ticket): Ticket {
    this.#queue.cancel(ticket);
    return noTicket;
  }
}
