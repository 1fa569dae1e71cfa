/** Turns a board's messages to other boards into payloads. Data keeps its order in lanes, and all other messages overtake it. */

import type { RaftOptions } from "../../raft/options.ts";
import type { PeerEnvelope } from "../envelope.ts";
import { encodeGatewayHead, type GatewayEnvelope } from "../gateway-codec.ts";
import { entriesIn } from "../message-codec.ts";
import type { Payload } from "../payload.ts";
import { encodePeer } from "../peer-codec.ts";
import type { PeerMessage } from "../protocol.ts";
import type { Stamp } from "../stamp.ts";
import { Lane } from "./lane.ts";
import { Repetitions } from "./repetitions.ts";
import { encodeSignal, type Signal } from "./signals.ts";
import { estimatedBytesOf, splitMessages } from "./split-messages.ts";

/** The two topics from one board to another. Each has a lane. */
export type PeerTopic = "raft" | "gateway";

/** Settings of a `PeerOutbox`. */
export type PeerOutboxSettings = {
  readonly timers: Pick<RaftOptions, "heartbeatUs" | "electionTimeoutMinUs">;
  /** Milliseconds on the board's own monotonic clock. */
  readonly nowMs: () => number;
  /** The origin of the next payload to a board. */
  readonly originFor: (to: string) => Pick<PeerEnvelope, "from" | "boot" | "seq" | "connection">;
  readonly stamp: () => Stamp | undefined;
  readonly publish: (topic: PeerTopic, to: string, payload: Payload) => void;
  /** Calls `flush` at the end of this turn. */
  readonly atEndOfTurn: (flush: () => void) => void;
  /** A message was dropped because its lane is full. */
  readonly onCongested: () => void;
};

/** A gateway's message. `bodyChecksum` returns the CRC-32C of the body without reading all of it. */
type GatewayParcel = Pick<GatewayEnvelope, "to" | "header" | "body"> & {
  readonly bodyChecksum?: (body: Uint8Array) => number;
};

type Peer = Readonly<Record<PeerTopic, Lane>> & {
  readonly repetitions: Repetitions;
  /** The messages of this turn that need not wait. */
  ready: PeerMessage[];
  /** That board's last `sent`, until a payload has returned it. */
  receipt?: number | undefined;
};

/** A smaller reply to a forwarded request overtakes the lane, since it may confirm a session. */
const replyBytesMin = 4_096;
const gatewayHeadBytes = 256;

/** What one process sends to the other boards. Any message may be lost. */
export class PeerOutbox {
  readonly #settings: PeerOutboxSettings;
  readonly #delayMsMax: number;
  readonly #peers = new Map<string, Peer>();
  #isScheduled = false;

  constructor(settings: PeerOutboxSettings) {
    this.#settings = settings;
    this.#delayMsMax = delayMsMaxOf(settings.timers);
  }

  /** Sends a message in one payload with all others of this turn, unless it has to wait in the lane. */
  send(to: string, given: PeerMessage): void {
    const peer = this.#peerOf(to);
    const nowMs = this.#settings.nowMs();
    const message = dataBytesOf(given) === 0 ? given : peer.repetitions.newsIn(given, nowMs);
    this.#schedule();
    if (message === null) return;
    const bytes = dataBytesOf(message);
    if (bytes === 0 || (bytes <= peer.raft.windowBytesMin && peer.raft.pass(bytes, nowMs))) peer.ready.push(message);
    else this.#queue(to, peer, message, bytes);
  }

  /** Sends a gateway's message, behind Raft's messages of this turn. */
  sendToGateway(protocol: string, { to, header, body, bodyChecksum }: GatewayParcel): void {
    const encode = (): Payload => {
      const { from, boot, seq, connection } = this.#settings.originFor(to);
      const envelope = { from, boot, seq, connection, to, protocol, header, body };
      return { text: encodeGatewayHead(envelope, bodyChecksum?.(body)), body };
    };
    if (!this.#peerOf(to).gateway.add({ bytes: gatewayHeadBytes + body.length, encode })) this.#settings.onCongested();
    this.#schedule();
  }

  /** Call with the messages from another board. */
  received(from: string, messages: readonly PeerMessage[]): void {
    const { repetitions } = this.#peerOf(from);
    for (const message of messages) repetitions.received(message);
  }

  /** Handles a receipt from another board, or its request for one. */
  signal(topic: PeerTopic, from: string, signal: Signal): void {
    if ("mark" in signal) {
      this.#settings.publish(topic, from, { text: encodeSignal({ receipt: signal.mark }) });
    } else if ("sent" in signal) {
      this.#peerOf(from).receipt = signal.sent;
    } else {
      this.#peerOf(from)[topic].confirm(signal.receipt, this.#settings.nowMs());
      this.#schedule();
    }
  }

  #queue(to: string, { raft, repetitions, ready }: Peer, message: PeerMessage, bytes: number): void {
    const remembered = repetitions.add(message);
    // The receiver needs time to get the last bytes, to flush them and to answer.
    const onGone = (): void => {
      remembered.untilMs = this.#settings.nowMs() + 5 * this.#delayMsMax;
    };
    // The follower must not wait for the entries to learn that its leader is alive.
    if (message.type === "fetchReply") ready.push({ ...message, entries: [] });
    if (raft.add({ bytes, encode: () => this.#encode(to, [message]), onGone })) return;
    onGone();
    this.#settings.onCongested();
  }

  #encode(to: string, messages: readonly PeerMessage[], sent?: number, receipt?: number): Payload {
    const { from, boot, seq, connection } = this.#settings.originFor(to);
    const atMs = this.#settings.nowMs();
    const stamp = this.#settings.stamp();
    return encodePeer({ from, boot, seq, connection, atMs, stamp, sent, receipt, messages });
  }

  #schedule(): void {
    if (!this.#isScheduled) this.#settings.atEndOfTurn(this.#flush);
    this.#isScheduled = true;
  }

  readonly #flush = (): void => {
    this.#isScheduled = false;
    for (const [to, peer] of this.#peers) {
      const { ready, raft, receipt } = peer;
      if (ready.length === 0) continue;
      peer.ready = [];
      peer.receipt = undefined;
      const mark = raft.unaskedMark;
      for (const part of splitMessages(ready)) {
        const sent = part.at(-1) === ready.at(-1) ? mark : undefined;
        this.#settings.publish("raft", to, this.#encode(to, part, sent, receipt));
      }
    }
    const nowMs = this.#settings.nowMs();
    for (const { raft } of this.#peers.values()) raft.advance(nowMs);
    for (const { gateway } of this.#peers.values()) gateway.advance(nowMs);
  };

  #peerOf(board: string): Peer {
    const known = this.#peers.get(board);
    if (known !== undefined) return known;
    const laneOf = (topic: PeerTopic): Lane =>
      new Lane({
        delayMsMax: this.#delayMsMax,
        publish: (payload) => this.#settings.publish(topic, board, payload),
      });
    const peer = { raft: laneOf("raft"), gateway: laneOf("gateway"), repetitions: new Repetitions(), ready: [] };
    this.#peers.set(board, peer);
    return peer;
  }
}

/**
 * How long a message may wait behind data. A follower may fetch only after one and a half heartbeats. That fetch and its answer
 * must both fit into the rest of an election timeout, and be far from stale.
 */
function delayMsMaxOf({ heartbeatUs, electionTimeoutMinUs }: PeerOutboxSettings["timers"]): number {
  const spareMs = (electionTimeoutMinUs - 1.5 * heartbeatUs) / 1_000;
  return Math.min(0.4 * spareMs, 300);
}

/** The size of a message that belongs in the lane; 0 for one that may overtake. */
function dataBytesOf(message: PeerMessage): number {
  const bytes = estimatedBytesOf(message);
  if (message.type === "forward") return message.request.type === "command" ? bytes : 0;
  if (message.type === "forwardReply") return bytes >= replyBytesMin ? bytes : 0;
  return message.type === "snapshot" || entriesIn(message) !== null ? bytes : 0;
}
