/** Gives the boards of a rack their votes back after a run that removed or demoted them, so that the next run has them. */

import { messageOf } from "../../../device/errors.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { listed } from "../../base/words.ts";
import { leaderOf } from "../cluster/agreement.ts";
import type { ClusterObserver } from "../cluster/observer.ts";
import { retry } from "../cutters/deadline.ts";

/** The leader accepts a change only when the previous one is complete, and a new voter must first get the log. */
const restoreMsMax = 20_000;

/** How a user gives a board its vote. */
export const addVoterAdvice = 'An experiment with "fault: add-member" changes that.';

/** The voters that a run has removed or demoted. */
export class RunMembers {
  readonly #cluster: ClusterObserver;
  readonly #boards = new Set<string>();

  constructor(cluster: ClusterObserver) {
    this.#cluster = cluster;
  }

  /** Call before each action on the bench. */
  note(action: BenchAction): void {
    if (action.kind !== "removeMembers" && action.kind !== "demoteMembers") return;
    const { voters } = this.#cluster.view([]);
    for (const board of action.boards) if (voters.includes(board)) this.#boards.add(board);
  }

  /** Returns a sentence if that fails. */
  async restore(): Promise<readonly string[]> {
    const boards = [...this.#boards];
    try {
      if (boards.length > 0) await retry(() => this.#add(boards), restoreMsMax);
      return [];
    } catch (error) {
      return [`The cluster still has no vote for ${listed(boards)}: ${messageOf(error)} ${addVoterAdvice}`];
    }
  }

  /** @throws {Error} until the leader reports them as voters */
  async #add(boards: readonly string[]): Promise<void> {
    const refusal = await this.#cluster.carryOut({ kind: "addMembers", boards });
    const voters = leaderOf(await this.#cluster.statuses())?.voters.map(boardOf) ?? [];
    if (!boards.every((board) => voters.includes(board))) throw new Error(refusal ?? "The change is not complete.");
  }
}
