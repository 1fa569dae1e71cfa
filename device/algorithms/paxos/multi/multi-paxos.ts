/**
 * Multi-Paxos, after section 3 of "Paxos Made Simple": one decision for each slot of a log, and one promise for all slots.
 *
 * This file is the acceptor, and the timeout after which it tries to lead. Two leaders at once cost time, but not safety.
 */

import type { Json } from "../../../json.ts";
import type { Handlers, Node } from "../../../node/index.ts";
import { type Ballot, ballotAbove } from "../ballot.ts";
import { savedPart } from "../saved-part.ts";
import { createLeader, type Leader, type Report } from "./leader.ts";
import { createLearner, type Entry, type Machine } from "./learner.ts";

/** All nodes apply the same commands in the same order. Like a message, a submitted command can be lost or repeated. */
export function createMultiPaxos<State extends Json, Command extends Json>(
  node: Node,
  machine: Machine<State, Command>,
): { readonly submit: (command: Command) => void; readonly handlers: Handlers } {
  const promised = savedPart<Ballot>(node, "promised", 0);
  const accepted = savedPart<readonly Entry<Command>[]>(node, "accepted", []);
  const learner = createLearner(node, machine);
  /** Present only while the promised ballot is one that this node began since its start. */
  let leader: Leader<State, Command> | null = null;
  let leaderId = node.id;
  /** The `applied` of the previous heartbeat. News of later slots may still be on its way. */
  let expected = 0;
  let timeout = node.after(timeoutMs * (1 + node.random()), campaign);

  /** Promises a ballot and follows its owner, unless a higher one is promised. */
  function follow(ballot: Ballot, owner: string): boolean {
    if (ballot < promised.get()) return false;
    if (ballot > promised.get()) promised.set(ballot);
    if (leader?.ballot !== ballot) leader = null;
    leaderId = owner;
    timeout.cancel();
    timeout = node.after(timeoutMs * (1 + node.random()), campaign);
    return true;
  }

  function campaign(): void {
    // The saved promise keeps this node from using the ballot again.
    follow(ballotAbove(promised.get(), node), node.id);
    leader = createLeader(node, promised.get(), learner);
  }

  function tick(): void {
    leader?.tick();
    node.after(heartbeatMs, tick);
  }

  tick();
  return {
    submit: (command) => node.send(leaderId, { type: "submit", command }),
    handlers: {
      submit: ({ command }: { command: Command }) => leader?.propose(command),
      prepare({ ballot }: { ballot: Ballot }, { src }) {
        if (!follow(ballot, src)) return;
        node.send(src, { type: "promise", ballot, snapshot: learner.snapshot(), accepted: accepted.get() });
      },
      promise(report: Report<State, Command> & { ballot: Ballot }, { src }) {
        if (leader?.ballot === report.ballot) leader.onPromise(src, report);
      },
      accept({ slot, ballot, value }: Entry<Command>, { src }) {
        if (!follow(ballot, src)) return;
        const kept = accepted.get().filter((entry) => entry.slot !== slot && entry.slot > learner.snapshot().applied);
        accepted.set([...kept, { slot, ballot, value }]);
        node.send(src, { type: "accepted", slot, ballot });
      },
      accepted({ slot, ballot }: { slot: number; ballot: Ballot }, { src }) {
        if (leader?.ballot === ballot) leader.onAccepted(src, slot);
      },
      chosen: learner.learn,
      heartbeat({ ballot, applied }: { ballot: Ballot; applied: number }, { src }) {
        if (follow(ballot, src) && learner.snapshot().applied < expected) node.send(src, { type: "behind" });
        expected = applied;
      },
      behind: (_, { src }) => node.send(src, { type: "snapshot", ...learner.snapshot() }),
      snapshot: learner.catchUp,
    },
  };
}

const heartbeatMs = 100;
const timeoutMs = 500;
