/** The results of a run on any kind of bench: its events, history and figures. */

import type { Happening } from "../../device/board/telemetry/happening.ts";
import type { Replication } from "../../hardware/model.ts";
import type { Situation } from "../../sim/checks/situations.ts";
import type { LivenessFailure, Violation } from "../../sim/checks/violation.ts";
import type { HistoryEvent } from "../../sim/cluster/history.ts";
import type { WorldEvent } from "../../sim/cluster/world-settings.ts";
import type { NetworkCounters } from "../../sim/network/network-types.ts";
import type { Death, RealKind } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import type { Pair } from "./fault-injector.ts";
import type { Fault, FaultKind } from "./model.ts";
import type { Step } from "./schedule.ts";
import type { ServiceEvent } from "./services/services.ts";
import type { Lack } from "./targets.ts";

/** An event of a run, as in `events.jsonl`, in the order of time. */
export type RunEvent =
  | Exclude<WorldEvent, BoardEvent>
  | (BoardEvent & Uncertain)
  | StepEvent
  | TargetEvent
  /**
   * A real bench has completed an action. `refusal` is the cluster's reason if it refused one. In simulated runs,
   * actions complete immediately, and only refusals have this event.
   */
  | { readonly atUs: number; readonly kind: "done"; readonly action: BenchAction; readonly refusal: string | null }
  /** A cutter detected that a cable lost or regained its link. */
  | LinkEvent
  | AskedEvent
  | HardwareEvent
  | ServiceEvent
  /** A process of a real board or broker ended unexpectedly. */
  | ({ readonly kind: "died" } & Death)
  /** An event that a real board recorded about its process, its connections or its network interfaces. */
  | ({
      readonly atUs: number;
      readonly kind: "happening";
      readonly board: string;
      readonly happening: Exclude<Happening, { readonly kind: "replica" }>;
    } & Uncertain);

type BoardEvent = Extract<WorldEvent, { readonly kind: "board" }>;

/**
 * By how many microseconds the time of a real board's event may be off, in either direction. Simulated times are
 * exact.
 */
export type Uncertain = { readonly uncertaintyUs?: number };

/** The link state of a cable, as reported by its cutter, or by the control panel that has changed it. */
export type LinkEvent = {
  readonly atUs: number;
  readonly kind: "link";
  readonly cable: string;
  readonly up: boolean;
  readonly byPanel?: true;
};

/** A person is asked to pull a cable or to plug it in. */
export type AskedEvent = {
  readonly atUs: number;
  readonly kind: "asked";
  readonly cable: string;
  readonly to: "pull" | "plugIn";
};

/** An event of hardware that takes time: that of a rack, or of a bench with `delays`. */
export type HardwareEvent = CommandedEvent | WaitedEvent | FailedEvent | OutageEvent;

type HardwareStep = Pick<StepEvent, "atUs" | "step" | "fault" | "targets">;

/** The hardware is commanded to begin or end a fault, and the schedule waits. The `step` event follows with the effect. */
export type CommandedEvent = HardwareStep & { readonly kind: "commanded" };

/** The hardware is done: the cables are open, the links are back, or the boards have started. */
export type WaitedEvent = HardwareStep & {
  readonly kind: "waited";
  readonly commandedUs: number;
  /** When the devices had confirmed all commands. */
  readonly confirmedUs: number;
};

/** A broker of a rack did not answer, although no fault affected it. `toUs` is `null` if it did not return. */
export type OutageEvent = {
  readonly atUs: number;
  readonly kind: "outage";
  readonly broker: string;
  readonly toUs: number | null;
};

/** The run ends because of a device. */
export type FailedEvent = HardwareFailure & { readonly atUs: number; readonly kind: "failed" };

/** A device did not carry out the command of `commandedUs`, so a fault did not begin or did not end; or a broker has been silent since then. */
export type HardwareFailure = {
  /** The cutter, the power source, the board, the broker, or a cable that another link bypasses. */
  readonly device: string;
  readonly commandedUs: number;
  /** Whole sentences, for people. */
  readonly detail: string;
};

/** A fault of the experiment begins or ends. `isWhole`: no fault is active now. */
export type StepEvent = {
  readonly atUs: number;
  readonly kind: "step";
  readonly step: Step["kind"];
  readonly fault: Fault;
  readonly targets: readonly string[];
  /** The pairs that brokers separate during the fault; missing if there are none. */
  readonly withholds?: readonly Pair[];
  readonly isWhole: boolean;
  /**
   * Only if a person pulled or plugged in cables: when the first request was made, and when the last cable was
   * observed in the requested state, from which deadlines count. `atUs` is earlier if a board recorded the change
   * itself.
   */
  readonly byHand?: { readonly askedUs: number; readonly observedUs: number };
  /** Only if the schedule waited for the hardware: when the step was commanded. `atUs` is when it took effect. */
  readonly commandedUs?: number;
};

/** A fault lacked something when it was due. After `waitedUs` it begins now or, unless it `happens`, is left out. */
export type TargetEvent = {
  readonly atUs: number;
  readonly kind: "target";
  readonly fault: Fault;
  /** The fault's line in the experiment's file. */
  readonly line: number;
  readonly lacked: Lack;
  readonly waitedUs: number;
  readonly happens: boolean;
};

/** A finished run. */
export type RunResult = SimulatedRun | RealRun;

type AnyRun = {
  readonly seed: string | number;
  /** The duration in microseconds, in virtual time for simulated runs. */
  readonly durationUs: number;
  readonly history: readonly HistoryEvent[];
  /** The first broken invariant, and the liveness demand not met at the end; `null` if none. */
  readonly violation: Violation | null;
  readonly liveness: LivenessFailure | null;
  /** The number of terms with a leader. */
  readonly elections: number;
  /** How often each kind of fault affected a target. */
  readonly faults: Partial<Record<FaultKind, number>>;
  /** Whether a person, or a device that failed, stopped it early. */
  readonly interrupted: boolean;
};

/** A run in virtual time, fully determined by its seed. */
export type SimulatedRun = AnyRun & {
  readonly kind: "simulated";
  readonly fingerprint: string;
  /** The number of simulation events. */
  readonly events: number;
  readonly network: NetworkCounters;
  /** The rare situations that the run reached. */
  readonly situations: readonly Situation[];
};

/** A run in real time. Its seed determines only the clients' requests and random targets such as `a follower`. */
export type RealRun = AnyRun & {
  readonly kind: RealKind;
  /** The processes that ended unexpectedly, except boards that stopped because they detected a failure. */
  readonly deaths: readonly Death[];
  /** The largest delay of the controller's own timers. On a busy machine, boards are late too. */
  readonly lateUsMax: number;
  /** Present if the clients ran on the boards of a rack. */
  readonly clientsOnBoards?: true;
  /** See `ExperimentBench.hasLoopDisks`. Not stored: without it, the verdict has a caveat. */
  readonly hasLoopDisks?: true;
  /** When this machine stood still or was overloaded. Not stored: the verdict has what they explain. */
  readonly stalls?: readonly MachineStall[];
};

/** The content of `run.json`: how the run was made and, if simulated, the values that a replay must reproduce. */
export type RunRecord = SimulatedRecord | RealRecord;

type AnyRecord = {
  /** The [label](../../docs/reference/formats.md) of its newest content. */
  readonly format: 1 | 4 | 6 | 7;
  readonly experiment: string;
  readonly bench: string;
  /** The original names of the two copied files. */
  readonly experimentFile: string;
  readonly benchFile: string;
  readonly seed: number;
  /** Overrides the two files, as `--replication` did. Missing if neither that option nor the experiment chose. */
  readonly replication?: Replication;
  /** Whether the run was stopped early. */
  readonly interrupted: boolean;
  readonly startedAt: string;
  readonly commandLine: string;
  readonly versions: Versions;
};

/** The record of a run in virtual time. */
export type SimulatedRecord = AnyRecord & {
  /** Missing in old records, which are all simulated. */
  readonly kind: "simulated";
  readonly source: RunSource;
  readonly fingerprint: string;
  readonly virtualUs: number;
  /** The number of simulation events, more than in `events.jsonl`. */
  readonly events: number;
};

/** The record of a run in real time: all of the run except its history. */
export type RealRecord = AnyRecord & Omit<RealRun, "history" | "stalls">;

/** What a run can be repeated from: its experiment's file, or the seed of a campaign. */
export type RunSource =
  | {
      readonly kind: "experiment";
      /** The mutant that ran on the boards; missing if none. */
      readonly mutant?: string;
    }
  | {
      readonly kind: "fuzz";
      /** The mutant, if any. */
      readonly mutant: string | null;
      /** The numbers (from 1) of the faults left after shrinking. */
      readonly onlyFaults: readonly number[];
    };

/** The versions used. Others may produce another run from the same seed. */
export type Versions = { readonly adrift: string; readonly node: string };

/** A period in which the machine stood still or was overloaded. It may be short, since a test run's clock may skip lost time. */
export type MachineStall = { readonly fromUs: number; readonly toUs: number; readonly lostUs: number };
