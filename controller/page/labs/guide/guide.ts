/** Leads a learner through a lab: the current instruction, its hints, and the help that is open. */

import { signal } from "@preact/signals-core";
import { useEffect, useMemo } from "preact/hooks";
import type { Grade } from "../../../course/grade.ts";
import { hintsFor } from "../../../course/hint.ts";
import { failureIn, type Result } from "../../../course/session.ts";
import type { Instruction } from "../../../course/steps/instruction.ts";
import { keep, readKept } from "../../tab/progress.ts";
import type { Attempt } from "../attempt.ts";
import { isStartOf } from "../store/code.ts";

/** What can be opened beside the learner's code. */
export type Panel = "task" | "protocol" | "code";

type Work = Pick<Attempt, "lab" | "result" | "source" | "earlyNote">;

/** The guide of an attempt, which follows its results. */
export function useGuide(attempt: Attempt): Guide {
  const guide = useMemo(() => new Guide(attempt), [attempt]);
  useEffect(() => attempt.result.subscribe((result) => guide.follow(result)), [guide]);
  return guide;
}

/** Moves on when a check passes. Between the steps of one check, the learner moves: no check can tell them apart. */
export class Guide {
  readonly work: Work;
  /** The index of the current instruction. */
  readonly at = signal(0);
  readonly panel = signal<Panel | null>(null);
  /** The hint on display. It stays while the learner tries it out, until the instruction changes. */
  readonly hint = signal<string | null>(null);
  /** The names of the checks whose passing has led to the current instruction. */
  readonly passed = signal<readonly string[]>([]);
  /** The first instruction of the check that failed in the latest grade; past the last one if none did. */
  readonly #failing = signal(0);

  constructor(work: Work) {
    this.work = work;
    const { instruction = 0 } = readKept(`lab ${work.lab.name}`);
    if (instruction in work.lab.instructions) this.at.value = instruction;
  }

  get instruction(): Instruction {
    const instruction = this.work.lab.instructions[this.at.value];
    if (instruction === undefined) throw new RangeError(`The lab has no instruction ${this.at.value}.`);
    return instruction;
  }

  /** Whether the check of the current instruction passes. */
  get isDone(): boolean {
    return this.at.value < this.#failing.value;
  }

  /** Whether the code fails as the model's does after the current instruction. That does not prove the step right. */
  get isFailureExpected(): boolean {
    const { expected } = this.instruction;
    const failure = failureIn(this.work.result.value);
    return expected !== undefined && failure !== null && new RegExp(expected).test(failure.problem);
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

  /** The first instruction of an earlier check that fails; `null` if there is none. */
  get earlierFailing(): number | null {
    const failure = failureIn(this.work.result.value);
    return failure === null || this.isDone || failure.check === this.instruction.check ? null : this.#failing.value;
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
    keep(`lab ${this.work.lab.name}`, { instruction: at });
  }

  /** Half-written code often breaks an earlier check, so only a return to the starting code leads back. */
  follow(result: Result | null): void {
    if (result === null || "problem" in result) return;
    const { lab, source } = this.work;
    const { instructions } = lab;
    const { failure } = result;
    const failing = failure ? instructions.findIndex(({ check }) => check === failure.check) : instructions.length;
    const hasAdvanced = failing > this.#failing.value;
    if (failing < this.#failing.value) this.passed.value = [];
    this.#failing.value = failing;
    if (failing === 0 && this.at.value > 0 && isStartOf(lab, source)) this.choose(0);
    else if (hasAdvanced && this.isDone) this.#advance(failing, result);
  }

  #advance(failing: number, { results }: Grade): void {
    const { checks, instructions } = this.work.lab;
    const done = new Set(instructions.slice(this.at.value, failing).map(({ check }) => check));
    this.#show(Math.min(failing, instructions.length - 1));
    // An early failure comes without the results of the checks before it.
    const graded = new Set(results.map(({ check }) => check));
    this.passed.value = checks.filter(({ check }) => done.has(check) && graded.has(check)).map(({ name }) => name);
  }

  #show(at: number): void {
    this.at.value = at;
    this.hint.value = null;
    this.passed.value = [];
    // Each step's code needs its own request.
    if (this.panel.value === "code") this.panel.value = null;
  }
}
