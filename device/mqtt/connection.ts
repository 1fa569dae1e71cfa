/**
 * A connection to one broker that reconnects by itself. Messages that cannot be sent are dropped, since a late Raft
 * message is worse than a lost one.
 *
 * It uses MQTT.js with TCP_NODELAY, a short keep-alive and no offline queue. An unresponsive socket is reset,
 * not closed: otherwise the kernel would send the rest of its buffer after a cut is healed.
 *
 * The reconnect timer of MQTT.js is off. It starts at a keep-alive timeout, and on a busy machine it can fire before the old
 * socket has closed. MQTT.js 5.16 then ends the client for good. It also gives up when a broker refuses it. Here every
 * closed socket starts the pause before the next attempt.
 */

import { randomBytes } from "node:crypto";
import { connect as connectTcp, isIP, type Socket } from "node:net";
import { connect as connectTls, createSecureContext, type PeerCertificate, type SecureContext } from "node:tls";
import { type IClientOptions, MqttClient } from "mqtt";
import { writeToStream } from "mqtt-packet";
import { errorCode, messageOf } from "../errors.ts";
import { printable } from "../printable.ts";
import { hostIn, isResolving, sharedLookup } from "./host-names.ts";
import type { Keys } from "./keys.ts";
import { type Obstacle, ObstacleError } from "./obstacle.ts";
import { foreignNameIn } from "./other-keys.ts";
import { PingPatience } from "./ping-patience.ts";
import { resetSocket } from "./reset-socket.ts";

/** Settings of a `Connection`. */
export type ConnectionSettings = {
  /** `mqtt://host:port`, or `mqtts://host:port` with keys. */
  readonly url: string;
  /** The start of the client identifier; a random suffix makes it unique. */
  readonly name: string;
  readonly keys: Keys | null;
  /** The will that the broker publishes, retained, when this connection ends without a DISCONNECT. */
  readonly will?: (connection: number) => Publication;
  /** Default: 1. A ping that has no answer within half of it ends the connection, unless bytes are moving. */
  readonly keepAliveSeconds?: number;
  /**
   * Returns another IP address of the broker, if one is known. After a failure, attempts alternate between that address and
   * the host of `url`. Only for `mqtts`, where the certificate for that host proves that it is the same broker.
   */
  readonly otherAddress?: () => string | null;
  readonly handlers: ConnectionHandlers;
};

/** A message to be retained. */
export type Publication = { readonly topic: string; readonly payload: string };

/** Callbacks of a connection. */
export type ConnectionHandlers = {
  /** Connected, and all subscriptions requested again. The number increases with every attempt to connect. */
  up(connection: number): void;
  /** Disconnected. The connection reconnects by itself. */
  down(): void;
  message(topic: string, payload: Buffer, retained: boolean): void;
  /**
   * An attempt to connect failed. Called again only when the reason changes. `isAbsent`: the host answered, but no broker
   * accepted the client.
   */
  failed?(reason: string, isAbsent: boolean, obstacle?: Obstacle): void;
};

/** A connection to a broker: over a socket (`Connection`), or within one process (`LocalConnection`). */
export type BrokerConnection = Pick<
  Connection,
  "isUp" | "localAddress" | "waitingBytes" | "publish" | "confirm" | "subscribe" | "unsubscribe" | "close"
>;

/** The result of `publish`. `congested`: dropped, since the socket buffers too many bytes already. */
export type Published = "sent" | "notConnected" | "congested";

type Range = readonly [fromMs: number, toMs: number];

const connectTimeoutMs = 1_000;
/** The timeout doubles up to this for a broker that accepts connections but is too busy to answer. */
const connectTimeoutMsMax = 8_000;
/** Short, because an attempt that began while the machine was off does not succeed after it is switched on. */
const tcpTimeoutMs = 500;
/** The pause before the next attempt; random, so that clients do not all reconnect at the same moment. */
const retryAfterMs = [50, 100] as const;
/** The pause after a working connection ends, at most once a second: the first attempt shows whether the broker is gone. */
const firstRetryAfterMs = [1, 10] as const;
const firstRetryEveryMs = 1_000;
/** `publish` drops messages while the socket buffers more bytes than this. */
const waitingBytesMax = 4 * 1024 * 1024;

const closedDuringConnect =
  "the broker closed the connection before it accepted the client, as a broker with keys does with an unknown certificate";

/** An MQTT connection over TCP or TLS. */
export class Connection implements BrokerConnection {
  readonly #settings: ConnectionSettings;
  readonly #client: MqttClient;
  readonly #subscriptions = new Set<string>();
  #socket: Socket | null = null;
  /** The socket itself, or the one below TLS: only this one can be reset. */
  #tcpSocket: Socket | null = null;
  #patience: PingPatience | null = null;
  /** Counts attempts, not connections: the broker may accept an attempt that timed out here. */
  #number = 0;
  /** Whether the next attempt takes `otherAddress`, if there is one. Changes after each failed attempt. */
  #prefersOtherAddress = false;
  #isUp = false;
  #upAtMs = Number.NEGATIVE_INFINITY;
  /** The timeout of the next attempt. */
  #connectTimeoutMs = connectTimeoutMs;
  #retry: NodeJS.Timeout | undefined;
  /** The range of the pause before the next attempt. */
  #retryAfterMs: Range = retryAfterMs;
  #isEnded = false;
  #lastFailure = "";
  #isFailureReported = false;
  /** Reset by the next handshake, and by an attempt that reaches no server. A slow handshake leaves it. */
  #foreignName: string | null = null;

  /** Starts to connect. @throws {RangeError} for an `mqtts` URL without keys. */
  constructor(settings: ConnectionSettings) {
    if (settings.keys === null && new URL(settings.url).protocol === "mqtts:") {
      throw new RangeError(`${settings.url} requires keys: give keys, or a URL that starts with mqtt://.`);
    }
    this.#settings = settings;
    // Like `writeCache` below, for our own copy of the encoder.
    writeToStream.cacheNumbers = false;
    this.#client = new MqttClient((client) => this.#openSocket(client), this.#options());
    this.#client.on("connect", () => this.#onConnect());
    this.#client.on("close", () => this.#onClose());
    this.#client.on("error", (error) => this.#onError(error));
    this.#client.on("message", (topic, payload, packet) => settings.handlers.message(topic, payload, packet.retain));
    this.#watchPings();
  }

  get isUp(): boolean {
    return this.#isUp && !this.#isEnded;
  }

  /** The name in the broker's certificate while it answers with other keys; otherwise `null`. */
  get foreignName(): string | null {
    return this.#foreignName;
  }

  /** The IP address of this end of the connection; `null` while it is down. */
  get localAddress(): string | null {
    return (this.isUp ? this.#tcpSocket?.localAddress : null) ?? null;
  }

  /** Publishes at QoS 0. Never queues: a message that cannot be sent now is dropped. */
  publish(topic: string, payload: string | Buffer, retain = false): Published {
    if (!this.isUp || this.#socket === null) return "notConnected";
    if (this.waitingBytes > waitingBytesMax) return "congested";
    // MQTT.js has mqtt-packet 9, which retains a slab of Node's buffer pool for each length of a packet: up to 1 GiB.
    writeToStream({ cmd: "publish", topic, payload, qos: 0, dup: false, retain }, this.#socket);
    return "sent";
  }

  /** Calls `done` when the broker has read all earlier publications, or when the connection is down. */
  confirm(done: () => void): void {
    // A broker also acknowledges a filter without a subscription (MQTT 3.1.1, §3.10.4). QoS 1 would resend after a reconnect.
    if (this.isUp) this.#client.unsubscribe("adrift/none", done);
    else done();
  }

  /** Bytes that the socket has not sent yet. */
  get waitingBytes(): number {
    return this.#socket?.writableLength ?? 0;
  }

  /** Subscribes now and after each reconnect. Calls `done` when the broker acknowledges, or now if it is down. */
  subscribe(filter: string, done: () => void = () => {}): void {
    this.#subscriptions.add(filter);
    if (this.isUp) this.#client.subscribe(filter, { qos: 0 }, done);
    else done();
  }

  unsubscribe(filter: string): void {
    this.#subscriptions.delete(filter);
    if (this.isUp) this.#client.unsubscribe(filter);
  }

  /** Sends all published messages, then disconnects without publishing the will. Resets the socket after `withinMs`. */
  async close(withinMs = 500): Promise<void> {
    const wasUp = this.#isUp;
    this.#stopReconnecting();
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      timer = setTimeout(() => {
        this.#reset();
        // MQTT.js would wait forever for the acknowledgement of a subscription.
        resolve();
      }, withinMs);
      this.#client.end(!wasUp, () => resolve());
    });
    clearTimeout(timer);
  }

  /** Resets the connection without a DISCONNECT, as when a process is killed. */
  destroy(): void {
    this.#stopReconnecting();
    this.#client.end(true);
    this.#reset();
  }

  /** MQTT.js reports a ping as overdue twice in each keep-alive interval, until an answer arrives or the connection ends. */
  #watchPings(): void {
    const client = this.#client;
    const sendPing = client.sendPing.bind(client);
    const giveUp = client.onKeepaliveTimeout.bind(client);
    client.sendPing = () => {
      this.#patience?.pinged(performance.now());
      sendPing();
    };
    client.onKeepaliveTimeout = () => {
      // The broker expects packets meanwhile.
      if (this.#patience?.isMoving(performance.now())) return sendPing();
      // MQTT.js would close the socket normally, after which it cannot be reset.
      this.#reset();
      giveUp();
    };
  }

  #reset(): void {
    if (this.#tcpSocket !== null && this.#socket !== null) resetSocket(this.#tcpSocket, this.#socket);
  }

  #stopReconnecting(): void {
    this.#isEnded = true;
    clearTimeout(this.#retry);
  }

  #options(): IClientOptions {
    const { name, keepAliveSeconds = 1 } = this.#settings;
    return {
      clientId: `${name}-${randomBytes(6).toString("hex")}`,
      protocolVersion: 4,
      clean: true,
      keepalive: keepAliveSeconds,
      reschedulePings: false,
      connectTimeout: connectTimeoutMs,
      reconnectPeriod: 0,
      queueQoSZero: false,
      resubscribe: false,
      // The cache holds all 65,536 two-byte lengths: 6 MB in every process, and a slow first packet.
      writeCache: false,
    };
  }

  #openSocket(client: MqttClient): Socket {
    const { url, keys, will, otherAddress } = this.#settings;
    const { port, protocol } = new URL(url);
    const host = hostIn(url);
    this.#number += 1;
    if (will !== undefined) {
      const { topic, payload } = will(this.#number);
      client.options.will = { topic, payload: Buffer.from(payload), qos: 0, retain: true };
    }
    this.#isFailureReported = false;
    const isSecure = protocol === "mqtts:";
    const target = (isSecure && this.#prefersOtherAddress ? otherAddress?.() : null) ?? host;
    const tcpSocket = connectTcp({
      host: target,
      port: Number(port || (isSecure ? 8883 : 1883)),
      noDelay: true,
      lookup: sharedLookup,
    });
    const socket = keys !== null && isSecure ? this.#startTls(tcpSocket, host, keys) : tcpSocket;
    // MQTT.js does not report most errors of the socket, such as a rejected certificate.
    socket.on("error", (error) => this.#onError(error));
    this.#reset();
    this.#tcpSocket = tcpSocket;
    this.#retryAfterMs = retryAfterMs;
    client.options.connectTimeout = this.#connectTimeoutMs;
    this.#connectTimeoutMs = connectTimeoutMs;
    // A name may have several addresses to try. A lookup that outlasts this attempt serves a later one.
    const unreachable = setTimeout(
      () => tcpSocket.destroy(new ObstacleError("no answer", { kind: "unanswered" })),
      isIP(target) === 0 ? connectTimeoutMs : tcpTimeoutMs,
    );
    tcpSocket.once("close", () => clearTimeout(unreachable));
    tcpSocket.once("connect", () => {
      clearTimeout(unreachable);
      this.#connectTimeoutMs = Math.min(2 * Number(client.options.connectTimeout), connectTimeoutMsMax);
    });
    this.#socket = socket;
    this.#patience = new PingPatience(socket);
    return socket;
  }

  #startTls(tcpSocket: Socket, host: string, keys: Keys): Socket {
    const socket = connectTls({ socket: tcpSocket, host, secureContext: secureContextOf(keys) });
    let presented: Partial<PeerCertificate> = {};
    let isReached = false;
    tcpSocket.once("connect", () => {
      isReached = true;
    });
    // Node's own listener closes the socket if it rejects the certificate, which cannot be read after that.
    socket.prependOnceListener("secure", () => {
      presented = socket.getPeerCertificate();
      this.#foreignName = null;
    });
    const onEnd = (): void => {
      if (socket.authorizationError) this.#foreignName ??= foreignNameIn(presented, keys.authority);
      else if (!isReached) this.#foreignName = null;
    };
    return socket.once("error", onEnd).once("close", onEnd);
  }

  #onConnect(): void {
    this.#isUp = true;
    const nowMs = performance.now();
    if (nowMs - this.#upAtMs > firstRetryEveryMs) this.#retryAfterMs = firstRetryAfterMs;
    this.#upAtMs = nowMs;
    this.#connectTimeoutMs = connectTimeoutMs;
    this.#lastFailure = "";
    if (this.#subscriptions.size > 0) this.#client.subscribe([...this.#subscriptions], { qos: 0 });
    this.#settings.handlers.up(this.#number);
  }

  #onClose(): void {
    this.#reset();
    clearTimeout(this.#retry);
    if (!this.#isEnded) this.#retry = setTimeout(() => this.#client.connect(), anyOf(this.#retryAfterMs));
    if (!this.#isUp) {
      this.#prefersOtherAddress = !this.#prefersOtherAddress;
      if (!this.#isFailureReported && !this.#isEnded)
        this.#onError(new ObstacleError(closedDuringConnect, { kind: "closed" }), true);
      return;
    }
    this.#isUp = false;
    this.#settings.handlers.down();
  }

  #onError(error: Error, isAbsent = errorCode(error) === "ECONNREFUSED"): void {
    this.#isFailureReported = true;
    const { reason, obstacle } = this.#explain(error);
    if (reason === this.#lastFailure) return;
    this.#lastFailure = reason;
    this.#settings.handlers.failed?.(reason, isAbsent, obstacle);
  }

  #explain(error: Error): { readonly reason: string; readonly obstacle?: Obstacle } {
    if (this.#foreignName !== null) return { reason: `${printable(this.#foreignName)} answers with other keys` };
    const host = hostIn(this.#settings.url);
    if (isResolving(host))
      return { reason: `the name ${host} is slow to resolve, or unknown`, obstacle: { kind: "unresolved", host } };
    const reason = messageOf(error) || String(error);
    return error instanceof ObstacleError ? { reason, obstacle: error.obstacle } : { reason };
  }
}

/** A random duration within a range. */
function anyOf([fromMs, toMs]: Range): number {
  return fromMs + (toMs - fromMs) * Math.random();
}

const secureContexts = new WeakMap<Keys, SecureContext>();

/**
 * Parses keys. Cached, because that takes about 10 ms, and a broker that is down is retried many times a second.
 *
 * @throws if a text is not in PEM, or if the private key belongs to another certificate.
 */
export function secureContextOf(keys: Keys): SecureContext {
  const cached = secureContexts.get(keys);
  if (cached !== undefined) return cached;
  const { authority: ca, certificate: cert, privateKey: key } = keys;
  const context = createSecureContext({ ca, cert, key, minVersion: "TLSv1.2" });
  secureContexts.set(keys, context);
  return context;
}
