/** The settings of a test run: a workload on nodes that a learner wrote. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Message } from "../../../device/node/message.ts";
import type { FileCall } from "../../../device/program/protocol/files.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import type { MessageLog, Witness } from "../../../sim/nodes/nodes.ts";
import type { ExperimentFile } from "../../experiment/file/schema.ts";
import type { ScheduledFault } from "../../experiment/model.ts";
import type { ServerSettings } from "../../experiment/programs/server-settings.ts";
import type { latencyDistributions } from "../../experiment/programs/workload-names.ts";
import { excerpt } from "../programs/process/line-break.ts";
import type { Bypass, NodeFaultKind } from "../run/result.ts";
import type { Tried } from "./faults/exploration.ts";
import type { StageCase } from "./stage-schedule.ts";
import type { Workload, WorkloadSettings } from "./workloads/workload.ts";

/** The workload, bench and faults of a test run. */
export type TestSettings = {
  readonly workload: Workload;
  readonly workloadSettings: WorkloadSettings;
  readonly seed: number;
  /** Its boards are the nodes. */
  readonly bench: Bench;
  readonly clientCount: number;
  /** How long clients send requests. */
  readonly durationUs: number;
  /** The total rate of all clients; 0 for no requests. */
  readonly requestsPerSecond: number;
  readonly latency: Latency;
  /** Faults that are drawn at random. */
  readonly faults: readonly NodeFaultKind[];
  /** `--nemesis all`: adds each survivable fault that is possible, and begins the next one as soon as the nodes have recovered. */
  readonly hasAllFaults?: boolean;
  /** What `all` adds from the adapters. Known only when the nodes have started. */
  readonly offeredFaults?: readonly NodeFaultKind[];
  /** Whether drawn faults always leave a majority running and connected. */
  readonly sparesMajority?: boolean;
  /** For a replay: the label of the stored run. Earlier formats had other faults and fewer final requests. */
  readonly storedFormat?: number | undefined;
  /** In real time, what the command's earlier runs have tried. The run adds its own faults. */
  readonly tried?: Tried | undefined;
  /** Set for processes off boards: they get only the time since their start. */
  readonly lacksWallClock?: boolean;
  /** The faults from an experiment file. Their times count from when the clients start. */
  readonly scheduled: readonly ScheduledFault[];
  /** Set if these faults are from a run of `--nemesis`, and act as they did there. */
  readonly recorded?: ExperimentFile["recorded"];
  /** How long a fault lasts, and also the pause before the next one. */
  readonly faultIntervalUs: number;
  /** Whether the world follows the machine's clock. */
  readonly isRealTime: boolean;
  readonly onMessage?: MessageLog | undefined;
  readonly witness?: Witness;
  /** Replaces the load and the faults. The bench must have a cable between every two nodes. */
  readonly stageCase?: StageCase;
  /** Set if the nodes may use their boards' cables themselves. */
  readonly network?: ServerSettings | undefined;
};

/** Whether this is the replay of a run that was stored before this format. */
export function predates(format: number, { storedFormat = format }: Pick<TestSettings, "storedFormat">): boolean {
  return storedFormat < format;
}

/** The travel time of messages between nodes, in addition to that of a fast network. */
export type Latency = { readonly meanMs: number; readonly distribution: LatencyDistribution };

/** How travel times vary. */
export type LatencyDistribution = (typeof latencyDistributions)[number];

/** What the programs of a test run report, besides the results of their turns. */
export type HostListener = {
  /** The program was sent `init`, or has replied to it. These messages do not pass through the world. */
  onHandshake?(message: Message): void;
  /** The program has answered `init`. */
  onReady(node: string): void;
  /** The program printed a message outside of turns. */
  onMessage(node: string, message: Message): void;
  /** The program ended between two turns, or broke the protocol. */
  onFailure(error: Error): void;
  /** The program has reported a limit of what the run shows, as a sentence. */
  onCaveat?(caveat: string): void;
  /** The program waits after a system call on its data directory. Returns whether it may continue; otherwise it is killed soon. */
  onFileCall?(node: string, call: FileCall): boolean;
  /** The program's threads take turns in an order that the seed does not decide. */
  onThreads?(): void;
  /** The program has a way around some faults. */
  onBypass?(bypass: Bypass): void;
  /** A turn has changed whether the program has pending asynchronous operations. */
  onAwait?(node: string, isAwaiting: boolean): void;
  /** A turn that took real time has ended, so the world can continue. */
  onAnswer(): void;
};

/** An error of a learner's program, which ends the test run. The message states what happened, where, and what to try. */
export class NodeFailure extends Error {
  override readonly name = "NodeFailure";
  /** The last lines that the program wrote to standard error, or where it threw an error. Its process adds them. */
  lastErrors: readonly string[];

  constructor(message: string, lastErrors: readonly string[] = []) {
    super(message);
    this.lastErrors = lastErrors;
  }
}

/** The failure of a program that would never let its test run end. */
export class Runaway extends NodeFailure {}

/** The failure of a node that does not end a turn. */
export class EndlessTurn extends Runaway {
  /** @param sign What it does instead, as in "it has computed for 10 s". */
  constructor({ node, message, isFirst }: BegunTurn, sign: string) {
    const input = message?.src === "bench" ? "an event of a socket" : `the message ${excerpt(stringifyExact(message))}`;
    const cause = message === null ? "a timer" : input;
    super(
      `${node} does not finish ${isFirst ? "its start" : `its work on ${cause}`}: ${sign}. Is there an endless loop?`,
    );
  }
}

/** The failure of a node that does not answer before the clients begin. */
export function silence(node: string, request: string, waitedUs: number): Runaway {
  return new Runaway(
    `${node} did not answer "${request}" within ${waitedUs / 1_000_000} s. A node reads one message from each line of standard ` +
      `input, and answers "${request}" with "${request}_ok". Is there an endless loop before that? If it prints an answer, does the ` +
      "language keep output until a buffer is full? Then flush it after each line.",
  );
}

/** The failure of a node that sends a message to a name that does not exist. */
export function unknownReceiver(by: string, message: Message, nodes: readonly string[]): NodeFailure {
  return new NodeFailure(
    `${by} sent a message to "${message.dest}", which does not exist: ${stringifyExact(message)}. ` +
      `There are the nodes ${nodes.join(", ")}, the clients that sent requests, and the services lin-kv, seq-kv, lww-kv and lin-tso.`,
  );
}

/** Thrown if a program cannot keep virtual time. The message is the reason, as part of a sentence. */
export class OutsideWorld extends Error {
  override readonly name = "OutsideWorld";
}
