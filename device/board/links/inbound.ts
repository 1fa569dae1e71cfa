/** Validates the payloads that a board receives. Drops and counts those that are malformed, foreign or outdated. */

import type { BoardId } from "../../replica/identity.ts";
import type { DropReason } from "../../transport/decoded.ts";
import type { DropCounters } from "../../transport/drop-counters.ts";
import type { StatusEnvelope } from "../../transport/envelope.ts";
import { type PeerHandlers, PeerInbox } from "../../transport/lanes/peer-inbox.ts";
import { requestBytesMax } from "../../transport/request-codec.ts";
import { decodeStatus, isOutdated, isSameProcess } from "../../transport/status-codec.ts";
import { type BrokerTime, decodeBrokerTime } from "../../transport/time-codec.ts";
import { parseTopic } from "../../transport/topics.ts";
import type { RequestPayload } from "./request-queue.ts";

/** Settings of `Inbound`. */
export type InboundSettings = {
  readonly board: BoardId;
  readonly cluster: string;
  /** The broker of each board's inbox. */
  readonly inboxes: ReadonlyMap<BoardId, string>;
  readonly drops: DropCounters;
  readonly handlers: InboundHandlers;
  /** Milliseconds on the board's own monotonic clock. */
  readonly nowMs: () => number;
};

/** Callbacks for valid payloads. */
export type InboundHandlers = PeerHandlers & {
  /** A client sent requests. They are decoded later, since decoding counts towards the client's share of time. */
  requests(payload: RequestPayload): void;
  /** A board is offline, according to the broker of its inbox, or because that broker ended with the board. */
  gone(board: BoardId): void;
  /** A board's status has named its own quota. */
  quota(board: BoardId, bytes: number): void;
  /** The status of another listed board, from the broker of its inbox. */
  status?(status: StatusEnvelope, broker: string, isRetained: boolean): void;
  /** A status under this board's own name, from any broker. */
  ownStatus?(status: StatusEnvelope, isRetained: boolean): void;
  /** The status of a board that this one does not list, from any broker. */
  unlistedStatus?(status: StatusEnvelope): void;
  /** The status of another listed board, from a broker that is not its inbox. */
  distantStatus?(status: StatusEnvelope, broker: string, isRetained: boolean): void;
  time?(time: BrokerTime, broker: string): void;
};

/** Dispatches payloads by their topics. */
export class Inbound {
  readonly #settings: InboundSettings;
  /** The latest status of each board, from the broker of its inbox. */
  readonly #statuses = new Map<BoardId, StatusEnvelope>();
  readonly #peers: PeerInbox;

  constructor(settings: InboundSettings) {
    this.#settings = settings;
    this.#peers = new PeerInbox({
      ...settings,
      boards: [...settings.inboxes.keys()],
      textOf: ({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length).toString("latin1"),
    });
  }

  /** Handles a payload from a broker. Drops retained ones except statuses, since they are outdated. */
  take(broker: string, topic: string, payload: Buffer, isRetained: boolean): void {
    const { cluster, board } = this.#settings;
    const about = parseTopic(cluster, topic);
    if (isRetained && about?.kind !== "status") {
      this.#drop("stale");
      return;
    }
    switch (about?.kind) {
      case "raft":
      case "gateway":
        this.#drop(about.to === board ? this.#peers.take(about.kind, about.from, payload) : "foreign");
        return;
      case "request":
        this.#takeRequests({ client: about.client, broker, isForBoard: false, payload });
        return;
      case "boardRequest":
        if (about.board === board) this.#takeRequests({ client: about.client, broker, isForBoard: true, payload });
        else this.#drop("foreign");
        return;
      case "status":
        this.#takeStatus(broker, about.board, payload, isRetained);
        return;
      case "time": {
        const decoded = decodeBrokerTime(payload.toString("latin1"));
        if (decoded.ok) this.#settings.handlers.time?.(decoded.value, broker);
        else this.#drop(decoded.reason);
        return;
      }
      default:
        this.#drop("foreign");
    }
  }

  /**
   * Handles a broker that no longer runs although its host answers. If it ran in a board's process, that process has ended,
   * or has at least lost its inbox. No other broker reports this.
   */
  brokerIsAbsent(broker: string): void {
    for (const [board, { online, ownBroker }] of this.#statuses) {
      if (online && ownBroker === true && this.#settings.inboxes.get(board) === broker)
        this.#settings.handlers.gone(board);
    }
  }

  /** The latest status of another board. */
  statusOf(board: BoardId): StatusEnvelope | undefined {
    return this.#statuses.get(board);
  }

  #takeRequests(payload: RequestPayload): void {
    if (payload.payload.length > requestBytesMax) this.#drop("oversized");
    else this.#settings.handlers.requests(payload);
  }

  /**
   * Accepts a board's status only from the broker of that board's inbox. Another broker may have lost only its own
   * connection to the board, and this board would then abandon a working leader.
   */
  #takeStatus(broker: string, board: BoardId, payload: Buffer, isRetained: boolean): void {
    const { board: ownName, inboxes, handlers } = this.#settings;
    const decoded = decodeStatus(payload.toString("utf8"), { board });
    if (!decoded.ok) {
      this.#drop(decoded.reason);
      return;
    }
    const status = decoded.value;
    if (board === ownName) {
      handlers.ownStatus?.(status, isRetained);
      return;
    }
    if (!inboxes.has(board)) {
      handlers.unlistedStatus?.(status);
      return;
    }
    if (inboxes.get(board) !== broker) {
      handlers.distantStatus?.(status, broker, isRetained);
      return;
    }
    const latest = this.#statuses.get(board);
    if (latest !== undefined && isOutdated(status, latest)) {
      this.#drop(status.boot < latest.boot ? "oldBoot" : "oldConnection");
      return;
    }
    this.#statuses.set(board, status);
    handlers.status?.(status, broker, isRetained);
    if (!status.online) handlers.gone(board);
    else this.#peers.expect(board, status.boot, latest !== undefined && !isSameProcess(status, latest));
    if (status.status?.space !== undefined) handlers.quota(board, status.status.space.ownQuotaBytes);
  }

  #drop(reason: DropReason | null): void {
    if (reason !== null) this.#settings.drops.count(reason);
  }
}
