/**
 * Learners' nodes that must reach one decision, moved one step at a time. Unlike in `sim/nodes`, there is no common time:
 * one node's timer can end while all others stand still.
 */

import type { Json } from "../../../../device/json.ts";
import { copyOf } from "../../../../device/node/copy.ts";
import type { Message } from "../../../../device/node/index.ts";
import { count, listed } from "../../../base/words.ts";
import type { Sentence } from "../../check.ts";
import { receivingText } from "../../diagnosis/message-text.ts";
import { beat } from "../../judge/pulse.ts";
import { yearMs } from "../../scenes/long-case.ts";
import { type Learner, stopText } from "../../script/learner.ts";
import type { Action, Move } from "../../trace/play.ts";
import { excerptOf } from "../../trace/recording.ts";
import { MessageIds, movesMax } from "../../trace/tape.ts";
import { type Decider, Decisions } from "./decision-rules.ts";

/** A step that is impossible has no effect, so that any step can be left out of a failing schedule. */
export type Step = { readonly node: string } & (
  | { readonly kind: "propose"; readonly value: string }
  | { readonly kind: "restart" | "die" }
  | { readonly kind: "timeout"; readonly times: number }
  /** `age` counts the later messages of this shape between the two nodes. */
  | { readonly kind: "receive" | "repeat"; readonly src: string; readonly shape: string; readonly age: number }
);

/** A message to a node. */
export type Letter = Message & {
  /** Its type and the names of its fields. */
  readonly shape: string;
  /** Whether its sender had decided by the end of that turn. */
  readonly mayReveal: boolean;
  hasArrived: boolean;
};

/** A node since its last start. */
type Boot = { readonly decider: Decider; nowMs: number; wakeMs: number | null };

/** A node that polls needs many timers for one timeout. */
const silentTimersMax = 500;
const calmMessagesListed = 24;

/** One run. It stops at its first problem. */
export class DecisionRun {
  readonly ids: readonly string[];
  readonly letters: Letter[] = [];
  /** The running nodes. */
  readonly boots = new Map<string, Boot>();
  /** These two are empty unless the run is shown. */
  readonly story: Sentence[] = [];
  readonly moves: Move[] = [];
  problem: string | null = null;
  /** Whether the problem is that the nodes keep trying. */
  isStorm = false;
  /** The nodes that were asked and never decide, if that is the problem. */
  stuck: readonly string[] | undefined;
  readonly #isShown: boolean;
  readonly #decisions: Decisions;
  /** Outlasts restarts. */
  readonly #saved = new Map<string, Json>();
  readonly #messageIds = new MessageIds();
  #turns = 0;
  /** How many more messages the story lists. */
  #listable = Number.POSITIVE_INFINITY;

  constructor(learner: Learner, ids: readonly string[], isShown = false) {
    this.ids = ids;
    this.#decisions = new Decisions(learner, isShown ? (sentence) => this.story.push(sentence) : undefined);
    this.#isShown = isShown;
    this.#narrate(`The run has ${count(ids.length, "node")}. A message arrives only where a step says so.`);
    for (const id of ids) this.#start(id);
  }

  take(step: Step): void {
    const { node } = step;
    const boot = this.boots.get(node);
    if (boot === undefined || this.problem !== null) return;
    switch (step.kind) {
      case "propose": {
        this.#narrate(`A client proposes ${excerptOf(step.value)} at ${node}.`);
        const body = { type: "propose", value: step.value };
        this.#record({ kind: "request", client: "client", node, body }, boot.nowMs);
        this.#turn(node, { src: "client", dest: node, body });
        break;
      }
      case "restart":
        this.#narrate(`${node} restarts. It had saved ${excerptOf(this.#saved.get(node))}.`);
        for (const kind of ["crash", "restart"] as const) this.#record({ kind, node });
        this.#start(node);
        break;
      case "die":
        this.boots.delete(node);
        this.#record({ kind: "crash", node });
        this.#narrate(`${node} dies.`);
        break;
      case "timeout":
        this.#narrate(
          step.times === 1 ? `A timer of ${node} ends.` : `${node} is cut off for up to ${step.times} timeouts.`,
        );
        for (let time = 0; time < step.times; time += 1) this.#timeOut(node, boot);
        break;
      case "receive":
      case "repeat": {
        const alike = this.lettersLike({ src: step.src, dest: node, shape: step.shape });
        const letter = alike.at(-1 - step.age) ?? alike[0];
        if (letter !== undefined && (step.kind === "repeat" || !letter.hasArrived)) this.#deliver(letter);
        break;
      }
      default:
        step satisfies never;
    }
  }

  lettersLike({ src, dest, shape }: Pick<Letter, "src" | "dest" | "shape">): readonly Letter[] {
    return this.letters.filter((each) => each.src === src && each.dest === dest && each.shape === shape);
  }

  /** Lets each message take 1 ms and all clocks run, until all nodes that were asked have decided. */
  calm(losesOld: boolean, turnsMax: number): void {
    if (this.problem !== null) return;
    this.#narrate(`${losesOld ? "All messages on their way are lost. " : ""}From now on, the network is calm.`);
    const boots = [...this.boots];
    const waiting = () => this.ids.filter((id) => this.boots.has(id) && this.#decisions.isWaiting(id));
    let read = losesOld ? this.letters.length : 0;
    for (const letter of this.#isShown ? this.letters.slice(0, read) : []) {
      if (!letter.hasArrived) this.#record({ kind: "drop", message: this.#messageIds.of(letter) });
    }
    this.#turns = 0;
    this.#listable = calmMessagesListed;
    for (let round = 0; this.problem === null && waiting().length > 0; round += 1) {
      const due = this.letters.slice(read).filter(({ hasArrived }) => !hasArrived);
      read = this.letters.length;
      const waitsMs = boots.flatMap(([, { nowMs, wakeMs }]) => (wakeMs === null ? [] : wakeMs - nowMs));
      const isOver = due.length + waitsMs.length === 0;
      if (isOver || this.#turns + due.length > turnsMax) {
        const reason = isOver ? "no message is on its way, and no timer runs" : "the nodes keep trying in vain";
        this.isStorm = !isOver;
        this.stuck = waiting();
        this.problem = `The network is calm, but there is no decision at ${listed(this.stuck)}: ${reason}.`;
        return;
      }
      for (const [id, boot] of boots) {
        boot.nowMs += due.length > 0 ? 1 : Math.min(...waitsMs);
        if (boot.wakeMs === null || boot.wakeMs > boot.nowMs) continue;
        this.#record({ kind: "timer", node: id }, boot.nowMs);
        this.#turn(id, null);
      }
      // In a fixed order, the same proposer would win each tie, and duels would end by luck.
      for (const letter of round % 2 === 0 ? due : due.toReversed()) this.#deliver(letter);
    }
  }

  #start(id: string): void {
    this.#messageIds.restart(id);
    const saved = copyOf(this.#saved.get(id) ?? null, "state");
    this.boots.set(id, {
      decider: this.#decisions.start({ id, ids: this.ids, saved, atMs: 0 }),
      nowMs: 0,
      wakeMs: null,
    });
    this.#turn(id, null);
  }

  /** Ends the node's timers until it sends a message. Stops after a year, so that doubling pauses stay finite. */
  #timeOut(id: string, boot: Boot): void {
    const { length } = this.letters;
    for (let timers = 0; timers < silentTimersMax && this.letters.length === length; timers += 1) {
      if (boot.wakeMs === null || boot.wakeMs > yearMs) return;
      boot.nowMs = boot.wakeMs;
      this.#record({ kind: "timer", node: id }, boot.nowMs);
      this.#turn(id, null);
    }
  }

  #deliver(letter: Letter): void {
    const { src, dest, body } = letter;
    if (this.problem !== null || !this.boots.has(dest)) return;
    if (this.#isShown) {
      if (this.#mayList()) this.#narrate(`${dest} ${receivingText(letter)}${letter.hasArrived ? " once more" : ""}.`);
      const kind = letter.hasArrived ? "repeat" : "deliver";
      this.#record({ kind, message: this.#messageIds.of(letter) }, this.boots.get(dest)?.nowMs);
    }
    letter.hasArrived = true;
    this.#turn(dest, { src, dest, body });
  }

  /** Counts a message that the story could list. */
  #mayList(): boolean {
    this.#listable -= 1;
    if (this.#listable === -1) this.#narrate("Further messages arrive, which are not listed.");
    return this.#listable >= 0;
  }

  #turn(id: string, message: Message | null): void {
    const boot = this.boots.get(id);
    if (boot === undefined || this.problem !== null) return;
    beat();
    this.#turns += 1;
    const { decider, nowMs } = boot;
    decider.turn({ atMs: nowMs, clockMs: nowMs, message }, (outcome) => {
      this.problem = this.#decisions.problem ?? ("error" in outcome ? stopText(id, outcome.error) : null);
      if ("error" in outcome) return;
      boot.wakeMs = outcome.wakeMs;
      for (const { src, dest, body } of outcome.messages) {
        const shape = body.type + fieldsOf(body);
        const letter = { src, dest, body, shape, mayReveal: decider.hasDecided, hasArrived: false };
        this.letters.push(letter);
        if (this.#isShown) this.#messageIds.of(letter);
      }
      // A copy, because a program may change `node.saved` without saving it.
      if (outcome.save !== undefined) this.#saved.set(id, copyOf(outcome.save, "state"));
    });
  }

  /** Without a common time, each move takes 1 ms. `atMs` is on the clock of its node. */
  #record(action: Action, atMs = 0): void {
    const { moves } = this;
    if (!this.#isShown || this.problem !== null || moves.length >= movesMax) return;
    moves.push({ ...action, atUs: 1_000 * (moves.length + 1), clocks: { atMs, clockMs: atMs } });
  }

  #narrate(text: string): void {
    if (this.#isShown) this.story.push({ text, place: null });
  }
}

function fieldsOf(value: unknown): string {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return "";
  return Object.entries(value).reduce((names, [name, each]) => `${names} ${name}${fieldsOf(each)}`, "");
}
