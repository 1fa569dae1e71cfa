/** What the commands on keys need from the cache's leader, and what it needs to know about each command. */

import type { Reply, Request } from "../resp/index.ts";

/**
 * One database of the cache. All strings are binary strings. An expired key is absent for every method except `size`.
 * Every method takes a short time, however many keys there are.
 */
export interface Keyspace {
  /** Its number, as in `SELECT`. */
  readonly index: number;
  /** Returns the database with that number. */
  database(index: number): Keyspace;
  /** The cache's time in whole milliseconds, in which keys expire. Constant during a command or a transaction. */
  nowMs(): number;
  /** How far the wall clock, to which the absolute times of clients refer, is ahead of `nowMs`. Constant as that is. */
  wallAheadMs(): number;
  /** Returns a random whole number from 0 to below `count`. */
  randomBelow(count: number): number;

  /** The key's value. Counts as a use of the key. */
  get(key: string): string | Hash | undefined;
  /** When the key expires: `null` if never, `undefined` if it is absent. Does not count as a use. */
  expiresAtMs(key: string): number | null | undefined;
  /** The key's type, or `undefined` if it is absent. Does not count as a use. */
  typeOf(key: string): "string" | "hash" | undefined;
  /** What the key counts for the memory limit, or `undefined` if it is absent. Does not count as a use. */
  bytesOf(key: string): number | undefined;
  /** The number of keys. As in Redis, it may include expired keys that are not deleted yet. */
  size(): number;
  /** The keys at a cursor. */
  scan(cursor: number): Page;

  /** Replaces whatever the key holds. `expiresAtMs` is a safe integer, and not before `nowMs`. */
  set(key: string, value: string, expiresAtMs: number | null): void;
  /**
   * Sets a key's string and keeps its expiry. `value` differs from the former string, or from the empty one, only from
   * `start` to before `end`, and by zero bytes that fill a gap before `start`.
   */
  patch(key: string, value: string, start: number, end: number): void;
  /** Replaces another key, in any database, with this key's value and expiry. Returns `false` if this key is absent. */
  copy(key: string, database: number, newKey: string): boolean;
  /** Changes when an existing key expires. */
  expire(key: string, expiresAtMs: number | null): void;
  /** Returns whether the key existed. */
  delete(key: string): boolean;
  /** Sets a field of a hash, which is created if the key is absent. The key must not hold a string. */
  setField(key: string, field: string, value: string): void;
  /** Deletes an existing field, and with the last field the key. */
  deleteField(key: string, field: string): void;
  /** Deletes all keys of this database. */
  flush(): void;
}

/** The fields of a hash; never empty. Commands do not use it after they have changed its key. */
export interface Hash {
  readonly size: number;
  get(field: string): string | undefined;
  /** The fields at a cursor. */
  scan(cursor: number): Page;
}

/**
 * One step of an iteration, which begins with the cursor 0 and ends when `next` is 0. It returns each name that exists
 * throughout exactly once, whatever changes meanwhile. So a name's page must depend only on the name, as a bucket of a hash
 * table of a fixed size does. A page may be empty, and has a few thousand names at most. Any cursor is valid.
 */
export type Page = { readonly names: readonly string[]; readonly next: number };

/** A row of the table of commands. */
export type Command = {
  /** In lower case. */
  readonly name: string;
  /** The length of its requests, with the name. A negative number is a minimum, as in Redis's `COMMAND`. */
  readonly arity: number;
  /** The positions of its keys, as in Redis's `COMMAND`: `last` -1 is the last argument, and `first` 0 means no keys. */
  readonly keys: { readonly first: number; readonly last: number; readonly step: number };
  /** Whether it may change keys. A full cache rejects one that `grows`, and a `RENAME` to a longer name. */
  readonly access: "reads" | "writes" | "grows";
  /** Executes a request of the right arity. A command that replies with an error has changed nothing. */
  readonly run: (keyspace: Keyspace, request: Request) => Reply | Steps;
};

/**
 * A command whose work grows with the cache or the request, such as `KEYS`. It yields after each short step, so that the
 * board can serve Raft in between. To keep it atomic, the caller runs no other command and logs no changes until it returns.
 */
export type Steps = Generator<undefined, Reply, undefined>;

/** Whether a command has returned steps instead of its reply. */
export function isSteps(result: Reply | Steps): result is Steps {
  return typeof result === "object" && result !== null && "next" in result;
}
