/**
 * Carries out the faults of an experiment or a test run on a real bench, and checks their effect. A device confirms a command long before
 * its link has negotiated or its board has booted, and also if it is wired to another cable or board.
 */

import { messageOf } from "../../device/errors.ts";
import { keepAliveSecondsOf } from "../../device/transport/keep-alive.ts";
import { type Bench, type Cable, controllerNode, type NodeName, reachability } from "../../hardware/bench.ts";
import { BenchFailure, type ExperimentBench } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { patient, slowAdvice } from "../base/patience.ts";
import type { Return } from "../experiment/analysis/date-waits.ts";
import { blameDevice, driverOf, losesLink } from "../experiment/devices.ts";
import type { FaultInjector } from "../experiment/fault-injector.ts";
import type { HardwareFailure, RunEvent } from "../experiment/run-result.ts";
import { ActionQueue, subjectOf } from "./action-queue.ts";
import { allBrokersLost } from "./broker-outages.ts";

/** What a driver needs from the run whose schedule it serves. */
export type DrivenRun = {
  nowUs(): number;
  /** Waits for a condition, or until the run must end. Returns false after `withinUs`. */
  until(condition: () => Promise<boolean>, withinUs: number): Promise<boolean>;
  /** Ends the run, and may throw the error to do so. `blamed` is `null` if a person has not moved a cable. */
  fail(error: BenchFailure, blamed: HardwareFailure | null): void;
  /** Replaces `command` for queued actions, if the bench does not carry out all of them. */
  route?(action: BenchAction): Promise<void>;
  record?(event: RunEvent): void;
};

/** What a person can do to a cable. */
export type CableAction = Extract<BenchAction, { readonly kind: "cut" | "heal" }>;

/** An action that the bench has confirmed. Times are those of the run. */
type Command = { readonly action: BenchAction; readonly commandedUs: number; readonly confirmedUs: number };

type Blame = Pick<HardwareFailure, "device" | "detail">;

/** How long a link or a board may take to return. A switch with STP needs 35 s, a Raspberry Pi 25 s. */
export const returnWithinUs = (): number => patient(120_000_000);
/** The longest negotiation of a link, which is assumed where nothing shows the link. */
const negotiationUs = 5_000_000;
/** Shorter faults may end before they show, so their effect is not checked. */
const checkedFromUs = { cut: 3_000_000, powerOff: 2_000_000 } as const;
/** Mosquitto looks for silent clients only this often. */
const brokerCheckUs = 5_000_000;

/** How long the connections over a cut cable may still seem to be up. A broker ends them after 1.5 keep-alives. */
export function cutShowsWithinUs({ timing }: Bench): number {
  return 1_500_000 * keepAliveSecondsOf({ electionTimeoutMaxUs: 1_000 * timing.electionMaxMs }) + brokerCheckUs;
}

/** Call it before a run begins. @throws {BenchFailure} if another link would bypass one of the cables that it may cut */
export async function refuseBypasses({ bypasses }: ExperimentBench, cables: readonly string[]): Promise<void> {
  const found = (await bypasses?.predict(cables)) ?? [];
  if (found.length > 0) throw new BenchFailure(["A cut would not separate the boards.", ...found].join("\n"));
}

const byHardware: ReadonlySet<string> = new Set<BenchAction["kind"]>([
  ...(["cut", "heal", "withhold", "deliver"] as const),
  ...(["powerOff", "kill", "start", "pause", "resume"] as const),
]);

/** A part that is on its way back. */
type Returning = Return & {
  /** Whether the cable was observed to be cut. Until then "whole" may be from before the cut, as observations lag. */
  wasSeenCut: boolean;
};

/** The hardware of one run. */
export class BenchDriver {
  /** When the bench last completed an action. */
  doneUs = 0;
  /** The cut or power cut that `checkStep` has found to have had no effect; `null` if there is none. */
  ineffective: BenchAction | null = null;
  readonly queue = new ActionQueue((action) => this.#run.route?.(action) ?? this.command(action));
  /** Whether commands take effect later than the bench confirms them. */
  readonly #isSlow: boolean;
  readonly #bench: ExperimentBench;
  readonly #faults: FaultInjector;
  readonly #run: DrivenRun;
  /** By part: the command that has cut or stopped it, until it is commanded back. */
  readonly #out = new Map<string, Command>();
  /** By part: from the command that brings it back, until it is observed or is cut or stopped again. */
  readonly #returning = new Map<string, Returning>();
  /** All cables whose cut has been commanded, even if that has failed. */
  readonly #asked = new Set<string>();

  constructor(bench: ExperimentBench, faults: FaultInjector, run: DrivenRun) {
    this.#faults = faults;
    this.#bench = bench;
    this.#run = run;
    this.#isSlow = bench.kind === "netns" ? bench.bench.delays !== undefined : bench.kind !== "local";
  }

  /** Whether the schedule must wait after these actions of a step. */
  mustAwait(actions: readonly BenchAction[]): boolean {
    return this.#isSlow && (actions.some(({ kind }) => byHardware.has(kind)) || this.awaited().length > 0);
  }

  isByHand(action: BenchAction): action is CableAction {
    return (action.kind === "cut" || action.kind === "heal") && this.#bench.pulledByHand.includes(action.cable);
  }

  /** The actions that end all faults. A person plugs in all cables, also those that were pulled without a request. */
  endAll(): { readonly automatic: readonly BenchAction[]; readonly byHand: readonly CableAction[] } {
    const automatic = this.#faults.endAll().filter((action) => !this.isByHand(action));
    const { pulledByHand, bypasses } = this.#bench;
    // A board that only uses Wi-Fi has no cable to plug in.
    const needed = pulledByHand.filter((cable) => this.#asked.has(cable) || bypasses?.isBypassed(cable) !== true);
    return { automatic, byHand: needed.map((cable) => ({ kind: "heal", cable })) };
  }

  /** Fails the run if all brokers have been silent for too long. @param zeroUs The run's start, by the controller's clock. */
  checkBrokers(zeroUs: number): void {
    this.#fail(allBrokersLost(this.#bench, zeroUs, zeroUs + this.#run.nowUs()));
  }

  /** Has the bench carry out an action at once. Fails the run if it cannot. */
  async command(action: BenchAction): Promise<void> {
    const commandedUs = this.#run.nowUs();
    if (action.kind === "cut") this.#asked.add(action.cable);
    try {
      const refusal = await this.#bench.carryOut(action);
      this.doneUs = this.#run.nowUs();
      this.#run.record?.({ atUs: this.doneUs, kind: "done", action, refusal });
      this.#note({ action, commandedUs, confirmedUs: this.doneUs });
    } catch (cause) {
      const [why, { kind, bypasses }] = [messageOf(cause), this.#bench];
      if (this.isByHand(action) && bypasses?.isBypassed(action.cable) === true) {
        this.#fail({ ...blameCable(action.cable, why), commandedUs });
        return;
      }
      const detail = this.isByHand(action)
        ? `The run ended early, and is stored up to there: ${why}`
        : `The ${kind} bench failed to carry out a step of the experiment (${action.kind} ${subjectOf(action)}): ${why}`;
      const blamed = this.#blame(action, why) ?? { device: `the ${kind} bench`, detail };
      this.#run.fail(new BenchFailure(detail, { cause }), this.isByHand(action) ? null : { ...blamed, commandedUs });
    }
  }

  #fail(failure: HardwareFailure | null): void {
    if (failure !== null) this.#run.fail(new BenchFailure(failure.detail), failure);
  }

  #note(command: Command): void {
    const { action, commandedUs, confirmedUs } = command;
    const part = subjectOf(action);
    const before = this.#out.get(part)?.action;
    const expect = (kind: Return["kind"], name: string, wasSeenCut = false): void => {
      this.#returning.set(part, { kind, name, commandedUs, confirmedUs, wasSeenCut, seenUs: null });
    };
    switch (action.kind) {
      case "heal":
        this.#out.delete(part);
        if (before !== undefined && this.#dropsLink(before)) {
          expect("link", action.cable, this.#bench.observeCable(action.cable) === "cut");
        }
        return;
      case "start":
        this.#out.delete(part);
        expect(before?.kind === "powerOff" ? "boot" : "process", action.board);
        return;
      case "resume":
        if (before?.kind === "pause") this.#out.delete(part);
        return;
      case "switchOn":
      case "startBroker":
        this.#out.delete(part);
        return;
      case "cut":
      case "powerOff":
      case "switchOff":
      case "stopBroker":
        this.#returning.delete(part);
        this.#out.set(part, command);
        return;
      case "kill":
      case "pause":
        this.#returning.delete(part);
        if (before === undefined) this.#out.set(part, command);
        return;
      default:
        return;
    }
  }

  /** Names the device that failed to carry out an action; `null` if there is no single one. */
  #blame(action: BenchAction, why: string): Blame | null {
    const isOff = this.#out.get(subjectOf(action))?.action.kind === "powerOff";
    const isPower = action.kind === "powerOff" || (action.kind === "start" && isOff);
    return blameDevice(this.#bench.bench, action, isPower, why);
  }

  /**
   * Call it before the actions of a step. Fails the run if they begin a cut that another link would bypass, or end a cut or a power
   * cut that has evidently had no effect.
   */
  async checkStep(actions: readonly BenchAction[]): Promise<void> {
    await this.#checkLinks(actions);
    await this.#checkEffect(actions);
  }

  async #checkLinks(actions: readonly BenchAction[]): Promise<void> {
    const cuts = actions.filter((action) => action.kind === "cut");
    const [first] = cuts;
    // Reading the links takes time, which would change how a device's cut overlaps with other faults.
    if (first === undefined || (this.#out.size > 0 && !cuts.some((cut) => this.isByHand(cut)))) return;
    const found = (await this.#bench.bypasses?.predict(cuts.map(({ cable }) => cable))) ?? [];
    if (found.length > 0) this.#fail({ ...blameCable(first.cable, found.join(" ")), commandedUs: this.#run.nowUs() });
  }

  async #checkEffect(actions: readonly BenchAction[]): Promise<void> {
    const ending = actions.flatMap((action) =>
      action.kind === "heal" || action.kind === "start" ? (this.#out.get(subjectOf(action)) ?? []) : [],
    );
    const due = ending.filter(({ action: { kind }, confirmedUs }) => {
      return (kind === "cut" || kind === "powerOff") && this.#run.nowUs() - confirmedUs >= checkedFromUs[kind];
    });
    const statuses = due.some(({ action }) => action.kind === "powerOff") ? await this.#bench.statuses() : null;
    const missed =
      due.find(({ action }) => "board" in action && statuses?.has(action.board)) ?? (await this.#unseenCut(due));
    if (missed === undefined) await this.#checkSeparation(ending);
    else this.#failWithoutEffect(missed, await this.#explainMiss(missed.action));
  }

  /** Fails the run if one of these cuts has taken its cable's carrier, but not the connections over it. */
  async #checkSeparation(commands: readonly Command[]): Promise<void> {
    for (const command of commands) {
      if (command.action.kind !== "cut") continue;
      const { cable } = command.action;
      const detail = (await this.#bench.bypasses?.confirm(cable)) ?? null;
      if (detail !== null) return this.#failWithoutEffect(command, blameCable(cable, detail));
    }
  }

  /** Why a cut or a power cut that its device has confirmed had no effect. */
  async #explainMiss(action: BenchAction): Promise<Blame | null> {
    if (action.kind !== "cut") {
      const why =
        "it confirmed that, but the board still answers. Check the board's outlet, and that it has no second supply.";
      return this.#blame(action, why);
    }
    const { cable } = action;
    const found = (await this.#bench.bypasses?.predict([cable])) ?? [];
    if (found.length > 0) return blameCable(cable, `The cut of the cable ${cable} had no effect. ${found.join(" ")}`);
    const why =
      "it confirmed the cut, but the cable still carries data. Check that the cable runs through it, at the channel or port " +
      "that the bench's file names.";
    return this.#blame(action, why);
  }

  #failWithoutEffect({ action, commandedUs }: Command, blamed: Blame | null): void {
    this.ineffective = action;
    this.#fail(blamed && { ...blamed, commandedUs });
  }

  /** Waits until the cuts among the commands show, and returns one that does not. */
  async #unseenCut(commands: readonly Command[]): Promise<Command | undefined> {
    const looksWhole = ({ action }: Command) =>
      action.kind === "cut" && this.#endsConnections(action) && this.#bench.observeCable(action.cable) === "whole";
    if (!commands.some(looksWhole)) return undefined;
    const withinUs = cutShowsWithinUs(this.#bench.bench);
    const isOver = await this.#run.until(() => Promise.resolve(!commands.some(looksWhole)), withinUs);
    return isOver ? undefined : commands.find(looksWhole);
  }

  /**
   * The parts that are not back yet, except cables that still flap, and boards that other faults hide: a later step
   * waits for these.
   */
  awaited(): readonly Return[] {
    return [...this.#returning.values()].filter(({ kind, name }) =>
      kind === "link" ? this.#faults.active(`cable ${name}`).length === 0 : this.#isReachable(name),
    );
  }

  /**
   * Waits until these parts are observed to be back, and fails the run if one is not. A process that does not start is not the
   * hardware's failure. @param unexplained Selects the missing parts whose return no other record shows.
   */
  async awaitReturns(returns: readonly Return[], unexplained = async (missing: Return[]) => missing): Promise<void> {
    const missing = () => returns.filter(({ seenUs }) => seenUs === null);
    if (await this.#run.until(() => this.#look().then(() => missing().length === 0), returnWithinUs())) return;
    const [lost] = await unexplained(missing().filter(({ kind }) => kind !== "process"));
    for (const [part, returning] of this.#returning) if (returns.includes(returning)) this.#returning.delete(part);
    if (lost !== undefined) this.#fail(this.#notBack(lost));
  }

  /** Looks at the awaited parts once, and sets `seenUs` of those that are back. */
  async #look(): Promise<void> {
    const awaited = this.awaited();
    const parts = [...this.#returning].filter(([, returning]) => awaited.includes(returning));
    const statuses = parts.some(([, { kind }]) => kind !== "link") ? await this.#bench.statuses() : null;
    for (const [part, returning] of parts) {
      const isBack = returning.kind === "link" ? this.#hasLink(returning) : statuses?.has(returning.name) === true;
      if (!isBack) continue;
      returning.seenUs = this.#run.nowUs();
      this.#returning.delete(part);
    }
  }

  /** The failure of a part that has not returned in time. */
  #notBack({ kind, name, commandedUs }: Return): HardwareFailure {
    const within = `within ${returnWithinUs() / 1_000_000} s`;
    const { cables, boards } = this.#bench.bench;
    if (kind === "link") {
      const device = cables.find((cable) => cable.name === name)?.cutter.name ?? name;
      const detail = `The cable ${name} had no link ${within} after the cutter ${device} healed it. Check its plugs and its cutter. ${slowAdvice()}`;
      return { device, commandedUs, detail };
    }
    const source = boards.find((board) => board.name === name)?.power?.name;
    const after = source === undefined ? "it was switched on" : `the power source ${source} switched it on`;
    const detail = `The board ${name} did not start ${within} after ${after}. Check its LEDs, its SD card and its console. ${slowAdvice()}`;
    return { device: name, commandedUs, detail };
  }

  #hasLink(returning: Returning): boolean {
    const cable = this.#bench.bench.cables.find(({ name }) => name === returning.name);
    const seen = this.#bench.observeCable(returning.name);
    if (seen === "whole" && returning.wasSeenCut) return true;
    if (seen === "cut") returning.wasSeenCut = true;
    if (seen === "cut" && cable !== undefined && this.#isObservable(cable)) return false;
    // An emulated network card does not negotiate.
    if (this.#bench.kind === "qemu") return true;
    const assumedUs = Math.max(negotiationUs, (this.#bench.bench.delays?.linkMs ?? 0) * 1_000);
    return this.#run.nowUs() - returning.confirmedUs >= assumedUs;
  }

  #dropsLink(action: BenchAction): boolean {
    return action.kind === "cut" && this.#endsConnections(action) && losesLink(this.#bench.bench, action.cable);
  }

  /** Whether a device's cut ends the connections over its cable. A person may plug a cable in before the request. */
  #endsConnections({ cable, direction }: Extract<BenchAction, { readonly kind: "cut" }>): boolean {
    const { bench, pulledByHand } = this.#bench;
    return direction === "both" && !pulledByHand.includes(cable) && driverOf(bench, cable) !== "broker";
  }

  /** Whether a cable that looks cut is cut itself. The connections over a trunk depend on many other cables. */
  #isObservable({ ends }: Cable): boolean {
    const machines = ends.filter(({ node }) => !this.#bench.bench.switches.some(({ name }) => name === node));
    return machines.length === 0 ? this.#out.size === 0 : machines.every(({ node }) => this.#isReachable(node));
  }

  /** Whether the active faults let a machine and the controller reach the same broker. */
  #isReachable(machine: NodeName): boolean {
    const { bench } = this.#bench;
    const actions = [...this.#out.values()].map(({ action }) => action);
    const { reaches } = reachability(bench, {
      cutCables: new Set(actions.flatMap((action) => ("cable" in action ? [action.cable] : []))),
      downNodes: new Set(actions.flatMap(stoppedNode)),
    });
    return bench.brokers.some(({ name }) => reaches(machine, name) && reaches(controllerNode, name));
  }
}

function blameCable(cable: string, detail: string): Blame {
  return { device: `the cable ${cable}`, detail };
}

function stoppedNode(action: BenchAction): readonly NodeName[] {
  if ("board" in action) return [action.board];
  if ("switch" in action) return [action.switch];
  return "broker" in action ? [action.broker] : [];
}
