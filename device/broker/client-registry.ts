/** The embedded broker's MQTT connections, and the limits on their number. */

import type { Socket } from "node:net";
import type { Client } from "aedes";
import type { BoundedStream } from "./bounded-stream.ts";
import type { BrokerSettings } from "./broker.ts";
import { brokerLimits } from "./broker-limits.ts";
import { ClientAccount } from "./client-account.ts";
import { type Principal, roleOf } from "./permissions.ts";
import { RequestReserve } from "./request-reserve.ts";

/** One MQTT connection. */
export type RegisteredClient = {
  readonly socket: Socket;
  readonly stream: BoundedStream;
  /** `null` without keys. */
  readonly principal: Principal | null;
  /** The topic filters of its subscriptions. */
  readonly filters: Set<string>;
  /** Only used if the connection is a board's or the controller's. */
  readonly reserve: RequestReserve;
};

/** Registers clients, and rejects those beyond the limits on connections. */
export class ClientRegistry {
  readonly #settings: Pick<BrokerSettings, "cluster" | "boards">;
  readonly #clients = new WeakMap<Client, RegisteredClient>();
  /** Accounts of clients with a certificate, by the name in it. */
  readonly #accounts = new Map<string, ClientAccount>();
  #clientConnections = 0;

  constructor(settings: Pick<BrokerSettings, "cluster" | "boards">) {
    this.#settings = settings;
  }

  add(client: Client, registered: Omit<RegisteredClient, "filters" | "reserve">): void {
    this.#clients.set(client, { ...registered, filters: new Set(), reserve: new RequestReserve() });
  }

  get(client: Client): RegisteredClient | undefined {
    return this.#clients.get(client);
  }

  /**
   * Admits a client after its CONNECT. Returns the reason for a rejection, or `null`. Boards and the controller are
   * always admitted, so that clients cannot use up their places.
   */
  admit(client: Client): string | null {
    const registered = this.#clients.get(client);
    if (registered === undefined) return "its connection is unknown";
    if (this.#isPrivileged(client, registered.principal)) return null;
    if (this.#clientConnections >= brokerLimits.connectionsMax) {
      return `clients already have ${brokerLimits.connectionsMax} connections`;
    }
    const account = this.#accountOf(registered.principal);
    if (account.connections >= brokerLimits.connectionsPerClientMax) {
      return `${registered.principal?.name} already has ${brokerLimits.connectionsPerClientMax} connections`;
    }
    registered.stream.account = account;
    account.connections += 1;
    this.#clientConnections += 1;
    registered.stream.once("close", () => {
      account.connections -= 1;
      this.#clientConnections -= 1;
      if (account.connections === 0 && registered.principal !== null) this.#accounts.delete(registered.principal.name);
    });
    return null;
  }

  /** Without keys, boards are recognized by their client identifiers. */
  #isPrivileged({ id }: Client, principal: Principal | null): boolean {
    if (principal !== null) return roleOf(principal) !== "client";
    const { cluster, boards } = this.#settings;
    return boards.some((board) => id.startsWith(`${cluster}-${board}-`));
  }

  #accountOf(principal: Principal | null): ClientAccount {
    if (principal === null) return new ClientAccount();
    return this.#accounts.getOrInsertComputed(principal.name, () => new ClientAccount());
  }
}
