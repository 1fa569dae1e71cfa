/**
 * Executes the requests of each connection in the order of their arrival.
 *
 * A read is answered from this board's tree. A write goes to the leader, and the requests behind it wait until this board has
 * applied it. So a client reads its own writes.
 */

import { type AppliedStep, treeError } from "../../machine/tree/index.ts";
import type { Connection } from "./connection.ts";
import type { Connections } from "./connections.ts";
import { read } from "./reads.ts";
import type { ClientRequest, RequestBody, WriteBody } from "./request.ts";
import { writeResponse, writeSaslRefusal } from "./response.ts";
import type { GatewayRules } from "./rules.ts";
import type { GatewayLimits, GatewaySettings } from "./settings.ts";
import { isWrite, sizeOf, stepOf, writeStepResponse } from "./steps.ts";
import type { Syncs } from "./syncs.ts";
import type { Watches } from "./watches.ts";
import type { Write, Writes } from "./writes.ts";

/** The parts of the gateway that a processor uses. */
export type ProcessorParts = {
  readonly settings: GatewaySettings;
  readonly limits: GatewayLimits;
  readonly rules: GatewayRules;
  readonly connections: Connections;
  readonly watches: Watches<Connection>;
  readonly writes: Writes;
  readonly syncs: Syncs<Connection>;
};

/** Executes the requests of all connections of one gateway. */
export class RequestProcessor {
  readonly #settings: GatewaySettings;
  readonly #limits: GatewayLimits;
  readonly #rules: GatewayRules;
  readonly #connections: Connections;
  readonly #watches: Watches<Connection>;
  readonly #writes: Writes;
  readonly #syncs: Syncs<Connection>;
  /** The connections with steps to send. */
  readonly #writing = new Set<Connection>();
  /** The connections with requests that wait until their client has read earlier responses, or for a later turn. */
  readonly #congested = new Set<Connection>();

  constructor({ settings, limits, rules, connections, watches, writes, syncs }: ProcessorParts) {
    this.#settings = settings;
    this.#limits = limits;
    this.#rules = rules;
    this.#connections = connections;
    this.#watches = watches;
    this.#writes = writes;
    this.#syncs = syncs;
  }

  /** Sends a connection's handshake with the next `flush`. */
  open(connection: Connection, handshake: Write): void {
    connection.handshake = handshake;
    this.#writing.add(connection);
  }

  /** Answers the first requests of a connection, up to one that must wait. */
  advance(connection: Connection): void {
    const { requests } = connection;
    this.#congested.delete(connection);
    while (connection.state === "open" && !connection.isWaiting) {
      const request = requests.first;
      if (request === undefined) return;
      if (this.#isCongested(connection)) {
        this.#congested.add(connection);
        return;
      }
      const { body } = request;
      if (isWrite(body)) {
        // Reads after a write need the leader's last change again.
        connection.syncing = 0;
        this.#writing.add(connection);
        return;
      }
      if (connection.syncing === 0 && (body.kind === "sync" || this.#settings.linearizableReads === true)) {
        connection.isWaiting = true;
        connection.syncing = body.kind === "sync" ? 1 : requests.size;
        this.#syncs.add(connection);
        return;
      }
      if (!this.#hasTime()) {
        this.#congested.add(connection);
        return;
      }
      if (connection.syncing > 0) connection.syncing -= 1;
      requests.removeFirst();
      this.#answer(connection, request, body);
    }
  }

  /** Continues with the requests of a connection whose writes were applied. */
  resume(connection: Connection): void {
    connection.isWaiting = false;
    this.advance(connection);
  }

  /** Continues with the connections that waited until this board had applied the leader's last change. */
  resumeSynced(): void {
    for (const connection of this.#syncs.takeReady(this.#settings.tree().lastZxid)) {
      if (connection.state === "open") this.resume(connection);
    }
  }

  /** Whether a congested client has read enough for `flush` to answer more of its requests. */
  get canContinue(): boolean {
    for (const connection of this.#congested) if (!this.#isCongested(connection)) return true;
    return false;
  }

  /** Continues with congested connections, and passes on the writes that are next in their sessions. */
  flush(): void {
    // A connection that has used up the time goes to the end of the set, so the others are first in the next turn.
    for (const connection of [...this.#congested]) if (this.#hasTime()) this.advance(connection);
    for (const connection of this.#writing) this.#sendSteps(connection);
  }

  closed(connection: Connection): void {
    this.#writing.delete(connection);
    this.#congested.delete(connection);
  }

  #isCongested({ id, output }: Connection): boolean {
    return this.#settings.isCongested?.(id, output.length) ?? false;
  }

  #hasTime(): boolean {
    return this.#settings.hasTime?.() ?? true;
  }

  #answer(connection: Connection, { xid }: ClientRequest, body: Exclude<RequestBody, WriteBody>): void {
    const tree = this.#settings.tree();
    const output = this.#connections.responseTo(connection);
    const zxid = tree.lastZxid;
    switch (body.kind) {
      case "ping":
      case "sync":
        writeResponse(output, { xid, zxid }, () => body.kind === "sync" && output.string(body.path));
        return;
      case "reconfig":
        writeResponse(output, { xid, zxid, error: treeError.reconfigDisabled });
        return;
      case "auth": {
        // Every connection already has its address as an identity.
        const error = body.scheme === "ip" ? 0 : treeError.authenticationFailed;
        writeResponse(output, { xid, zxid, error });
        if (error === 0) return;
        this.#settings.onLack?.("a ZooKeeper authentication scheme other than ip", true);
        this.#connections.closeAfter(connection, "authentication");
        return;
      }
      case "sasl":
        this.#settings.onLack?.("SASL for ZooKeeper");
        writeSaslRefusal(output, xid);
        this.#connections.closeAfter(connection, "authentication");
        return;
      case "malformed":
        writeResponse(output, { xid, zxid, error: treeError.marshalling });
        return;
      case "unknown":
        this.#settings.onLack?.("an unimplemented ZooKeeper operation, such as check outside a multi");
        writeResponse(output, { xid, zxid, error: treeError.unimplemented });
        this.#connections.closeAfter(connection, "unsupported");
        return;
      default: {
        // Missed events of old watches are written here, before the response.
        const answer = read(body, { tree, watches: this.#watches, connection });
        if (typeof answer === "number") writeResponse(output, { xid, zxid, error: answer });
        else writeResponse(output, { xid, zxid }, () => answer(output));
      }
    }
  }

  /** Passes on the handshake or the writes at the front, unless earlier ones of the session are in flight. */
  #sendSteps(connection: Connection): void {
    if (this.#writes.isBusy(connection.session)) return;
    this.#writing.delete(connection);
    const { session, handshake, requests } = connection;
    connection.handshake = null;
    const writes: Write[] = handshake === null ? [] : [handshake];
    let bytes = 0;
    while (connection.state === "open" && bytes <= this.#limits.commandBytesMax) {
      const request = requests.first;
      if (request === undefined || !isWrite(request.body)) break;
      const write = this.#writeOf(connection, request, request.body);
      // A large step is sent alone. Together with others it could exceed the maximum size of an entry.
      if (writes.length > 0 && write.bytes > this.#limits.commandBytesMax) break;
      requests.removeFirst();
      connection.isClosing ||= request.body.kind === "closeSession";
      bytes += write.bytes;
      writes.push(write);
    }
    if (writes.length === 0) return;
    connection.isWaiting = this.#rules.waitsForCommand(true);
    this.#writes.add({ session, writes });
  }

  #writeOf(connection: Connection, request: ClientRequest, body: WriteBody): Write {
    const step = stepOf(body, connection.session);
    const applied = (result: AppliedStep): void => this.#onApplied(connection, request, result);
    return { step, bytes: sizeOf(step), applied, lost: () => this.#connections.close(connection, "missedChanges") };
  }

  #onApplied(connection: Connection, request: ClientRequest, step: AppliedStep): void {
    if (connection.state === "closed") return;
    const error = "error" in step.result ? step.result.error : 0;
    if (error === treeError.sessionMoved || error === treeError.sessionExpired) {
      this.#connections.close(connection, "sessionEnded");
      return;
    }
    writeStepResponse(this.#connections.responseTo(connection), request, step);
    if (request.body.kind === "closeSession") this.#connections.closeAfter(connection, "asked");
  }
}
