/** What a simulated network is created from. */

import type { Random } from "../../device/random.ts";
import type { Bench, NodeName } from "../../hardware/model.ts";
import type { Watch } from "../cluster/watch.ts";
import type { Fingerprint } from "../kernel/fingerprint.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { NetworkListener, NetworkOptions, Payloads } from "./network-types.ts";

/** The settings of a network. Clients connect immediately, except for spare ones; boards have no power until `boardStarted`. */
export type NetworkSetup<P extends Payloads> = {
  readonly bench: Bench;
  /** The node of each client: the controller, a board, a broker's machine, or a switch. */
  readonly clientNodes: readonly NodeName[];
  /** The number of clients, the last ones, that connect only with `clientStarted`. Default: 0. */
  readonly spareClients?: number;
  /** The keep-alive of boards. Default, and that of clients: 1. */
  readonly keepAliveSeconds?: number;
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
