/** A leader's part in a reassignment: it decides when the old replicas may be dropped. See decision 0056. */

import { type Board, type BoardNumber, targetReplicas } from "../../machine/topics/index.ts";
import type { Progress } from "./progress.ts";
import type { Replica } from "./replica.ts";
import type { ReplicationRules } from "./rules.ts";

/** Reads the state of one leadership, and has none of its own. */
export class Reassigner {
  readonly #replica: Replica;
  readonly #followers: ReadonlyMap<BoardNumber, Progress>;
  readonly #board: (number: BoardNumber) => Board | undefined;
  readonly #rules: ReplicationRules;

  constructor(
    replica: Replica,
    followers: ReadonlyMap<BoardNumber, Progress>,
    board: (number: BoardNumber) => Board | undefined,
    rules: ReplicationRules,
  ) {
    this.#replica = replica;
    this.#followers = followers;
    this.#board = board;
    this.#rules = rules;
  }

  /** The offsets that the targets outside the ISR have yet to copy, together. */
  get recordsToMove(): number {
    const { partition, log } = this.#replica;
    const behind = this.#targets.filter((board) => !partition.isr.includes(board));
    const offsets = behind.map((board) => Math.max(log.startOffset, this.#followers.get(board)?.safeOffset ?? 0));
    return offsets.reduce((sum, offset) => sum + log.endOffset - offset, 0);
  }

  /** The targets for which the high watermark waits. Under steady writes they would otherwise never reach it, nor the ISR. */
  get closeTargets(): readonly BoardNumber[] {
    return this.#targets.filter((board) => this.#followers.get(board)?.isClose);
  }

  /** Whether the leader is about to be dropped. It then accepts no batch, so that its followers reach the end of its log. */
  get isHandingOver(): boolean {
    const { reassignment, leader } = this.#replica.partition;
    return reassignment?.removing.some((board) => board === leader) === true && this.#mayComplete;
  }

  /** The ISR that completes the reassignment; `null` until its members have shown this leader that they have the records. */
  get finalIsr(): readonly BoardNumber[] | null {
    if (!this.#mayComplete) return null;
    const { partition, log, highWatermark } = this.#replica;
    const offset = this.isHandingOver
      ? this.#rules.offsetAwaitedByHandover(log.endOffset, highWatermark)
      : highWatermark;
    const hasRecords = (board: BoardNumber): boolean => {
      const progress = this.#followers.get(board);
      return (
        progress === undefined || (progress.boardEpoch === this.#board(board)?.epoch && progress.safeOffset >= offset)
      );
    };
    const isr = this.#targets.filter((board) => partition.isr.includes(board));
    return isr.length > 0 && isr.every(hasRecords) ? isr : null;
  }

  /** The replicas that will be left; none without a reassignment. */
  get #targets(): readonly BoardNumber[] {
    const { partition } = this.#replica;
    return partition.reassignment === undefined ? [] : targetReplicas(partition);
  }

  /** Whether one of the targets has the room to lead, and the ISR allows the end. */
  get #mayComplete(): boolean {
    const { partition, settings } = this.#replica;
    if (!this.#targets.some((board) => this.#followers.get(board)?.hasRoom ?? true)) return false;
    return this.#rules.mayCompleteReassignment(partition, settings, (board) => this.#board(board)?.isFenced === false);
  }
}
