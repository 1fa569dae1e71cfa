/** A reader's way through one story: the step, and what it still asks for. Subclasses move the picture. */

import { batch, signal } from "@preact/signals-core";
import { required } from "../../stories/scene.ts";
import type { StepWords } from "../../stories/step-words.ts";

/** `predict` and `act` wait for the reader. */
export type Phase = "predict" | "act" | "play" | "done";

export abstract class Reading<Step extends StepWords = StepWords> {
  readonly steps: readonly Step[];
  readonly phase = signal<Phase>("done");
  /** The index of the step; -1 before the first. */
  place = -1;
  /** By step: the index of the reader's choice, or `null` if the question was skipped. */
  readonly guesses = new Map<number, number | null>();

  constructor(steps: readonly Step[]) {
    this.steps = steps;
  }

  get step(): Step {
    return required(this.steps[this.place], `step ${this.place + 1}`);
  }

  /** Whether the step's text would give away what the reader has yet to see. */
  get isOutcomeHidden(): boolean {
    const phase = this.phase.value;
    return phase === "predict" || phase === "act" || (phase === "play" && this.step.predict !== null);
  }

  /** Goes to a step. An earlier step that was read is shown at its end. */
  show(place: number): void {
    if (place === this.place) return;
    const [isBack, isNext] = [place < this.place, place === this.place + 1];
    this.place = place;
    batch(() => {
      this.enter(isNext);
      if (this.step.predict !== null && !this.guesses.has(place)) this.phase.value = "predict";
      else if (isBack) this.finish();
      else this.#actOrPlay();
    });
  }

  /** @param choice `null` skips the question. */
  guess(choice: number | null): void {
    this.guesses.set(this.place, choice);
    this.#actOrPlay();
  }

  /** Does what the step waits for. Returns `false` if it waits for nothing, so that the next step is due. */
  proceed(): boolean {
    const phase = this.phase.peek();
    if (phase === "predict") this.guess(null);
    else if (phase === "act") this.play();
    else if (this.isOutcomeHidden) this.finish();
    else return false;
    return true;
  }

  /** Whether the step has anything to play. */
  abstract get isMoving(): boolean;

  abstract play(): void;

  /** Jumps to the end of the step. */
  abstract finish(): void;

  /** Advances the picture by real time. `Infinity` jumps to where it would come to rest. */
  abstract tick(elapsedMs: number): void;

  /** Takes the picture to the start of the step. `isNext`: the reader comes from the step before. */
  protected abstract enter(isNext: boolean): void;

  #actOrPlay(): void {
    if (this.step.act === null) this.play();
    else this.phase.value = "act";
  }
}
