/** What a run in real time takes from its caller, and reports to it. */

import type { HistoryEvent } from "../../sim/cluster/history.ts";
import type { LinkEvent, MachineStall, RunEvent, StepEvent, TargetEvent } from "../experiment/run-result.ts";
import type { Time } from "./time.ts";

/** The settings of a run in real time. */
export type RealTimeSettings = {
  /** Determines the clients' operations, and the boards that targets such as `a follower` select. */
  readonly seed: number;
  readonly time: Time;
  /** Whether the user wants the run to end now. */
  readonly isInterrupted: () => boolean;
  /** Called with each step as it happens. */
  readonly onEvent?: (event: AnnouncedEvent) => void;
  /** Called when the run begins. The journal stores the records in case this process is killed. */
  readonly openJournal?: () => Journal | null;
  /** Ends the faults that the experiment has not caused, before the cluster must recover. */
  readonly endOtherFaults?: () => Promise<void>;
  /** Called when the run begins, with its clock. The returned list grows with each stall of this machine. */
  readonly watchStalls?: (nowUs: () => number) => readonly MachineStall[];
  /** Called before the run begins, if the bench cannot show all that the experiment asks for. */
  readonly warn?: (sentence: string) => void;
  /** Called repeatedly. */
  readonly progress?: (progress: Progress) => void;
};

/** The events that a person sees during the run. */
export type AnnouncedEvent = StepEvent | TargetEvent | LinkEvent;

/** Stores the records of a run as they are made. The outcome contains them too, merged with the boards' records. */
export type Journal = {
  /** @param lateUs How long ago it happened, on a board that could not report it at once. */
  addOperation(event: HistoryEvent, lateUs: number): void;
  addEvent(event: RunEvent): void;
  close(): void;
};

/** The progress of a run. */
export type Progress =
  | { readonly kind: "starting" }
  /** `waitedUs`: for how long a fault has been waiting for its target. */
  | { readonly kind: "running"; readonly scheduleUs: number; readonly waitedUs: number | null }
  | Waiting;

/** The schedule is paused, for `forUs` so far: for the hardware's work on a step or, if that is `null`, for a person. */
export type Waiting = {
  readonly kind: "waiting";
  readonly scheduleUs: number;
  readonly forUs: number;
  readonly hardware: Pick<StepEvent, "step" | "fault" | "targets"> | null;
};
