/** The reading of a story that runs a bench: it plays each step's period of the film. */

import { outagesAt } from "../../film/film.ts";
import type { ToldStep } from "../../stories/tell.ts";
import type { Engine } from "../engine.ts";
import { Player } from "../player.ts";
import { type Period, periodBetween } from "../timeline/period.ts";
import { type Flight, isUnderWay, summarize } from "../travel/flight.ts";
import { stretchesOf } from "../travel/pace.ts";
import { Reading } from "./reading.ts";

/** A movement of the picture. A glide zooms and pans; otherwise time passes evenly. */
type Move = { readonly to: Period; readonly durationMs: number; readonly isGlide: boolean };

const glideMs = 600;
/** Timers and rows need more time to be followed than changes of boards and logs. */
const playMs = { withTimeline: 2_800, without: 1_400 } as const;
/** The time to follow one message. It is shorter in a step whose messages would take more than `travelMsMax` in all. */
const flightMs = 1_300;
const travelMsMax = 12_000;
/** The pause between two messages, in which the effect of the first can be seen. */
const pauseMs = 250;
/** A service's clients never rest, so the end of a step keeps only the messages of this last period. */
const serviceKeptUs = 50_000;

export class FilmReading extends Reading<ToldStep> {
  /** Holds the shown run and moment for the views that stories share with the page. It never simulates. */
  readonly player: Player;
  #moves: readonly Move[] = [];
  #moveFrom: Period = { nowUs: 0, spanUs: 1 };
  #movedMs = 0;

  constructor(steps: readonly ToldStep[], engine: Engine) {
    super(steps);
    this.player = new Player(engine);
  }

  get isMoving(): boolean {
    return this.step.fromUs < this.step.atUs;
  }

  /** The messages to draw: those under way and, at its end, the last ones that have arrived or were lost. */
  get flights(): readonly Flight[] {
    const [all, nowUs] = [this.step.flights, this.player.nowUs.value];
    const moving = all.filter((flight) => isUnderWay(flight, nowUs));
    if (this.phase.value !== "done") return moving;
    // A lost message stays at its end only as long as the cut does.
    const hasCut = outagesAt(this.step.branch.film, nowUs).length > 0;
    const ended = all.filter(({ endUs, fate }) => endUs <= nowUs && (hasCut || fate !== "lost"));
    const recent = ended.filter(({ endUs, from, to }) =>
      this.step.service ? endUs > nowUs - serviceKeptUs : !moving.some((each) => each.to === to && each.from === from),
    );
    return [...summarize(recent), ...moving];
  }

  /** Plays the step. Of a period that is longer than the timeline, only the end is played slowly. */
  play(): void {
    const { fromUs, atUs, spanUs, show, flights } = this.step;
    const hasTimeline = !show.includes("cluster");
    const startUs = hasTimeline ? Math.max(fromUs, atUs - spanUs) : fromUs;
    const glide = { to: { nowUs: startUs, spanUs }, durationMs: hasTimeline ? glideMs : 0, isGlide: true };
    const stretches = startUs < atUs ? stretchesOf(flights, startUs, atUs) : [];
    const usualMsPerUs =
      (hasTimeline || show.includes("timers") ? playMs.withTimeline : playMs.without) / (atUs - startUs);
    const travelMs = stretches.map((each) => (each.flights === 0 ? pauseMs : each.flights * flightMs));
    const haste = Math.max(1, travelMs.reduce((sum, each) => sum + each, 0) / travelMsMax);
    const moves = stretches.map(({ toUs, lengthUs }, at) => ({
      to: { nowUs: toUs, spanUs },
      durationMs: Math.max(lengthUs * usualMsPerUs, (travelMs[at] ?? 0) / haste),
      isGlide: false,
    }));
    this.#start([glide, ...moves]);
    this.phase.value = "play";
  }

  finish(): void {
    this.#start([]);
    this.#set({ nowUs: this.step.atUs, spanUs: this.step.spanUs });
    this.phase.value = "done";
  }

  tick(elapsedMs: number): void {
    this.#movedMs += elapsedMs;
    for (let [move] = this.#moves; move !== undefined; [move] = this.#moves) {
      const { to, durationMs, isGlide } = move;
      if (this.#movedMs < durationMs) {
        const [from, part] = [this.#moveFrom, this.#movedMs / durationMs];
        this.#set(
          isGlide ? periodBetween(from, to, part) : { ...to, nowUs: from.nowUs + (to.nowUs - from.nowUs) * part },
        );
        return;
      }
      this.#set(to);
      this.#movedMs -= durationMs;
      this.#moveFrom = to;
      this.#moves = this.#moves.slice(1);
    }
    if (this.phase.peek() === "play") this.phase.value = "done";
  }

  protected enter(isNext: boolean): void {
    const { branch, fromUs: nowUs, spanUs } = this.step;
    const { player } = this;
    if (!isNext || player.branch.peek() !== branch) this.#set({ nowUs, spanUs });
    player.branches.value = [branch];
    this.#start([{ to: { nowUs, spanUs: player.spanUs.peek() }, durationMs: glideMs, isGlide: true }]);
  }

  #start(moves: readonly Move[]): void {
    this.#moves = moves;
    this.#moveFrom = { nowUs: this.player.nowUs.peek(), spanUs: this.player.spanUs.peek() };
    this.#movedMs = 0;
  }

  #set({ nowUs, spanUs }: Period): void {
    this.player.nowUs.value = Math.round(nowUs);
    this.player.spanUs.value = spanUs;
  }
}
