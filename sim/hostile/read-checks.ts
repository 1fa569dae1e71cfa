/** Checks linearizable reads (§6.4) by the order of steps, without clocks. */

import type { LogIndex, MemberId, Message, ReadId, ReadResult } from "../../device/raft/index.ts";
import { isQuorum } from "../checks/quorum.ts";
import type { Board, Process, Sent } from "./board.ts";
import { report } from "./broken.ts";
import type { Prefix } from "./prefix.ts";

/** The cluster's commit index when a read was requested, and whether its board led and could use a lease. */
type Request = { readonly committed: LogIndex; readonly isAtLeader: boolean; readonly isByLease: boolean };

/** The reads of one process. */
type Reads = {
  readonly waiting: Map<ReadId, Request>;
  /** The step of the newest message in which each member has confirmed this process as its leader. */
  readonly confirmedAt: Map<MemberId, number>;
  /** The step of the newest read index that this process has received from a leader. */
  answeredAt: number;
  /** The requests of followers, by follower and its number for the read. */
  readonly forwarded: Map<string, number>;
};

/** Observes the reads of one schedule. */
export class ReadChecks {
  /** The number of reads that were ready. */
  served = 0;
  readonly #reads = new Map<Process, Reads>();

  /** The number of accepted reads that have no result yet. */
  waitingAt(board: Board): number {
    return this.#of(board).waiting.size;
  }

  /** Records a read that a board has accepted. Its id is the number of the step. */
  accepted(board: Board, step: number, committed: LogIndex, isByLease: boolean): void {
    this.#of(board).waiting.set(step, { committed, isAtLeader: board.process.view.leads, isByLease });
  }

  /** Records a message before its receiver handles it. */
  delivered(board: Board, { message, createdAt }: Sent): void {
    const { view } = board.process;
    const reads = this.#of(board);
    if (message.type === "readIndexReply") reads.answeredAt = Math.max(reads.answeredAt, createdAt);
    // The term of a pre-vote is not its sender's.
    if (message.type === "preVote" || message.type === "preVoteReply") return;
    if (!view.leads || message.term !== view.term) return;
    const { confirmedAt, forwarded } = reads;
    confirmedAt.set(message.from, Math.max(createdAt, confirmedAt.get(message.from) ?? 0));
    if (message.type === "readIndex") forwarded.set(`${message.from} ${message.read}`, createdAt);
  }

  /** Checks a read index that a leader sends to a follower. */
  sent(board: Board, message: Message): void {
    if (message.type !== "readIndexReply" || message.index === null) return;
    const step = this.#of(board).forwarded.get(`${message.to} ${message.read}`) ?? Number.POSITIVE_INFINITY;
    this.#checkConfirmed(board, step, message.index);
  }

  /** Checks the result of a read. */
  finished(board: Board, result: ReadResult): void {
    const { waiting, answeredAt } = this.#of(board);
    const request = waiting.get(result.id);
    if (request === undefined) report("a request has the effect that it asks for", `read ${result.id} is not pending`);
    waiting.delete(result.id);
    if (!result.ready) return;
    this.served += 1;
    if (result.index < request.committed) {
      const detail = `it reads at ${result.index}; entry ${request.committed} was committed before the request`;
      report("a read sees what was committed before it", detail);
    }
    if (board.raft.mayAnswerRead(result.index) && board.process.machine.state.index < result.index) {
      report("a read sees what was committed before it", `it answers before it has applied entry ${result.index}`);
    }
    if (request.isByLease) return;
    if (request.isAtLeader) this.#checkConfirmed(board, result.id, result.index);
    else if (answeredAt < result.id)
      report("a read is confirmed by a majority", "its read index is older than the read");
  }

  /** A majority of a configuration that was in force since the request must have confirmed the leader since then. */
  #checkConfirmed(board: Board, step: number, index: LogIndex): void {
    const { confirmedAt } = this.#of(board);
    const confirms = (voter: MemberId): boolean => voter === board.id || (confirmedAt.get(voter) ?? 0) >= step;
    for (let log: Prefix | null = board.process.view.log; log !== null && log.index >= index; log = log.before) {
      if (isQuorum(log.configuration, confirms)) return;
    }
    report("a read is confirmed by a majority", `no majority has replied since the request in step ${step}`);
  }

  #of({ process }: Board): Reads {
    let reads = this.#reads.get(process);
    if (reads === undefined) {
      reads = { waiting: new Map(), confirmedAt: new Map(), answeredAt: 0, forwarded: new Map() };
      this.#reads.set(process, reads);
    }
    return reads;
  }
}
