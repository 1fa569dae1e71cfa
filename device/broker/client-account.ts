/**
 * Limits the rates of one client of the embedded broker, over all its connections together. With keys, a client is a
 * name in a certificate; without keys, each connection is a client.
 */

import { brokerLimits } from "./broker-limits.ts";

/** How far a client may exceed its rate when it sends, as the time in which the rate makes up for it. */
const sentBurstMs = 50;

/** The same for receiving. Larger, since one read from a publisher's socket may hold thousands of small packets. */
const deliveredBurstMs = 500;

/** The shortest pause in reading from a client: the resolution of timers. */
const pauseMsMin = 1;

/**
 * A client that sends too fast is read more slowly: TCP slows it down, and nothing is lost. A client that receives too
 * much misses messages, as is normal at QoS 0. Boards have no account, so their messages are never delayed.
 */
export class ClientAccount {
  connections = 0;
  /** The times at which the client's rates will have made up for what it has sent and received. */
  #sentUntilMs = Number.NEGATIVE_INFINITY;
  #deliveredUntilMs = Number.NEGATIVE_INFINITY;
  readonly #paused: (() => void)[] = [];
  #timer: NodeJS.Timeout | null = null;

  /** Charges data that one of its connections has sent. */
  chargeSent(bytes: number, packets: number): void {
    this.#sentUntilMs = charged(this.#sentUntilMs, sentBurstMs, bytes, packets);
  }

  /** Whether its connections may be read now. */
  get mayBeRead(): boolean {
    return this.#sentUntilMs <= performance.now();
  }

  /** Calls `resume` when a connection may be read again. The client's connections take turns. */
  wait(resume: () => void): void {
    this.#paused.push(resume);
    this.#timer ??= setTimeout(this.#resumeNext, this.#pauseMs());
  }

  /** Whether a message may be delivered to one of its connections, for which `waitingBytes` are buffered already. */
  mayDeliver(bytes: number, waitingBytes: number): boolean {
    if (waitingBytes * this.connections > brokerLimits.clientWaitingBytesMax) return false;
    if (this.#deliveredUntilMs > performance.now()) return false;
    this.#deliveredUntilMs = charged(this.#deliveredUntilMs, deliveredBurstMs, bytes, 1);
    return true;
  }

  readonly #resumeNext = (): void => {
    this.#timer = null;
    if (this.mayBeRead) this.#paused.shift()?.();
    if (this.#paused.length > 0) this.#timer = setTimeout(this.#resumeNext, this.#pauseMs());
  };

  #pauseMs(): number {
    return Math.max(pauseMsMin, this.#sentUntilMs - performance.now());
  }
}

function charged(untilMs: number, burstMs: number, bytes: number, packets: number): number {
  const { clientBytesPerSecond, clientPacketsPerSecond } = brokerLimits;
  const costMs = 1_000 * (bytes / clientBytesPerSecond + packets / clientPacketsPerSecond);
  return Math.max(untilMs, performance.now() - burstMs) + costMs;
}
