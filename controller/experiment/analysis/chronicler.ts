/** Builds the chronicle of a run from its events as they arrive, so that the boards' events need not be stored. */

import { isEqual } from "../../../device/machine/json-equal.ts";
import { type Configuration, simpleConfiguration } from "../../../device/raft/index.ts";
import type { ReplicaEvent } from "../../../device/replica/host.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import { type Bench, reachability } from "../../../hardware/bench.ts";
import { isQuorum } from "../../../sim/checks/quorum.ts";
import { hasTrait } from "../fault-kinds.ts";
import type { FaultKind } from "../model.ts";
import type { OutageEvent, RunEvent, StepEvent, TargetEvent, WaitedEvent } from "../run-result.ts";
import type { AnyEvent } from "../services/findings.ts";
import type { Service } from "../services/service.ts";
import type { ServiceEvent } from "../services/services.ts";
import { BoardTracker } from "./board-tracker.ts";
import type {
  BoardEvent,
  CarrierChange,
  CatchUp,
  Chronicle,
  FaultSpan,
  LeaderSpan,
  NotedMoment,
  Refusal,
  SeenCut,
} from "./chronicle.ts";
import { cutsCables, openedCables, pairName, type UnderVoltage } from "./chronicle.ts";
import { type Draft, removeWhere } from "./draft.ts";
import { type ManualChange, ManualCutDetector } from "./manual-cuts.ts";

/** Builds one chronicle: call `add` for every event, in order. `finish` returns the chronicle so far. */
export class Chronicler {
  /** Called when a cable was pulled or plugged in without being part of the experiment. */
  onManualChange: (change: ManualChange, atUs: number) => void = () => undefined;
  readonly #bench: Bench;
  readonly #boards: ReadonlyMap<string, BoardTracker>;
  readonly #faults: Draft<FaultSpan>[] = [];
  readonly #inForce = new Set<OpenFault>();
  readonly #moments: NotedMoment[] = [];
  readonly #leaderSpans: Draft<LeaderSpan>[] = [];
  readonly #catchUps: CatchUp[] = [];
  readonly #boardEvents: BoardEvent[] = [];
  readonly #serviceEvents: Map<Service, AnyEvent[]>;
  readonly #seenCuts: SeenCut[] = [];
  readonly #carriers: CarrierChange[] = [];
  readonly #waits: WaitedEvent[] = [];
  readonly #targetWaits: TargetEvent[] = [];
  readonly #refusals: Refusal[] = [];
  readonly #outages: OutageEvent[] = [];
  readonly #underVoltages: UnderVoltage[] = [];
  #failure: Chronicle["failure"] = null;
  readonly #manualCuts: ManualCutDetector;
  /** Whether no fault of the experiment is active. */
  #isWhole = true;
  #leaderSpan: Draft<LeaderSpan> | null = null;
  #configuration: Configuration;
  #configurationIndex = 0;
  #fromUs = 0;

  constructor(bench: Bench, services: readonly Service[]) {
    const names = bench.boards.map((board) => board.name);
    this.#bench = bench;
    this.#boards = new Map(names.map((name) => [name, new BoardTracker(name)]));
    this.#configuration = simpleConfiguration(names);
    this.#serviceEvents = new Map(services.map((service) => [service, []]));
    this.#manualCuts = new ManualCutDetector(bench);
  }

  /** Notes a board's term. A follower without a leader enters later terms without an event. */
  addTerm(name: string, term: number, atUs: number): void {
    const board = this.#boards.get(name);
    if (board?.state !== "follower" || term <= board.term) return;
    board.term = term;
    board.extendLane(atUs);
  }

  add(event: RunEvent): void {
    switch (event.kind) {
      case "board": {
        const board = this.#boards.get(event.board);
        if (board !== undefined) this.#onBoardEvent(event.atUs, board, event.event);
        return;
      }
      case "step":
        this.#onStep(event);
        return;
      case "target":
        this.#targetWaits.push(event);
        return;
      case "done":
        if (event.refusal !== null) this.#refusals.push({ atUs: event.atUs, reason: event.refusal });
        if (event.action.kind === "cut") this.#seenCuts.push({ cable: event.action.cable, atUs: event.atUs });
        if (event.action.kind === "withhold") this.#seenCuts.push({ cable: pairName(event.action), atUs: event.atUs });
        return;
      case "died": {
        const board = this.#boards.get(event.name);
        if (board === undefined) return;
        board.isUp = false;
        board.extendLane(event.atUs);
        this.#updateLeaderSpan(event.atUs);
        return;
      }
      case "happening": {
        const { happening, board, atUs, uncertaintyUs = 0 } = event;
        if (happening.kind === "underVoltage") this.#underVoltages.push({ board, atUs });
        if (happening.kind !== "carrier") return;
        this.#onCarrier({ board, interface: happening.interface, up: happening.up, atUs, uncertaintyUs });
        return;
      }
      case "link":
        this.#onManualChange(
          this.#manualCuts.linkChanged(event.cable, event.up, event.atUs, event.byPanel),
          event.atUs,
        );
        return;
      case "asked":
        if (event.to === "pull") this.#manualCuts.asked(event.cable);
        return;
      case "commanded":
        // Links go down before the step has taken effect.
        if (event.step === "begin") this.#manualCuts.faultChanged(event.fault.kind, event.targets, true, event.atUs);
        return;
      case "waited":
        this.#waits.push(event);
        return;
      case "outage":
        this.#outages.push(event);
        return;
      case "failed":
        this.#failure ??= event;
        return;
      case "fault":
        // The `step` events carry the same information.
        return;
      default:
        for (const [{ eventKinds }, events] of this.#serviceEvents) {
          if (eventKinds.includes(event.kind)) events.push(event satisfies ServiceEvent);
        }
    }
  }

  finish(endUs: number): Chronicle {
    for (const { span } of this.#inForce) if (!hasTrait(span.fault.kind, "momentary")) span.toUs = endUs;
    if (this.#leaderSpan !== null) this.#leaderSpan.toUs = endUs;
    return {
      bench: this.#bench,
      fromUs: this.#fromUs,
      endUs,
      lanes: new Map([...this.#boards].map(([name, board]) => [name, board.finish(endUs)])),
      faults: this.#faults,
      moments: this.#moments,
      leaderSpans: this.#leaderSpans,
      catchUps: this.#catchUps,
      boardEvents: this.#boardEvents,
      serviceEvents: this.#serviceEvents,
      seenCuts: this.#seenCuts,
      carriers: this.#carriers,
      waits: this.#waits,
      targetWaits: this.#targetWaits,
      refusals: this.#refusals,
      outages: this.#outages,
      underVoltages: this.#underVoltages,
      failure: this.#failure,
    };
  }

  /**
   * Forgets what ended before `atUs`, so that a run without an end needs limited memory. Call it after `finish`, which dates the
   * ends of what lasts.
   */
  forgetBefore(atUs: number): void {
    for (const board of this.#boards.values()) board.forgetBefore(atUs);
    for (const spans of [this.#faults, this.#leaderSpans, this.#catchUps]) {
      removeWhere<{ readonly toUs: number }>(spans, ({ toUs }) => toUs < atUs);
    }
    for (const moments of [
      this.#moments,
      this.#boardEvents,
      this.#seenCuts,
      this.#carriers,
      this.#waits,
      this.#underVoltages,
    ]) {
      removeWhere<{ readonly atUs: number }>(moments, (moment) => moment.atUs < atUs);
    }
    for (const [service, events] of this.#serviceEvents) {
      this.#serviceEvents.set(service, service.dropEventsBefore(events, atUs));
    }
    this.#fromUs = atUs;
  }

  #onBoardEvent(atUs: number, board: BoardTracker, event: ReplicaEvent): void {
    if (event.type === "committed") {
      const catchUp = board.commit(atUs, event.index);
      // Ignore boards that caught up before the run began.
      if (catchUp !== null && catchUp.toUs > 0) this.#catchUps.push(catchUp);
      return;
    }
    this.#boardEvents.push({ atUs, board: board.name, event });
    if (event.type === "configuration" && event.index >= this.#configurationIndex) {
      this.#configuration = event.configuration;
      this.#configurationIndex = event.index;
    }
    board.apply(event);
    if (event.type === "opened") this.#expectCatchUp(atUs, board);
    board.extendLane(atUs);
    this.#updateLeaderSpan(atUs);
  }

  #onCarrier(change: CarrierChange): void {
    const { board, up, atUs } = change;
    this.#carriers.push(change);
    this.#onManualChange(this.#manualCuts.carrierChanged(board, change.interface, up, atUs), atUs);
  }

  #onManualChange(change: ManualChange | null, atUs: number): void {
    if (change === null) return;
    this.onManualChange(change, atUs);
    const targets = [change.cable];
    if (change.act === "pulled") {
      this.#moments.push({ kind: "fault", atUs });
      const fault = { kind: "hand", ...(change.byPanel && { byPanel: change.byPanel }) } as const;
      const span: Draft<FaultSpan> = { fault, targets, fromUs: atUs, toUs: atUs };
      this.#faults.push(span);
      this.#inForce.add({ span, isOpen: true });
    } else {
      for (const each of this.#inForce) {
        if (each.span.fault.kind !== "hand" || each.span.targets[0] !== change.cable) continue;
        each.span.toUs = atUs;
        this.#inForce.delete(each);
      }
      const isWhole = this.#isWhole && ![...this.#inForce].some(({ span }) => span.fault.kind === "hand");
      if (isWhole) this.#moments.push({ kind: "heal", atUs });
    }
    this.#observeCables(atUs);
    this.#updateLeaderSpan(atUs);
  }

  #onStep({ atUs, step, fault, targets, isWhole, withholds, byHand, commandedUs }: StepEvent): void {
    const observed = byHand === undefined ? {} : { observedUs: byHand.observedUs };
    this.#isWhole = isWhole;
    const isNoted = step === "begin" && commandedUs !== undefined;
    if (step !== "turn" && !isNoted) this.#manualCuts.faultChanged(fault.kind, targets, step === "begin", atUs);
    switch (step) {
      case "begin": {
        // A target that resolves to nothing affects nothing.
        if (targets.length === 0 && fault.kind !== "noise") return;
        this.#moments.push({ kind: "fault", atUs, ...observed });
        const commanded = commandedUs === undefined ? {} : { commandedUs };
        const span = { fault, targets, fromUs: atUs, toUs: atUs, ...(withholds && { withholds }), ...commanded };
        this.#faults.push(span);
        this.#inForce.add({ span, isOpen: true });
        this.#hitBoards(span);
        break;
      }
      case "turn":
        for (const each of this.#inForce) if (isSame(each.span, { fault, targets })) each.isOpen = !each.isOpen;
        break;
      case "end": {
        // A second fault of the same kind on the same targets has its own end.
        const ended = [...this.#inForce].find(({ span }) => isSame(span, { fault, targets }));
        if (ended === undefined) return;
        this.#inForce.delete(ended);
        ended.span.toUs = atUs;
        this.#releaseBoards(ended.span);
        if (isWhole) this.#moments.push({ kind: "heal", atUs, ...observed });
        break;
      }
      default:
        step satisfies never;
    }
    this.#observeCables(atUs);
    this.#updateLeaderSpan(atUs);
  }

  /** Applies the effects of a fault on boards, other than over cables. */
  #hitBoards({ fault, targets }: FaultSpan): void {
    for (const board of this.#named(targets)) {
      if (hasTrait(fault.kind, "stops")) board.isUp = false;
      else if (fault.kind === "pause") board.isPaused = true;
    }
  }

  #releaseBoards({ fault, targets, toUs }: FaultSpan): void {
    if (fault.kind !== "pause") return;
    const pauses = [...this.#inForce].filter(({ span }) => span.fault.kind === "pause");
    const stillPaused = new Set(pauses.flatMap(({ span }) => span.targets));
    for (const board of this.#named(targets)) {
      if (stillPaused.has(board.name)) continue;
      board.isPaused = false;
      this.#expectCatchUp(toUs, board);
    }
  }

  #named(targets: readonly string[]): readonly BoardTracker[] {
    return targets.flatMap((target) => this.#boards.get(target) ?? []);
  }

  /** A returned board must first receive what was committed in its absence. */
  #expectCatchUp(atUs: number, board: BoardTracker): void {
    const goal = Math.max(...[...this.#boards.values()].map((each) => each.commitIndex));
    if (goal > board.commitIndex) board.behind = { sinceUs: atUs, from: board.commitIndex, goal };
  }

  /** Determines which boards can reach a majority over the current cables. */
  #observeCables(atUs: number): void {
    const cutCables = new Set<string>();
    const downNodes = new Set<string>();
    const withheld = new Set<string>();
    for (const { span, isOpen } of this.#inForce) {
      const { kind } = span.fault;
      const broken = cutsCables.has(kind) ? cutCables : stopsNodes.has(kind) ? downNodes : null;
      if (!isOpen) continue;
      for (const target of openedCables(span)) broken?.add(target);
      for (const pair of span.withholds ?? []) withheld.add(pairName(pair));
    }
    const { receives } = reachability(this.#bench, { cutCables, downNodes });
    const names = [...this.#boards.keys()];
    for (const board of this.#boards.values()) {
      const delivers = (from: string, to: string): boolean =>
        receives(to, from) && !withheld.has(pairName({ from, to }));
      const others = names.filter(
        (name) => name !== board.name && delivers(board.name, name) && delivers(name, board.name),
      );
      const isCutOff = (others.length + 1) * 2 <= names.length;
      if (board.isCutOff && !isCutOff && board.isUp) this.#expectCatchUp(atUs, board);
      board.isCutOff = isCutOff;
      board.extendLane(atUs);
    }
  }

  #updateLeaderSpan(atUs: number): void {
    const leader = [...this.#boards.values()].find((board) => this.#isFollowedByMajority(board));
    if (this.#leaderSpan !== null && this.#leaderSpan.board === leader?.name && this.#leaderSpan.term === leader.term)
      return;
    if (this.#leaderSpan !== null) this.#leaderSpan.toUs = atUs;
    this.#leaderSpan =
      leader === undefined ? null : { board: leader.name, term: leader.term, fromUs: atUs, toUs: atUs };
    if (this.#leaderSpan !== null) this.#leaderSpans.push(this.#leaderSpan);
  }

  #isFollowedByMajority(leader: BoardTracker): boolean {
    // Separated boards keep their state for a while, so followers alone do not prove a majority.
    if (leader.state !== "leader" || leader.isCutOff) return false;
    return isQuorum(this.#configuration, (voter) => {
      const board = this.#boards.get(boardOf(voter));
      if (board?.member !== voter || !board.isUp || board.isPaused || board.isCutOff) return false;
      return board.follows?.leader === leader.member && board.follows.term === leader.term;
    });
  }
}

/** Compares values, because the events of stored runs share no objects. */
function isSame(span: FaultSpan, step: Pick<StepEvent, "fault" | "targets">): boolean {
  return isEqual(span.fault, step.fault) && isEqual(span.targets, step.targets);
}

/** An active fault. The cables of a flapping fault alternate between open and whole. */
type OpenFault = { readonly span: Draft<FaultSpan>; isOpen: boolean };

const stopsNodes: ReadonlySet<string> = new Set<FaultKind>(["switch-off", "broker-down"]);
