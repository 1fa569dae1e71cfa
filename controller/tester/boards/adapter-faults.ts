/** Asks adapters to begin and to end the faults that they offer. It runs on the controller, and so outlives nodes and agents. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import { type Body, isDefinite } from "../../../device/node/message.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { patient } from "../../base/patience.ts";
import { shortened } from "../../base/words.ts";
import { type AdapterKind, adapterKind, faultName } from "../../experiment/programs/adapter-kinds.ts";
import type { BoardRecord } from "./protocol.ts";
import type { RemoteNode } from "./remote-node.ts";

/** The nodes, and the log of the plan's faults. */
export type AdapterFaultParts = {
  readonly nodes: readonly Pick<RemoteNode, "name" | "isInReach" | "order">[];
  nowUs(): number;
  spare(id: number, node: string, why: string): void;
  /** The fault has lasted until now. */
  prolong(id: number): void;
};

/** A fault at one node, until its adapter has refused or ended it. */
type Task = {
  readonly node: string;
  readonly name: string;
  /** The plan's faults that it stands for: several if they overlap. */
  readonly ids: number[];
  /** `begun` also covers a beginning whose outcome is unknown. */
  phase: "due" | "beginning" | "begun";
  /** When the plan ended it; `null` before. */
  overUs: number | null;
  /** The `msg_id` of the open request, or `null`. Nothing more is sent until `waitUs` have passed while the node could answer. */
  request: number | null;
  waitUs: number;
  /** Why the last request has not succeeded, as the end of a sentence. */
  problem: string;
};

/** The sender of the requests, and the id of their deliveries. */
const sender = "nemesis";
const answerUsMax = 20_000_000;
const retryUs = 200_000;
const settleUsMax = 10_000_000;

/** The adapters' faults in one run. */
export class AdapterFaults {
  readonly #parts: AdapterFaultParts;
  readonly #offers = new Map<string, readonly string[]>();
  /** The nodes that have answered `init` since their last start, and those that are paused. */
  readonly #ready = new Set<string>();
  readonly #paused = new Set<string>();
  /** In the plan's order. Among those with the same node and name, only the first proceeds. */
  readonly #tasks = new Set<Task>();
  #requests = 0;
  #tickUs = 0;

  constructor(parts: AdapterFaultParts) {
    this.#parts = parts;
  }

  /** What any node offers. */
  get offered(): readonly AdapterKind[] {
    return [...new Set([...this.#offers.values()].flat())].sort().map(adapterKind);
  }

  /** Whether an adapter is still ending a fault, and is not overdue. */
  get isSettling(): boolean {
    return [...this.#tasks].some(({ overUs }) => overUs !== null && this.#parts.nowUs() < overUs + settleUsMax);
  }

  /** A sentence for each fault whose end is not confirmed. */
  get unended(): readonly string[] {
    return Array.from(this.#tasks, (task) => `${task.node} did not end "${adapterKind(task.name)}": ${task.problem}.`);
  }

  /** @param id The fault that begins, if any. */
  carryOut({ board: node, name, isOn }: Extract<BenchAction, { kind: "setAdapterFault" }>, id: number | null): void {
    const task = this.#tasksAt(node).find((each) => each.name === name && each.overUs === null);
    if (!isOn && task !== undefined) task.overUs = this.#parts.nowUs();
    if (!isOn || id === null) return;
    const problem = `${node} was stopped, cut off, or still ending the previous one`;
    if (task !== undefined) task.ids.push(id);
    else if (!this.#offers.get(node)?.includes(name)) this.#parts.spare(id, node, `${node} does not offer it`);
    else this.#tasks.add({ node, name, ids: [id], phase: "due", overUs: null, request: null, waitUs: 0, problem });
    this.tick();
  }

  /** Call it with every record. Returns whether the record concerns only these faults. @throws {BenchFailure} for a bad offer */
  take(node: string, record: BoardRecord): boolean {
    if (record.kind === "ready") {
      this.#offers.set(node, namesIn(node, record.faults ?? []));
      this.#ready.add(node);
    }
    if (record.kind === "pauses") this.#paused.add(node);
    if (record.kind === "resumes" || record.kind === "dies") this.#paused.delete(node);
    if (record.kind === "dies") {
      this.#ready.delete(node);
      for (const task of this.#tasksAt(node)) this.#failRequest(task, `${node} stopped before it answered`);
    }
    if (record.kind !== "sent" || record.message.dest !== sender || this.#requests === 0)
      return record.kind === "arrived" && record.id === sender;
    const { body } = record.message;
    const task = this.#tasksAt(node).find(({ request }) => request !== null && request === body.in_reply_to);
    if (task !== undefined) this.#receive(task, body);
    return true;
  }

  /** Call it regularly. Sends the requests that are due. */
  tick(): void {
    const passedUs = this.#parts.nowUs() - this.#tickUs;
    this.#tickUs += passedUs;
    for (const task of this.#tasks) {
      if (task.phase === "due" && task.overUs !== null) {
        this.#spare(task);
        this.#tasks.delete(task);
      } else if (this.#tasksAt(task.node).find(({ name }) => name === task.name) === task)
        this.#advance(task, passedUs);
    }
  }

  #advance(task: Task, passedUs: number): void {
    const node = this.#parts.nodes.find(({ name }) => name === task.node);
    if (node?.isInReach !== true || !this.#ready.has(node.name) || this.#paused.has(node.name)) return;
    task.waitUs -= passedUs;
    if (task.waitUs > 0) return;
    this.#failRequest(task, `${node.name} did not answer within ${patient(answerUsMax) / 1_000_000} s`);
    if (task.phase === "due") task.phase = "beginning";
    else if (task.overUs === null) return;
    task.request = ++this.#requests;
    task.waitUs = patient(answerUsMax);
    const body = { type: requestType(task), name: task.name, msg_id: task.request };
    node.order({ kind: "deliver", id: sender, message: { src: sender, dest: node.name, body }, requestedAtUs: null });
  }

  #receive(task: Task, { type, code, text }: Body): void {
    if (type !== `${requestType(task)}_ok`) {
      const isRefusal = type === "error" && typeof code === "number" && isDefinite(code);
      if (isRefusal && task.phase === "beginning") this.#tasks.delete(task);
      this.#failRequest(task, `${task.node} answered ${quoted(text || type)}`);
    } else if (task.phase === "beginning") [task.phase, task.request, task.waitUs] = ["begun", null, 0];
    else {
      this.#tasks.delete(task);
      for (const id of task.ids) this.#parts.prolong(id);
    }
  }

  /** A beginning that is not confirmed does not count, but may have had an effect, which must end. */
  #failRequest(task: Task, problem: string): void {
    if (task.request === null) return;
    task.problem = problem;
    if (task.phase === "beginning") this.#spare(task);
    [task.phase, task.request, task.waitUs] = ["begun", null, retryUs];
  }

  #spare({ ids, node, problem }: Task): void {
    for (const id of ids) this.#parts.spare(id, node, problem);
  }

  #tasksAt(node: string): readonly Task[] {
    return [...this.#tasks].filter((task) => task.node === node);
  }
}

function requestType({ phase }: Task): string {
  return phase === "beginning" ? "begin_fault" : "end_fault";
}

function namesIn(node: string, offer: unknown): readonly string[] {
  if (Array.isArray(offer) && offer.every((name) => typeof name === "string" && faultName.pattern.test(name)))
    return offer;
  throw new BenchFailure(
    `${node} offers the "faults" ${quoted(offer)} in "init_ok". Give a list, each item ${faultName.rule}.`,
  );
}

function quoted(value: unknown): string {
  return shortened(stringifyExact(value), 200);
}
