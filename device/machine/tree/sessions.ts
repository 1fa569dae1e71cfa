/** The sessions of the tree's clients. They change only by log entries; activity is not logged. */

import type { Identity } from "./node.ts";

/** A session. It is immutable, so that a snapshot can share it. */
export type TreeSession = {
  /** The zxid of the step that opened it, hence unique and never 0. */
  readonly id: number;
  /** The client whose steps may use the session: a gateway, or a client of Adrift's own protocol. */
  readonly owner: string;
  /** The secret with which another client can take it over. */
  readonly password: string;
  readonly timeoutMs: number;
  readonly identities: readonly Identity[];
};
