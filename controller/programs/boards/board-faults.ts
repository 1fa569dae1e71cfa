/** Carries out faults with a bench's cutters and power sources, and notices the cuts that no step has asked for. */

import { messageOf } from "../../../device/errors.ts";
import { createRandom } from "../../../device/random.ts";
import { type Cable, controllerNode, reachability } from "../../../hardware/bench.ts";
import { BenchFailure, type ClusterView, type ExperimentBench } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { capitalized } from "../../base/words.ts";
import { ActionQueue } from "../../benches/action-queue.ts";
import { AgentRefusal } from "../../benches/agents/remote-agent.ts";
import { HardwareWatch, returnWithinUs } from "../../benches/hardware-watch.ts";
import { targetWaitUsMax } from "../../experiment/agenda.ts";
import { createFaultInjector, type FaultInjector } from "../../experiment/fault-injector.ts";
import { Roles } from "../../experiment/roles.ts";
import type { Occurrence, Step } from "../../experiment/schedule.ts";
import { Targets } from "../../experiment/targets.ts";
import { faultActions } from "../../planner/fault-actions.ts";
import { faultSentence, healSentence } from "../../report/fault-words.ts";
import type { NodeFault } from "../../workload/trial-result.ts";
import { directActions, directBench } from "./network.ts";
import type { Outage, Recording } from "./recording.ts";
import type { RemoteNode } from "./remote-node.ts";
import { completed, type Waiting } from "./waiting.ts";

/** What the faults act on. */
export type BoardFaultParts = Waiting & {
  readonly bench: ExperimentBench;
  readonly nodes: readonly RemoteNode[];
  readonly seed: number;
  readonly recording: Recording;
  /** Whether the nodes use the network themselves, instead of brokers. */
  readonly isDirect: boolean;
  /** Called with a sentence when a fault begins or ends. */
  notify(sentence: string): void;
};

/** `toUs` is infinite while the fault lasts. */
type Span = Omit<NodeFault, "toUs"> & { toUs: number };

/** After a heal, the observations of the cut may still arrive for this time. */
const observationLagUs = 3_000_000;
const handOverUsMax = 10_000_000;
const relaunchEveryUs = 1_000_000;

/** The faults of one trial. */
export class BoardFaults {
  readonly #parts: BoardFaultParts;
  readonly #injector: FaultInjector;
  readonly #targets: Targets;
  readonly #hardware: HardwareWatch;
  readonly #actions = new ActionQueue((action) => this.#carryOut(action));
  /** By the number of an occurrence, or the name of a cable or board that was observed. */
  readonly #open = new Map<number | string, Span>();
  readonly #spans: Span[] = [];
  /** The cables that steps have cut, and from when on their observations count again. */
  readonly #commanded = new Map<string, number>();
  /** Since when each node's connections are down, also if a step has caused that. */
  readonly #disconnectedUs = new Map<string, number>();
  readonly #outages: Outage[] = [];
  #starts = 0;

  constructor(parts: BoardFaultParts) {
    const { bench, seed, nowUs, isDirect } = parts;
    const [planned, planner] = isDirect ? [directBench(bench.bench), directActions] : [bench.bench, faultActions];
    this.#parts = parts;
    this.#injector = createFaultInjector(planned, createRandom(seed).fork("faults"), planner);
    this.#targets = new Targets(planned, planner, this.#injector, new Roles(undefined, false));
    this.#hardware = new HardwareWatch(bench, this.#injector, nowUs);
  }

  /** All faults that have begun. */
  get past(): readonly NodeFault[] {
    return this.#spans.map((span) => ({ ...span, toUs: Math.min(span.toUs, this.#parts.nowUs()) }));
  }

  get outages(): readonly Outage[] {
    return [...this.#outages, ...this.past.filter(({ kind }) => kind !== "crash" && kind !== "pause")];
  }

  /** Starts the program of a node. */
  start(node: RemoteNode): void {
    this.#starts += 1;
    node.order({ kind: "start", seed: `${this.#parts.seed}/${node.name}/${this.#starts}` });
  }

  /** Resolves when a person or the hardware has carried out the step. @throws {BenchFailure} if that fails */
  async perform(step: Step): Promise<void> {
    const { id, fault, endUs } = step.occurrence;
    if (step.kind === "begin") await this.#awaitRole(step.occurrence);
    const { actions, targets } = this.#injector.perform(step, this.#targets.viewFor(fault, this.#view));
    await this.#carryOutAll(actions, step.kind !== "turn");
    if (step.kind === "begin" && targets.length > 0) {
      this.#begin(id, fault.kind, faultSentence(fault, targets), healSentence(fault, targets));
    }
    if (step.kind === "end" || endUs === null) this.#end(id);
  }

  /** Ends all faults, and asks a person to plug in all cables, also those that were pulled without a request. */
  async endAll(): Promise<void> {
    const byHand = this.#parts.bench.pulledByHand.map((cable) => ({ kind: "heal", cable }) as const);
    await this.#carryOutAll(this.#injector.endAll(), true);
    await this.#carryOutAll(byHand, false);
  }

  /** After an early end: reconnects the boards where no person is needed, so that their records can arrive. */
  async reconnect(): Promise<void> {
    const { pulledByHand } = this.#parts.bench;
    const heals = this.#injector
      .endAll()
      .filter(
        (action) => action.kind === "deliver" || (action.kind === "heal" && !pulledByHand.includes(action.cable)),
      );
    // The bench reports a cutter that fails when it closes.
    await Promise.allSettled(heals.map((action) => this.#actions.add(action)));
  }

  /** Call it regularly. Notes the cables that a person has pulled, and the nodes that lose their connections. */
  observe(): void {
    const { bench, nodes, nowUs, recording } = this.#parts;
    const atUs = nowUs();
    for (const cable of bench.bench.cables) {
      const { name } = cable;
      const key = `cable ${name}`;
      const seen = bench.observeCable(name);
      const commandedUs = this.#commanded.get(name);
      if (seen === "whole" && atUs > (commandedUs ?? 0)) this.#commanded.delete(name);
      if (seen === "whole" && this.#open.has(key)) {
        recording.add({ kind: "heal", atUs, cable: name });
        this.#end(key);
      } else if (seen === "cut" && commandedUs === undefined && !this.#open.has(key) && this.#isInSight(cable)) {
        recording.add({ kind: "cut", atUs, cable: name });
        this.#begin(key, "cut", `cable ${name} is pulled, without a request.`, `cable ${name} is whole again.`);
      }
    }
    for (const { name, isConnected } of nodes) {
      const fromUs = this.#disconnectedUs.get(name);
      if (!isConnected && fromUs === undefined) this.#disconnectedUs.set(name, atUs);
      if (!isConnected || fromUs === undefined) continue;
      this.#disconnectedUs.delete(name);
      // Without a fault in the result, a request that was lost meanwhile would count against the program.
      if (!this.outages.some((each) => each.fromUs <= atUs && each.toUs + observationLagUs >= fromUs)) {
        const [text, endText] = [`${name} loses a connection.`, `${name} is connected again.`];
        this.#spans.push({ kind: "disconnection", text, endText, fromUs, toUs: atUs });
      }
      this.#outages.push({ fromUs, toUs: atUs });
    }
  }

  get #view(): ClusterView {
    const boards = this.#parts.nodes.map(({ name }) => name);
    return { boards, leader: this.#parts.recording.leader, voters: boards };
  }

  /** Waits until a node has the role that a fault aims at. @throws {BenchFailure} if none gets it */
  async #awaitRole(occurrence: Occurrence): Promise<void> {
    const { fault, line } = occurrence;
    const role = "target" in fault ? fault.target.kind : null;
    if (role !== "leader" && role !== "follower") return;
    const hasTarget = () => this.#view.leader !== null && this.#targets.lackOf(occurrence, this.#view) !== "role";
    if (await this.#parts.until(hasTarget, targetWaitUsMax)) return;
    throw new BenchFailure(
      `The fault "${fault.kind}" of line ${line} did not happen: for ${targetWaitUsMax / 1_000_000} s there was no ${role} ` +
        'that it could affect. Does a node send bench {"type":"leader","leads":true} when its server leads?',
    );
  }

  /** Whether the steps' cuts leave the controller a view of this cable. Otherwise it only seems to be cut. */
  #isInSight({ ends }: Cable): boolean {
    const { reaches } = reachability(this.#parts.bench.bench, { cutCables: new Set(this.#commanded.keys()) });
    const isPowered = (name: string) => this.#parts.nodes.every((node) => node.name !== name || node.hasAgent);
    return ends.every(({ node }) => reaches(controllerNode, node) && isPowered(node));
  }

  #begin(key: number | string, kind: string, text: string, endText: string): void {
    const fromUs = this.#parts.nowUs();
    const span = {
      kind,
      text: capitalized(text),
      endText: capitalized(endText),
      fromUs,
      toUs: Number.POSITIVE_INFINITY,
    };
    this.#open.set(key, span);
    this.#spans.push(span);
    this.#parts.notify(span.text);
  }

  #end(key: number | string): void {
    const span = this.#open.get(key);
    if (span === undefined) return;
    this.#open.delete(key);
    span.toUs = this.#parts.nowUs();
    this.#parts.notify(span.endText);
  }

  /** @param awaitsLinks Whether to wait until healed links have negotiated. */
  async #carryOutAll(actions: readonly BenchAction[], awaitsLinks: boolean): Promise<void> {
    const hardware = this.#hardware;
    const isSlow = awaitsLinks && hardware.isNeeded(actions);
    const missed = isSlow ? await hardware.findMissed(actions) : null;
    if (missed !== null) throw new BenchFailure(missed.detail);
    // All agents first, since one board may have the broker of another.
    await Promise.all(actions.map((action) => action.kind === "powerOff" && this.#handOver(this.#node(action.board))));
    await completed(Promise.all(actions.map((action) => this.#actions.add(action))), this.#parts);
    if (!isSlow) return;
    await this.#parts.until(async () => {
      await hardware.look();
      return hardware.awaited().length === 0;
    }, returnWithinUs);
    const [missing] = hardware.awaited();
    if (missing !== undefined) throw new BenchFailure(hardware.notBack(missing).detail);
  }

  async #carryOut(action: BenchAction): Promise<void> {
    switch (action.kind) {
      case "kill":
      case "pause":
      case "resume":
      case "eraseCard":
        this.#node(action.board).order({ kind: action.kind });
        return;
      case "start": {
        const node = this.#node(action.board);
        if (!node.hasAgent) await this.#switchOn(node);
        this.start(node);
        return;
      }
      case "cut":
      case "heal":
        await this.#switchCable(action);
        return;
      case "withhold":
      case "deliver":
        if (this.#parts.isDirect) this.#node(action.from).setDropping(action.to, action.kind === "withhold");
        else await this.#command(action);
        return;
      default:
        await this.#command(action);
    }
  }

  async #switchCable(action: Extract<BenchAction, { readonly kind: "cut" | "heal" }>): Promise<void> {
    const { recording, nowUs } = this.#parts;
    const { cable } = action;
    const wasCommanded = this.#commanded.get(cable) === Number.POSITIVE_INFINITY;
    if (action.kind === "cut") this.#commanded.set(cable, Number.POSITIVE_INFINITY);
    await this.#command(action);
    if (action.kind === "cut") {
      const { direction } = action;
      recording.add({ kind: "cut", atUs: nowUs(), cable, ...(direction !== "both" && { direction }) });
    } else if (wasCommanded) {
      this.#commanded.set(cable, nowUs() + observationLagUs);
      recording.add({ kind: "heal", atUs: nowUs(), cable });
    }
  }

  async #command(action: BenchAction): Promise<void> {
    const { bench, nowUs } = this.#parts;
    const commandedUs = nowUs();
    await bench.carryOut(action).catch((error: unknown) => {
      const why = messageOf(error);
      throw new BenchFailure(this.#hardware.blame(action, why)?.detail ?? why, { cause: error });
    });
    this.#hardware.note({ action, commandedUs, confirmedUs: nowUs() });
  }

  /** The agent's records are in its memory, so they must reach the controller before the power is cut. */
  async #handOver(node: RemoteNode): Promise<void> {
    node.order({ kind: "leave", keepsFiles: true });
    if (!(await this.#parts.until(() => !node.hasAgent, handOverUsMax))) {
      throw new BenchFailure(
        `${node.name} is cut off, so its records would be lost with its power. Heal its cable first.`,
      );
    }
    await node.close();
  }

  /** Restores a board's power, and starts a new agent when the board has booted. */
  async #switchOn(node: RemoteNode): Promise<void> {
    const { until, nowUs } = this.#parts;
    await this.#command({ kind: "start", board: node.name });
    const untilUs = nowUs() + returnWithinUs;
    while (!node.hasAgent) {
      await node.launch().catch(async (error: unknown) => {
        if (error instanceof AgentRefusal || nowUs() > untilUs) throw error;
        await until(() => false, relaunchEveryUs);
      });
    }
  }

  #node(board: string): RemoteNode {
    const node = this.#parts.nodes.find(({ name }) => name === board);
    if (node === undefined) throw new RangeError(`There is no board ${board}.`);
    return node;
  }
}
