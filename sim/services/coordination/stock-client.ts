/**
 * A client of a board's port that behaves like ZooKeeper's own clients, byte for byte.
 *
 * It sends a ping after a third of its timeout without a request. After two thirds without a message it drops the
 * connection, and resumes its session on another board.
 */

import {
  type Asked,
  decodeConnected,
  decodeMessage,
  encodeConnect,
  encodeRequest,
  type Message,
  type Session,
} from "../../../device/gateway/zookeeper/client-codec.ts";
import { FrameBuffer } from "../../../device/gateway/zookeeper/frames.ts";
import { pingXid } from "../../../device/gateway/zookeeper/response.ts";
import type { Random } from "../../../device/random.ts";
import type { NodeName } from "../../../hardware/model.ts";
import { type EventQueue, noTicket, type Ticket } from "../../kernel/queue.ts";
import type { ClientEnd } from "../../network/streams.ts";
import type { ClientConnection } from "../client.ts";
import type { ConnectionChecks } from "./connection-checks.ts";

/** A response to a request. */
export type Answer = Extract<Message, { readonly kind: "response" }>;

/** The settings of a client. */
export type StockClientSettings = {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly timeoutMs: number;
  /** The last change that the client has seen: 0, or a high number of another cluster. */
  readonly seenZxid: number;
  /** The boards that the client tries, one after the other. */
  readonly boards: readonly NodeName[];
  readonly open: (board: NodeName, end: ClientEnd) => ClientConnection;
  /** Only where the history of the tree is known. */
  readonly checks?: ConnectionChecks;
  /** The client has a session, and can send requests. */
  readonly onConnected: () => void;
  readonly onEvent: () => void;
  /** The connection is lost. Whether unanswered requests take effect is unknown. */
  readonly onLost: () => void;
};

type Pending = { readonly xid: number; readonly asked: Asked; readonly onAnswer: (answer: Answer) => void };

/** One client, over all its connections and sessions. */
export class StockClient {
  readonly #settings: StockClientSettings;
  readonly #timeoutUs: number;
  #session: Session;
  #lastZxid: number;
  #attempts = 0;
  /** The requests for a new session that have timed out since the last connection. */
  #unanswered = 0;
  #board = "";
  #xid = 0;
  #phase: "apart" | "greeting" | "connected" = "apart";
  #stream: ClientConnection | null = null;
  #end: ClientEnd | null = null;
  #frames = new FrameBuffer(frameBytesMax);
  #pending: Pending[] = [];
  /** When the client last sent and last received a message, and when the board sent the one received. */
  #sentUs = 0;
  #receivedUs = 0;
  #boardSentUs = 0;
  /** What the kernel has received while the process is frozen; `null` while it runs. */
  #backlog: (() => void)[] | null = null;
  #wake: Ticket = noTicket;

  constructor(settings: StockClientSettings) {
    this.#settings = settings;
    this.#timeoutUs = settings.timeoutMs * 1_000;
    this.#lastZxid = settings.seenZxid;
    this.#session = { timeoutMs: settings.timeoutMs, session: 0, password: new Uint8Array(16) };
  }

  /** The id of the current session; 0 before the first. */
  get session(): number {
    return this.#session.session;
  }

  /** The board of the current or last connection. */
  get board(): string {
    return this.#board;
  }

  /**
   * Whether the client relies on its session. A message's transit time counts as silence here, although a stock client
   * cannot measure it. Only fencing tokens protect against what the client does during that time.
   */
  trustsSession(nowUs: number): boolean {
    return this.#phase === "connected" && nowUs < this.#boardSentUs + (2 * this.#timeoutUs) / 3;
  }

  start(): void {
    this.#connect();
  }

  /** Sends a request. It gets no answer if the connection is lost. */
  ask(asked: Asked, onAnswer: (answer: Answer) => void): void {
    this.#xid += 1;
    if (asked.type === "sync") this.#settings.checks?.syncs(this.#xid);
    this.#pending.push({ xid: this.#xid, asked, onAnswer });
    this.#send(encodeRequest(this.#xid, asked));
  }

  /** Freezes the process, as a long garbage collection does. */
  freeze(): void {
    this.#backlog ??= [];
  }

  /** The process continues, and handles what has arrived meanwhile. */
  thaw(): void {
    const backlog = this.#backlog ?? [];
    this.#backlog = null;
    for (const handle of backlog) handle();
    this.#onWake();
  }

  /** The client's end of a new connection. What arrives on an earlier one is ignored. */
  #createEnd(): ClientEnd {
    const whenCurrent = (handle: () => void): void => {
      const handleIfCurrent = (): void => {
        if (this.#end === end) handle();
      };
      if (this.#backlog === null) handleIfCurrent();
      else this.#backlog.push(handleIfCurrent);
    };
    const end: ClientEnd = {
      received: (bytes, sentUs) => whenCurrent(() => this.#receive(bytes, sentUs)),
      closed: () => whenCurrent(() => this.#lose(false)),
    };
    return end;
  }

  #connect(): void {
    const { boards, open, queue, seenZxid } = this.#settings;
    const board = boards[this.#attempts % boards.length];
    if (board === undefined) return;
    this.#attempts += 1;
    this.#phase = "greeting";
    this.#frames = new FrameBuffer(frameBytesMax);
    this.#receivedUs = queue.nowUs;
    this.#board = board;
    this.#end = this.#createEnd();
    this.#stream = open(board, this.#end);
    // Models an operator who restarts a client from another cluster because it cannot connect.
    if (this.#attempts === foreignAttempts && this.#lastZxid === seenZxid) this.#lastZxid = 0;
    this.#settings.checks?.connects(board, this.#lastZxid);
    this.#send(encodeConnect({ ...this.#session, timeoutMs: this.#settings.timeoutMs, lastZxid: this.#lastZxid }));
    this.#arm();
  }

  #send(bytes: Uint8Array): void {
    this.#sentUs = this.#settings.queue.nowUs;
    this.#stream?.write(bytes);
  }

  #receive(bytes: Uint8Array, sentUs: number): void {
    this.#receivedUs = this.#settings.queue.nowUs;
    this.#boardSentUs = sentUs;
    const received = this.#frames.add(bytes);
    if (received.kind !== "frames") throw new Error("A gateway sent a malformed frame.");
    for (const frame of received.frames) {
      if (this.#phase === "greeting") this.#onGreeting(decodeConnected(frame));
      else this.#onMessage(decodeMessage(frame));
    }
  }

  #onGreeting(session: Session): void {
    const hasExpired = session.timeoutMs <= 0;
    this.#session = hasExpired ? { ...this.#session, session: 0, password: new Uint8Array(16) } : session;
    if (hasExpired) {
      this.#lose(true);
      return;
    }
    this.#phase = "connected";
    this.#unanswered = 0;
    this.#settings.onConnected();
    this.#arm();
  }

  #onMessage(message: Message): void {
    const { checks, onEvent } = this.#settings;
    if (message.kind === "event") {
      checks?.event(message);
      onEvent();
      return;
    }
    checks?.response(message);
    this.#lastZxid = Math.max(this.#lastZxid, message.zxid);
    if (message.xid === pingXid) return;
    const pending = this.#pending.shift();
    checks?.answered(message, pending);
    pending?.onAnswer(message);
  }

  /** The connection has ended, or the client gives it up. */
  #lose(isOpen: boolean): void {
    const { onLost, queue, random } = this.#settings;
    if (this.#phase === "apart") return;
    if (isOpen) this.#stream?.end();
    this.#phase = "apart";
    this.#stream = null;
    this.#end = null;
    this.#pending = [];
    onLost();
    // Stock clients back off. Each abandoned session costs two entries, so quick retries would keep a slow log overloaded.
    const pauseUsMax = reconnectUsMax << Math.min(this.#unanswered, doublingsMax);
    queue.at(queue.nowUs + random.between(reconnectUsMin, pauseUsMax), () => this.#connect());
  }

  /** When the client next has to do something on its connection. */
  #nextUs(): number {
    switch (this.#phase) {
      case "apart":
        return Number.POSITIVE_INFINITY;
      case "greeting":
        return this.#receivedUs + Math.floor(this.#timeoutUs / 3);
      case "connected":
        return Math.min(
          this.#sentUs + Math.floor(this.#timeoutUs / 3),
          this.#receivedUs + Math.floor((2 * this.#timeoutUs) / 3),
        );
    }
  }

  #arm(): void {
    const { queue } = this.#settings;
    queue.cancel(this.#wake);
    const atUs = this.#nextUs();
    if (atUs !== Number.POSITIVE_INFINITY) this.#wake = queue.at(Math.max(atUs, queue.nowUs), this.#onWake);
  }

  readonly #onWake = (): void => {
    const { nowUs } = this.#settings.queue;
    if (this.#backlog !== null) return;
    if (nowUs >= this.#nextUs()) {
      const silentUs = nowUs - this.#receivedUs;
      if (this.#phase === "greeting" && this.session === 0) this.#unanswered += 1;
      if (this.#phase === "greeting" || silentUs >= Math.floor((2 * this.#timeoutUs) / 3)) this.#lose(true);
      else this.#send(encodeRequest(pingXid, { type: "ping" }));
    }
    this.#arm();
  };
}

const frameBytesMax = 1_048_575;
/** The connection attempt at which a client from another cluster is restarted. */
const foreignAttempts = 4;
const reconnectUsMin = 1_000;
const reconnectUsMax = 200_000;
const doublingsMax = 4;
