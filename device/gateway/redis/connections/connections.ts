/** Serves the connections of one board in turns, and sends their replies as fast as each client reads. */

import { type ClosingCause, reportClosing } from "../../closing.ts";
import type { GatewayHost, Peer, PortEffects } from "../../gateway.ts";
import type { Arrival, Backend } from "../backend.ts";
import { clientsMaxFor, tooManyClients } from "../clients-max.ts";
import { error, type Reply } from "../resp/index.ts";
import type { RedisRules } from "../rules.ts";
import type { CacheSettings } from "../settings.ts";
import { Connection } from "./connection.ts";
import { dispatch, runForScript } from "./dispatch.ts";
import { limits } from "./limits.ts";
import { announceSwitch } from "./sentinel.ts";
import type { Server } from "./server.ts";
import { Subscriptions } from "./subscriptions.ts";
import { endTransaction } from "./transactions.ts";

/** What the connections need. */
export type ConnectionsSettings = Pick<
  GatewayHost,
  "board" | "createSecret" | "isCongested" | "hasTime" | "warn" | "memoryBytes" | "onLack"
> & {
  readonly backend: Backend;
  readonly settings: CacheSettings;
  readonly rules: RedisRules;
};

/** Each `drain` may send this much although the board has no time left. */
const drainBytesMin = 256 * 1_024;

/** The connections that this board answers itself. The methods mean what those of `Gateway` do. */
export class Connections {
  readonly #settings: ConnectionsSettings;
  readonly #server: Server;
  readonly #byId = new Map<number, Connection>();
  /** Those with `hasWork`, in the order of their turns. */
  readonly #withWork = new Set<Connection>();
  /** Those that may have something to send, in the order of their turns. */
  readonly #withOutput = new Set<Connection>();
  /** Those whose output waits until the client has read. */
  readonly #congested = new Set<Connection>();
  /** Those that are closed in the next `drain`, without their unsent output. */
  readonly #dropped = new Set<Connection>();
  /** The sum of `countedBytes`. */
  #totalBytes = 0;

  constructor(settings: ConnectionsSettings) {
    this.#settings = settings;
    this.#server = {
      board: settings.board,
      runId: settings.createSecret().padStart(40, "0"),
      clientsMax: clientsMaxFor(settings.memoryBytes),
      backend: settings.backend,
      settings: settings.settings,
      connections: this.#byId,
      subscriptions: new Subscriptions((subscriber, message, bytes) => this.#deliver(subscriber, message, bytes)),
      counts: { connections: 0, rejected: 0, commands: 0 },
      nowUs: 0,
      onLack: settings.onLack,
      touch: (connection) => {
        if (this.#byId.get(connection.id) === connection) this.#withOutput.add(connection);
      },
      drop: (connection, cause) => this.#drop(connection, cause),
    };
  }

  connected(id: number, peer: Peer, nowUs: number, arrival: Arrival = {}): void {
    const { backend, rules } = this.#settings;
    const caller = backend.open(
      () => this.#server.touch(connection),
      (request) => runForScript(connection, request, this.#server),
    );
    this.#server.counts.connections += 1;
    const clientId = this.#server.counts.connections;
    const connection: Connection = new Connection({ id, clientId, peer, caller, rules, nowUs, ...arrival });
    this.#byId.set(id, connection);
    if (this.#byId.size <= this.#server.clientsMax) return;
    this.#server.counts.rejected += 1;
    this.#refuse(connection, "tooMany", error(tooManyClients));
  }

  mayRead(id: number): boolean {
    const connection = this.#byId.get(id);
    if (connection === undefined || connection.requests === null) return true;
    // The end of a connection arrives only behind its requests. `limits.totalBytes` bounds these.
    if (connection.caller.awaitsElement) return true;
    const { unreadBytes } = connection.requests;
    return unreadBytes < limits.unreadBytes || (unreadBytes < limits.pipelineBytes && this.#congested.has(connection));
  }

  /** Handles the first requests at once, unless the connection already waits for its turn. */
  receive(id: number, bytes: Uint8Array, nowUs: number): void {
    const connection = this.#byId.get(id);
    if (connection === undefined || connection.requests === null) return;
    this.#server.nowUs = nowUs;
    connection.activeUs = nowUs;
    connection.requests.add(bytes);
    if (!this.#withWork.has(connection)) this.#serve(connection);
    this.#count(connection);
  }

  /** The connection is closed after the reply to its last complete request. */
  ended(id: number): void {
    const connection = this.#byId.get(id);
    if (connection === undefined) return;
    connection.hasEnded = true;
    // As in Redis, the requests behind a wait are dropped. They could pop elements for a client that has left.
    if (connection.caller.awaitsElement) connection.requests = null;
    connection.caller.end();
    this.#withOutput.add(connection);
  }

  /** Requests that were not handled yet are dropped: the client may already repeat them on another connection. */
  disconnected(id: number): void {
    const connection = this.#byId.get(id);
    if (connection === undefined) return;
    this.#byId.delete(id);
    for (const set of [this.#withWork, this.#withOutput, this.#congested, this.#dropped]) set.delete(connection);
    this.#server.subscriptions.removeAll(connection);
    this.#totalBytes -= connection.countedBytes;
    connection.caller.close();
  }

  /** Publishes Sentinel's events for a change of the leader. */
  announce(former: string, next: string): void {
    announceSwitch(this.#server.subscriptions, former, next);
  }

  /** Now, if `wake` or `drain` has something to do; otherwise never. */
  nextWakeUs(): number {
    const { nowUs } = this.#server;
    if (this.#withWork.size + this.#withOutput.size + this.#dropped.size > 0) return nowUs;
    for (const { id } of this.#congested) if (!this.#settings.isCongested(id, 0)) return nowUs;
    return Number.POSITIVE_INFINITY;
  }

  /** Handles waiting requests while the board has time. */
  wake(nowUs: number): void {
    this.#server.nowUs = nowUs;
    for (const connection of this.#withWork) {
      if (!this.#settings.hasTime()) return;
      this.#withWork.delete(connection);
      this.#serve(connection);
      this.#count(connection);
    }
  }

  /** Returns the output. Calls no command, so it may follow the backend's own drain. */
  drain(nowUs: number): PortEffects {
    this.#server.nowUs = nowUs;
    const send: PortEffects["send"][number][] = [];
    const close: number[] = [];
    for (const { id } of this.#dropped) {
      close.push(id);
      this.disconnected(id);
    }
    for (const connection of this.#congested) {
      if (!this.#settings.isCongested(connection.id, 0)) this.#withOutput.add(connection);
    }
    this.#dropStalled(nowUs);
    let bytes = 0;
    for (const connection of this.#withOutput) {
      if (bytes > drainBytesMin && !this.#settings.hasTime()) break;
      this.#withOutput.delete(connection);
      bytes += this.#flush(connection, send);
      this.#count(connection);
      const { replies } = connection;
      if (connection.hasWork) this.#withWork.add(connection);
      if (connection.hasEnded && connection.requests?.unreadBytes === 0) connection.requests = null;
      if (connection.requests !== null || replies.heldCount + replies.unsentBytes > 0) continue;
      close.push(connection.id);
      this.disconnected(connection.id);
    }
    return { send, close };
  }

  /** Handles one share of a connection's requests. */
  #serve(connection: Connection): void {
    this.#withOutput.add(connection);
    for (let count = 0; connection.hasWork; count += 1) {
      if (count === limits.shareRequests || (count > 0 && !this.#settings.hasTime())) {
        this.#withWork.add(connection);
        return;
      }
      const request = connection.requests?.next() ?? null;
      if (request === null) continue;
      if ("kind" in request) {
        if (request.isTooLarge) this.#server.onLack?.("a Redis value above 8 MiB or a request above 16 MiB");
        this.#refuse(connection, "malformed", request.reply);
      } else dispatch(connection, request, this.#server);
    }
  }

  /** Appends as much output as the client takes. Returns its size. */
  #flush(connection: Connection, send: PortEffects["send"][number][]): number {
    const { id, replies } = connection;
    replies.release();
    let sentBytes = 0;
    while (replies.writer.waitingBytes > 0 && !this.#settings.isCongested(id, sentBytes)) {
      const bytes = replies.writer.take();
      send.push({ connection: id, bytes });
      sentBytes += bytes.length;
    }
    if (sentBytes > 0) connection.readUs = this.#server.nowUs;
    if (replies.writer.waitingBytes > 0) this.#congested.add(connection);
    else this.#congested.delete(connection);
    return sentBytes;
  }

  /** An unread reply keeps its values in memory after the cache has replaced them. Messages and `ECHO` have their own. */
  #dropStalled(nowUs: number): void {
    let bytes = 0;
    let largest: Connection | null = null;
    for (const connection of this.#congested) {
      if (nowUs - connection.readUs < limits.stalledUs || !this.#settings.isCongested(connection.id, 0)) continue;
      bytes += connection.replies.unsentBytes;
      if (connection.replies.unsentBytes > (largest?.replies.unsentBytes ?? 0)) largest = connection;
    }
    if (largest === null || bytes <= limits.stalledBytes) return;
    this.#drop(largest, "slowReader");
  }

  #deliver(subscriber: Connection, message: Reply, bytes: number): void {
    if (subscriber.requests === null) return;
    if (subscriber.replies.unsentBytes > limits.messageBytes) {
      this.#drop(subscriber, "slowReader");
      return;
    }
    subscriber.replies.add(message, subscriber.version, bytes);
    this.#withOutput.add(subscriber);
  }

  /** Closes a connection in the next `drain`. Safe within a transaction, since it does not call the backend. */
  #drop(connection: Connection, cause: ClosingCause): void {
    reportClosing(this.#settings, connection.peer, cause);
    connection.requests = null;
    this.#dropped.add(connection);
  }

  /** Frees what a connection stores, and closes it after its earlier replies and a last one. */
  #refuse(connection: Connection, cause: ClosingCause, reply: Reply | null): void {
    reportClosing(this.#settings, connection.peer, cause);
    if (reply !== null && connection.requests !== null) connection.reply(reply);
    connection.requests = null;
    connection.caller.end();
    endTransaction(connection);
    this.#server.subscriptions.removeAll(connection);
    this.#withOutput.add(connection);
  }

  /** Updates the sum of the stored bytes, and keeps it within its limit. */
  #count(connection: Connection): void {
    const { storedBytes } = connection;
    this.#totalBytes += storedBytes - connection.countedBytes;
    connection.countedBytes = storedBytes;
    if (this.#totalBytes <= limits.totalBytes) return;
    let largest = connection;
    for (const each of this.#byId.values()) if (each.countedBytes > largest.countedBytes) largest = each;
    this.#refuse(
      largest,
      "memory",
      error("OOM the requests of all clients exceed 64 MiB, and this connection has the most"),
    );
    // An error would come after the unread replies, and so not free them.
    if (largest.storedBytes > 0) this.#drop(largest, "memory");
    this.#totalBytes -= largest.countedBytes;
    largest.countedBytes = 0;
  }
}
