/** Keeps one client that floods a board from shutting out the others. */

import { brokerLimits } from "./broker-limits.ts";

/** Decides which requests a board gets while it is behind: one small payload of each client. */
export class RequestReserve {
  /** The clients that have used their place. Empty whenever the board has caught up. */
  readonly #clients = new Set<string>();

  /** Returns whether a client's payload may pass, and then counts it. */
  take(client: string, bytes: number): boolean {
    const hasPlace = !this.#clients.has(client) && this.#clients.size < brokerLimits.reservedRequestsMax;
    if (!hasPlace || bytes > brokerLimits.reservedRequestBytesMax) return false;
    this.#clients.add(client);
    return true;
  }

  caughtUp(): void {
    if (this.#clients.size > 0) this.#clients.clear();
  }
}
