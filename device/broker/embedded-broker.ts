/**
 * Adrift's own broker: aedes with TCP_NODELAY, limits (`broker-limits.ts`) and, with keys, permissions
 * (`permissions.ts`). No client may crash the process, delay other clients or exhaust the memory.
 */

import { createServer as createHttpServer, type Server as HttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer as createTcpServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { createServer as createTlsServer, TLSSocket } from "node:tls";
import { Aedes, type AedesPublishPacket, type Client } from "aedes";
import { writeToStream } from "mqtt-packet";
import { createWebSocketStream, WebSocketServer } from "ws";
import { errorCode } from "../errors.ts";
import { parseTopic, topicsOf } from "../transport/topics.ts";
import { decodeWithhold, encodeWithheld } from "../transport/withhold-codec.ts";
import { BoundedStream } from "./bounded-stream.ts";
import { BrokerError, type BrokerSettings, type InProcessBroker } from "./broker.ts";
import { BrokerConnections } from "./broker-connections.ts";
import { brokerLimits } from "./broker-limits.ts";
import { ClientRegistry, type RegisteredClient } from "./client-registry.ts";
import { LocalClient } from "./local-client.ts";
import { isFromForeignPage, isFromForeignSite, requireKeysUnlessLoopback } from "./loopback.ts";
import { mayPublish, maySubscribe } from "./permissions.ts";
import { serveTime } from "./time-server.ts";
import { tlsOptions } from "./tls-options.ts";
import { Withholding } from "./withholding.ts";

/**
 * Starts a broker. Resolves when it accepts connections.
 *
 * @throws {BrokerError} if it cannot listen, or if it has no keys and the address is not loopback.
 */
export async function startBroker(settings: BrokerSettings): Promise<InProcessBroker> {
  requireKeysUnlessLoopback(settings, settings.keys !== null);
  // Otherwise the encoder of aedes caches all 65,536 two-byte numbers, which takes 6 MB.
  writeToStream.cacheNumbers = false;
  const broker = new EmbeddedBroker(settings, await Aedes.createBroker(aedesOptions));
  try {
    return await broker.start();
  } catch (error) {
    await broker.close();
    throw error;
  }
}

const aedesOptions = {
  /** No limit on messages in flight, since `BoundedStream` limits the bytes that wait for each reader. */
  concurrency: 0,
  connectTimeout: brokerLimits.connectTimeoutMs,
  maxInflightInbound: brokerLimits.inFlightMax,
  maxTopicLevels: 16,
};

class EmbeddedBroker {
  readonly #settings: BrokerSettings;
  readonly #aedes: Aedes;
  readonly #servers: Server[] = [];
  readonly #connections: BrokerConnections;
  readonly #clients: ClientRegistry;
  readonly #withholding = new Withholding(() => this.#publishWithheld(null));
  #isClosing = false;

  constructor(settings: BrokerSettings, aedes: Aedes) {
    this.#settings = settings;
    this.#aedes = aedes;
    storeImmediately(aedes);
    this.#clients = new ClientRegistry(settings);
    this.#connections = new BrokerConnections((event) => this.#log(event));
    this.#setHooks();
  }

  async start(): Promise<InProcessBroker> {
    const { host, port, webSocketPort } = this.#settings;
    await this.#subscribeToWithholdRequests();
    await serveTime(this.#aedes, this.#settings.cluster);
    return {
      port: await this.#listen(this.#tcpServer(), host, port),
      webSocketPort: webSocketPort === null ? null : await this.#listen(this.#webSocketServer(), host, webSocketPort),
      close: () => this.close(),
      admit: (name, receive) => this.#admit(name, receive),
    };
  }

  /** Stops like a killed process: publishes no wills and does not wait for clients. */
  async close(): Promise<void> {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#withholding.close();
    const closed = this.#servers.map((server) => new Promise((resolve) => server.close(resolve)));
    this.#connections.resetAll();
    await Promise.all([...closed, new Promise<void>((resolve) => this.#aedes.close(resolve))]);
  }

  #tcpServer(): Server {
    const { keys } = this.#settings;
    const receive = (socket: Socket): void => this.#receive(socket, socket);
    if (keys === null) return this.#queuedServer(receive);
    const server = createTlsServer(tlsOptions(keys), receive).on("tlsClientError", this.#onTlsError);
    return this.#queuedServer((socket) => void server.emit("connection", socket));
  }

  /** Accepts connections, and calls `begin` with each when it may be set up. */
  #queuedServer(begin: (socket: Socket) => void): Server {
    return createTcpServer({ noDelay: true }, (socket) => this.#connections.queue(socket, () => begin(socket)));
  }

  #webSocketServer(): HttpServer {
    const { keys } = this.#settings;
    const times = {
      headersTimeout: brokerLimits.connectTimeoutMs,
      requestTimeout: brokerLimits.connectTimeoutMs,
      connectionsCheckingInterval: brokerLimits.connectTimeoutMs / 2,
    };
    const server =
      keys === null
        ? createHttpServer({ noDelay: true, ...times })
        : createHttpsServer({ noDelay: true, ...times, ...tlsOptions(keys) }).on("tlsClientError", this.#onTlsError);
    server.on("connection", (socket: Socket) => this.#connections.add(socket));
    server.on("request", (_request, response) => {
      response.writeHead(426, { connection: "close", "content-type": "text/plain" });
      response.end("This is an MQTT broker. Open a WebSocket with the subprotocol mqtt.\n");
    });
    const webSockets = new WebSocketServer({
      server,
      maxPayload: 2 * brokerLimits.packetBytesMax,
      perMessageDeflate: false,
      handleProtocols: (offered) => (offered.has("mqtt") ? "mqtt" : false),
      verifyClient: ({ req }, accept) => {
        const isForeign = (keys === null ? isFromForeignPage : isFromForeignSite)(req.headers);
        if (isForeign) this.#log(`rejected a web page of ${req.headers.origin ?? req.headers.host}`);
        accept(!isForeign, 403);
      },
    });
    // The WebSocket server repeats errors of the HTTP server, which `#listen` handles.
    webSockets.on("error", () => {});
    webSockets.on("connection", (webSocket, request) =>
      this.#receive(createWebSocketStream(webSocket), request.socket),
    );
    return server;
  }

  async #listen(server: Server, host: string, port: number): Promise<number> {
    await new Promise<void>((resolve, reject) => {
      server.once("error", (error) => reject(whyNotListening(error, this.#settings.name, host, port)));
      server.listen({ host, port }, resolve);
    });
    server.on("error", (error) => this.#log(error.message));
    this.#servers.push(server);
    return (server.address() as AddressInfo).port;
  }

  /** Accepts an MQTT client. `transport` is the socket itself or a WebSocket on it. */
  #receive(transport: Duplex, socket: Socket): void {
    const { cluster, boards, keys } = this.#settings;
    const stream = new BoundedStream(transport, (reason) => this.#connections.reset(socket, reason));
    stream.on("error", () => {});
    const client = this.#aedes.handle(stream);
    // aedes restarts its keep-alive only with a whole packet, which takes longer than that on a slow link.
    stream.onPartialPacket = () => Reflect.get(client, "_keepaliveTimer")?.refresh();
    const principal = keys === null ? null : { cluster, boards, name: certifiedName(socket) };
    this.#clients.add(client, { socket, stream, principal });
    client.once("connected", () => {
      this.#connections.finishSetup(socket);
      this.#log(`${client.id} connected`);
    });
  }

  #admit(name: string, receive: (topic: string, payload: Buffer) => void): LocalClient {
    const { cluster, boards, keys } = this.#settings;
    return new LocalClient({
      aedes: this.#aedes,
      principal: keys === null ? null : { cluster, boards, name },
      receive,
      isWithheld: (topic) => this.#isWithheld(topic),
      log: (event) => this.#log(event),
    });
  }

  readonly #onTlsError = (error: Error, socket: TLSSocket): void => {
    this.#log(`rejected a client without a valid certificate: ${socket.authorizationError ?? error.message}`);
  };

  #log(event: string): void {
    this.#settings.log?.(event);
  }

  #setHooks(): void {
    const aedes = this.#aedes;
    // Without a listener, an error would end the process.
    aedes.addListener("error", (error: Error) => this.#log(error.message));
    aedes.on("clientError", (client, error) => this.#log(`disconnected ${client.id}: ${error.message}`));
    aedes.on("connectionError", (_client, error) => this.#log(`rejected a client: ${error.message}`));
    aedes.on("keepaliveTimeout", (client) => this.#reset(client, "keep-alive timeout"));
    aedes.preConnect = (_client, packet, callback) => {
      // Without persistent sessions, a board that reconnects receives no outdated messages.
      packet.clean = true;
      // The sessions, delayed wills and properties of MQTT 5 would escape the limits. aedes has no option to refuse it.
      if (packet.protocolVersion === 5) Object.assign(packet, { protocolVersion: unknownVersion });
      callback(null, true);
    };
    aedes.authenticate = (client, _name, _password, callback) => {
      const refusal = this.#clients.admit(client);
      callback(refusal === null ? null : Object.assign(new Error(refusal), { returnCode: serverUnavailable }), true);
    };
    aedes.authorizePublish = (client, packet, callback) => {
      const isForbidden =
        this.#isClosing || (client !== null && !this.#mayPublish(client, packet.topic, packet.retain));
      if (client !== null) this.#chargeBoardRequest(client, packet.topic, packet.payload.length);
      callback(isForbidden ? new Error(`may not publish to ${packet.topic}`) : null);
    };
    aedes.authorizeSubscribe = (client, subscription, callback) => {
      const isPermitted = this.#maySubscribe(client, subscription.topic);
      if (!isPermitted) this.#log(`${client.id} may not subscribe to ${subscription.topic}`);
      callback(null, isPermitted ? subscription : null);
    };
    aedes.on("unsubscribe", (filters, client) => {
      for (const filter of filters) this.#clients.get(client)?.filters.delete(filter);
    });
    aedes.authorizeForward = (client, packet) => {
      if (this.#isWithheld(packet.topic)) return null;
      const receiver = this.#clients.get(client);
      return receiver === undefined || this.#mayDeliver(receiver, packet.topic, packet.payload.length) ? packet : null;
    };
  }

  /** The client's stream has already charged these bytes once. */
  #chargeBoardRequest(client: Client, topic: string, bytes: number): void {
    const account = this.#clients.get(client)?.stream.account ?? null;
    if (account === null || parseTopic(this.#settings.cluster, topic)?.kind !== "boardRequest") return;
    account.chargeSent((brokerLimits.boardRequestWeight - 1) * bytes, 0);
  }

  #mayDeliver({ stream: { account, waitingBytes }, reserve }: RegisteredClient, topic: string, bytes: number): boolean {
    if (account !== null) return account.mayDeliver(bytes, waitingBytes);
    if (waitingBytes < brokerLimits.waitingRequestBytesMax) {
      reserve.caughtUp();
      return true;
    }
    const parsed = parseTopic(this.#settings.cluster, topic);
    if (parsed?.kind === "request" || parsed?.kind === "boardRequest") return reserve.take(parsed.client, bytes);
    return bytes <= brokerLimits.largePayloadBytesMin;
  }

  /** Handles the controller's requests to withhold messages: see `withhold-codec.ts`. */
  async #subscribeToWithholdRequests(): Promise<void> {
    const { name, cluster } = this.#settings;
    const receive = (packet: { readonly payload: string | Buffer }, done: () => void): void => {
      const request = decodeWithhold(packet.payload.toString());
      if (request.ok) {
        this.#withholding.apply(request.value);
        this.#publishWithheld(request.value.number);
      } else {
        this.#log(`dropped an invalid request to withhold messages: ${request.detail}`);
      }
      done();
    };
    await new Promise<void>((resolve) => this.#aedes.subscribe(topicsOf(cluster).withhold(name), receive, resolve));
  }

  #isWithheld(topic: string): boolean {
    if (this.#withholding.isEmpty) return false;
    const parsed = parseTopic(this.#settings.cluster, topic);
    return parsed !== null && "from" in parsed && this.#withholding.withholds(parsed.from, parsed.to);
  }

  #publishWithheld(answers: number | null): void {
    if (this.#isClosing) return;
    const { name, cluster } = this.#settings;
    const payload = encodeWithheld({ from: name, answers, pairs: this.#withholding.pairs() });
    const topic = topicsOf(cluster).withheld(name);
    this.#aedes.publish({ cmd: "publish", qos: 0, dup: false, retain: true, topic, payload }, () => {});
  }

  #reset(client: Client, reason: string): void {
    const registered = this.#clients.get(client);
    if (registered !== undefined) this.#connections.reset(registered.socket, reason);
  }

  #maySubscribe(client: Client, filter: string): boolean {
    const registered = this.#clients.get(client);
    if (registered === undefined) return false;
    const { principal, filters, stream } = registered;
    // One packet can hold thousands of filters, so each filter is charged like a packet.
    stream.account?.chargeSent(0, 1);
    if (filters.size >= brokerLimits.filtersMax) return false;
    if (principal !== null && !maySubscribe(principal, filter)) return false;
    filters.add(filter);
    return true;
  }

  #mayPublish(client: Client, topic: string, retained: boolean): boolean {
    if (topic.startsWith("$")) return false;
    if (this.#settings.keys === null) return true;
    const principal = this.#clients.get(client)?.principal ?? null;
    return principal !== null && mayPublish(principal, topic, retained);
  }
}

/** CONNACK's return code "server unavailable" (MQTT 3.1.1, §3.2.2.3). */
const serverUnavailable = 3;

/** aedes answers it with "unacceptable protocol version", on which a client can fall back to MQTT 3.1.1. */
const unknownVersion = 0;

/** The common name; `""`, which has no permissions, if the certificate has none or several. */
function certifiedName(socket: Socket): string {
  const name: unknown = socket instanceof TLSSocket ? socket.getPeerCertificate().subject?.CN : undefined;
  return typeof name === "string" ? name : "";
}

/** Why a server cannot listen, by the operating system's code. */
const listenProblems: Readonly<Record<string, string>> = {
  EADDRINUSE: "another program uses it. Stop that program, or choose another port.",
  EADDRNOTAVAIL: "no network interface of this machine has this address. Choose one that `ip address` lists.",
  EACCES:
    "ports below 1024 need root privileges, and Windows reserves some others. Choose another port from 1024 to 65535.",
  ENOTFOUND: "this host name cannot be resolved. Use an IP address.",
};

function whyNotListening(error: Error, name: string, host: string, port: number): BrokerError {
  const problem = listenProblems[errorCode(error)] ?? error.message;
  return new BrokerError(`broker ${name} cannot listen on ${host} port ${port}: ${problem}`);
}

/** The part of aedes that its types omit. */
type Persistence = { storeRetained(packet: AedesPublishPacket): { then(onStored: () => void): void } };

/**
 * Lets aedes continue with a retained message as soon as it is in memory. With a promise, a later message would overtake it,
 * and aedes drops an overtaken message as a duplicate.
 */
function storeImmediately(aedes: Aedes): void {
  const { persistence } = aedes as unknown as { readonly persistence: Persistence };
  const store = persistence.storeRetained.bind(persistence);
  persistence.storeRetained = (packet) => {
    void store(packet);
    // biome-ignore lint/suspicious/noThenProperty: aedes calls only `then`, which here does not wait.
    return { then: (onStored) => onStored() };
  };
}
