/**
 * Drops outdated payloads from other boards. Brokers and socket buffers may deliver payloads late, for example after a cable is
 * healed. Raft tolerates late messages, but they cause unnecessary elections, so a late message is worse than a lost one. The
 * boards' clocks are not synchronized, so the gate compares each payload's apparent delay with the smallest recent one.
 *
 * A sender's payloads pass only in increasing order of boot, connection and sequence number, and so at most once. The order
 * starts anew only if the sender seems to have another data directory: its status shows that, or a lower boot number arrives
 * after 10 s without an accepted payload.
 *
 * For example, pi-2's clock is 5,000 ms behind, and its fastest payloads take 2 ms, so the smallest apparent delay is 5,002 ms.
 * After a cut of 3 s, a small buffered payload arrives with 8,002 ms. The extra 3,000 ms exceed the default limit of 1,000 ms, so
 * it is dropped as stale. A fresh payload with 5,004 ms passes.
 */

import type { DropReason } from "./decoded.ts";
import type { PeerEnvelope } from "./envelope.ts";
import { slowestBytesPerMs } from "./keep-alive.ts";

/** Settings of a gate. */
export type PeerGateOptions = {
  /** All boards from which payloads are accepted. This also limits the memory use. */
  readonly boards: readonly string[];
  /** The maximum delay of a payload beyond the smallest recent delay. Default: 1,000. */
  readonly extraDelayMsMax?: number;
  /** The silence after which a lower boot number is accepted, from a board that has lost its disk. Default: 10,000. */
  readonly forgetAfterMs?: number;
};

/** Decides whether payloads from other boards are recent enough. */
export class PeerGate {
  readonly #senders: ReadonlyMap<string, Sender>;
  readonly #extraDelayMsMax: number;
  readonly #forgetAfterMs: number;

  constructor({ boards, extraDelayMsMax = 1_000, forgetAfterMs = 10_000 }: PeerGateOptions) {
    this.#senders = new Map(boards.map((board) => [board, { latest: null, acceptedMs: 0, delays: new Delays() }]));
    this.#extraDelayMsMax = extraDelayMsMax;
    this.#forgetAfterMs = forgetAfterMs;
  }

  /** Call with each status of a running board. With another data directory, its numbers may be below those that it had before. */
  expect(board: string, boot: number, isNewProcess: boolean): void {
    const sender = this.#senders.get(board);
    if (!sender?.latest) return;
    if (boot < sender.latest.boot || (boot === sender.latest.boot && isNewProcess)) sender.latest = null;
  }

  /** Returns why to drop the payload, or `null` to accept it. `nowMs`: this board's monotonic clock. */
  accept(envelope: Omit<PeerEnvelope, "messages">, nowMs: number, bytes = 0): DropReason | null {
    const sender = this.#senders.get(envelope.from);
    if (sender === undefined) return "foreign";
    const overtaken = sender.latest === null ? null : overtakenBy(sender.latest, envelope);
    if (overtaken !== null) {
      const isForgotten = nowMs - sender.acceptedMs > this.#forgetAfterMs;
      if (overtaken !== "oldBoot" || !isForgotten) return overtaken;
    }
    if (sender.latest?.boot !== envelope.boot) sender.delays = new Delays();
    const { boot, connection, seq } = envelope;
    sender.latest = { boot, connection, seq };
    // The clocks of the two boards are not synchronized, so only differences between delays are meaningful.
    const delayMs = nowMs - envelope.atMs;
    // A payload passes two links, one after the other.
    const extraMsMax = this.#extraDelayMsMax + (2 * bytes) / slowestBytesPerMs;
    if (delayMs - sender.delays.smallestMs(delayMs, nowMs) > extraMsMax) return "stale";
    sender.acceptedMs = nowMs;
    return null;
  }
}

/** The position of a payload in the sequence of a board's payloads. */
type Place = { readonly boot: number; readonly connection: number; readonly seq: number };

type Sender = { latest: Place | null; acceptedMs: number; delays: Delays };

/** Returns why a payload is not newer than the latest one, or `null`. */
function overtakenBy(latest: Place, { boot, connection, seq }: Place): DropReason | null {
  if (boot !== latest.boot) return boot < latest.boot ? "oldBoot" : null;
  if (connection !== latest.connection) return connection < latest.connection ? "oldConnection" : null;
  return seq <= latest.seq ? "repeated" : null;
}

/**
 * The smallest delay of the last 10 to 20 seconds with payloads. Older values are dropped because clocks drift. They
 * are kept during a silence, because the first payloads after it may be delayed ones.
 */
class Delays {
  #startMs = Number.NEGATIVE_INFINITY;
  #smallestMs = Number.POSITIVE_INFINITY;
  #smallestBeforeMs = Number.POSITIVE_INFINITY;

  /** Adds a delay and returns the smallest one. */
  smallestMs(delayMs: number, nowMs: number): number {
    if (nowMs - this.#startMs > windowMs) {
      this.#startMs = nowMs;
      this.#smallestBeforeMs = this.#smallestMs;
      this.#smallestMs = Number.POSITIVE_INFINITY;
    }
    this.#smallestMs = Math.min(this.#smallestMs, delayMs);
    return Math.min(this.#smallestMs, this.#smallestBeforeMs);
  }
}

const windowMs = 10_000;
