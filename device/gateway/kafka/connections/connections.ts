/** Serves the connections of one board in turns, and sends their responses as fast as each client reads. */

import { type ClosingCause, reportClosing } from "../../closing.ts";
import type { GatewayHost, Peer, PortEffects } from "../../gateway.ts";
import { type ApiName, decodeRequest, type KafkaRequest } from "../codec/index.ts";
import { lackOf } from "../lacks.ts";
import { connectionsMaxFor, limits } from "../limits.ts";
import { Connection, type OpenRequest } from "./connection.ts";

/** What handles each kind of request. */
export type Handlers = { readonly [Name in ApiName]: (request: OpenRequest<Name>) => void };

/** What the connections need. */
export type ConnectionsSettings = Pick<GatewayHost, "isCongested" | "hasTime" | "warn" | "memoryBytes" | "onLack"> & {
  readonly handlers: Handlers;
  /** Called before each valid request is handled. */
  readonly onRequest: () => void;
  /** Called once for each connection, whichever side has closed it. */
  readonly onClosed: (id: number) => void;
};

/** How often idle connections are looked for, and how often stalled ones while memory is scarce. */
const sweepUs = 60_000_000;
const scarceSweepUs = 250_000;

/** The connections of one board. The methods mean what those of `Gateway` do. */
export class Connections {
  readonly #settings: ConnectionsSettings;
  readonly #byId = new Map<number, Connection>();
  /** Those whose next request may begin, in the order of their turns. */
  readonly #withWork = new Set<Connection>();
  /** Those that have changed since the last `drain`. */
  readonly #changed = new Set<Connection>();
  /** Those whose output waits until the client has read. */
  readonly #congested = new Set<Connection>();
  /** Those that the port must close after the next `drain`. */
  #closed: number[] = [];
  /** The sum of `countedBytes`. */
  #totalBytes = 0;
  #sweptUs = 0;

  constructor(settings: ConnectionsSettings) {
    this.#settings = settings;
  }

  /** Whether the connections hold little enough for further large responses. */
  get hasRoom(): boolean {
    return this.#totalBytes < limits.scarceBytes;
  }

  peerOf(id: number): Peer | undefined {
    return this.#byId.get(id)?.peer;
  }

  connected(id: number, peer: Peer, nowUs: number): void {
    const connection = new Connection(id, peer, nowUs, this.#onChange);
    this.#byId.set(id, connection);
    const max = connectionsMaxFor(this.#settings.memoryBytes);
    if (this.#byId.size > max) this.#drop(connection, "tooMany", `This board already has ${max} connections`);
  }

  mayRead(id: number): boolean {
    return this.#byId.get(id)?.wantsBytes ?? true;
  }

  /** Handles the first requests at once, unless the connection already waits for its turn. */
  receive(id: number, bytes: Uint8Array, nowUs: number): void {
    const connection = this.#byId.get(id);
    if (connection === undefined || connection.isEnding) return;
    connection.activeUs = nowUs;
    connection.add(bytes);
    if (!this.#withWork.has(connection)) this.#serve(connection);
    const length = connection.splitter.refusedLength;
    if (length !== null)
      connection.finish(
        this.#settings,
        "malformed",
        `A request declares ${length} bytes; the limit is ${limits.frameBytes}`,
      );
    this.#onChange(connection);
    this.#keepWithinLimit();
  }

  /** Complete requests are still handled: with `acks=0`, a producer leaves as soon as it has sent them. */
  ended(id: number): void {
    const connection = this.#byId.get(id);
    if (connection === undefined) return;
    connection.isEnding = true;
    this.#onChange(connection);
  }

  disconnected(id: number): void {
    const connection = this.#byId.get(id);
    if (connection === undefined) return;
    this.#byId.delete(id);
    for (const set of [this.#withWork, this.#changed, this.#congested]) set.delete(connection);
    this.#totalBytes -= connection.countedBytes;
    connection.close();
    this.#settings.onClosed(id);
  }

  /** 0 if `serve` or `drain` has something to do now. */
  nextWakeUs(): number {
    if (this.#withWork.size + this.#changed.size + this.#closed.length > 0) return 0;
    for (const { id } of this.#congested) if (!this.#settings.isCongested(id, 0)) return 0;
    return this.#nextSweepUs();
  }

  /** Handles waiting requests while the board has time, and closes the connections that hold too much or are idle. */
  serve(nowUs: number): void {
    if (nowUs >= this.#nextSweepUs()) this.#sweep(nowUs);
    this.#keepWithinLimit();
    for (const connection of this.#withWork) {
      this.#withWork.delete(connection);
      this.#serve(connection);
      this.#keepWithinLimit();
      if (!this.#settings.hasTime()) return;
    }
  }

  /** Returns the output. Handles no request. */
  drain(nowUs: number): PortEffects {
    const send: PortEffects["send"][number][] = [];
    for (const connection of this.#congested) {
      if (!this.#settings.isCongested(connection.id, 0)) this.#changed.add(connection);
    }
    for (const connection of this.#changed) {
      this.#changed.delete(connection);
      this.#flush(connection, send, nowUs);
      if (connection.isDone) this.#drop(connection, "finished");
      else if (connection.hasWork(this.hasRoom)) this.#withWork.add(connection);
    }
    const close = this.#closed;
    this.#closed = [];
    return { send, close };
  }

  /** Handles one share of a connection's requests. */
  #serve(connection: Connection): void {
    for (let count = 0; connection.hasWork(this.hasRoom); count += 1) {
      if (count === limits.shareRequests || (count > 0 && !this.#settings.hasTime())) {
        this.#withWork.add(connection);
        return;
      }
      const frame = connection.takeFrame();
      const decoded = decodeRequest(frame);
      const lack = this.#settings.onLack && lackOf(decoded);
      if (lack) this.#settings.onLack?.(lack);
      if (decoded.kind === "refused") connection.finish(this.#settings, "unsupported", decoded.reason);
      else if (decoded.kind === "tooNew") connection.answer(decoded.response);
      else this.#handle(connection, decoded.request, frame.length + decoded.items * limits.itemBytes);
      this.#onChange(connection);
    }
  }

  #handle<Name extends ApiName>(connection: Connection, request: KafkaRequest<Name>, bytes: number): void {
    this.#settings.onRequest();
    const handler: Handlers[Name] = this.#settings.handlers[request.name];
    handler(connection.open(request, bytes + limits.frameOverheadBytes));
  }

  /** Appends as much output as the client takes. */
  #flush(connection: Connection, send: PortEffects["send"][number][], nowUs: number): void {
    const { id } = connection;
    for (let sentBytes = 0; connection.hasOutput && !this.#settings.isCongested(id, sentBytes);) {
      const bytes = connection.takeOutput();
      if (bytes.length > 0) send.push({ connection: id, bytes });
      sentBytes += bytes.length;
      connection.activeUs = nowUs;
    }
    if (connection.hasOutput) this.#congested.add(connection);
    else this.#congested.delete(connection);
    this.#count(connection);
  }

  readonly #onChange = (connection: Connection): void => {
    if (connection.isClosed) return;
    this.#changed.add(connection);
    this.#count(connection);
  };

  #count(connection: Connection): void {
    this.#totalBytes += connection.heldBytes - connection.countedBytes;
    connection.countedBytes = connection.heldBytes;
  }

  #keepWithinLimit(): void {
    while (this.#totalBytes > limits.totalBytes) {
      const largest = [...this.#byId.values()].reduce((a, b) => (b.countedBytes > a.countedBytes ? b : a));
      this.#drop(
        largest,
        "memory",
        `All connections hold more than ${limits.totalBytes} bytes, and this one holds the most`,
      );
    }
  }

  #nextSweepUs(): number {
    if (this.#byId.size === 0) return Number.POSITIVE_INFINITY;
    return this.#sweptUs + (this.hasRoom ? sweepUs : scarceSweepUs);
  }

  #sweep(nowUs: number): void {
    this.#sweptUs = nowUs;
    const isScarce = !this.hasRoom;
    const shareBytes = limits.scarceBytes / this.#byId.size;
    for (const connection of this.#byId.values()) {
      const silentUs = nowUs - connection.activeUs;
      const isLarge = connection.countedBytes >= shareBytes;
      if (isScarce && isLarge && silentUs >= limits.stalledUs) {
        this.#drop(
          connection,
          "memory",
          "Memory is scarce, and this connection holds a large request or response for too long",
        );
      } else if (silentUs >= limits.idleUs && !connection.isParked) {
        this.#drop(connection, "idle");
      }
    }
  }

  /** Closes a connection without its unsent responses. `finished`: its client has ended it, or the cause is logged. */
  #drop(connection: Connection, cause: ClosingCause | "finished", detail?: string): void {
    if (cause !== "finished") reportClosing(this.#settings, connection.peer, cause, detail);
    this.#closed.push(connection.id);
    this.disconnected(connection.id);
  }
}
