/** Limits each client's replies on their way to a broker, since Raft's messages and pings queue behind them. */

import type { BrokerConnection } from "../../mqtt/connection.ts";
import type { Via } from "../../replica/host.ts";

/** A client's replies wait while this many bytes of them are not confirmed: 10 ms at 100 Mbit/s. */
const clientBytesMax = 128 * 1_024;

/** Below `clientBytesMax`, so that a client without room always has a confirmation under way. */
const batchBytesMin = clientBytesMax / 2;

/**
 * Counts the replies that one connection has sent, until the broker has read them. The socket's backlog does not show them:
 * kernels buffer several megabytes, which take seconds on a slow link or at a busy broker.
 */
export class ReplyWindow {
  readonly #connection: Pick<BrokerConnection, "confirm">;
  /** Bytes by route, for which no confirmation has been requested yet. */
  #batch = new Map<Via, number>();
  #batchBytes = 0;
  /** The earlier batches that the broker has not confirmed yet. */
  readonly #unconfirmed = new Set<ReadonlyMap<Via, number>>();

  constructor(connection: Pick<BrokerConnection, "confirm">) {
    this.#connection = connection;
  }

  hasRoom(via: Via): boolean {
    let bytes = this.#batch.get(via) ?? 0;
    for (const batch of this.#unconfirmed) bytes += batch.get(via) ?? 0;
    return bytes < clientBytesMax;
  }

  /** Counts a payload that has just been published. */
  add(via: Via, bytes: number): void {
    const batch = this.#batch;
    batch.set(via, (batch.get(via) ?? 0) + bytes);
    this.#batchBytes += bytes;
    if (this.#batchBytes < batchBytesMin) return;
    this.#batch = new Map();
    this.#batchBytes = 0;
    this.#unconfirmed.add(batch);
    this.#connection.confirm(() => this.#unconfirmed.delete(batch));
  }
}
