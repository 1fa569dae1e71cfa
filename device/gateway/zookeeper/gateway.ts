/**
 * A board's endpoint for ZooKeeper's clients, as a state machine: bytes in, bytes out.
 *
 * Writes become entries of the log. The gateway answers a write when its own board has applied the entry: it sends the
 * events of the change first, and later reads see it. It answers reads from its own board's state.
 */

import { type Client, createClient } from "../../client/client.ts";
import type { Applied } from "../../machine/host.ts";
import { type AppliedStep, treeError } from "../../machine/tree/index.ts";
import type { Reply, Request } from "../../transport/protocol.ts";
import { Activity } from "./activity.ts";
import { Connection } from "./connection.ts";
import { type Handshake, handshakeOf, writeHandshake } from "./handshake.ts";
import { read } from "./reads.ts";
import {
  type ClientRequest,
  type ConnectRequest,
  decodeConnect,
  decodeRequest,
  type RequestBody,
  type WriteBody,
} from "./request.ts";
import { type EventType, pingXid, writeEvent, writeResponse } from "./response.ts";
import { type GatewayRules, gatewayRules } from "./rules.ts";
import { type GatewayEffects, type GatewayLimits, type GatewaySettings, gatewayLimits } from "./settings.ts";
import { isTooLong, isWrite, sizeOf, stepOf, writeStepResponse } from "./steps.ts";
import { Syncs } from "./syncs.ts";
import { encodeUtf8 } from "./text.ts";
import type { Watches } from "./watches.ts";
import { answerWord, type GatewayCounters } from "./words.ts";
import { type Write, Writes } from "./writes.ts";

/** The endpoint of one board for ZooKeeper's clients, during one boot. */
export class ZooKeeperGateway {
  readonly #settings: GatewaySettings;
  readonly #limits: GatewayLimits;
  readonly #rules: GatewayRules;
  readonly #connections = new Map<number, Connection>();
  readonly #bySession = new Map<number, Connection>();
  readonly #watches: Watches<Connection>;
  readonly #counters: GatewayCounters = { received: 0, sent: 0 };
  /** The clients of the cluster: one for writes, one for reports and for `sync`, which must not wait for writes. */
  readonly #writer: Client;
  readonly #reader: Client;
  readonly #writes: Writes;
  readonly #activity: Activity<Connection>;
  readonly #syncs: Syncs<Connection>;
  /** The connections without a first frame, the oldest first, and when they are closed. */
  readonly #greetings = new Map<Connection, number>();
  /** The connections with steps to send. */
  readonly #writing = new Set<Connection>();
  /** The connections with output. */
  readonly #changed = new Set<Connection>();
  /** The connections with requests that wait until their client has read earlier responses. */
  readonly #congested = new Set<Connection>();
  #effects: {
    send: { readonly connection: number; readonly bytes: Uint8Array }[];
    close: number[];
    requests: Request[];
  };
  /** When to check next whether the leader still confirms sessions. */
  #checkAtUs = 0;

  constructor(settings: GatewaySettings) {
    const { name, random, rules = gatewayRules } = settings;
    this.#settings = settings;
    this.#limits = { ...gatewayLimits, ...settings.limits };
    this.#rules = rules;
    this.#watches = rules.createWatches();
    this.#effects = { send: [], close: [], requests: [] };
    const options = { deadlineUs: Number.POSITIVE_INFINITY, outstandingMax: this.#limits.commandsMax };
    this.#writer = createClient({ name, random: random.fork("writes"), options });
    this.#reader = createClient({ name, random: random.fork("reads"), firstRequest: readerRequestMin, options });
    this.#writes = new Writes(this.#writer, this.#limits, rules);
    this.#activity = new Activity(this.#reader, this.#limits.reportEveryUs);
    this.#syncs = new Syncs(this.#reader, rules);
  }

  /** A client has connected. `id` must be new. */
  connected(id: number, address: string, nowUs: number): void {
    const connection = new Connection(id, address, this.#limits.frameBytesMax);
    this.#connections.set(id, connection);
    this.#greetings.set(connection, nowUs + greetingUsMax);
  }

  /** Handles bytes from a client. */
  receive(id: number, bytes: Uint8Array, nowUs: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    const received = connection.frames.add(bytes);
    switch (received.kind) {
      case "frames":
        for (const frame of received.frames) this.#onFrame(connection, frame, nowUs);
        this.#advance(connection);
        return;
      case "word":
        this.#onWord(connection, received.word);
        return;
      case "malformed":
        this.#end(connection);
        return;
      default:
        received satisfies never;
    }
  }

  /** Whether to read further from a connection: one with many unanswered requests must wait. */
  mayRead(id: number): boolean {
    const connection = this.#connections.get(id);
    return connection === undefined || connection.requests.size + connection.pingsUs.length < this.#limits.requestsMax;
  }

  /** A client has disconnected. Its session continues. */
  disconnected(id: number): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) this.#forget(connection);
  }

  /** Handles the leader's reply to a request. */
  reply(reply: Reply, nowUs: number): void {
    (reply.request < readerRequestMin ? this.#writer : this.#reader).receive(reply, nowUs);
    this.#takeClientEffects();
  }

  /** Call after this board has applied the entry at `index`, before it applies another. */
  applied(index: number, applied: Applied): void {
    const { latest } = this.#settings.tree();
    if (latest.index !== index) return;
    const writes = this.#writes.take(applied) ?? [];
    const touched = new Set<Connection>();
    for (const [position, step] of latest.steps.entries()) {
      const write = writes[position];
      if (!this.#rules.eventsFirst()) write?.applied(step);
      for (const change of step.changes) this.#watches.fire(change, this.#sendEvent);
      if (this.#rules.eventsFirst()) write?.applied(step);
      const connection = this.#bySession.get(step.session);
      if (connection === undefined) continue;
      if (write !== undefined) touched.add(connection);
      // The session has expired, or continues on another board.
      else if (step.sessionChange !== null) this.#end(connection);
    }
    for (const connection of touched) {
      connection.isWaiting = false;
      this.#advance(connection);
    }
    this.#advanceSynced();
  }

  /**
   * Call after a snapshot has replaced this board's state. Its clients must reconnect, since the changes in between are
   * unknown here: only the clients know which watches they still have.
   */
  restored(): void {
    this.#writes.loseMissed(this.#settings.tree().lastZxid);
    for (const connection of [...this.#bySession.values()]) this.#end(connection);
  }

  /** There is a new leader: unanswered requests are repeated soon. */
  leaderChanged(nowUs: number): void {
    this.#writer.retrySoon(nowUs);
    this.#reader.retrySoon(nowUs);
  }

  /** Handles expired deadlines. */
  wake(nowUs: number): void {
    this.#writer.tick(nowUs);
    this.#reader.tick(nowUs);
    this.#takeClientEffects();
    for (const [connection, endUs] of this.#greetings) if (nowUs >= endUs) this.#end(connection);
    const { waitingSinceUs } = this.#activity;
    if (waitingSinceUs === null || nowUs < this.#checkAtUs) return;
    this.#checkAtUs = nowUs + checkEveryUs;
    // The leader confirms no session here. The clients must find another board while their sessions last.
    for (const connection of [...this.#bySession.values()]) {
      if (!this.#rules.mayServe(nowUs, waitingSinceUs, connection.timeoutUs)) this.#end(connection);
    }
  }

  /** When `wake` must next be called, and then `drain`. */
  nextWakeUs(): number {
    for (const connection of this.#congested) if (!this.#isCongested(connection)) return 0;
    const { waitingSinceUs, nextAtUs } = this.#activity;
    const isWaiting = waitingSinceUs !== null && this.#bySession.size > 0;
    const [greetingEndUs = Number.POSITIVE_INFINITY] = this.#greetings.values();
    return Math.min(
      greetingEndUs,
      this.#writer.nextDeadlineUs() ?? Number.POSITIVE_INFINITY,
      this.#reader.nextDeadlineUs() ?? Number.POSITIVE_INFINITY,
      nextAtUs,
      isWaiting ? Math.max(this.#checkAtUs, waitingSinceUs + checkEveryUs) : Number.POSITIVE_INFINITY,
    );
  }

  /** Sends what has collected since the last call, and returns what the host must do. */
  drain(nowUs: number): GatewayEffects {
    for (const connection of [...this.#congested]) this.#advance(connection);
    for (const connection of this.#writing) this.#sendSteps(connection);
    this.#writes.submit(nowUs);
    this.#activity.send(nowUs);
    this.#syncs.send(nowUs);
    this.#takeClientEffects();
    for (const connection of this.#changed) {
      const { id, confirmedUs, timeoutUs, output } = connection;
      if (!this.#rules.mayServe(nowUs, confirmedUs, timeoutUs)) continue;
      this.#changed.delete(connection);
      this.#effects.send.push({ connection: id, bytes: output.take() });
    }
    const effects = this.#effects;
    this.#effects = { send: [], close: [], requests: [] };
    return effects;
  }

  #onFrame(connection: Connection, frame: Uint8Array, nowUs: number): void {
    if (connection.state === "closed") return;
    this.#counters.received += 1;
    connection.received += 1;
    if (connection.state === "greeting") {
      const request = decodeConnect(frame);
      if (request === null) this.#end(connection);
      else this.#connect(connection, request, nowUs);
      return;
    }
    const request = decodeRequest(frame);
    if (request === null || isTooLong(request.body, frame.length)) {
      this.#end(connection);
      return;
    }
    if (connection.state === "open") this.#activity.record(connection, nowUs);
    if (request.body.kind !== "ping") connection.requests.add(request);
    else if (this.#rules.answersPing(false)) this.#answerPing(connection);
    else connection.pingsUs.push(nowUs);
  }

  /** Opens a session, or takes over an existing one. */
  #connect(connection: Connection, request: ConnectRequest, nowUs: number): void {
    const handshake = handshakeOf(request, connection.address, this.#limits, this.#settings.createPassword);
    const { step, timeoutMs } = handshake;
    this.#greetings.delete(connection);
    connection.state = "opening";
    connection.session = request.session;
    connection.timeoutUs = timeoutMs * 1_000;
    // The leader gives a new session its full timeout. It may be about to end an old one, so that must be confirmed first.
    connection.confirmedUs = request.session === 0 ? nowUs : Number.NEGATIVE_INFINITY;
    connection.handshake = {
      step,
      bytes: sizeOf(step),
      applied: (applied) => {
        this.#onConnected(connection, handshake, applied);
        // The handshake may have taken so long that the leader must confirm a new session too before anything is sent.
        if (connection.state === "open") this.#activity.record(connection, nowUs);
      },
      lost: () => this.#end(connection),
    };
    this.#writing.add(connection);
  }

  #onConnected(connection: Connection, handshake: Handshake, applied: AppliedStep): void {
    // A client that has seen a later state than this cluster belongs to another one.
    if (connection.state === "closed" || this.#rules.isAhead(handshake.request.lastZxid, applied.zxid)) {
      this.#end(connection);
      return;
    }
    if (!writeHandshake(this.#outputOf(connection), handshake, applied)) {
      this.#endAfterOutput(connection);
      return;
    }
    const previous = this.#bySession.get(applied.session);
    if (previous !== undefined) this.#end(previous);
    connection.state = "open";
    connection.session = applied.session;
    this.#bySession.set(applied.session, connection);
  }

  /** Answers the requests at the front, up to one that must wait. */
  #advance(connection: Connection): void {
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
      if (connection.syncing > 0) connection.syncing -= 1;
      requests.removeFirst();
      this.#answer(connection, request, body);
    }
  }

  #isCongested({ id, output }: Connection): boolean {
    return this.#settings.isCongested?.(id, output.length) ?? false;
  }

  #answer(connection: Connection, { xid }: ClientRequest, body: Exclude<RequestBody, WriteBody>): void {
    const tree = this.#settings.tree();
    const output = this.#outputOf(connection);
    const zxid = tree.lastZxid;
    switch (body.kind) {
      case "ping":
      case "sync":
        writeResponse(output, { xid, zxid }, () => body.kind === "sync" && output.string(body.path));
        return;
      case "reconfig":
        writeResponse(output, { xid, zxid, error: treeError.reconfigDisabled });
        return;
      case "unknown":
        writeResponse(output, { xid, zxid, error: treeError.unimplemented });
        this.#endAfterOutput(connection);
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
      if (write !== null && writes.length > 0 && write.bytes > this.#limits.commandBytesMax) break;
      requests.removeFirst();
      if (write === null) break;
      bytes += write.bytes;
      writes.push(write);
    }
    if (writes.length === 0) return;
    connection.isWaiting = this.#rules.waitsForCommand(true);
    this.#writes.add({ session, writes });
  }

  /** The write for a request. A client with unknown credentials is refused at once, which returns `null`. */
  #writeOf(connection: Connection, request: ClientRequest, body: WriteBody): Write | null {
    const step = stepOf(body, connection.session);
    if (step === null) {
      const { lastZxid: zxid } = this.#settings.tree();
      writeResponse(this.#outputOf(connection), { xid: request.xid, zxid, error: treeError.authenticationFailed });
      this.#endAfterOutput(connection);
      return null;
    }
    const applied = (result: AppliedStep): void => this.#onApplied(connection, request, result);
    return { step, bytes: sizeOf(step), applied, lost: () => this.#end(connection) };
  }

  #onApplied(connection: Connection, request: ClientRequest, step: AppliedStep): void {
    if (connection.state === "closed") return;
    const error = "error" in step.result ? step.result.error : 0;
    if (error === treeError.sessionMoved || error === treeError.sessionExpired) {
      this.#end(connection);
      return;
    }
    writeStepResponse(this.#outputOf(connection), request, step);
    if (request.body.kind === "closeSession") this.#endAfterOutput(connection);
  }

  #answerPing(connection: Connection): void {
    writeResponse(this.#outputOf(connection), { xid: pingXid, zxid: this.#settings.tree().lastZxid });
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
    this.#effects.requests.push(...written.requests, ...answered.requests);
    this.#writes.loseMissed(this.#settings.tree().lastZxid);
    this.#advanceSynced();
  }

  #onConfirmed(confirmed: ReturnType<Activity<Connection>["finished"]>): void {
    for (const connection of confirmed?.connections ?? []) {
      if (confirmed?.lost.has(connection.session) === true) {
        this.#end(connection);
        continue;
      }
      const waiting = connection.pingsUs.filter((atUs) => atUs > connection.confirmedUs);
      for (let count = connection.pingsUs.length - waiting.length; count > 0; count -= 1) this.#answerPing(connection);
      connection.pingsUs = waiting;
      if (waiting.length > 0) this.#activity.record(connection, connection.confirmedUs);
    }
  }

  #advanceSynced(): void {
    for (const connection of this.#syncs.takeReady(this.#settings.tree().lastZxid)) {
      if (connection.state !== "open") continue;
      connection.isWaiting = false;
      this.#advance(connection);
    }
  }

  readonly #sendEvent = (connection: Connection, type: EventType, path: string): void => {
    writeEvent(this.#outputOf(connection), type, path);
  };

  /** Returns where to write to a client, and notes that there is output. */
  #outputOf(connection: Connection): Connection["output"] {
    this.#changed.add(connection);
    this.#counters.sent += 1;
    connection.sent += 1;
    return connection.output;
  }

  #onWord(connection: Connection, word: string): void {
    const text = answerWord(word, {
      tree: this.#settings.tree(),
      connections: [...this.#connections.values()],
      watches: this.#watches,
      counters: this.#counters,
      standing: this.#settings.standing(),
      outstanding: this.#writes.size,
      settings: this.#limits,
    });
    this.#effects.send.push({ connection: connection.id, bytes: encodeUtf8(text) });
    this.#end(connection);
  }

  /** Closes a connection after the output that it has. */
  #endAfterOutput(connection: Connection): void {
    this.#effects.send.push({ connection: connection.id, bytes: connection.output.take() });
    this.#end(connection);
  }

  /** Closes a connection now. */
  #end(connection: Connection): void {
    if (connection.state === "closed") return;
    this.#effects.close.push(connection.id);
    this.#forget(connection);
  }

  #forget(connection: Connection): void {
    connection.state = "closed";
    this.#connections.delete(connection.id);
    this.#greetings.delete(connection);
    if (this.#bySession.get(connection.session) === connection) this.#bySession.delete(connection.session);
    this.#watches.forget(connection);
    this.#activity.closed(connection);
    this.#writing.delete(connection);
    this.#changed.delete(connection);
    this.#congested.delete(connection);
  }
}

/** The requests of the second client have numbers from here on, so that a reply shows whose it is. */
const readerRequestMin = 1_099_511_627_776;

/** How long a client may take to send its first frame. */
const greetingUsMax = 10_000_000;

/** The interval between checks whether the leader still confirms sessions. */
const checkEveryUs = 250_000;
