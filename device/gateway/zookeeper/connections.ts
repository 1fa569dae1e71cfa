/** The connections of a gateway: which session each one has, what is sent to it, and when it is closed. */

import { type ClosingCause, reportClosing } from "../closing.ts";
import type { Peer, PortEffects } from "../gateway.ts";
import { Connection } from "./connection.ts";
import type { GatewaySettings } from "./settings.ts";
import { Statistics } from "./statistics.ts";

/** How long a client may take to send its first frame. */
const greetingUsMax = 10_000_000;

/** The connections that are not closed. */
export class Connections {
  readonly statistics = new Statistics();
  readonly #frameBytesMax: number;
  readonly #onClosed: (connection: Connection) => void;
  readonly #host: Pick<GatewaySettings, "warn">;
  readonly #byId = new Map<number, Connection>();
  readonly #bySession = new Map<number, Connection>();
  /** The connections without a first frame, the oldest first, and when they are closed. */
  readonly #greetings = new Map<Connection, number>();
  readonly #withOutput = new Set<Connection>();
  /** When the requests arrived that were answered since the last `drain`. */
  #answeredUs: number[] = [];
  #send: PortEffects["send"][number][] = [];
  #close: number[] = [];

  /** @param onClosed Called once for each connection, whichever side has closed it. */
  constructor(frameBytesMax: number, onClosed: (connection: Connection) => void, host: Pick<GatewaySettings, "warn">) {
    this.#host = host;
    this.#frameBytesMax = frameBytesMax;
    this.#onClosed = onClosed;
  }

  get(id: number): Connection | undefined {
    return this.#byId.get(id);
  }

  ofSession(session: number): Connection | undefined {
    return this.#bySession.get(session);
  }

  all(): readonly Connection[] {
    return [...this.#byId.values()];
  }

  withSession(): readonly Connection[] {
    return [...this.#bySession.values()];
  }

  get hasSessions(): boolean {
    return this.#bySession.size > 0;
  }

  /** When `closeSilent` must next be called. */
  get greetingDeadlineUs(): number {
    const [deadlineUs = Number.POSITIVE_INFINITY] = this.#greetings.values();
    return deadlineUs;
  }

  /** Adds a connection whose client has sent nothing yet. */
  add(id: number, peer: Peer, nowUs: number): void {
    const connection = new Connection(id, peer, this.#frameBytesMax);
    this.#byId.set(id, connection);
    this.#greetings.set(connection, nowUs + greetingUsMax);
  }

  /** The client has asked for a session. */
  setOpening(connection: Connection): void {
    this.#greetings.delete(connection);
    connection.state = "opening";
  }

  /** The client has got a session. The previous connection of that session is closed. */
  setOpen(connection: Connection, session: number): void {
    const previous = this.#bySession.get(session);
    if (previous !== undefined) this.close(previous, "sessionEnded");
    connection.state = "open";
    connection.session = session;
    this.#bySession.set(session, connection);
  }

  countReceived(connection: Connection): void {
    this.statistics.received += 1;
    connection.received += 1;
  }

  /** Returns where to write one frame for a client. It is never sent if the connection is closed, since that has lost its events. */
  outputOf(connection: Connection): Connection["output"] {
    if (connection.state === "closed") return connection.output;
    this.#withOutput.add(connection);
    this.statistics.sent += 1;
    connection.sent += 1;
    return connection.output;
  }

  /** Returns where to write the response to a client's oldest unanswered request. */
  responseTo(connection: Connection): Connection["output"] {
    const { first } = connection.arrivalsUs;
    if (first !== undefined) this.#answeredUs.push(first);
    connection.arrivalsUs.removeFirst();
    return this.outputOf(connection);
  }

  /** Closes the connections whose first frame is overdue. */
  closeSilent(nowUs: number): void {
    for (const [connection, deadlineUs] of this.#greetings) if (nowUs >= deadlineUs) this.close(connection, "idle");
  }

  /** Closes a connection after some last bytes. Default: its unsent output. */
  closeAfter(
    connection: Connection,
    cause: ClosingCause | "asked",
    bytes: Uint8Array = connection.output.take(),
  ): void {
    this.#send.push({ connection: connection.id, bytes });
    this.close(connection, cause);
  }

  /** Closes a connection, and discards its unsent output. */
  close(connection: Connection, cause: ClosingCause | "asked"): void {
    if (connection.state === "closed") return;
    if (cause !== "asked") reportClosing(this.#host, connection, cause);
    this.#close.push(connection.id);
    this.remove(connection);
  }

  /** Removes a connection that its client has closed. */
  remove(connection: Connection): void {
    connection.state = "closed";
    this.#byId.delete(connection.id);
    this.#greetings.delete(connection);
    if (this.ofSession(connection.session) === connection) this.#bySession.delete(connection.session);
    this.#withOutput.delete(connection);
    this.#onClosed(connection);
  }

  /** Returns what the host must send and close. The output of a connection is kept while `maySend` returns false. */
  drain(nowUs: number, maySend: (connection: Connection) => boolean): PortEffects {
    for (const arrivalUs of this.#answeredUs) this.statistics.addResponse(nowUs - arrivalUs);
    this.#answeredUs = [];
    for (const connection of this.#withOutput) {
      if (!maySend(connection)) continue;
      this.#withOutput.delete(connection);
      this.#send.push({ connection: connection.id, bytes: connection.output.take() });
    }
    const effects = { send: this.#send, close: this.#close };
    this.#send = [];
    this.#close = [];
    return effects;
  }
}
