/**
 * A board without a leader sends requests to join. It may be new, have lost its disk, or have been replaced while it
 * was off; only the leader knows. All other boards ignore the request, and so does the leader if the board is a member.
 */

import { isMember, type Raft } from "../raft/index.ts";
import { boardOf } from "../transport/message-codec.ts";
import type { JoinOffer, JoinRequest, Offer } from "../transport/protocol.ts";
import type { BoardId } from "./identity.ts";

/** Settings of the requests to join. */
export type JoiningSettings = {
  readonly raft: Raft;
  /** The other boards, one of which may be the leader. */
  readonly others: readonly BoardId[];
  readonly send: (board: BoardId, request: JoinRequest) => void;
  /** The interval between requests of a board that is not a member. */
  readonly everyUs: number;
};

/** A member without a leader waits this many times longer, because usually the cluster just has no leader. */
const memberIntervalFactor = 10;

/** Sends the requests to join during one boot of a board. */
export class Joining {
  readonly #settings: JoiningSettings;
  #nextAtUs: number;
  #isAsking = false;

  /** A new board sends its first request immediately. Any other board first waits for a message from its leader. */
  constructor(settings: JoiningSettings, nowUs: number) {
    this.#settings = settings;
    this.#nextAtUs = settings.raft.lastIndex === 0 && !this.#isMember ? nowUs : nowUs + this.#pauseUs;
  }

  /** When `wake` must next be called. */
  get nextAtUs(): number {
    return this.#nextAtUs;
  }

  /** Whether the board is not a member, by its own log, and has sent requests without success. */
  get isAsking(): boolean {
    return this.#isAsking && this.#settings.raft.leader === null;
  }

  /** Sends the requests if they are due and there is no leader. */
  wake(nowUs: number): void {
    if (nowUs < this.#nextAtUs) return;
    const { raft, others } = this.#settings;
    this.#nextAtUs = nowUs + this.#pauseUs;
    this.#isAsking = raft.leader === null && !this.#isMember;
    if (raft.leader === null) for (const board of others) this.#ask(board, null);
  }

  /** Accepts a leader's offer. This has no effect if the board has joined meanwhile. */
  accept({ from, to, offer }: JoinOffer): void {
    if (to === this.#settings.raft.id) this.#ask(boardOf(from), offer);
  }

  get #isMember(): boolean {
    const { raft } = this.#settings;
    return isMember(raft.committedConfiguration, raft.id);
  }

  get #pauseUs(): number {
    return (this.#isMember ? memberIntervalFactor : 1) * this.#settings.everyUs;
  }

  #ask(board: BoardId, offer: Offer | null): void {
    this.#settings.send(board, { type: "join", from: this.#settings.raft.id, to: board, offer });
  }
}
