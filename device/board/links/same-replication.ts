/**
 * Keeps boards that push and boards that pull apart. Their elections are the same, so a board could win the votes of followers
 * that it cannot serve, lose its leadership, and win again. Without messages between the two kinds, the bench behaves as if it
 * were split, which is safe: the kind with a majority works, and the other boards wait.
 */

import type { ReplicationKind } from "../../raft/options.ts";
import type { BoardId } from "../../replica/identity.ts";
import type { StatusEnvelope } from "../../transport/envelope.ts";

/** The boards whose replication differs from this board's, according to their statuses. */
export class SameReplication {
  readonly #own: ReplicationKind;
  readonly #report: (board: BoardId, reason: string) => void;
  /** A board is removed when it goes offline, since it may return with another setting. */
  readonly #others = new Set<BoardId>();

  constructor(own: ReplicationKind, report: (board: BoardId, reason: string) => void) {
    this.#own = own;
    this.#report = report;
  }

  /** Whether messages may be exchanged with a board. Before its first status they may: the core ignores the other kind's. */
  includes(board: BoardId): boolean {
    return !this.#others.has(board);
  }

  /** Call with each status of another board. Reports a difference once for each time that the board comes online. */
  note({ from, status }: StatusEnvelope): void {
    const theirs = status?.replication ?? this.#own;
    if (theirs === this.#own) this.#others.delete(from);
    else if (!this.#others.has(from)) {
      this.#others.add(from);
      this.#report(from, this.#reasonFor(from, theirs));
    }
  }

  #reasonFor(board: BoardId, theirs: ReplicationKind): string {
    return (
      `${board} uses ${theirs} replication, and this board uses ${this.#own}, so they exchange no messages: ` +
      "set the same raft.replication in every board.yaml, and restart the changed boards"
    );
  }
}
