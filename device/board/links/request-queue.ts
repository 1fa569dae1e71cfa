/** Queues clients' requests, and shares the board's time fairly between clients. */

import { Queue } from "../../client/queue.ts";
import type { AnyRequest } from "../../transport/envelope.ts";

/** A payload as it arrived, not decoded yet. */
export type RequestPayload = {
  readonly client: string;
  readonly broker: string;
  /** Whether it was sent to this board by name, rather than to the leader. */
  readonly isForBoard: boolean;
  readonly payload: Buffer;
};

/** Settings of a `RequestQueue`. */
export type RequestQueueSettings = {
  /** Decodes a payload. Returns an empty list if it is dropped. */
  readonly decode: (payload: RequestPayload) => readonly AnyRequest[];
  /** Executes one request. Returns its cost: the bytes that the board reads and writes for it. */
  readonly serve: (request: AnyRequest, payload: RequestPayload) => number;
  /** Whether a client can be served now. Otherwise its requests remain in the queue. */
  readonly isReady: (client: string) => boolean;
  /** Called when a payload, or the rest of it, is dropped because it waited too long. */
  readonly onLate: () => void;
  /** Milliseconds on a monotonic clock. */
  readonly nowMs: () => number;
};

/** The limit for all clients together. One client may use as much as remains free, so at most half. */
export const waitingRequestBytesMax: number = 16 * 1024 * 1024;

/** Older requests are dropped, because their client has already sent them again. */
const waitingMsMax = 1_000;

/** The cost of a payload in addition to its bytes, in memory and time. */
const payloadOverheadBytes = 512;

/**
 * The limit for decoded bytes in one turn of the event loop. Storing, replicating and applying them takes much longer
 * than decoding, and must not delay heartbeats.
 */
const turnBytesMax = 256 * 1024;

/** The cost that a client may cause before the next client is served. */
const quantumBytes = 16 * 1024;

/**
 * Requests to a board by name are meant for operators and occasional reads. A client that sends more before the last ones
 * are answered has to wait for this multiple of the time that they took, so that it does not slow down Raft.
 */
const pauseFactor = 20;

/**
 * A client with more requests in the queue does not wait for answers, and has the same pauses. The board needs that time to read
 * the flood: otherwise it fills the kernel's buffers, where other clients and boards wait behind it for seconds.
 */
const floodRequests = 32_768;

/** The pause before a client that was not ready is checked again. */
const notReadyMs = 1;

type Waiting = {
  readonly payloads: Queue<RequestPayload & { readonly arrivedMs: number }>;
  /** The requests of the first payload, once it is decoded, and how many of them have been served. */
  requests: readonly AnyRequest[] | null;
  served: number;
  bytes: number;
  /** The remaining cost in this round; negative after a request that exceeded it. */
  credit: number;
  pausedUntilMs: number;
};

/** Serves clients by deficit round robin: each gets an equal share of the board's time, however much it sends. */
export class RequestQueue {
  readonly #settings: RequestQueueSettings;
  /** In the order of service. A client's requests to the leader and those to this board are queued separately. */
  readonly #clients = new Map<string, Waiting>();
  #bytes = 0;
  #decodedBytes = 0;

  constructor(settings: RequestQueueSettings) {
    this.#settings = settings;
  }

  /** Queues a payload. Returns `false` if there is no space for it. */
  add(payload: RequestPayload): boolean {
    const key = `${payload.client} ${payload.isForBoard}`;
    const bytes = sizeOf(payload);
    let waiting = this.#clients.get(key);
    if ((waiting?.bytes ?? 0) + bytes > waitingRequestBytesMax - this.#bytes) return false;
    if (waiting === undefined) {
      waiting = { payloads: new Queue(), requests: null, served: 0, bytes: 0, credit: 0, pausedUntilMs: 0 };
      this.#clients.set(key, waiting);
    }
    waiting.payloads.add({ arrivedMs: this.#settings.nowMs(), ...payload });
    waiting.bytes += bytes;
    this.#bytes += bytes;
    return true;
  }

  /**
   * Serves clients in turn until none is ready, `untilMs` is reached, or enough is decoded for one turn. Returns the
   * milliseconds until there is more to do; infinity if the queue is empty.
   */
  serve(untilMs: number): number {
    const decodedBytesMax = this.#decodedBytes + turnBytesMax;
    let pausedInARow = 0;
    let againMs = Number.POSITIVE_INFINITY;
    while (pausedInARow < this.#clients.size) {
      const [next] = this.#clients;
      if (next === undefined) break;
      const [key, waiting] = next;
      this.#clients.delete(key);
      const pauseMs = this.#pauseOf(waiting);
      if (pauseMs > 0) {
        pausedInARow += 1;
        againMs = Math.min(againMs, pauseMs);
      } else {
        pausedInARow = 0;
        againMs = Number.POSITIVE_INFINITY;
        this.#serveOne(waiting);
      }
      if (waiting.payloads.size > 0 || pauseMs > 0) this.#clients.set(key, waiting);
      const isTurnOver = this.#settings.nowMs() >= untilMs || this.#decodedBytes >= decodedBytesMax;
      if (isTurnOver) return this.#clients.size > 0 ? 0 : Number.POSITIVE_INFINITY;
    }
    return againMs;
  }

  #pauseOf({ payloads, pausedUntilMs }: Waiting): number {
    const { isReady, nowMs } = this.#settings;
    const { first } = payloads;
    if (first !== undefined && !isReady(first.client)) return notReadyMs;
    return pausedUntilMs - nowMs();
  }

  #serveOne(waiting: Waiting): void {
    const { nowMs, decode, serve, onLate } = this.#settings;
    const startMs = nowMs();
    waiting.credit += quantumBytes;
    while (waiting.credit > 0) {
      const payload = waiting.payloads.first;
      if (payload === undefined) return;
      if (startMs - payload.arrivedMs > waitingMsMax) {
        this.#removeFirst(waiting, payload);
        onLate();
        continue;
      }
      if (waiting.requests === null) {
        waiting.requests = decode(payload);
        this.#decodedBytes += payload.payload.length;
        waiting.credit -= sizeOf(payload);
      }
      // The other payloads are not decoded yet, so this one stands for them.
      const isFlood = (waiting.requests.length * waiting.bytes) / sizeOf(payload) > floodRequests;
      const request = waiting.requests[waiting.served];
      if (request === undefined) {
        this.#removeFirst(waiting, payload);
      } else {
        waiting.served += 1;
        waiting.credit -= serve(request, payload);
      }
      if (!payload.isForBoard && !isFlood) continue;
      const endMs = nowMs();
      waiting.pausedUntilMs = endMs + pauseFactor * (endMs - startMs);
    }
  }

  #removeFirst(waiting: Waiting, payload: RequestPayload): void {
    const bytes = sizeOf(payload);
    waiting.payloads.removeFirst();
    waiting.requests = null;
    waiting.served = 0;
    waiting.bytes -= bytes;
    this.#bytes -= bytes;
  }
}

function sizeOf({ payload }: RequestPayload): number {
  return payload.length + payloadOverheadBytes;
}
