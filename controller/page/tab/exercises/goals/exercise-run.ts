/** A learner's way through the goals of one exercise. */

import { signal } from "@preact/signals-core";
import { listed } from "../../../../base/words.ts";
import { FilmSearch } from "../../../stories/scene.ts";
import { usualAddress } from "../../address.ts";
import type { Embedded } from "../../embedded.ts";
import type { Engine } from "../../engine.ts";
import { findRun } from "../../found-run.ts";
import { Player } from "../../player.ts";
import type { Choice, ExercisePlan, Goal } from "./plans.ts";

/** `place` is the number of goals that are reached. */
type Shown = { readonly place: number; readonly text: string; readonly choices: readonly Choice[] };

const loading: Shown = { place: 0, text: "", choices: [] };
/** Each goal follows the right act within this many real seconds, not counting slow motion. */
const patienceSeconds = 9;
/** How long the learner sees the effect of a wrong cut. */
const mistakeMs = 3_000;

export class ExerciseRun {
  readonly player: Player;
  readonly shown = signal(loading);
  /** The learner's prediction, or that the last act has missed the goal. Reset by each act. */
  readonly note = signal("");
  readonly #plan: ExercisePlan;
  readonly #embedded: Embedded;
  /** The number of acts in the run at the last tick. */
  #acts = 0;
  /** When time last stood still, or the learner last acted. */
  #sinceUs = 0;
  /** The real time since the last act. */
  #playedMs = 0;
  /** Where the present goal began. */
  #outset: { readonly run: FilmSearch["branch"]["run"]; readonly atUs: number } | null = null;

  constructor(plan: ExercisePlan, engine: Engine, embedded: Embedded) {
    this.#plan = plan;
    this.#embedded = embedded;
    this.player = new Player(engine);
    this.player.showView("bench");
    if (plan.speed !== undefined) this.player.speed.value = plan.speed;
    this.start();
  }

  start(): void {
    const { run } = findRun({ ...usualAddress, ...this.#plan.run }, this.#embedded);
    this.#acts = run.acts.length;
    this.shown.value = loading;
    this.note.value = "";
    this.player.open(run, this.#plan.atUs);
  }

  choose({ label, act, mutant }: Choice): void {
    const { player } = this;
    if (act !== undefined) player.acts.perform(act.name, act.target);
    if (mutant !== undefined && player.run) player.open({ ...player.run, mutant }, player.run.acts.at(-1)?.atUs ?? 0);
    this.#play(this.shown.value.choices.length > 1 ? `You expected ${label}.` : "");
  }

  tick(elapsedMs: number): void {
    const { player } = this;
    const branch = player.branch.value;
    if (branch === null || branch.run !== player.run) return;
    if (branch.run.acts.length !== this.#acts) this.#play("");
    this.#acts = branch.run.acts.length;
    if (this.shown.value !== loading) player.tick(elapsedMs);
    const now = new FilmSearch(branch, player.nowUs.value);
    const { place } = this.shown.value;
    const goal = this.#plan.goals[place];
    const acts = branch.run.acts.slice(this.#outset?.run.acts.length);
    const wrong = new Set(acts.flatMap(({ name, target }) => (name === "cut" && target !== "pi-1" ? target : [])));
    this.#playedMs += elapsedMs;
    if (this.shown.value === loading) this.#show(0, now);
    else if (goal?.hint && wrong.size > 0) this.#noteWrongCuts([...wrong], goal.hint, now);
    else if (goal?.isReached(now)) this.#show(place + 1, now);
    else if (goal !== undefined) this.#noteMiss(goal, now);
  }

  #play(note: string): void {
    this.note.value = note;
    this.#playedMs = 0;
    this.#sinceUs = this.player.nowUs.value;
    this.player.isPlaying.value = true;
  }

  #noteWrongCuts(names: readonly string[], hint: string, now: FilmSearch): void {
    const isStuck = now.boards.every((name) => now.board(name).isCutOff);
    const effect = isStuck
      ? "Your cuts left too few boards connected to choose a leader."
      : `The others just went on without ${listed(names)}.`;
    this.note.value = effect;
    if (this.#playedMs > mistakeMs) this.#undo(`${effect} Time is turned back. ${hint}`);
  }

  /** Plugging a cable in again would not do: the returning board may change the leader. */
  #undo(note: string): void {
    if (this.#outset === null) return;
    const { run, atUs } = this.#outset;
    this.#acts = run.acts.length;
    this.#sinceUs = atUs;
    // The next act may come before the run has opened.
    this.player.seek(atUs);
    this.player.open(run, atUs);
    this.player.isPlaying.value = false;
    this.note.value = note;
  }

  #noteMiss({ hint = "", progress }: Goal, now: FilmSearch): void {
    const passedUs = now.nowUs - this.#sinceUs;
    if (progress && passedUs > 0) this.note.value = progress(now);
    if (this.#plan.hasBars) this.note.value = passedUs === 0 ? "" : "Not this one. Compare its bar with the writes.";
    if (passedUs <= patienceSeconds * this.player.speed.value) return;
    this.player.isPlaying.value = false;
    if (!progress) this.#undo(`That had no lasting effect. Time is turned back. ${hint}`);
  }

  #show(place: number, now: FilmSearch): void {
    const { task = this.#plan.lesson, choices } = this.#plan.goals[place] ?? {};
    if (this.shown.value.choices.length < 2) this.note.value = "";
    this.#sinceUs = now.nowUs;
    this.#outset = { run: now.branch.run, atUs: now.nowUs };
    this.player.isPlaying.value = false;
    this.shown.value = { place, text: typeof task === "string" ? task : task(now), choices: choices?.(now) ?? [] };
  }
}
