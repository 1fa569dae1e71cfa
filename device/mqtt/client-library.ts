/**
 * The client's API of promises, on top of the state machines in `device/client`. It passes replies and time to them,
 * publishes their requests, and settles the promises. Requests of one turn of the event loop are sent in one payload.
 */

import { checkCall } from "../client/check-call.ts";
import { type Call, type CallOutcome, type Client, clientOptions, type FinishedCall } from "../client/client.ts";
import { Inquiries, type Inquiry } from "../client/inquiries.ts";
import { type Fenced, type KeyValueOperation, keyValueCall } from "../client/key-value-call.ts";
import { createClientPool, requestNumberStride } from "../client/pool.ts";
import type { ClientPort } from "../client/port.ts";
import type { Json } from "../json.ts";
import type { Random } from "../random.ts";
import type { AnyRequest } from "../transport/envelope.ts";
import type { ReadMode, Reply } from "../transport/protocol.ts";
import { DefiniteError, resultOf } from "./client-errors.ts";
import { type CoordinationSession, openClientSession, type SessionOptions } from "./client-session.ts";
import { ClientTree, type TreeNodes } from "./client-tree.ts";
import { RecipeDriver } from "./recipe-driver.ts";

/**
 * A client of a cluster. Every operation takes effect at most once, even if it is sent repeatedly.
 *
 * Concurrent operations take effect in any order: await one before you start another that must follow it. An operation
 * rejects with a `DefiniteError` if it had no effect, and with an `IndefiniteError` if that is unknown. With the `fence` of
 * a lock, it has no effect once the lock is lost.
 */
export type ClusterClient = {
  /** The client's name in the cluster's topics. */
  readonly name: string;
  /** Returns the value of a key, `null` if there is none. Reads are `linearizable` by default. */
  read(key: string, options?: { readonly mode?: ReadMode }): Promise<Json>;
  write(key: string, value: Json, options?: Fenced): Promise<void>;
  /** Replaces the value with `next` if it equals `expected` (`null`: no value). Returns whether it did. */
  cas(key: string, expected: Json, next: Json, options?: Fenced): Promise<boolean>;
  /** Appends to a string. */
  append(key: string, text: string, options?: Fenced): Promise<void>;
  /** Adds to a number. Returns the sum. */
  add(key: string, number: number, options?: Fenced): Promise<number>;
  /** Deletes a key. Returns whether it existed. */
  delete(key: string, options?: Fenced): Promise<boolean>;
  /** The nodes of the tree, which ZooKeeper's clients see too. */
  readonly tree: TreeNodes;
  /** Opens a session for locks and elections. */
  openSession(options?: SessionOptions): Promise<CoordinationSession>;
  /** Sends a call to any of the cluster's state machines. Never rejects: failures are in the outcome. */
  submit(call: Call): Promise<CallOutcome>;
  /** Sends an inquiry to one board, or an operator's request to the leader. Rejects like the operations. */
  inquire(inquiry: Inquiry): Promise<Json>;
  /** Closes the connections. Pending operations reject. */
  close(): Promise<void>;
};

/** The library's connections, clock and timer. */
export type ClientLibraryPort = ClientPort & { close(): Promise<void> };

/** The timeouts and limits of a client. */
export type ClientLimits = {
  /** How long an operation may take in total. Default: 5 s. */
  readonly deadlineMs?: number;
  /** How long to wait for a reply before the first retry. Default: 300 ms. */
  readonly retryAfterMs?: number;
  /** How many operations may be in flight; further ones are queued. Default: 1,024. */
  readonly inFlightMax?: number;
};

/** Settings of `ClientLibrary`. */
export type ClientLibrarySetup = ClientLimits & {
  readonly name: string;
  readonly port: ClientLibraryPort;
  readonly random: Random;
  /** The first request number: random, below 2^50, to distinguish this client from an earlier one of the same name. */
  readonly firstRequest: number;
};

/** How many operations may be queued. Further ones fail, to slow down a program that exceeds the cluster's rate. */
const waitingMax = 100_000;

const defaultInFlightMax = 1_024;

/** The `ClusterClient` for Node and for simulated benches. The port decides where it runs. */
export class ClientLibrary implements ClusterClient {
  readonly name: string;
  readonly tree: TreeNodes;
  readonly #port: ClientLibraryPort;
  readonly #calls: Client;
  readonly #inquiries: Inquiries;
  readonly #recipes: RecipeDriver;
  readonly #random: Random;
  readonly #waitingForCalls = new Map<number, (outcome: CallOutcome) => void>();
  readonly #waitingForInquiries = new Map<number, (outcome: CallOutcome) => void>();
  #isSettling = false;
  #isClosed = false;

  constructor(setup: ClientLibrarySetup) {
    const { name, port, random, firstRequest, deadlineMs, retryAfterMs, inFlightMax = defaultInFlightMax } = setup;
    const deadlineUs = deadlineMs === undefined ? clientOptions.deadlineUs : Math.round(1_000 * deadlineMs);
    const attemptTimeoutUs =
      retryAfterMs === undefined ? clientOptions.attemptTimeoutUs : Math.round(1_000 * retryAfterMs);
    this.name = name;
    this.#port = port;
    this.#random = random.fork("sessions");
    this.#recipes = new RecipeDriver({
      submit: (call) => this.submit(call),
      nowUs: () => port.nowUs(),
      onPause: () => this.#settleLater(),
    });
    this.tree = new ClientTree(this.#recipes);
    this.#inquiries = new Inquiries({
      name,
      random: random.fork("inquiries"),
      firstRequest,
      timing: { ...clientOptions, attemptTimeoutUs },
      deadlineUs,
    });
    this.#calls = createClientPool({
      name,
      random: random.fork("calls"),
      firstRequest: firstRequest + requestNumberStride,
      inFlightMax,
      options: { deadlineUs, waitingMax, attemptTimeoutUs },
    });
  }

  async read(key: string, { mode = "linearizable" }: { readonly mode?: ReadMode } = {}): Promise<Json> {
    return await this.#operate({ op: "read", key }, mode);
  }

  async write(key: string, value: Json, options?: Fenced): Promise<void> {
    await this.#operate({ op: "write", key, value, ...options });
  }

  async cas(key: string, expected: Json, next: Json, options?: Fenced): Promise<boolean> {
    return (await this.#operate({ op: "cas", key, value: [expected, next], ...options })) === true;
  }

  async append(key: string, text: string, options?: Fenced): Promise<void> {
    await this.#operate({ op: "append", key, value: text, ...options });
  }

  async add(key: string, number: number, options?: Fenced): Promise<number> {
    return Number(await this.#operate({ op: "add", key, value: number, ...options }));
  }

  async delete(key: string, options?: Fenced): Promise<boolean> {
    return (await this.#operate({ op: "delete", key, ...options })) === true;
  }

  openSession(options: SessionOptions = {}): Promise<CoordinationSession> {
    return openClientSession(this.#recipes, this.#random, options);
  }

  submit(call: Call): Promise<CallOutcome> {
    const fault = this.#isClosed ? "The client is closed." : checkCall(call);
    if (fault !== null) return Promise.resolve({ type: "fail", error: `Never sent: ${fault}` });
    return new Promise((resolve) => {
      this.#waitingForCalls.set(this.#calls.submit(call, this.#port.nowUs()), resolve);
      this.#settleLater();
    });
  }

  async inquire(inquiry: Inquiry): Promise<Json> {
    if (this.#isClosed) throw new DefiniteError("Never sent: The client is closed.");
    const outcome = await new Promise<CallOutcome>((resolve) => {
      this.#waitingForInquiries.set(this.#inquiries.submit(inquiry, this.#port.nowUs()), resolve);
      this.#settleLater();
    });
    const { board, ask } = inquiry;
    const advice = "Check the status of the boards before you retry.";
    return board === null
      ? resultOf(outcome, ask.type, advice)
      : resultOf(outcome, `${ask.type} of ${board}`, advice, "failed");
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const waiting of [this.#waitingForCalls, this.#waitingForInquiries]) {
      for (const resolve of waiting.values())
        resolve({ type: "info", error: "The client was closed before a reply arrived." });
      waiting.clear();
    }
    this.#recipes.close();
    await this.#port.close();
  }

  /** Handles replies from boards. */
  receive(replies: readonly Reply[]): void {
    const nowUs = this.#port.nowUs();
    for (const reply of replies) {
      this.#calls.receive(reply, nowUs);
      this.#inquiries.receive(reply, nowUs);
    }
    this.#settleLater();
  }

  /** Retries all pending requests immediately. Call it when the leader or a connection has changed. */
  retrySoon(): void {
    const nowUs = this.#port.nowUs();
    this.#calls.retrySoon(nowUs);
    this.#inquiries.retrySoon(nowUs);
    this.#settleLater();
  }

  async #operate(operation: KeyValueOperation, mode?: ReadMode): Promise<Json> {
    const outcome = await this.submit(keyValueCall(operation, mode));
    const { op, key } = operation;
    const failed = op === "read" ? "failed" : "had no effect";
    return resultOf(outcome, `${op} ${key}`, `Read ${key} before you do it again.`, failed);
  }

  #settleLater(): void {
    if (this.#isSettling) return;
    this.#isSettling = true;
    this.#port.defer(this.#settle);
  }

  /** Publishes pending requests and settles the promises of finished calls. */
  readonly #settle = (): void => {
    this.#isSettling = false;
    if (this.#isClosed) return;
    const { requests, repeated, finished } = this.#calls.drain();
    const sentBefore = new Set(repeated);
    const fresh = requests.filter((request) => !sentBefore.has(request));
    this.#publish(fresh, null, false);
    this.#publish(repeated, null, true);
    const inquiries = this.#inquiries.drain();
    for (const { board, request } of inquiries.requests) this.#publish([request], board, true);
    resolveFinished(finished, this.#waitingForCalls);
    resolveFinished(inquiries.finished, this.#waitingForInquiries);
    const nextUs = Math.min(
      this.#calls.nextDeadlineUs() ?? Number.POSITIVE_INFINITY,
      this.#inquiries.nextDeadlineUs(),
      this.#recipes.nextWakeUs(),
    );
    if (nextUs !== Number.POSITIVE_INFINITY) this.#port.wakeAt(nextUs, this.#wake);
  };

  readonly #wake = (): void => {
    const nowUs = this.#port.nowUs();
    this.#calls.tick(nowUs);
    this.#inquiries.tick(nowUs);
    this.#recipes.wake(nowUs);
    this.#settle();
  };

  #publish(requests: readonly AnyRequest[], board: string | null, again: boolean): void {
    if (requests.length > 0) this.#port.publish(requests, { board, again });
  }
}

function resolveFinished(
  finished: readonly FinishedCall[],
  waiting: Map<number, (outcome: CallOutcome) => void>,
): void {
  for (const { handle, outcome } of finished) {
    waiting.get(handle)?.(outcome);
    waiting.delete(handle);
  }
}
