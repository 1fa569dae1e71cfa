/** The requests of a controller to the cluster's leader. */

import { hasSameItems } from "../../../device/lists.ts";
import { type ConnectedClient, DefiniteError, IndefiniteError, type Inquiry } from "../../../device/mqtt/client.ts";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { leaderOf } from "./agreement.ts";
import type { BoardTable } from "./board-table.ts";
import { askStatus } from "./questions.ts";

/** The bench actions that the cluster itself carries out. */
export type OperatorAction = Extract<
  BenchAction,
  { readonly kind: "transferLeadership" | "addMembers" | "removeMembers" | "demoteMembers" }
>;

/** Why a request was refused; `null` if it was accepted or there was nothing to change. */
export type Refusal = string | null;

/** Sends requests as the controller. A refusal, or a missing leader, is a result and not an error. */
export class Operator {
  readonly #client: Pick<ConnectedClient, "inquire">;
  readonly #boards: Pick<BoardTable, "statuses" | "ask">;

  constructor(client: Pick<ConnectedClient, "inquire">, boards: Pick<BoardTable, "statuses" | "ask">) {
    this.#client = client;
    this.#boards = boards;
  }

  carryOut(action: OperatorAction): Promise<Refusal> {
    switch (action.kind) {
      case "transferLeadership":
        return this.#ask({ type: "transfer", to: this.#memberOf(action.board) });
      case "addMembers":
        return this.#changeMembers(action.boards, "voters");
      case "removeMembers":
        return this.#changeMembers(action.boards, null);
      case "demoteMembers":
        return this.#changeMembers(action.boards, "learners");
      default:
        return action satisfies never;
    }
  }

  /**
   * Changes the role of these boards in one change; `null` removes them. The others keep theirs, except that learners
   * still catching up become voters.
   */
  async #changeMembers(boards: readonly string[], role: "voters" | "learners" | null): Promise<Refusal> {
    const leader = await this.#askLeader();
    if (leader === null) return "The cluster has no known leader.";
    const { pinned = [] } = leader;
    const changed = boards.map((board) => this.#memberOf(board));
    const others = [...leader.voters, ...leader.learners].filter((member) => !boards.includes(boardOf(member)));
    const staysLearner = (member: string) => leader.learners.includes(member) && pinned.includes(boardOf(member));
    const voters = [...others.filter((member) => !staysLearner(member)), ...(role === "voters" ? changed : [])];
    const learners = [...others.filter(staysLearner), ...(role === "learners" ? changed : [])];
    if (hasSameItems(voters, leader.voters) && hasSameItems(learners, leader.learners)) return null;
    return await this.#ask({ type: "changeMembers", voters, learners });
  }

  /** The leader's present status: the latest report may precede the last change of members. */
  async #askLeader(): Promise<BoardStatus | null> {
    const known = leaderOf(this.#boards.statuses);
    const status = known === null ? null : await askStatus(this.#client, boardOf(known.member));
    return status?.role === "leader" ? status : leaderOf(await this.#boards.ask());
  }

  async #ask(ask: Extract<Inquiry, { readonly board: null }>["ask"]): Promise<Refusal> {
    try {
      await this.#client.inquire({ board: null, ask });
      return null;
    } catch (error) {
      if (error instanceof DefiniteError || error instanceof IndefiniteError) return error.message;
      throw error;
    }
  }

  /** A board's member identity: its name, unless it lost its disk. */
  #memberOf(board: string): string {
    return this.#boards.statuses.get(board)?.member ?? board;
  }
}
