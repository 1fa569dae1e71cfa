/** Shows what a membership change or another long step waits for, and measures how long it has been stuck. */

import type { Move } from "../../../../device/removal/index.ts";
import { count, listed } from "../../../base/words.ts";
import type { BoardStatuses } from "../../cluster/agreement.ts";
import { partitionsText } from "../../cluster/redundancy.ts";

const lineEveryMs = 2_000;

/** The progress of one wait. */
export class Progress {
  readonly #log: (sentence: string) => void;
  readonly #nowMs: () => number;
  #advancedMs: number;
  /** The start of the wait, or of its latest step. */
  #begunMs: number;
  #lastLine = { text: "", atMs: -Infinity };
  readonly #begun = new Set<string>();
  /** The least that was left to move since the last step began. */
  #least = { partitions: Infinity, records: Infinity };
  /** The fewest entries that each board has had left to apply. Never reset, so a board that keeps falling back is stuck. */
  readonly #leastLags = new Map<string, number>();

  constructor(log: (sentence: string) => void, nowMs = () => performance.now()) {
    this.#log = log;
    this.#nowMs = nowMs;
    this.#advancedMs = nowMs();
    this.#begunMs = nowMs();
  }

  get stalledMs(): number {
    return this.#nowMs() - this.#advancedMs;
  }

  /** Records progress. */
  advances(): void {
    this.#advancedMs = this.#nowMs();
  }

  /** Records how many entries a board has left to apply up to an index, if both are known. Fewer than ever before is progress. */
  lags(board: string, statuses: BoardStatuses, commitIndex: number | null): void {
    const appliedIndex = statuses.get(board)?.appliedIndex;
    if (appliedIndex === undefined || commitIndex === null) return;
    const entries = Math.max(commitIndex - appliedIndex, 0);
    if (entries >= (this.#leastLags.get(board) ?? Infinity)) return;
    this.#leastLags.set(board, entries);
    this.advances();
  }

  /** Announces a step. Repeating one is no progress. */
  begins(title: string): void {
    if (this.#begun.has(title)) return;
    this.#begun.add(title);
    this.#least = { partitions: Infinity, records: Infinity };
    this.#begunMs = this.#nowMs();
    this.advances();
    this.#log(title);
  }

  /** Shows an obstacle that outlasts an election, and returns it. */
  waiting(obstacle: string): string {
    if (this.#nowMs() - this.#begunMs >= lineEveryMs) this.show(`waiting: ${obstacle}`);
    return obstacle;
  }

  /** Shows what is left to move. Returns the message for the case that this stays so. */
  moving(moves: readonly Move[], statuses: BoardStatuses): string {
    const records = [...statuses.values()].reduce((sum, { recordsToMove = 0 }) => sum + recordsToMove, 0);
    // A leader reports no records until it has applied the reassignment.
    const left = { partitions: moves.length, records: records === 0 ? Infinity : records };
    if (left.partitions < this.#least.partitions || left.records < this.#least.records) {
      this.#least = { ...left, partitions: Math.min(left.partitions, this.#least.partitions) };
      this.advances();
    }
    const targets = [...new Set(moves.flatMap(({ to }) => to))].sort();
    const copying =
      records === 0 || targets.length === 0 ? "" : `, ${count(records, "record")} to copy to ${listed(targets)}`;
    this.show(`${count(moves.length, "partition")} left to move${copying}`);
    const sources = [...statuses].flatMap(([board, { recordsToMove }]) => (recordsToMove ? [board] : []));
    const space = `Check the free space of ${targets.length === 0 ? "the remaining boards" : listed(targets)}.`;
    const damage = ` Also look for damaged records in the log of ${listed(sources)}: a backup and a restore get past those.`;
    return `The move of ${partitionsText(moves)} makes no progress. ${space}${sources.length === 0 ? "" : damage}`;
  }

  /** Shows a line, unless it is the last one again, or follows that too soon. */
  show(text: string): void {
    if (text === this.#lastLine.text || this.#nowMs() - this.#lastLine.atMs < lineEveryMs) return;
    this.#lastLine = { text, atMs: this.#nowMs() };
    this.#log(text);
  }
}
