/** A client's connection to Redis's port, which moves on to the next board when one does not answer. */

import { encodeRequest, type Reply, ReplyParser, type Request } from "../../../device/gateway/redis/resp/index.ts";
import { noTicket, type Ticket } from "../../kernel/queue.ts";
import type { ClientConnection, ClientPlace } from "../client.ts";

/** The pause before a further attempt to connect. */
const pauseUs = 30_000;
/** The wait for replies grows up to this, unless it is longer from the start. */
const patienceUsMax = 4_000_000;

/** Sends one pipeline of requests at a time. If its replies do not arrive, connects again and calls `onConnected`. */
export class Exchanges {
  readonly #place: Pick<ClientPlace, "queue" | "boards" | "open">;
  readonly #retryAfterUs: number;
  readonly #onConnected: () => void;
  #connection: ClientConnection | null = null;
  /** Receives the replies of the open pipeline; `null` if there is none. */
  #receive: ((reply: Reply) => void) | null = null;
  #replies: Reply[] = [];
  /** The connections since the last success. Selects the board, so that a client tries its own first. */
  #attempts = 0;
  /** How long to wait for replies. Grows while there are none, and follows the latest wait for some. */
  #patienceUs: number;
  #timer: Ticket = noTicket;

  constructor(place: Pick<ClientPlace, "queue" | "boards" | "open">, retryAfterUs: number, onConnected: () => void) {
    this.#place = place;
    this.#retryAfterUs = retryAfterUs;
    this.#patienceUs = retryAfterUs;
    this.#onConnected = onConnected;
  }

  get isConnected(): boolean {
    return this.#connection !== null;
  }

  get isWaiting(): boolean {
    return this.#receive !== null;
  }

  /** The replies that the last pipeline has got, also after its connection has ended. */
  get replies(): readonly Reply[] {
    return this.#replies;
  }

  connect(): void {
    const { boards, open } = this.#place;
    const parser = new ReplyParser();
    const connection = open(boards[this.#attempts % boards.length] ?? "", {
      received: (bytes) => {
        for (const reply of parser.add(bytes)) if (this.#connection === connection) this.#receive?.(reply);
      },
      closed: () => {
        this.#connection = null;
        if (this.isWaiting) this.reconnect();
      },
    });
    this.#connection = connection;
    this.#attempts += 1;
    this.#onConnected();
  }

  /** Sends requests, and calls `onReplies` when all have their reply. */
  ask(requests: readonly Request[], onReplies: (replies: readonly Reply[]) => void): void {
    const { queue } = this.#place;
    const sentUs = queue.nowUs;
    const replies: Reply[] = [];
    this.#replies = replies;
    this.#receive = (reply) => {
      if (replies.push(reply) < requests.length) return;
      queue.cancel(this.#timer);
      this.#receive = null;
      this.#setPatience(Math.max(3 * (queue.nowUs - sentUs), 0.9 * this.#patienceUs));
      onReplies(replies);
    };
    this.#timer = queue.at(sentUs + this.#patienceUs, () => {
      this.#setPatience(1.5 * this.#patienceUs);
      this.reconnect();
    });
    for (const request of requests) this.#connection?.write(encodeRequest(request));
  }

  /** This connection has served its purpose. */
  succeeded(): void {
    this.#attempts = 0;
  }

  /** Closes the connection, and opens the next one after a pause. */
  reconnect(): void {
    const { queue } = this.#place;
    this.close();
    this.#timer = queue.at(queue.nowUs + pauseUs, () => this.connect());
  }

  close(): void {
    this.#place.queue.cancel(this.#timer);
    this.#connection?.end();
    this.#connection = null;
    this.#receive = null;
  }

  #setPatience(us: number): void {
    this.#patienceUs = Math.max(this.#retryAfterUs, Math.min(Math.floor(us), patienceUsMax));
  }
}
