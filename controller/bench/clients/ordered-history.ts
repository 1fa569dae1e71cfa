/** Merges the operations of several boards into one history, which is complete up to its end at any time. */

import { Queue } from "../../../device/client/queue.ts";
import type { HistoryEvent } from "../../../sim/cluster/history.ts";

type Operation = Omit<HistoryEvent, "atUs">;

/** One board: all its operations up to `untilUs` have arrived. */
type Source = {
  readonly board: string;
  untilUs: number;
  readonly waiting: Queue<{ readonly operation: Operation; readonly atUs: number }>;
};

/** A checker would reject the read of a value whose write is still on a board that is cut off, so operations wait for all boards. */
export class OrderedHistory {
  readonly #sources: readonly Source[];
  readonly #record: (operation: Operation, atUs: number) => void;

  constructor(boards: readonly string[], record: (operation: Operation, atUs: number) => void) {
    this.#sources = boards.map((board) => ({ board, untilUs: 0, waiting: new Queue() }));
    this.#record = record;
  }

  /** The board that is furthest behind. The history is complete up to its time. */
  get slowest(): Pick<Source, "board" | "untilUs"> {
    return this.#sources.reduce((one, other) => (other.untilUs < one.untilUs ? other : one));
  }

  /** Takes a board's next record, which may have no operation. Its times ascend. */
  add(board: string, atUs: number, operation: Operation | null): void {
    const source = this.#sources.find((each) => each.board === board);
    if (source === undefined) throw new RangeError(`There is no board ${board}.`);
    source.untilUs = atUs;
    if (operation !== null) source.waiting.add({ operation, atUs });
    const { untilUs } = this.slowest;
    const nextUs = ({ waiting }: Source): number => waiting.first?.atUs ?? Number.POSITIVE_INFINITY;
    for (;;) {
      const { waiting } = this.#sources.reduce((one, other) => (nextUs(other) < nextUs(one) ? other : one));
      const next = waiting.first;
      if (next === undefined || next.atUs > untilUs) return;
      waiting.removeFirst();
      this.#record(next.operation, next.atUs);
    }
  }
}
