/** What the simulator sees of a gateway, for its invariants and events. Real boards have no observer. */

import type { CacheEntry, Contents } from "../../machine/cache/index.ts";
import type { Reply, Request } from "./resp/index.ts";

/** The observer of one board's gateway. A batch is the changes that take effect together; each token numbers them from 1. */
export type CacheObserver = {
  /** This board has begun to lead, with this copy. */
  elected?(token: number, copy: Contents): void;
  /** It leads no longer. Of its `changes`, it has seen `logged` in the log; the entry in flight may still follow. */
  deposed?(token: number, counts: { readonly changes: number; readonly logged: number }): void;
  /** A command or a transaction was executed. `changes` counts all changes by clients under this token so far. */
  executed?(execution: Execution): void;
  /** The reply of an execution was passed to its connection. */
  released?(execution: Execution): void;
  /** This board treats a key as expired, as the leader or in a stale read. `expiresAtMs` is in the cache's time. */
  expired?(database: number, key: string, expiresAtMs: number): void;
  /** A batch takes no further changes. `copy` is what the machine must hold after it; read it during the call. */
  sealed?(token: number, batch: number, copy: Contents): void;
  /** An entry is sent for the first time. The batch takes effect with the entry that lacks `more`. */
  sent?(entry: CacheEntry, batch: number): void;
  /** A request to the origin has started or ended. The token is 0 between two leaders. */
  originRequested?(token: number, database: number, key: string, phase: "started" | "ended"): void;
};

/** A command, or the commands of a transaction, with the reply. */
export type Execution = {
  readonly token: number;
  readonly database: number;
  readonly requests: readonly Request[];
  readonly reply: Reply;
  /** The batch that has its changes; 0 if it has changed nothing. */
  readonly batch: number;
  /** The number of its own changes, and of all changes by clients under this token up to its last. */
  readonly ownChanges: number;
  readonly changes: number;
};
