/**
 * Reports active sessions to the leader, which alone decides that a session has expired. Pings are not logged.
 *
 * One report is in flight at a time. The leader confirms it only after a majority has confirmed its leadership.
 */

import type { Client, FinishedCall } from "../../client/client.ts";
import { isCount, isList } from "../../json.ts";

/** The fields of a connection that this file uses. */
export type ActiveSession = {
  readonly session: number;
  readonly timeoutUs: number;
  /** The send time of the last confirmed report that included this session. */
  confirmedUs: number;
};

type Report<Connection> = { readonly handle: number; readonly sentUs: number; readonly connections: Set<Connection> };

/** A confirmed report. */
export type Confirmed<Connection> = {
  readonly connections: ReadonlySet<Connection>;
  /** The sessions that have ended or belong to another gateway. */
  readonly lost: ReadonlySet<number>;
};

/** The activity of the sessions of one gateway. */
export class Activity<Connection extends ActiveSession> {
  readonly #client: Client;
  readonly #everyUs: number;
  #active = new Set<Connection>();
  #isUrgent = false;
  #report: Report<Connection> | null = null;
  #nextAtUs = 0;

  /** `everyUs`: the interval between reports, unless a client waits for one. */
  constructor(client: Client, everyUs: number) {
    this.#client = client;
    this.#everyUs = everyUs;
  }

  /** When `send` must next be called. */
  get nextAtUs(): number {
    return this.#active.size === 0 || this.#report !== null ? Number.POSITIVE_INFINITY : this.#nextAtUs;
  }

  /** When the report in flight was sent; `null` if there is none. */
  get waitingSinceUs(): number | null {
    return this.#report?.sentUs ?? null;
  }

  /** Notes a message from a client. */
  record(connection: Connection, nowUs: number): void {
    this.#active.add(connection);
    // Without a new confirmation, the gateway will soon have to stop serving this client.
    this.#isUrgent ||= nowUs - connection.confirmedUs > connection.timeoutUs / 4;
  }

  closed(connection: Connection): void {
    this.#active.delete(connection);
  }

  /** Sends a report if one is due. */
  send(nowUs: number): void {
    if (this.#report !== null || this.#active.size === 0 || (nowUs < this.#nextAtUs && !this.#isUrgent)) return;
    const connections = this.#active;
    const query = { op: "active", sessions: Array.from(connections, ({ session }) => session) };
    const handle = this.#client.submit({ kind: "query", machine: "tree", query, mode: "linearizable" }, nowUs);
    this.#report = { handle, sentUs: nowUs, connections };
    this.#active = new Set();
    this.#isUrgent = false;
    this.#nextAtUs = nowUs + this.#everyUs;
  }

  /** Handles the leader's answer; `null` if it is not the answer to a report. */
  finished({ handle, outcome }: FinishedCall): Confirmed<Connection> | null {
    const report = this.#report;
    if (report?.handle !== handle) return null;
    this.#report = null;
    if (outcome.type !== "ok" || !isList(outcome.result)) {
      for (const connection of report.connections) this.#active.add(connection);
      return null;
    }
    const lost = new Set(outcome.result.filter(isCount));
    for (const connection of report.connections) {
      if (!lost.has(connection.session)) connection.confirmedUs = Math.max(connection.confirmedUs, report.sentUs);
    }
    return { connections: report.connections, lost };
  }
}
