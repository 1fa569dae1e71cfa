/** What the parts of one client share. */

import type { ApiName } from "../../../../device/gateway/kafka/codec/index.ts";
import type { Workload } from "../../../cluster/workload.ts";
import { type EventQueue, noTicket, type Ticket } from "../../../kernel/queue.ts";
import type { ClientPlace } from "../../client.ts";
import type { LogClientEvent } from "../events.ts";
import type { EventLogSettings } from "../settings.ts";

/** `operationsPerSecond` counts the records of all producers, and `timeoutUs` limits the retries of one. */
export type LogWorkload = Pick<Workload, "clients" | "operationsPerSecond" | "timeoutUs" | "retryAfterUs"> & {
  readonly settings: EventLogSettings;
};

/** One client. `topic` and `group` include the run's prefix. */
export type Context = {
  readonly place: ClientPlace<LogClientEvent>;
  readonly workload: LogWorkload;
  readonly topic: string;
  readonly group: string;
  readonly versionOf: (name: ApiName) => number;
};

/** The pause before a request that has failed is repeated. */
export const pauseUs = 50_000;

/** At most one pending callback. */
export class Timer {
  readonly #queue: EventQueue;
  #ticket: Ticket = noTicket;

  constructor({ place }: { readonly place: Pick<ClientPlace, "queue"> }) {
    this.#queue = place.queue;
  }

  /** Replaces the pending callback. */
  set(afterUs: number, callback: () => void): void {
    this.cancel();
    this.#ticket = this.#queue.at(this.#queue.nowUs + afterUs, callback);
  }

  cancel(): void {
    this.#queue.cancel(this.#ticket);
  }
}
