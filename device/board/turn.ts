/** Schedules a board's inputs and its clients' requests within each turn of the event loop. */

/** Serves clients until this time. Returns the milliseconds until there is more to do. */
export type ServeClients = (untilMs: number) => number;

/** The time for clients in each turn. Much shorter than an election timeout, which is 300 ms on a LAN. */
const clientsMsMax = 8;

/**
 * Batches inputs. The first input of a turn is processed immediately, so that a single message is never delayed. All
 * others of the turn are processed together at its end, so that under load their outputs share payloads.
 *
 * Clients are served after the messages of other boards, for a limited time in each turn. The rest waits for the next
 * turn, behind new messages of other boards, so that clients cannot delay heartbeats for long.
 */
export class Turn {
  readonly #handle: (inputs: readonly (() => void)[]) => void;
  readonly #serve: ServeClients;
  #waiting: (() => void)[] = [];
  #isUnderWay = false;
  #clientsWait = false;
  #timer: NodeJS.Timeout | undefined;

  /** @param handle processes a batch of inputs */
  constructor(handle: (inputs: readonly (() => void)[]) => void, serve: ServeClients) {
    this.#handle = handle;
    this.#serve = serve;
  }

  /** Adds an input, such as a received message. */
  input(input: () => void): void {
    if (this.#isUnderWay) this.#waiting.push(input);
    else this.#begin([input]);
  }

  /** Requests that clients are served in this turn or the next. */
  serveClients(): void {
    this.#clientsWait = true;
    if (!this.#isUnderWay) this.#begin([this.#serveSome]);
  }

  #begin(inputs: readonly (() => void)[]): void {
    this.#isUnderWay = true;
    setImmediate(this.#end);
    this.#handle(inputs);
  }

  readonly #end = (): void => {
    const inputs = this.#waiting;
    this.#waiting = [];
    if (this.#clientsWait) inputs.push(this.#serveSome);
    // The turn lasts through this call: the board's own broker may deliver a message in it, which must not overtake these.
    if (inputs.length > 0) this.#handle(inputs);
    this.#isUnderWay = this.#clientsWait || this.#waiting.length > 0;
    if (this.#isUnderWay) setImmediate(this.#end);
  };

  readonly #serveSome = (): void => {
    const againMs = this.#serve(performance.now() + clientsMsMax);
    this.#clientsWait = againMs === 0;
    clearTimeout(this.#timer);
    if (againMs === 0 || againMs === Number.POSITIVE_INFINITY) return;
    this.#timer = setTimeout(() => this.serveClients(), againMs).unref();
  };
}
