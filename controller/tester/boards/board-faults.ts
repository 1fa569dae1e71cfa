/** Carries out faults with a bench's cutters and power sources, and notices the cuts that no step has asked for. */

import { createRandom } from "../../../device/random.ts";
import { type Cable, controllerNode, reachability } from "../../../hardware/bench.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { patient } from "../../base/patience.ts";
import { AgentRefusal } from "../../bench/agents/remote-agent.ts";
import { BenchDriver, type CableAction, returnWithinUs } from "../../bench/bench-driver.ts";
import { createFaultInjector } from "../../experiment/fault-injector.ts";
import { faultActions } from "../../experiment/planner/fault-actions.ts";
import { adapterFaultName, adapterKind } from "../../experiment/programs/adapter-kinds.ts";
import { ExperimentPlan } from "../plan/faults/experiment-plan.ts";
import { drawnKinds, Nemesis } from "../plan/faults/nemesis.ts";
import type { FaultChange, FaultPlan } from "../plan/faults/plan.ts";
import { RecordedPlan } from "../plan/faults/recorded-plan.ts";
import type { RunSettings } from "../plan/settings.ts";
import { isBackingAction } from "../world/backing/links.ts";
import { AdapterFaults } from "./adapter-faults.ts";
import type { BoardBacking } from "./board-backing.ts";
import { FaultLog } from "./fault-log.ts";
import { directActions, directBench } from "./network.ts";
import { isNodeAction, type NodeAction } from "./protocol.ts";
import type { Outage, Recording } from "./recording.ts";
import type { RemoteNode } from "./remote-node.ts";
import { completed, type Waiting } from "./waiting.ts";

/** What the faults act on. */
export type BoardFaultParts = Waiting & {
  readonly bench: ExperimentBench;
  readonly nodes: readonly RemoteNode[];
  readonly settings: RunSettings;
  readonly recording: Recording;
  readonly backing: BoardBacking | null;
  /** Called with a sentence when a fault begins or ends. */
  notify(sentence: string): void;
};

/** After a heal, the observations of the cut may still arrive for this time. */
const observationLagUs = 3_000_000;
const handOverUsMax = 30_000_000;
const relaunchEveryUs = 1_000_000;

/** The faults of one run. */
export class BoardFaults {
  /** `begin` replaces it by one that knows the adapters' faults. */
  plan: FaultPlan;
  readonly adapters: AdapterFaults;
  readonly log: FaultLog;
  readonly driver: BenchDriver;
  readonly #parts: BoardFaultParts;
  readonly #createPlan: () => FaultPlan;
  /** The fault whose beginning is being carried out, and the reports about it that have come meanwhile. */
  #beginning: { readonly id: number; readonly reports: (() => void)[] } | null = null;
  /** The cables that steps have cut, and from when on their observations count again. */
  readonly #commanded = new Map<string, number>();
  /** Since when each node's connections are down, also if a step has caused that. */
  readonly #disconnectedUs = new Map<string, number>();
  readonly #outages: Outage[] = [];
  #orders = 0;

  constructor(parts: BoardFaultParts) {
    const { bench, settings, nowUs, notify } = parts;
    const hasAll = settings.hasAllFaults === true || settings.recorded?.allFaults === true;
    const isDirect = settings.network !== undefined || hasAll;
    const [planned, planner] = isDirect ? [directBench(bench.bench), directActions] : [bench.bench, faultActions];
    const injector = createFaultInjector(planned, createRandom(settings.seed).fork("faults"), planner);
    this.#parts = parts;
    this.driver = new BenchDriver(bench, injector, {
      ...parts,
      route: (action) => this.#carryOut(action),
      fail: (error, blamed) => {
        throw blamed === null ? error : new BenchFailure(blamed.detail, { cause: error.cause });
      },
    });
    this.log = new FaultLog(nowUs, notify);
    this.adapters = new AdapterFaults({
      ...parts,
      spare: this.spare.bind(this),
      prolong: (id) => this.log.prolong(id),
    });
    // Overlapping faults need agents that the controller reaches, and no wait for a link or a person.
    this.#createPlan = () =>
      drawnKinds(settings).length > 0
        ? new Nemesis({ ...settings, offeredFaults: this.adapters.offered }, injector, !hasAll)
        : settings.recorded
          ? new RecordedPlan(settings, injector)
          : new ExperimentPlan(settings, { bench: planned, planner, injector });
    this.plan = this.#createPlan();
  }

  /** Call when all nodes are ready. @throws {BenchFailure} if the user has named a fault that no adapter offers */
  begin(): void {
    const { faults, scheduled } = this.#parts.settings;
    const offered: readonly string[] = this.adapters.offered;
    const named = [...faults, ...scheduled.flatMap(({ fault }) => ("name" in fault ? adapterKind(fault.name) : []))];
    const missing = named.find((kind) => adapterFaultName(kind) !== null && !offered.includes(kind));
    if (missing) throw new BenchFailure(`In the adapter's "init_ok", ${unknownName("fault", missing, offered)}`);
    this.plan = this.#createPlan();
  }

  get outages(): readonly Outage[] {
    return [...this.#outages, ...this.log.past.filter(({ kind }) => kind !== "crash" && kind !== "pause")];
  }

  /** Starts the program of a node. */
  start(node: RemoteNode): void {
    this.#order(node, { kind: "start", board: node.name });
  }

  /** Resolves when a person or the hardware has carried out the change. @throws {BenchFailure} if that fails */
  async perform({ id, actions, begins, ends }: FaultChange): Promise<void> {
    const reports: (() => void)[] = [];
    this.#beginning = begins && { id, reports };
    await this.#carryOutAll(actions, begins !== null || ends);
    this.#beginning = null;
    if (begins !== null) {
      const kind = begins.kind === "partition" && actions.some((action) => action.kind === "cut") ? "cut" : begins.kind;
      this.log.begin(
        id,
        { ...begins, kind },
        actions.flatMap((action) => ("board" in action ? action.board : [])),
      );
    }
    for (const report of reports) report();
    if (!ends) return;
    // A power cut takes its time, and answers from before it must not count as answers after it.
    await this.#parts.until(() => !this.#parts.nodes.some(({ isActing, isInReach }) => isActing && isInReach));
    this.log.end(id);
  }

  /** Takes an agent's report that a fault has spared its node. */
  spare(id: number, node: string, why: string): void {
    this.#afterBeginning(id, () => this.log.spare(id, node, why));
  }

  /** Takes an agent's report that a power cut has stopped its node. */
  noteOff(id: number, atUs: number): void {
    this.#afterBeginning(id, () => this.log.noteOff(id, atUs));
  }

  #afterBeginning(id: number, report: () => void): void {
    if (this.#beginning?.id === id) this.#beginning.reports.push(report);
    else report();
  }

  async endAll(): Promise<void> {
    const { automatic, byHand } = this.driver.endAll();
    await this.#carryOutAll([...automatic, ...byHand], true);
  }

  /** After an early end: reconnects the boards where no person is needed, so that their records can arrive. */
  async reconnect(): Promise<void> {
    const heals = this.driver.endAll().automatic.filter(({ kind }) => kind === "deliver" || kind === "heal");
    // The bench reports a cutter that fails when it closes.
    await Promise.allSettled(heals.map((action) => this.driver.queue.add(action)));
  }

  /** Call it regularly. Notes the cables that a person has pulled, and the nodes that lose their connections. */
  observe(): void {
    const { bench, nodes, nowUs, recording } = this.#parts;
    const atUs = nowUs();
    this.adapters.tick();
    // A busy machine loses connections too, which looks the same.
    const reachable = bench.bench.cables.filter(
      ({ name }) => bench.kind === "rack" || bench.pulledByHand.includes(name),
    );
    for (const cable of reachable) {
      const { name } = cable;
      const key = `cable ${name}`;
      // A pull that leaves the boards connected is no fault.
      const seen = bench.bypasses?.isBypassed(name) === true ? null : bench.observeCable(name);
      const commandedUs = this.#commanded.get(name);
      if (seen === "whole" && atUs > (commandedUs ?? 0)) this.#commanded.delete(name);
      if (seen === "whole" && this.log.isOpen(key)) {
        recording.add({ kind: "heal", atUs, cable: name });
        this.log.end(key);
      } else if (seen === "cut" && commandedUs === undefined && !this.log.isOpen(key) && this.#isInSight(cable)) {
        recording.add({ kind: "cut", atUs, cable: name });
        this.log.begin(key, {
          kind: "cut",
          text: `Cable ${name} is pulled, without a request.`,
          endText: `Cable ${name} is whole again.`,
          targets: [name],
        });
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
        this.log.add({ kind: "disconnection", text, endText, targets: [name], fromUs, toUs: atUs });
      }
      this.#outages.push({ fromUs, toUs: atUs });
    }
  }

  /** Whether the steps' cuts leave the controller a view of this cable. Otherwise it only seems to be cut. */
  #isInSight({ ends }: Cable): boolean {
    const { reaches } = reachability(this.#parts.bench.bench, { cutCables: new Set(this.#commanded.keys()) });
    const isPowered = (name: string) => this.#parts.nodes.every((node) => node.name !== name || node.hasAgent);
    return ends.every(({ node }) => reaches(controllerNode, node) && isPowered(node));
  }

  /** @param awaitsLinks Whether to wait until healed links have negotiated. */
  async #carryOutAll(actions: readonly BenchAction[], awaitsLinks: boolean): Promise<void> {
    const { driver } = this;
    const isSlow = awaitsLinks && driver.mustAwait(actions);
    if (isSlow) await driver.checkStep(actions);
    // All agents first, since one board may have the broker of another.
    await Promise.all(
      actions.map((action) => this.#switchesBoardOff(action) && this.#handOver(this.#node(action.board))),
    );
    await completed(Promise.all(actions.map((action) => driver.queue.add(action))), this.#parts);
    if (isSlow) await driver.awaitReturns(driver.awaited());
  }

  /** An experiment cuts the power of the whole board. `--nemesis` cannot wait for boots, and leaves it to the agent. */
  #switchesBoardOff(action: BenchAction): action is BenchAction & { readonly kind: "powerOff" } {
    return action.kind === "powerOff" && this.plan instanceof ExperimentPlan;
  }

  async #carryOut(action: BenchAction): Promise<void> {
    const { nodes, settings, backing, nowUs } = this.#parts;
    backing?.follow(action, nowUs);
    if (isBackingAction(action)) return;
    if (action.kind === "cut" || action.kind === "heal") await this.#switchCable(action);
    else if (action.kind === "setAdapterFault") this.adapters.carryOut(action, this.#beginning?.id ?? null);
    else if ("from" in action && (settings.network !== undefined || !(this.plan instanceof ExperimentPlan))) {
      this.#node(action.from).setDropping(action.to, action.kind === "withhold");
    } else if (!isNodeAction(action) || this.#switchesBoardOff(action)) await this.driver.command(action);
    else {
      for (const node of "board" in action ? [this.#node(action.board)] : nodes) {
        if (action.kind === "start" && !node.hasAgent) await this.#switchOn(node);
        this.#order(node, action);
      }
    }
  }

  #order(node: RemoteNode, action: NodeAction): void {
    const fault = this.#beginning?.id ?? null;
    this.#orders += 1;
    const isKept = node.act({ action, fault, seed: `${this.#parts.settings.seed}/${node.name}/${this.#orders}` });
    if (!isKept && fault !== null) this.spare(fault, node.name, "the board had no power");
  }

  async #switchCable(action: CableAction): Promise<void> {
    const { recording, nowUs } = this.#parts;
    const { cable } = action;
    const wasCommanded = this.#commanded.get(cable) === Number.POSITIVE_INFINITY;
    if (action.kind === "cut") this.#commanded.set(cable, Number.POSITIVE_INFINITY);
    await this.driver.command(action);
    if (action.kind === "cut") {
      const { direction } = action;
      recording.add({ kind: "cut", atUs: nowUs(), cable, ...(direction !== "both" && { direction }) });
    } else if (wasCommanded) {
      this.#commanded.set(cable, nowUs() + observationLagUs);
      recording.add({ kind: "heal", atUs: nowUs(), cable });
    }
  }

  /** The agent's records are in its memory, so they must reach the controller before the power is cut. */
  async #handOver(node: RemoteNode): Promise<void> {
    if (node.hasAgent) this.#order(node, { kind: "powerOff", board: node.name });
    node.order({ kind: "leave", keepsFiles: true });
    if (!(await this.#parts.until(() => !node.hasAgent, patient(handOverUsMax)))) {
      throw new BenchFailure(
        `${node.name} is cut off, so its records would be lost with its power. Heal its cable first.`,
      );
    }
    await node.close();
  }

  /** Restores a board's power, and starts a new agent when the board has booted. */
  async #switchOn(node: RemoteNode): Promise<void> {
    const { until, nowUs } = this.#parts;
    await this.driver.command({ kind: "start", board: node.name });
    const untilUs = nowUs() + returnWithinUs();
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
