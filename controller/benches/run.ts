/**
 * Runs an experiment on a real bench: clients work, faults begin and end on schedule, then all faults end and the cluster must
 * recover. The schedule, the fault injector, the operations and the records are those of the simulator.
 *
 * The boards' flight recorders are read at the end, since a board that is cut off or dead cannot answer before.
 */

import { messageOf } from "../../device/errors.ts";
import { createRandom } from "../../device/random.ts";
import type { HistoryEvent } from "../../sim/history.ts";
import type { LivenessFailure } from "../../sim/liveness.ts";
import type { Violation } from "../../sim/violation.ts";
import { flightEvents, mergeEvents } from "../analysis/flight-events.ts";
import { dateManualStep } from "../analysis/manual-cuts.ts";
import { BenchFailure, type Death, type ExperimentBench, type RealKind } from "../bench.ts";
import type { BenchAction } from "../bench-action.ts";
import { type BoardStatuses, describe, isAgreed } from "../cluster/agreement.ts";
import { SeenTree } from "../cluster/seen-tree.ts";
import { createFaultInjector, type FaultInjector } from "../experiment/fault-injector.ts";
import type { Experiment, FaultKind } from "../experiment/model.ts";
import type { LinkEvent, RealRun, RunEvent, StepEvent } from "../experiment/run-result.ts";
import { planExperiment, type Step } from "../experiment/schedule.ts";
import { adrift } from "../invocation.ts";
import { ActionQueue, subjectOf } from "./action-queue.ts";
import { checkRecovery } from "./recovery.ts";
import { connectClients, noClients, type RunClients } from "./run-clients.ts";
import { type Time, waitUntil } from "./time.ts";

/** The settings of a run in real time. */
export type RealTimeSettings = {
  /** Determines the clients' operations, and the boards that targets such as `a follower` select. */
  readonly seed: number;
  readonly time: Time;
  /** Whether the user wants the run to end now. */
  readonly isInterrupted: () => boolean;
  /** Called with each step as it happens. */
  readonly onEvent?: (event: StepEvent | LinkEvent) => void;
  /** Called when the run begins. The journal stores the records in case this process is killed. */
  readonly openJournal?: () => Journal | null;
  /** Called repeatedly. */
  readonly progress?: (progress: Progress) => void;
};

/** Stores the records of a run as they are made. The outcome contains them too, merged with the boards' records. */
export type Journal = {
  addOperation(event: HistoryEvent): void;
  addEvent(event: RunEvent): void;
  close(): void;
};

/** The progress of a run. While a person pulls cables, the schedule is paused, for `forUs` so far. */
export type Progress =
  | { readonly kind: "starting" }
  | { readonly kind: "running"; readonly scheduleUs: number }
  | { readonly kind: "waiting"; readonly scheduleUs: number; readonly forUs: number };

/** The run, with its events in order of time. */
export type RealOutcome = {
  readonly run: RealRun;
  readonly events: readonly RunEvent[];
  /** The failed action of the bench that ended the run; `null` if none failed. */
  readonly failure: BenchFailure | null;
};

/**
 * Runs an experiment on a bench that has just been started. Afterwards the bench still runs, and all faults have ended. If the
 * bench fails to carry out a step, the run ends there.
 *
 * @throws {BenchFailure} if the boards do not elect a leader.
 */
export async function runInRealTime(
  experiment: Experiment,
  bench: ExperimentBench,
  settings: RealTimeSettings,
): Promise<RealOutcome> {
  const run = new RealTimeRun(experiment, bench, settings);
  try {
    return await run.carryOut();
  } finally {
    await run.close();
  }
}

/** The time limit for the first election. A busy machine may need most of it. */
const leaderWithinUs = 60_000_000;
const hints: { readonly [Kind in RealKind]: string } = {
  local: `Start the same bench with "${adrift} up" and look at its boards with "${adrift} watch"; their logs contain the reason.`,
  netns: 'Try the same bench with "--bench local". If that works, this machine is too slow for network namespaces.',
  rack: `"${adrift} doctor" looks for the reason, "${adrift} watch --bench FILE" shows the status of each board.`,
};
/** The tree's part of `events.jsonl`, in characters: an hour of five busy clients. */
const treeLengthMax = 5_000_000;
/** How often waits check for an interruption. */
const pollEveryUs = 20_000;

class RealTimeRun {
  readonly #experiment: Experiment;
  readonly #bench: ExperimentBench;
  readonly #settings: RealTimeSettings;
  readonly #faultInjector: FaultInjector;
  readonly #history: HistoryEvent[] = [];
  readonly #events: RunEvent[] = [];
  readonly #faults: Partial<Record<FaultKind, number>> = {};
  readonly #actions: ActionQueue;
  #clients: RunClients = noClients;
  #failure: BenchFailure | null = null;
  #journal: Journal | null = null;
  #statusesAtStart: BoardStatuses = new Map();
  #lateUsMax = 0;
  /** When the bench last completed an action. */
  #doneUs = 0;
  /** For how long the schedule was paused while a person pulled cables. */
  #pausedUs = 0;
  #zeroUs = 0;
  #zeroWallUs = 0;

  constructor(experiment: Experiment, bench: ExperimentBench, settings: RealTimeSettings) {
    this.#experiment = experiment;
    this.#bench = bench;
    this.#settings = settings;
    this.#actions = new ActionQueue((action) => this.#carryOut(action));
    this.#faultInjector = createFaultInjector(bench.bench, createRandom(settings.seed).fork("faults").fork("targets"));
  }

  async carryOut(): Promise<RealOutcome> {
    const { time } = this.#settings;
    this.#watchTree();
    let isRunning = await this.#awaitLeader();
    await this.#connectClients();
    this.#zeroUs = time.nowUs();
    this.#zeroWallUs = time.wallUs();
    this.#journal = this.#settings.openJournal?.() ?? null;
    this.#bench.watchLinks?.((cable, up) => this.#recordLink(cable, up));
    for (const client of this.#clients.all) client.startWork();
    for (const step of planExperiment(this.#experiment)) {
      isRunning = isRunning && (await this.#waitUntil(step.atUs));
      if (isRunning) await this.#perform(step);
    }
    isRunning = isRunning && (await this.#waitUntil(this.#experiment.durationUs));
    await this.#endFaults();
    isRunning = isRunning && this.#failure === null;
    const liveness = isRunning ? await this.#checkRecovery() : null;
    for (const client of this.#clients.all) client.stopWork();
    return this.#conclude(liveness, !isRunning || this.#settings.isInterrupted());
  }

  close(): Promise<unknown> {
    for (const client of this.#clients.all) client.stopWork();
    this.#journal?.close();
    this.#journal = null;
    return this.#clients.close();
  }

  /** Time since the run began, in whole microseconds. */
  get #nowUs(): number {
    return Math.max(0, this.#settings.time.nowUs() - this.#zeroUs);
  }

  /** The position in the schedule. */
  get #scheduleUs(): number {
    return this.#nowUs - this.#pausedUs;
  }

  async #awaitLeader(): Promise<boolean> {
    const { time, isInterrupted, progress } = this.#settings;
    const isLed = async (): Promise<boolean> => {
      progress?.({ kind: "starting" });
      if (isInterrupted()) return true;
      this.#statusesAtStart = await this.#bench.statuses();
      return isAgreed(this.#statusesAtStart);
    };
    if (await waitUntil(isLed, leaderWithinUs, time)) return !isInterrupted();
    throw new BenchFailure(
      `The boards of the ${this.#bench.kind} bench did not elect a leader that all of them follow within ` +
        `${leaderWithinUs / 1_000_000} s: ${describe(this.#statusesAtStart)}. ${hints[this.#bench.kind]}`,
    );
  }

  /** Records the tree if the clients use it. This costs the boards nothing: their messages contain its changes. */
  #watchTree(): void {
    if (this.#experiment.workload.application === undefined) return;
    const emit = (event: RunEvent): void => this.#record(event);
    const tree = new SeenTree({ nowUs: () => this.#nowUs, emit, lengthMax: treeLengthMax });
    this.#bench.watch({ message: (message) => tree.add(message) });
  }

  async #connectClients(): Promise<void> {
    const { workload } = this.#experiment;
    const { time, seed } = this.#settings;
    this.#clients = await connectClients(this.#bench, workload, {
      ...{ time, random: createRandom(seed).fork("clients") },
      record: (event) => {
        const timed = { ...event, atUs: this.#nowUs };
        this.#history.push(timed);
        this.#journal?.addOperation(timed);
      },
      note: (event) => this.#record({ ...event, atUs: this.#nowUs }),
    });
  }

  /** Waits until the schedule reaches `untilUs`. Returns false if the run must end. */
  async #waitUntil(untilUs: number): Promise<boolean> {
    const { time, isInterrupted, progress } = this.#settings;
    for (;;) {
      if (this.#failure !== null || isInterrupted()) return false;
      const leftUs = untilUs - this.#scheduleUs;
      if (leftUs <= 0) return true;
      progress?.({ kind: "running", scheduleUs: this.#scheduleUs });
      const wakeUs = this.#nowUs + Math.min(leftUs, pollEveryUs);
      await time.sleep(wakeUs - this.#nowUs);
      this.#lateUsMax = Math.max(this.#lateUsMax, this.#nowUs - wakeUs);
    }
  }

  /** Begins or ends a fault. If a person pulls its cables, the step takes effect when all of them are observed to be out, or in. */
  async #perform(step: Step): Promise<void> {
    const { fault } = step.occurrence;
    const { actions, ...hit } = this.#faultInjector.perform(step, this.#clients.addHolder(this.#bench.view()));
    const { targets } = hit;
    const askedUs = this.#nowUs;
    const byHand = actions.filter((action) => this.#isByHand(action));
    for (const { kind, cable } of byHand) {
      this.#record({ atUs: askedUs, kind: "asked", cable, to: kind === "cut" ? "pull" : "plugIn" });
    }
    if (!(await this.#awaitPerson(byHand))) return;
    if (step.kind === "begin" && targets.length > 0) this.#faults[fault.kind] = (this.#faults[fault.kind] ?? 0) + 1;
    const isWhole = this.#faultInjector.isWhole();
    const atUs = byHand.length === 0 ? this.#nowUs : this.#doneUs;
    const person = byHand.length === 0 ? {} : { byHand: { askedUs, observedUs: atUs } };
    const event = { atUs, kind: "step", step: step.kind, fault, ...hit, isWhole, ...person } as const;
    this.#record(event);
    this.#settings.onEvent?.(event);
    for (const action of actions) if (!this.#isByHand(action)) void this.#queue(action);
  }

  #isByHand(action: BenchAction): action is CableAction {
    return (action.kind === "cut" || action.kind === "heal") && this.#bench.pulledByHand.includes(action.cable);
  }

  /**
   * Waits for a person to pull cables or plug them in. Meanwhile the schedule is paused, active faults continue, and clients keep
   * working. Returns false if the run must end.
   */
  async #awaitPerson(actions: readonly CableAction[]): Promise<boolean> {
    if (actions.length === 0) return true;
    const { time, progress, isInterrupted } = this.#settings;
    const fromUs = this.#nowUs;
    const scheduleUs = this.#scheduleUs;
    let isDone = false;
    void Promise.all(actions.map((action) => this.#queue(action))).then(() => {
      isDone = true;
    });
    while (!isDone) {
      progress?.({ kind: "waiting", scheduleUs, forUs: this.#nowUs - fromUs });
      await time.sleep(pollEveryUs);
    }
    this.#pausedUs += this.#nowUs - fromUs;
    return this.#failure === null && !isInterrupted();
  }

  #recordLink(cable: string, up: boolean): void {
    const event = { atUs: this.#nowUs, kind: "link", cable, up } as const;
    this.#record(event);
    this.#settings.onEvent?.(event);
  }

  #record(event: RunEvent): void {
    this.#events.push(event);
    this.#journal?.addEvent(event);
  }

  /** Queues an action. Resolves when the bench has carried it out, or failed. */
  #queue(action: BenchAction): Promise<void> {
    this.#clients.machineChanged(action);
    return this.#actions.add(action);
  }

  async #carryOut(action: BenchAction): Promise<void> {
    try {
      const refusal = await this.#bench.carryOut(action);
      this.#doneUs = this.#nowUs;
      this.#record({ atUs: this.#doneUs, kind: "done", action, refusal });
    } catch (error) {
      const why = messageOf(error);
      const isByHand = this.#isByHand(action);
      // Ctrl-C ends the wait for a person, which is not a failure.
      if (isByHand && this.#settings.isInterrupted()) return;
      const what = isByHand
        ? "The run ended early, and is stored up to there"
        : `The ${this.#bench.kind} bench failed to carry out a step of the experiment (${action.kind} ${subjectOf(action)})`;
      this.#failure ??= new BenchFailure(`${what}: ${why}`, { cause: error });
    }
  }

  /** Ends all faults, and asks a person to plug in all cables, also those that were pulled without a request. */
  async #endFaults(): Promise<void> {
    for (const action of this.#faultInjector.endAll()) void this.#queue(action);
    await this.#awaitPerson(this.#bench.pulledByHand.map((cable) => ({ kind: "heal", cable })));
    await this.#actions.settled();
  }

  #checkRecovery(): Promise<LivenessFailure | null> {
    const { time, isInterrupted } = this.#settings;
    return checkRecovery({ bench: this.#bench, clients: this.#clients.all, time, isInterrupted });
  }

  async #conclude(liveness: LivenessFailure | null, interrupted: boolean): Promise<RealOutcome> {
    const { seed } = this.#settings;
    const durationUs = this.#nowUs;
    const records = await this.#bench.flightRecords();
    const flight = flightEvents(
      records,
      {
        zeroUs: this.#zeroUs,
        zeroWallUs: this.#zeroWallUs,
        durationUs,
        place: this.#bench.place ?? null,
      },
      this.#statusesAtStart,
    );
    const deaths = this.#bench.deaths.map((death) => ({ ...death, atUs: Math.max(0, death.atUs - this.#zeroUs) }));
    const run: RealRun = {
      kind: this.#bench.kind,
      seed,
      durationUs,
      // Operations that completed after the end are left out.
      history: this.#history.filter(({ atUs }) => atUs <= durationUs),
      violation: violationIn(flight),
      liveness,
      elections: countElections(flight),
      faults: this.#faults,
      interrupted,
      deaths: deaths.filter((death) => !isAnnounced(death, flight)),
      lateUsMax: this.#lateUsMax,
    };
    const died = deaths.map((death): RunEvent => ({ kind: "died", ...death }));
    const events = this.#events.filter(({ atUs }) => atUs <= durationUs);
    const placed = events.map((event) => dateManualStep(event, flight, this.#bench.bench));
    return { run, events: mergeEvents([...placed, ...died], flight), failure: this.#failure };
  }
}

type CableAction = Extract<BenchAction, { readonly kind: "cut" | "heal" }>;

/** The first board that stopped because an invariant was broken. */
function violationIn(events: readonly RunEvent[]): Violation | null {
  for (const event of events) {
    if (event.kind !== "board" || event.event.type !== "stopped" || event.event.invariant === null) continue;
    const { invariant, reason } = event.event;
    return { invariant, board: event.board, atUs: event.atUs, detail: reason };
  }
  return null;
}

/** Whether a board reported before it died that it had to stop, for example because its disk is full. */
function isAnnounced({ name, atUs }: Death, events: readonly RunEvent[]): boolean {
  return events.some(
    (event) =>
      event.kind === "board" &&
      event.board === name &&
      event.event.type === "stopped" &&
      Math.abs(event.atUs - atUs) < announcedWithinUs,
  );
}

const announcedWithinUs = 5_000_000;

/** The number of terms with a leader. Of the terms before the run, whose events all have time 0, only the last counts. */
function countElections(events: readonly RunEvent[]): number {
  const terms = new Set<number>();
  let before = 0;
  for (const event of events) {
    if (event.kind !== "board" || event.event.type !== "role" || event.event.role !== "leader") continue;
    if (event.atUs > 0) terms.add(event.event.term);
    else before = Math.max(before, event.event.term);
  }
  if (before > 0) terms.add(before);
  return terms.size;
}
