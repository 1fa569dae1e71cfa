/** A simulated client: draws operations, sends requests, and records the history. */

import { type Call, type CallOutcome, createClient, type SingleClient } from "../../device/client/client.ts";
import { type KeyValueOperation, keyValueCall } from "../../device/client/key-value-call.ts";
import { refusalErrors } from "../../device/machine/refusal.ts";
import type { Random } from "../../device/random.ts";
import type { Reply, Request } from "../../device/transport/protocol.ts";
import { type EventQueue, noTicket, type Ticket } from "../kernel/queue.ts";
import type { HistoryEvent } from "./history.ts";
import { drawThinkUs, OperationSource, type Workload } from "./workload.ts";

/** The settings of a simulated client. */
export type SimClientSettings = {
  readonly name: string;
  readonly queue: EventQueue;
  readonly random: Random;
  readonly workload: Workload;
  /** The maximum number of pending operations. Each is of another process in the history. */
  readonly pendingMax: number;
  /** A session that needs no entry in the log. Without one, the client registers. */
  readonly session?: number | undefined;
  readonly publish: (request: Request) => void;
  readonly record: (event: HistoryEvent) => void;
};

/** A pending operation of a client. */
type Open = {
  readonly process: string;
  readonly operation: KeyValueOperation;
  readonly sinceUs: number;
  readonly onOutcome: (outcome: CallOutcome) => void;
};

/** How long a session lasts in a world without a workload, where a person may wait long between two writes. */
export const quietSessionMs = 86_400_000;
const openSessionEveryUs = 50_000;

/** The board whose reply completed an operation; empty after a timeout. */
type AnsweredBy = Pick<HistoryEvent, "board">;

/** One client. After an indefinite outcome a new process in the history takes the place of the old one. */
export class SimClient {
  readonly name: string;
  readonly #settings: SimClientSettings;
  readonly #client: SingleClient;
  readonly #operations: OperationSource;
  /** The processes without a pending operation. */
  readonly #idle: string[];
  #processes = 1;
  /** By the client's handle, the oldest first. */
  readonly #open = new Map<number, Open>();
  /** The calls that are not in the history, by the client's handle. */
  readonly #calls = new Map<number, (outcome: CallOutcome) => void>();
  #working = false;
  #begun: Ticket = noTicket;
  #wakeAtUs = Number.POSITIVE_INFINITY;
  #wake: Ticket = noTicket;
  #replacement: ((reply: Reply) => void) | null = null;
  #answered = 0;

  constructor(settings: SimClientSettings) {
    const { name, random, workload, pendingMax } = settings;
    this.name = name;
    this.#idle = [name];
    this.#settings = settings;
    this.#client = createClient({
      name,
      random,
      session: settings.session,
      options: {
        deadlineUs: workload.timeoutUs,
        attemptTimeoutUs: workload.retryAfterUs,
        outstandingMax: pendingMax,
        ...(workload.clients === 0 && { sessionIdleUsMax: quietSessionMs * 1_000 }),
      },
    });
    this.#operations = new OperationSource(workload, name, random);
  }

  /** Starts the workload: as many operations at once as may be pending, at the workload's rate. */
  startWork(): void {
    this.#working = true;
    this.#scheduleNext();
  }

  /** Opens a session as soon as there is a leader, so that a later write is a single entry. */
  openSession(): void {
    const { queue } = this.#settings;
    if (this.#client.openSession(queue.nowUs)) return;
    this.#settle();
    queue.at(queue.nowUs + openSessionEveryUs, () => this.openSession());
  }

  /** Stops the workload. Pending operations continue. */
  stopWork(): void {
    this.#working = false;
  }

  /** The number of answered operations. */
  get answered(): number {
    return this.#answered;
  }

  /** Whether no operation is pending. */
  get isQuiet(): boolean {
    return this.#open.size === 0;
  }

  /** The start time of the oldest pending operation, if any. */
  get openSinceUs(): number | null {
    const [oldest] = this.#open.values();
    return oldest?.sinceUs ?? null;
  }

  /**
   * Lets another client implementation use this client's connections: `onReply` gets all replies; returns `publish`.
   */
  replaceWith(onReply: (reply: Reply) => void): (request: Request) => void {
    this.#replacement = onReply;
    return this.#settings.publish;
  }

  /** Handles a reply from `board`. */
  receive(reply: Reply, board: string): void {
    if (this.#replacement !== null) {
      this.#replacement(reply);
      return;
    }
    this.#client.receive(reply, this.#settings.queue.nowUs);
    this.#settle({ board });
  }

  /** Starts an operation and later calls `onOutcome`. Returns false if too many operations are pending. */
  begin(operation: KeyValueOperation, onOutcome: (outcome: CallOutcome) => void = () => undefined): boolean {
    const { queue, workload, pendingMax } = this.#settings;
    if (this.#open.size >= pendingMax) return false;
    const process = this.#idle.pop() ?? this.#newProcess();
    const handle = this.#client.submit(keyValueCall(operation, workload.readMode), queue.nowUs);
    this.#open.set(handle, { process, operation, sinceUs: queue.nowUs, onOutcome });
    this.#record("invoke", process, operation, {});
    this.#settle();
    return true;
  }

  /** Sends a call that is not recorded in the history, and later calls `onOutcome`. */
  submit(call: Call, onOutcome: (outcome: CallOutcome) => void): void {
    this.#calls.set(this.#client.submit(call, this.#settings.queue.nowUs), onOutcome);
    this.#settle();
  }

  #newProcess(): string {
    this.#processes += 1;
    return `${this.name}.${this.#processes}`;
  }

  #scheduleNext(): void {
    const { queue, random, workload, pendingMax } = this.#settings;
    const at = queue.nowUs + drawThinkUs(random, workload, pendingMax);
    queue.cancel(this.#begun);
    this.#begun = queue.schedule(at, this.#onNext, 0, 0);
  }

  readonly #onNext = (): void => {
    this.#begun = noTicket;
    if (!this.#working) return;
    for (let left = this.#settings.pendingMax; left > 0; left -= 1) this.begin(this.#operations.next());
    this.#scheduleNext();
  };

  readonly #onWake = (): void => {
    this.#wakeAtUs = Number.POSITIVE_INFINITY;
    this.#wake = noTicket;
    this.#client.tick(this.#settings.queue.nowUs);
    this.#settle();
  };

  #settle(by: AnsweredBy = {}): void {
    const { requests, finished } = this.#client.drain();
    for (const request of requests) this.#settings.publish(request);
    for (const { handle, outcome } of finished) this.#finish(handle, outcome, by);
    this.#arm();
  }

  #finish(handle: number, outcome: CallOutcome, by: AnsweredBy): void {
    const onCall = this.#calls.get(handle);
    if (onCall !== undefined) {
      this.#calls.delete(handle);
      onCall(outcome);
      return;
    }
    const open = this.#open.get(handle);
    if (open === undefined) return;
    this.#open.delete(handle);
    const { process, operation, onOutcome } = open;
    // After an unknown outcome, this process must not invoke again.
    if (outcome.type !== "info") this.#idle.push(process);
    onOutcome(outcome);
    switch (outcome.type) {
      case "ok":
        this.#answered += 1;
        if (operation.op === "read") this.#operations.saw(operation.key, outcome.result);
        this.#record("ok", process, operation, { result: outcome.result, ...by });
        return;
      case "fail":
        // A full cluster commits its refusals, and a client may happen to draw only writes.
        if (outcome.error === refusalErrors.full) this.#answered += 1;
        this.#record("fail", process, operation, by);
        return;
      case "info":
        this.#record("info", process, operation, by);
        return;
      default:
        outcome satisfies never;
    }
  }

  #record(
    type: HistoryEvent["type"],
    process: string,
    operation: KeyValueOperation,
    more: Pick<HistoryEvent, "result" | "board">,
  ): void {
    const { queue, record } = this.#settings;
    record(Object.assign({ process, type }, operation, more, { atUs: queue.nowUs }));
  }

  /** Schedules the client's next wake-up. An earlier one that is already scheduled stays. */
  #arm(): void {
    const { queue } = this.#settings;
    const nextUs = this.#client.nextDeadlineUs() ?? Number.POSITIVE_INFINITY;
    if (nextUs >= this.#wakeAtUs) return;
    queue.cancel(this.#wake);
    this.#wakeAtUs = Math.max(nextUs, queue.nowUs);
    this.#wake = queue.schedule(this.#wakeAtUs, this.#onWake, 0, 0);
  }
}
