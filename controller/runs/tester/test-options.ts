/** The options of `adrift test`, which are stored with its run. */

import type { ConsistencyModel } from "../../check/isolation/levels.ts";
import type { BroadcastPromise } from "../../check/workloads/orders.ts";
import type { BackingOptions } from "../../experiment/programs/backing.ts";
import type { TopologyName } from "../../experiment/programs/topology.ts";
import type { WorkloadName } from "../../experiment/programs/workload-names.ts";
import type { NodeFaultKind } from "../../tester/plan/faults/kinds.ts";
import type { LatencyDistribution } from "../../tester/plan/settings.ts";
import type { StageName } from "../../tester/plan/stage-names.ts";

/** The options as commander parses them. */
export type TestOptions = BackingOptions & {
  readonly workload: WorkloadName;
  /** The path of a model file, which replaces `workload`. */
  readonly model?: string;
  readonly bin?: string;
  readonly bench?: string;
  readonly nodeCount?: number;
  readonly nodes?: readonly string[];
  readonly node?: readonly string[];
  readonly nodesFile?: string;
  /** The names from the three options above. Runs that were stored without it have `n0`, `n1`, …, one for each of `nodes`. */
  readonly nodeNames?: readonly string[] | undefined;
  readonly concurrency: string;
  readonly timeLimit: number;
  readonly rate: number;
  readonly nemesis: readonly (NodeFaultKind | "all")[];
  readonly spareMajority?: true;
  readonly nemesisInterval?: number;
  readonly latency: number;
  readonly latencyDist: LatencyDistribution;
  readonly network?: true;
  readonly memoryLimit?: number;
  readonly startLimit?: number;
  readonly allowLostWrites?: true;
  readonly topology: TopologyName;
  readonly availability?: number;
  readonly consistencyModels?: readonly ConsistencyModel[];
  readonly keyCount?: number;
  readonly maxTxnLength: number;
  readonly maxWritesPerKey: number;
  readonly logStderr?: true;
  readonly logNetSend?: true;
  readonly logNetRecv?: true;
  readonly promise?: BroadcastPromise;
  readonly seed?: number;
  readonly runs: number;
  readonly testCount?: number;
  readonly stage?: StageName;
  readonly schedule?: string;
  readonly real?: true;
  readonly yes?: true;
  readonly json?: true;
  readonly junit?: string;
};

/** Limited, because each node is a process. */
export const nodeCountMax = 100;
