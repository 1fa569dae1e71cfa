/** The sessions of the tree's clients. They change only by log entries; activity is not logged. */

import type { Identity } from "./node.ts";
import { sessionBytesOf } from "./sizes.ts";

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

/** The sessions by id. Counts the memory that they take. */
export class TreeSessions extends Map<number, TreeSession> {
  #sizeBytes = 0;

  /** The estimated bytes of heap. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  override set(id: number, session: TreeSession): this {
    this.#sizeBytes += sessionBytesOf(session) - this.#bytesOf(id);
    return super.set(id, session);
  }

  override delete(id: number): boolean {
    this.#sizeBytes -= this.#bytesOf(id);
    return super.delete(id);
  }

  #bytesOf(id: number): number {
    const session = this.get(id);
    return session === undefined ? 0 : sessionBytesOf(session);
  }
}
