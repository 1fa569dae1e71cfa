/**
 * Opens and closes connections as TCP and MQTT do when paths are cut, machines lose power and processes end.
 *
 * `connector.ts` makes attempts to connect, `keep-alive.ts` detects timeouts, `paths.ts` stops and resumes streams of
 * packets. This file handles the consequences for both ends of a connection.
 */

import type { EventHandler } from "../kernel/queue.ts";
import type { Topology } from "../kernel/topology.ts";
import type { Broker, Connection, Endpoint, Stream } from "./connection.ts";
import { ConnectionTimers } from "./connection-timers.ts";
import { Connector } from "./connector.ts";
import { KeepAlive } from "./keep-alive.ts";
import { staleReplayUs } from "./mqtt-timing.ts";
import type { NetworkSetup } from "./network-setup.ts";
import type { BrokerLosses, NetworkCounters, NetworkOptions, Payloads } from "./network-types.ts";
import { type PacketBuffer, toSubscribers } from "./packet.ts";
import { Paths } from "./paths.ts";
import type { Router } from "./router.ts";

/** Opens and closes all connections of a bench. */
export class Lifecycle<P extends Payloads> {
  readonly #options: NetworkOptions;
  readonly #router: Router<P>;
  readonly #counters: NetworkCounters;
  readonly #timers: ConnectionTimers<P>;
  readonly #connector: Connector<P>;
  readonly #keepAlive: KeepAlive<P>;
  readonly #paths: Paths<P>;
  readonly #onStaleReplay: EventHandler;

  constructor(
    setup: NetworkSetup<P>,
    topology: Topology,
    connections: readonly Connection<P>[],
    router: Router<P>,
    counters: NetworkCounters,
  ) {
    this.#options = setup.options;
    this.#router = router;
    this.#counters = counters;
    const timers = new ConnectionTimers(setup, connections);
    this.#timers = timers;
    this.#connector = new Connector(setup, timers, (connection) => this.#establish(connection));
    this.#keepAlive = new KeepAlive(
      timers,
      (connection) => this.#giveUpAtEndpoint(connection),
      (connection) => this.#giveUpAtBroker(connection),
    );
    this.#paths = new Paths(topology, connections, router, counters, timers, {
      updateStreams: (connection) => this.#updateStreams(connection),
      endAtBroker: (connection) => this.#endAtBroker(connection),
      detectClose: (connection) => this.#detectClose(connection),
    });
    this.#onStaleReplay = timers.handler((connection) => this.#replayStale(connection));
  }

  /** Connects an endpoint whose process started. */
  start(endpoint: Endpoint<P>): void {
    endpoint.running = true;
    for (const connection of endpoint.connections) this.#connector.connect(connection);
  }

  /** Closes the connections of an endpoint whose process ended, as its kernel does. */
  stop(endpoint: Endpoint<P>): void {
    endpoint.running = false;
    endpoint.paused = false;
    endpoint.wantsRequests = false;
    endpoint.status = null;
    for (const connection of endpoint.connections) {
      this.#connector.cancel(connection);
      if (connection.endpointUp) this.#endAtEndpoint(connection);
    }
  }

  /** Pauses the endpoint's process, or resumes it; it then reads what its kernel received meanwhile. */
  setPaused(endpoint: Endpoint<P>, paused: boolean): void {
    endpoint.paused = paused;
    for (const connection of endpoint.connections) {
      this.#updateStreams(connection);
      if (!paused) this.#paths.resumeReading(connection);
    }
  }

  /** Call after each change of cables, switches or power. */
  pathsChanged(): void {
    this.#paths.changed();
  }

  /** Ends the broker's process. Endpoints with a whole path notice immediately; no wills are published. */
  brokerCrashed(broker: Broker<P>, losses: BrokerLosses): void {
    broker.up = false;
    if (losses.losesRetained) broker.retained = [];
    for (const connection of broker.connections) {
      connection.brokerUp = false;
      this.#abandon(connection.fromBroker, null);
      this.#counters.lost.connectionEnded += connection.staleFromBroker.clear();
      if (losses.losesSessions || !this.#options.persistentSessions) endSession(connection);
      this.#updateStreams(connection);
    }
    for (const connection of broker.connections) this.#detectClose(connection);
  }

  /** Drops packets that waited in the endpoint's machine for a replay: it lost its power. */
  forgetStale(endpoint: Endpoint<P>): void {
    for (const connection of endpoint.connections) {
      this.#counters.lost.connectionEnded += connection.staleToBroker.clear();
    }
  }

  // Opening

  #establish(connection: Connection<P>): void {
    const { endpoint } = connection;
    if (connection.brokerUp) {
      this.#counters.takeovers += 1;
      this.#endAtBroker(connection);
    }
    this.#counters.connects += 1;
    connection.generation += 1;
    this.#reset(connection.toBroker);
    this.#reset(connection.fromBroker);
    connection.endpointUp = true;
    connection.brokerUp = true;
    connection.willBoot = endpoint.boot;
    this.#updateStreams(connection);
    this.#renewSubscriptions(connection);
    if (endpoint.status !== null) this.#router.publish(connection, endpoint.status);
    if (connection.staleToBroker.length + connection.staleFromBroker.length > 0) {
      this.#timers.start(staleReplayUs, this.#onStaleReplay, connection);
    }
    this.#router.notifyConnection(connection, true);
  }

  /** Subscribes to what the session at the broker does not have. */
  #renewSubscriptions(connection: Connection<P>): void {
    if (!connection.subscribed) this.subscribe(connection, "own", true);
    const wanted = connection.endpoint.wantsRequests;
    if (connection.subscribedToRequests !== wanted) this.subscribe(connection, "requests", wanted);
  }

  /** Sends a SUBSCRIBE, or an UNSUBSCRIBE. */
  subscribe(connection: Connection<P>, topics: "own" | "requests", wanted: boolean): void {
    const { index, boot } = connection.endpoint;
    const body = { topics, wanted };
    this.#router.publish(connection, {
      kind: "subscribe",
      from: index,
      fromBoot: boot,
      to: toSubscribers,
      body,
      stamp: undefined,
    });
  }

  #replayStale(connection: Connection<P>): void {
    // If the connection ended again, the packets wait for the next one.
    if (!connection.endpointUp || !connection.brokerUp) return;
    const { staleToBroker, staleFromBroker } = connection;
    for (let packet = staleToBroker.shift(); packet !== undefined; packet = staleToBroker.shift()) {
      // A subscription belongs to the connection on which it was sent.
      if (packet.kind === "subscribe") continue;
      this.#counters.stale += 1;
      this.#router.route(connection, packet);
    }
    for (let packet = staleFromBroker.shift(); packet !== undefined; packet = staleFromBroker.shift()) {
      this.#counters.stale += 1;
      this.#router.replay(connection, packet);
    }
  }

  // Closing

  /** Closes the endpoint's end. The broker notices it if the path is whole. */
  #endAtEndpoint(connection: Connection<P>): void {
    const { endpoint, toBroker, fromBroker } = connection;
    connection.endpointUp = false;
    this.#abandon(toBroker, connection.staleToBroker);
    this.#abandon(fromBroker, connection.staleFromBroker);
    this.#updateStreams(connection);
    if (connection.brokerUp && !toBroker.stalled) this.#endAtBroker(connection);
    if (!endpoint.running) return;
    this.#connector.reconnect(connection);
    this.#router.notifyConnection(connection, false);
  }

  #giveUpAtEndpoint(connection: Connection<P>): void {
    this.#counters.endpointTimeouts += 1;
    this.#endAtEndpoint(connection);
  }

  #giveUpAtBroker(connection: Connection<P>): void {
    this.#counters.brokerTimeouts += 1;
    this.#endAtBroker(connection);
  }

  /** Closes the broker's end without a DISCONNECT and publishes the will. The endpoint notices if the path is whole. */
  #endAtBroker(connection: Connection<P>): void {
    connection.brokerUp = false;
    if (!this.#options.persistentSessions) endSession(connection);
    if (!connection.endpointUp) this.#abandon(connection.fromBroker, connection.staleFromBroker);
    this.#updateStreams(connection);
    this.#publishWill(connection);
    this.#detectClose(connection);
  }

  #publishWill(connection: Connection<P>): void {
    const { endpoint, willBoot } = connection;
    if (!endpoint.isBoard) return;
    this.#counters.wills += 1;
    this.#router.route(connection, {
      kind: "status",
      from: endpoint.index,
      fromBoot: willBoot,
      to: toSubscribers,
      body: null,
      stamp: undefined,
    });
  }

  /** Closes the endpoint's end if the broker closed its own, the path is whole and all earlier packets were read. */
  #detectClose(connection: Connection<P>): void {
    const { endpoint, fromBroker } = connection;
    if (!connection.endpointUp || connection.brokerUp) return;
    if (!fromBroker.stalled && !endpoint.paused && fromBroker.waiting.length === 0) this.#endAtEndpoint(connection);
  }

  // Streams

  /** Drops the waiting packets, or moves them to `stale` for a replay. */
  #abandon(stream: Stream<P>, stale: PacketBuffer<P> | null): void {
    stream.draining = this.#timers.stop(stream.draining);
    const lost =
      stale !== null && this.#options.staleReplay
        ? stream.waiting.moveTo(stale, this.#options.bufferBytesMax)
        : stream.waiting.clear();
    this.#counters.lost.connectionEnded += lost;
  }

  /** Prepares a stream for a new TCP connection. */
  #reset(stream: Stream<P>): void {
    this.#abandon(stream, null);
    stream.stalled = false;
    stream.resuming = this.#timers.stop(stream.resuming);
  }

  /** Determines which streams are open and updates the keep-alive timers. Call after each change. */
  #updateStreams(connection: Connection<P>): void {
    const { endpoint, endpointUp, brokerUp, toBroker, fromBroker } = connection;
    toBroker.open = endpointUp && brokerUp && !toBroker.stalled && toBroker.waiting.length === 0;
    fromBroker.open = endpointUp && !endpoint.paused && !fromBroker.stalled && fromBroker.waiting.length === 0;
    this.#keepAlive.update(connection);
  }
}

function endSession<P extends Payloads>(connection: Connection<P>): void {
  connection.subscribed = false;
  connection.subscribedToRequests = false;
}
