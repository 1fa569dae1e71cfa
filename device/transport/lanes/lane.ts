/**
 * Sends data to one board in order, and no faster than it arrives there: see decision 0049.
 *
 * The bytes on their way are limited to those that have arrived within the last `delayMsMax`. So on any link, a heartbeat waits
 * about that long behind them. A payload that does not fit is sent in pieces.
 */

import { slowestBytesPerMs } from "../keep-alive.ts";
import type { Payload } from "../payload.ts";
import { encodeSignal } from "./signals.ts";

/** A payload that waits. It is encoded in its turn, so that its number and time are current. */
export type Parcel = {
  /** An estimate. */
  readonly bytes: number;
  encode(): Payload;
  /** Called when it has left the lane: completely sent, or dropped. */
  readonly onGone?: () => void;
};

/** Settings of a `Lane`. */
export type LaneSettings = {
  readonly delayMsMax: number;
  readonly publish: (payload: Payload) => void;
};

/** So many lanes can begin at once on the slowest link, and still keep `delayMsMax`. */
const lanesPerLink = 8;
/** Below the size at which a connection drops payloads. */
const windowBytesMax = 1_024 * 1_024;
const pieceBytesMin = 2_048;
/** Senders that keep their own limits reach this only during a cut. */
const waitingBytesMax = 8 * 1_024 * 1_024;
/** After this long without a receipt, all that waits is dropped. */
const silenceMsMax = 3_000;

/** One direction between two boards, for one topic. It has no timer: heartbeats call `advance` often enough. */
export class Lane {
  /** The window after a pause. */
  readonly windowBytesMin: number;
  readonly #settings: LaneSettings;
  readonly #waiting: Parcel[] = [];
  #waitingBytes = 0;
  /** The first parcel while it is sent in pieces, and the number of its bytes that were sent. */
  #begun: { readonly payload: Payload; at: number } | null = null;
  /** Counts of bytes that only grow: `#confirmed` ≤ `#asked` ≤ `#sent`. */
  #sent = 0;
  #asked = 0;
  #confirmed = 0;
  #askedMs = Number.NEGATIVE_INFINITY;
  /** Since when parcels have waited without a receipt; `null` while none waits. */
  #blockedMs: number | null = null;
  /** The marks that await their receipts, in order: when each was first sent, and the bytes that were then on their way. */
  readonly #marks: { readonly mark: number; readonly atMs: number; readonly bytes: number }[] = [];
  /** The speed of the last mark's round trip. */
  #bytesPerMs = Number.POSITIVE_INFINITY;
  /** The receipts of the last `delayMsMax`, each with the value of `#confirmed` before it. */
  readonly #receipts: { readonly atMs: number; readonly before: number }[] = [];

  constructor(settings: LaneSettings) {
    this.#settings = settings;
    this.windowBytesMin = Math.floor((settings.delayMsMax * slowestBytesPerMs) / lanesPerLink);
  }

  /** Counts bytes that the caller publishes itself before the next `advance`. Returns `false` if they must wait in the lane. */
  pass(bytes: number, nowMs: number): boolean {
    if (this.#waiting.length > 0 || bytes > this.#roomBytes(nowMs)) return false;
    this.#sent += bytes;
    return true;
  }

  /** Adds a parcel for `advance`. Returns `false` if too much is waiting. */
  add(parcel: Parcel): boolean {
    if (this.#waitingBytes + parcel.bytes > waitingBytesMax) return false;
    this.#waiting.push(parcel);
    this.#waitingBytes += parcel.bytes;
    return true;
  }

  /** The mark for a payload that follows all bytes counted so far; `undefined` if all are confirmed or asked for. */
  get unaskedMark(): number | undefined {
    return this.#sent > this.#asked ? this.#sent : undefined;
  }

  /** Handles a receipt. */
  confirm(mark: number, nowMs: number): void {
    if (mark <= this.#confirmed || mark > this.#sent) return;
    this.#asked = Math.max(this.#asked, mark);
    for (let first = this.#marks[0]; first !== undefined && first.mark <= mark; first = this.#marks[0]) {
      this.#bytesPerMs = first.bytes / (nowMs - first.atMs);
      this.#marks.shift();
    }
    this.#receipts.push({ atMs: nowMs, before: this.#confirmed });
    this.#confirmed = mark;
    this.#blockedMs = null;
  }

  /** Sends what the window allows, and asks for a receipt before it is full. */
  advance(nowMs: number): void {
    if (this.#waiting.length === 0 && 4 * (this.#sent - this.#asked) < this.windowBytesMin) return;
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const roomBytes = this.#roomBytes(nowMs);
      if (roomBytes <= 0) break;
      this.#send(next, Math.max(roomBytes, pieceBytesMin), nowMs);
    }
    this.#blockedMs = this.#waiting.length === 0 ? null : (this.#blockedMs ?? nowMs);
    if (nowMs - (this.#blockedMs ?? nowMs) > silenceMsMax) this.#startOver();
    else if (this.#needsReceipt(nowMs)) this.#settings.publish({ text: encodeSignal({ mark: this.#mark(nowMs) }) });
  }

  #send(parcel: Parcel, roomBytes: number, nowMs: number): void {
    this.#begun ??= { payload: parcel.encode(), at: 0 };
    const { payload, at } = this.#begun;
    const { text, body } = payload;
    const size = text.length + (body?.length ?? 0);
    const isWhole = at === 0 && size <= roomBytes;
    // A broker passes on only complete payloads, so several pieces keep both of its links busy.
    const pieceBytes = Math.min(roomBytes, Math.max(pieceBytesMin, Math.floor(this.#windowBytes(nowMs) / 4)));
    const end = isWhole ? size : Math.min(size, at + pieceBytes);
    this.#sent += end - at;
    this.#begun.at = end;
    if (end === size) this.#removeFirst();
    if (isWhole) this.#settings.publish(payload);
    else {
      this.#settings.publish({
        text: encodeSignal({ mark: this.#mark(nowMs), at, size }) + text.slice(at, end),
        body: body?.subarray(Math.max(0, at - text.length), Math.max(0, end - text.length)),
      });
    }
  }

  #needsReceipt(nowMs: number): boolean {
    if (this.#blockedMs === null) return 4 * (this.#sent - this.#asked) >= this.#windowBytes(nowMs);
    // The last question or its receipt may be lost.
    return this.#sent > this.#asked || 2 * (nowMs - this.#askedMs) >= this.#settings.delayMsMax;
  }

  #mark(nowMs: number): number {
    const bytes = this.#sent - this.#confirmed;
    if (this.#sent > this.#asked) this.#marks.push({ mark: this.#sent, atMs: nowMs, bytes });
    this.#asked = this.#sent;
    this.#askedMs = nowMs;
    return this.#sent;
  }

  #roomBytes(nowMs: number): number {
    return this.#windowBytes(nowMs) - (this.#sent - this.#confirmed);
  }

  #windowBytes(nowMs: number): number {
    const sinceMs = nowMs - this.#settings.delayMsMax;
    while ((this.#receipts[0]?.atMs ?? nowMs) < sinceMs) this.#receipts.shift();
    const arrivedBytes = this.#confirmed - (this.#receipts[0]?.before ?? this.#confirmed);
    // Receipts that have waited behind data arrive in a burst, as if the link were fast. Their round trips show its speed.
    const carriedBytes = Math.floor(this.#bytesPerMs * this.#settings.delayMsMax);
    return Math.max(Math.min(arrivedBytes, carriedBytes, windowBytesMax), this.windowBytesMin);
  }

  #removeFirst(): void {
    const parcel = this.#waiting.shift();
    this.#begun = null;
    this.#waitingBytes -= parcel?.bytes ?? 0;
    parcel?.onGone?.();
  }

  #startOver(): void {
    while (this.#waiting.length > 0) this.#removeFirst();
    this.#marks.length = 0;
    this.#asked = this.#sent;
    this.#confirmed = this.#sent;
    this.#blockedMs = null;
  }
}
