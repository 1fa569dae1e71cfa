/** The interface of the simulated network: messages of endpoints, and faults of cables and machines. */

import type { GatewayMessage } from "../../device/gateway/gateway.ts";
import type { Random } from "../../device/random.ts";
import type { Bench, NodeName } from "../../hardware/model.ts";
import type { Watch } from "../cluster/watch.ts";
import type { Fingerprint } from "../kernel/fingerprint.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type {
  BoardIndex,
  BrokerIndex,
  BrokerLosses,
  ClientIndex,
  CutDirection,
  EndpointIndex,
  NetworkCounters,
  NetworkListener,
  NetworkOptions,
  Noise,
  Payloads,
} from "./network-types.ts";

/** The settings of a network. Clients connect immediately, except for spare ones; boards have no power until `boardStarted`. */
export type NetworkSetup<P extends Payloads> = {
  readonly bench: Bench;
  /** The node of each client: the controller, a board, a broker's machine, or a switch. */
  readonly clientNodes: readonly NodeName[];
  /** The number of clients, the last ones, that connect only with `clientStarted`. Default: 0. */
  readonly spareClients?: number;
  readonly queue: EventQueue;
  /** The network's own generator (a fork). */
  readonly random: Random;
  readonly fingerprint: Fingerprint;
  readonly listener: NetworkListener<P>;
  readonly options: NetworkOptions;
  /** The size of a message as JSON. Called only for messages that wait. */
  readonly sizeBytes: (payload: P[keyof P]) => number;
  /** Observes the messages between boards. */
  readonly watch?: Watch<P["raft"]>;
};

/** A network in virtual time. Unknown names throw; a call that changes nothing has no effect. */
export interface Network<P extends Payloads> {
  readonly counters: NetworkCounters;

  // Messages of endpoints. No message arrives within the call. A message that cannot be sent is lost and counted.

  /** A board publishes to the inbox of another. */
  sendRaft(from: BoardIndex, to: BoardIndex, message: P["raft"]): void;
  /** A board's gateway publishes to the inbox of another board. All faults affect it as they do `sendRaft`. */
  sendGateway(from: BoardIndex, to: BoardIndex, protocol: string, message: GatewayMessage): void;
  /** A client publishes to all boards that subscribe to requests, on every connected broker. */
  publishRequest(client: ClientIndex, request: P["request"]): void;
  /** A client publishes to one board, on that board's inbox. */
  publishRequestTo(client: ClientIndex, board: BoardIndex, request: P["request"]): void;
  /** A board subscribes to requests on every connected broker, or unsubscribes. Leaders subscribe. */
  subscribeRequests(board: BoardIndex, wanted: boolean): void;
  /** A board replies on the broker that delivered the request. */
  reply(board: BoardIndex, broker: BrokerIndex, client: ClientIndex, reply: P["reply"]): void;
  /**
   * Publishes a board's status, retained, on every connected broker and again after each reconnect. All other endpoints
   * on those brokers receive it, so call it rarely.
   */
  publishStatus(board: BoardIndex, status: P["status"]): void;
  /** Whether the endpoint's end of the connection to the broker is up. */
  isConnected(endpoint: EndpointIndex, broker: BrokerIndex): boolean;

  /** Connects a spare client. */
  clientStarted(client: ClientIndex): void;

  // Boards

  /** Powers a board on, with its brokers, and starts its process with this boot number. */
  boardStarted(board: BoardIndex, boot: number): void;
  /** Ends the process. The kernel closes its connections; brokers with a whole path publish its will. */
  processDied(board: BoardIndex): void;
  /** Cuts the power of a board and its brokers. No connection is closed. */
  powerCut(board: BoardIndex): void;
  /** Pauses the process; its kernel still receives. It sends no keep-alive, so brokers close its connections. */
  setPaused(board: BoardIndex, paused: boolean): void;

  // Cables, switches and brokers

  cutCable(cable: string, direction: CutDirection): void;
  /** Heals both directions. */
  healCable(cable: string): void;
  switchOff(name: NodeName): void;
  switchOn(name: NodeName): void;
  /** Ends the broker's process; the kernel resets all its connections. */
  crashBroker(broker: NodeName, losses: BrokerLosses): void;
  restartBroker(broker: NodeName): void;
  /**
   * Lets the broker of `to`'s inbox drop messages from `from`, or deliver them again. Messages in flight still arrive.
   */
  setWithheld(from: NodeName, to: NodeName, withheld: boolean): void;
  /** Sets faults beyond TCP; `null` ends them. */
  setNoise(noise: Noise | null): void;
  /** Whether the endpoint and the broker can reach each other now, in both directions. */
  reaches(endpoint: EndpointIndex, broker: BrokerIndex): boolean;
  /** Whether frames from one machine now reach the other. */
  connects(from: NodeName, to: NodeName): boolean;
}
