/** Reads the stores of nodes. Only a leader's answers show its store, so each node must first win an election. */

import type { Body } from "../../../device/node/message.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { Call } from "../../check/workloads/calls.ts";
import type { ClusterView } from "./cluster-view.ts";
import { type Asked, type StageContext, succeed, until, type Waiting } from "./progress.ts";

/** What an audit needs of the director. `calls` are those that have ended so far. */
export type Auditor = {
  readonly calls: readonly Call[];
  ask(node: string, body: Body): Asked;
  note(text: string): void;
};

/** In election timeouts. Raft does not guarantee that a certain node ever wins, so giving up is no failure. */
const patience = { election: 12, reads: 4 };

/** Lets these nodes lead in turn, and reads each key there. No node restarts, which would repair its store. @throws {Stall} */
export function* audit(scene: StageContext, nodes: readonly string[], { calls, ask, note }: Auditor): Waiting {
  const { world, network, view } = scene;
  // A node can win only with the whole log. A write would replace a wrong value.
  if (network.isDisturbed || (yield* succeed(scene, "read")) === undefined) return;
  const keys = new Set(calls.filter(({ outcome }) => outcome === "ok").map(({ request }) => request["key"]));
  const unread = new Set(nodes.filter((node) => network.majority().includes(node)));
  note("Heartbeats and votes are lost, so that nodes lead in turn. Clients read every key from each leader.");
  while (unread.size > 0) {
    const leader = yield* electAmong(scene, unread);
    if (leader === undefined) return;
    unread.delete(leader);
    const reads = [...keys].map((key) => ask(leader, { type: "read", key }));
    yield* until(
      world,
      () => reads.every(({ call }) => call !== null),
      () => patience.reads * view.timeoutUs,
    );
  }
}

function* electAmong(
  { world, network, view }: StageContext,
  favoured: ReadonlySet<string>,
): Waiting<string | undefined> {
  const winner = () => [...favoured].find((node) => node === view.leaderOf(network.majority()));
  network.loses = (flight) => helpsOthers(flight, favoured, view);
  try {
    yield* until(
      world,
      () => winner() !== undefined,
      () => patience.election * view.timeoutUs,
    );
  } finally {
    // The director may abandon this step.
    network.loses = null;
  }
  return winner();
}

/** Whether a message may keep or make another node the leader. Requests for votes still arrive, so terms stay level. */
function helpsOthers({ by, message: { dest } }: Flight, favoured: ReadonlySet<string>, view: ClusterView): boolean {
  if (view.of(by).role === "leader") return !favoured.has(by);
  return view.of(dest).role === "candidate" && view.voteOf(by) === dest && !favoured.has(dest);
}
