/** Validates the payloads that a board receives. Drops and counts those that are malformed, foreign or outdated. */

import type { BoardId } from "../../replica/identity.ts";
import type { DropReason } from "../../transport/decoded.ts";
import type { DropCounters } from "../../transport/drop-counters.ts";
import type { StatusEnvelope } from "../../transport/envelope.ts";
import { decodeGateway, type GatewayEnvelope } from "../../transport/gateway-codec.ts";
import { decodePeer } from "../../transport/peer-codec.ts";
import { PeerGate } from "../../transport/peer-gate.ts";
import type { PeerMessage } from "../../transport/protocol.ts";
import { requestBytesMax } from "../../transport/request-codec.ts";
import { decodeStatus, isOutdated } from "../../transport/status-codec.ts";
import { type BrokerTime, decodeBrokerTime } from "../../transport/time-codec.ts";
import { parseTopic } from "../../transport/topics.ts";
import type { RequestPayload } from "./request-queue.ts";

/** Settings of `Inbound`. */
export type InboundSettings = {
  readonly board: BoardId;
  readonly cluster: string;
  /** The broker of each board's inbox. */
  readonly inboxes: ReadonlyMap<BoardId, string>;
  readonly gate: PeerGate;
  readonly drops: DropCounters;
  readonly handlers: InboundHandlers;
  /** Milliseconds on the board's own monotonic clock. */
  readonly nowMs: () => number;
};

/** Callbacks for valid payloads. */
export type InboundHandlers = {
  peer(messages: readonly PeerMessage[], from: BoardId): void;
  gateway?(envelope: GatewayEnvelope): void;
  /** A client sent requests. They are decoded later, since decoding counts towards the client's share of time. */
  requests(payload: RequestPayload): void;
  /** A board is offline, according to the broker of its inbox, or because that broker ended with the board. */
  gone(board: BoardId): void;
  /** A board's status has named its own quota. */
  quota(board: BoardId, bytes: number): void;
  status?(status: StatusEnvelope): void;
  time?(time: BrokerTime, broker: string): void;
};

/** Dispatches payloads by their topics. */
export class Inbound {
  readonly #settings: InboundSettings;
  /** The latest status of each board, from the broker of its inbox. */
  readonly #statuses = new Map<BoardId, StatusEnvelope>();
  /** Not the gate of Raft's messages, which may overtake those of gateways. */
  readonly #gatewayGate: PeerGate;

  constructor(settings: InboundSettings) {
    this.#settings = settings;
    this.#gatewayGate = new PeerGate({ boards: [...settings.inboxes.keys()] });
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
        if (about.to === board) this.#takePeer(about.from, payload);
        else this.#drop("foreign");
        return;
      case "gateway":
        if (about.to === board) this.#takeGateway(about.from, payload);
        else this.#drop("foreign");
        return;
      case "request":
        this.#takeRequests({ client: about.client, broker, isForBoard: false, payload });
        return;
      case "boardRequest":
        if (about.board === board) this.#takeRequests({ client: about.client, broker, isForBoard: true, payload });
        else this.#drop("foreign");
        return;
      case "status":
        this.#takeStatus(broker, about.board, payload);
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

  #takePeer(from: BoardId, payload: Buffer): void {
    const { board, gate, handlers, nowMs } = this.#settings;
    const decoded = decodePeer(payload.toString("latin1"), { from, to: board });
    const refused = decoded.ok ? gate.accept(decoded.value, nowMs()) : decoded.reason;
    if (refused !== null) this.#drop(refused);
    else if (decoded.ok) handlers.peer(decoded.value.messages, from);
  }

  /** Gateways have their own deadlines, so no payload is dropped for its delay. */
  #takeGateway(from: BoardId, payload: Buffer): void {
    const { board, handlers, nowMs } = this.#settings;
    const decoded = decodeGateway(payload, { from, to: board });
    const atMs = nowMs();
    const refused = decoded.ok ? this.#gatewayGate.accept({ ...decoded.value, atMs }, atMs) : decoded.reason;
    if (refused !== null) this.#drop(refused);
    else if (decoded.ok) handlers.gateway?.(decoded.value);
  }

  #takeRequests(payload: RequestPayload): void {
    if (payload.payload.length > requestBytesMax) this.#drop("oversized");
    else this.#settings.handlers.requests(payload);
  }

  /**
   * Accepts a board's status only from the broker of that board's inbox. Another broker may have lost only its own
   * connection to the board, and this board would then abandon a working leader.
   */
  #takeStatus(broker: string, board: BoardId, payload: Buffer): void {
    const { board: ownName, inboxes, handlers } = this.#settings;
    if (board === ownName || inboxes.get(board) !== broker) return;
    const decoded = decodeStatus(payload.toString("utf8"), { board });
    if (!decoded.ok) {
      this.#drop(decoded.reason);
      return;
    }
    const status = decoded.value;
    const latest = this.#statuses.get(board);
    if (latest !== undefined && isOutdated(status, latest)) {
      this.#drop(status.boot < latest.boot ? "oldBoot" : "oldConnection");
      return;
    }
    this.#statuses.set(board, status);
    handlers.status?.(status);
    if (!status.online) handlers.gone(board);
    if (status.status?.space !== undefined) handlers.quota(board, status.status.space.ownQuotaBytes);
  }

  #drop(reason: DropReason): void {
    this.#settings.drops.count(reason);
  }
}
