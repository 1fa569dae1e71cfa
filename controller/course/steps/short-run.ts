/**
 * A few nodes that a step check moves by hand.
 *
 * Learners design their own messages, so a check cannot write one. It lets one node produce them, and decides where and
 * when they arrive. Each method returns the messages that are then on their way, and those that the check never passes on
 * are lost. Each node has its own clock, which stands still until the check runs that node's timers.
 */

import type { Json } from "../../../device/json.ts";
import { copyOf, copyOfFields } from "../../../device/node/copy.ts";
import { type Message, MissingHandler, type Program, startProgram, type Turns } from "../../../device/node/index.ts";
import { stopText } from "../script/learner.ts";
import { Unreached } from "./finding.ts";

/** A node since its last start. */
type Boot = { readonly turns: Turns; nowMs: number; wakeMs: number | null };

/** A node that polls needs many timers for one timeout. */
const silentTimersMax = 2_000;
/** More messages than this, without any time passing, are a storm. */
const messagesMax = 500;
const turnsMax = 20_000;

/** One run. Its methods throw `Unreached` if a node stops with an error, or the nodes never stop sending. */
export class ShortRun {
  readonly ids: readonly string[];
  /** All messages to clients and to the bench, in order. */
  readonly outputs: Message[] = [];
  /** Whether a node's messages to itself are lost. Otherwise they arrive at once, as if it had called itself. */
  losesOwnMessages = false;
  readonly #program: Program;
  readonly #boots = new Map<string, Boot>();
  /** Outlasts restarts. */
  readonly #saved = new Map<string, Json>();
  #starts = 0;
  #turns = 0;

  /** Starts all nodes. What they send at their start is lost. */
  constructor(program: Program, ids: readonly string[]) {
    this.#program = program;
    this.ids = ids;
    for (const id of ids) this.#start(id);
  }

  /** Restarts a node with the state that it has saved. */
  restart(id: string): readonly Message[] {
    return this.#start(id);
  }

  savedBy(id: string): Json {
    return this.#saved.get(id) ?? null;
  }

  /** The time since a node's last start, on its own clock. */
  nowMsOf(id: string): number {
    return this.#bootOf(id).nowMs;
  }

  /** Gives a node those of the messages that are meant for it, and returns what it sends in turn. */
  deliver(messages: readonly Message[], to: string): readonly Message[] {
    return messages.filter(({ dest }) => dest === to).flatMap((message) => this.#act(to, message));
  }

  /** Delivers messages to these nodes, and then all that follow from them, until `isDone`. Returns the undelivered ones. */
  exchange(messages: readonly Message[], among = this.ids, isDone = () => false): readonly Message[] {
    const queue = [...messages];
    const left: Message[] = [];
    for (const [at, message] of queue.entries()) {
      if (at === messagesMax) throw new Unreached("the nodes never stop sending");
      if (isDone() || !among.includes(message.dest)) left.push(message);
      else queue.push(...this.#act(message.dest, message));
    }
    return left;
  }

  /** Runs a node's timers until it sends another node a message. Returns none if it stays silent. */
  fire(id: string): readonly Message[] {
    const boot = this.#bootOf(id);
    for (let timers = 0; timers < silentTimersMax && boot.wakeMs !== null; timers += 1) {
      boot.nowMs = boot.wakeMs;
      const sent = this.#act(id, null);
      if (sent.length > 0) return sent;
    }
    return [];
  }

  /** Runs the clocks of these nodes together. Messages among them arrive at once, and all others are lost. */
  pass(ms: number, among = this.ids): void {
    const boots = among.map((id) => [id, this.#bootOf(id)] as const);
    for (let leftMs = ms; leftMs > 0;) {
      const waitsMs = boots.map(([, { nowMs, wakeMs }]) => (wakeMs === null ? leftMs : wakeMs - nowMs));
      const stepMs = Math.min(leftMs, ...waitsMs);
      leftMs -= stepMs;
      for (const [, boot] of boots) boot.nowMs += stepMs;
      const due = boots.filter(([, { nowMs, wakeMs }]) => wakeMs !== null && wakeMs <= nowMs);
      const sent = due.flatMap(([id]) => this.#act(id, null));
      this.exchange(sent, among);
    }
  }

  #start(id: string): readonly Message[] {
    const start = { id, ids: this.ids, saved: copyOf(this.savedBy(id), "state"), seed: this.#starts++ };
    this.#boots.set(id, { turns: startProgram(this.#program, start), nowMs: 0, wakeMs: null });
    return this.#act(id, null);
  }

  /** Runs a turn, and one for each message that the node sends itself. Returns its messages to other nodes. */
  #act(id: string, input: Message | null): readonly Message[] {
    const inputs = [input];
    const sent: Message[] = [];
    for (const next of inputs) {
      for (const message of this.#turn(id, next)) {
        if (!this.ids.includes(message.dest)) this.outputs.push(message);
        else if (message.dest !== id) sent.push(message);
        else if (!this.losesOwnMessages) inputs.push(message);
      }
    }
    return sent;
  }

  #turn(id: string, input: Message | null): readonly Message[] {
    this.#turns += 1;
    if (this.#turns > turnsMax) throw new Unreached("the nodes never come to rest");
    const boot = this.#bootOf(id);
    try {
      // Copies, because a program may change what it has received or saved.
      const turn = boot.turns.turn(boot.nowMs, input && { ...input, body: copyOfFields(input.body) });
      if (turn.save !== undefined) this.#saved.set(id, copyOf(turn.save, "state"));
      boot.wakeMs = turn.wakeMs;
      return turn.messages;
    } catch (error) {
      // One step sends a message, and only the next one adds its handler.
      if (error instanceof MissingHandler) return [];
      throw new Unreached(stopText("a node", error));
    }
  }

  #bootOf(id: string): Boot {
    const boot = this.#boots.get(id);
    if (boot === undefined) throw new RangeError(`The run has no node ${id}.`);
    return boot;
  }
}

/** Whether a value appears anywhere in messages or in a state, under any name. Use a value that cannot appear by chance. */
export function mentions(data: unknown, value: string | number): boolean {
  return JSON.stringify(data).includes(String(value));
}

/** Whether two lists of messages have the same contents, whatever their senders and receivers. */
export function haveSameBodies(one: readonly Message[], other: readonly Message[]): boolean {
  const textOf = (messages: readonly Message[]) => JSON.stringify(messages.map(({ body }) => body));
  return textOf(one) === textOf(other);
}
