/** The types of the simulated network: messages, events, options, faults and counters. */

import type { GatewayMessage } from "../../device/gateway/gateway.ts";
import type { Stamp } from "../../device/transport/stamp.ts";

/** A board's index in the bench. Boards are the first endpoints, so this is also its `EndpointIndex`. */
export type BoardIndex = number;

/** A client's `EndpointIndex`: the number of boards plus its index among the clients. */
export type ClientIndex = number;

/** The index of a client of the brokers: first the boards in the bench's order, then the clients. */
export type EndpointIndex = number;

/** A broker's index in the bench. */
export type BrokerIndex = number;

/** The payload of each kind of message. Payloads must be immutable, because they are not copied. */
export type Payloads = {
  readonly raft: unknown;
  readonly request: unknown;
  readonly reply: unknown;
  readonly status: unknown;
};

/** A message between the gateways of two boards. `number` increases with each one that the network carries. */
export type GatewayPayload = { readonly protocol: string; readonly number: number; readonly message: GatewayMessage };

/** Callbacks of the network. A callback may send messages. */
export type NetworkListener<P extends Payloads> = {
  /** `fromBoot` is the sender's boot number: a message of an earlier boot can arrive late. */
  onRaft(to: BoardIndex, from: BoardIndex, message: P["raft"], fromBoot: number, stamp?: Stamp): void;
  onGateway?(to: BoardIndex, from: BoardIndex, payload: GatewayPayload, fromBoot: number): void;
  /** The reply must use the same broker. The same request may arrive over several brokers. */
  onRequest(board: BoardIndex, broker: BrokerIndex, client: ClientIndex, request: P["request"]): void;
  onReply(client: ClientIndex, broker: BrokerIndex, board: BoardIndex, reply: P["reply"], fromBoot: number): void;
  /** A board's retained status at one broker. `null` is its will: the board's connection to this broker ended. */
  onStatus(
    reader: EndpointIndex,
    broker: BrokerIndex,
    board: BoardIndex,
    status: P["status"] | null,
    boot: number,
  ): void;
  /** The endpoint received its CONNACK from this broker, or noticed that the connection ended. */
  onConnection(endpoint: EndpointIndex, broker: BrokerIndex, up: boolean): void;
};

/** The behaviour of the network. Times are in microseconds. */
export type NetworkOptions = {
  /** The time from publish to delivery on a whole path, drawn for each message. */
  readonly hopUsMin: number;
  readonly hopUsMax: number;
  /** The buffer of one connection in one direction while its path is cut. Further messages are lost. */
  readonly bufferBytesMax: number;
  /** Brokers keep the subscriptions of disconnected clients. */
  readonly persistentSessions: boolean;
  /** Messages that waited on a closed connection arrive after the reconnect. */
  readonly staleReplay: boolean;
};

/** A broker on a Raspberry Pi, reached over a LAN; clean sessions; sockets that are reset rather than closed. */
export const defaultNetworkOptions: NetworkOptions = {
  hopUsMin: 150,
  hopUsMax: 600,
  bufferBytesMax: 128 * 1024,
  persistentSessions: false,
  staleReplay: false,
};

/** Faults that TCP excludes but Raft tolerates. Probabilities in parts per million, for each delivery. */
export type Noise = {
  readonly lossPpm: number;
  readonly duplicationPpm: number;
  /** Delays a message by up to `delayUsMax`, so that later ones overtake it. */
  readonly delayPpm: number;
  readonly delayUsMax: number;
};

/** Holds back one message between two boards: the next one to arrive for which `isMeant` is true. */
export type Interception<Message> = {
  readonly from: BoardIndex;
  readonly to: BoardIndex;
  readonly isMeant: (message: Message) => boolean;
  /** `null`: the message is lost. */
  readonly delayUs: number | null;
};

/** The direction that is cut. The first end is `ends[0]` in the bench, the second `ends[1]`. */
export type CutDirection = "both" | "fromFirstEnd" | "fromSecondEnd";

/** The state that a crashed broker loses. */
export type BrokerLosses = { readonly losesSessions: boolean; readonly losesRetained: boolean };

/** Why a message did not arrive. */
export type LossReason =
  /** The sender had no connection to the broker. */
  | "notConnected"
  /** The broker had no subscriber. */
  | "noSubscriber"
  /** The buffer of a cut connection or a paused board was full. */
  | "bufferFull"
  /** The connection ended while the message was in flight or waiting. */
  | "connectionEnded"
  /** Lost by `Noise`, or by an `Interception`. */
  | "noise"
  /** Dropped by the broker (`setWithheld`). */
  | "withheld";

/** Counters that show what a campaign has exercised. */
export type NetworkCounters = {
  /** Messages that endpoints published. */
  published: number;
  /** Deliveries to endpoints; one message can have several or none. */
  delivered: number;
  /** Delivered after waiting for a heal, or for a paused board to resume. */
  late: number;
  /** Delivered after waiting on an earlier connection (`staleReplay`). */
  stale: number;
  duplicated: number;
  /** Delayed by `Noise`. */
  delayed: number;
  lost: Record<LossReason, number>;
  /** Connections opened, and those closed by a keep-alive timeout of the endpoint or the broker. */
  connects: number;
  endpointTimeouts: number;
  brokerTimeouts: number;
  /** Connections that the broker closed because the endpoint opened a new one. */
  takeovers: number;
  /** Wills that brokers published. */
  wills: number;
};

/** Creates counters that are all zero. */
export function createNetworkCounters(): NetworkCounters {
  return {
    published: 0,
    delivered: 0,
    late: 0,
    stale: 0,
    duplicated: 0,
    delayed: 0,
    lost: { notConnected: 0, noSubscriber: 0, bufferFull: 0, connectionEnded: 0, noise: 0, withheld: 0 },
    connects: 0,
    endpointTimeouts: 0,
    brokerTimeouts: 0,
    takeovers: 0,
    wills: 0,
  };
}
