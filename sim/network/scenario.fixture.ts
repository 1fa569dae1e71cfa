/** A fixture for tests of the network: it records all events that endpoints receive. */

import { createRandom } from "../../device/random.ts";
import type { Bench } from "../../hardware/bench.ts";
import { Fingerprint } from "../kernel/fingerprint.ts";
import { EventQueue } from "../kernel/queue.ts";
import { Network } from "./network.ts";
import {
  type BoardIndex,
  type BrokerIndex,
  type ClientIndex,
  defaultNetworkOptions,
  type EndpointIndex,
  type NetworkOptions,
} from "./network-types.ts";

type Texts = { readonly raft: string; readonly request: string; readonly reply: string; readonly status: string };

/** An event that an endpoint received. */
export type EndpointEvent = { readonly atUs: number; readonly endpoint: EndpointIndex; readonly what: string };

/** A network on a bench that records the events of its endpoints. */
export class NetworkScenario {
  readonly queue = new EventQueue();
  readonly fingerprint = new Fingerprint();
  readonly network: Network<Texts>;
  /** Raft messages as "from>text", requests as "client?text via broker", replies, statuses, connections. */
  readonly events: EndpointEvent[] = [];
  private readonly boardCount: number;
  private boot = 0;

  /** Starts all boards and lets all endpoints connect. */
  constructor(bench: Bench, options: Partial<NetworkOptions> = {}, seed: string | number = 1, keepAliveSeconds = 1) {
    const record = (endpoint: EndpointIndex, what: string) =>
      this.events.push({ atUs: this.queue.nowUs, endpoint, what });
    this.network = new Network<Texts>({
      bench,
      clientNodes: ["controller"],
      keepAliveSeconds,
      queue: this.queue,
      random: createRandom(seed),
      fingerprint: this.fingerprint,
      listener: {
        onRaft: (to, from, message) => record(to, `${from}>${message}`),
        onRequest: (board: BoardIndex, broker: BrokerIndex, client: ClientIndex, request) =>
          record(board, `${client}?${request} via ${broker}`),
        onReply: (client, broker, board, reply) => record(client, `${board}!${reply} via ${broker}`),
        onStatus: (reader, broker, board, status, boot) =>
          record(reader, `${board} is ${status ?? "offline"} since boot ${boot} via ${broker}`),
        onConnection: (endpoint, broker, up) => record(endpoint, `${up ? "up" : "down"} ${broker}`),
      },
      options: { ...defaultNetworkOptions, ...options },
      sizeBytes: (payload) => payload.length,
    });
    this.boardCount = bench.boards.length;
    for (let board = 0; board < this.boardCount; board += 1) this.start(board);
    this.run(0.1);
    this.events.length = 0;
  }

  /** The first client's number. */
  get client(): ClientIndex {
    return this.boardCount;
  }

  start(board: BoardIndex): void {
    this.boot += 1;
    this.network.boardStarted(board, this.boot);
  }

  /** Advances virtual time. */
  run(seconds: number): void {
    this.queue.runUntil(this.queue.nowUs + Math.round(seconds * 1_000_000));
  }

  /** The endpoint's events that contain `part`. */
  received(endpoint: EndpointIndex, part = ""): string[] {
    return this.events
      .filter((each) => each.endpoint === endpoint && each.what.includes(part))
      .map((each) => each.what);
  }

  /** The time of the endpoint's first event that contains `part`; `NaN` if there is none. */
  firstUs(endpoint: EndpointIndex, part: string): number {
    return this.events.find((each) => each.endpoint === endpoint && each.what.includes(part))?.atUs ?? Number.NaN;
  }
}
