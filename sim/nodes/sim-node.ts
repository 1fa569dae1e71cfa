/**
 * One learner's node in the simulator, over all its boots. The learner's code runs in turns: each handles a message or a timer,
 * and returns messages to send and perhaps a state to save. This class runs those turns in virtual time, writes the state to a
 * simulated disk, and applies crashes, pauses and clock drift.
 *
 * The messages of a turn leave only when its state, and that of all earlier turns, is durable, and turns release them in order.
 * The learner's code therefore need not wait for the disk before it replies. One write runs at a time, with the latest state.
 *
 * For example, n1 saves a counter and replies in each of three turns, with the values 1, 2 and 3. Turns 2 and 3 run while 1 is
 * being written. When that write completes, the first reply leaves and the write of 3 begins; 2 is never written. Its completion
 * releases the other two replies. If n1 crashes before then, they are never sent.
 */

import { type Json, toAsciiJson } from "../../device/json.ts";
import type { Body, Message, Turn } from "../../device/node/index.ts";
import { asciiBytes, readAscii } from "../../device/storage/ascii.ts";
import type { Disk } from "../../device/storage/disk.ts";
import { BoardClock } from "../kernel/clock.ts";
import type { SimDisk } from "../kernel/disk.ts";
import { type EventQueue, noTicket, type Ticket } from "../kernel/queue.ts";
import { type BegunTurn, type Host, observer, type StartNode, type TurnInput } from "./node-host.ts";

/** The world in which a node runs. */
export type SimNodeSettings = {
  readonly id: string;
  readonly ids: readonly string[];
  readonly seed: string | number;
  readonly start: StartNode;
  readonly disk: SimDisk;
  readonly queue: EventQueue;
  /** Calls `action` later at the present time. */
  readonly defer: (action: () => void) => void;
  /** Called when a turn begins, and with `null` when the host has answered. No time may pass in between. */
  readonly onTurn: (turn: BegunTurn | null) => void;
  readonly send: (messages: readonly Message[]) => void;
  /** The host has ended on its own, and so the node. */
  readonly onFailure: (error: unknown) => void;
};

/** The messages of a turn, and the state that must be durable before they leave. */
type Departure = { readonly messages: readonly Message[]; unsaved: Json | undefined };

/** A node. Calls that do not change its state return `false` and have no effect. */
export class SimNode {
  readonly clock = new BoardClock(0, 0, 0);
  /** How often it has saved a state that differs from the one before. */
  saveCount = 0;
  readonly #settings: SimNodeSettings;
  /** `null` while the node is dead. */
  #host: Host | null = null;
  /** The disk as this boot sees it. */
  #files: Disk;
  #boots = 0;
  /** When the latest turn of this boot began, on the node's clock; `null` before the first one. */
  #turnedAtMs: number | null = null;
  /** The event of its next timer, and when it is due on the node's clock; `null` if no timer runs. */
  #wake: Ticket = noTicket;
  #wakeMs: number | null = null;
  /** Turns whose messages have not left yet. */
  #outbox: Departure[] = [];
  #isSaving = false;
  #savedText = "";
  /** Turns that wait until the node resumes; `null` if it is not paused. */
  #backlog: (() => void)[] | null = null;

  constructor(settings: SimNodeSettings) {
    this.#settings = settings;
    this.#files = settings.disk.mount();
  }

  get disk(): SimDisk {
    return this.#settings.disk;
  }

  /** The state that would survive a crash now. */
  get saved(): Json {
    const bytes = this.disk.durableContent().get(stateFile);
    return bytes === undefined ? null : JSON.parse(readAscii(bytes, 0, bytes.length));
  }

  get isAlive(): boolean {
    return this.#host !== null;
  }

  /** Whether the messages of a turn still wait for its state to be durable. */
  get hasUnsentTurns(): boolean {
    return this.#outbox.length > 0;
  }

  /** Starts the node with the state that it saved. */
  start(): boolean {
    if (this.#host !== null) return false;
    const { id, ids, seed, start, disk, defer } = this.#settings;
    this.#boots += 1;
    this.#turnedAtMs = null;
    this.#files = disk.mount();
    const { atMs } = this.#inputFor(null);
    this.#host = start({ id, ids, saved: this.saved, seed: `${seed}/${id}/${this.#boots}`, atMs });
    defer(this.#inThisBoot(() => this.act(null)));
    return true;
  }

  /** Cuts the node's power. It loses what it had not saved; messages that have left still arrive. */
  crash(): boolean {
    if (this.#host === null) return false;
    this.#end();
    return true;
  }

  /** Stops the node's process. What it receives waits. */
  pause(): boolean {
    if (this.#host === null || this.#backlog !== null) return false;
    this.#backlog = [];
    this.#host.setPaused?.(true);
    return true;
  }

  resume(): boolean {
    if (this.#backlog === null) return false;
    this.#host?.setPaused?.(false);
    for (const turn of this.#backlog) this.#settings.defer(turn);
    this.#backlog = null;
    return true;
  }

  /** Lets the node's clock run too fast or, below 0, too slow. Its timers follow. */
  setClockDrift(driftPpm: number): void {
    this.clock.setDrift(this.#settings.queue.nowUs, driftPpm);
    this.#setWake(this.#wakeMs);
  }

  /** Runs a turn for a message, or for a timer (`null`); later if the node is paused. No effect on a dead node. */
  act(message: Message | null): void {
    if (this.#backlog !== null) {
      this.#backlog.push(this.#inThisBoot(() => this.act(message)));
      return;
    }
    if (this.#host === null) return;
    const { id, onTurn, onFailure } = this.#settings;
    const input = this.#inputFor(message);
    onTurn({ node: id, isFirst: this.#turnedAtMs === null, message });
    this.#turnedAtMs = input.atMs;
    this.#host.turn(input, (outcome) => {
      onTurn(null);
      if ("error" in outcome) {
        this.#end();
        onFailure(outcome.error);
      } else {
        this.#finish(outcome);
      }
    });
  }

  /**
   * The answer to a request that only reads, or `null`. No time passes and no message is sent. Only for hosts that answer at
   * once.
   */
  peek(body: Body): Body | null {
    const message = { src: observer, dest: this.#settings.id, body: { msg_id: 0, ...body } };
    let answer: Body | null = null;
    // Before its first turn, a node has no state, and what it did in this one would be lost.
    if (this.#turnedAtMs === null) return null;
    // Timers that have ended since then wait for a turn of their own, since messages sent here are lost.
    this.#host?.turn({ ...this.#inputFor(message), atMs: this.#turnedAtMs }, (outcome) => {
      if ("messages" in outcome) answer = outcome.messages.find(({ dest }) => dest === message.src)?.body ?? null;
    });
    return answer;
  }

  #inputFor(message: Message | null): TurnInput {
    const { nowUs } = this.#settings.queue;
    const atMs = Math.floor(this.clock.monotonicUs(nowUs) / 1_000);
    return { atMs, clockMs: Math.floor(this.clock.wallUs(nowUs) / 1_000), message };
  }

  #finish({ messages, save, wakeMs }: Turn): void {
    if (wakeMs !== this.#wakeMs) this.#setWake(wakeMs);
    this.#outbox.push({ messages, unsaved: save });
    this.#saveState();
    this.#sendOutbox();
  }

  /** Saves the latest state, which replaces all earlier ones. One write at a time, because writes can overtake each other. */
  #saveState(): void {
    const latest = this.#outbox.findLast(({ unsaved }) => unsaved !== undefined);
    if (latest?.unsaved === undefined || this.#isSaving) return;
    const covered = this.#outbox.slice(0, this.#outbox.indexOf(latest) + 1);
    this.#isSaving = true;
    const text = toAsciiJson(latest.unsaved);
    this.#files.replace(stateFile, asciiBytes(text), (result) => {
      this.#isSaving = false;
      // If the disk is full, the messages wait for the next state that can be saved.
      if (!result.ok) return;
      if (text !== this.#savedText) this.saveCount += 1;
      this.#savedText = text;
      for (const departure of covered) departure.unsaved = undefined;
      this.#saveState();
      this.#sendOutbox();
    });
  }

  /** Sends the messages of all turns whose state is durable, in order. */
  #sendOutbox(): void {
    for (let [next] = this.#outbox; next !== undefined && next.unsaved === undefined; [next] = this.#outbox) {
      this.#outbox.shift();
      this.#settings.send(next.messages);
    }
  }

  #setWake(wakeMs: number | null): void {
    const { queue } = this.#settings;
    queue.cancel(this.#wake);
    this.#wakeMs = wakeMs;
    if (wakeMs === null) return;
    this.#wake = queue.at(Math.max(queue.nowUs, this.clock.worldUs(wakeMs * 1_000)), () => {
      this.#wakeMs = null;
      this.act(null);
    });
  }

  #end(): void {
    this.#host?.kill();
    this.#host = null;
    this.disk.cutPower();
    this.#outbox = [];
    this.#isSaving = false;
    this.#backlog = null;
    this.#setWake(null);
  }

  /** Calls `action` only if the node has not died since. */
  #inThisBoot(action: () => void): () => void {
    const boots = this.#boots;
    return () => {
      if (this.#boots === boots && this.#host !== null) action();
    };
  }
}

const stateFile = "state";
