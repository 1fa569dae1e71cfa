/** What a test run of a learner's nodes recorded. */

import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import type { AwaitChange } from "../../check/raft/awaits.ts";
import type { Call } from "../../check/workloads/calls.ts";
import type { AdapterKind } from "../../experiment/programs/adapter-kinds.ts";
import type { MachineStall } from "../../experiment/run-result.ts";
import type { StageRecord } from "../plan/stage-schedule.ts";
import type { RequestScript } from "../plan/workloads/workload.ts";
import type { StoppedDisk } from "../world/disk/node-directory.ts";

/** The faults of `--nemesis all`. A correct system with majorities gives no wrong answer under any of them. */
export const survivableFaultKinds = [
  "partition",
  "one-way",
  "noise",
  "crash",
  "pause",
  "power-cut",
  "clock-jump",
  "disk-full",
] as const;

/** The faults that `--nemesis` accepts. */
export const nodeFaultKinds = [...survivableFaultKinds, "clock-drift", "bit-rot", "lost-flush", "lie"] as const;

/** A fault of nodes or of the cables between them. */
export type NodeFaultKind = (typeof nodeFaultKinds)[number] | AdapterKind;

/** A period in which a fault was active. */
export type NodeFault = {
  /** A fault kind from `--nemesis` or from an experiment file. */
  readonly kind: string;
  /** Sentences that describe the start and the end of the fault. */
  readonly text: string;
  readonly endText: string;
  readonly fromUs: number;
  readonly toUs: number;
};

/** A fault that affected nothing. `why` ends a sentence; `line` is that of an experiment's file. */
export type IdleFault = { readonly kind: string; readonly why: string; readonly line?: number | undefined };

/** A way in which a program can escape some kinds of faults. `analysis/fault-reach.ts` has the kinds, and explains each way. */
export type BypassWay = {
  readonly way:
    | "connections"
    | "sockets"
    | "simulated sockets"
    | "unfollowed files"
    | "outside files"
    | "shared file system"
    | "files"
    | "signals";
  readonly file?: string;
  /** Why the bench lacks what it would need. */
  readonly reason?: string;
};

/** Such a way, and the node at which it was seen. */
export type Bypass = BypassWay & { readonly node: string };

/** A crash or a power cut of a node that has files. */
export type DiskStop = StoppedDisk & {
  readonly node: string;
  readonly kind: "crash" | "power-cut";
  readonly atUs: number;
};

/** An element of a list in the experiment that repeats a run of `--nemesis`. */
export type DrawnEntry = Partial<Pick<NodeFault, "kind" | "text">> & {
  readonly list: "faults" | "leaders" | "newKeys" | "stops";
  readonly fields: object;
};

/** How the nodes answered after the last fault. */
export type Recovery = {
  /** `every key` is read from at least one node, `every node` must show its state, and a `probe` reads no data. */
  readonly reads: "every key" | "every node" | "probe";
  /** The nodes that answered all final requests. */
  readonly answering: readonly string[];
  /** The nodes whose answers the verdict needs, and lacks after the wait from `fromUs` to `toUs`. */
  readonly lacking: readonly string[];
  readonly fromUs: number;
  readonly toUs: number;
  /** Set if the quiet time before the final requests was extended by all stalls of the machine. */
  readonly hasSettled?: true;
};

/** A line that a node wrote to standard error. */
export type LogLine = { readonly node: string; readonly atUs: number; readonly line: string };

/** An error of a learner's program, which ended the test run: what happened, where, and what to try. */
export type ProgramFailure = {
  readonly message: string;
  /** The last lines that the program wrote to standard error, or where it threw an error. */
  readonly lastErrors: readonly string[];
};

/** A finished test run. All times are microseconds since its start. */
export type TestResult = {
  readonly nodes: readonly string[];
  /** When the clients began; `null` if the nodes did not start. */
  readonly beganAtUs: number | null;
  readonly calls: readonly Call[];
  /** The requests that were due at the given rate, but for which no client became free. */
  readonly unsentRequests: number;
  /** Set if a model file made the requests, except on boards. */
  readonly script?: RequestScript | undefined;
  /** All messages, and what happened to nodes and cables. */
  readonly events: readonly NodeEvent[];
  readonly faults: readonly NodeFault[];
  readonly drawn?: readonly DrawnEntry[] | undefined;
  readonly idleFaults?: readonly IdleFault[];
  readonly bypasses?: readonly Bypass[];
  /** Missing on boards. */
  readonly diskStops?: readonly DiskStop[];
  /** Whether a node was stopped at a file operation, be it by `--nemesis` or by an experiment's `recorded` section. */
  readonly hasFileStops?: true;
  readonly offeredFaults?: readonly AdapterKind[];
  /** A sentence for each fault that its adapter did not end. Then there were no final requests. */
  readonly unendedFaults?: readonly string[];
  /** Sentences about faults that were gentler than their names, and about servers that stopped because of one. */
  readonly remarks?: readonly string[];
  /** Missing if there were no final requests. */
  readonly recovery?: Recovery | undefined;
  /** Only boards record the times of these lines. */
  readonly logLines?: readonly LogLine[];
  readonly failure: ProgramFailure | null;
  /** Why the bench could not complete the run or its records. */
  readonly benchFailure?: string;
  readonly interrupted: boolean;
  /** In real time: how far the bench fell behind its schedule at worst. 0 in virtual time. */
  readonly lagUs: number;
  /** In real time: the stalls, in order. */
  readonly stalls?: readonly MachineStall[];
  /** In virtual time: when Node.js programs had pending operations. Neither stored nor part of the fingerprint. */
  readonly awaits?: readonly AwaitChange[];
  /** Runs in virtual time with the same fingerprint had the same events. */
  readonly fingerprint: string;
  /** Set if the run took long, or the program would never have let it end. Such a failure is neither shrunk nor repeated. */
  readonly isCostly?: true;
  /** Set if the failure is that the nodes sent too many messages in a time. */
  readonly isFlooded?: true;
  /** Set if the nodes used the network themselves. That traffic is not among the events. */
  readonly hasNetwork?: true;
  /** Missing in real time. */
  readonly isVirtualTime?: true;
  /** Set in virtual time if the program's own scheduler orders its threads, so that a correct program need not repeat a run. */
  readonly hasThreads?: true;
  /** Missing unless the run belongs to a stage. */
  readonly stage?: StageRecord;
};
