/** Learners' nodes under a script, which decides when messages arrive and when time passes. For long cases. */

import type { Body, Message, Program } from "../../../device/node/index.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import { type Flight, NodeWorld } from "../../../sim/nodes/nodes.ts";
import { type Call, type Judge, problemOf } from "../../../sim/nodes/surprises.ts";
import type { Problem } from "../check.ts";
import { beat } from "../judge/pulse.ts";
import type { Learner } from "../script/learner.ts";
import type { WorldRecording } from "../trace/world-recording.ts";
import { type Finding, findingOf, yearMs } from "./long-case.ts";
import { worldRecordingOf } from "./tracing.ts";

const yearUs = yearMs * 1_000;

/** After a year of silence, a node that multiplies its pauses may take several more until its next try. */
const patienceUs = 20 * yearUs;

/** Timers may be late by this part of the time waited so far. So a timer of 100 ms fires only 13,000 times in a year. */
const lateness = 1 / 1_000;

/** Nodes that are not quiet after this many events never stop sending. */
const eventsMax = 100_000;

/** Each action of a user who takes over repeats all earlier moves. */
const movesMax = 1_000;

/** One run. */
export class ScriptedRun {
  readonly world: NodeWorld;
  readonly calls: Call[] = [];
  /** Which messages to nodes wait for `release`, from now on. */
  isLate: (message: Message) => boolean = () => false;
  /** Which messages to nodes are lost, from now on. */
  isLost: (message: Message) => boolean = () => false;
  readonly #ids: readonly string[];
  readonly #view: Body | null;
  readonly #recording: WorldRecording | undefined;
  /** The messages that wait, in the order of sending. */
  #late: Flight[] = [];
  /** By killed node: what its clients saw last. */
  readonly #lastViews = new Map<string, Body>();
  /** The number of messages that nodes have sent each other. */
  #sent = 0;
  /** Once set, the run does not advance any more. */
  #isEndless = false;

  /** @param view a request that shows what the clients of a node see */
  constructor(learner: Learner, program: Program, ids: readonly string[], view: Body | null = null) {
    this.#ids = ids;
    this.#view = view;
    this.#recording = worldRecordingOf(learner, { ids, movesMax });
    this.world = new NodeWorld({
      ids,
      seed: 1,
      witness: this.#recording,
      start: hostOf(program),
      holdsOwnMessages: true,
      onSent: (_by, flights) => {
        this.#sent += flights.length;
        for (const flight of flights) {
          if (this.isLost(flight.message)) flight.lost = "noise";
          else if (this.isLate(flight.message)) this.#late.push(flight);
          else this.world.travel(flight);
        }
      },
    });
    this.settle();
  }

  /** Sends a client's request, which arrives at the next `settle`. */
  send(node: string, body: Body, client = "c1"): Call {
    const { world } = this;
    const call: Call = { node, body, view: this.viewOf(node), sentUs: world.nowUs, answer: null, answeredUs: null };
    this.calls.push(call);
    world.attach(client, (answer) => this.#receive(answer));
    world.carry({ src: client, dest: node, body: { ...body, msg_id: this.calls.length } });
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

  /** Ends a node for good. Its late messages are lost. */
  kill(id: string): void {
    this.#lastViews.set(id, this.viewOf(id));
    this.#late = this.#late.filter(({ by }) => by !== id);
    this.world.crash(id);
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

  /** What the clients of a node see now. */
  viewOf(id: string): Body {
    return (this.#view && this.world.peek(id, this.#view)) ?? {};
  }

  /** What is wrong with the run so far, or `null`. `sentences` summarise the script. */
  finding(judge: Judge<Problem>, sentences: readonly string[]): Finding | null {
    const { world } = this;
    const run = {
      surprises: [],
      places: [],
      calls: this.calls,
      views: new Map(this.#ids.map((id) => [id, this.#lastViews.get(id) ?? this.viewOf(id)])),
      dead: new Set(this.#ids.filter((id) => !world.isAlive(id))),
      log: world.log,
      isEndless: this.#isEndless,
    };
    const finding = findingOf(problemOf(run, judge), sentences);
    return finding && { ...finding, isStorm: this.#isEndless, recording: this.#recording };
  }

  get #isOver(): boolean {
    return this.#isEndless || this.world.hasFailed;
  }

  #receive({ body }: Message): void {
    const call = this.calls[(body.in_reply_to ?? 0) - 1];
    if (call === undefined || call.answer !== null) return;
    call.answer = body;
    call.answeredUs = this.world.nowUs;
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
    for (const id of this.#ids) world.pause(id);
    world.queue.runUntil(world.queue.stepUntil(latestUs) ? earliestUs : latestUs);
    for (const id of this.#ids) world.resume(id);
    this.settle();
  }
}
