/** Carries out crashes and power cuts on the nodes' files, and stops nodes in the middle of their file operations. */

import type { FileCall } from "../../../../device/program/protocol/files.ts";
import { createRandom } from "../../../../device/random.ts";
import { formatDurationUs } from "../../../../sim/kernel/duration.ts";
import { sectorBytes } from "../../../../sim/kernel/tears.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { RecordedStop } from "../../../experiment/file/schema.ts";
import type { DrawnEntry, IdleFault, NodeFault } from "../../plan/faults/kinds.ts";
import type { Bypass } from "../../programs/bypass.ts";
import type { Traffic } from "../traffic.ts";
import type { DiskStop, NodeDirectories, StopPoint } from "./node-directory.ts";
import { type Operation, operationText, pathText } from "./operation.ts";
import type { Opportunity, StopChoice, StopKind } from "./stop-choice.ts";

/** What the faults act on. */
export type DiskFaultParts = {
  readonly world: NodeWorld;
  readonly traffic: Traffic;
  /** `null` for programs in this process. */
  readonly directories: NodeDirectories | null;
  readonly choice: StopChoice;
  readonly seed: number;
  /** Ends the wait of a stopped node's clients, as a closed connection would. */
  giveUpCalls(node: string): void;
  onStop(node: string, kind: StopKind): void;
};

/** What a process has done since its start. */
type Trail = {
  /** The last three operations, for sites. */
  readonly steps: string[];
  /** `null` before the first operation. */
  path: string | null;
  /** Whether the last operation is a write over several sectors. */
  spansSectors: boolean;
  /** Whether it has sent nothing since its last operation. */
  isSilent: boolean;
  /** The opportunities in the microsecond of the latest one. */
  latest: Pick<Opportunity, "atUs" | "after">[];
};

/** A supervisor starts a stopped node again. A real start takes at least this long, and programs may rely on a later clock. */
const restartUs = 50_000;

/** The disks of one run. */
export class DiskFaults {
  /** The stops at file operations, as faults and as the entries of an experiment. */
  readonly faults: NodeFault[] = [];
  readonly drawn: DrawnEntry[] = [];
  /** All stops of nodes that have files. */
  readonly stops: DiskStop[] = [];
  readonly bypasses: Bypass[] = [];
  readonly #parts: DiskFaultParts;
  /** By node. Removed when it is stopped. */
  readonly #trails = new Map<string, Trail>();
  /** The nodes that are being stopped at an operation, until their restart. Another fault's stop cancels that. */
  readonly #restarts = new Map<string, symbol>();
  /** The nodes that have been stopped at least once. */
  readonly #stopped = new Set<string>();

  constructor(parts: DiskFaultParts) {
    this.#parts = parts;
  }

  get idle(): readonly IdleFault[] {
    return this.#parts.choice.missed.map(({ fault, node, after, at }) => ({
      kind: fault,
      why: `${node} made no "${after}" after ${at}`,
    }));
  }

  /** Takes a report of a blocked process. Returns whether it may continue. */
  onFileCall(node: string, call: FileCall): boolean {
    const { directories, world } = this.#parts;
    return directories?.get(node)?.follow(call, world.nowUs, (point) => this.#onPoint(node, point)) !== true;
  }

  /** A node's message may promise what it has not flushed. */
  onSend(node: string): void {
    const trail = this.#trails.get(node);
    if (trail === undefined || !trail.isSilent) return;
    trail.isSilent = false;
    this.#offer(node, trail, "send", "after it has sent a message");
  }

  /** Kills a node for a fault of the plan, which also starts it again. `planUs` is the time by that plan. */
  stop(node: string, kind: StopKind, planUs: number): void {
    this.#restarts.delete(node);
    this.#kill(node, kind, `${node}/plan/${planUs}`);
  }

  /** Starts a dead node. The clients of a process stop waiting, so that it gets requests in its first moments. */
  start(node: string): void {
    const { world, directories, giveUpCalls } = this.#parts;
    if (!world.isAlive(node) && directories?.get(node) !== undefined) giveUpCalls(node);
    world.start(node);
  }

  wipe(node: string): void {
    this.#parts.directories?.get(node)?.wipe();
  }

  /** Only the state of `save` is on a disk that can be slow or full. */
  noteDiskCondition(node: string): void {
    if (this.#parts.directories?.get(node)?.hasFiles === true) this.bypasses.push({ node, way: "files" });
  }

  #onPoint(node: string, { operation, isPartial }: StopPoint): boolean {
    const trail = this.#trails.get(node) ?? { steps: [], path: null, spansSectors: false, isSilent: true, latest: [] };
    this.#trails.set(node, trail);
    if (isPartial) return this.#offer(node, trail, "partial-write", `within a write to ${pathText(operation.path)}`);
    const path = operation.path.join("/");
    const step = path === trail.path ? operation.kind : `other ${operation.kind}`;
    // A statement identifies a place in the program by itself.
    if (operation.kind === "commit") trail.steps.splice(0, trail.steps.length, operation.statement);
    else trail.steps.push(step);
    trail.spansSectors = spansSectors(operation);
    trail.steps.splice(0, trail.steps.length - 3);
    trail.path = path;
    trail.isSilent = true;
    return this.#offer(node, trail, operation.kind, `after "${operationText(operation)}"`);
  }

  /** Returns whether the node is stopped here. */
  #offer(node: string, trail: Trail, after: RecordedStop["after"], when: string): boolean {
    const { world, traffic, directories, choice } = this.#parts;
    if (this.#restarts.has(node)) return false;
    const atUs = world.nowUs;
    trail.latest = trail.latest.filter((each) => each.atUs === atUs);
    const skip = trail.latest.filter((each) => each.after === after).length;
    trail.latest.push({ atUs, after });
    const phase = traffic.isReady(node) ? "work" : this.#stopped.has(node) ? "start" : "first start";
    const isDirty = after === "partial-write" || (after !== "commit" && directories?.get(node)?.isDirty === true);
    const [site, canTear] = [[...trail.steps, after].join(), after === "write" && trail.spansSectors];
    const chosen = choice.choose({ node, atUs, after, site, phase, isDirty, canTear });
    if (chosen === null) return false;
    const { kind, label } = chosen;
    const text = `${node} ${kind === "crash" ? "is killed" : "loses its power"} ${when}.`;
    const fields = { at: formatDurationUs(atUs), node, fault: kind, after, ...(skip > 0 && { skip }) };
    this.drawn.push({ list: "stops", kind, text, fields });
    this.faults.push({
      kind,
      text,
      endText: `${node} starts again.`,
      targets: [node],
      fromUs: atUs,
      toUs: atUs + restartUs,
    });
    this.#stopAndRestart(node, kind, label);
    return true;
  }

  #stopAndRestart(node: string, kind: StopKind, label: string): void {
    const { world } = this.#parts;
    const restart = Symbol(node);
    this.#restarts.set(node, restart);
    const later = (delayUs: number, action: () => void): void =>
      world.soon(delayUs, () => this.#restarts.get(node) === restart && action());
    // The messages that it has printed so far leave in this microsecond.
    later(1, () => this.#kill(node, kind, label));
    later(restartUs, () => {
      this.#restarts.delete(node);
      this.start(node);
    });
  }

  #kill(node: string, kind: StopKind, label: string): void {
    const { world, traffic, directories, seed, onStop } = this.#parts;
    traffic.setUnready(node);
    world.crash(node);
    onStop(node, kind);
    this.#trails.delete(node);
    this.#stopped.add(node);
    const directory = directories?.get(node);
    if (directory === undefined) return;
    const powerCut = kind === "power-cut" ? createRandom(seed).fork(label) : null;
    const stopped = directory.stop(powerCut);
    if (stopped.operations.length > 0 || stopped.unflushed > 0)
      this.stops.push({ node, kind, atUs: world.nowUs, ...stopped });
    if (kind === "power-cut" && directory.unfollowed !== null)
      this.bypasses.push({ node, way: "unfollowed files", file: pathText(directory.unfollowed) });
  }
}

function spansSectors(operation: Operation): boolean {
  return operation.kind === "write" && (operation.position % sectorBytes) + operation.bytes.length > sectorBytes;
}
