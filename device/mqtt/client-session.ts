/** Sessions and locks of the client library, with promises. */

import { acquireLock, type Contender, releaseLock, untilLost } from "../client/coordination/lock.ts";
import { openSession, type Session, type SessionState } from "../client/coordination/session.ts";
import type { Fence } from "../client/key-value-call.ts";
import type { Random } from "../random.ts";
import { DefiniteError } from "./client-errors.ts";
import { dataOf } from "./client-tree.ts";
import type { RecipeDriver } from "./recipe-driver.ts";

/** Settings of a session. */
export type SessionOptions = {
  /**
   * How long the cluster waits for a silent client before it gives its locks to others, at least 1,000. Default: 10,000.
   * The client stops relying on its locks after two thirds of that time.
   */
  readonly timeoutMs?: number;
};

/** Called with each new state. */
export type StateListener = (state: SessionState) => void;

/** A session, with which this client holds locks. It is kept alive until it is closed, or expires. */
export type CoordinationSession = {
  /** The state by this client's own clock. */
  readonly state: SessionState;
  /** Calls the listener when the state changes. Returns a function that removes it. */
  onState(listener: StateListener): () => void;
  /**
   * Waits until this client has the lock `name`, in the order of requests. `name` is a word, or a path of the tree that
   * other clients, such as kazoo, use for the same lock. `label` names the holder for people.
   *
   * @throws {DefiniteError} if the session ends first.
   */
  lock(name: string, options?: { readonly label?: string }): Promise<Lock>;
  /** As `lock`: waits until this client leads. Elections have names of their own. */
  elect(name: string, options?: { readonly label?: string }): Promise<Lock>;
  /** Releases all locks and ends the session. */
  close(): Promise<void>;
};

/** A lock that this client has. */
export type Lock = {
  /** The fencing token: greater than that of every earlier holder. */
  readonly token: number;
  /** Pass it with operations on keys, so that they have no effect once the lock is lost. */
  readonly fence: Fence;
  /** Whether this client may act now: `expired` if the lock is lost. */
  readonly state: SessionState;
  /** Calls the listener when the state changes. Returns a function that removes it. */
  onState(listener: StateListener): () => void;
  release(): Promise<void>;
};

/** Opens a session. @throws {DefiniteError} if the cluster does not answer, or if an option is invalid. */
export async function openClientSession(
  driver: RecipeDriver,
  random: Random,
  { timeoutMs = 10_000 }: SessionOptions,
): Promise<CoordinationSession> {
  if (!Number.isSafeInteger(timeoutMs) || timeoutMs < timeoutMsMin) {
    throw new DefiniteError(`The timeout of a session is a whole number of at least ${timeoutMsMin} ms.`);
  }
  const session = await driver.run(openSession({ timeoutMs, nowUs: driver.nowUs, random }));
  if (session === null || typeof session === "string") {
    throw new DefiniteError(`No session was opened: ${session ?? closedText}`);
  }
  return new ClientSession(driver, random, session);
}

const timeoutMsMin = 1_000;
const closedText = "The client was closed.";

class ClientSession implements CoordinationSession {
  readonly #driver: RecipeDriver;
  readonly #random: Random;
  readonly #session: Session;
  readonly #listeners = new Set<StateListener>();
  #closing: Promise<unknown> | null = null;

  constructor(driver: RecipeDriver, random: Random, session: Session) {
    this.#driver = driver;
    this.#random = random;
    this.#session = session;
    void driver.run(session.keepAlive());
    void driver.run(
      session.observe((state) => {
        for (const listener of this.#listeners) listener(state);
      }),
    );
  }

  get state(): SessionState {
    return this.#session.state;
  }

  onState(listener: StateListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  lock(name: string, { label = "" }: { readonly label?: string } = {}): Promise<Lock> {
    return this.#acquire(name, "/locks", label);
  }

  elect(name: string, { label = "" }: { readonly label?: string } = {}): Promise<Lock> {
    return this.#acquire(name, "/elections", label);
  }

  async close(): Promise<void> {
    this.#listeners.clear();
    this.#closing ??= this.#driver.run(this.#session.close());
    await this.#closing;
  }

  async #acquire(name: string, top: string, label: string): Promise<Lock> {
    const contender: Contender = {
      session: this.#session,
      folder: name.startsWith("/") ? name : `${top}/${name}`,
      prefix: `${this.#session.id}-${this.#random.between(0, 0x1_0000_0000).toString(16)}`,
      data: dataOf(label),
    };
    const held = await this.#driver.run(acquireLock(contender));
    if (held === null || typeof held === "string") {
      throw new DefiniteError(`The lock ${name} was not acquired: ${held ?? closedText}`);
    }
    return new ClientLock(this.#driver, contender, held, this);
  }
}

class ClientLock implements Lock {
  readonly fence: Fence;
  readonly #driver: RecipeDriver;
  readonly #contender: Contender;
  readonly #listeners = new Set<StateListener>();
  readonly #leaveSession: () => void;
  #isLost = false;

  constructor(driver: RecipeDriver, contender: Contender, fence: Fence, session: CoordinationSession) {
    this.#driver = driver;
    this.#contender = contender;
    this.fence = fence;
    this.#leaveSession = session.onState((state) => this.#onState(state));
    void driver.run(untilLost(contender, fence)).then((ended) => ended !== null && this.#onState("expired"));
  }

  get token(): number {
    return this.fence.czxid;
  }

  get state(): SessionState {
    return this.#isLost ? "expired" : this.#contender.session.state;
  }

  onState(listener: StateListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async release(): Promise<void> {
    this.#end();
    await this.#driver.run(releaseLock(this.#contender));
  }

  #onState(state: SessionState): void {
    if (this.#isLost) return;
    if (state === "expired") this.#end();
    for (const listener of this.#listeners) listener(state);
  }

  #end(): void {
    this.#isLost = true;
    this.#leaveSession();
  }
}
