/** The messages and latencies of a trial, with Maelstrom's definitions, by which the Gossip Glomers are graded. */

import type { TrialResult } from "../workload/trial-result.ts";
import type { Workload } from "../workload/workload.ts";
import { type StableElement, stableElements } from "./stable-latency.ts";

/** What a trial's operations cost. */
export type TrialCosts = {
  /** The messages of nodes and services, also lost ones: Maelstrom's `:servers`. */
  readonly serverMessages: number;
  /** Those, and the messages from and to clients: Maelstrom's `:all`. */
  readonly allMessages: number;
  /** The requests that count as operations, including the final ones. */
  readonly operations: number;
  /** Empty if the workload is not a growing set. */
  readonly stable: readonly StableElement[];
};

/** The points of a distribution that Maelstrom reports. */
export type Quantiles = { readonly [Point in "min" | "median" | "p95" | "p99" | "max"]: number };

/** Measures a trial. */
export function measureTrial({ calls, events }: TrialResult, workload: Workload): TrialCosts {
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

/** Whether this is the name of a client. */
export function isClient(name: string): boolean {
  return /^c\d/.test(name);
}

/** The quantiles of some values, without interpolation, as in Jepsen; `null` without values. */
export function quantilesOf(values: readonly number[]): Quantiles | null {
  if (values.length === 0) return null;
  const sorted = Float64Array.from(values).sort();
  const at = (share: number) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
  return { min: at(0), median: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}
