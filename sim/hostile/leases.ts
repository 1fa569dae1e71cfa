/**
 * Leases under the hostile scheduler (§6.4.1). They rely on a bound for the drift of clocks, and on none for messages.
 *
 * So time that passes on one board also passes on all others, but as slowly as that bound allows.
 */

import type { Message, RaftOptions, Term } from "../../device/raft/index.ts";
import type { Board } from "./board.ts";
import { report } from "./broken.ts";

/** The clocks and leases of a schedule with lease reads. */
export class Leases {
  readonly #driftPpm: number;
  #trueUs = 0;
  /** The true time of each board's last step. */
  readonly #steppedAtUs = new Map<Board, number>();
  /** The latest term that had a leader. */
  #ledTerm: Term = 0;
  /** The terms whose leader has asked a successor to campaign. */
  readonly #handedOver = new Set<Term>();

  constructor({ clockDriftMaxPpm }: RaftOptions) {
    this.#driftPpm = clockDriftMaxPpm;
  }

  /** Call before each step, which lets `us` pass on its board. Returns how much more must pass there. */
  catchUp(board: Board, us: number): number {
    const owedUs = this.#owedUs(board);
    this.#trueUs = Math.max(this.#trueUs, (this.#steppedAtUs.get(board) ?? 0) + us);
    this.#steppedAtUs.set(board, this.#trueUs);
    return Math.max(0, owedUs - us);
  }

  /** Records a message that leaves a board. */
  sent({ type, term }: Message): void {
    if (type === "timeoutNow") this.#handedOver.add(term);
  }

  /** Checks the leases that boards would hold if a read arrived now. */
  check(boards: Iterable<Board>): void {
    const leaders = [...boards].filter(({ raft }) => raft.role === "leader");
    for (const { raft } of leaders) this.#ledTerm = Math.max(this.#ledTerm, raft.term);
    for (const board of leaders) {
      const { id, raft, process } = board;
      if (raft.leaseUntil <= process.nowUs + this.#owedUs(board)) continue;
      const lease = `${id} holds a lease in term ${raft.term}`;
      if (raft.term < this.#ledTerm)
        report("a lease excludes other leaders", `${lease}; term ${this.#ledTerm} has a leader`);
      if (this.#handedOver.has(raft.term)) {
        report("a leader that hands over has no lease", `${lease}; its request to campaign may still arrive`);
      }
    }
  }

  /** The least time that has passed on a board's clock since its last step. */
  #owedUs(board: Board): number {
    const us = this.#trueUs - (this.#steppedAtUs.get(board) ?? 0);
    return Math.ceil((us * (1_000_000 - this.#driftPpm)) / (1_000_000 + this.#driftPpm));
  }
}
