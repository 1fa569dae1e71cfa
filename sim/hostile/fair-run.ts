/** A fair scheduler: clocks run together, and every new message and save completes at once. */

import type { Message } from "../../device/raft/index.ts";
import type { Board } from "./board.ts";
import { report } from "./broken.ts";
import type { HostileCluster } from "./cluster.ts";
import { delivery } from "./sent-messages.ts";
import type { Input } from "./steps.ts";

/** Far more steps than a recovery needs. Boards that answer each other without end would never let time pass. */
const stepsMax = 200_000;

/** Drives a cluster fairly from its present state. Earlier messages are lost. */
export class FairRun {
  readonly boards: readonly Board[];
  /** Selects the messages that are lost. */
  isCut: (message: Message) => boolean = () => false;
  /** The boards whose disks complete no save. */
  stalled: readonly Board[] = [];
  /** Whether clients write so often that appends replace all heartbeats. */
  isBusy = false;
  readonly #cluster: HostileCluster;
  readonly #lastStep: number;
  #delivered: number;
  #nowUs = 0;

  constructor(cluster: HostileCluster) {
    this.#cluster = cluster;
    this.boards = [...cluster.boards.values()];
    this.#lastStep = cluster.steps + stepsMax;
    this.#delivered = cluster.sentMessages.all.length;
  }

  /** Gives a board an input, and completes all that follows from it without the passing of time. */
  execute(board: Board, input: Input): void {
    this.#input(board, input);
    this.#settle();
  }

  passElectionTimeout(): void {
    const untilUs = this.#nowUs + this.#cluster.setup.options.electionTimeoutMaxUs;
    while (this.#nowUs < untilUs) this.#advance();
  }

  /** Lets time pass while `missing` describes something, at most 50 election timeouts. Returns its last result. */
  waitFor(missing: () => string | null): string | null {
    const untilUs = this.#nowUs + 50 * this.#cluster.setup.options.electionTimeoutMaxUs;
    while (this.#nowUs < untilUs && missing() !== null) this.#advance();
    return missing();
  }

  /** Advances all clocks to the next deadline. Only boards whose deadline has come are ticked, as on real boards. */
  #advance(): void {
    const { heartbeatUs, electionTimeoutMaxUs } = this.#cluster.setup.options;
    const waitsUs = this.boards.map(({ raft, process }) => raft.nextDeadline() - process.nowUs);
    const us = Math.max(0, Math.min(...waitsUs, this.isBusy ? heartbeatUs / 2 : electionTimeoutMaxUs));
    this.#nowUs += us;
    for (const [place, board] of this.boards.entries()) {
      this.#input(board, { kind: (waitsUs[place] ?? 0) <= us ? "tick" : "pause", us });
    }
    this.#settle();
    if (!this.isBusy || us === 0) return;
    for (const board of this.boards)
      if (board.raft.role === "leader") this.execute(board, { kind: "propose", bytes: 1 });
  }

  #settle(): void {
    const { sentMessages } = this.#cluster;
    while (this.#cluster.steps < this.#lastStep) {
      const sent = sentMessages.all[this.#delivered];
      if (sent !== undefined) {
        this.#delivered += 1;
        if (!this.isCut(sent.message)) this.#cluster.execute(delivery(sent));
        continue;
      }
      const saving = this.boards.find((board) => board.disk.pending.length > 0 && !this.stalled.includes(board));
      if (saving === undefined) return;
      this.#input(saving, { kind: "flush", saves: saving.disk.pending.length });
    }
    report("a healed cluster comes to rest", `the boards are still busy after ${stepsMax} steps`);
  }

  #input({ id }: Board, input: Input): void {
    this.#cluster.execute({ board: id, isBatched: false, ...input });
  }
}
