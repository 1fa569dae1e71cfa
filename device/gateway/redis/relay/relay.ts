/**
 * Stands between a board's port and its server, so that a client may use any board. The server gets the connections of
 * all boards while this board leads. A standby passes its clients' bytes to the leader and back.
 *
 * A connection is *held* until a leader has accepted it, and survives changes of the leader meanwhile. After that it is
 * closed when the leader changes or a message is lost, since its commands may or may not have been executed.
 * A *listener* for Sentinel's events is served by its own board, and outlasts all leaders.
 */

import { type ClosingCause, reportClosing } from "../../closing.ts";
import type { AddressedMessage, Gateway, GatewayHost, GatewayMessage, Peer, PortEffects } from "../../gateway.ts";
import { waitingBytesLimit, waitingBytesMax } from "../../port-limits.ts";
import type { Arrival } from "../backend.ts";
import { clientsMaxFor, tooManyClients } from "../clients-max.ts";
import { bytesOf } from "../resp/index.ts";
import type { RedisRules } from "../rules.ts";
import { Greeting } from "./greeting.ts";
import { emptyMessage, endNumber, headerOf } from "./header.ts";
import { type Endpoint, Link } from "./link.ts";
import { Stream } from "./stream.ts";

/** The board that leads the cache, and its token. */
export type Leader = { readonly board: string; readonly token: number };

/** Settings of a relay. */
export type RelaySettings = Pick<GatewayHost, "name" | "board" | "isCongested" | "hasTime" | "memoryBytes" | "warn"> & {
  /** Handles connections on this board. It must ask the relay's `isCongested`, not the port's. */
  readonly server: Pick<Gateway, "mayRead" | "receive" | "ended" | "disconnected"> & {
    connected(id: number, peer: Peer, nowUs: number, arrival?: Arrival): void;
  };
  readonly rules: Pick<RedisRules, "dropsAbandoned">;
  /**
   * How long a held connection's first request waits for a leader. Then the server gets the connection although this
   * board does not lead, and should answer at once. The connection is closed when another board's leader is in reach.
   */
  readonly holdUs: () => number;
};

/** What the relay's board must do. */
export type RelayEffects = PortEffects & { readonly messages: readonly AddressedMessage[] };

/** The leader numbers the connections of standbys from here on, far above those of its port. */
const firstRemoteId = 1_000_000_000_000;

/** The pause after a link has ended. A new leader refuses links until it has applied its own election. */
const retryUs = 10_000;

/** A known leader has at least this long to accept a connection, whatever `holdUs` returns. */
const acceptUs = 300_000;

/**
 * TCP does not show whether a client has closed its connection or only its sending side. One that still reads, as `nc -N`
 * does, sends its end right behind its requests. One that has waited this long has run into its timeout.
 */
const abandonedUs = 100_000;

/** The routes of one board's connections. */
export class Relay {
  readonly #settings: RelaySettings;
  #leader: Leader | null = null;
  /** The connections of the port that the server has. */
  readonly #local = new Map<number, Peer>();
  /** Those of them that only listen for Sentinel's events. */
  readonly #listeners = new Set<number>();
  /** The connections of the port that are listeners, or may become one. */
  readonly #greetings = new Map<number, Greeting>();
  /** All other connections of the port: held, or accepted by the leader. */
  readonly #clients = new Map<number, Stream>();
  /** The held connections. */
  readonly #held = new Set<Stream>();
  /** Those of them that have sent something, and when they first did; the oldest first. */
  readonly #waitingSinceUs = new Map<Stream, number>();
  /** The link to the leader. Every held connection is offered on it. */
  #uplink: Link | null = null;
  #uplinkAtUs = 0;
  #uplinks = 0;
  /** The link of each standby, and their connections by the server's ids. Empty unless this board leads. */
  readonly #downlinks = new Map<string, Link>();
  readonly #remote = new Map<number, { readonly stream: Stream; readonly link: Link }>();
  #nextRemoteId = firstRemoteId;
  #send: PortEffects["send"][number][] = [];
  #close: number[] = [];
  #messages: AddressedMessage[] = [];
  #nowUs = 0;

  constructor(settings: RelaySettings) {
    this.#settings = settings;
  }

  /** Sets the leader according to this board's state; `null`: none. Cheap if it is the same as before. */
  follow(leader: Leader | null, nowUs: number): void {
    if (leader?.token === this.#leader?.token && leader?.board === this.#leader?.board) return;
    const hasLed = this.#leads();
    this.#leader = leader;
    for (const link of this.#links()) this.#end(link, nowUs);
    this.#uplinkAtUs = nowUs;
    if (hasLed) this.#closeLocal();
    if (this.#leads()) for (const stream of this.#held) this.#serveHere(stream, nowUs);
  }

  connected(id: number, peer: Peer, nowUs: number): void {
    this.#greetings.set(id, new Greeting());
    if (this.#leads()) {
      this.#local.set(id, peer);
      this.#settings.server.connected(id, peer, nowUs);
      return;
    }
    if (this.#clients.size + this.#local.size >= clientsMaxFor(this.#settings.memoryBytes)) {
      this.#send.push({ connection: id, bytes: bytesOf(`-${tooManyClients}\r\n`) });
      this.#refuse(id, peer, "tooMany");
      return;
    }
    const stream = new Stream(id, id, peer);
    this.#clients.set(id, stream);
    this.#held.add(stream);
    this.#uplink?.offer(stream);
  }

  mayRead(id: number): boolean {
    if (this.#local.has(id)) return this.#settings.server.mayRead(id);
    return (this.#clients.get(id)?.outgoingBytes ?? 0) < waitingBytesMax;
  }

  receive(id: number, bytes: Uint8Array, nowUs: number): void {
    const stream = this.#clients.get(id);
    if (stream === undefined && !this.#local.has(id)) return;
    const greeting = this.#greetings.get(id);
    const purpose = greeting?.add(bytes);
    if (purpose === "listener") this.#listeners.add(id);
    if (purpose === "other") this.#endGreeting(id);
    if (stream === undefined) {
      this.#settings.server.receive(id, bytes, nowUs);
    } else if (greeting !== undefined && purpose === "listener") {
      this.#serveHere(stream, nowUs, greeting);
    } else {
      if (this.#held.has(stream) && !this.#waitingSinceUs.has(stream)) this.#waitingSinceUs.set(stream, nowUs);
      stream.add(bytes);
      this.#uplink?.changed(stream);
    }
  }

  /** A held connection that seems abandoned is answered here, so that no later leader executes its commands. */
  ended(id: number, nowUs: number): void {
    if (this.#local.has(id)) this.#settings.server.ended?.(id, nowUs);
    const stream = this.#clients.get(id);
    if (stream === undefined) return;
    stream.isEnding = true;
    if (this.#held.has(stream) && stream.outgoingBytes === 0) this.#port.close(stream);
    else if (nowUs - (this.#waitingSinceUs.get(stream) ?? nowUs) >= abandonedUs) this.#serveHere(stream, nowUs);
    else this.#uplink?.changed(stream);
  }

  /** Drops the bytes that were not sent yet. */
  disconnected(id: number): void {
    this.#endGreeting(id);
    if (this.#local.delete(id)) this.#settings.server.disconnected(id);
    const stream = this.#clients.get(id);
    if (stream !== undefined && (this.#settings.rules.dropsAbandoned() || !this.#held.has(stream)))
      this.#forget(stream);
  }

  /** Whether a connection of the server would have too much unsent output with `furtherBytes` more. */
  isCongested(id: number, furtherBytes: number): boolean {
    if (id < firstRemoteId) return this.#settings.isCongested(id, furtherBytes);
    return (this.#remote.get(id)?.stream.outgoingBytes ?? 0) + furtherBytes > waitingBytesMax;
  }

  /** Handles a message of another board's relay. Its bytes are passed on in `wake`, which becomes due. */
  message(from: string, message: GatewayMessage, nowUs: number): void {
    this.#nowUs = nowUs;
    const header = headerOf(message);
    if (header === null) return;
    if (header.number === 1 && this.#leads() && header.token === this.#leader?.token) {
      this.#accept(from, header.link, nowUs);
    }
    const link = this.#uplink?.board === from ? this.#uplink : this.#downlinks.get(from);
    if (link?.id !== header.link) {
      if (header.number > 0) this.#sendEnd(from, header.link);
    } else if (header.number === endNumber || !link.receive(header, message.body, nowUs)) {
      this.#end(link, nowUs);
    } else if (link === this.#uplink) {
      this.#closeLocal();
    }
  }

  nextWakeUs(): number {
    let nextUs = this.#uplink === null && this.#needsUplink() ? this.#uplinkAtUs : Number.POSITIVE_INFINITY;
    for (const link of this.#links()) nextUs = Math.min(nextUs, link.nextWakeUs(this.#nowUs));
    const [sinceUs] = this.#waitingSinceUs.values();
    return sinceUs === undefined ? nextUs : Math.min(nextUs, sinceUs + this.#holdUs());
  }

  /** Passes received bytes to the server and the port, and handles deadlines. Call before the server's drain. */
  wake(nowUs: number): void {
    for (const link of this.#links()) {
      link.deliver(nowUs, this.#settings.hasTime);
      if (link.isOverdue(nowUs) || (link === this.#uplink && link.isUnused(nowUs))) this.#end(link, nowUs);
    }
    for (const [stream, sinceUs] of this.#waitingSinceUs) {
      if (nowUs < sinceUs + this.#holdUs()) break;
      this.#serveHere(stream, nowUs);
    }
  }

  /** Routes the server's output, and returns the effects since the last call. */
  drain(output: PortEffects, nowUs: number): RelayEffects {
    this.#nowUs = nowUs;
    for (const item of output.send) {
      if (item.connection < firstRemoteId) this.#send.push(item);
      else this.#sendRemote(item.connection, item.bytes);
    }
    for (const id of output.close) {
      if (this.#local.has(id)) this.#close.push(id);
      const remote = this.#remote.get(id);
      if (remote === undefined) continue;
      remote.stream.isClosedHere = true;
      remote.link.changed(remote.stream);
    }
    if (this.#uplink === null && nowUs >= this.#uplinkAtUs && this.#needsUplink()) this.#openUplink();
    for (const link of this.#links()) link.flush(nowUs, this.#messages);
    const effects = { send: this.#send, close: this.#close, messages: this.#messages };
    [this.#send, this.#close, this.#messages] = [[], [], []];
    return effects;
  }

  #leads(): boolean {
    return this.#leader?.board === this.#settings.board;
  }

  #links(): Iterable<Link> {
    return this.#uplink === null ? this.#downlinks.values() : [this.#uplink];
  }

  #holdUs(): number {
    return Math.max(this.#settings.holdUs(), this.#leader === null ? 0 : acceptUs);
  }

  /** A standby that serves other connections than listeners needs the link too, to notice that the leader is in reach. */
  #needsUplink(): boolean {
    return this.#leader !== null && !this.#leads() && this.#held.size + this.#local.size > this.#listeners.size;
  }

  #openUplink(): void {
    if (this.#leader === null) return;
    this.#uplinks += 1;
    const { board, token } = this.#leader;
    this.#uplink = new Link(`${this.#settings.name}.${this.#uplinks}`, board, token, this.#port);
    for (const stream of this.#held) this.#uplink.offer(stream);
  }

  readonly #port: Endpoint = {
    open: () => null,
    accepted: (stream) => this.#release(stream),
    mayTake: ({ connection }) => !this.#settings.isCongested(connection, 0),
    take: ({ connection }, bytes) => {
      if (this.#greetings.get(connection)?.replied(bytes) === false) this.#endGreeting(connection);
      this.#send.push({ connection, bytes });
    },
    close: (stream) => {
      this.#endGreeting(stream.connection);
      this.#close.push(stream.connection);
      this.#forget(stream);
    },
  };

  /** Starts a standby's link, in the place of its earlier one. */
  #accept(board: string, id: string, nowUs: number): void {
    const earlier = this.#downlinks.get(board);
    if (earlier !== undefined) this.#end(earlier, nowUs);
    const { server } = this.#settings;
    const link: Link = new Link(id, board, null, {
      open: (streamId, peer, atUs) => {
        const stream = new Stream(streamId, this.#nextRemoteId, peer);
        this.#nextRemoteId += 1;
        this.#remote.set(stream.connection, { stream, link });
        server.connected(stream.connection, peer, atUs, { via: board });
        return stream;
      },
      accepted: () => undefined,
      mayTake: ({ connection }) => server.mayRead(connection),
      take: ({ connection }, bytes, atUs) => {
        if (bytes.length === 0) server.ended?.(connection, atUs);
        else server.receive(connection, bytes, atUs);
      },
      close: (stream) => this.#closeRemote(stream),
    });
    this.#downlinks.set(board, link);
  }

  #sendRemote(id: number, bytes: Uint8Array): void {
    const remote = this.#remote.get(id);
    if (remote === undefined) return;
    const { stream, link } = remote;
    stream.add(bytes);
    link.changed(stream);
    if (stream.outgoingBytes <= waitingBytesLimit) return;
    reportClosing(this.#settings, stream.peer, "slowReader");
    link.remove(stream);
    this.#closeRemote(stream);
  }

  /** Ends a link, and closes its connections except the held ones. */
  #end(link: Link, nowUs: number): void {
    this.#sendEnd(link.board, link.id);
    if (link === this.#uplink) {
      this.#uplink = null;
      this.#uplinkAtUs = nowUs + retryUs;
      for (const stream of link.streams.values()) {
        if (this.#held.has(stream)) continue;
        reportClosing(this.#settings, stream.peer, "leaderChanged");
        this.#port.close(stream);
      }
    } else {
      this.#downlinks.delete(link.board);
      for (const stream of link.streams.values()) this.#closeRemote(stream);
    }
  }

  #sendEnd(to: string, link: string): void {
    this.#messages.push({ to, ...emptyMessage(link, endNumber, 0) });
  }

  /** Gives the server a held connection, or a listener whose greeting a leader may have answered. */
  #serveHere(stream: Stream, nowUs: number, greeting?: Greeting): void {
    const { connection, peer } = stream;
    const { server } = this.#settings;
    this.#forget(stream);
    this.#local.set(connection, peer);
    server.connected(connection, peer, nowUs, { answered: greeting?.answered ?? 0 });
    for (const bytes of greeting?.chunks ?? stream.take(stream.outgoingBytes)) server.receive(connection, bytes, nowUs);
    if (stream.isEnding) server.ended?.(connection, nowUs);
  }

  #endGreeting(id: number): void {
    this.#greetings.delete(id);
    this.#listeners.delete(id);
  }

  #closeLocal(): void {
    for (const [id, peer] of this.#local) {
      if (this.#listeners.has(id)) continue;
      this.#refuse(id, peer, "leaderChanged");
      this.disconnected(id);
    }
  }

  #refuse(id: number, peer: Peer, cause: ClosingCause): void {
    reportClosing(this.#settings, peer, cause);
    this.#close.push(id);
  }

  #closeRemote({ connection }: Stream): void {
    if (this.#remote.delete(connection)) this.#settings.server.disconnected(connection);
  }

  #forget(stream: Stream): void {
    this.#release(stream);
    this.#clients.delete(stream.connection);
    this.#uplink?.remove(stream);
  }

  #release(stream: Stream): void {
    this.#held.delete(stream);
    this.#waitingSinceUs.delete(stream);
  }
}
