/** Endpoints without a connection retry until they have one. */

import { type EventHandler, noTicket } from "../kernel/queue.ts";
import type { Connection } from "./connection.ts";
import type { ConnectionTimers } from "./connection-timers.ts";
import { connectTimeoutUs, firstConnectUs, type RangeUs, reconnectUs } from "./mqtt-timing.ts";
import type { NetworkSetup } from "./network-setup.ts";
import type { Payloads } from "./network-types.ts";

/** Opens the connections of all endpoints. */
export class Connector<P extends Payloads> {
  readonly #timers: ConnectionTimers<P>;
  /** One round trip to open the TCP connection, and one from CONNECT to CONNACK. */
  readonly #handshakeUs: RangeUs;
  readonly #onAttempt: EventHandler;
  readonly #onAttemptEnds: EventHandler;

  /** Calls `established` when a CONNACK arrives. */
  constructor(setup: NetworkSetup<P>, timers: ConnectionTimers<P>, established: (connection: Connection<P>) => void) {
    this.#timers = timers;
    this.#handshakeUs = [2 * setup.options.hopUsMin, 2 * setup.options.hopUsMax];
    this.#onAttempt = timers.handler((connection) => this.#attempt(connection));
    this.#onAttemptEnds = timers.handler((connection) => {
      if (!canConnect(connection)) return this.reconnect(connection);
      connection.connecting = noTicket;
      established(connection);
    });
  }

  /** Connects for the first time after the process started. */
  connect(connection: Connection<P>): void {
    connection.connecting = this.#timers.start(firstConnectUs, this.#onAttempt, connection);
  }

  /** Schedules the next attempt, after a lost connection or a failed attempt. */
  reconnect(connection: Connection<P>): void {
    connection.connecting = this.#timers.start(reconnectUs, this.#onAttempt, connection);
  }

  /** Stops connecting, because the process ended. */
  cancel(connection: Connection<P>): void {
    connection.connecting = this.#timers.stop(connection.connecting);
  }

  /** Without a path the attempt times out; without a broker it is refused immediately. */
  #attempt(connection: Connection<P>): void {
    const answerUs = canConnect(connection) ? this.#handshakeUs : connectTimeoutUs;
    if (isRefused(connection)) this.reconnect(connection);
    else connection.connecting = this.#timers.start(answerUs, this.#onAttemptEnds, connection);
  }
}

function canConnect<P extends Payloads>(connection: Connection<P>): boolean {
  return isPathWhole(connection) && connection.broker.up && !connection.endpoint.paused;
}

function isRefused<P extends Payloads>(connection: Connection<P>): boolean {
  return isPathWhole(connection) && !connection.broker.up;
}

function isPathWhole<P extends Payloads>({ toBroker, fromBroker }: Connection<P>): boolean {
  return toBroker.pathWhole && fromBroker.pathWhole;
}
