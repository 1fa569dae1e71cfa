/** The run that a lab shows, which the learner can take over. It has its own worker, so playing never touches the grading. */

import { signal } from "@preact/signals-core";
import { messageOf } from "../../../device/errors.ts";
import type { LabFailure } from "../../course/grade.ts";
import type { CheckName } from "../../course/labs/checks.ts";
import type { Bundle, Mistake } from "../../course/script/learner.ts";
import { type Action, branchOf, type Play } from "../../course/trace/play.ts";
import type { Trace } from "../../course/trace/trace.ts";
import { TabJudge } from "./tab-judge.ts";

/** The run of a failure, or without one an ordinary run. */
export type Shown = { readonly bundle: Bundle; readonly check: CheckName; readonly failure: LabFailure | null };

/** Where a run comes from. */
export type Origin = { readonly check: CheckName; readonly wasFailure: boolean };

/** Records runs one at a time. A newer request replaces the one under way. */
export class Player {
  /** `undefined` before the first run is recorded, and `null` if the code has none. It stays until the next one is ready. */
  readonly trace = signal<Trace | null | undefined>(undefined);
  /** Why the latest request has no run. `trace` is then an earlier one. */
  readonly mistake = signal<Mistake | null>(null);
  readonly isTakenOver = signal(false);
  /** Whether a run is being recorded. */
  readonly isBusy = signal(false);
  readonly #judge: Pick<TabJudge, "ask" | "close">;
  #shown: Shown | null = null;
  /** The check whose run `trace` is, and whether that was a failure before it was taken over. */
  #origin: Origin | null = null;
  /** The learner's moves; `null` unless the run is taken over. */
  #play: Play | null = null;
  /** Counts the requests. */
  #version = 0;

  constructor(judge: Pick<TabJudge, "ask" | "close"> = new TabJudge()) {
    this.#judge = judge;
  }

  get origin(): Origin | null {
    return this.#origin;
  }

  /** Shows a run of this code. While the run is taken over, its moves are played with this code instead. */
  async show(shown: Shown): Promise<void> {
    const before = this.#shown;
    this.#shown = shown;
    const isSameRun = this.#play !== null || (before?.check === shown.check && before.failure === shown.failure);
    if (!isSameRun || before?.bundle.code !== shown.bundle.code || this.mistake.value !== null) await this.#record();
  }

  /** Continues by hand after the step with this index. */
  async takeOver(step: number): Promise<void> {
    const { play, steps } = this.trace.value ?? {};
    const moveCount = steps?.[step]?.moveCount;
    if (play !== undefined && moveCount !== undefined) await this.#follow(branchOf(play, moveCount));
  }

  /** Takes one of the trace's choices. No effect while busy, since those may no longer hold. */
  async act(action: Action): Promise<void> {
    const { play, choices } = this.trace.value ?? {};
    if (play === undefined || choices === undefined || this.isBusy.value) return;
    await this.#follow(branchOf(play, play.moves.length, action));
  }

  /** Returns to the run of the checks. */
  leave(): Promise<void> {
    return this.#follow(null);
  }

  close(): void {
    this.#version += 1;
    this.#judge.close();
  }

  #follow(play: Play | null): Promise<void> {
    this.#play = play;
    this.isTakenOver.value = play !== null;
    return this.#record();
  }

  async #record(): Promise<void> {
    const [shown, play] = [this.#shown, this.#play];
    if (shown === null) return;
    this.#version += 1;
    const version = this.#version;
    if (this.isBusy.value) this.#judge.close();
    this.isBusy.value = true;
    const origin = (play && this.#origin) ?? { check: shown.check, wasFailure: shown.failure !== null };
    const job = play
      ? ({ kind: "play", bundle: shown.bundle, check: origin.check, play } as const)
      : ({ kind: "trace", ...shown } as const);
    const answer = await this.#judge.ask(job).catch((error: unknown) => ({ problem: messageOf(error), place: null }));
    if (version !== this.#version) return;
    this.isBusy.value = false;
    if ("trace" in answer) {
      this.#origin = origin;
      this.mistake.value = null;
      this.trace.value = answer.trace;
    } else {
      this.mistake.value = answer;
      this.trace.value ??= null;
    }
  }
}
