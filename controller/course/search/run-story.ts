/** The story and the recording of a free run that is shown. */

import type { Body, Message } from "../../../device/node/index.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { Call } from "../../../sim/nodes/surprises.ts";
import { count, listed } from "../../base/words.ts";
import type { Sentence } from "../check.ts";
import { receivingText } from "../diagnosis/message-text.ts";
import { movesMax } from "../play/held-run.ts";
import type { Offer } from "../play/rules.ts";
import { worldRecordingOf } from "../scenes/tracing.ts";
import type { Learner } from "../script/learner.ts";
import { lineOfMessage } from "../script/learners-program.ts";
import type { WorldRecording } from "../trace/world-recording.ts";
import type { Narrate, Outage, RunRules, Setup, Task } from "./scenario.ts";

/** Nodes that never stop would fill a story with their deeds. */
const sentencesMax = 300;
const calmMessagesMax = 24;

const actions = {
  timer: "A timer of NODE ends.",
  die: "NODE dies.",
  restart: "NODE restarts, without what it had not saved.",
  crash: "NODE crashes.",
  start: "NODE is back, with only what it had saved.",
};

/** Collects a sentence for each step that has an effect, and for what the nodes do. */
export class RunStory {
  readonly sentences: Sentence[] = [];
  readonly rules: RunRules;
  readonly recording: WorldRecording | undefined;
  readonly #ids: readonly string[];
  /** What the rules have narrated in the turn under way. It follows when the panels show the turn's changes. */
  readonly #deeds: Sentence[] = [];
  readonly #views = new Map<string, Body>();
  readonly #answered = new Set<Call>();
  #calmMessages = 0;

  constructor(learner: Learner, task: Task, setup: Setup, seed: number) {
    const { ids, given = null } = setup;
    this.#ids = ids;
    this.rules = task.rulesOf(learner, { ...setup, seed }, (sentence) => this.#deeds.push(sentence));
    this.recording = worldRecordingOf(learner, { ...this.rules, ids, given, seed, movesMax, hasHandClocks: true });
    this.#add(`${listed(ids)} start. A message arrives only where a step says so.`);
  }

  requested(node: string, { label, text = `A client asks ${node} to ${label}.` }: Offer): void {
    this.#add(text);
  }

  received(message: Message, isCopy: boolean): void {
    const text = `${message.dest} ${receivingText({ ...message, body: this.#wordsOf(message) })}`;
    this.#add(`${text}${isCopy ? " once more" : ""}.`, lineOfMessage(message.body));
  }

  receivedInCalm(message: Message): void {
    if (!this.rules.hasDuels) return;
    if (this.#calmMessages < calmMessagesMax) this.received(message, false);
    if (this.#calmMessages === calmMessagesMax) this.#add("Further messages arrive, which are not listed.");
    this.#calmMessages += 1;
  }

  timedOut(node: string, times: number): void {
    if (times === 1) this.acted("timer", node);
    else this.#add(`${node} is cut off for up to ${times} timeouts.`);
  }

  lost(flights: readonly Flight[]): void {
    this.#add(`${this.#namesOf(flights)} ${flights.length === 1 ? "is" : "are"} lost.`);
  }

  released(flights: readonly Flight[]): void {
    this.#add(`What was late now arrives: ${this.#namesOf(flights)}.`);
  }

  acted(kind: keyof typeof actions, node: string): void {
    const text = actions[kind].replace("NODE", node);
    this.#add(text);
    if (this.recording && kind !== "timer" && kind !== "start") this.recording.nextFault = { text, place: null };
  }

  endured({ days, timeouts, links = [], isLate }: Outage): void {
    const long = days > 1_000 ? "Years pass. " : "A long time passes. ";
    const time = timeouts === undefined ? long : timeouts === 0 ? "" : "A short time passes. ";
    const between = links.map((link) => `between ${listed(link)}`).join(", and ");
    const fates = links.length > 0 ? `Messages are ${isLate ? "late" : "lost"} ${between}. Others` : "Messages";
    const text = `${time}${fates} arrive.`;
    this.#add(text);
    this.recording?.tell(text);
  }

  waited(ms: number): void {
    this.#add(`${count(ms / 60_000, "minute")} ${ms === 60_000 ? "passes" : "pass"}.`);
  }

  calmed(hasWaiting: boolean): void {
    this.#add(`${hasWaiting ? "All other messages arrive. " : ""}From now on, the network is calm.`);
  }

  /** Adds what the nodes have done in the latest turn. */
  catchUp(calls: readonly Call[], viewOf: (id: string) => Body): void {
    const { narrator } = this.rules;
    for (const node of this.sentences.length < sentencesMax ? this.#ids : []) {
      const [before = {}, now] = [this.#views.get(node), viewOf(node)];
      this.#views.set(node, now);
      const deed = JSON.stringify(before) === JSON.stringify(now) ? null : narrator?.view?.(before, now);
      if (deed) this.#deeds.push({ text: `${node} ${deed.text}.`, place: now["place"] ?? null });
    }
    for (const call of calls) {
      if (call.answer === null || this.#answered.has(call)) continue;
      this.#answered.add(call);
      const deed = narrator?.answer?.(call);
      if (deed) this.#deeds.push({ text: `${call.node} ${deed.text}.`, place: lineOfMessage(call.answer) });
    }
    for (const { text, place } of this.#deeds.splice(0)) {
      this.#add(text, place);
      this.recording?.tell(text, [], place);
    }
  }

  #namesOf(flights: readonly Flight[]): string {
    const names = flights.map(({ by, message }) => `"${this.#wordsOf(message).type}" from ${by} to ${message.dest}`);
    return listed([...new Set(names)]);
  }

  #wordsOf({ body }: Message): Body {
    return this.rules.inOwnWords?.(body) ?? body;
  }

  #add(text: string, place: string | null = null): void {
    if (this.sentences.length < sentencesMax) this.sentences.push({ text, place });
  }
}

/** For a run that is played by hand: adds the sentences to its trace. */
export function narratorOfTrace({ journal }: Learner): Narrate {
  return ({ text, place }) => journal.recording?.tell(text, [], place);
}
