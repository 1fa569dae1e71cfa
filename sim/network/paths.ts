/**
 * TCP's behaviour when a path is cut and healed: packets written meanwhile wait, and arrive late and in order after
 * TCP's next retransmission. A close of the connection is also noticed only then.
 */

import { type EventHandler, noTicket } from "../kernel/queue.ts";
import type { Topology } from "../kernel/topology.ts";
import type { Connection, Stream } from "./connection.ts";
import type { ConnectionTimers } from "./connection-timers.ts";
import { drainPeriodUs, retransmitUs } from "./mqtt-timing.ts";
import type { NetworkCounters, Payloads } from "./network-types.ts";
import type { Router } from "./router.ts";

/** Callbacks for changes at the ends of a connection. */
export type Ends<P extends Payloads> = {
  /** A path or a buffer has changed. */
  updateStreams(connection: Connection<P>): void;
  /** The endpoint's FIN has reached the broker. */
  endAtBroker(connection: Connection<P>): void;
  /**
   * The endpoint has read everything that the broker sent; if the broker closed the connection, it notices that next.
   */
  detectClose(connection: Connection<P>): void;
};

/** Stops and resumes the streams of all connections. */
export class Paths<P extends Payloads> {
  readonly #topology: Topology;
  readonly #connections: readonly Connection<P>[];
  readonly #router: Router<P>;
  readonly #counters: NetworkCounters;
  readonly #timers: ConnectionTimers<P>;
  readonly #ends: Ends<P>;
  readonly #onResumeToBroker: EventHandler;
  readonly #onResumeFromBroker: EventHandler;
  readonly #onDrainToBroker: EventHandler;
  readonly #onDrainFromBroker: EventHandler;

  constructor(
    topology: Topology,
    connections: readonly Connection<P>[],
    router: Router<P>,
    counters: NetworkCounters,
    timers: ConnectionTimers<P>,
    ends: Ends<P>,
  ) {
    this.#topology = topology;
    this.#connections = connections;
    this.#router = router;
    this.#counters = counters;
    this.#timers = timers;
    this.#ends = ends;
    this.#onResumeToBroker = timers.handler((connection) => this.#resumeToBroker(connection));
    this.#onResumeFromBroker = timers.handler((connection) => this.#resumeFromBroker(connection));
    this.#onDrainToBroker = timers.handler((connection) => this.#drainToBroker(connection));
    this.#onDrainFromBroker = timers.handler((connection) => this.#drainFromBroker(connection));
  }

  /** Updates all paths after a change of cables, switches or power. */
  changed(): void {
    for (const connection of this.#connections) {
      const { endpoint, broker, toBroker, fromBroker } = connection;
      const there = this.#topology.reaches(endpoint.node, broker.node);
      const back = this.#topology.reaches(broker.node, endpoint.node);
      if (there === toBroker.pathWhole && back === fromBroker.pathWhole) continue;
      this.#setPath(connection, toBroker, there, this.#onResumeToBroker);
      this.#setPath(connection, fromBroker, back, this.#onResumeFromBroker);
      this.#ends.updateStreams(connection);
    }
  }

  /** Reads what the kernel received while the endpoint's process was paused. */
  resumeReading(connection: Connection<P>): void {
    this.#drain(connection, connection.fromBroker, this.#onDrainFromBroker);
  }

  #setPath(connection: Connection<P>, stream: Stream<P>, whole: boolean, onResume: EventHandler): void {
    if (stream.pathWhole === whole) return;
    stream.pathWhole = whole;
    stream.resuming = this.#timers.stop(stream.resuming);
    if (!whole) stream.stalled = true;
    else stream.resuming = this.#timers.start(retransmitUs, onResume, connection);
  }

  /** TCP reaches the broker again after a heal, with the waiting packets or the endpoint's FIN. */
  #resumeToBroker(connection: Connection<P>): void {
    connection.toBroker.stalled = false;
    connection.toBroker.resuming = noTicket;
    this.#ends.updateStreams(connection);
    if (connection.brokerUp && !connection.endpointUp) this.#ends.endAtBroker(connection);
    else this.#drain(connection, connection.toBroker, this.#onDrainToBroker);
  }

  /** TCP reaches the endpoint again after a heal, with the waiting packets and then the broker's FIN. */
  #resumeFromBroker(connection: Connection<P>): void {
    connection.fromBroker.stalled = false;
    connection.fromBroker.resuming = noTicket;
    this.#ends.updateStreams(connection);
    this.#drain(connection, connection.fromBroker, this.#onDrainFromBroker);
  }

  /** Transfers the waiting packets one by one, then the broker's FIN. */
  #drain(connection: Connection<P>, stream: Stream<P>, onDrain: EventHandler): void {
    if (stream.waiting.length === 0) this.#ends.detectClose(connection);
    else if (stream.draining === noTicket) stream.draining = this.#timers.start(drainPeriodUs, onDrain, connection);
  }

  #drainToBroker(connection: Connection<P>): void {
    const stream = connection.toBroker;
    stream.draining = noTicket;
    if (!connection.endpointUp || !connection.brokerUp || stream.stalled) return;
    const packet = stream.waiting.shift();
    this.#ends.updateStreams(connection);
    if (packet !== undefined) {
      this.#counters.late += 1;
      this.#router.route(connection, packet);
    }
    this.#drain(connection, stream, this.#onDrainToBroker);
  }

  #drainFromBroker(connection: Connection<P>): void {
    const stream = connection.fromBroker;
    stream.draining = noTicket;
    if (!connection.endpointUp || connection.endpoint.paused || stream.stalled) return;
    const packet = stream.waiting.shift();
    this.#ends.updateStreams(connection);
    if (packet !== undefined) {
      this.#counters.late += 1;
      this.#router.deliver(connection, packet);
    }
    this.#drain(connection, stream, this.#onDrainFromBroker);
  }
}
