/** A client's connection to Kafka's port on one board at a time. */

import {
  type ApiName,
  decodeResponse,
  type Exchange,
  encodeRequest,
  FrameSplitter,
  type RequestInput,
  type ResponseBody,
} from "../../../../device/gateway/kafka/codec/index.ts";
import { limits } from "../../../../device/gateway/kafka/limits.ts";
import type { NodeName } from "../../../../hardware/model.ts";
import type { ClientConnection } from "../../client.ts";
import { type Context, Timer } from "./context.ts";

/** `parkedMs`: how long the board may hold the request on purpose. */
export type Target = { readonly board: NodeName; readonly parkedMs?: number };

type ConnectionContext = Pick<Context, "versionOf"> & {
  readonly place: Pick<Context["place"], "name" | "queue" | "open">;
  readonly workload: Pick<Context["workload"], "retryAfterUs">;
};

type Pending = { readonly sentUs: number; readonly parkedUs: number; finish(frame: Uint8Array | null): void };

/** The wait for a response grows up to this, unless it is longer from the start. */
const patienceUsMax = 2_000_000;

/** Connects with the first request, and again after a failure or for another board. */
export class Connection {
  readonly #context: ConnectionContext;
  readonly #timeout: Timer;
  #open: { readonly board: NodeName; readonly stream: ClientConnection } | null = null;
  /** The requests without a response, oldest first. Empty while the connection is closed. */
  #pending: Pending[] = [];
  #requests = 0;
  /** How long a response may take beyond its parking. Grows while there are none, and shrinks with each one. */
  #patienceUs: number;

  constructor(context: ConnectionContext) {
    this.#context = context;
    this.#timeout = new Timer(context);
    this.#patienceUs = context.workload.retryAfterUs;
  }

  /** `null` while the connection is closed. */
  get board(): NodeName | null {
    return this.#open?.board ?? null;
  }

  get openRequests(): number {
    return this.#pending.length;
  }

  /** Sends a request. If the connection fails, its oldest request receives `null`, and the later ones nothing. */
  ask<Name extends ApiName>(
    { board, parkedMs = 0 }: Target,
    name: Name,
    body: RequestInput<Name>,
    done: (response: ResponseBody<Name> | null) => void,
  ): void {
    const exchange = this.send(board, name, body);
    const finish = (frame: Uint8Array | null): void => {
      const response = frame && decodeResponse(exchange, frame);
      if (response === null) this.close();
      done(response);
    };
    const sentUs = this.#context.place.queue.nowUs;
    if (this.#pending.push({ sentUs, parkedUs: 1_000 * parkedMs, finish }) === 1) this.#watch();
  }

  /** Sends a request without waiting for a response. */
  send<Name extends ApiName>(board: NodeName, name: Name, body: RequestInput<Name>): Exchange<Name> {
    const { place, versionOf } = this.#context;
    this.#requests += 1;
    const header = { name, version: versionOf(name), correlationId: this.#requests, clientId: place.name };
    const stream = this.#open?.board === board ? this.#open.stream : this.#connect(board);
    stream.write(encodeRequest(header, body));
    return header;
  }

  /** Abandons the open requests. A board may still execute them. */
  close(): void {
    this.#timeout.cancel();
    this.#open?.stream.end();
    this.#open = null;
    this.#pending = [];
  }

  #connect(board: NodeName): ClientConnection {
    this.close();
    const splitter = new FrameSplitter(limits.frameBytes);
    const stream = this.#context.place.open(board, {
      received: (bytes) => {
        for (const frame of splitter.add(bytes)) if (this.#open?.stream === stream) this.#receive(frame);
      },
      closed: () => {
        this.#open = null;
        this.#pending[0]?.finish(null);
      },
    });
    this.#open = { board, stream };
    return stream;
  }

  #receive(frame: Uint8Array): void {
    const oldest = this.#pending.shift();
    if (oldest === undefined) return;
    const waitedUs = this.#context.place.queue.nowUs - oldest.sentUs - oldest.parkedUs;
    this.#setPatience(Math.max(3 * waitedUs, 0.8 * this.#patienceUs));
    this.#watch();
    oldest.finish(frame);
  }

  /** Sets the timeout of the oldest request. */
  #watch(): void {
    const [oldest] = this.#pending;
    if (oldest === undefined) {
      this.#timeout.cancel();
      return;
    }
    this.#timeout.set(oldest.parkedUs + this.#patienceUs, () => {
      this.#setPatience(1.5 * this.#patienceUs);
      oldest.finish(null);
    });
  }

  #setPatience(us: number): void {
    this.#patienceUs = Math.max(this.#context.workload.retryAfterUs, Math.min(Math.floor(us), patienceUsMax));
  }
}
