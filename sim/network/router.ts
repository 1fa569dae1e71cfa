/**
 * Carries packets from an endpoint to a broker, and from there to all subscribers.
 *
 * A message that meets no fault costs one event, its delivery: the path to the broker and its subscriptions are checked
 * at the publish, the path from the broker at the delivery. Packets from one sender to one receiver over one broker
 * keep their order, as with TCP. A packet waits while its path is cut; `paths.ts` sends it later.
 */

import type { Random } from "../../device/random.ts";
import type { Watch } from "../cluster/watch.ts";
import type { Fingerprint } from "../kernel/fingerprint.ts";
import type { EventHandler, EventQueue } from "../kernel/queue.ts";
import type { Bandwidth } from "./bandwidth.ts";
import type { Connection, Stream } from "./connection.ts";
import type { NetworkSetup } from "./network-setup.ts";
import type {
  BoardIndex,
  BrokerIndex,
  Interception,
  LossReason,
  NetworkCounters,
  NetworkListener,
  NetworkOptions,
  Noise,
  Payloads,
} from "./network-types.ts";
import { type Packet, type Subscription, toSubscribers } from "./packet.ts";

/** Carries packets from endpoint to broker to endpoint. */
export class Router<P extends Payloads> {
  /** Faults beyond TCP, if any. */
  noise: Noise | null = null;
  /** `null` while no link is slow. */
  bandwidth: Bandwidth | null = null;
  /** Those that have not met their message yet. */
  readonly interceptions: Interception<P["raft"]>[] = [];

  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #fingerprint: Fingerprint;
  readonly #listener: NetworkListener<P>;
  readonly #options: NetworkOptions;
  readonly #sizeBytes: (payload: P[keyof P]) => number;
  readonly #watch: Watch<P["raft"]>;
  readonly #counters: NetworkCounters;
  readonly #connections: readonly Connection<P>[];
  readonly #boardCount: number;

  /** The pairs of boards whose messages brokers drop: `from * boards + to`. */
  readonly #withheld = new Set<number>();

  /** The arrival of the last packet from one connection to another: at `sender * connections + receiver`. */
  readonly #lastArrivalUs: Float64Array;

  // Packets in flight, in reusable slots
  readonly #packets: (Packet<P> | undefined)[] = [];
  readonly #generations: number[] = [];
  readonly #freeSlots: number[] = [];

  constructor(
    setup: NetworkSetup<P>,
    connections: readonly Connection<P>[],
    boardCount: number,
    counters: NetworkCounters,
  ) {
    this.#queue = setup.queue;
    this.#random = setup.random;
    this.#fingerprint = setup.fingerprint;
    this.#listener = setup.listener;
    this.#options = setup.options;
    this.#sizeBytes = setup.sizeBytes;
    this.#watch = setup.watch ?? {};
    this.#counters = counters;
    this.#connections = connections;
    this.#boardCount = boardCount;
    this.#lastArrivalUs = new Float64Array(connections.length * connections.length);
  }

  /** Lets brokers drop messages from one board to another, or deliver them again. */
  setWithheld(from: BoardIndex, to: BoardIndex, withheld: boolean): void {
    const pair = from * this.#boardCount + to;
    if (withheld) this.#withheld.add(pair);
    else this.#withheld.delete(pair);
  }

  /** Writes a packet to an endpoint's connection. */
  publish(sender: Connection<P>, packet: Packet<P>): void {
    if (packet.kind !== "subscribe") this.#counters.published += 1;
    if (sender.toBroker.open) this.route(sender, packet);
    else if (!sender.endpointUp) this.#lose(packet, "notConnected");
    else if (!sender.brokerUp && !sender.toBroker.stalled) this.#lose(packet, "connectionEnded");
    else this.#wait(sender.toBroker, packet);
  }

  /** Forwards a packet that reached the broker. */
  route(sender: Connection<P>, packet: Packet<P>): void {
    const connections = sender.broker.connections;
    switch (packet.kind) {
      case "raft":
      case "gateway":
        if (this.#withheld.size > 0 && this.#withheld.has(packet.from * this.#boardCount + packet.to)) {
          this.#lose(packet, "withheld");
          return;
        }
        this.#forward(sender, connections[packet.to], packet);
        return;
      case "reply":
        this.#forward(sender, connections[packet.to], packet);
        return;
      case "request":
        if (packet.to === toSubscribers) this.#forwardToLeaders(sender, packet);
        else this.#forward(sender, connections[packet.to], packet);
        return;
      case "status":
        sender.broker.retained[packet.from] = packet;
        for (const reader of connections) {
          if (reader.endpoint.index !== packet.from && isSubscribed(reader)) this.#forward(sender, reader, packet);
        }
        return;
      case "subscribe":
        this.#schedule(
          this.#inOrder(sender, sender, this.#queue.nowUs + this.#hopUs()),
          this.#onSubscribe,
          sender,
          packet,
        );
        return;
      default:
        packet satisfies never;
    }
  }

  /** Delivers a packet over the present connection that had waited at the broker on an earlier one. */
  replay(receiver: Connection<P>, packet: Packet<P>): void {
    this.#schedule(this.#queue.nowUs + this.#hopUs(), this.#onArrival, receiver, packet);
  }

  /** Delivers a packet to its endpoint. */
  deliver(receiver: Connection<P>, packet: Packet<P>): void {
    const listener = this.#listener;
    const reader = receiver.endpoint.index;
    const broker = receiver.broker.index;
    if (this.interceptions.length > 0 && this.#intercept(receiver, packet)) return;
    this.#counters.delivered += 1;
    switch (packet.kind) {
      case "raft":
        this.#mix(1, packet.from, reader, broker);
        listener.onRaft(reader, packet.from, packet.body, packet.fromBoot, packet.stamp);
        this.#watch.arrived?.(packet.body);
        return;
      case "gateway":
        this.#mix(0, packet.from, reader, broker);
        listener.onGateway?.(reader, packet.from, packet.body, packet.fromBoot);
        return;
      case "request":
        this.#mix(2, packet.from, reader, broker);
        listener.onRequest(reader, broker, packet.from, packet.body);
        return;
      case "reply":
        this.#mix(3, packet.from, reader, broker);
        listener.onReply(reader, broker, packet.from, packet.body, packet.fromBoot);
        return;
      case "status":
        this.#mix(packet.body === null ? 4 : 5, packet.from, reader, broker);
        listener.onStatus(reader, broker, packet.from, packet.body, packet.fromBoot);
        return;
      case "subscribe":
        throw new Error(`A subscription was delivered to endpoint ${reader} instead of its broker.`);
      default:
        packet satisfies never;
    }
  }

  /** Notifies an endpoint that its connection is up or down. */
  notifyConnection(connection: Connection<P>, up: boolean): void {
    const { endpoint, broker } = connection;
    this.#mix(up ? 6 : 7, endpoint.index, endpoint.index, broker.index);
    this.#listener.onConnection(endpoint.index, broker.index, up);
  }

  /** Loses or delays a packet if an interception means it. */
  #intercept(receiver: Connection<P>, packet: Packet<P>): boolean {
    if (packet.kind !== "raft") return false;
    const at = this.interceptions.findIndex(
      ({ from, to, isMeant }) => from === packet.from && to === packet.to && isMeant(packet.body),
    );
    const [found] = at === -1 ? [] : this.interceptions.splice(at, 1);
    if (found === undefined) return false;
    this.#watch.held?.(packet.body, found.delayUs);
    if (found.delayUs === null) this.#lose(packet, "noise");
    else this.#schedule(this.#queue.nowUs + found.delayUs, this.#onArrival, receiver, packet);
    return true;
  }

  /** Keeps a packet until the stream is open again. */
  #wait(stream: Stream<P>, packet: Packet<P>): void {
    const sizeBytes = this.#bytesOf(packet);
    if (!stream.waiting.push(packet, sizeBytes, this.#options.bufferBytesMax)) this.#lose(packet, "bufferFull");
    else if (packet.kind === "raft" && stream.stalled) this.#watch.stopped?.(packet.body);
  }

  #bytesOf(packet: Packet<P>): number {
    if (packet.kind === "subscribe" || packet.body === null) return 0;
    if (packet.kind !== "gateway") return this.#sizeBytes(packet.body);
    const { header, body } = packet.body.message;
    return JSON.stringify(header).length + body.length;
  }

  #lose(packet: Packet<P>, reason: LossReason): void {
    this.#counters.lost[reason] += 1;
    if (packet.kind === "raft") this.#watch.lost?.(packet.body, reason);
  }

  #forwardToLeaders(sender: Connection<P>, packet: Packet<P>): void {
    const connections = sender.broker.connections;
    let hasSubscriber = false;
    for (let board = 0; board < this.#boardCount; board += 1) {
      const receiver = connections[board];
      if (receiver === undefined || !receiver.subscribedToRequests || !receiver.brokerUp) continue;
      hasSubscriber = true;
      this.#forward(sender, receiver, packet);
    }
    if (!hasSubscriber) this.#lose(packet, "noSubscriber");
  }

  /** Sends a packet from the broker to one endpoint, if it is subscribed. */
  #forward(sender: Connection<P>, receiver: Connection<P> | undefined, packet: Packet<P>): void {
    if (receiver === undefined || !isSubscribed(receiver)) {
      this.#lose(packet, "noSubscriber");
      return;
    }
    const atUs = this.#carriedUs(sender, receiver, packet) + this.#hopUs();
    if (this.noise !== null) {
      if (this.#happens(this.noise.lossPpm)) {
        this.#lose(packet, "noise");
        return;
      }
      if (this.#happens(this.noise.duplicationPpm)) {
        this.#counters.duplicated += 1;
        this.#schedule(atUs + this.#hopUs(), this.#onArrival, receiver, packet);
      }
      if (this.#happens(this.noise.delayPpm)) {
        this.#counters.delayed += 1;
        this.#schedule(atUs + this.#random.between(1, this.noise.delayUsMax + 1), this.#onArrival, receiver, packet);
        return;
      }
    }
    this.#schedule(this.#inOrder(sender, receiver, atUs), this.#onArrival, receiver, packet);
  }

  /** When the links have carried a packet. A broker passes it on only when it has all of it. */
  #carriedUs({ endpoint, broker }: Connection<P>, receiver: Connection<P>, packet: Packet<P>): number {
    const { bandwidth } = this;
    if (bandwidth === null) return this.#queue.nowUs;
    const bytes = this.#bytesOf(packet);
    const atBrokerUs = bandwidth.carry(endpoint.node, broker.node, bytes, this.#queue.nowUs);
    return bandwidth.carry(broker.node, receiver.endpoint.node, bytes, atBrokerUs);
  }

  /** The arrival time: `atUs`, or later to keep the order of packets to the same receiver. */
  #inOrder(sender: Connection<P>, receiver: Connection<P>, atUs: number): number {
    const pair = sender.index * this.#connections.length + receiver.index;
    const lastUs = this.#lastArrivalUs[pair] ?? 0;
    if (lastUs > atUs) return lastUs;
    this.#lastArrivalUs[pair] = atUs;
    return atUs;
  }

  #schedule(atUs: number, handler: EventHandler, connection: Connection<P>, packet: Packet<P>): void {
    const slot = this.#freeSlots.pop() ?? this.#packets.length;
    this.#packets[slot] = packet;
    this.#generations[slot] = connection.generation;
    this.#queue.schedule(atUs, handler, slot, connection.index);
  }

  /** Handles a packet's arrival at the endpoint's machine. It is lost if the connection was replaced. */
  readonly #onArrival: EventHandler = (slot, index) => {
    const receiver = this.#connections[index];
    const packet = this.#packets[slot];
    const generation = this.#generations[slot];
    this.#release(slot);
    if (receiver === undefined || packet === undefined) throw new Error("A packet arrived that was never sent.");
    if (receiver.generation !== generation) this.#lose(packet, "connectionEnded");
    else if (receiver.fromBroker.open) this.deliver(receiver, packet);
    else if (receiver.endpointUp || receiver.brokerUp) this.#wait(receiver.fromBroker, packet);
    else this.#lose(packet, "connectionEnded");
  };

  /** Handles a subscription at the broker, which sends its retained messages. */
  readonly #onSubscribe: EventHandler = (slot, index) => {
    const reader = this.#connections[index];
    const packet = this.#packets[slot];
    const generation = this.#generations[slot];
    this.#release(slot);
    if (reader === undefined || packet?.kind !== "subscribe")
      throw new Error("A subscription arrived that was never sent.");
    if (reader.generation === generation && reader.brokerUp) this.#subscribe(reader, packet.body);
  };

  #subscribe(reader: Connection<P>, subscription: Subscription): void {
    if (subscription.topics === "requests") {
      reader.subscribedToRequests = subscription.wanted;
      return;
    }
    reader.subscribed = subscription.wanted;
    const { connections, retained } = reader.broker;
    for (const packet of retained) {
      if (packet === undefined || packet.from === reader.endpoint.index) continue;
      this.#forward(connections[packet.from] ?? reader, reader, packet);
    }
  }

  #release(slot: number): void {
    this.#packets[slot] = undefined;
    this.#freeSlots.push(slot);
  }

  #hopUs(): number {
    return this.#random.between(this.#options.hopUsMin, this.#options.hopUsMax + 1);
  }

  #happens(ppm: number): boolean {
    return ppm > 0 && this.#random.chance(ppm, 1_000_000);
  }

  #mix(what: number, from: number, to: number, broker: BrokerIndex): void {
    this.#fingerprint.mixNumber(this.#queue.nowUs);
    this.#fingerprint.mixNumber(what + 8 * (from + 1024 * (to + 1024 * broker)));
  }
}

function isSubscribed<P extends Payloads>(connection: Connection<P>): boolean {
  return connection.brokerUp && connection.subscribed;
}
