/** Handles `sync` requests: the client waits until this board has applied everything committed before the request. */

import type { Client, FinishedCall } from "../../client/client.ts";
import type { GatewayRules } from "./rules.ts";

/** The clients waiting in a `sync`. Several of them share one query to the leader. */
export class Syncs<Connection> {
  readonly #client: Client;
  readonly #rules: GatewayRules;
  #waiting: Connection[] = [];
  #asked: { readonly handle: number; readonly connections: readonly Connection[] } | null = null;
  /** The clients that wait until this board has applied the leader's last change. */
  #answered: { readonly zxid: number; readonly connections: readonly Connection[] }[] = [];

  constructor(client: Client, rules: GatewayRules) {
    this.#client = client;
    this.#rules = rules;
  }

  add(connection: Connection): void {
    if (this.#rules.asksLeader()) this.#waiting.push(connection);
    else this.#answered.push({ zxid: 0, connections: [connection] });
  }

  /** Queries the leader for its last change. A client that arrived after a query was sent needs a new one. */
  send(nowUs: number): void {
    if (this.#asked !== null || this.#waiting.length === 0) return;
    const connections = this.#waiting;
    this.#waiting = [];
    const call = { kind: "query", machine: "tree", query: { op: "last" }, mode: "linearizable" } as const;
    this.#asked = { handle: this.#client.submit(call, nowUs), connections };
  }

  finished({ handle, outcome }: FinishedCall): void {
    const asked = this.#asked;
    if (asked?.handle !== handle) return;
    this.#asked = null;
    if (outcome.type === "ok" && typeof outcome.result === "number") {
      this.#answered.push({ zxid: outcome.result, connections: asked.connections });
    } else {
      this.#waiting.unshift(...asked.connections);
    }
  }

  /** Removes and returns the clients whose wait has ended. */
  takeReady(lastZxid: number): readonly Connection[] {
    if (this.#answered.length === 0) return [];
    const ready = this.#answered.filter(({ zxid }) => zxid <= lastZxid);
    this.#answered = this.#answered.filter(({ zxid }) => zxid > lastZxid);
    return ready.flatMap(({ connections }) => connections);
  }
}
