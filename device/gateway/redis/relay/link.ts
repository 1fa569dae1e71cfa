/**
 * One end of the link between a standby and the cache's leader. A standby relays its clients' connections to the leader, but
 * messages between boards can be lost, and a gap would corrupt a byte stream. The link multiplexes all these connections
 * into numbered, acknowledged messages. Each connection has its own credit, so a slow reader does not block the others.
 *
 * The bytes of a connection are delivered in order, without gaps and at most once. Nothing is sent twice: a link that has
 * lost a message ends, and its accepted connections with it. No bytes of a connection are sent before the leader has
 * accepted it, so until then it can still be served elsewhere.
 *
 * For example, pi-2 opens connection 7 in message 1. Once the leader has acknowledged that, pi-2 sends the client's `GET` in
 * message 2, which is lost. If message 3 arrives, `receive` reports the gap; otherwise message 2 is overdue after 2 s. In
 * both cases the relay ends the link, and the client must reconnect.
 */

import { joinBytes } from "../../../bytes.ts";
import type { AddressedMessage, Peer } from "../../gateway.ts";
import { type Amount, emptyMessage, type Header } from "./header.ts";
import type { Stream } from "./stream.ts";

/** A link ends if a message is not acknowledged within this time. */
export const overdueUs = 2_000_000;

/** A link that has sent nothing for this long sends an empty message, so that it notices a cut. */
const idleUs = 1_000_000;

/** How long an acknowledgement waits for a message that can carry it. */
const ackDelayUs = 20_000;

/** Bounds how long a heartbeat can wait behind a link's messages: 20 ms at 100 Mbit/s. */
const unacknowledgedBytesMax = 256 * 1_024;

/** The size of a message. Also the number of received bytes that are acknowledged, or credited, without delay. */
const pieceBytes = 64 * 1_024;

/** Estimated sizes in a header. */
const openBytes = 512;
const amountBytes = 16;

/** Where the connections of a link end on this board: at the port, or at the leader's server. */
export type Endpoint = {
  /** The other end has opened a connection. `null`: this end does not accept connections. */
  open(id: number, peer: Peer, nowUs: number): Stream | null;
  /** The leader has accepted a connection, whose bytes may be sent from now on. */
  accepted(stream: Stream): void;
  mayTake(stream: Stream): boolean;
  /** No bytes: the client has shut down its sending side. */
  take(stream: Stream, bytes: Uint8Array, nowUs: number): void;
  close(stream: Stream): void;
};

type Sent = { readonly atUs: number; readonly bytes: number; readonly opened: readonly Stream[] };

/** Numbers, batches and acknowledges the messages to and from one board. */
export class Link {
  readonly id: string;
  readonly board: string;
  /** The open connections, by their ids in messages. */
  readonly streams = new Map<number, Stream>();
  readonly #endpoint: Endpoint;
  readonly #token: number | null;
  /** Streams that the leader has not accepted. None of their bytes was sent, so they can still be served elsewhere. */
  readonly #unaccepted = new Set<Stream>();
  /** Those of them that no message has named yet. */
  readonly #toOpen = new Set<Stream>();
  /** Streams that may have something to send, in the order of their turns. */
  readonly #toSend = new Set<Stream>();
  /** Streams with incoming bytes, or with a close to pass on. */
  readonly #toDeliver = new Set<Stream>();
  readonly #toClose: number[] = [];
  /** The unacknowledged messages. The last one has the number `#sent`. */
  readonly #underWay: Sent[] = [];
  #underWayBytes = 0;
  #sent = 0;
  #received = 0;
  /** The bytes received since the last acknowledgement, and when the next one is due. */
  #bytesToAck = 0;
  #ackAtUs = Number.POSITIVE_INFINITY;
  #idleAtUs = 0;

  /** @param token on the standby, the token of the leader on `board`; on the leader `null` */
  constructor(id: string, board: string, token: number | null, endpoint: Endpoint) {
    this.id = id;
    this.board = board;
    this.#token = token;
    this.#endpoint = endpoint;
  }

  /** Whether the other end has answered. */
  get isUp(): boolean {
    return this.#sent > this.#underWay.length;
  }

  /** Asks the leader to accept a connection. */
  offer(stream: Stream): void {
    this.streams.set(stream.id, stream);
    this.#unaccepted.add(stream);
    this.#toOpen.add(stream);
  }

  /** Closes the other end at once, and forgets the stream. */
  remove(stream: Stream): void {
    if (!this.streams.delete(stream.id)) return;
    if (!this.#toOpen.delete(stream) && !stream.isClosedThere) this.#toClose.push(stream.id);
    for (const set of [this.#unaccepted, this.#toSend, this.#toDeliver]) set.delete(stream);
  }

  /** Call after a stream has got outgoing bytes, or was closed on this board. */
  changed(stream: Stream): void {
    if (this.streams.has(stream.id) && !this.#unaccepted.has(stream)) this.#toSend.add(stream);
  }

  /** Handles a message. Returns `false` if an earlier one is missing. */
  receive(header: Header, body: Uint8Array, nowUs: number): boolean {
    if (header.number !== 0 && header.number !== this.#received + 1) return false;
    this.#acknowledged(header.ack);
    if (header.number === 0) return true;
    this.#received = header.number;
    this.#bytesToAck += body.length + (header.data.length + header.credit.length + header.close.length) * amountBytes;
    const isUrgent = header.number === 1 || header.open.length > 0 || this.#bytesToAck >= pieceBytes;
    this.#ackAtUs = Math.min(this.#ackAtUs, isUrgent ? nowUs : nowUs + ackDelayUs);
    for (const { id, peer } of header.open) {
      const stream = this.streams.has(id) ? null : this.#endpoint.open(id, peer, nowUs);
      if (stream !== null) this.streams.set(id, stream);
    }
    let at = 0;
    for (const [id, length] of header.data) {
      this.#arrived(id)?.incoming.push(body.subarray(at, at + length));
      at += length;
    }
    for (const [id, bytes] of header.credit) {
      const stream = this.streams.get(id);
      if (stream === undefined) continue;
      stream.credit += bytes;
      this.changed(stream);
    }
    for (const id of header.close) {
      const stream = this.#arrived(id);
      if (stream === undefined) continue;
      stream.isClosedThere = true;
      stream.take(stream.outgoingBytes);
      // A client still gets its last replies, but the leader does not execute the requests of one that has left.
      if (this.#token === null) stream.incoming.length = 0;
    }
    return true;
  }

  /** Passes incoming bytes to the endpoint, as far as it takes them. Streams take turns. */
  deliver(nowUs: number, hasTime: () => boolean): void {
    for (const stream of this.#toDeliver) {
      if (!this.#mayDeliver(stream)) continue;
      if (!hasTime()) return;
      this.#toDeliver.delete(stream);
      const bytes = stream.incoming.shift();
      if (bytes !== undefined && !stream.isClosedHere) this.#endpoint.take(stream, bytes, nowUs);
      stream.owedBytes += bytes?.length ?? 0;
      if (stream.owedBytes >= pieceBytes) this.changed(stream);
      if (stream.incoming.length > 0) this.#toDeliver.add(stream);
      else if (stream.isClosedThere) this.#close(stream);
    }
  }

  isOverdue(nowUs: number): boolean {
    return nowUs >= this.#overdueAtUs();
  }

  /** Whether it has had no connection since its last message, which was long ago. */
  isUnused(nowUs: number): boolean {
    return this.isUp && this.streams.size === 0 && nowUs >= this.#idleAtUs;
  }

  /** When `deliver`, `isOverdue` and `flush` must next be called; `nowUs` if at once. */
  nextWakeUs(nowUs: number): number {
    for (const stream of this.#toDeliver) if (this.#mayDeliver(stream)) return nowUs;
    return Math.min(this.#overdueAtUs(), this.#ackAtUs, this.#idleAtUs);
  }

  /** Appends the messages that are due. */
  flush(nowUs: number, messages: AddressedMessage[]): void {
    while (this.#toOpen.size + this.#toSend.size + this.#toClose.length > 0) {
      if (this.#underWayBytes >= unacknowledgedBytesMax) break;
      this.#sendNext(nowUs, messages);
    }
    if (nowUs >= this.#idleAtUs) {
      if (this.#underWay.length === 0) this.#sendNext(nowUs, messages);
      this.#idleAtUs = nowUs + idleUs;
    }
    if (nowUs < this.#ackAtUs) return;
    messages.push({ to: this.board, ...emptyMessage(this.id, 0, this.#acknowledge()) });
  }

  #sendNext(nowUs: number, messages: AddressedMessage[]): void {
    const opened: Stream[] = [];
    for (const stream of this.#toOpen) {
      if (opened.length * openBytes >= pieceBytes) break;
      this.#toOpen.delete(stream);
      opened.push(stream);
    }
    const [data, credit, parts]: [Amount[], Amount[], Uint8Array[]] = [[], [], []];
    let bytes = opened.length * openBytes;
    for (const stream of this.#toSend) {
      if (bytes >= pieceBytes) break;
      bytes += this.#collect(stream, data, credit, parts);
    }
    const close = this.#toClose.splice(0, pieceBytes / amountBytes);
    bytes += close.length * amountBytes;
    if (bytes === 0 && nowUs < this.#idleAtUs) return;
    this.#sent += 1;
    this.#underWay.push({ atUs: nowUs, bytes, opened });
    this.#underWayBytes += bytes;
    this.#idleAtUs = nowUs + idleUs;
    const open = opened.map(({ id, peer }) => ({ id, peer }));
    const header: Header = { link: this.id, number: this.#sent, ack: this.#acknowledge(), open, data, credit, close };
    const token = this.#sent === 1 ? this.#token : null;
    messages.push({ to: this.board, header: token === null ? header : { ...header, token }, body: joined(parts) });
  }

  /** Adds a stream's share to a message. Returns its size. */
  #collect(stream: Stream, data: Amount[], credit: Amount[], parts: Uint8Array[]): number {
    this.#toSend.delete(stream);
    let bytes = Math.min(stream.outgoingBytes, stream.credit, pieceBytes);
    if (bytes > 0) {
      stream.take(bytes, parts);
      stream.credit -= bytes;
      data.push([stream.id, bytes]);
      bytes += amountBytes;
    }
    if (stream.isEnding && stream.outgoingBytes === 0) {
      stream.isEnding = false;
      data.push([stream.id, 0]);
      bytes += amountBytes;
    }
    if (stream.owedBytes >= pieceBytes) {
      credit.push([stream.id, stream.owedBytes]);
      stream.owedBytes = 0;
      bytes += amountBytes;
    }
    if (stream.outgoingBytes === 0 && stream.isClosedHere) this.#close(stream);
    else if (stream.outgoingBytes > 0 && stream.credit > 0) this.#toSend.add(stream);
    return bytes;
  }

  #acknowledge(): number {
    this.#bytesToAck = 0;
    this.#ackAtUs = Number.POSITIVE_INFINITY;
    return this.#received;
  }

  #acknowledged(ack: number): void {
    for (const { bytes, opened } of this.#underWay.splice(0, ack - (this.#sent - this.#underWay.length))) {
      this.#underWayBytes -= bytes;
      for (const stream of opened) {
        if (!this.#unaccepted.delete(stream)) continue;
        this.#endpoint.accepted(stream);
        this.#toSend.add(stream);
      }
    }
  }

  #arrived(id: number): Stream | undefined {
    const stream = this.streams.get(id);
    if (stream !== undefined) this.#toDeliver.add(stream);
    return stream;
  }

  /** A stream that is closed here discards its bytes, so that the other end keeps its credit and can close too. */
  #mayDeliver(stream: Stream): boolean {
    return stream.isClosedHere || stream.incoming.length === 0 || this.#endpoint.mayTake(stream);
  }

  #close(stream: Stream): void {
    this.remove(stream);
    this.#endpoint.close(stream);
  }

  #overdueAtUs(): number {
    return (this.#underWay[0]?.atUs ?? Number.POSITIVE_INFINITY) + overdueUs;
  }
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const [first] = parts;
  return first !== undefined && parts.length === 1 ? first : joinBytes(parts);
}
