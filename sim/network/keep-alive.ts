/**
 * Keep-alive timeouts, without an event for each ping: when an end stops receiving (its path was cut, or the other
 * process is paused), its timeout is scheduled; when it receives again, the timeout is cancelled.
 */

import { type EventHandler, noTicket } from "../kernel/queue.ts";
import type { Connection } from "./connection.ts";
import type { ConnectionTimers } from "./connection-timers.ts";
import { brokerGivesUpUs, endpointGivesUpUs } from "./mqtt-timing.ts";
import type { Payloads } from "./network-types.ts";

/** Closes connections after a keep-alive timeout. */
export class KeepAlive<P extends Payloads> {
  readonly #timers: ConnectionTimers<P>;
  readonly #onEndpointTimeout: EventHandler;
  readonly #onBrokerTimeout: EventHandler;

  constructor(
    timers: ConnectionTimers<P>,
    endpointGivesUp: (connection: Connection<P>) => void,
    brokerGivesUp: (connection: Connection<P>) => void,
  ) {
    this.#timers = timers;
    this.#onEndpointTimeout = timers.handler((connection) => {
      connection.endpointWatch = noTicket;
      endpointGivesUp(connection);
    });
    this.#onBrokerTimeout = timers.handler((connection) => {
      connection.brokerWatch = noTicket;
      brokerGivesUp(connection);
    });
  }

  /** Starts or stops the timeouts. Call after each change of the paths or of a process. */
  update(connection: Connection<P>): void {
    const { endpoint, endpointUp, brokerUp, toBroker, fromBroker } = connection;
    const endpointRuns = endpointUp && !endpoint.paused;

    // A ping and its answer need both directions.
    const endpointReceives = brokerUp && !toBroker.stalled && !fromBroker.stalled;
    if (!endpointRuns || endpointReceives) connection.endpointWatch = this.#timers.stop(connection.endpointWatch);
    else if (connection.endpointWatch === noTicket) {
      connection.endpointWatch = this.#timers.start(
        endpointGivesUpUs(endpoint.keepAliveSeconds),
        this.#onEndpointTimeout,
        connection,
      );
    }

    const brokerReceives = endpointRuns && !toBroker.stalled;
    if (!brokerUp || brokerReceives) connection.brokerWatch = this.#timers.stop(connection.brokerWatch);
    else if (connection.brokerWatch === noTicket) {
      connection.brokerWatch = this.#timers.start(
        brokerGivesUpUs(endpoint.keepAliveSeconds),
        this.#onBrokerTimeout,
        connection,
      );
    }
  }
}
