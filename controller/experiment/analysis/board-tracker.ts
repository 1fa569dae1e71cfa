/** Follows one board through the events of a run. */

import type { MemberId } from "../../../device/raft/index.ts";
import type { ReplicaEvent } from "../../../device/replica/host.ts";
import type { BoardSpan, BoardState, CatchUp } from "./chronicle.ts";
import { type Draft, removeWhere } from "./draft.ts";

/** The current state of a board, and its lane so far. */
export class BoardTracker {
  readonly name: string;
  member: MemberId;
  isUp = false;
  isPaused = false;
  isCutOff = false;
  term = 0;
  commitIndex = 0;
  /** The leader that it recognizes. */
  follows: { readonly leader: MemberId; readonly term: number } | null = null;
  /** The entries that it missed, from its return until it has them. */
  behind: { readonly sinceUs: number; readonly from: number; readonly goal: number } | null = null;
  #role: "follower" | "candidate" | "leader" = "follower";
  readonly #lane: Draft<BoardSpan>[] = [{ fromUs: 0, toUs: 0, state: "down", term: 0, isCutOff: false }];

  constructor(name: string) {
    this.name = name;
    this.member = name;
  }

  get state(): BoardState {
    if (!this.isUp) return "down";
    return this.isPaused ? "paused" : this.#role;
  }

  apply(event: ReplicaEvent): void {
    switch (event.type) {
      case "opened":
        this.isUp = true;
        this.isPaused = false;
        this.member = event.member;
        this.follows = null;
        this.#role = "follower";
        return;
      case "reborn":
        this.commitIndex = 0;
        return;
      case "stopped":
        this.isUp = false;
        return;
      case "role":
        this.#role = event.role === "preCandidate" ? "candidate" : event.role;
        this.term = event.term;
        return;
      case "leader":
        this.follows = event.leader === null ? null : { leader: event.leader, term: event.term };
        this.term = event.term;
        return;
      default:
        return;
    }
  }

  /** Returns the catch-up if the board has just completed it. */
  commit(atUs: number, index: number): CatchUp | null {
    this.commitIndex = index;
    if (this.behind === null || index < this.behind.goal) return null;
    const { sinceUs, from, goal } = this.behind;
    this.behind = null;
    return { board: this.name, fromUs: sinceUs, toUs: atUs, entries: goal - from };
  }

  /** Extends the lane, with a new span if the state has changed. */
  extendLane(atUs: number): void {
    const last = this.#lane.at(-1);
    const { state, term, isCutOff } = this;
    if (last?.state === state && last.term === term && last.isCutOff === isCutOff) return;
    if (last !== undefined) last.toUs = atUs;
    this.#lane.push({ fromUs: atUs, toUs: atUs, state, term, isCutOff });
  }

  finish(endUs: number): readonly BoardSpan[] {
    const last = this.#lane.at(-1);
    if (last !== undefined) last.toUs = endUs;
    return this.#lane.filter(({ fromUs, toUs }) => toUs > fromUs);
  }

  forgetBefore(atUs: number): void {
    removeWhere(this.#lane, ({ toUs }) => toUs < atUs);
  }
}
