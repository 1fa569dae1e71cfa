/**
 * One simulated run of an experiment that can be stopped at any microsecond, acted upon and continued. The same
 * arguments and acts always give an identical run, however often it is stopped.
 */

import { replicaOptionsOf } from "../../device/board/configuration/replica-options.ts";
import type { RaftOptions } from "../../device/raft/index.ts";
import { createRandom, type Random } from "../../device/random.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import type { Bench } from "../../hardware/model.ts";
import { type BadDisk, demandSurvivalOfBadDisk } from "../../sim/checks/bad-disk/bad-disk.ts";
import { chooseSufficientPart, demandLiveness, healPart } from "../../sim/checks/liveness.ts";
import { demandProgressUnderLoad, type SlowMember } from "../../sim/checks/slow-member.ts";
import type { LivenessFailure } from "../../sim/checks/violation.ts";
import type { HistoryEvent } from "../../sim/cluster/history.ts";
import { quietSessionMs } from "../../sim/cluster/sim-client.ts";
import { World } from "../../sim/cluster/world.ts";
import type { WorldSettings } from "../../sim/cluster/world-settings.ts";
import { type Laws, lawful, unprotected } from "../../sim/laws.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { type Act, effectOf } from "./acts.ts";
import { Agenda } from "./agenda.ts";
import { createFaultInjector, type FaultInjector } from "./fault-injector.ts";
import { expectsWrongAnswer } from "./file/expectations.ts";
import type { Experiment, FaultKind } from "./model.ts";
import type { Parts } from "./parts.ts";
import { Roles } from "./roles.ts";
import type { RunEvent, SimulatedRun, StepEvent } from "./run-result.ts";
import { countSteps, type Step } from "./schedule.ts";
import { hasWrongAnswer } from "./services/check-history.ts";
import { serviceOf } from "./services/service.ts";
import { carryOut, holdMessage, type SimulatedBenchOptions, viewOf } from "./simulated-bench.ts";
import type { SlowHardware } from "./slow-hardware.ts";
import { Targets } from "./targets.ts";
import { Triggers } from "./triggers.ts";

type WorldConditions = Pick<
  WorldSettings,
  | "network"
  | "disk"
  | "pendingPerClientMax"
  | "diskErrorPpm"
  | "turnUs"
  | "differences"
  | "serviceSettings"
  | "founding"
>;

/** The conditions of a simulation that experiments cannot express. Plain data. */
export type Conditions = WorldConditions & {
  /** As in campaigns: no fault waits for its target or erases the data of a majority, and only a sufficient part is healed. */
  readonly adversarial?: boolean;
  readonly replica?: Partial<ReplicaOptions>;
  readonly raft?: Partial<RaftOptions>;
  /** After the healed bench has met the demands of liveness, it must also meet them under load, with this slow member. */
  readonly slowMember?: SlowMember;
  /** The whole bench is healed, and must survive this before the demands of liveness. */
  readonly badDisk?: BadDisk;
};

type Observers = Pick<WorldSettings, "checkDisk" | "checkDurable" | "watchLimits" | "watch" | "onTurn">;

/** Settings of the simulation that experiments do not have. */
export type SimulationSettings = Conditions &
  Observers &
  Pick<WorldSettings, "createLinks"> & {
    readonly seed: string | number;
    /** The laws that boards follow, for instance those of a mutant; lawful by default. */
    readonly laws?: Laws;
    /**
     * Continues after a broken invariant until a client observes a wrong answer. Boards then do not stop before they
     * overwrite committed entries.
     */
    readonly showsDamage?: boolean;
    /** A further demand, after the healed bench has met those of liveness. */
    readonly demandMore?: (world: World, laws?: Laws) => LivenessFailure | null;
    /** Called for each event. */
    readonly onEvent?: (event: RunEvent) => void;
    /** Called before each action on the bench. */
    readonly onAction?: (action: BenchAction) => void;
  };

/** The longest time between two checkpoints. */
const checkpointEveryUs = 1_000_000;

/**
 * One run. The experiment's steps, and the search for wrong answers that may end the run, happen at checkpoints. These
 * are at the same virtual moments however often the run is stopped.
 */
export class Session {
  readonly world: World;
  readonly history: HistoryEvent[] = [];
  readonly #settings: SimulationSettings;
  readonly #random: Random;
  readonly #injector: FaultInjector;
  readonly #options: SimulatedBenchOptions;
  readonly #faults: Partial<Record<FaultKind, number>> = {};
  /** False for the paper's Raft in a campaign, where a board that is left out can depose one leader after another. */
  readonly #mustRecover: boolean;
  readonly #agenda: Agenda;
  readonly #roles: Roles;
  /** `null` in a campaign. */
  readonly #targets: Targets | null;
  /** `null` if the bench has no delays. */
  readonly #hardware: SlowHardware | null = null;
  /** Whether a client has observed a wrong answer so far. */
  readonly hasWrongAnswer: () => boolean;
  #checkpointUs = 0;
  #isDamageShown = false;
  #acts = 0;

  /** Starts all boards and clients. */
  constructor(experiment: Experiment, bench: Bench, settings: SimulationSettings, parts: Parts) {
    const { seed, laws = lawful, showsDamage = false, adversarial = false } = settings;
    const replica = {
      ...replicaOptionsOf({ ...bench, raft: { ...bench.raft, ...experiment.raft }, rejoinAfterDamage: true }),
      ...settings.replica,
    };
    const isQuiet = experiment.workload.clients === 0;
    const sessions = { ...replica.sessions, ...(isQuiet && { timeToLiveMs: quietSessionMs }) };
    this.#settings = settings;
    this.hasWrongAnswer = () => hasWrongAnswer(parts.services, { experiment, bench }, this.history);
    this.#random = createRandom(seed).fork("faults");
    this.#injector = createFaultInjector(bench, this.#random.fork("targets"), parts.planner);
    this.#options = { sparesQuorum: adversarial };
    this.#mustRecover = !(adversarial && experiment.raft.paper === true);
    this.#agenda = new Agenda(experiment);
    this.#roles = new Roles(serviceOf(parts.services, experiment.workload), Boolean(experiment.workload.besideBoards));
    this.#targets = adversarial ? null : new Targets(bench, parts.planner, this.#injector, this.#roles);
    this.world = new World({
      ...settings,
      bench,
      replica: { ...replica, sessions, raft: { ...replica.raft, ...settings.raft } },
      workload: experiment.workload,
      record: (event) => this.history.push(event),
      stopsAtViolation: !showsDamage && !expectsWrongAnswer(experiment.expect),
      laws: showsDamage ? unprotected(laws) : laws,
      isPaper: experiment.raft.paper === true,
      readsAtFollowers: adversarial,
      shortensAppends: adversarial,
      hasCarelessClient: adversarial,
      services: parts.simServices,
      ...this.#observers(experiment),
    });
    if (bench.delays !== undefined) {
      this.#hardware = parts.createHardware(this.world, bench.delays, this.#random.fork("hardware"), {
        apply: (action) => this.#apply(action),
        emit: (event) => settings.onEvent?.(event),
      });
    }
    this.world.powerOn();
    for (const client of this.world.clients) client.startWork();
    if (isQuiet) this.world.spareClient.openSession();
    this.#reachCheckpoint();
  }

  get nowUs(): number {
    return this.world.nowUs;
  }

  /** The position in the experiment's plan: the time, without any waits. */
  get progressUs(): number {
    return this.#agenda.progressAt(this.#scheduleUs).scheduleUs;
  }

  /** The time, without the waits for the hardware. */
  get #scheduleUs(): number {
    return this.#hardware?.scheduleUs ?? this.nowUs;
  }

  /** A hash over all events so far: equal for the same run on every machine. */
  get fingerprint(): string {
    return this.world.fingerprint;
  }

  /** Whether the experiment has not ended, and neither a broken invariant nor a wrong answer has ended the run. */
  get isRunning(): boolean {
    return !this.isOver && this.nowUs < this.#dueUs(this.#agenda.endUs);
  }

  /**
   * Executes everything up to and including `untilUs`. After the end of the experiment the clients continue to work,
   * without faults.
   */
  to(untilUs: number): void {
    while (this.nowUs < untilUs && !this.isOver) {
      this.world.runUntil(Math.min(untilUs, this.#checkpointUs));
      if (this.nowUs === this.#checkpointUs) this.#reachCheckpoint();
    }
  }

  /** Carries out an act now. The same acts at the same moments give an identical run. */
  act(act: Omit<Act, "atUs">): void {
    const { nowUs, world } = this;
    const effect = effectOf(act, world.bench);
    switch (effect.kind) {
      case "begin": {
        this.#acts += 1;
        const endUs = effect.fault.kind === "transfer-leadership" ? null : Number.POSITIVE_INFINITY;
        const times = { times: 0, beginUs: nowUs, endUs, line: 0 };
        const occurrence = { id: -this.#acts, fault: effect.fault, ...times };
        this.#perform({ atUs: nowUs, kind: "begin", occurrence });
        return;
      }
      case "end":
        for (const occurrence of this.#injector.active(effect.part)) {
          this.#perform({ atUs: nowUs, kind: "end", occurrence });
        }
        return;
      case "call":
        if (effect.board !== undefined) world.besideBoards.choose(effect.operation, world.board(effect.board));
        world.spareClient.begin(effect.operation);
        return;
      case "timeOut":
        world.timeOut(effect.board);
        return;
      case "hold":
        holdMessage(world, effect);
        return;
      default:
        effect satisfies never;
    }
  }

  /** Continues to the next checkpoint, at most one second away. */
  advance(): void {
    this.to(this.#checkpointUs);
  }

  /** Completes the experiment, heals the bench and demands liveness. */
  finish(): SimulatedRun {
    while (this.isRunning) this.advance();
    const liveness = this.isOver ? null : this.#demandLiveness();
    return this.#result(this.#mustRecover ? liveness : null, this.nowUs >= this.#failsUs);
  }

  /** The run so far, as one that a person stopped. */
  interrupt(): SimulatedRun {
    return this.#result(null, true);
  }

  /** Whether a broken invariant, a wrong answer or a device's timeout has ended the run. */
  get isOver(): boolean {
    return this.world.isStopped || this.#isDamageShown || this.nowUs >= this.#failsUs;
  }

  get #failsUs(): number {
    return this.#hardware?.failsUs ?? Number.POSITIVE_INFINITY;
  }

  /** When the schedule reaches a position, unless it has to wait for the hardware again. */
  #dueUs(scheduleUs: number): number {
    return scheduleUs + (this.#hardware?.waitsUs ?? 0);
  }

  /** Observers of the world that follow roles and begin triggered faults, if the experiment needs that, and call those of the settings. */
  #observers(experiment: Experiment): Pick<WorldSettings, "onEvent" | "watch"> {
    const { onEvent, watch } = this.#settings;
    const triggers = new Triggers(experiment, countSteps(experiment), {
      nowUs: () => this.#scheduleUs,
      schedule: (step) => this.#performWhenDue(step),
    });
    const hasRole = experiment.faults.some(({ fault }) => "target" in fault && this.#roles.has(fault.target.kind));
    if (!triggers.areNeeded && !(hasRole && this.#targets !== null)) return {};
    return {
      onEvent: (event) => {
        onEvent?.(event);
        this.#roles.add(event);
        triggers.event(event);
      },
      watch: {
        ...watch,
        sent: (message) => {
          watch?.sent?.(message);
          triggers.sent(message);
        },
      },
    };
  }

  #performWhenDue(step: Step): void {
    this.world.queue.at(this.#dueUs(step.atUs), () => {
      if (this.#dueUs(step.atUs) > this.nowUs) this.#performWhenDue(step);
      else this.#perform(step);
    });
  }

  #reachCheckpoint(): void {
    const { nowUs } = this;
    const agenda = this.#agenda;
    while (agenda.nextUs !== null && this.#dueUs(agenda.nextUs) === nowUs && !this.isOver) {
      const { step, wait } = agenda.take((occurrence) => this.#targets?.lackOf(occurrence, viewOf(this.world)) ?? null);
      if (wait !== undefined) this.#settings.onEvent?.({ atUs: nowUs, ...wait });
      if (step !== undefined) this.#perform(step);
    }
    const durationUs = this.#dueUs(agenda.endUs);
    if (nowUs !== durationUs) this.#isDamageShown = this.#findDamage();
    const endUs = nowUs < durationUs ? durationUs : Number.POSITIVE_INFINITY;
    const stepUs = this.#dueUs(agenda.nextUs ?? endUs);
    this.#checkpointUs = Math.min(stepUs, endUs, this.#failsUs, nowUs + checkpointEveryUs);
  }

  /** Whether a client has observed the damage that the run is to show. */
  #findDamage(): boolean {
    if (this.#settings.showsDamage !== true || this.world.violation === null) return false;
    return this.hasWrongAnswer();
  }

  #perform(step: Step): void {
    const { world } = this;
    const { fault } = step.occurrence;
    const cluster = { ...viewOf(world), boardOf: (role: string) => world.services.boardOf(role) };
    const view = this.#targets?.viewFor(fault, cluster) ?? cluster;
    const { actions, ...hit } = this.#injector.perform(step, view);
    const hits = hit.targets.length > 0 || fault.kind === "noise";
    const onEffect = (commanded: Pick<StepEvent, "commandedUs">): void => {
      if (step.kind === "begin" && hits) this.#faults[fault.kind] = (this.#faults[fault.kind] ?? 0) + 1;
      const event = { atUs: world.nowUs, kind: "step", step: step.kind, fault, ...hit } as const;
      this.#settings.onEvent?.({ ...event, isWhole: this.#injector.isWhole(), ...commanded });
    };
    if (this.#hardware !== null) {
      this.#hardware.command({ step: step.kind, fault, targets: hit.targets, actions, onEffect });
      return;
    }
    onEffect({});
    for (const action of actions) this.#apply(action);
  }

  #apply(action: BenchAction): void {
    this.#settings.onAction?.(action);
    this.#roles.note(action);
    carryOut(this.world, action, this.#options, (refusal) => {
      if (this.#targets !== null) this.#settings.onEvent?.({ atUs: this.nowUs, kind: "done", action, refusal });
    });
  }

  #demandLiveness(): LivenessFailure | null {
    const { world } = this;
    const { sparesQuorum } = this.#options;
    if (!sparesQuorum) for (const action of this.#injector.endAll()) carryOut(world, action, this.#options);
    const part = sparesQuorum ? chooseSufficientPart(world, this.#random.fork("part")) : world.boards;
    if (part === null) return null;
    const { badDisk, slowMember, demandMore, laws } = this.#settings;
    const healed = badDisk === undefined ? part : world.boards;
    healPart(world, healed);
    const withBadDisk = badDisk && demandSurvivalOfBadDisk(world, badDisk);
    const underLoad = () => slowMember && demandProgressUnderLoad(world, slowMember);
    return withBadDisk ?? demandLiveness(world, healed) ?? underLoad() ?? demandMore?.(world, laws) ?? null;
  }

  #result(liveness: LivenessFailure | null, interrupted: boolean): SimulatedRun {
    const { world, history } = this;
    return {
      kind: "simulated",
      seed: this.#settings.seed,
      fingerprint: world.fingerprint,
      durationUs: world.nowUs,
      events: world.queue.happened,
      history,
      violation: world.violation,
      liveness: world.isStopped ? null : liveness,
      elections: world.invariants.elections,
      faults: this.#faults,
      network: world.network.counters,
      situations: [...world.invariants.situations],
      interrupted,
    };
  }
}
