/** The restored clusters that a board sees, and which clusters they replace. Nothing is stored: see decision 0057. */

import type { ClusterIdentity } from "../../cluster-identity.ts";
import { type Stamp, type Successor, stampValidUs } from "../../transport/stamp.ts";
import type { BoardId } from "../identity.ts";
import type { ReplicaSettings } from "../settings.ts";

/** A broker without keys passes on statuses under any name. */
const boardsMax = 64;

/** One board's view of the restored clusters, during one boot. */
export class Successors {
  readonly #settings: ReplicaSettings;
  /** The latest stamp of each board, if it names a restored cluster. It outlasts the board's will, until it expires. */
  readonly #latest = new Map<BoardId, { readonly stamp: Stamp; readonly expiresAtUs: number }>();

  constructor(settings: ReplicaSettings) {
    this.#settings = settings;
  }

  /** When `wake` must next be called. */
  get nextAtUs(): number {
    let nextUs = Number.POSITIVE_INFINITY;
    for (const { expiresAtUs } of this.#latest.values()) nextUs = Math.min(nextUs, expiresAtUs);
    return nextUs;
  }

  /** Takes the stamp of any other board. */
  note(board: BoardId, stamp: Stamp): void {
    if (stamp.founding?.lineage === undefined && stamp.successor === undefined) {
      this.#latest.delete(board);
    } else if (this.#latest.has(board) || this.#latest.size < boardsMax) {
      this.#latest.set(board, { stamp, expiresAtUs: this.#settings.clock.monotonicUs() + stampValidUs });
    }
  }

  /** Drops the stamps that have expired. */
  wake(nowUs: number): void {
    for (const [board, { expiresAtUs }] of this.#latest) if (nowUs >= expiresAtUs) this.#latest.delete(board);
  }

  /** A successor of `former` that this board sees itself. Only that is passed on, so that no report can circulate for ever. */
  seenOf(former: ClusterIdentity | null): Successor | null {
    for (const [board, { stamp }] of this.#latest) {
      const { founding } = stamp;
      if (founding !== null && this.#settings.memberRules.replaces(founding, former)) return { board, founding };
    }
    return null;
  }

  /** A successor of `former` that this board or another one sees. */
  knownOf(former: ClusterIdentity | null): Successor | null {
    // Without the reports of others, a majority would serve of which only a part sees the successor.
    return this.seenOf(former) ?? this.#relayedOf(former);
  }

  #relayedOf(former: ClusterIdentity | null): Successor | null {
    for (const { stamp } of this.#latest.values()) {
      const { successor } = stamp;
      if (successor !== undefined && this.#settings.memberRules.replaces(successor.founding, former)) return successor;
    }
    return null;
  }
}
