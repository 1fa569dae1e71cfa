/**
 * Observes what commands do to real hardware. A device confirms a command long before its link has negotiated or its board has
 * booted, and also if it is wired to another cable or board.
 */

import { type Cable, controllerNode, type NodeName, reachability } from "../../hardware/bench.ts";
import type { Return } from "../analysis/date-waits.ts";
import type { ExperimentBench } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { patient, slowAdvice } from "../base/patience.ts";
import { blameDevice, losesLink } from "../experiment/devices.ts";
import type { FaultInjector } from "../experiment/fault-injector.ts";
import type { HardwareFailure } from "../experiment/run-result.ts";
import { subjectOf } from "./action-queue.ts";

/** An action that the bench has confirmed. Times are those of the run. */
export type Command = {
  readonly action: BenchAction;
  readonly commandedUs: number;
  readonly confirmedUs: number;
};

/** How long a link or a board may take to return. A switch with STP needs 35 s, a Raspberry Pi 25 s. */
export const returnWithinUs = (): number => patient(120_000_000);
/** The longest negotiation of a link, which is assumed where nothing shows the link. */
const negotiationUs = 5_000_000;
/** After this time a fault must show: brokers detect a silent board within 1.5 s, and a board's power is gone at once. */
const showsWithinUs = { cut: 3_000_000, powerOff: 2_000_000 } as const;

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
export class HardwareWatch {
  /** Whether commands take effect later than the bench confirms them. */
  readonly #isSlow: boolean;
  readonly #bench: ExperimentBench;
  readonly #faults: Pick<FaultInjector, "active">;
  readonly #nowUs: () => number;
  /** By part: the command that has cut or stopped it, until it is commanded back. */
  readonly #out = new Map<string, Command>();
  /** By part: from the command that brings it back, until it is observed or is cut or stopped again. */
  readonly #returning = new Map<string, Returning>();

  constructor(bench: ExperimentBench, faults: Pick<FaultInjector, "active">, nowUs: () => number) {
    this.#faults = faults;
    this.#bench = bench;
    this.#nowUs = nowUs;
    this.#isSlow = bench.kind === "netns" ? bench.bench.delays !== undefined : bench.kind !== "local";
  }

  /** Whether the schedule must wait after these actions of a step. */
  isNeeded(actions: readonly BenchAction[]): boolean {
    return this.#isSlow && (actions.some(({ kind }) => byHardware.has(kind)) || this.awaited().length > 0);
  }

  /** Takes each action that the bench has confirmed. */
  note(command: Command): void {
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
  blame(action: BenchAction, why: string): Pick<HardwareFailure, "device" | "detail"> | null {
    const isOff = this.#out.get(subjectOf(action))?.action.kind === "powerOff";
    return blameDevice(
      this.#bench.bench,
      action,
      action.kind === "powerOff" || (action.kind === "start" && isOff),
      why,
    );
  }

  /** Finds a cut or a power cut that these actions end, and that has evidently had no effect. */
  async findMissed(actions: readonly BenchAction[]): Promise<HardwareFailure | null> {
    const ending = actions.flatMap((action) =>
      action.kind === "heal" || action.kind === "start" ? (this.#out.get(subjectOf(action)) ?? []) : [],
    );
    const due = ending.filter(({ action: { kind }, confirmedUs }) => {
      return (kind === "cut" || kind === "powerOff") && this.#nowUs() - confirmedUs >= showsWithinUs[kind];
    });
    const statuses = due.some(({ action }) => action.kind === "powerOff") ? await this.#bench.statuses() : null;
    const missed = due.find(({ action }) =>
      action.kind === "cut"
        ? this.#dropsLink(action) && this.#bench.observeCable(action.cable) === "whole"
        : "board" in action && statuses?.has(action.board),
    );
    if (missed === undefined) return null;
    const why =
      missed.action.kind === "cut"
        ? "it confirmed the cut, but the cable still carries data. Check that the cable runs through it, at the channel or port " +
          "that the bench's file names."
        : "it confirmed that, but the board still answers. Check the board's outlet, and that it has no second supply.";
    const blamed = this.blame(missed.action, why);
    return blamed && { ...blamed, commandedUs: missed.commandedUs };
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

  /** Looks at the awaited parts once, and sets `seenUs` of those that are back. */
  async look(): Promise<void> {
    const awaited = this.awaited();
    const parts = [...this.#returning].filter(([, returning]) => awaited.includes(returning));
    const statuses = parts.some(([, { kind }]) => kind !== "link") ? await this.#bench.statuses() : null;
    for (const [part, returning] of parts) {
      const isBack = returning.kind === "link" ? this.#hasLink(returning) : statuses?.has(returning.name) === true;
      if (!isBack) continue;
      returning.seenUs = this.#nowUs();
      this.#returning.delete(part);
    }
  }

  /** Stops waiting for these parts. */
  forget(returns: readonly Return[]): void {
    for (const [part, returning] of this.#returning) if (returns.includes(returning)) this.#returning.delete(part);
  }

  /** The failure of a part that has not returned in time. */
  notBack({ kind, name, commandedUs }: Return): HardwareFailure {
    const within = `within ${returnWithinUs() / 1_000_000} s`;
    const { cables, boards } = this.#bench.bench;
    if (kind === "link") {
      const device = cables.find((cable) => cable.name === name)?.cutter.name ?? name;
      const detail = `The cable ${name} had no link ${within} after the cutter ${device} healed it. Check its plugs and its cutter. ${slowAdvice()}`;
      return { device, commandedUs, detail };
    }
    const source = boards.find((board) => board.name === name)?.power?.name;
    const after = source === undefined ? "it was switched on" : `the power source ${source} switched it on`;
    const detail = `The board ${name} did not start ${within} after ${after}. Look at its lights, its card and its console. ${slowAdvice()}`;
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
    return this.#nowUs() - returning.confirmedUs >= assumedUs;
  }

  #dropsLink(action: BenchAction): boolean {
    if (action.kind !== "cut" || this.#bench.pulledByHand.includes(action.cable)) return false;
    return action.direction === "both" && losesLink(this.#bench.bench, action.cable);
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

function stoppedNode(action: BenchAction): readonly NodeName[] {
  if ("board" in action) return [action.board];
  if ("switch" in action) return [action.switch];
  return "broker" in action ? [action.broker] : [];
}
