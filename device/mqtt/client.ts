/**
 * A client of a cluster over MQTT.
 *
 * ```ts
 * import { connect } from "adrift-raft/client";
 *
 * const client = await connect({ cluster: "five-boards", brokers: ["mqtt://127.0.0.1:1883"] });
 * await client.write("x", 1);
 * await client.cas("x", 1, 2); // true
 * await client.close();
 * ```
 */

import { randomBytes, randomInt, X509Certificate } from "node:crypto";
import { messageOf } from "../errors.ts";
import { createRandom } from "../random.ts";
import type { FlightRecord } from "../transport/envelope.ts";
import { decodeEvent } from "../transport/event-codec.ts";
import type { GatewayHead } from "../transport/gateway-codec.ts";
import { isSignal, SignalReader } from "../transport/lanes/signals.ts";
import { decodePeer } from "../transport/peer-codec.ts";
import type { PeerMessage } from "../transport/protocol.ts";
import { decodeReplies } from "../transport/reply-codec.ts";
import { clientNamePattern, namePattern, parseTopic, topicsOf } from "../transport/topics.ts";
import { type BrokerStanding, ClientBrokers } from "./client-brokers.ts";
import { ConnectError } from "./client-errors.ts";
import { ClientLibrary, type ClientLimits, type ClusterClient } from "./client-library.ts";
import { createNodePort } from "./client-port.ts";
import { Statuses, type StatusListener } from "./client-statuses.ts";
import { secureContextOf } from "./connection.ts";
import { GatewayWatch } from "./gateway-watch.ts";
import { namesResolved } from "./host-names.ts";
import type { Keys } from "./keys.ts";
import type { Obstacle } from "./obstacle.ts";
import { commonNameOf } from "./read-keys.ts";
import { localNetworkAdvice, mdnsAdvice } from "./system-advice.ts";

export type { Call, CallOutcome } from "../client/client.ts";
export type { TreeChange } from "../client/coordination/changes.ts";
export type { SessionState } from "../client/coordination/session.ts";
export type { Inquiry } from "../client/inquiries.ts";
export type { Fence, Fenced } from "../client/key-value-call.ts";
export { ConnectError, DefiniteError, IndefiniteError } from "./client-errors.ts";
export type { CoordinationSession, Lock, SessionOptions } from "./client-session.ts";
export { ChangesLostError, type TreeNode, type TreeNodes } from "./client-tree.ts";
export type { BrokerStanding, ClusterClient, Keys, StatusListener };

/** Options of `connect`. */
export type ConnectOptions = ClientLimits & {
  /** The cluster's name: its topics begin with `adrift/<cluster>/`. */
  readonly cluster: string;
  /** All brokers of the bench: `mqtt://host:port`, or `mqtts://host:port` with keys. One of them must be up. */
  readonly brokers: readonly string[];
  /** Default: the common name of the certificate; without keys, a random name. */
  readonly name?: string;
  readonly keys?: Keys;
  /** How long to wait for the first broker. Default: `deadlineMs`, whose own default starts after the lookup of names. */
  readonly connectWithinMs?: number;
};

/** A cluster client that is connected over MQTT. */
export type ConnectedClient = ClusterClient & {
  /** All brokers, and whether the client is connected to each. */
  brokers(): readonly BrokerStanding[];
  /** The board that sent the latest reply; `null` before the first one. */
  answeredBy(): string | null;
  /** Calls the listener with all known board statuses, then with each new one. Returns a function that removes it. */
  onStatus(listener: StatusListener): () => void;
  /** Calls the listener when a broker connects or disconnects. Returns a function that removes it. */
  onBroker(listener: BrokerListener): () => void;
  /** Subscribes to the boards' events, and calls the listener with each new record of a board's flight recorder. */
  onEvent(listener: EventListener): void;
  /** Subscribes to the messages between boards, which only the controller may do on a bench with keys. */
  onPeerMessage(listener: PeerMessageListener): void;
  /** Likewise for the messages between the boards' gateways. The listener receives no bodies, and under load only samples. */
  onGatewayMessage(listener: (head: GatewayHead) => void): void;
};

/** Called when a broker connects or disconnects. */
export type BrokerListener = (brokerUrl: string, isUp: boolean) => void;

/** Called with each event, once for each broker that delivers it. */
export type EventListener = (board: string, record: FlightRecord) => void;

/** Called with each message that a board sent to another, as far as it reached a broker. */
export type PeerMessageListener = (message: PeerMessage) => void;

const defaultDeadlineMs = 5_000;

/** The first request number is random below this, so that boards distinguish successive clients of one name. */
const firstRequestMax = 281_474_976_710_655;

/**
 * Connects to a cluster. Resolves when the first broker is connected. The other brokers connect in the background, and
 * each reconnects by itself.
 *
 * @throws {ConnectError} if an option is invalid, or if no broker is connected in time.
 */
export async function connect(options: ConnectOptions): Promise<ConnectedClient> {
  const { cluster, brokers: urls, keys = null, deadlineMs = defaultDeadlineMs, connectWithinMs = deadlineMs } = options;
  if (keys !== null) validateKeys(keys);
  const name = options.name ?? (keys === null ? `c-${randomBytes(6).toString("hex")}` : certifiedName(keys));
  const problem = problemOf(options, name);
  if (problem !== null) throw new ConnectError("options", problem);

  const statuses = new Statuses(cluster);
  const brokerListeners = new Set<BrokerListener>();
  const eventListeners: EventListener[] = [];
  const messageListeners: PeerMessageListener[] = [];
  const gatewayWatch = new GatewayWatch((isSubscribed) => {
    clientBrokers[isSubscribed ? "subscribe" : "unsubscribe"](topicsOf(cluster).allGateways);
  });
  let answeredBy: string | null = null;
  const clientBrokers = new ClientBrokers({
    cluster,
    urls,
    name,
    keys,
    leadersBroker: () => statuses.leadersBroker,
    boards: () => statuses.onlineBoards,
    handlers: {
      reply(payload) {
        const decoded = decodeReplies(payload, { client: name });
        if (!decoded.ok) return;
        answeredBy = decoded.value.from;
        library.receive(decoded.value.replies);
      },
      report(topic, payload, from) {
        if (statuses.receive(topic, payload, from)) library.retrySoon();
        receiveOther(topic, payload);
      },
      changed(url, isUp) {
        library.retrySoon();
        for (const listener of brokerListeners) listener(url, isUp);
      },
    },
  });
  const library = new ClientLibrary({
    ...options,
    name,
    port: createNodePort(clientBrokers),
    random: createRandom(randomBytes(16).toString("hex")),
    firstRequest: randomInt(1, firstRequestMax),
  });

  const signalReaders = new Map<string, SignalReader>();

  /** Joins a payload between boards that is sent in pieces. Returns an empty text before its last one. */
  function wholePayload(topic: string, payload: string): string {
    const bytes = Buffer.from(payload, "latin1");
    if (!isSignal(bytes)) return payload;
    const reader = signalReaders.get(topic) ?? new SignalReader();
    signalReaders.set(topic, reader);
    const read = reader.read(bytes);
    return read.ok && read.value.whole !== null ? Buffer.from(read.value.whole).toString("latin1") : "";
  }

  function receiveOther(topic: string, payload: string): void {
    const parsed = parseTopic(cluster, topic);
    gatewayWatch.tick(performance.now());
    if (parsed?.kind === "event") {
      const decoded = decodeEvent(payload, parsed);
      if (decoded.ok) for (const listener of eventListeners) listener(parsed.board, decoded.value.record);
    } else if (parsed?.kind === "raft") {
      const decoded = decodePeer(wholePayload(topic, payload), parsed);
      if (!decoded.ok) return;
      for (const message of decoded.value.messages) for (const listener of messageListeners) listener(message);
    } else if (parsed?.kind === "gateway") gatewayWatch.receive(payload, parsed);
  }

  const client = Object.assign(library, {
    brokers: () => clientBrokers.brokers,
    answeredBy: () => answeredBy,
    onStatus: (listener: StatusListener) => statuses.addListener(listener),
    onBroker(listener: BrokerListener) {
      brokerListeners.add(listener);
      return () => brokerListeners.delete(listener);
    },
    onEvent(listener: EventListener) {
      eventListeners.push(listener);
      clientBrokers.subscribe(topicsOf(cluster).allEvents);
    },
    onPeerMessage(listener: PeerMessageListener) {
      messageListeners.push(listener);
      clientBrokers.subscribe(topicsOf(cluster).allRaft);
    },
    onGatewayMessage: (listener: (head: GatewayHead) => void) => gatewayWatch.addListener(listener),
  });
  // A lookup alone can take as long as the default, so only a limit that the caller chose includes it.
  const isDefault = options.connectWithinMs === undefined && deadlineMs === defaultDeadlineMs;
  if (await isUpInTime(client, connectWithinMs, namesResolved(isDefault ? urls : []))) return client;
  const brokers = client.brokers();
  const { obstacles } = clientBrokers;
  await client.close();
  throw connectError(cluster, brokers, obstacles, connectWithinMs);
}

function isUpInTime(client: ConnectedClient, withinMs: number, start: Promise<void>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = start.then(() => setTimeout(() => end(false), withinMs));
    const stop = client.onBroker((_url, isUp) => isUp && end(true));
    function end(isUp: boolean): void {
      stop();
      void timer.then(clearTimeout);
      resolve(isUp);
    }
  });
}

function connectError(
  cluster: string,
  brokers: readonly BrokerStanding[],
  obstacles: readonly Obstacle[],
  withinMs: number,
): ConnectError {
  const failures = brokers.map(({ url, failure }) => `${url} (${failure === "" ? "no answer" : failure})`).join("; ");
  if (brokers.some(({ foreignName }) => foreignName !== undefined)) {
    const cause =
      "A certificate is from another authority: these are the keys of another bench, or one side has missed a change of keys.";
    return new ConnectError("unreachable", `No broker of ${cluster} accepts these keys: ${failures}. ${cause}`, true);
  }
  const isClosed = obstacles.some(({ kind }) => kind === "closed") || closedByBroker.test(failures);
  const closing = isClosed
    ? " A broker that closes connections may be full, or may require the keys of its bench."
    : "";
  const advice =
    mdnsAdvice(failures, obstacles) ?? "Check that the brokers are running and that this machine can reach them.";
  return new ConnectError(
    "unreachable",
    `No broker of ${cluster} could be reached within ${withinMs} ms: ${failures}.${closing} ${advice}${localNetworkAdvice(failures)}`,
  );
}

/** Matches Node's errors that mean that the broker was reached and closed the connection. */
const closedByBroker = /ECONNRESET|EPIPE/;

/** What is wrong with the options; `null` if nothing is. */
function problemOf({ cluster, brokers, keys }: ConnectOptions, name: string): string | null {
  if (!namePattern.test(cluster)) return `${JSON.stringify(cluster)} is not a valid cluster name.`;
  if (!clientNamePattern.test(name)) {
    return `${JSON.stringify(name)} is not a valid client name: use up to 64 letters, digits, dots, hyphens and underscores.`;
  }
  if (brokers.length === 0) return "No broker is given: add at least one, such as mqtt://127.0.0.1:1883.";
  for (const url of brokers) {
    const protocol = URL.canParse(url) ? new URL(url).protocol : null;
    if (protocol !== "mqtt:" && protocol !== "mqtts:") {
      return `${JSON.stringify(url)} is not the URL of a broker: write mqtt://HOST:PORT, or mqtts://HOST:PORT with keys.`;
    }
    if (protocol === "mqtts:" && keys === undefined) return `${url} requires keys, but none are given.`;
    if (protocol === "mqtt:" && keys !== undefined) {
      return `${url} is not encrypted, but keys are given: write mqtts://HOST:PORT.`;
    }
  }
  return null;
}

/** Brokers with keys permit a client to publish only under its certificate's common name. */
function certifiedName({ certificate }: Keys): string {
  const name = commonNameOf(new X509Certificate(certificate));
  if (name !== "") return name;
  throw new ConnectError("options", "The certificate has no common name, which the client needs as its name.");
}

function validateKeys(keys: Keys): void {
  try {
    secureContextOf(keys);
  } catch (error) {
    const reason = messageOf(error);
    throw new ConnectError("options", `The keys are invalid (${reason}): pass the contents of the three PEM files.`);
  }
}
