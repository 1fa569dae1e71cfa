/** A client's connections to all brokers of a bench, and the choice of the broker for each request. */

import type { PublishOptions } from "../client/port.ts";
import type { AnyRequest } from "../transport/envelope.ts";
import { encodeRequests, requestsMax } from "../transport/request-codec.ts";
import { type Topics, topicsOf } from "../transport/topics.ts";
import type { StatusOrigin } from "./client-statuses.ts";
import { Connection } from "./connection.ts";
import type { Keys } from "./keys.ts";
import type { Obstacle } from "./obstacle.ts";

/** Settings of `ClientBrokers`. */
export type ClientBrokersSettings = {
  readonly cluster: string;
  /** `mqtt://host:port`, or `mqtts://host:port` with keys. */
  readonly urls: readonly string[];
  readonly name: string;
  readonly keys: Keys | null;
  /** The URL of the broker that runs on the leader's board, if it is known. */
  readonly leadersBroker: () => string | null;
  /** The boards that have reported to be online. */
  readonly boards: () => readonly string[];
  readonly handlers: ClientBrokersHandlers;
};

/** Callbacks of `ClientBrokers`. */
export type ClientBrokersHandlers = {
  reply(payload: string): void;
  /** A board's status or event. */
  report(topic: string, payload: string, from: StatusOrigin): void;
  /** A broker was connected or disconnected. */
  changed(url: string, isUp: boolean): void;
};

/** A broker, whether the client is connected to it, and the last failure to connect (`""`: none). */
export type BrokerStanding = {
  readonly url: string;
  readonly isUp: boolean;
  readonly failure: string;
  /** The name in its certificate, if it answers with the keys of another authority. */
  readonly foreignName?: string;
};

type Link = { readonly url: string; readonly connection: Connection; failure: string; obstacle?: Obstacle | undefined };

/** Half of what boards accept: the size of a payload is estimated before it is encoded. */
const payloadBytesMax = 256 * 1024;

/**
 * Sends a request to the broker on the leader's board. If that broker is unknown or down, sends it to the broker that
 * delivered the last reply. A repeated request goes to all brokers, and a repeated stale read also to every board.
 */
export class ClientBrokers {
  readonly #settings: ClientBrokersSettings;
  readonly #topics: Topics;
  readonly #links: readonly Link[];
  /** Increases with every start, unless the wall clock goes back. */
  readonly #boot = Date.now();
  #seq = 0;
  #lastReplied: Link | null = null;
  /** Measured on the last payload; decides how many requests the next payload holds. */
  #bytesPerRequest = 512;

  /** Starts to connect to all brokers. */
  constructor(settings: ClientBrokersSettings) {
    this.#settings = settings;
    this.#topics = topicsOf(settings.cluster);
    this.#links = settings.urls.map((url) => this.#linkTo(url));
  }

  get brokers(): readonly BrokerStanding[] {
    return this.#links.map(({ url, connection: { isUp, foreignName }, failure }) => ({
      url,
      isUp,
      failure,
      ...(foreignName !== null && { foreignName }),
    }));
  }

  /** Those of each broker's last failure to connect. */
  get obstacles(): readonly Obstacle[] {
    return this.#links.flatMap(({ obstacle }) => obstacle ?? []);
  }

  publish(requests: readonly AnyRequest[], { board, again }: PublishOptions): void {
    const { name } = this.#settings;
    const topic = board === null ? this.#topics.request(name) : this.#topics.boardRequest(board, name);
    const preferred = this.#preferredLink();
    const links = again || preferred === null ? this.#links : [preferred];
    for (const payload of this.#payloadsOf(requests)) {
      for (const { connection } of links) connection.publish(topic, payload);
    }
    if (board === null && again) this.#askEveryBoard(requests.filter(isStaleRead));
  }

  subscribe(topics: string): void {
    for (const { connection } of this.#links) connection.subscribe(topics);
  }

  unsubscribe(topics: string): void {
    for (const { connection } of this.#links) connection.unsubscribe(topics);
  }

  async close(): Promise<void> {
    await Promise.all(this.#links.map(({ connection }) => connection.close()));
  }

  /** Only a leader subscribes to the topic of requests, and there may be none. */
  #askEveryBoard(reads: readonly AnyRequest[]): void {
    if (reads.length > 0) for (const board of this.#settings.boards()) this.publish(reads, { board, again: true });
  }

  #preferredLink(): Link | null {
    const leadersBroker = this.#settings.leadersBroker();
    return this.#links.find(({ url, connection }) => url === leadersBroker && connection.isUp) ?? this.#lastReplied;
  }

  #linkTo(url: string): Link {
    const { name, keys, handlers } = this.#settings;
    const reply = this.#topics.reply(name);
    const connection = new Connection({
      url,
      name,
      keys,
      handlers: {
        up: () => {
          link.failure = "";
          handlers.changed(url, true);
        },
        down: () => {
          if (this.#lastReplied === link) this.#lastReplied = null;
          handlers.changed(url, false);
        },
        message: (topic, payload, isRetained) => {
          if (topic !== reply) {
            handlers.report(topic, payload.toString(), { brokerUrl: url, isRetained });
            return;
          }
          this.#lastReplied = link;
          handlers.reply(payload.toString());
        },
        failed: (reason, _isAbsent, obstacle) => {
          link.failure = reason;
          link.obstacle = obstacle;
        },
      },
    });
    const link: Link = { url, connection, failure: "" };
    connection.subscribe(reply);
    connection.subscribe(this.#topics.allStatus);
    return link;
  }

  /** Splits requests into payloads within `payloadBytesMax`. */
  #payloadsOf(requests: readonly AnyRequest[]): readonly string[] {
    const countMax = Math.min(Math.max(Math.floor(payloadBytesMax / this.#bytesPerRequest), 1), requestsMax);
    const payloads: string[] = [];
    for (let start = 0; start < requests.length; start += countMax) {
      payloads.push(...this.#encode(requests.slice(start, start + countMax)));
    }
    return payloads;
  }

  #encode(requests: readonly AnyRequest[]): readonly string[] {
    this.#seq += 1;
    const payload = encodeRequests({ from: this.#settings.name, boot: this.#boot, seq: this.#seq, requests });
    this.#bytesPerRequest = Math.ceil(payload.length / requests.length);
    if (payload.length <= payloadBytesMax || requests.length === 1) return [payload];
    const half = Math.ceil(requests.length / 2);
    return [...this.#encode(requests.slice(0, half)), ...this.#encode(requests.slice(half))];
  }
}

function isStaleRead(request: AnyRequest): boolean {
  return request.type === "query" && request.mode === "stale";
}
