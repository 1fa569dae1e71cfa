/** Maps the replica's opaque `Via` numbers to brokers and clients. */

import type { Via } from "../../replica/host.ts";

/** The client that sent a request, and the position of the broker that delivered it. */
export type ReplyRoute = { readonly broker: number; readonly client: string };

/** Beyond this limit the least recently used route is removed. It is above the limit of pending requests. */
const routesMax = 12_000;

/** The routes by which replies are sent. */
export class ReplyRoutes {
  readonly #numbers = new Map<string, Via>();
  readonly #routes = new Map<Via, ReplyRoute>();
  #next = 1;

  /** Returns the number of a route. Creates the route if necessary. */
  viaOf(broker: number, client: string): Via {
    const key = `${broker} ${client}`;
    const via = this.#numbers.get(key) ?? this.#next++;
    this.#numbers.set(key, via);
    this.#routes.delete(via);
    this.#routes.set(via, { broker, client });
    if (this.#routes.size > routesMax) this.#removeOldest();
    return via;
  }

  /** Returns a route, or `null` if it was removed. */
  get(via: Via): ReplyRoute | null {
    return this.#routes.get(via) ?? null;
  }

  #removeOldest(): void {
    for (const [via, { broker, client }] of this.#routes) {
      this.#routes.delete(via);
      this.#numbers.delete(`${broker} ${client}`);
      return;
    }
  }
}
