/**
 * The chronicle of a run: the board states, faults and leaders derived from its events. Input of judges and reports.
 */

import type { ReplicaEvent } from "../../../device/replica/host.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { Pair } from "../fault-injector.ts";
import type { Moment } from "../file/expectations.ts";
import type { Fault } from "../model.ts";
import type { FailedEvent, OutageEvent, TargetEvent, WaitedEvent } from "../run-result.ts";
import type { AnyEvent } from "../services/findings.ts";
import type { Service } from "../services/service.ts";

/** A run as time spans. Times are microseconds since its start. */
export type Chronicle = {
  readonly bench: Bench;
  /** What ended before this time is forgotten. Always 0, except on a live bench. */
  readonly fromUs: number;
  readonly endUs: number;
  /** The states of each board, in the order of the bench, without gaps from start to end. */
  readonly lanes: ReadonlyMap<string, readonly BoardSpan[]>;
  readonly faults: readonly FaultSpan[];
  readonly moments: readonly NotedMoment[];
  readonly leaderSpans: readonly LeaderSpan[];
  readonly catchUps: readonly CatchUp[];
  readonly boardEvents: readonly BoardEvent[];
  /** The events of each service, in the order of time. */
  readonly serviceEvents: ReadonlyMap<Service, readonly AnyEvent[]>;
  /** Cables that cutters of a real bench reported open. Empty for simulated benches, where cuts are immediate. */
  readonly seenCuts: readonly SeenCut[];
  /** Link changes of the boards' network interfaces, as reported by the boards. */
  readonly carriers: readonly CarrierChange[];
  /** The waits of the schedule for the hardware. */
  readonly waits: readonly WaitedEvent[];
  /** The faults that lacked their target when they were due. */
  readonly targetWaits: readonly TargetEvent[];
  /** The requests of faults that the leader refused, or did not answer. */
  readonly refusals: readonly Refusal[];
  readonly outages: readonly OutageEvent[];
  readonly underVoltages: readonly UnderVoltage[];
  /** The device that ended the run, if any. */
  readonly failure: FailedEvent | null;
};

/** A board has reported that the voltage of its supply is too low. */
export type UnderVoltage = { readonly board: string; readonly atUs: number };

/** `reason` is a whole sentence. */
export type Refusal = { readonly atUs: number; readonly reason: string };

/** An interface gained or lost its link. The time comes from the board's own clock, accurate to `uncertaintyUs`. */
export type CarrierChange = {
  readonly board: string;
  readonly interface: string;
  readonly up: boolean;
  readonly atUs: number;
  readonly uncertaintyUs: number;
};

/** A cable reported open, or a pair of boards (`from > to`) reported separated. */
export type SeenCut = { readonly cable: string; readonly atUs: number };

/** The faults whose targets are cables that open. */
export const cutsCables: ReadonlySet<string> = new Set<FaultSpan["fault"]["kind"]>([
  "cut",
  "flap",
  "split",
  "isolate",
  "hand",
]);

/** The cables that a fault opened, without the boards that brokers separated instead. */
export function openedCables({ targets, withholds = [] }: FaultSpan): readonly string[] {
  return targets.filter((target) => !withholds.some(({ from, to }) => from === target || to === target));
}

/** The name of a pair in `SeenCut`. */
export function pairName({ from, to }: Pair): string {
  return `${from} > ${to}`;
}

/** The state of a board. `candidate` includes pre-candidates. */
export type BoardState = "down" | "paused" | "follower" | "candidate" | "leader";

/** A period in which a board's state and term did not change. */
export type BoardSpan = {
  readonly fromUs: number;
  readonly toUs: number;
  readonly state: BoardState;
  readonly term: number;
  /** Whether cuts, switches without power or missing brokers separated it from the majority of boards. */
  readonly isCutOff: boolean;
};

/** A cable that a person pulled without being asked. */
export type ManualCut = { readonly kind: "hand"; readonly byPanel?: true };

/** One period in which a fault was active. */
export type FaultSpan = {
  readonly fault: Fault | ManualCut;
  /** The affected boards, cables, brokers or switches. */
  readonly targets: readonly string[];
  /** The pairs that brokers separated meanwhile, if any. */
  readonly withholds?: readonly Pair[];
  /** When it was commanded, if the schedule waited for the hardware. */
  readonly commandedUs?: number;
  readonly fromUs: number;
  /** Equals `fromUs` for a momentary fault. */
  readonly toUs: number;
};

/**
 * A moment to which an expectation can refer. If a person pulled the cable, deadlines count from `observedUs`, when
 * the controller detected it.
 */
export type NotedMoment = { readonly kind: Moment; readonly atUs: number; readonly observedUs?: number };

/** A period in which a reachable majority followed the same leader in the same term. */
export type LeaderSpan = {
  readonly board: string;
  readonly term: number;
  readonly fromUs: number;
  readonly toUs: number;
};

/** A board that returned and then received everything committed before its return. */
export type CatchUp = {
  readonly board: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly entries: number;
};

/** An event reported by a board. Excludes commits, which are too many. */
export type BoardEvent = { readonly atUs: number; readonly board: string; readonly event: ReplicaEvent };
