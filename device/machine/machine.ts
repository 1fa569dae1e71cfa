/**
 * The interface of a replicated state machine. Its state depends only on the sequence of applied commands: no clock, no
 * randomness, no I/O. If a machine needs the time, it uses the one in the leader's entry.
 */

import type { Json } from "../json.ts";

/** The log entry of a command. */
export type ApplyContext = {
  /** The entry's index in the log. */
  readonly index: number;
  /** The cluster's time in milliseconds, written by the leader. It never decreases along the log. */
  readonly timeMs: number;
  /** The client that sent the command; empty in the leader's own entries. */
  readonly client: string;
};

/** The result of a command or a query: a value, or a refusal by the machine's own rules. */
export type MachineResult =
  { readonly ok: true; readonly value: Json } | { readonly ok: false; readonly error: string };

/** One replicated state machine. */
export interface Machine {
  /** The name by which commands address this machine, e.g. `kv`. */
  readonly name: string;

  /** Executes a command. The same commands in the same order must give the same results and state on every board. */
  apply(command: Json, context: ApplyContext, isKept?: boolean): MachineResult;

  /**
   * Lets a leader apply a command that has passed `check` without parsing and checking its entry: `apply` gets the result,
   * with `isKept`. It must act as the parsed entry would, and never change. `null` if that is not certain.
   */
  keep?(command: Json): Json;

  /** Answers a query from the current state, without changing it. `client` is its sender, if it matters. */
  query(question: Json, client?: string): MachineResult;

  /**
   * Takes a snapshot as a sequence of items, the same on every board that applied the same commands. The items are read
   * while further commands are applied, and must not change with them. An item should have up to 64 kB as JSON,
   * and must not be larger than a request.
   * A machine that was never used must have no items, so that versions without it can read the snapshot.
   */
  snapshot(): Iterable<Json>;

  /** Ends a part of a snapshot after this many items, if they take long for their size: a board creates a part in one step. */
  readonly itemsPerPartMax?: number;

  /** Adds the next item of a snapshot to a new machine. Throws if the item is invalid. `timeMs`: that of its last entry. */
  restore(item: Json, timeMs?: number): void;

  /** Returns why this command must not enter the log, such as its size, or `null`. Independent of the state. */
  check(command: Json): string | null;

  /**
   * The format of a command that the machine's first version would refuse or apply differently; otherwise any lower
   * number. Independent of the state. Such a command raises the label of the data folder.
   */
  formatOf?(command: Json): number;

  /** The same for a snapshot of the current state. */
  stateFormat?(): number;

  /** Whether clients are connected to Raft's leader for this machine, so that a needless election would disturb them. */
  hasClientsAtLeader?(): boolean;

  /** What the machine needs from the leader as time passes. Left out: nothing. */
  readonly upkeep?: Upkeep;

  /** The memory that the machine takes. Left out: it does not count against the quota. */
  readonly footprint?: Footprint;
}

/** The size of a machine's state, for the quota. Only the leader applies the quota, before a command enters the log. */
export interface Footprint {
  /** The estimated bytes of heap that the state takes. Called for each command, so it must be cheap. */
  sizeBytes(): number;

  /**
   * Fits a command that has passed `check` into `roomBytes`. Returns the same command if it grows the current state by
   * no more than that. Otherwise returns `null` to refuse it, or another command in which the parts that do not fit fail.
   */
  fit(command: Json, roomBytes: number): Fitted | null;
}

/** A command for the log, and the most that it adds to the state. */
export type Fitted = { readonly command: Json; readonly growthBytes: number };

/**
 * The part of a machine that depends on the passing of time. Only the leader decides that a time has come, and writes an
 * entry of its own. So all boards agree, whatever their clocks show.
 */
export interface Upkeep {
  /** Whether the machine has sessions or deadlines now. */
  isNeeded(): boolean;

  /** The sessions that may expire, each with the time in milliseconds for which it may be silent. */
  timeouts(): Iterable<readonly [session: number, timeoutMs: number]>;

  /** The client's sessions that it reports as active with this query; `null` if the query is no such report. */
  activeIn(question: Json, client: string): readonly number[] | null;

  /** The command that ends these sessions, and all else whose time has come; `null` if there is nothing to do. */
  commandFor(expired: readonly number[], timeMs: number, leader: LeaderView): Json | null;

  /**
   * Executes such a command. Its reasons may no longer hold, since other entries may precede it: whatever has changed
   * meanwhile must stay.
   */
  apply(command: Json, context: ApplyContext): void;
}

/** What only the leader knows when it decides that a time has come. */
export type LeaderView = {
  /** The least time since an applied entry took effect, whatever the wall clocks show. */
  readonly ageMs: (index: number) => number;
};
