/** The learner of Multi-Paxos applies the chosen commands in the order of their slots. */

import type { Json } from "../../../json.ts";
import type { Node } from "../../../node/index.ts";
import type { Proposal } from "../ballot.ts";
import { savedPart } from "../saved-part.ts";

/** A proposal for one place in the log, from 1. The value `null` fills a gap, and does nothing. */
export type Entry<Command> = Proposal<Command | null> & { readonly slot: number };

/** A deterministic state machine. */
export type Machine<State, Command> = { readonly initial: State; apply(state: State, command: Command): State };

/** The state after all slots up to `applied`. It replaces their entries, so the log stays short. */
export type Snapshot<State> = { readonly applied: number; readonly state: State };

/** One node's copy of the machine. */
export type Learner<State, Command> = {
  snapshot(): Snapshot<State>;
  learn(chosen: Entry<Command>): void;
  /** Takes another node's snapshot, if it is newer. */
  catchUp(other: Snapshot<State>): void;
};

/** Creates a learner whose snapshot survives crashes. */
export function createLearner<State extends Json, Command>(
  node: Node,
  machine: Machine<State, Command>,
): Learner<State, Command> {
  const snapshot = savedPart<Snapshot<State>>(node, "snapshot", { applied: 0, state: machine.initial });
  /** By slot: chosen values that wait for an earlier slot. */
  const waiting = new Map<number, Command | null>();

  function advance(from: Snapshot<State>): void {
    let { applied, state } = from;
    for (let next = waiting.get(applied + 1); next !== undefined; next = waiting.get(applied + 1)) {
      if (next !== null) state = machine.apply(state, next);
      applied += 1;
    }
    for (const slot of waiting.keys()) if (slot <= applied) waiting.delete(slot);
    if (applied > snapshot.get().applied) snapshot.set({ applied, state });
  }

  return {
    snapshot: snapshot.get,
    learn({ slot, value }) {
      waiting.set(slot, value);
      advance(snapshot.get());
    },
    catchUp(other) {
      if (other.applied > snapshot.get().applied) advance(other);
    },
  };
}
