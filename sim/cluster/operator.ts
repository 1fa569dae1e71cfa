/** The operator of a simulated cluster: requests leadership transfers and member changes (§3.10, §4). */

import type { Configuration, MemberId, Target } from "../../device/raft/index.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import type { Administration, Reply } from "../../device/transport/protocol.ts";
import type { Invariants } from "../checks/invariants.ts";
import type { SimBoard } from "./sim-board.ts";

/** The operator's view of the world. */
export type Cluster = {
  readonly leader: SimBoard | null;
  readonly boards: readonly SimBoard[];
  readonly invariants: Invariants;
  board(name: string): SimBoard;
};

/** Receives the reason if the leader refuses a request. */
export type OnRefusal = (reason: string) => void;

/** Sends requests to the leader. Without a leader, requests have no effect. */
export class Operator {
  readonly #cluster: Cluster;
  /** By the number of a request that has no reply yet. */
  readonly #pending = new Map<number, { readonly sent: Administration; readonly onRefusal: OnRefusal | undefined }>();
  #requests = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Asks the leader to transfer leadership to this board. */
  transferLeadership(board: string, onRefusal?: OnRefusal): void {
    const [to] = this.#membersOf([board]);
    if (to !== undefined) this.#send((request) => ({ type: "transfer", client: name, request, to }), onRefusal);
  }

  /** Removes boards from the cluster in one change. */
  removeMembers(boards: readonly string[], onRefusal?: OnRefusal): void {
    this.#changeMembers(boards, () => ({ voters: [], learners: [] }), onRefusal);
  }

  /** Adds boards in one change. They become voters when they have caught up. */
  addMembers(boards: readonly string[], onRefusal?: OnRefusal): void {
    this.#changeMembers(boards, (members) => ({ voters: members, learners: [] }), onRefusal);
  }

  /** Demotes those boards that are voters to learners, in one change. */
  demoteMembers(boards: readonly string[], onRefusal?: OnRefusal): void {
    const voters = this.#cluster.leader?.replica?.raft?.configuration.voters.map(boardOf) ?? [];
    const demoted = boards.filter((board) => voters.includes(board));
    this.#changeMembers(demoted, (members) => ({ voters: [], learners: members }), onRefusal);
  }

  /** Call with each reply that a board sends. */
  replied({ client, request, outcome }: Reply, board: SimBoard): void {
    if (client !== name) return;
    const { sent, onRefusal } = this.#pending.get(request) ?? {};
    this.#pending.delete(request);
    if ("error" in outcome) onRefusal?.(outcome.error);
    else if (sent?.type === "changeMembers") this.#checkPinned(sent, board);
  }

  /** All other checks learn from `pinned` what the operator has decided, so it must name exactly the boards without a vote. */
  #checkPinned({ voters }: Target, leader: SimBoard): void {
    const { boards, invariants } = this.#cluster;
    const pinned = leader.replica?.raft?.configuration.pinned ?? [];
    const wrong = boards.find((board) => pinned.includes(board.name) === voters.map(boardOf).includes(board.name));
    if (wrong !== undefined)
      invariants.report("what an operator decided lasts", leader.name, `it does not record the role of ${wrong.name}`);
  }

  /** Changes the roles of these boards. Others keep theirs; learners that are catching up become voters. */
  #changeMembers(
    boards: readonly string[],
    roles: (members: readonly MemberId[]) => Target,
    onRefusal?: OnRefusal,
  ): void {
    const changed = roles(this.#membersOf(boards));
    this.#send((request, { voters, learners, pinned }) => {
      const others = [...voters, ...learners].filter((member) => !boards.includes(boardOf(member)));
      const staysLearner = (member: MemberId): boolean => learners.includes(member) && pinned.includes(boardOf(member));
      return {
        type: "changeMembers",
        client: name,
        request,
        voters: [...others.filter((member) => !staysLearner(member)), ...changed.voters],
        learners: [...others.filter(staysLearner), ...changed.learners],
      };
    }, onRefusal);
  }

  #send(build: (request: number, configuration: Configuration) => Administration, onRefusal?: OnRefusal): void {
    const { leader, boards } = this.#cluster;
    const raft = leader?.replica?.raft;
    if (leader === null || raft === undefined || raft === null) return;
    this.#requests += 1;
    const request = build(this.#requests, raft.configuration);
    this.#pending.set(this.#requests, { sent: request, onRefusal });
    // The reply goes to the first client, which ignores it.
    leader.whenAwake(() => leader.request(request, boards.length));
  }

  #membersOf(boards: readonly string[]): readonly MemberId[] {
    return boards.map((board) => this.#cluster.invariants.memberOf(this.#cluster.board(board)));
  }
}

/** The operator's client name. */
const name = "operator";
