/**
 * A coordinator's way to the log, for one epoch. One call is open at a time, with all steps that have arrived meanwhile,
 * so steps take effect in their order. A call that fails ends the epoch: the next claim fences its late copies.
 */

import type { Call, CallOutcome } from "../../../client/client.ts";
import { Queue } from "../../../client/queue.ts";
import { groupLimits, type Position, type Step, type StepResult, stepBytesOf } from "../../../machine/groups/index.ts";
import { type Context, machineOf } from "./host.ts";

/** Receives the result of a step. `lost`: the epoch has ended, and the step may or may not have taken effect. */
export type Done = (result: StepResult | "lost", nowUs: number) => void;

/** A step, or with `null` a read that waits for the steps before it. */
type Item = { readonly step: Step | null; readonly stepBytes: number; readonly bytes: number; readonly done: Done };

/** The steps and reads of one epoch. */
export class Writer {
  readonly #context: Context;
  /** 0 until the claim is answered. */
  #epoch = 0;
  #hasFailed = false;
  /** All items without a result, in order. The first `#sentCount` are in the open call. */
  #items: Item[] = [];
  #sentCount = 0;
  #bytes = 0;
  /** Results that wait for this board's machine to reach `index`, and for time. */
  readonly #answered = new Queue<{ readonly done: Done; readonly result: StepResult; readonly index: number }>();

  /** The first call is the claim. `onClaimed` runs when this board's machine has all that earlier coordinators wrote. */
  constructor(context: Context, onClaimed: Done) {
    this.#context = context;
    this.add(null, onClaimed);
  }

  /** Whether a call has failed, or another coordinator has made its claim. */
  get hasEnded(): boolean {
    return this.#hasFailed || (this.#epoch > 0 && machineOf(this.#context.host).epoch > this.#epoch);
  }

  /** Whether clients' requests must be refused for now. */
  get isFull(): boolean {
    const { waitingMax, waitingBytesMax } = this.#context.limits;
    return this.#items.length + this.#answered.size >= waitingMax || this.#bytes >= waitingBytesMax;
  }

  /** Whether `deliver` has a result. */
  get hasResult(): boolean {
    const { first } = this.#answered;
    return first !== undefined && first.index <= machineOf(this.#context.host).index;
  }

  /**
   * Adds a step. After `null`, this board's machine has all that any coordinator has acknowledged so far. `requestBytes`
   * is the heap that `done` holds.
   */
  add(step: Step | null, done: Done, requestBytes = 0): void {
    const stepBytes = step === null ? 0 : stepBytesOf(step);
    const bytes = stepBytes + requestBytes;
    this.#items.push({ step, stepBytes, bytes, done });
    this.#bytes += bytes;
  }

  /** Passes on the next result, if there is one. */
  deliver(nowUs: number): void {
    const { first } = this.#answered;
    if (first === undefined || !this.hasResult) return;
    this.#answered.removeFirst();
    first.done(first.result, nowUs);
  }

  /** Submits the next call, unless one is open. */
  send(nowUs: number): void {
    if (this.#sentCount > 0 || this.#items.length === 0) return;
    let bytes = 0;
    const steps: Step[] = [];
    for (const item of this.#items) {
      bytes += item.stepBytes;
      const isFull = bytes > this.#context.limits.commandBytesMax || steps.length === groupLimits.stepsMax;
      if (this.#sentCount > 0 && (isFull || this.#epoch === 0)) break;
      this.#sentCount += 1;
      if (item.step !== null) steps.push(item.step);
    }
    this.#context.host.submit(this.#callFor(steps), (outcome) => this.#finish(outcome), nowUs);
  }

  /** Ends the epoch: all steps and reads whose result has not been passed on are lost. */
  close(nowUs: number): void {
    this.#hasFailed = true;
    for (const { done } of [...this.#answered.removeAll(() => true), ...this.#items.splice(0)]) done("lost", nowUs);
  }

  #callFor(steps: readonly Step[]): Call {
    const machine = "groups";
    if (this.#epoch === 0) return { kind: "command", machine, command: { op: "claim" } };
    if (steps.length === 0) return { kind: "query", machine, query: { op: "position" }, mode: "linearizable" };
    return { kind: "command", machine, command: { op: "write", epoch: this.#epoch, steps } };
  }

  #finish(outcome: CallOutcome): void {
    const position = outcome.type === "ok" ? (outcome.result as Position) : null;
    this.#epoch ||= position?.epoch ?? 0;
    this.#hasFailed ||= position?.epoch !== this.#epoch;
    if (this.#hasFailed || position === null) return;
    const results = position.results.values();
    for (const { step, bytes, done } of this.#items.splice(0, this.#sentCount)) {
      this.#bytes -= bytes;
      const result = step === null ? "ok" : (results.next().value ?? "full");
      this.#answered.add({ done, result, index: position.index });
    }
    this.#sentCount = 0;
  }
}

/** The estimated heap of a decoded request. */
export function requestBytesOf(value: unknown): number {
  if (typeof value === "string") return 32 + value.length;
  if (value instanceof Uint8Array) return 100 + value.length;
  if (typeof value !== "object" || value === null) return 8;
  return Object.values(value).reduce<number>((sum, inner) => sum + requestBytesOf(inner), 32);
}
