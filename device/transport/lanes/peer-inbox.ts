/** Turns the payloads of other boards into messages. Drops those that are malformed, foreign or outdated. */

import type { DropReason } from "../decoded.ts";
import { decodeGateway, type GatewayEnvelope } from "../gateway-codec.ts";
import { decodePeer } from "../peer-codec.ts";
import { PeerGate } from "../peer-gate.ts";
import type { PeerMessage } from "../protocol.ts";
import type { Stamp } from "../stamp.ts";
import type { PeerTopic } from "./peer-outbox.ts";
import { isSignal, type Signal, SignalReader } from "./signals.ts";

/** Callbacks for valid payloads. */
export type PeerHandlers = {
  peer(messages: readonly PeerMessage[], from: string, stamp: Stamp): void;
  gateway?(envelope: GatewayEnvelope): void;
  signal?(topic: PeerTopic, from: string, signal: Signal): void;
};

/** Settings of a `PeerInbox`. */
export type PeerInboxSettings = {
  readonly board: string;
  /** All boards from which payloads are accepted. */
  readonly boards: readonly string[];
  /** Milliseconds on the board's own monotonic clock. */
  readonly nowMs: () => number;
  /** Returns one character for each byte. */
  readonly textOf: (bytes: Uint8Array) => string;
  readonly handlers: PeerHandlers;
};

/** What one process receives from the other boards. */
export class PeerInbox {
  readonly #settings: PeerInboxSettings;
  /** One for each topic, since Raft's messages may overtake those of gateways. */
  readonly #gates: Readonly<Record<PeerTopic, PeerGate>>;
  readonly #readers: ReadonlyMap<string, Readonly<Record<PeerTopic, SignalReader>>>;

  constructor(settings: PeerInboxSettings) {
    const { boards } = settings;
    this.#settings = settings;
    this.#gates = { raft: new PeerGate({ boards }), gateway: new PeerGate({ boards }) };
    this.#readers = new Map(boards.map((board) => [board, { raft: new SignalReader(), gateway: new SignalReader() }]));
  }

  /** Handles a payload. Returns why it is dropped, or `null`. */
  take(topic: PeerTopic, from: string, payload: Uint8Array): DropReason | null {
    if (!isSignal(payload)) return this.#takeWhole(topic, from, payload, false);
    const read = this.#readers.get(from)?.[topic].read(payload);
    if (read?.ok !== true) return read?.reason ?? "foreign";
    const { signal, whole } = read.value;
    this.#settings.handlers.signal?.(topic, from, signal);
    return whole === null ? null : this.#takeWhole(topic, from, whole, true);
  }

  /** See `PeerGate.expect`. */
  expect(board: string, boot: number, isNewProcess: boolean): void {
    for (const gate of Object.values(this.#gates)) gate.expect(board, boot, isNewProcess);
  }

  #takeWhole(topic: PeerTopic, from: string, payload: Uint8Array, wasInPieces: boolean): DropReason | null {
    if (topic === "gateway") return this.#takeGateway(from, payload);
    const { board, handlers, nowMs, textOf } = this.#settings;
    const decoded = decodePeer(textOf(payload), { from, to: board });
    if (!decoded.ok) return decoded.reason;
    const { messages, stamp, sent, receipt } = decoded.value;
    if (stamp === undefined) return "malformed";
    // Later payloads have overtaken the pieces, which take as long as the link needs.
    const refused = wasInPieces ? null : this.#gates.raft.accept(decoded.value, nowMs(), payload.length);
    if (refused !== null) return refused;
    if (sent !== undefined) handlers.signal?.(topic, from, { sent });
    if (receipt !== undefined) handlers.signal?.(topic, from, { receipt });
    handlers.peer(messages, from, stamp);
    return null;
  }

  /** Gateways have their own deadlines, so no payload is dropped for its delay. */
  #takeGateway(from: string, payload: Uint8Array): DropReason | null {
    const { board, handlers, nowMs } = this.#settings;
    const decoded = decodeGateway(payload, { from, to: board });
    if (!decoded.ok) return decoded.reason;
    const atMs = nowMs();
    const refused = this.#gates.gateway.accept({ ...decoded.value, atMs }, atMs);
    if (refused === null) handlers.gateway?.(decoded.value);
    return refused;
  }
}
