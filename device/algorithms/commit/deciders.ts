/** Three ways to decide the outcome of a two-phase commit. */

import type { Handlers, Node } from "../../node/index.ts";
import { createPaxos, savedPart } from "../paxos/index.ts";
import type { Outcome } from "./account.ts";

/** Picks one of the proposed outcomes. A node that proposes tries until `onDecide` is called, which may happen repeatedly. */
export type Decider = (
  node: Node,
  onDecide: (outcome: Outcome) => void,
) => { readonly propose: (outcome: Outcome) => void; readonly handlers: Handlers };

/** The classic way: the first proposal at the coordinator wins. Locked shards must wait while the coordinator is dead. */
export const byCoordinator: Decider = (node, onDecide) => {
  const [coordinator = node.id] = node.ids;
  const decision = savedPart<Outcome | null>(node, "decision", null);
  let hasDecided = false;

  function propose(outcome: Outcome): void {
    if (hasDecided) return;
    node.send(coordinator, { type: "proposal", outcome });
    node.after(repeatMs, () => propose(outcome));
  }

  return {
    propose,
    handlers: {
      proposal({ outcome }: { outcome: Outcome }) {
        // Saved before it is sent, so that the coordinator gives the same answer after a crash.
        if (decision.get() === null) decision.set(outcome);
        for (const id of node.ids) node.send(id, { type: "decision", outcome: decision.get() });
      },
      decision({ outcome }: { outcome: Outcome }) {
        hasDecided = true;
        onDecide(outcome);
      },
    },
  };
};

/** Wrong: a shard whose timeout ends takes `guess` for the decision. */
export function byGuess(guess: Outcome): Decider {
  return (node, onDecide) => {
    const classic = byCoordinator(node, onDecide);
    return node.id === node.ids[0] ? classic : { ...classic, propose: () => onDecide(guess) };
  };
}

/**
 * Any majority of the nodes can decide, with or without the coordinator. This runs Paxos on the outcome, whereas Paxos Commit, from
 * Gray and Lamport's "Consensus on Transaction Commit", runs it on each shard's vote.
 */
export const byConsensus: Decider = (node, onDecide) =>
  createPaxos(node, (value) => onDecide(value === "commit" ? "commit" : "abort"));

const repeatMs = 1_000;
