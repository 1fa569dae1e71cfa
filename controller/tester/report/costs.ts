/** The messages and latencies of a run, with Maelstrom's definitions, by which the Gossip Glomers are graded. */

import { isClient } from "../clients/clients.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";
import { type StableElement, stableElements } from "./stable-latency.ts";

/** What a run's operations cost. */
export type RunCosts = {
  /** The messages of nodes and services, also lost ones: Maelstrom's `:servers`. */
  readonly serverMessages: number;
  /** Those, and the messages from and to clients: Maelstrom's `:all`. */
  readonly allMessages: number;
  /** The requests that count as operations, including the final ones. */
  readonly operations: number;
  /** Empty if the workload is not a growing set. */
  readonly stable: readonly StableElement[];
};

/** Measures a run. */
export function measureRun({ calls, events }: RecordedRun, workload: Workload): RunCosts {
  const messages = events.filter((event) => event.kind === "message");
  // As in Maelstrom, a request that a node forwards under the client's name counts as the client's.
  const ofServers = messages.filter(({ message: { src, dest } }) => !isClient(src) && !isClient(dest));
  return {
    serverMessages: ofServers.length,
    allMessages: messages.length,
    operations: calls.filter(({ request: { type = "" } }) => workload.followUps?.includes(type) !== true).length,
    stable: workload.growingSet === undefined ? [] : stableElements(workload.growingSet(calls)),
  };
}
