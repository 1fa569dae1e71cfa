/**
 * Plays moves on nodes in the simulator: those that a check or a story has made, and then the user's. Nothing happens without a
 * move. No state is copied: to go back, or to try other code, the moves are played again.
 */

import { cableBetween, type Flight } from "../../../sim/nodes/nodes.ts";
import { beat } from "../judge/pulse.ts";
import type { Action, Choices, Move, NodeChoices, Play } from "../trace/play.ts";
import { messageText } from "../trace/tape.ts";
import type { Trace } from "../trace/trace.ts";
import { WorldRecording } from "../trace/world-recording.ts";
import { HeldRun, horizonUs } from "./held-run.ts";
import type { Rules } from "./rules.ts";

/** The time of a message, the least time between two events, and the time of a user's crash or restart. */
const durationUs = { message: 1_000, event: 10, power: 25_000 };
/** How far `run` goes after its first event. */
const runMax = { us: 1_000_000, events: 150 };
/** A judge reads the whole run. So of a long recording, only the first moves are each judged. */
const judged = { first: 300, thenEvery: 200 };
const ownMessagesMax = 100;
const offeredMessagesMax = 40;

/** One run. It stops at its first problem. */
export class Playground extends HeldRun {
  readonly recording: WorldRecording;
  readonly #rules: Rules;
  /** All moves that were given, also those that did not apply. Each `run` is replaced by its events. */
  readonly #moves: Move[] = [];
  /** By id: all messages between nodes, and those that are on their way, in the order of sending. */
  readonly #sent = new Map<string, Flight>();
  readonly #pending = new Map<string, Flight>();
  readonly #delayed = new Set<string>();
  #problem: string | null = null;
  /** The first move that did not apply: its index, and why. */
  #skipped: { readonly at: number; readonly text: string } | null = null;

  /** Plays all moves of `play`. `onRecording` is called before any code runs. */
  constructor(rules: Rules, play: Play, onRecording?: (recording: WorldRecording) => void) {
    const recording = new WorldRecording({ ...rules, ...play });
    onRecording?.(recording);
    super(rules, play, recording);
    this.#rules = rules;
    this.recording = recording;
    recording.followed = { ...play, moves: this.#moves };
    this.#finishTurns();
    this.#judge();
    for (const move of play.moves) this.take(move);
    this.#judge();
  }

  /** What a move has broken. The rules' `review` may find more at the end. */
  get problem(): string | null {
    return this.#problem;
  }

  get isSettled(): boolean {
    return this.#pending.size === 0 && this.#nextEvent() === null;
  }

  /** The actions that are possible now. */
  get choices(): Choices {
    const messages = [...this.#pending].filter(([, flight]) => !this.#passesAtOnce(flight));
    return {
      nodes: this.ids.map((node) => this.#choicesAt(node)),
      messages: messages.slice(-offeredMessagesMax).map(([id, flight]) => {
        const { from, to, label } = this.recording.describe(flight);
        return { id, from, to, label, isDelayed: this.#delayed.has(id) };
      }),
      cuts: this.recording.cuts,
      allowsRepeats: this.#rules.allowsRepeats === true,
      hasNext: this.#nextEvent() !== null,
    };
  }

  /**
   * Plays a move. One that does not apply is skipped, since any other order of events is a valid run too.
   *
   * @param onEvent Called after each event, with what `next` and `run` have turned out to be.
   */
  take(move: Move, onEvent?: (event: Action) => void): void {
    if (move.kind === "run") {
      this.#run(onEvent);
      return;
    }
    this.#moves.push(move);
    if (this.#problem !== null) return;
    beat();
    const obstacle = this.#obstacleTo(move);
    if (obstacle !== null) {
      this.#skipped ??= { at: this.#moves.length - 1, text: obstacle };
      return;
    }
    if (move.atUs === undefined) this.#passOwnMessages();
    const isPower = move.kind === "crash" || move.kind === "restart";
    this.world.runUntil(move.atUs ?? this.world.nowUs + (isPower ? durationUs.power : durationUs.event));
    const next = move.kind === "next" ? this.#nextEvent() : null;
    if (next !== null) this.world.runUntil(next.dueUs);
    const event = next?.action ?? move;
    this.move = move;
    this.#apply(event);
    this.#finishTurns();
    this.move = undefined;
    if (move.atUs === undefined) this.#passOwnMessages();
    const { length } = this.#moves;
    this.#problem = this.recording.failure;
    if (move.atUs === undefined || length < judged.first || length % judged.thenEvery === 0) this.#judge();
    onEvent?.(event);
  }

  /** The trace of all moves so far. */
  end(): Trace {
    const violation = this.#rules.review?.(this) ?? null;
    const problem = violation?.problem ?? this.#problem;
    this.recording.violation = violation;
    const trace = this.recording.end(problem);
    const skipped = this.#skipped && {
      step: trace.steps.findLastIndex(({ moveCount = Infinity }) => moveCount <= (this.#skipped?.at ?? 0)),
      text: this.#skipped.text,
    };
    return {
      ...trace,
      ...(problem === null && { choices: this.choices }),
      ...(skipped !== null && { skipped }),
    };
  }

  #run(onEvent?: (event: Action) => void): void {
    const endUs = Math.max(this.world.nowUs, this.#nextEvent()?.dueUs ?? 0) + runMax.us;
    for (let events = 0; events < runMax.events && this.#problem === null; events += 1) {
      const next = this.#nextEvent();
      if (next === null || (next.dueUs >= endUs && next.action.kind === "timer")) return;
      this.take({ kind: "next" }, onEvent);
    }
  }

  /** Why a move does not apply, or `null`. */
  #obstacleTo(move: Move): string | null {
    if ("message" in move) {
      const isThere = (move.kind === "repeat" ? this.#sent : this.#pending).has(move.message);
      return isThere ? null : `${messageText(move.message)} is not on its way this time.`;
    }
    if (move.kind === "timer" && this.clockOf(move.node).dueUs > horizonUs)
      return `${move.node} has no timer this time.`;
    if (move.kind !== "request") return null;
    if (!this.world.isAlive(move.node)) return `${move.node} is down.`;
    return this.#rules.isTooEarly?.(move.node, move.body, this) ? `${move.node} has not answered yet this time.` : null;
  }

  #apply(action: Action): unknown {
    const { world, recording } = this;
    switch (action.kind) {
      case "deliver":
      case "repeat":
      case "drop":
        return this.#endFlight(action.message, action.kind);
      case "delay":
        recording.addAction(`${messageText(action.message)} is delayed.`);
        return this.#delayed.add(action.message);
      case "timer":
        return world.wake(action.node);
      case "request":
        return world.deliver(this.call(action.client, action.node, action.body).flight);
      case "crash":
        return this.crash(action.node);
      case "restart":
        return world.start(action.node);
      case "pull":
      case "plug":
        return this.#setCable(action.node, action.kind);
      case "cut":
      case "heal":
        recording.pulled = null;
        return action.kind === "cut" ? world.cut(action.cable, action.direction) : world.heal(action.cable);
      case "reconnect":
        recording.pulled = null;
        for (const cable of recording.cuts) world.heal(cable);
        return;
      case "next":
      case "run":
        // Nothing is due.
        return;
      default:
        return action satisfies never;
    }
  }

  /** The message or timer that is due first. Messages that have waited precede timers that have. */
  #nextEvent(): { readonly action: Action; readonly dueUs: number } | null {
    const events = this.ids.map((node): { action: Action; dueUs: number } => {
      return { action: { kind: "timer", node }, dueUs: Math.max(this.world.nowUs, this.clockOf(node).dueUs) };
    });
    for (const [message, { atUs }] of this.#pending) {
      if (this.#delayed.has(message)) continue;
      events.unshift({ action: { kind: "deliver", message }, dueUs: atUs + durationUs.message });
      break;
    }
    return events.filter(({ dueUs }) => dueUs <= horizonUs).sort((one, other) => one.dueUs - other.dueUs)[0] ?? null;
  }

  protected hold(flights: readonly Flight[]): void {
    for (const flight of flights) {
      const id = this.recording.tape.messageIds.of(flight.message);
      this.#sent.set(id, flight);
      if (this.#isCut(flight)) flight.lost = "cut";
      else this.#pending.set(id, flight);
    }
  }

  #endFlight(id: string, fate: "deliver" | "repeat" | "drop"): void {
    const sent = this.#sent.get(id);
    if (sent === undefined) return;
    const flight = fate === "repeat" ? this.world.depart(sent.message, sent.by) : sent;
    if (fate !== "repeat") this.#pending.delete(id);
    if (fate !== "drop" && !this.#isCut(flight)) this.world.deliver(flight);
    else flight.lost = this.world.reaches(flight.by, flight.message.dest) ? "noise" : "cut";
  }

  /** A recorded run has a move for each loss, and its late messages may have passed a cable before it was cut. */
  #isCut({ by, message }: Flight): boolean {
    return this.move?.atUs === undefined && !this.world.reaches(by, message.dest);
  }

  #passesAtOnce({ by, message }: Flight): boolean {
    return by === message.dest && this.#rules.holdsOwnMessages !== true;
  }

  #passOwnMessages(): void {
    let passed = 0;
    // The loop also visits the messages that these cause.
    for (const [id, flight] of this.#pending) {
      if (!this.#passesAtOnce(flight) || passed === ownMessagesMax) continue;
      passed += 1;
      this.#endFlight(id, "deliver");
      this.#finishTurns();
    }
  }

  /** The nodes whose cable is drawn as pulled. */
  get #pulled(): readonly string[] {
    const { sides } = this.recording;
    return sides.length > 1 ? sides.filter(({ length }) => length === 1).flat() : [];
  }

  #setCable(node: string, change: "pull" | "plug"): void {
    const others = this.#pulled.filter((id) => id !== node);
    this.recording.pulled = new Set(change === "pull" ? [...others, node] : others);
    for (const other of this.ids.filter((id) => id !== node)) {
      const text = `The cable of ${node} is ${change === "pull" ? "pulled" : "plugged in"}.`;
      this.recording.nextFault = { text, place: null };
      if (change === "pull" || others.includes(other)) this.world.cut(cableBetween(node, other));
      else this.world.heal(cableBetween(node, other));
      this.recording.catchUp();
    }
  }

  #choicesAt(node: string): NodeChoices {
    const { world } = this;
    const power = world.isAlive(node) ? "crash" : "restart";
    const { dueUs } = this.clockOf(node);
    const newClient = `c${this.calls.reduce((last, { client }) => Math.max(last, Number(client.slice(1)) || 0), 0) + 1}`;
    const offers = world.isAlive(node) ? this.#rules.requestsAt(node, this) : [];
    return {
      node,
      power: this.#rules.allows?.(power, node) === false ? null : power,
      cable: this.#pulled.includes(node) ? "plug" : "pull",
      timerMs: dueUs > horizonUs ? null : Math.max(0, Math.ceil((dueUs - world.nowUs) / 1_000)),
      requests: offers.map(({ label, body, client = newClient }) => {
        return { label, action: { kind: "request", client, node, body } };
      }),
    };
  }

  #finishTurns(): void {
    this.world.runUntilQuiet();
    this.recording.catchUp(this.world);
  }

  #judge(): void {
    this.#problem ??= this.recording.failure ?? this.#rules.judge?.(this) ?? null;
  }
}
