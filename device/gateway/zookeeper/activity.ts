/**
 * Reports active sessions to the leader, which alone decides that a session has expired. Pings are not logged.
 *
 * One report is in flight at a time. The leader confirms it only after a majority has confirmed its leadership.
 * A write needs no report: the leader notes its session, and the commit confirms that. See decision 0055.
 */

import type { Client, FinishedCall } from "../../client/client.ts";
import { isCount, isList } from "../../json.ts";
import type { GatewayLimits } from "./settings.ts";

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

/** While clients watch, writes replace reports only for this long, since the leader forgets a watch that is not renewed. */
const renewalUs = 5_000_000;

/** The activity of the sessions of one gateway. */
export class Activity<Connection extends ActiveSession> {
  readonly #client: Client;
  readonly #limits: GatewayLimits;
  readonly #hasWatches: () => boolean;
  /** The connections with unconfirmed writes: when each needs a report after all, in this order, and when it last wrote. */
  readonly #writing = new Map<Connection, { readonly dueUs: number; readonly lastUs: number }>();
  /** Whether a client has connected or read since the last report. Its next read should see recent writes of others. */
  #hasReaders = false;
  #renewAtUs = 0;
  #active = new Set<Connection>();
  #isUrgent = false;
  #report: Report<Connection> | null = null;
  #nextAtUs = 0;

  constructor(client: Client, limits: GatewayLimits, hasWatches: () => boolean) {
    this.#client = client;
    this.#limits = limits;
    this.#hasWatches = hasWatches;
  }

  /** When `send` must next be called. */
  get nextAtUs(): number {
    const dueUs = this.#writing.values().next().value?.dueUs ?? Number.POSITIVE_INFINITY;
    return this.#active.size === 0 || this.#report !== null ? dueUs : Math.min(dueUs, this.#nextAtUs);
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

  recordRead(connection: Connection, nowUs: number): void {
    this.#hasReaders = true;
    this.record(connection, nowUs);
  }

  /** Notes a write, which is reported only if it takes long. The leader counts the write itself. */
  recordWrite(connection: Connection, nowUs: number): void {
    const dueUs = this.#writing.get(connection)?.dueUs ?? nowUs + (1_000 * this.#limits.sessionTimeoutMsMin) / 20;
    if (nowUs >= this.#renewAtUs && this.#hasWatches()) this.record(connection, nowUs);
    else this.#writing.set(connection, { dueUs, lastUs: nowUs });
  }

  /** Call when this board has applied a write of an open connection, which it first sent at `sentUs`. */
  written(connection: Connection, sentUs: number): void {
    const writing = this.#writing.get(connection);
    if (writing === undefined) return;
    connection.confirmedUs = Math.max(connection.confirmedUs, sentUs);
    if (writing.lastUs <= sentUs) this.#writing.delete(connection);
  }

  leaderChanged(): void {
    this.#renewAtUs = 0;
  }

  closed(connection: Connection): void {
    this.#writing.delete(connection);
    this.#active.delete(connection);
  }

  /** Sends a report if one is due. */
  send(nowUs: number): void {
    for (const [connection, { dueUs }] of this.#writing) {
      if (dueUs > nowUs) break;
      this.#writing.delete(connection);
      this.record(connection, nowUs);
    }
    if (this.#report !== null || this.#active.size === 0 || (nowUs < this.#nextAtUs && !this.#isUrgent)) return;
    const connections = this.#active;
    const watches = this.#hasReaders || this.#hasWatches() ? ["tree"] : [];
    const query = { op: "active", sessions: Array.from(connections, ({ session }) => session), watches };
    const handle = this.#client.submit({ kind: "query", machine: "tree", query, mode: "linearizable" }, nowUs);
    this.#report = { handle, sentUs: nowUs, connections };
    this.#active = new Set();
    this.#isUrgent = false;
    this.#nextAtUs = nowUs + this.#limits.reportEveryUs;
    this.#hasReaders = false;
    this.#renewAtUs = nowUs + renewalUs;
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
