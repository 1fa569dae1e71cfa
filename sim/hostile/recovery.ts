/**
 * The end of each schedule: the scheduler becomes fair. Clocks run together, and every new message and save completes at
 * once. Whatever state the schedule has left, the cluster must come to rest and serve again.
 */

import { isMember } from "../../device/raft/index.ts";
import { hangTimeoutUs } from "../../device/raft/options.ts";
import type { Board } from "./board.ts";
import { report } from "./broken.ts";
import type { HostileCluster } from "./cluster.ts";
import { delivery } from "./mail.ts";
import type { Input } from "./steps.ts";

/** Far more steps than a recovery needs. Boards that answer each other without end would never let time pass. */
const stepsMax = 200_000;

/** Checks that the cluster recovers. @throws {Broken} if it does not. */
export function demandRecovery(cluster: HostileCluster): void {
  new Recovery(cluster).demand();
}

class Recovery {
  readonly #cluster: HostileCluster;
  readonly #boards: readonly Board[];
  readonly #lastStep: number;
  /** Earlier messages are lost. */
  #delivered: number;
  #nowUs = 0;

  constructor(cluster: HostileCluster) {
    this.#cluster = cluster;
    this.#boards = [...cluster.boards.values()];
    this.#lastStep = cluster.steps + stepsMax;
    this.#delivered = cluster.mail.all.length;
  }

  demand(): void {
    for (const board of this.#boards) this.#execute(board, { kind: "tick", us: 0 });
    // Timers that began during the faults may still depose a leader.
    this.#passElectionTimeout();
    const leader = this.#awaitRest();
    const { term, lastIndex } = leader.raft;
    this.#execute(leader, { kind: "propose", bytes: 1 });
    if (leader.raft.lastIndex === lastIndex) report("a healed cluster serves", `${leader.id} refuses a command`);
    for (const board of this.#boards) this.#execute(board, { kind: "read" });
    this.#passElectionTimeout();
    if (this.#awaitRest() !== leader || leader.raft.term !== term) {
      report("a healed cluster serves", `${leader.id} has lost term ${term} without a fault`);
    }
  }

  #passElectionTimeout(): void {
    const untilUs = this.#nowUs + this.#cluster.setup.options.electionTimeoutMaxUs;
    while (this.#nowUs < untilUs) this.#advance();
  }

  /** Returns the leader once nothing is pending. */
  #awaitRest(): Board {
    const untilUs = this.#nowUs + 5 * hangTimeoutUs(this.#cluster.setup.options);
    for (;;) {
      this.#settle();
      const [leader, rival] = this.#boards.filter(({ raft }) => raft.role === "leader");
      const unfinished = leader === undefined || rival !== undefined ? "no single leader" : this.#unfinished(leader);
      if (leader !== undefined && unfinished === null) return leader;
      if (this.#nowUs >= untilUs) report("a healed cluster comes to rest", `${unfinished}`);
      this.#advance();
    }
  }

  #unfinished({ id: leader, raft: { configuration, lastIndex } }: Board): string | null {
    for (const board of this.#boards) {
      const { id, raft, process } = board;
      if (this.#cluster.reads.waitingAt(board) > 0) return `a read waits at ${id}`;
      if (id !== leader && !isMember(configuration, id)) continue;
      if (raft.leader !== leader) return `${id} does not follow ${leader}`;
      if (process.machine.state.index !== lastIndex) return `${id} has not applied entry ${lastIndex}`;
      if (process.held.length > 0 || raft.durableIndex < lastIndex) return `${id} waits for its idle disk`;
      for (const [name, count] of Object.entries(raft.pending)) if (count !== 0) return `${id} has ${name}: ${count}`;
    }
    return null;
  }

  /** Advances all clocks to the next deadline. Only boards whose deadline has come are ticked, as on real boards. */
  #advance(): void {
    const waitsUs = this.#boards.map(({ raft, process }) => raft.nextDeadline() - process.nowUs);
    const us = Math.max(0, Math.min(...waitsUs, this.#cluster.setup.options.electionTimeoutMaxUs));
    this.#nowUs += us;
    for (const [place, board] of this.#boards.entries()) {
      this.#execute(board, { kind: (waitsUs[place] ?? 0) <= us ? "tick" : "pause", us });
    }
    this.#settle();
  }

  #settle(): void {
    const { mail } = this.#cluster;
    while (this.#cluster.steps < this.#lastStep) {
      const letter = mail.all[this.#delivered];
      if (letter !== undefined) {
        this.#delivered += 1;
        this.#cluster.execute(delivery(letter));
        continue;
      }
      const saving = this.#boards.find(({ disk }) => disk.pending.length > 0);
      if (saving === undefined) return;
      this.#execute(saving, { kind: "flush", saves: saving.disk.pending.length });
    }
    report("a healed cluster comes to rest", `the boards are still busy after ${stepsMax} steps`);
  }

  #execute({ id }: Board, input: Input): void {
    this.#cluster.execute({ ...input, board: id, isBatched: false });
  }
}
