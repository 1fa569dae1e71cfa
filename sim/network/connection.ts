/**
 * The state of endpoints, brokers and the connections between them. The two ends of an MQTT connection can disagree for
 * a while about whether it is up. `router.ts` carries packets over connections, `lifecycle.ts` opens and closes them.
 */

import { noTicket, type Ticket } from "../kernel/queue.ts";
import type { NodeIndex } from "../kernel/topology.ts";
import type { BrokerIndex, EndpointIndex, Payloads } from "./network-types.ts";
import { type Packet, PacketBuffer } from "./packet.ts";

/** One direction of a TCP connection. */
export class Stream<P extends Payloads> {
  /** A packet written now is not delayed: the path is whole and no earlier packet waits. */
  open = false;
  pathWhole = true;
  /** The path was cut, and TCP has not retransmitted since the heal. */
  stalled = false;
  /** Packets written while the stream was not open. */
  readonly waiting = new PacketBuffer<P>();
  /** TCP's next retransmission after a heal. */
  resuming: Ticket = noTicket;
  /** The transfer of the next waiting packet. */
  draining: Ticket = noTicket;
}

/** The relation of one endpoint to one broker, over all TCP connections that they open one after the other. */
export class Connection<P extends Payloads> {
  /** Its place in the list of all connections. */
  readonly index: number;
  readonly endpoint: Endpoint<P>;
  readonly broker: Broker<P>;
  /** The number of TCP connections so far. The fields below describe the latest one. */
  generation = 0;
  /** The endpoint received its CONNACK and has not noticed an end of the connection. */
  endpointUp = false;
  /** The broker accepted the connection and has not noticed its end. */
  brokerUp = false;
  readonly toBroker = new Stream<P>();
  readonly fromBroker = new Stream<P>();
  /** The broker's session holds subscriptions to the endpoint's own topics, and to requests. */
  subscribed = false;
  subscribedToRequests = false;
  /** The boot number in the will that the broker holds. */
  willBoot = 0;
  /** Packets that waited on an earlier TCP connection and will still arrive. */
  readonly staleToBroker = new PacketBuffer<P>();
  readonly staleFromBroker = new PacketBuffer<P>();
  /** The endpoint's next attempt to connect, or the CONNACK in flight. */
  connecting: Ticket = noTicket;
  /** The keep-alive timeout at each end. */
  endpointWatch: Ticket = noTicket;
  brokerWatch: Ticket = noTicket;

  constructor(index: number, endpoint: Endpoint<P>, broker: Broker<P>) {
    this.index = index;
    this.endpoint = endpoint;
    this.broker = broker;
  }
}

/** A board's process or a client. */
export class Endpoint<P extends Payloads> {
  readonly index: EndpointIndex;
  readonly node: NodeIndex;
  readonly isBoard: boolean;
  readonly keepAliveSeconds: number;
  /** The connections that it keeps open. */
  readonly connections: Connection<P>[] = [];
  running = false;
  paused = false;
  boot = 0;
  wantsRequests = false;
  /** The status that it publishes on every new connection. */
  status: Packet<P> | null = null;

  constructor(index: EndpointIndex, node: NodeIndex, isBoard: boolean, boardsKeepAliveSeconds = 1) {
    this.index = index;
    this.node = node;
    this.isBoard = isBoard;
    this.keepAliveSeconds = isBoard ? boardsKeepAliveSeconds : 1;
  }
}

/** A broker's process. */
export class Broker<P extends Payloads> {
  readonly index: BrokerIndex;
  readonly name: string;
  readonly node: NodeIndex;
  up = true;
  /** By endpoint, including endpoints that never connect here. */
  readonly connections: Connection<P>[] = [];
  /** By board: the last status published here, or the will. */
  retained: (Packet<P> | undefined)[] = [];

  constructor(index: BrokerIndex, name: string, node: NodeIndex) {
    this.index = index;
    this.name = name;
    this.node = node;
  }
}
