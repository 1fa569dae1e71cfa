/**
 * Tracks the boards of a live bench through their events. Their status reports, sent at least once a second, supply the
 * initial state and make up for lost events.
 */

import type { ReplicaEvent } from "../../../device/replica/host.ts";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import type { RunEvent } from "../../experiment/run-result.ts";

type Seen = { isUp: boolean; role: string; term: number; leader: string | null };

export class BoardFollower {
  readonly #emit: (event: RunEvent) => void;
  readonly #boards = new Map<string, Seen>();

  constructor(emit: (event: RunEvent) => void) {
    this.#emit = emit;
  }

  onEvent(board: string, event: ReplicaEvent, atUs: number): void {
    const seen = this.#seen(board);
    if (event.type === "opened") Object.assign(seen, { isUp: true, role: "follower", leader: null });
    else if (event.type === "stopped") seen.isUp = false;
    else if (event.type === "role") Object.assign(seen, { role: event.role, term: event.term });
    else if (event.type === "leader") Object.assign(seen, { leader: event.leader, term: event.term });
    this.#emit({ atUs, kind: "board", board, event });
  }

  onStatus(board: string, { member, role, term, leader, lastIndex }: BoardStatus, atUs: number): void {
    const seen = this.#seen(board);
    if (role === "opening" || role === "joining" || role === "stopped") return;
    if (!seen.isUp) this.onEvent(board, { type: "opened", member, lastIndex, tornTail: null }, atUs);
    if (role !== seen.role || term !== seen.term) this.onEvent(board, { type: "role", role, term, reason: "" }, atUs);
    if (leader !== seen.leader) this.onEvent(board, { type: "leader", leader, term }, atUs);
  }

  /** The board was stopped, so its next status shows a new start. */
  onStopped(board: string): void {
    this.#seen(board).isUp = false;
  }

  #seen(board: string): Seen {
    const seen = this.#boards.get(board) ?? { isUp: false, role: "follower", term: 0, leader: null };
    this.#boards.set(board, seen);
    return seen;
  }
}
