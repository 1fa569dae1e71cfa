/** Mutants of the coordination service. Only worlds with the service can catch them. */

import { type GatewayRules, gatewayRules } from "../../../device/gateway/zookeeper/index.ts";
import { Watches } from "../../../device/gateway/zookeeper/watches.ts";
import { type TreeRules, treeRules } from "../../../device/machine/tree/index.ts";
import { type UpkeepRules, upkeepRules } from "../../../device/replica/upkeep.ts";
import { type Laws, lawful, type Mutant } from "../../laws.ts";
import { type CoordinationRules, coordinationRules, withTreeRules } from "./rules.ts";

/** Replaces rules of the service. */
function service(broken: Partial<CoordinationRules>): Laws {
  return { ...lawful, services: { coordination: { ...coordinationRules, ...broken } } };
}

/** Replaces rules of the gateways. */
function gateway(broken: Partial<GatewayRules>): Laws {
  return service({ gatewayRules: { ...gatewayRules, ...broken } });
}

/** Replaces rules of the tree. */
function tree(broken: Partial<TreeRules>): Laws {
  return withTreeRules(() => ({ ...treeRules, ...broken }));
}

/** Replaces the leader's rules for expiring sessions. */
function upkeep(broken: Partial<UpkeepRules>): Laws {
  return { ...lawful, upkeepRules: { ...upkeepRules, ...broken } };
}

/** Registers each watch only after the next change. */
class LateWatches<Watcher> extends Watches<Watcher> {
  #late: (() => void)[] = [];

  override add(...watch: Parameters<Watches<Watcher>["add"]>): void {
    this.#late.push(() => super.add(...watch));
  }

  override fire(...change: Parameters<Watches<Watcher>["fire"]>): void {
    super.fire(...change);
    for (const register of this.#late) register();
    this.#late = [];
  }
}

/** Rules of a board that compares a session's timeout with its own clock. */
function expiresByItsOwnClock(monotonicUs: () => number): TreeRules {
  const usedUs = new Map<number, number>();
  return {
    ...treeRules,
    mayUse(session, client) {
      usedUs.set(session.id, monotonicUs());
      return treeRules.mayUse(session, client);
    },
    endsWhenNamed: ({ id, timeoutMs }) => monotonicUs() - (usedUs.get(id) ?? 0) > timeoutMs * 1_000,
  };
}

/** The mutants of the gateways, the tree, its sessions, and the resources that locks protect. */
export const coordinationMutants: readonly Mutant[] = [
  {
    name: "answers-before-the-event",
    section: "watches",
    consequence: "A client reads a new value before it receives the event for the change.",
    decision: "did not put the events of watches before its responses",
    laws: gateway({ eventsFirst: () => false }),
  },
  {
    name: "watches-after-reading",
    section: "watches",
    consequence: "A change between a read and its watch sends no event, so a client waits for a lock indefinitely.",
    decision: "began to register each watch only after the next change",
    laws: gateway({ createWatches: () => new LateWatches() }),
  },
  {
    name: "expires-by-its-own-clock",
    section: "sessions",
    consequence: "Boards disagree on which sessions are alive.",
    decision: "kept a session by its own clock, although the leader's entry had ended it",
    laws: withTreeRules(expiresByItsOwnClock),
  },
  {
    name: "forgets-ephemerals-at-expiry",
    section: "sessions",
    consequence: "A client that is gone keeps its lock.",
    decision: "ended a session, but kept its ephemeral nodes",
    laws: tree({ endingWith: () => [] }),
  },
  {
    name: "counts-silence-over-a-fail-over",
    section: "sessions",
    consequence: "A new leader ends every session.",
    decision: "counted a session's silence from before it became leader",
    laws: upkeep({ silentSinceUs: (lastReportUs) => lastReportUs ?? 0 }),
  },
  {
    name: "answers-pings-alone",
    section: "sessions",
    consequence: "A client of a board that is cut off still believes that it leads, while another client leads.",
    decision: "served a client although the leader had not confirmed its session",
    laws: gateway({ answersPing: () => true, mayServe: () => true }),
  },
  {
    name: "serves-clients-that-are-ahead",
    section: "order",
    consequence: "A client sees an older state than before.",
    decision: "accepted a client that had seen later changes than it had itself",
    laws: gateway({ isAhead: () => false }),
  },
  {
    name: "lets-a-moved-session-write",
    section: "sessions",
    consequence: "A late write through the client's previous board overwrites a newer one.",
    decision: "accepted a command that came through a session's previous board",
    laws: tree({ mayUse: () => true }),
  },
  {
    name: "sends-two-commands-of-a-session",
    section: "order",
    consequence: "The second command overtakes the first when the leader changes.",
    decision: "continued with a session's next step while its previous command was still on its way",
    laws: gateway({ waitsForCommand: () => false }),
  },
  {
    name: "numbers-by-child-count",
    section: "tree",
    consequence: "A name is assigned twice, and a later contender gets an earlier position.",
    decision:
      "gave a new node the number {broken} by counting its siblings, although the next unused number was {correct}",
    laws: tree({ nextNumber: (_parent, childCount) => childCount }),
  },
  {
    name: "keeps-half-a-multi",
    section: "tree",
    consequence: "A transaction that failed has still changed some of its nodes.",
    decision: "did not undo the first steps of a transaction that failed",
    laws: tree({ undoesFailedMulti: () => false }),
  },
  {
    name: "ends-nodes-by-wall-clocks",
    section: "tree",
    consequence: "A leader whose clock is ahead deletes a node before the end of its TTL.",
    decision: "took a node to be {broken} ms old by the wall clocks, although it had measured {correct} ms",
    laws: tree({ ageMs: (_measuredMs, byWallClocksMs) => byWallClocksMs }),
  },
  {
    name: "syncs-without-asking",
    section: "order",
    consequence: "A read after `sync` on a board that is cut off returns old data.",
    decision: "answered a sync from its own copy, without asking the leader for the last change",
    laws: gateway({ asksLeader: () => false }),
  },
  {
    name: "acts-without-a-token",
    section: "locks",
    consequence: "A holder that stood still continues, and overwrites the work of its successor.",
    decision: "accepted a write with an old token of the lock, although it had seen a newer one",
    laws: service({ resourceRules: { acceptsToken: () => true } }),
  },
  {
    name: "snapshots-without-counters",
    section: "tree",
    consequence: "Sequence numbers start again after a restart.",
    decision: "wrote 0 into a snapshot for a node's counter of children, which stood at {correct}",
    laws: tree({ snapshotCounter: () => 0 }),
  },
];
