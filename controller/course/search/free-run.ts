/** A run in which nothing happens without a step: each message waits, and so does each timer. */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { Problem } from "../check.ts";
import { beat } from "../judge/pulse.ts";
import { HeldRun, horizonUs } from "../play/held-run.ts";
import type { RunStory } from "./run-story.ts";
import type { Outage, RunRules, Setup, Task } from "./scenario.ts";

/** A step that is impossible has no effect. So any step can be left out, and what remains is a run that the task allows. */
export type Step =
  | MessageStep
  /** `offer` is an index into the requests that are possible at the node. */
  | { readonly kind: "request"; readonly node: string; readonly offer: number }
  /** `mute` loses all messages of the node that are on their way. */
  | { readonly kind: "timer" | "restart" | "die" | "mute"; readonly node: string }
  | { readonly kind: "wait"; readonly ms: number }
  /** The node's timers end until it has sent messages so many times. A node that polls needs many timers for one timeout. */
  | { readonly kind: "timeouts"; readonly node: string; readonly times: number }
  | Outage
  /** The messages that outages have held back arrive: those to `node`, or all. */
  | { readonly kind: "release"; readonly node?: string };

/** `age` counts the later messages of this type from `from` to `node`, among those to which the step could apply. */
export type MessageStep = {
  readonly kind: "deliver" | "lose" | "repeat";
  readonly from: string;
  readonly node: string;
  readonly type: string;
  readonly age: number;
};

export const durationUs = { step: 1_000, prompt: 10 };
/** Each node's wall clock is this far ahead of the previous node's, so that no program passes by comparing them. */
const clockStepMs = 60_000;
/** No step ends a longer timer, so that a pause that keeps growing still ends before the clocks overflow. */
const timerUsMax = 25 * 3_600_000_000;
const dayUs = 24 * 3_600_000_000;
const silentTimersMax = 500;
/** In an outage, nodes with more messages on their way never stop. */
const waitingMax = 50_000;
/** Nodes that exchange more prompt messages after one step never stop. */
const promptMax = 5_000;

/** One run. It stops at the first problem that the rules' `judge` finds, and when a node throws. */
export class FreeRun extends HeldRun {
  /** All that were taken before the run was over. */
  readonly steps: Step[] = [];
  /** The messages on their way, in the order of sending. */
  waiting: Flight[] = [];
  /** Set if the nodes were still sending when the run was ended. */
  isStorm = false;
  /** The first one that `judge` has found. */
  problem: Problem | null = null;
  /** Counts the nodes' turns. */
  turns = 0;
  readonly rules: RunRules;
  readonly story: RunStory | undefined;
  readonly #task: Task;
  readonly #setup: Setup;
  /** The messages that steps have delivered, if they can be repeated. */
  readonly #arrived: Flight[] = [];
  readonly #prompt: Flight[] = [];
  /** What outages have held back. */
  #late: Flight[] = [];
  readonly #dead = new Set<string>();

  constructor(task: Task, setup: Setup, rules: RunRules, seed: number, story?: RunStory) {
    const clocksMs = Object.fromEntries(setup.ids.map((id, place) => [id, place * clockStepMs]));
    super(rules, { ids: setup.ids, seed, clocksMs }, story?.recording);
    this.#task = task;
    this.#setup = setup;
    this.rules = rules;
    this.story = story;
    for (const [id, ms] of Object.entries(clocksMs)) this.world.clockOf(id).jumpWall(ms * 1_000);
    this.#finishTurns();
    if (task.opensAt !== undefined) this.take({ kind: "request", node: task.opensAt, offer: 0 });
    // Each replay has that request anyway.
    this.steps.length = 0;
  }

  get isOver(): boolean {
    return this.problem !== null || this.world.hasFailed || this.isStorm;
  }

  get isSettled(): boolean {
    return this.waiting.length === 0 && this.nextTimerUs > horizonUs;
  }

  get nextTimerUs(): number {
    return Math.min(...this.ids.map((id) => this.clockOf(id).dueUs));
  }

  /** The messages to which a step of this kind can apply. */
  messagesFor(kind: MessageStep["kind"]): readonly Flight[] {
    if (kind === "repeat") return this.#arrived;
    return kind === "deliver" ? this.waiting : this.waiting.filter(({ by }) => this.#mayLose(by));
  }

  /** The step that applies to this message. */
  stepFor(kind: MessageStep["kind"], flight: Flight): MessageStep {
    const { by: from, message } = flight;
    const step = { kind, from, node: message.dest, type: message.body.type ?? "", age: 0 };
    return { ...step, age: this.#messagesLike(step).toReversed().indexOf(flight) };
  }

  /** The step that ends the earliest timer, if one runs. */
  stepForTimer(): Step | undefined {
    const node = this.ids.find((id) => this.allows("timer", id) && this.clockOf(id).dueUs === this.nextTimerUs);
    return node === undefined ? undefined : { kind: "timer", node };
  }

  /** The step that delivers the oldest message that `mayArrive` or, without one, ends the earliest timer. */
  nextStep(mayArrive = (_flight: Flight) => true): Step | undefined {
    const flight = this.waiting.find(mayArrive);
    return flight ? this.stepFor("deliver", flight) : this.stepForTimer();
  }

  /** How many different requests a client can make at a node now. */
  offersAt(node: string): number {
    return this.#dead.has(node) ? 0 : this.rules.requestsAt(node, this).length;
  }

  /** Whether the task allows this now, and it would have an effect. */
  allows(kind: "timer" | "restart" | "die" | "mute", node: string): boolean {
    const { faults, restarting = this.ids } = this.#task;
    if (kind === "mute") return this.#mayLose(node) && this.waiting.some(({ by }) => by === node);
    if (this.#dead.has(node)) return false;
    if (kind === "timer") return this.clockOf(node).dueUs - this.world.nowUs <= timerUsMax;
    if (!faults.includes(kind)) return false;
    return kind === "restart" ? restarting.includes(node) : 2 * (this.#dead.size + 1) < this.ids.length;
  }

  take(step: Step | undefined): void {
    if (step === undefined || this.isOver) return;
    this.steps.push(step);
    this.pass(step.kind === "wait" ? step.ms * 1_000 : durationUs.step);
    if (step.kind === "wait") this.story?.waited(step.ms);
    else if (step.kind === "request") this.#request(step.node, step.offer);
    else if (step.kind === "timeouts") this.#timeOut(step.node, step.times);
    else if (step.kind === "outage") this.#endure(step);
    else if (step.kind === "release") this.release(step.node);
    else if ("from" in step) this.#move(step);
    else if (this.allows(step.kind, step.node)) this.#act(step.kind, step.node);
  }

  /** A function is a step that depends on what the nodes have sent. */
  takeAll(moves: readonly (Step | ((run: FreeRun) => Step | undefined))[]): void {
    for (const move of moves) this.take(typeof move === "function" ? move(this) : move);
  }

  deliver(flight: Flight): void {
    if (this.isOver) return;
    this.world.deliver(flight);
    this.#finishTurns();
  }

  /** Ends the timers that are due. */
  endTimers(): void {
    for (const id of this.ids) {
      if (this.clockOf(id).dueUs > this.world.nowUs || this.isOver) continue;
      this.world.wake(id);
      this.#finishTurns();
    }
  }

  /** Delivers what outages have held back for a node, or for all. */
  release(node?: string): void {
    const due = this.#late.filter(({ message }) => message.dest === (node ?? message.dest));
    this.#late = this.#late.filter(({ message }) => message.dest !== (node ?? message.dest));
    if (due.length > 0 && !this.isOver) this.story?.released(due);
    for (const flight of due) this.deliver(flight);
  }

  pass(us: number): void {
    this.world.runUntil(this.world.nowUs + us);
  }

  protected hold(flights: readonly Flight[]): void {
    for (const flight of flights)
      (this.#task.isPrompt?.(flight.message, this.#setup) ? this.#prompt : this.waiting).push(flight);
  }

  /** Leaves a timer of over a year running, so that doubling pauses stay finite. */
  #timeOut(node: string, times: number): void {
    const { world } = this;
    const hasTimer = () => this.clockOf(node).dueUs - world.nowUs <= 365 * dayUs && !this.isOver;
    if (hasTimer()) this.story?.timedOut(node, times);
    for (let time = 0; time < times; time += 1) {
      const { length } = world.log;
      for (let timers = 0; timers < silentTimersMax && world.log.length === length && hasTimer(); timers += 1) {
        world.wake(node);
        this.#finishTurns();
      }
    }
  }

  #endure(outage: Outage): void {
    const { days, timeouts, links = [], isLate, down } = outage;
    const { world } = this;
    const [beganUs, endUs] = [world.nowUs, world.nowUs + days * dayUs];
    // Ends it early if the nodes start ever more timers.
    const logMax = world.log.length + 1_000 + 12 * days;
    if (down !== undefined) this.#act("crash", down);
    this.story?.endured(outage);
    for (let ended = 0; !this.isOver; ended += 1) {
      // The bound lets timers end even while two nodes poll each other without a pause.
      for (let hops = 0; hops < 10 * this.ids.length && this.waiting.length > 0 && !this.isOver; hops += 1) {
        for (const flight of this.waiting.splice(0)) {
          if (!links.some((link) => link.includes(flight.by) && link.includes(flight.message.dest)))
            this.deliver(flight);
          else if (isLate) this.#late.push(flight);
          else flight.lost = "noise";
        }
        this.isStorm ||= this.waiting.length > waitingMax;
      }
      if (ended === timeouts || world.nowUs >= endUs || world.log.length > logMax) break;
      const latenessUs = timeouts === undefined ? Math.min(dayUs, 8 * (world.nowUs - beganUs)) : 0;
      world.runUntil(Math.min(Math.max(this.nextTimerUs, world.nowUs + latenessUs), endUs));
      this.endTimers();
    }
    if (down !== undefined && !this.isOver) this.#act("start", down);
  }

  #request(node: string, index: number): void {
    const offer = this.#dead.has(node) ? undefined : this.rules.requestsAt(node, this)[index];
    if (offer === undefined) return;
    this.story?.requested(node, offer);
    this.deliver(this.call(offer.client ?? `c${this.calls.length + 1}`, node, offer.body).flight);
  }

  #move(step: MessageStep): void {
    const alike = this.#messagesLike(step);
    const flight = alike.at(-1 - step.age) ?? alike[0];
    if (flight === undefined) return;
    if (step.kind === "lose") {
      this.#lose([flight]);
      return;
    }
    const isCopy = step.kind === "repeat";
    if (!isCopy) this.waiting.splice(this.waiting.indexOf(flight), 1);
    if (!isCopy && this.#task.faults.includes("repeat")) this.#arrived.push(flight);
    if (!this.#dead.has(step.node)) this.story?.received(flight.message, isCopy);
    this.deliver(isCopy ? this.world.depart(flight.message, flight.by) : flight);
  }

  #act(kind: "timer" | "restart" | "die" | "mute" | "crash" | "start", node: string): void {
    const { world } = this;
    if (kind === "mute") {
      this.#lose(this.waiting.filter(({ by }) => by === node));
      return;
    }
    this.story?.acted(kind, node);
    if (kind === "die") this.#dead.add(node);
    if (kind === "timer") world.wake(node);
    else if (kind !== "start") this.crash(node);
    if (kind === "restart" || kind === "start") world.start(node);
    this.#finishTurns();
  }

  #lose(flights: readonly Flight[]): void {
    this.waiting = this.waiting.filter((flight) => !flights.includes(flight));
    for (const flight of flights) flight.lost = this.#dead.has(flight.by) ? "dying sender" : "noise";
    this.story?.lost(flights);
  }

  /** Completes the turn that has begun, and those of the prompt messages that it causes. */
  #finishTurns(): void {
    for (let passed = 0; ; passed += 1) {
      beat();
      this.turns += 1;
      this.world.runUntilQuiet();
      this.story?.catchUp(this.calls, (id) => this.viewOf(id));
      this.problem ??= this.rules.judge?.(this) ?? null;
      this.isStorm ||= passed === promptMax;
      const flight = this.#prompt.shift();
      if (flight === undefined || this.isOver) return;
      this.pass(durationUs.prompt);
      this.world.deliver(flight);
    }
  }

  #messagesLike({ kind, from, node, type }: MessageStep): readonly Flight[] {
    const isLike = ({ by, message }: Flight) => by === from && message.dest === node && message.body.type === type;
    return this.messagesFor(kind).filter(isLike);
  }

  #mayLose(sender: string): boolean {
    return this.#task.faults.includes("lose") || this.#dead.has(sender);
  }
}
