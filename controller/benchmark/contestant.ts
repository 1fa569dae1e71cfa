/** A cluster that is measured: Adrift, or a peer for comparison. */

import { BenchFailure } from "../base/bench.ts";
import type { LocalBench } from "../bench/local/local-bench.ts";
import type { LoadTarget } from "./load/load-client.ts";
import type { LoadProcess } from "./load/load-process.ts";
import type { LoadGenerator } from "./load/load-program.ts";

/** A running cluster of three members, with its load process. */
export type Contestant = {
  /** The name with the version, such as `adrift 0.2.0`. */
  readonly name: string;
  readonly load: LoadProcess;
  /** Runs the closed loops in place of `load`. */
  readonly generator?: LoadGenerator;
  /** The addresses that `load` is connected to. */
  readonly target: LoadTarget;
  /** The folder of the members' data. */
  readonly folder: string;
  /** The bench of Adrift's boards. */
  readonly local?: LocalBench;
  /** The process ids of the members, by name. */
  members(): ReadonlyMap<string, number>;
  /** Kills all members and starts them again. Returns the time from their start until one leads, in microseconds. */
  readonly restart: () => Promise<number>;
  /** Counts the messages between members for this long, and returns their number per second. */
  readonly messageRate?: (forMs: number) => Promise<number>;
  /** The supported faults of the leader. */
  readonly faults: { readonly [Name in FaultName]?: () => Promise<Fault> };
  /** Ends all processes, and removes their files. */
  close(): Promise<void>;
};

/** The protocol between the load process and boards: Adrift's own over MQTT, or ZooKeeper's. */
export type Protocol = "mqtt" | "zookeeper";

/** What a cluster is started to measure. */
export type Purpose = "rates" | "elections";

/** A fault of the leader: its process is killed, or its cable is cut. */
export type FaultName = "kill" | "cut";

/** A fault that has been caused. */
export type Fault = {
  /** The time by the machine's monotonic clock, in microseconds. */
  readonly atUs: number;
  /** Ends the fault. Resolves when the member has caught up. */
  repair(): Promise<void>;
};

/** Polls a condition until it holds. @throws with the name of the condition after a timeout */
export async function until(what: string, condition: () => Promise<boolean>, withinMs = 20_000): Promise<void> {
  const endMs = performance.now() + withinMs;
  while (!(await condition())) {
    if (performance.now() > endMs) throw new BenchFailure(`Timeout after ${withinMs / 1_000} s: ${what}.`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}
