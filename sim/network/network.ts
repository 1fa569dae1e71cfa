/**
 * The simulated network: the bench's cables, switches and brokers with MQTT's real behaviour, in virtual time.
 *
 * This file resolves names and numbers, and delegates to `topology.ts` (reachability), `lifecycle.ts` (connections) and
 * `router.ts` (packets).
 */

import type { GatewayMessage } from "../../device/gateway/gateway.ts";
import type { Stamp } from "../../device/transport/stamp.ts";
import type { NodeName } from "../../hardware/model.ts";
import { Topology } from "../kernel/topology.ts";
import { Bandwidth } from "./bandwidth.ts";
import { Broker, Connection, Endpoint } from "./connection.ts";
import { Lifecycle } from "./lifecycle.ts";
import type { NetworkSetup } from "./network-setup.ts";
import {
  type BoardIndex,
  type BrokerIndex,
  type BrokerLosses,
  type ClientIndex,
  type CutDirection,
  createNetworkCounters,
  type EndpointIndex,
  type Interception,
  type NetworkCounters,
  type Noise,
  type Payloads,
} from "./network-types.ts";
import { type Packet, toSubscribers } from "./packet.ts";
import { Router } from "./router.ts";

/** A network in virtual time. Unknown names throw; a call that changes nothing has no effect. */
export class Network<P extends Payloads> {
  readonly counters: NetworkCounters = createNetworkCounters();

  readonly #topology: Topology;
  readonly #endpoints: readonly Endpoint<P>[];
  readonly #brokers: readonly Broker<P>[];
  readonly #router: Router<P>;
  readonly #lifecycle: Lifecycle<P>;
  readonly #boardNames: readonly NodeName[];
  /** By board: the broker of its inbox, and the brokers that run on it. */
  readonly #inboxes: readonly Broker<P>[];
  readonly #brokersOn: readonly (readonly Broker<P>[])[];

  /** Creates a network without faults. Boards have no power yet; clients begin to connect. */
  constructor(setup: NetworkSetup<P>) {
    const { bench } = setup;
    const topology = new Topology(bench);
    const nodes = [...bench.boards.map((board) => board.name), ...setup.clientNodes];
    this.#topology = topology;
    this.#boardNames = bench.boards.map((board) => board.name);
    this.#endpoints = nodes.map(
      (node, index) =>
        new Endpoint<P>(index, topology.indexOf(node), index < bench.boards.length, setup.keepAliveSeconds),
    );
    this.#brokers = bench.brokers.map(({ name, node }, index) => new Broker<P>(index, name, topology.indexOf(node)));
    this.#inboxes = bench.boards.map((board) => this.#brokerNamed(board.inbox));
    this.#brokersOn = bench.boards.map(({ name }) => this.#brokers.filter((_, at) => bench.brokers[at]?.node === name));

    const connections = this.#connectAll();
    this.#router = new Router(setup, connections, bench.boards.length, this.counters);
    this.#lifecycle = new Lifecycle(setup, topology, connections, this.#router, this.counters);
    const firstSpare = nodes.length - (setup.spareClients ?? 0);
    for (const endpoint of this.#endpoints) {
      if (endpoint.isBoard) this.#loseMachine(endpoint);
      else if (endpoint.index < firstSpare) this.#lifecycle.start(endpoint);
    }
  }

  // Messages of endpoints. No message arrives within the call. A message that cannot be sent is lost and counted.

  /** A board publishes to the inbox of another. */
  sendRaft(from: BoardIndex, to: BoardIndex, message: P["raft"], stamp?: Stamp): void {
    const connection = this.#inboxOf(to).connections[from];
    if (connection === undefined) throw new RangeError(`There is no board ${from}.`);
    const fromBoot = connection.endpoint.boot;
    this.#router.publish(connection, { kind: "raft", from, fromBoot, to, body: message, stamp });
  }

  /** A board's gateway publishes to the inbox of another board. All faults affect it as they do `sendRaft`. */
  sendGateway(from: BoardIndex, to: BoardIndex, protocol: string, message: GatewayMessage): void {
    const connection = this.#connection(from, this.#inboxOf(to).index);
    const body = { protocol, number: this.counters.published + 1, message };
    this.#router.publish(connection, {
      kind: "gateway",
      from,
      fromBoot: connection.endpoint.boot,
      to,
      body,
      stamp: undefined,
    });
  }

  /** A client publishes to all boards that subscribe to requests, on every connected broker. */
  publishRequest(client: ClientIndex, request: P["request"]): void {
    const packet: Packet<P> = {
      kind: "request",
      from: client,
      fromBoot: 0,
      to: toSubscribers,
      body: request,
      stamp: undefined,
    };
    for (const connection of this.#endpoint(client).connections) this.#router.publish(connection, packet);
  }

  /** A client publishes to one board, on that board's inbox. */
  publishRequestTo(client: ClientIndex, board: BoardIndex, request: P["request"]): void {
    const connection = this.#connection(client, this.#inboxOf(board).index);
    this.#router.publish(connection, {
      kind: "request",
      from: client,
      fromBoot: 0,
      to: board,
      body: request,
      stamp: undefined,
    });
  }

  /** A board subscribes to requests on every connected broker, or unsubscribes. Leaders subscribe. */
  subscribeRequests(board: BoardIndex, wanted: boolean): void {
    const endpoint = this.#endpoint(board);
    if (endpoint.wantsRequests === wanted) return;
    endpoint.wantsRequests = wanted;
    for (const connection of endpoint.connections) {
      if (connection.endpointUp) this.#lifecycle.subscribe(connection, "requests", wanted);
    }
  }

  /** A board replies on the broker that delivered the request. */
  reply(board: BoardIndex, broker: BrokerIndex, client: ClientIndex, reply: P["reply"]): void {
    const connection = this.#connection(board, broker);
    const fromBoot = connection.endpoint.boot;
    this.#router.publish(connection, {
      kind: "reply",
      from: board,
      fromBoot,
      to: client,
      body: reply,
      stamp: undefined,
    });
  }

  /**
   * Publishes a board's status, retained, on every connected broker and again after each reconnect. All other endpoints
   * on those brokers receive it, so call it rarely.
   */
  publishStatus(board: BoardIndex, status: P["status"]): void {
    const endpoint = this.#endpoint(board);
    const packet: Packet<P> = {
      kind: "status",
      from: board,
      fromBoot: endpoint.boot,
      to: toSubscribers,
      body: status,
      stamp: undefined,
    };
    endpoint.status = packet;
    for (const connection of endpoint.connections) {
      if (connection.endpointUp) this.#router.publish(connection, packet);
    }
  }

  /** Whether the endpoint's end of the connection to the broker is up. */
  isConnected(endpoint: EndpointIndex, broker: BrokerIndex): boolean {
    return this.#connection(endpoint, broker).endpointUp;
  }

  /** Connects a spare client. */
  clientStarted(client: ClientIndex): void {
    const endpoint = this.#endpoint(client);
    if (!endpoint.running) this.#lifecycle.start(endpoint);
  }

  // Boards

  /** Powers a board on, with its brokers, and starts its process with this boot number. */
  boardStarted(board: BoardIndex, boot: number): void {
    const endpoint = this.#endpoint(board);
    if (endpoint.running) throw new Error(`Board ${board} was started, but its process runs already.`);
    this.#topology.setPower(endpoint.node, true);
    for (const broker of this.#brokersOn[board] ?? []) broker.up = true;
    this.#lifecycle.pathsChanged();
    endpoint.boot = boot;
    this.#lifecycle.start(endpoint);
    for (const client of this.#clientsBeside(endpoint)) if (!client.running) this.#lifecycle.start(client);
  }

  /** Ends the process. The kernel closes its connections; brokers with a whole path publish its will. */
  processDied(board: BoardIndex): void {
    const endpoint = this.#endpoint(board);
    if (endpoint.running) this.#lifecycle.stop(endpoint);
  }

  /** Cuts the power of a board and its brokers. No connection is closed. */
  powerCut(board: BoardIndex): void {
    this.#loseMachine(this.#endpoint(board));
  }

  /** Pauses the process; its kernel still receives. It sends no keep-alive, so brokers close its connections. */
  setPaused(board: BoardIndex, paused: boolean): void {
    const endpoint = this.#endpoint(board);
    if (endpoint.running && endpoint.paused !== paused) this.#lifecycle.setPaused(endpoint, paused);
  }

  // Cables, switches and brokers

  cutCable(cable: string, direction: CutDirection): void {
    this.#topology.cut(cable, direction);
    this.#lifecycle.pathsChanged();
  }

  /** Heals both directions. */
  healCable(cable: string): void {
    this.#topology.heal(cable);
    this.#lifecycle.pathsChanged();
  }

  switchOff(name: NodeName): void {
    this.#topology.setPower(this.#topology.switchNamed(name), false);
    this.#lifecycle.pathsChanged();
  }

  switchOn(name: NodeName): void {
    this.#topology.setPower(this.#topology.switchNamed(name), true);
    this.#lifecycle.pathsChanged();
  }

  /** Ends the broker's process; the kernel resets all its connections. */
  crashBroker(name: NodeName, losses: BrokerLosses): void {
    const broker = this.#brokerNamed(name);
    if (broker.up) this.#lifecycle.brokerCrashed(broker, losses);
  }

  restartBroker(name: NodeName): void {
    this.#brokerNamed(name).up = true;
  }

  /**
   * Lets the broker of `to`'s inbox drop messages from `from`, or deliver them again. Messages in flight still arrive.
   */
  setWithheld(from: NodeName, to: NodeName, withheld: boolean): void {
    this.#router.setWithheld(this.#boardNamed(from), this.#boardNamed(to), withheld);
  }

  /** Loses or delays one message. Later ones overtake it, which TCP excludes but Raft tolerates. */
  intercept(interception: Interception<P["raft"]>): void {
    this.#router.interceptions.push(interception);
  }

  /** Limits the link of a machine in each direction, for all its connections to brokers. */
  setSpeed(node: NodeName, megabitsPerSecond: number): void {
    this.#router.bandwidth ??= new Bandwidth();
    this.#router.bandwidth.limit(this.#topology.indexOf(node), megabitsPerSecond);
  }

  /** Sets faults beyond TCP; `null` ends them. */
  setNoise(noise: Noise | null): void {
    this.#router.noise = noise;
  }

  /** Whether frames from one machine now reach the other. */
  connects(from: NodeName, to: NodeName): boolean {
    return this.#topology.reaches(this.#topology.indexOf(from), this.#topology.indexOf(to));
  }

  /** Creates a connection for each endpoint and broker. Endpoints open only the ones that they need. */
  #connectAll(): readonly Connection<P>[] {
    const connections: Connection<P>[] = [];
    for (const broker of this.#brokers) {
      for (const endpoint of this.#endpoints) {
        const connection = new Connection(connections.length, endpoint, broker);
        connections.push(connection);
        broker.connections.push(connection);
        // A board needs its own inbox and those of the others; a client may find the leader on any broker.
        if (!endpoint.isBoard || this.#inboxes.includes(broker)) endpoint.connections.push(connection);
      }
    }
    return connections;
  }

  /** Cuts the power of an endpoint's machine. No connection is closed properly. */
  #loseMachine(endpoint: Endpoint<P>): void {
    this.#topology.setPower(endpoint.node, false);
    this.#lifecycle.pathsChanged();
    for (const each of [endpoint, ...this.#clientsBeside(endpoint)]) {
      this.#lifecycle.stop(each);
      this.#lifecycle.forgetStale(each);
    }
    for (const broker of this.#brokersOn[endpoint.index] ?? []) {
      if (broker.up) this.#lifecycle.brokerCrashed(broker, { losesSessions: true, losesRetained: true });
    }
  }

  /** The clients on a board's machine, which share its power. */
  #clientsBeside(board: Endpoint<P>): readonly Endpoint<P>[] {
    return this.#endpoints.filter((each) => !each.isBoard && each.node === board.node);
  }

  #endpoint(index: EndpointIndex): Endpoint<P> {
    const endpoint = this.#endpoints[index];
    if (endpoint === undefined)
      throw new RangeError(`There is no endpoint ${index}: there are ${this.#endpoints.length}.`);
    return endpoint;
  }

  #connection(endpoint: EndpointIndex, broker: BrokerIndex): Connection<P> {
    const connection = this.#brokers[broker]?.connections[endpoint];
    if (connection === undefined) throw new RangeError(`There is no endpoint ${endpoint} at a broker ${broker}.`);
    return connection;
  }

  #inboxOf(board: BoardIndex): Broker<P> {
    const inbox = this.#inboxes[board];
    if (inbox === undefined) throw new RangeError(`There is no board ${board}: there are ${this.#inboxes.length}.`);
    return inbox;
  }

  #boardNamed(name: NodeName): BoardIndex {
    const board = this.#boardNames.indexOf(name);
    if (board === -1) throw new RangeError(`There is no board ${name} on this bench.`);
    return board;
  }

  #brokerNamed(name: NodeName): Broker<P> {
    const broker = this.#brokers.find((each) => each.name === name);
    if (broker === undefined) {
      const names = this.#brokers.map((each) => each.name).join(", ");
      throw new RangeError(`There is no broker ${name} on this bench: it has ${names}.`);
    }
    return broker;
  }
}
