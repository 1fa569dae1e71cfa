/**
 * A board's endpoint for ZooKeeper's clients, as a state machine: bytes in, bytes out.
 *
 * Writes become entries of the log. The gateway answers a write when its own board has applied the entry: it sends the
 * events of the change first, and later reads see it. It answers reads from its own board's state.
 */

import { type Client, createClient } from "../../client/client.ts";
import type { Applied } from "../../machine/host.ts";
import type { AppliedStep } from "../../machine/tree/index.ts";
import type { Reply, Request } from "../../transport/protocol.ts";
import { encodeUtf8 } from "../../utf8.ts";
import type { Gateway, GatewayEffects, Peer } from "../gateway.ts";
import { Activity } from "./activity.ts";
import type { Connection } from "./connection.ts";
import { Connections } from "./connections.ts";
import { type Handshake, handshakeOf, writeHandshake } from "./handshake.ts";
import { RequestProcessor } from "./processor.ts";
import { isReadable } from "./reads.ts";
import { type ConnectRequest, decodeConnect, decodeRequest, type RequestBody } from "./request.ts";
import { pingXid, writeEvent, writeResponse } from "./response.ts";
import { type GatewayRules, gatewayRules } from "./rules.ts";
import { type GatewayLimits, type GatewaySettings, gatewayLimits } from "./settings.ts";
import { isTooLong, isWrite, sizeOf } from "./steps.ts";
import { Syncs } from "./syncs.ts";
import type { WatchEvent, Watches } from "./watches.ts";
import { answerWord } from "./words.ts";
import { Writes } from "./writes.ts";

/** The endpoint of one board for ZooKeeper's clients, during one boot. */
export class ZooKeeperGateway implements Gateway {
  readonly #settings: GatewaySettings;
  readonly #limits: GatewayLimits;
  readonly #rules: GatewayRules;
  readonly #connections: Connections;
  readonly #watches: Watches<Connection>;
  /** The clients of the cluster: one for writes, one for reports and for `sync`, which must not wait for writes. */
  readonly #writer: Client;
  readonly #reader: Client;
  readonly #writes: Writes;
  readonly #activity: Activity<Connection>;
  readonly #syncs: Syncs<Connection>;
  readonly #processor: RequestProcessor;
  #requests: Request[] = [];
  /** When to check next whether the leader still confirms sessions. */
  #checkAtUs = 0;

  constructor(settings: GatewaySettings) {
    const { name, random, rules = gatewayRules } = settings;
    this.#settings = settings;
    this.#limits = { ...gatewayLimits, ...settings.limits };
    this.#rules = rules;
    this.#watches = rules.createWatches();
    this.#connections = new Connections(
      this.#limits.frameBytesMax,
      (connection) => this.#onClosed(connection),
      settings,
    );
    const options = { deadlineUs: Number.POSITIVE_INFINITY, outstandingMax: this.#limits.commandsMax };
    this.#writer = createClient({ name, random: random.fork("writes"), options });
    this.#reader = createClient({ name, random: random.fork("reads"), firstRequest: readerRequestMin, options });
    this.#writes = new Writes(this.#writer, this.#limits, rules);
    this.#activity = new Activity(this.#reader, this.#limits, () => this.#watches.paths.size > 0);
    this.#syncs = new Syncs(this.#reader, rules);
    this.#processor = new RequestProcessor({
      settings,
      limits: this.#limits,
      rules,
      connections: this.#connections,
      watches: this.#watches,
      writes: this.#writes,
      syncs: this.#syncs,
    });
  }

  connected(id: number, peer: Peer, nowUs: number): void {
    this.#connections.add(id, peer, nowUs);
  }

  receive(id: number, bytes: Uint8Array, nowUs: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    const received = connection.frames.add(bytes);
    switch (received.kind) {
      case "frames":
        for (const frame of received.frames) this.#onFrame(connection, frame, nowUs);
        this.#processor.advance(connection);
        return;
      case "word":
        this.#onWord(connection, received.word);
        return;
      case "malformed":
        this.#connections.close(connection, "malformed");
        return;
      default:
        received satisfies never;
    }
  }

  mayRead(id: number): boolean {
    if (this.#settings.isCongested?.(id, 0) === true) return false;
    const connection = this.#connections.get(id);
    return connection === undefined || connection.requests.size + connection.pingsUs.length < this.#limits.requestsMax;
  }

  /** The client's session continues. */
  disconnected(id: number): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) this.#connections.remove(connection);
  }

  reply(reply: Reply, nowUs: number): void {
    (reply.request < readerRequestMin ? this.#writer : this.#reader).receive(reply, nowUs);
    this.#takeClientEffects();
  }

  applied(index: number, applied: Applied): void {
    const { latest } = this.#settings.tree();
    if (latest.index !== index) return;
    const { writes = [], sentUs = 0 } = this.#writes.take(applied) ?? {};
    const touched = new Set<Connection>();
    for (const [position, step] of latest.steps.entries()) {
      const write = writes[position];
      if (!this.#rules.eventsFirst()) write?.applied(step);
      this.#fireWatches(step);
      if (this.#rules.eventsFirst()) write?.applied(step);
      const connection = this.#connections.ofSession(step.session);
      if (connection === undefined) continue;
      if (write !== undefined) touched.add(connection);
      // The session has expired, or continues on another board.
      else if (step.sessionChange !== null) this.#connections.close(connection, "sessionEnded");
    }
    for (const connection of touched) {
      this.#activity.written(connection, sentUs);
      this.#processor.resume(connection);
    }
    this.#processor.resumeSynced();
    this.#warnOfQuotas(latest.steps);
  }

  /** Clients must reconnect, since the changes in between are unknown: only they know which watches they still have. */
  restored(): void {
    this.#writes.loseMissed(this.#settings.tree().lastZxid);
    for (const connection of this.#connections.withSession()) this.#connections.close(connection, "missedChanges");
  }

  leaderChanged(nowUs: number): void {
    this.#activity.leaderChanged();
    this.#writer.retrySoon(nowUs);
    this.#reader.retrySoon(nowUs);
  }

  wake(nowUs: number): void {
    this.#writer.tick(nowUs);
    this.#reader.tick(nowUs);
    this.#takeClientEffects();
    this.#connections.closeSilent(nowUs);
    const { waitingSinceUs } = this.#activity;
    if (waitingSinceUs === null || nowUs < this.#checkAtUs) return;
    this.#checkAtUs = nowUs + checkEveryUs;
    // The leader confirms no session here. The clients must find another board while their sessions last.
    for (const connection of this.#connections.withSession()) {
      if (!this.#rules.mayServe(nowUs, waitingSinceUs, connection.timeoutUs))
        this.#connections.close(connection, "noLeader");
    }
  }

  nextWakeUs(): number {
    if (this.#processor.canContinue) return 0;
    const { waitingSinceUs, nextAtUs } = this.#activity;
    const isWaiting = waitingSinceUs !== null && this.#connections.hasSessions;
    return Math.min(
      this.#connections.greetingDeadlineUs,
      this.#writer.nextDeadlineUs() ?? Number.POSITIVE_INFINITY,
      this.#reader.nextDeadlineUs() ?? Number.POSITIVE_INFINITY,
      nextAtUs,
      isWaiting ? Math.max(this.#checkAtUs, waitingSinceUs + checkEveryUs) : Number.POSITIVE_INFINITY,
    );
  }

  drain(nowUs: number): GatewayEffects {
    this.#processor.flush();
    this.#writes.submit(nowUs);
    this.#activity.send(nowUs);
    this.#syncs.send(nowUs);
    this.#takeClientEffects();
    const { send, close } = this.#connections.drain(nowUs, ({ confirmedUs, timeoutUs }) =>
      this.#rules.mayServe(nowUs, confirmedUs, timeoutUs),
    );
    const requests = this.#requests;
    this.#requests = [];
    return { send, close, requests };
  }

  #onFrame(connection: Connection, frame: Uint8Array, nowUs: number): void {
    if (connection.state === "closed") return;
    this.#connections.countReceived(connection);
    if (connection.state === "greeting") {
      const request = decodeConnect(frame);
      if (request === null) this.#connections.close(connection, "malformed");
      else this.#connect(connection, request, nowUs);
      return;
    }
    const request = decodeRequest(frame);
    if (request === null || isTooLong(request.body, frame.length)) {
      this.#connections.close(connection, "malformed");
      return;
    }
    if (connection.state === "open") this.#recordActivity(connection, request.body, nowUs);
    if (request.body.kind !== "ping") {
      connection.requests.add(request);
      connection.arrivalsUs.add(nowUs);
    } else if (this.#rules.answersPing(false)) this.#answerPing(connection);
    else connection.pingsUs.push(nowUs);
  }

  #recordActivity(connection: Connection, body: RequestBody, nowUs: number): void {
    if (isWrite(body)) this.#activity.recordWrite(connection, nowUs);
    else if (body.kind === "ping") this.#activity.record(connection, nowUs);
    else this.#activity.recordRead(connection, nowUs);
  }

  /** Opens a session, or takes over an existing one. */
  #connect(connection: Connection, request: ConnectRequest, nowUs: number): void {
    const handshake = handshakeOf(request, connection.address, this.#limits, this.#settings.createPassword);
    const { step, timeoutMs } = handshake;
    this.#connections.setOpening(connection);
    connection.session = request.session;
    connection.timeoutUs = timeoutMs * 1_000;
    // The leader gives a new session its full timeout. It may be about to end an old one, so that must be confirmed first.
    connection.confirmedUs = request.session === 0 ? nowUs : Number.NEGATIVE_INFINITY;
    this.#processor.open(connection, {
      step,
      bytes: sizeOf(step),
      applied: (applied) => {
        this.#onConnected(connection, handshake, applied);
        // The handshake may have taken so long that the leader must confirm a new session too before anything is sent.
        if (connection.state === "open") this.#activity.recordRead(connection, nowUs);
      },
      lost: () => this.#connections.close(connection, "missedChanges"),
    });
  }

  #onConnected(connection: Connection, handshake: Handshake, applied: AppliedStep): void {
    // A client that has seen a later state than this cluster belongs to another one, or to one that lost its data. It
    // gets no session. But it must learn that its old one is unknown, or it would keep trying to resume that.
    const isAhead = this.#rules.isAhead(handshake.request.lastZxid, applied.zxid);
    if (connection.state === "closed" || (isAhead && !("error" in applied.result))) {
      this.#connections.close(connection, "clientAhead");
      return;
    }
    const hasSession = writeHandshake(this.#connections.outputOf(connection), handshake, applied);
    if (hasSession) this.#connections.setOpen(connection, applied.session);
    else this.#connections.closeAfter(connection, "sessionEnded");
  }

  #answerPing(connection: Connection): void {
    writeResponse(this.#connections.outputOf(connection), { xid: pingXid, zxid: this.#settings.tree().lastZxid });
  }

  /** Takes the outcomes and requests of the cluster's clients, each of which has handles of its own. */
  #takeClientEffects(): void {
    const written = this.#writer.drain();
    this.#writes.sending(written.requests);
    for (const call of written.finished) this.#writes.finished(call);
    const answered = this.#reader.drain();
    for (const call of answered.finished) {
      this.#syncs.finished(call);
      this.#onConfirmed(this.#activity.finished(call));
    }
    this.#requests.push(...written.requests, ...answered.requests);
    this.#writes.loseMissed(this.#settings.tree().lastZxid);
    this.#processor.resumeSynced();
  }

  #onConfirmed(confirmed: ReturnType<Activity<Connection>["finished"]>): void {
    for (const connection of confirmed?.connections ?? []) {
      if (confirmed?.lost.has(connection.session) === true) {
        // The leader may have applied the client's own `closeSession` before this board, which must still answer it.
        if (!connection.isClosing) this.#connections.close(connection, "sessionEnded");
        continue;
      }
      const waiting = connection.pingsUs.filter((atUs) => atUs > connection.confirmedUs);
      for (let count = connection.pingsUs.length - waiting.length; count > 0; count -= 1) this.#answerPing(connection);
      connection.pingsUs = waiting;
      if (waiting.length > 0) this.#activity.record(connection, connection.confirmedUs);
    }
  }

  #fireWatches({ changes, zxid }: AppliedStep): void {
    const send = (connection: Connection, { type, path, acl }: WatchEvent): void => {
      if (!isReadable(acl, this.#settings.tree(), connection)) return;
      writeEvent(this.#connections.outputOf(connection), type, path, zxid);
    };
    for (const change of changes) this.#watches.fire(change, send);
  }

  #warnOfQuotas(steps: readonly AppliedStep[]): void {
    for (const { operations } of steps) {
      for (const { exceeded: path } of operations) {
        if (path !== null) this.#settings.warn?.("the quota of this node is exceeded", { path });
      }
    }
  }

  #onWord(connection: Connection, word: string): void {
    const text = answerWord(word, {
      tree: this.#settings.tree(),
      connections: this.#connections.all(),
      watches: this.#watches,
      address: connection.address,
      statistics: this.#connections.statistics,
      figures: () => this.#settings.figures?.() ?? null,
      standing: this.#settings.standing(),
      settings: this.#limits,
    });
    this.#connections.closeAfter(connection, "asked", encodeUtf8(text));
  }

  #onClosed(connection: Connection): void {
    this.#watches.forget(connection);
    this.#activity.closed(connection);
    this.#processor.closed(connection);
  }
}

/** The requests of the second client have numbers from here on, so that a reply shows whose it is. */
const readerRequestMin = 1_099_511_627_776;

/** The interval between checks whether the leader still confirms sessions. */
const checkEveryUs = 250_000;
