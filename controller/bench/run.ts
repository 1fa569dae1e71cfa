/**
 * Runs an experiment on a real bench: clients work, faults begin and end on schedule, then all faults end and the cluster must
 * recover. The schedule, the fault injector, the operations and the records are those of the simulator.
 *
 * The boards' flight recorders are read at the end, since a board that is cut off or dead cannot answer before.
 */

import { messageOf } from "../../device/errors.ts";
import { createRandom } from "../../device/random.ts";
import type { LivenessFailure } from "../../sim/checks/violation.ts";
import type { HistoryEvent } from "../../sim/cluster/history.ts";
import { BenchFailure, type ClusterView, type ExperimentBench } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { Agenda } from "../experiment/agenda.ts";
import { type ObservedWait, type Return, recordedBackUs } from "../experiment/analysis/date-waits.ts";
import { flightEvents, mergeEvents } from "../experiment/analysis/flight-events.ts";
import { createFaultInjector, type FaultInjector } from "../experiment/fault-injector.ts";
import { cablesToCut } from "../experiment/feasibility/rehearse.ts";
import type { Experiment, FaultKind } from "../experiment/model.ts";
import { faultActions } from "../experiment/planner/fault-actions.ts";
import { replicationOf } from "../experiment/replication.ts";
import { Roles } from "../experiment/roles.ts";
import type { HardwareFailure, MachineStall, RealRun, RunEvent, StepEvent } from "../experiment/run-result.ts";
import type { Step } from "../experiment/schedule.ts";
import { Poller } from "../experiment/services/poller.ts";
import { serviceOf } from "../experiment/services/service.ts";
import { type AnyService, services } from "../experiment/services/services.ts";
import { Targets } from "../experiment/targets.ts";
import { BenchDriver, type CableAction, refuseBypasses } from "./bench-driver.ts";
import { brokerLostSince } from "./broker-outages.ts";
import { connectClients, noClients, type RunClients } from "./clients/run-clients.ts";
import type { BoardStatuses } from "./cluster/agreement.ts";
import { awaitFirstLeader } from "./first-leader.ts";
import { mergeRecords } from "./merge-records.ts";
import { checkRecovery } from "./recovery.ts";
import type { AnnouncedEvent, Journal, RealTimeSettings, Waiting } from "./run-settings.ts";
import { waitUntil } from "./time.ts";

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
 * @throws {BenchFailure} if the boards do not elect a leader, or another link would bypass a cable that the experiment may cut.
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

/** How often waits check for an interruption. */
const pollEveryUs = 20_000;
/** How long clients on boards may take to report, once all cables are whole; less after Ctrl-C. */
const reportUsMax = { complete: 30_000_000, interrupted: 5_000_000 };
/** A timer that is later than this shows a stall of the machine. */
const stallUsMin = 250_000;
/** In characters of `events.jsonl`: an hour of five busy clients of the tree. */
const watchedLengthMax = 5_000_000;

class RealTimeRun {
  readonly #experiment: Experiment;
  readonly #bench: ExperimentBench;
  readonly #settings: RealTimeSettings;
  readonly #service: AnyService | undefined;
  readonly #agenda: Agenda;
  readonly #poller: Poller;
  readonly #roles: Roles;
  readonly #targets: Targets;
  readonly #faultInjector: FaultInjector;
  readonly #history: HistoryEvent[] = [];
  readonly #events: RunEvent[] = [];
  /** The faults that have begun on a target, with their actions. */
  readonly #begun: { readonly kind: FaultKind; readonly actions: readonly BenchAction[] }[] = [];
  readonly #driver: BenchDriver;
  readonly #waits: ObservedWait[] = [];
  #clients: RunClients = noClients;
  #failure: BenchFailure | null = null;
  #journal: Journal | null = null;
  #statusesAtStart: BoardStatuses = new Map();
  #lateUsMax = 0;
  /** The stalls of this machine. The list grows during the run. */
  #stalls: readonly MachineStall[] = [];
  /** For how long the schedule was paused for a person, the hardware or a stall. */
  #pausedUs = 0;
  #zeroUs = 0;
  #zeroWallUs = 0;

  constructor(experiment: Experiment, bench: ExperimentBench, settings: RealTimeSettings) {
    this.#experiment = experiment;
    this.#bench = bench;
    this.#settings = settings;
    this.#service = serviceOf(services, experiment.workload);
    this.#poller = new Poller(bench, (us) => settings.time.sleep(us));
    this.#roles = new Roles(this.#service, false);
    this.#agenda = new Agenda(experiment);
    this.#faultInjector = createFaultInjector(
      bench.bench,
      createRandom(settings.seed).fork("faults").fork("targets"),
      faultActions,
    );
    this.#targets = new Targets(bench.bench, faultActions, this.#faultInjector, this.#roles);
    this.#driver = new BenchDriver(bench, this.#faultInjector, {
      nowUs: () => this.#nowUs,
      until: (condition, withinUs) => waitUntil(() => this.#mustEnd() || condition(), withinUs, settings.time),
      record: (event) => this.#record(event),
      fail: (error, blamed) => {
        if (blamed !== null) this.#fail(blamed, error);
        // Ctrl-C ends the wait for a person, which is not a failure.
        else if (!settings.isInterrupted()) this.#failure ??= error;
      },
    });
  }

  async carryOut(): Promise<RealOutcome> {
    const { time, isInterrupted, progress } = this.#settings;
    const replication = replicationOf(this.#experiment, this.#bench.bench);
    this.#statusesAtStart = await awaitFirstLeader(this.#bench, replication, time, () => {
      progress?.({ kind: "starting" });
      return isInterrupted();
    });
    await refuseBypasses(this.#bench, cablesToCut(this.#experiment, this.#bench.bench, this.#bench.kind));
    await this.#connectClients();
    this.#zeroUs = time.nowUs();
    this.#zeroWallUs = time.wallUs();
    this.#journal = this.#settings.openJournal?.() ?? null;
    this.#stalls = this.#settings.watchStalls?.(() => this.#nowUs) ?? [];
    this.#bench.watchLinks?.((cable, up, byPanel) => this.#recordLink(cable, up, byPanel));
    this.#service?.watch({
      poller: this.#poller,
      bench: this.#bench,
      prefix: this.#clients.prefix,
      lengthMax: watchedLengthMax,
      nowUs: () => this.#nowUs,
      emit: (event) => this.#recordOfService(event),
    });
    for (const client of this.#clients.all) client.startWork();
    const isComplete = await this.#followAgenda();
    await this.#endFaults();
    await this.#settings.endOtherFaults?.().catch((error: unknown) => {
      this.#failure ??= new BenchFailure(messageOf(error));
    });
    await this.#awaitClientRecords();
    const isRunning = isComplete && this.#failure === null;
    const liveness = isRunning ? await this.#checkRecovery() : null;
    for (const client of this.#clients.all) client.stopWork();
    await this.#awaitClientRecords();
    return this.#conclude({ liveness, stalls: this.#stalls, interrupted: !isRunning || isInterrupted() });
  }

  close(): Promise<unknown> {
    this.#poller.stop();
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

  async #connectClients(): Promise<void> {
    const { time, seed, warn = () => undefined } = this.#settings;
    const inRun = (us: number): number => Math.max(0, us - this.#zeroUs);
    this.#clients = await connectClients(this.#bench, this.#experiment, {
      time,
      seed,
      warn,
      record: (event, atUs) => {
        const timed = { ...event, atUs: inRun(atUs) };
        this.#history.push(timed);
        this.#journal?.addOperation(timed, time.nowUs() - atUs);
      },
      note: (event, atUs) => this.#recordOfService({ ...event, atUs: inRun(atUs) }),
    });
    this.#roles.areClientsBesideBoards = this.#clients.areBesideBoards;
  }

  async #awaitClientRecords(): Promise<void> {
    await this.#clients.onBoards?.catchUp(reportUsMax[this.#settings.isInterrupted() ? "interrupted" : "complete"]);
  }

  /** Performs all steps, and waits for the end of the experiment. Returns false if the run must end before. */
  async #followAgenda(): Promise<boolean> {
    const agenda = this.#agenda;
    while (agenda.nextUs !== null) {
      if (!(await this.#waitUntil(agenda.nextUs))) return false;
      const cluster = this.#bench.view();
      const { step, wait } = agenda.take((occurrence) => this.#targets.lackOf(occurrence, cluster));
      if (wait !== undefined) this.#announce({ atUs: this.#nowUs, ...wait });
      if (step !== undefined) await this.#perform(step, cluster);
    }
    return this.#waitUntil(agenda.endUs);
  }

  /** Waits until the schedule reaches `untilUs`. Returns false if the run must end. */
  async #waitUntil(untilUs: number): Promise<boolean> {
    const { time, progress } = this.#settings;
    for (;;) {
      if (this.#mustEnd()) return false;
      const leftUs = untilUs - this.#scheduleUs;
      if (leftUs <= 0) return true;
      progress?.({ kind: "running", ...this.#agenda.progressAt(this.#scheduleUs) });
      const wakeUs = this.#nowUs + Math.min(leftUs, pollEveryUs);
      await time.sleep(wakeUs - this.#nowUs);
      const lateUs = this.#nowUs - wakeUs;
      this.#lateUsMax = Math.max(this.#lateUsMax, lateUs);
      // Otherwise a fault could begin and end at once when the machine continues.
      if (lateUs > stallUsMin) this.#pausedUs += lateUs;
    }
  }

  /**
   * Begins or ends a fault. If a person pulls its cables, the step takes effect when all of them are observed to be out, or in.
   * On slow hardware, it takes effect when the devices have confirmed it, and links and boards are back.
   */
  async #perform(step: Step, cluster: ClusterView): Promise<void> {
    const { fault } = step.occurrence;
    const { actions, ...hit } = this.#faultInjector.perform(step, this.#targets.viewFor(fault, cluster));
    const what = { step: step.kind, fault, targets: hit.targets };
    const byHand = actions.filter((action) => this.#driver.isByHand(action));
    if (byHand.length > 0 && !(await this.#checkStep(byHand, what))) return;
    const askedUs = this.#nowUs;
    for (const { kind, cable } of byHand) {
      this.#record({ atUs: askedUs, kind: "asked", cable, to: kind === "cut" ? "pull" : "plugIn" });
    }
    if (!(await this.#awaitPerson(byHand))) return;
    const announce = (times: Pick<StepEvent, "atUs" | "byHand" | "commandedUs">): StepEvent => {
      if (step.kind === "begin" && hit.targets.length > 0) this.#begun.push({ kind: fault.kind, actions });
      const isWhole = this.#faultInjector.isWhole();
      const event = { ...times, kind: "step", step: step.kind, fault, ...hit, isWhole } as const;
      this.#announce(event);
      return event;
    };
    const others = actions.filter((action) => !this.#driver.isByHand(action));
    // The schedule does not wait for the turns of a flapping cable, whose point is their pace.
    if (step.kind !== "turn" && this.#driver.mustAwait(others)) {
      await this.#awaitHardware(what, others, announce);
      return;
    }
    const observedUs = this.#driver.doneUs;
    announce(byHand.length === 0 ? { atUs: this.#nowUs } : { atUs: observedUs, byHand: { askedUs, observedUs } });
    for (const action of others) void this.#queue(action);
  }

  /** Commands a step, and pauses the schedule until the hardware is done. @param announce records the step */
  async #awaitHardware(
    what: Pick<StepEvent, "step" | "fault" | "targets">,
    actions: readonly BenchAction[],
    announce: (times: Pick<StepEvent, "atUs" | "commandedUs">) => StepEvent,
  ): Promise<void> {
    const driver = this.#driver;
    const commandedUs = this.#nowUs;
    this.#record({ atUs: commandedUs, kind: "commanded", ...what });
    // The check may prolong the fault, which counts as time that the hardware takes.
    const isInOrder = await this.#checkStep(actions, what);
    // A fault must still end.
    if (!isInOrder && what.step === "begin") return;
    // A wiped board starts again within the step that stops it.
    const isRestart = what.step === "begin" && actions.some(({ kind }) => kind === "start");
    const early = isRestart ? announce({ atUs: commandedUs, commandedUs }) : null;
    // The last turns of a flapping cable may still be queued.
    const turns = what.fault.kind === "flap" ? driver.queue.settled() : null;
    await this.#pauseFor(Promise.all([...actions.map((action) => this.#queue(action)), turns]), what);
    const confirmedUs = Math.max(commandedUs, driver.doneUs);
    const returns = driver.awaited();
    const unrecorded = async (missing: readonly Return[]) => {
      const records = mergeEvents(this.#events, await this.#flight(this.#nowUs));
      return missing.filter((part) => recordedBackUs(part, records, this.#bench.bench) === null);
    };
    if (returns.length > 0) await this.#pauseFor(driver.awaitReturns(returns, unrecorded), what);
    if (this.#failure !== null || this.#settings.isInterrupted()) return;
    const atUs = returns.length === 0 ? confirmedUs : this.#nowUs;
    const step = early ?? announce({ atUs, commandedUs });
    const waited = { atUs, kind: "waited", ...what, commandedUs, confirmedUs } as const;
    this.#record(waited);
    this.#waits.push({ step, waited, returns });
  }

  /** Returns false if the run has failed. */
  async #checkStep(actions: readonly BenchAction[], what: Waiting["hardware"]): Promise<boolean> {
    await this.#pauseFor(this.#driver.checkStep(actions), what);
    return this.#failure === null;
  }

  #mustEnd(): boolean {
    this.#driver.checkBrokers(this.#zeroUs);
    return this.#failure !== null || this.#settings.isInterrupted() || Boolean(this.#clients.onBoards?.loss);
  }

  #fail(failure: HardwareFailure, error = new BenchFailure(failure.detail), atUs = this.#nowUs): void {
    if (this.#failure !== null) return;
    this.#failure = error;
    this.#record({ atUs, kind: "failed", ...failure });
  }

  /** Waits for a person to pull cables or plug them in. Returns false if the run must end. */
  async #awaitPerson(actions: readonly CableAction[]): Promise<boolean> {
    if (actions.length === 0) return true;
    await this.#pauseFor(Promise.all(actions.map((action) => this.#queue(action))), null);
    return this.#failure === null && !this.#settings.isInterrupted();
  }

  /** Pauses the schedule until the promise settles. Meanwhile active faults continue, and clients keep working. */
  async #pauseFor<Value>(promise: Promise<Value>, hardware: Waiting["hardware"]): Promise<Value> {
    const { time, progress } = this.#settings;
    const fromUs = this.#nowUs;
    const { scheduleUs } = this.#agenda.progressAt(this.#scheduleUs);
    const settled = Promise.allSettled([promise]).then(() => true);
    do progress?.({ kind: "waiting", scheduleUs, forUs: this.#nowUs - fromUs, hardware });
    while (!(await Promise.race([settled, time.sleep(pollEveryUs)])));
    this.#pausedUs += this.#nowUs - fromUs;
    return promise;
  }

  #recordLink(cable: string, up: boolean, byPanel?: true): void {
    this.#announce({ atUs: this.#nowUs, kind: "link", cable, up, ...(byPanel && { byPanel }) });
  }

  #announce(event: AnnouncedEvent): void {
    this.#record(event);
    this.#settings.onEvent?.(event);
  }

  #record(event: RunEvent): void {
    this.#events.push(event);
    this.#journal?.addEvent(event);
  }

  #recordOfService(event: RunEvent): void {
    this.#roles.add(event);
    this.#record(event);
  }

  /** Queues an action. Resolves when the bench has carried it out, or failed. */
  #queue(action: BenchAction): Promise<void> {
    for (const client of this.#clients.all) client.machineChanged?.(action);
    this.#roles.note(action);
    return this.#driver.queue.add(action);
  }

  async #endFaults(): Promise<void> {
    const { automatic, byHand } = this.#driver.endAll();
    for (const action of automatic) void this.#queue(action);
    await this.#awaitPerson(byHand);
    await this.#driver.queue.settled();
  }

  /** A cluster cannot recover without its brokers. */
  async #checkRecovery(): Promise<LivenessFailure | null> {
    const { time } = this.#settings;
    const fromUs = time.nowUs();
    const isInterrupted = () => this.#mustEnd();
    const liveness = await checkRecovery({ bench: this.#bench, clients: this.#clients.all, time, isInterrupted });
    const lost = liveness === null ? null : brokerLostSince(this.#bench, this.#zeroUs, fromUs, this.#stalls);
    if (lost !== null) this.#fail(lost);
    return lost === null ? liveness : null;
  }

  async #flight(durationUs: number): Promise<readonly RunEvent[]> {
    const time = { zeroUs: this.#zeroUs, zeroWallUs: this.#zeroWallUs, durationUs, place: this.#bench.place ?? null };
    return flightEvents(await this.#bench.flightRecords(), time, this.#statusesAtStart);
  }

  /** A fault without an effect does not count. */
  #countFaults(): RealRun["faults"] {
    const counts: Partial<Record<FaultKind, number>> = {};
    for (const { kind, actions } of this.#begun) {
      if (actions.every((action) => action !== this.#driver.ineffective)) counts[kind] = (counts[kind] ?? 0) + 1;
    }
    return counts;
  }

  async #conclude(ending: Pick<RealRun, "liveness" | "stalls" | "interrupted">): Promise<RealOutcome> {
    const { seed } = this.#settings;
    const { onBoards } = this.#clients;
    const loss = onBoards?.loss ?? null;
    // Without all operations, a history proves nothing: the run ends where it is still whole.
    const durationUs = loss === null ? this.#nowUs : Math.max(0, loss.untilUs - this.#zeroUs);
    if (loss !== null)
      this.#fail({ device: loss.board, detail: loss.detail, commandedUs: durationUs }, undefined, durationUs);
    const flight = await this.#flight(durationUs);
    // Without a broker, records may be missing.
    const lost = brokerLostSince(this.#bench, this.#zeroUs, this.#zeroUs + durationUs, this.#stalls);
    if (lost !== null) this.#fail(lost, undefined, durationUs);
    const run = {
      seed,
      durationUs,
      history: this.#history,
      faults: this.#countFaults(),
      ...ending,
      ...(loss !== null && { liveness: null, interrupted: true }),
      ...(onBoards !== null && { clientsOnBoards: true as const }),
      ...(this.#bench.hasLoopDisks === true && { hasLoopDisks: true as const }),
      lateUsMax: this.#lateUsMax,
    };
    const records = { zeroUs: this.#zeroUs, run, events: this.#events, waits: this.#waits, flight };
    return { ...mergeRecords(this.#bench, records), failure: this.#failure };
  }
}
