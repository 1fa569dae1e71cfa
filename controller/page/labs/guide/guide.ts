/** Leads a learner through a lab: the current instruction, its hints, and the help that is open. */

import { signal } from "@preact/signals-core";
import { useEffect, useMemo } from "preact/hooks";
import type { Grade } from "../../../course/grade.ts";
import { hintsFor } from "../../../course/hint.ts";
import { failureIn, type Result } from "../../../course/session.ts";
import type { Instruction } from "../../../course/steps/instruction.ts";
import { type Ticks, ticksOf } from "../../../course/steps/ticks.ts";
import { keep, readKept } from "../../tab/progress.ts";
import type { Attempt } from "../attempt.ts";
import { isStartOf } from "../store/code.ts";

/** What can be opened beside the learner's code. */
export type Panel = "task" | "protocol" | "code";

type Work = Pick<Attempt, "lab" | "result" | "source" | "earlyNote">;

/** Typing adds and removes fewer lines than this between two results. */
const typedLinesMax = 12;

/** The guide of an attempt, which follows its results. */
export function useGuide(attempt: Attempt): Guide {
  const guide = useMemo(() => new Guide(attempt), [attempt]);
  useEffect(() => attempt.result.subscribe((result) => guide.follow(result)), [guide]);
  return guide;
}

/**
 * Shows the first instruction that does not hold, and returns to one that holds no longer. Half-written code breaks
 * earlier ones only for a while, so it never leads back. Code that does not run, and a result that arrives after the
 * learner has turned the page, lead nowhere.
 */
export class Guide {
  readonly work: Work;
  /** The index of the instruction that is shown. */
  readonly at = signal(0);
  readonly panel = signal<Panel | null>(null);
  /** The hint on display. It stays while the learner tries it out, until the instruction changes. */
  readonly hint = signal<string | null>(null);
  /** The names of the checks whose passing has led to the current instruction. */
  readonly passed = signal<readonly string[]>([]);
  /** Those of the latest code that ran; `null` before its first result. */
  readonly ticks = signal<Ticks | null>(null);
  /** The code of the latest result. `isOther`: it was pasted, restored, or there when the lab was opened. */
  #checked: { readonly source: string; readonly isOther: boolean };
  /** The code at the time when the learner last turned the page. Reset by a result of newer code. */
  #pagedAt: string | null = null;
  /** Whether the learner has turned to another instruction than the first that does not hold. Reset when the two meet. */
  #isBrowsing = false;

  constructor(work: Work) {
    this.work = work;
    this.#checked = { source: work.source, isOther: true };
    const { instruction = 0 } = readKept(`lab ${work.lab.name}`);
    if (instruction in work.lab.instructions) this.at.value = instruction;
  }

  get instruction(): Instruction {
    const instruction = this.work.lab.instructions[this.at.value];
    if (instruction === undefined) throw new RangeError(`The lab has no instruction ${this.at.value}.`);
    return instruction;
  }

  /** Whether the instruction that is shown holds. */
  get isDone(): boolean {
    return this.holds(this.at.value);
  }

  /** The sentence that puts a failure down to an unwritten step; `null` if the failure must be shown as a bug. */
  get unwrittenNote(): string | null {
    const ticks = this.ticks.value;
    const step = ticks?.isOnlyUnwritten ? this.work.lab.instructions[ticks.current] : undefined;
    return step === undefined ? null : `Step ${this.stepsBeside(step).indexOf(step) + 1} does not hold yet: `;
  }

  /** The hints for the current instruction, including those for common mistakes that fit the failure. */
  get hints(): readonly string[] {
    const { lab, result, source } = this.work;
    const { check, hint } = this.instruction;
    const failure = failureIn(result.value);
    const ofCheck =
      failure?.check === check
        ? hintsFor(lab, failure, source).map(({ text }) => text)
        : (lab.checks.find((each) => each.check === check)?.hints ?? []);
    return hint === undefined ? ofCheck : [hint, ...ofCheck];
  }

  /** The first instruction that does not hold, if it comes before the one that is shown; otherwise `null`. */
  get earlierFailing(): number | null {
    const current = this.ticks.value?.current;
    return current !== undefined && current < this.at.value ? current : null;
  }

  holds(at: number): boolean {
    return this.ticks.value?.holding[at] ?? false;
  }

  /** The instructions that are counted together with this one: those of its stage, or else all of the lab. */
  stepsBeside({ check }: Instruction): readonly Instruction[] {
    const { instructions, stages } = this.work.lab;
    return instructions.filter((each) => stages.length === 0 || each.check === check);
  }

  /** Shows the next hint, and the first one again after the last. */
  showNextHint(): void {
    const { hints } = this;
    this.hint.value = hints[(hints.indexOf(this.hint.value ?? "") + 1) % hints.length] ?? null;
  }

  toggle(panel: Panel): void {
    this.panel.value = this.panel.value === panel ? null : panel;
  }

  /** Goes to the instruction that the learner has chosen, if it exists, and remembers it for the next visit. */
  choose(at: number): void {
    if (!(at in this.work.lab.instructions)) return;
    this.#show(at);
    this.#pagedAt = this.work.source;
    keep(`lab ${this.work.lab.name}`, { instruction: at });
  }

  /** Takes in a result of the present code. */
  follow(result: Result | null): void {
    if (result === null) return;
    const { lab, source } = this.work;
    if (source !== this.#checked.source) {
      // The model's code for a step is pasted piece by piece, and must stay open meanwhile.
      const isPasted = this.panel.value !== "code" && isOtherCode(this.#checked.source, source);
      this.#checked = { source, isOther: isPasted || isStartOf(lab, source) };
    }
    if (source !== this.#pagedAt) this.#pagedAt = null;
    if ("problem" in result) return;
    const [before, ticks] = [this.ticks.value, ticksOf(lab.instructions, result.failure)];
    this.ticks.value = ticks;
    if (before !== null && ticks.current < before.current) this.passed.value = [];
    const place = this.#placeAfter(before, ticks);
    if (place !== this.at.value) this.#move(place, result);
    if (place === ticks.current) this.#isBrowsing = false;
  }

  #placeAfter(before: Ticks | null, { current, holding, failure }: Ticks): number {
    const at = this.at.value;
    if (this.#pagedAt !== null) return at;
    if (before === null || this.#checked.isOther) return current;
    const isNewlyTicked = holding[at] && !before.holding[at];
    const isHalfWritten = this.panel.value === "code" || failure?.facts?.hasThrown === true;
    if (!this.#isBrowsing) return isHalfWritten && !isNewlyTicked ? Math.max(current, at) : current;
    const broken = holding.findIndex((holds, place) => !holds && before.holding[place]);
    if (!isHalfWritten && broken !== -1 && broken < at) return broken;
    // A learner who has left an instruction open is not sent back to it.
    return isNewlyTicked ? Math.max(current, holding.indexOf(false, at), at) : at;
  }

  #move(place: number, { results }: Grade): void {
    const { checks, instructions } = this.work.lab;
    const left = new Set(instructions.slice(this.at.value, place).map(({ check }) => check));
    this.#show(place);
    // An early failure comes without the results of the checks before it.
    const passing = new Set(results.filter(({ isPassed }) => isPassed).map(({ check }) => check));
    this.passed.value = checks.filter(({ check }) => left.has(check) && passing.has(check)).map(({ name }) => name);
  }

  #show(at: number): void {
    this.at.value = at;
    this.#isBrowsing = at !== this.ticks.value?.current;
    this.hint.value = null;
    this.passed.value = [];
    // Each step's code needs its own request.
    if (this.panel.value === "code") this.panel.value = null;
  }
}

function isOtherCode(before: string, after: string): boolean {
  const linesOf = (source: string) => new Set(source.split("\n").map((line) => line.trim()));
  const [old, next] = [linesOf(before), linesOf(after)];
  const changed = [...old, ...next].filter((line) => old.has(line) !== next.has(line));
  return changed.length > typedLinesMax;
}
