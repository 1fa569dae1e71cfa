/** Collects the steps of a trace, and bounds their number and their texts. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import { listed, shortened } from "../../base/words.ts";
import type { Watcher } from "../variables/watcher.ts";
import type { Print, Trace, TracedMachine, TracedMessage, TracedTurn, TraceStep } from "./trace.ts";

/** A longer run loses the messages in its middle. */
const kept = { first: 200, last: 1_000, printsOfStep: 50 };
const gap = "Many steps of this long run are left out here.";
/** The most characters of a text. */
export const lengthMax = { label: 22, line: 100, content: 600 };

/** A step that can still change. */
export type Draft = { -readonly [Key in keyof TraceStep]: TraceStep[Key] };

type Prints = Pick<Draft, "prints" | "earlierPrints">;

/** A trace under construction. */
export class Recording {
  sides: TraceStep["sides"] = [];
  /** The learner's line for the following steps. */
  place: string | null = null;
  /** Set if the learner's script has probes. It adds lines and variables to each turn. */
  watcher: Watcher | undefined;
  protected readonly steps: Draft[] = [];
  readonly #frames: TraceStep[] = [];
  #panels: readonly TracedMachine[];
  /** The prints that wait for the next step; `null` unless `holdPrints` was called since the latest one. */
  #held: Prints | null = null;
  /** Once set, only the verdict follows. */
  protected hasStopped = false;

  constructor(boards: readonly string[]) {
    this.#panels = boards.map((name) => ({ name, kind: "board" }));
  }

  get panels(): readonly TracedMachine[] {
    return this.#panels;
  }

  /** Whether the run has become too long to look up the line of each message, which is slow. */
  get isLong(): boolean {
    return false;
  }

  /** Changes a panel for the following steps. An unknown name is a client's. */
  set(name: string, change: Partial<TracedMachine> = {}): void {
    if (!this.#panels.some((panel) => panel.name === name)) this.#panels = [...this.#panels, { name, kind: "client" }];
    this.#panels = changed(this.#panels, name, change);
  }

  /** Changes a panel from the step on that has caused the change. */
  amend(name: string, change: Partial<TracedMachine>, cause: TraceStep): void {
    this.set(name, change);
    for (const step of this.steps.slice(this.steps.lastIndexOf(cause)))
      step.panels = changed(step.panels, name, change);
  }

  /** Adds what the learner's code did to the turn of the latest step, if it has one. */
  noteCode(code: Pick<TracedTurn, "timerMs" | "error">): void {
    const step = this.steps.at(-1);
    if (step?.turn !== undefined && !this.hasStopped) step.turn = { ...step.turn, ...code };
  }

  /** Keeps the following prints for the next step, which can be described only after the code has run. A turn has its step already. */
  holdPrints(): void {
    if (this.steps.at(-1)?.turn === undefined) this.#held ??= {};
  }

  /** Adds a printed line to the latest step, unless prints are held. */
  print(print: Print): void {
    if (this.hasStopped) return;
    const target = this.#held ?? this.steps.at(-1);
    if (target === undefined) return;
    const prints = [...(target.prints ?? []), print];
    if (prints.length > kept.printsOfStep) target.earlierPrints = (target.earlierPrints ?? 0) + 1;
    target.prints = prints.slice(-kept.printsOfStep);
  }

  /** Adds a moment of the story. */
  tell(text: string, messages: readonly TracedMessage[] = [], place = this.place): void {
    this.add(text, messages, true, place);
  }

  /** Adds the arrival or loss of a message. The messages of a broadcast share a step, and so do their answers. */
  pass(message: TracedMessage): void {
    if (this.hasStopped) return;
    const last = this.steps.at(-1);
    const earlier =
      last?.isMoment === false && last.prints === undefined ? last.messages.filter(({ isWaiting }) => !isWaiting) : [];
    const all = [...earlier, message];
    const namesOf = (end: "from" | "to") => [...new Set(all.map((each) => each[end]))];
    const counts = [namesOf("from").length, namesOf("to").length];
    const isAlike = earlier.every(({ label, loss }) => label === message.label && loss === message.loss);
    if (earlier.length > 0 && isAlike && counts.includes(1) && counts.includes(all.length)) this.steps.pop();
    else all.splice(0, earlier.length);
    const [from, to, label] = [
      listed(namesOf("from")),
      listed(namesOf("to")),
      shortened(message.label, lengthMax.line),
    ];
    const arrival = `${to} ${namesOf("to").length > 1 ? "receive" : "receives"} "${label}" from ${from}.`;
    this.add(message.loss === undefined ? arrival : `"${label}" from ${from} does not reach ${to}.`, all);
  }

  /** Adds the last step before the verdict. */
  stop(text: string): void {
    this.tell(text);
    this.hasStopped = true;
  }

  addFrame(text: string): void {
    if (this.#frames.length < kept.first) this.#frames.push(this.stepOf(text, [], true, this.place));
  }

  /** The trace, which ends with `verdict`. */
  end(verdict: string, place: string | null = null): Trace {
    this.hasStopped = false;
    this.tell(verdict, [], place);
    return this.traceOf(this.steps);
  }

  /** Gives the panels room from the start for all that they will show. */
  protected traceOf(steps: readonly TraceStep[]): Trace {
    const rooms = this.#panels.map(({ name, kind }, at) => {
      return { name, kind, length: Math.max(0, ...steps.map(({ panels }) => panels[at]?.lines?.length ?? 0)) };
    });
    const padded = (panels: readonly TracedMachine[]) =>
      rooms.map(({ length, ...panel }, at) => {
        const lines = Array.from({ length }, (_, line) => panels[at]?.lines?.[line] ?? { text: "" });
        return { ...panel, ...panels[at], lines };
      });
    return { steps: steps.map((step) => ({ ...step, panels: padded(step.panels) })), frames: this.#frames };
  }

  protected add(text: string, messages: readonly TracedMessage[] = [], isMoment = false, place = this.place): void {
    if (this.hasStopped) return;
    const prints = this.#held;
    this.#held = null;
    this.append({ ...this.stepOf(text, messages, isMoment, place), ...prints });
  }

  protected append(step: Draft): void {
    const { steps } = this;
    steps.push(step);
    const at = steps.length - kept.last;
    const old = steps[at];
    if (at < kept.first || old === undefined || (old.isMoment && at < 2 * kept.first)) return;
    if (steps[at - 1]?.text === gap) steps.splice(at, 1);
    else steps[at] = { text: gap, place: null, isMoment: false, panels: old.panels, sides: old.sides, messages: [] };
  }

  protected stepOf(text: string, given: readonly TracedMessage[], isMoment: boolean, place: string | null): TraceStep {
    const messages = given.map((message) => ({ ...message, label: shortened(message.label, lengthMax.label) }));
    return {
      text: shortened(text, lengthMax.content),
      place,
      isMoment,
      panels: this.#panels,
      sides: this.sides,
      messages,
    };
  }
}

/** The same panels, with a change to the one that has this name. */
function changed(
  panels: readonly TracedMachine[],
  name: string,
  change: Partial<TracedMachine>,
): readonly TracedMachine[] {
  return panels.map((panel) => (panel.name === name ? { ...panel, ...change } : panel));
}

/** The part of a panel that shows these lines. */
export function lined(...texts: readonly string[]): Partial<TracedMachine> {
  return { lines: texts.slice(0, 5).map((text) => ({ text: shortened(text, lengthMax.line) })) };
}

/** A message's content or a machine's state, as JSON of bounded length. */
export function excerptOf(value: unknown): string {
  return shortened(stringifyExact(value ?? null), lengthMax.content);
}

/** The sides if the cables of some boards are cut. The first one stands for all other boards. */
export function sidesWithout(cutOff: Iterable<string>): TraceStep["sides"] {
  return [[], ...Array.from(cutOff, (name) => [name])];
}
