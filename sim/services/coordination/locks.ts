/** The locks that simulated clients believe they hold, and the resources that the locks protect. */

import { indexOfZxid } from "../../../device/machine/tree/index.ts";
import type { EventQueue } from "../../kernel/queue.ts";
import type { Report } from "./connection-checks.ts";

/** A client that may hold a lock. */
export type Holder = {
  readonly name: string;
  /** The board of its current or last connection. */
  readonly board: string;
  trustsSession(nowUs: number): boolean;
};

/** The rules of a protected resource, so that a mutant can replace one. */
export const resourceRules = {
  /** A resource rejects a write whose token is older than one it has seen: that client no longer holds the lock. */
  acceptsToken(token: number, latest: number): boolean {
    return token >= latest;
  },
};

/** The set of rules that protected resources use. */
export type ResourceRules = typeof resourceRules;

type Lock = {
  readonly holders: Map<Holder, number>;
  /** The highest token of a holder, and the highest with which the resource has accepted a write. */
  latestToken: number;
  acceptedToken: number;
};

/** All locks of a world. */
export class Locks {
  readonly #queue: EventQueue;
  readonly #rules: ResourceRules;
  readonly #report: Report;
  readonly #locks = new Map<string, Lock>();

  constructor(queue: EventQueue, rules: ResourceRules, report: Report) {
    this.#queue = queue;
    this.#rules = rules;
    this.#report = report;
  }

  /** A client considers itself the holder. `isTimely`: all clocks have run at the same speed, as sessions require. */
  acquired(name: string, holder: Holder, token: number, isTimely: boolean): void {
    const lock = this.#lock(name);
    const { nowUs } = this.#queue;
    const isTrusted = isTimely && holder.trustsSession(nowUs);
    for (const [other, otherToken] of lock.holders) {
      if (other === holder || !isTrusted || !other.trustsSession(nowUs)) continue;
      const detail = `${holder.name} holds ${name} with token ${indexOfZxid(token)}, and ${other.name} with token ${indexOfZxid(otherToken)}`;
      this.#report("at most one client holds a lock", holder.board, detail);
    }
    if (isTrusted && token < lock.latestToken) {
      const detail = `${holder.name} holds ${name} with token ${indexOfZxid(token)} after token ${indexOfZxid(lock.latestToken)}`;
      this.#report("fencing tokens increase", holder.board, detail);
    }
    lock.holders.set(holder, token);
    lock.latestToken = Math.max(lock.latestToken, token);
  }

  /** A client has released the lock, or no longer relies on it. */
  released(holder: Holder): void {
    for (const { holders } of this.#locks.values()) holders.delete(holder);
  }

  /** A write reaches the protected resource. */
  write(name: string, holder: Holder, token: number): void {
    const lock = this.#lock(name);
    if (!this.#rules.acceptsToken(token, lock.acceptedToken)) return;
    if (token < lock.acceptedToken) {
      const detail = `the client ${holder.name} writes with token ${indexOfZxid(token)}, after a write with the newer token ${indexOfZxid(lock.acceptedToken)}`;
      this.#report("a resource accepts no write of an earlier holder", holder.board, detail);
    }
    lock.acceptedToken = token;
  }

  #lock(name: string): Lock {
    const lock = this.#locks.get(name) ?? { holders: new Map(), latestToken: 0, acceptedToken: 0 };
    this.#locks.set(name, lock);
    return lock;
  }
}
