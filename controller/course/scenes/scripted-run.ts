/** Learners' nodes under a script, which decides when messages arrive and when time passes. For long cases. */

import type { Body, Message, Program } from "../../../device/node/index.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import { type Call, type Judge, problemOf } from "../../../sim/nodes/surprises.ts";
import type { Problem } from "../check.ts";
import { beat } from "../judge/pulse.ts";
import { HeldRun, movesMax } from "../play/held-run.ts";
import type { Learner } from "../script/learner.ts";
import type { WorldRecording } from "../trace/world-recording.ts";
import { type Finding, findingOf } from "./cases.ts";
import { yearMs } from "./long-case.ts";
import { worldRecordingOf } from "./tracing.ts";

const yearUs = yearMs * 1_000;

/** After a year of silence, a node that multiplies its pauses may take several more until its next try. */
const patienceUs = 20 * yearUs;

/** Timers may be late by this part of the time waited so far. So a timer of 100 ms fires only 13,000 times in a year. */
const lateness = 1 / 1_000;

/** Nodes that are not quiet after this many events never stop sending. */
const eventsMax = 100_000;

/** One run. */
export class ScriptedRun extends HeldRun {
  /** Which messages to nodes wait for `release`, from now on. */
  isLate: (message: Message) => boolean = () => false;
  /** Which messages to nodes are lost, from now on. */
  isLost: (message: Message) => boolean = () => false;
  readonly #recording: WorldRecording | undefined;
  /** The messages that wait, in the order of sending. */
  #late: Flight[] = [];
  /** The number of messages that nodes have sent each other. */
  #sent = 0;
  /** Once set, the run does not advance any more. */
  #isEndless = false;

  /** @param view a request that shows what the clients of a node see */
  constructor(learner: Learner, program: Program, ids: readonly string[], view?: Body) {
    const recording = worldRecordingOf(learner, { ids, movesMax });
    super({ start: hostOf(program), view }, { ids, seed: 1 }, recording, false);
    this.#recording = recording;
    this.settle();
  }

  /** Sends a client's request, which arrives at the next `settle`. */
  send(node: string, body: Body, client = "c1"): Call {
    const { call, flight } = this.call(client, node, { ...body, msg_id: this.calls.length + 1 });
    this.world.attach(client, () => undefined);
    this.world.travel(flight);
    return call;
  }

  /** Sends a client's request, and settles. */
  request(node: string, body: Body, client?: string): Call {
    const call = this.send(node, body, client);
    this.settle();
    return call;
  }

  /** Runs until no message is on its way, except the late ones. */
  settle(): void {
    for (let events = 0; !this.#isOver && !this.world.isQuiet; events += 1) {
      beat();
      this.world.queue.step();
      this.#isEndless = events === eventsMax;
    }
  }

  /** Lets the late messages arrive that `choose` returns, in its order, and settles. Default: all. */
  release(choose = (late: readonly Flight[]): readonly Flight[] => late): void {
    const chosen = new Set(choose(this.#late));
    this.#late = this.#late.filter((flight) => !chosen.has(flight));
    for (const flight of chosen) this.world.travel(flight);
    this.settle();
  }

  /** Lets all messages arrive, also from now on, and waits for `isDone`. */
  endDelays(isDone: () => boolean): void {
    this.isLate = () => false;
    this.release();
    this.waitFor(isDone);
  }

  /** Ends a node for good. Its late messages are lost. */
  kill(id: string): void {
    this.#late = this.#late.filter(({ by }) => by !== id);
    this.crash(id);
  }

  /** Restarts a node with the state that it saved. */
  restart(id: string): void {
    this.world.crash(id);
    this.world.start(id);
    this.settle();
  }

  /** Lets a year pass. Once timers have sent `messagesMax` messages, the nodes sleep for the rest of it. */
  passYear(messagesMax = 1_000): void {
    const endUs = this.world.nowUs + yearUs;
    this.#runTimers(endUs, messagesMax, () => false);
    this.#sleep(endUs, endUs);
  }

  /** Runs timers for as long as they may still bring about `isDone`. Returns whether they did. */
  waitFor(isDone: () => boolean): boolean {
    this.settle();
    this.#runTimers(this.world.nowUs + patienceUs, eventsMax, isDone);
    return isDone();
  }

  /** What is wrong with the run so far, or `null`. `sentences` summarise the script. */
  finding(judge: Judge<Problem>, sentences: readonly string[]): Finding | null {
    const finding = findingOf(problemOf({ ...this.summary, isEndless: this.#isEndless }, judge), sentences);
    return finding && { ...finding, isStorm: this.#isEndless, recording: this.#recording };
  }

  protected hold(flights: readonly Flight[]): void {
    this.#sent += flights.length;
    for (const flight of flights) {
      if (this.isLost(flight.message)) flight.lost = "noise";
      else if (this.isLate(flight.message)) this.#late.push(flight);
      else this.world.travel(flight);
    }
  }

  get #isOver(): boolean {
    return this.#isEndless || this.world.hasFailed;
  }

  #runTimers(endUs: number, messagesMax: number, isDone: () => boolean): void {
    const { world } = this;
    const [beganUs, sentBefore] = [world.nowUs, this.#sent];
    while (!this.#isOver && world.nowUs < endUs && this.#sent - sentBefore < messagesMax && !isDone()) {
      this.#sleep(world.nowUs + Math.floor((world.nowUs - beganUs) * lateness), endUs);
    }
  }

  /** Pauses all nodes until the next timer is due, within these bounds. Then all timers that are due run. */
  #sleep(earliestUs: number, latestUs: number): void {
    if (this.#isOver) return;
    const { world } = this;
    for (const id of this.ids) world.pause(id);
    world.queue.runUntil(world.queue.stepUntil(latestUs) ? earliestUs : latestUs);
    for (const id of this.ids) world.resume(id);
    this.settle();
  }
}
