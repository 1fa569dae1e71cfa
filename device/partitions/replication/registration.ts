/** A board's standing with the controller: it registers after a start, after it was fenced, and after it has lost records. */

import type { Board, Register, TopicsView } from "../../machine/topics/index.ts";
import { topicsLimits } from "../../machine/topics/index.ts";
import type { PartitionsHost } from "../partitions.ts";
import { parseName } from "./replica.ts";
import { commandRepeatUs } from "./settings.ts";

/** The registration of one boot. */
export class Registration {
  readonly #host: PartitionsHost;
  readonly #timeoutMs: number;
  /** The names of the replicas whose loss the controller has not logged yet. */
  readonly #damaged = new Set<string>();
  /** Each loss counts as another boot, so that the metadata shows whether a registration has included it. */
  #losses = 0;
  #sentUs = -Infinity;

  constructor(host: PartitionsHost, timeoutMs: number) {
    this.#host = host;
    this.#timeoutMs = timeoutMs;
  }

  /** Notes that a replica has lost durable records. The board has no roles until the controller has logged the loss. */
  reportLoss(name: string): void {
    this.#damaged.add(name);
    this.#losses += 1;
  }

  /** This board, if it may act on the metadata. Before its own registration, that may be older than its logs. */
  boardIn(view: TopicsView): Board | null {
    const board = view.boardNamed(this.#host.board);
    if (board?.boot !== this.#boot) return null;
    this.#damaged.clear();
    return board.isFenced ? null : board;
  }

  /** The command that registers this board; `null` if one was sent recently. */
  command(view: TopicsView, nowUs: number): Register | null {
    if (nowUs - this.#sentUs < commandRepeatUs) return null;
    this.#sentUs = nowUs;
    const { board, disk, members } = this.#host;
    const damaged = Array.from(this.#damaged, parseName).filter((pair) => pair !== null);
    return {
      op: "register",
      board,
      epoch: view.boardNamed(board)?.epoch ?? 0,
      boot: this.#boot,
      // More losses than a command can list count as the loss of the disk.
      disk: damaged.length > topicsLimits.partitions ? this.#boot : disk,
      timeoutMs: this.#timeoutMs,
      damaged: damaged.slice(0, topicsLimits.partitions),
      members: members().slice(0, topicsLimits.boards),
    };
  }

  get #boot(): string {
    return `${this.#host.boot}/${this.#losses}`;
  }
}
