/** Decides whether a connection is dead when its ping is overdue. On a slow link, the ping or its answer waits behind data. */

import type { Socket } from "node:net";
import { slowestBytesPerMs } from "../transport/keep-alive.ts";

type Counters = Pick<Socket, "bytesRead" | "bytesWritten">;

/** The time for the largest payload. The kernel does not show how much it has sent, and a cut must still be noticed. */
const sendingMsMax = 1_500;

/** The pings of one socket. */
export class PingPatience {
  readonly #socket: Counters;
  /** The counters at the last ping, and the bytes received at the last check after it. */
  #bytesWritten = 0;
  #bytesRead = 0;
  /** When the slowest link has carried the bytes before the last ping. */
  #sentAtMs = 0;

  constructor(socket: Counters) {
    this.#socket = socket;
  }

  /** Call with each ping. */
  pinged(nowMs: number): void {
    const { bytesRead, bytesWritten } = this.#socket;
    this.#sentAtMs = nowMs + Math.min((bytesWritten - this.#bytesWritten) / slowestBytesPerMs, sendingMsMax);
    this.#bytesWritten = bytesWritten;
    this.#bytesRead = bytesRead;
  }

  /** Whether bytes have arrived since the ping or the last call, or the ping may still be on its way. */
  isMoving(nowMs: number): boolean {
    const hasRead = this.#socket.bytesRead > this.#bytesRead;
    this.#bytesRead = this.#socket.bytesRead;
    return hasRead || nowMs < this.#sentAtMs;
  }
}
