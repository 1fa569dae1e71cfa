/**
 * Plays a run. The simulator runs ahead, and the page shows the moment of a cursor in its film. An act at the cursor starts
 * the run again with one more act. If the user has already seen the old future, it remains as another branch.
 */

import { batch, computed, type ReadonlySignal, signal } from "@preact/signals-core";
import type { StoryLine } from "../../base/story-line.ts";
import type { ActName } from "../../experiment/acts.ts";
import { Film, type FilmPart, type FilmSummary } from "../film/film.ts";
import type { RunDescription } from "../worker/protocol.ts";
import { Acts } from "./acts.ts";
import { type Branch, openingUs, partedUs, setupOf, storedEndUs, withSummaryOnly } from "./branch.ts";
import type { Explanation } from "./cause/explanation.ts";
import type { Engine, EngineRun } from "./engine.ts";
import type { LiveBench } from "./live.ts";
import { type Period, periodAround, periodBetween } from "./timeline/period.ts";
import type { Frame } from "./travel/pace.ts";
import { UiState, type View } from "./ui-state.ts";

/** The film is simulated this far beyond the cursor, or for this many real seconds of playing if that is more. */
const aheadUs = 10_000_000;
const aheadSeconds = 2;
/** How far the page stays behind a live bench. */
const liveDelayUs = 250_000;
/** How long the first election is shown slowly, and how slowly: 1 ms lasts 0.2 s. */
const electionUs = 6_000;
const electionSpeed = 5_000;
const firstPartUs = 500_000;
const spansUs = { min: 1_000, max: 3_600_000_000 } as const;
/** On the bench, one heartbeat and the timers can be followed. */
const speeds = { min: 1, bench: 62_500, rows: 250_000, max: 60_000_000 } as const;

/** The state of the page: its runs and the cursor, with the user's acts and selections. */
export class Player {
  readonly engine: Engine;
  readonly ui = new UiState();
  readonly acts: Acts = new Acts(this);
  readonly branches = signal<readonly Branch[]>([]);
  readonly current = signal(0);
  /** Increases with each part of the film. */
  readonly revision = signal(0);
  readonly nowUs = signal(0);
  readonly isPlaying = signal(false);
  /** Microseconds of the run for each real second. */
  readonly speed = signal<number>(speeds.rows);
  /** How much time the timeline shows. */
  readonly spanUs = signal(3_200_000);
  /** The event whose causes and effects are shown. */
  readonly explained = signal<Explanation | null>(null);
  /** Whether the user has found out that events can be explained. */
  hasExplained = false;
  /** How long the timeline's animation to another period takes. 0 for users who prefer less motion. */
  glideMs = 0;
  /** Finds the moment that a frame reaches. Set while a view slows time for its travelling messages. */
  pace: ((frame: Frame) => number) | null = null;
  /** What rounding took from the cursor in the last frame. In slow motion, a frame is less than a microsecond. */
  #restUs = 0;
  /** The running animation, and its progress from 0 to 1. */
  #glide: { readonly from: Period; readonly to: Period; readonly part: number } | null = null;
  /** The period that was shown before an event was explained. */
  #beforeExplanation: Period | null = null;
  /** The live bench that the page follows; `null` for other runs. */
  live: LiveBench | null = null;
  /** Why the simulator failed, if it did. */
  readonly failure = signal<string | null>(null);
  #engineRun: EngineRun | null = null;
  /** The run whose first part has not arrived yet. */
  #starting: RunDescription | null = null;
  /** The latest moment of the current branch that the user has seen. */
  #seenUs = 0;
  #hasSeenElection = false;

  /** Whether the page shows records, which acts cannot change. */
  readonly isRecorded: ReadonlySignal<boolean> = computed(() => this.branch.value?.run.recordedOn !== undefined);

  /** The run with which the current one is compared. */
  readonly beside = signal<Branch | null>(null);
  #besideRun: EngineRun | null = null;

  readonly branch: ReadonlySignal<Branch | null> = computed(() => this.branches.value[this.current.value] ?? null);

  constructor(engine: Engine) {
    this.engine = engine;
  }

  /**
   * Shows another run at `atUs`; `null` for the moment that explains it best.
   *
   * @param part The film of a recorded run, whose past cannot be changed. Other runs are simulated.
   */
  open(run: RunDescription, atUs: number | null, part: FilmPart | null = null): void {
    if (part === null) {
      this.#start(run, atUs, []);
      return;
    }
    this.leave();
    this.acts.clearPending();
    const film = new Film(run.bench);
    film.append(part);
    this.branches.value = [{ run, film }];
    this.current.value = 0;
    this.nowUs.value = Math.min(atUs ?? openingUs(film), film.summary.endUs);
    const [first] = film.summary.contradiction?.operations ?? [];
    if (atUs === null && first !== undefined) {
      // All answers that contradict each other are visible, with their marks.
      const lengthUs = this.nowUs.value - first.fromUs;
      this.nowUs.value = Math.min(film.summary.endUs, this.nowUs.value + 0.03 * lengthUs);
      this.spanUs.value = Math.max(this.spanUs.value, 1.1 * lengthUs);
    } else if (atUs === null && film.summary.failure !== null) {
      this.showSpan(Math.min(this.spanUs.value, this.nowUs.value));
    }
    this.#seenUs = this.nowUs.value;
  }

  /** Shows another run below the current one; `null` ends the comparison. */
  compare(run: RunDescription | null, whole: FilmPart | null = null): void {
    this.#besideRun?.forget();
    this.#besideRun = null;
    this.beside.value = null;
    if (run === null) return;
    const film = new Film(run.bench);
    let isFirst = true;
    const onPart = (part: FilmPart): void => {
      film.append(part);
      // Only once: `exchange` may make this run the upper one.
      if (isFirst) this.beside.value = { run, film };
      isFirst = false;
      this.revision.value += 1;
    };
    if (whole === null) this.#besideRun = this.engine.run(run, this.#aheadOf(run), onPart);
    else onPart(whole);
  }

  /** Exchanges the compared runs, and shows the upper one at `atUs`. */
  exchange(atUs: number): void {
    const [upper, lower] = [this.branch.value, this.beside.value];
    if (upper === null || lower === null || this.#starting !== null) return;
    [this.#engineRun, this.#besideRun] = [this.#besideRun, this.#engineRun];
    batch(() => {
      this.branches.value = this.branches.value.map((branch) => (branch === upper ? lower : branch));
      this.beside.value = upper;
      this.#moveTo(atUs);
    });
  }

  /** The run that is shown, or will be when its first part arrives. */
  get run(): RunDescription | null {
    return this.#starting ?? this.branch.value?.run ?? null;
  }

  get seenUs(): number {
    return this.#seenUs;
  }

  /** How far a run is simulated when it is opened. */
  #aheadOf({ experiment }: RunDescription): number {
    return Math.max(experiment.durationUs, this.nowUs.value + aheadUs);
  }

  /** The period that is shown, or will be soon. */
  get period(): Period {
    return this.#glide?.to ?? { nowUs: this.nowUs.value, spanUs: this.spanUs.value };
  }

  /**
   * Explains an event, and shows the period of its causes and effects.
   *
   * @param aheadUs how far the player's time is ahead of the event's run, if that is the lower of two compared runs
   */
  explain(explanation: Explanation, aheadUs = 0): void {
    const shown = this.period;
    this.isPlaying.value = false;
    this.hasExplained = true;
    if (this.ui.view.value === "bench") this.showView("messages");
    this.#beforeExplanation ??= shown;
    this.explained.value = explanation;
    this.#show(periodAround(explanation.fromUs + aheadUs, explanation.toUs + aheadUs, shown));
  }

  /** Returns to the period that was shown before the explanation. */
  endExplanation(): void {
    if (this.#beforeExplanation !== null) this.#show(this.#beforeExplanation);
    this.#forgetExplanation();
  }

  #forgetExplanation(): void {
    this.explained.value = null;
    this.#beforeExplanation = null;
  }

  #show(to: Period): void {
    this.#glide = { from: { nowUs: this.nowUs.value, spanUs: this.spanUs.value }, to, part: 0 };
  }

  #advanceGlide(elapsedMs: number): void {
    if (this.#glide === null) return;
    const { from, to } = this.#glide;
    const part = this.glideMs === 0 ? 1 : Math.min(1, this.#glide.part + elapsedMs / this.glideMs);
    const { nowUs, spanUs } = part === 1 ? to : periodBetween(from, to, part);
    this.#glide = part === 1 ? null : { from, to, part };
    this.spanUs.value = spanUs;
    this.#moveTo(nowUs);
  }

  /** Advances a playing run by real time. */
  tick(elapsedMs: number): void {
    this.#advanceGlide(elapsedMs);
    if (this.isPlaying.value && this.explained.value !== null) this.#forgetExplanation();
    const film = this.branch.value?.film;
    if (!this.isPlaying.value && this.live !== null) this.live.isPresent.value = false;
    if (!this.isPlaying.value || film === undefined) return;
    const nowUs = this.nowUs.value;
    if (this.live?.isPresent.value === true) {
      // Stays a little behind the last part, so that time passes evenly.
      const { endUs } = film.summary;
      this.#moveTo(endUs - nowUs > 2 * liveDelayUs ? endUs - liveDelayUs : nowUs + elapsedMs * 1_000);
      return;
    }
    if (this.#starting !== null) return;
    const fromUs = nowUs + this.#restUs;
    const usualToUs =
      fromUs + (Math.min(this.speed.value, this.#speedLimitAt(film.summary, nowUs)) * elapsedMs) / 1_000;
    const toUs = this.pace?.({ nowUs: fromUs, usualToUs, elapsedMs }) ?? usualToUs;
    this.#restUs = toUs % 1;
    this.#moveTo(Math.floor(toUs));
    this.#pauseAtEnd(nowUs);
  }

  /** Pauses where a stored run ends. If the user plays on, the simulator continues it, unless it is a recording. */
  #pauseAtEnd(beforeUs: number): void {
    const endUs = this.branch.value === null ? Number.POSITIVE_INFINITY : storedEndUs(this.branch.value);
    if (this.nowUs.value < endUs || (beforeUs >= endUs && !this.isRecorded.value)) return;
    this.nowUs.value = endUs;
    this.isPlaying.value = false;
  }

  /** The first election after a cut is shown slowly, once in a tab, so that the user can follow the votes. */
  #speedLimitAt({ boards, outages }: FilmSummary, nowUs: number): number {
    const cutUs = outages[0]?.fromUs;
    if (this.#hasSeenElection || this.pace !== null || cutUs === undefined) return speeds.max;
    const campaigns = boards.flat().filter(({ state, fromUs }) => state === "candidate" && fromUs >= cutUs);
    const firstUs = Math.min(...campaigns.map(({ fromUs }) => fromUs));
    this.#hasSeenElection = nowUs > firstUs + electionUs;
    return this.#hasSeenElection || nowUs < firstUs - electionUs ? speeds.max : electionSpeed;
  }

  /** Shows another moment, as far as it is simulated. */
  seek(atUs: number): void {
    if (this.live !== null) this.live.isPresent.value = false;
    this.#glide = null;
    this.#forgetExplanation();
    this.#moveTo(atUs);
  }

  /** Follows a live bench again. */
  showPresent(): void {
    this.isPlaying.value = true;
    if (this.live !== null) this.live.isPresent.value = true;
  }

  /** Moves the timeline. Explained events stay marked. */
  pan(byUs: number): void {
    this.#glide = null;
    this.#moveTo(this.nowUs.value + byUs);
  }

  #moveTo(atUs: number): void {
    const film = this.branch.value?.film;
    if (film === undefined) return;
    const { endUs } = film.summary;
    this.nowUs.value = Math.round(Math.max(film.fromUs, Math.min(atUs, endUs)));
    this.#seenUs = Math.max(this.#seenUs, this.nowUs.value);
    const wantedUs = this.nowUs.value + Math.max(aheadUs, aheadSeconds * this.speed.value);
    if (endUs < wantedUs) this.#engineRun?.extend(wantedUs + aheadUs);
    const besideUs = this.beside.value?.film.summary.endUs ?? Number.POSITIVE_INFINITY;
    if (besideUs < wantedUs) this.#besideRun?.extend(wantedUs + aheadUs);
  }

  /**
   * Starts the run again, with an act at the cursor instead of all later ones.
   *
   * @param explained For an act on the explained event: its time, and the moment to show with the zoom from before.
   */
  branchOff(name: ActName, target: string, explained?: { readonly atUs: number; readonly shownUs: number }): void {
    const branch = this.branch.value;
    if (branch === null) return;
    const { atUs, shownUs } = explained ?? { atUs: this.nowUs.value, shownUs: this.nowUs.value };
    if (explained !== undefined) this.showSpan(this.#beforeExplanation?.spanUs ?? this.spanUs.value);
    const run = this.#starting ?? branch.run;
    const acts = [...run.acts.filter((act) => act.atUs <= atUs), { atUs, name, target }];
    // A future that the user has not seen is not kept.
    const kept = this.branches.value.filter((each) => each !== branch || this.#seenUs > atUs);
    this.#start({ ...run, acts }, shownUs, kept);
  }

  /** Moves to the previous or next sentence of the story. */
  step(direction: -1 | 1, isWanted: (sentence: StoryLine) => boolean = () => true): void {
    const nowUs = this.nowUs.value;
    const story = (this.branch.value?.film.summary.story ?? []).filter(isWanted);
    const next = direction === 1 ? story.find(({ atUs }) => atUs > nowUs) : story.findLast(({ atUs }) => atUs < nowUs);
    this.isPlaying.value = false;
    if (next !== undefined) this.seek(next.atUs);
  }

  /** Shows the next of several branches at the same moment. */
  nextBranch(): void {
    const branches = this.branches.value;
    const next = branches[(this.current.value + 1) % branches.length];
    if (next === undefined || next === this.branch.value) return;
    const others = branches.filter((each) => each !== next);
    this.#start(next.run, this.nowUs.value, others);
  }

  /** Changes the view. A speed that the user has not chosen changes with it. */
  showView(view: View): void {
    const usualFor = (each: View): number => (each === "bench" ? speeds.bench : speeds.rows);
    if (this.speed.value === usualFor(this.ui.view.value)) this.speed.value = usualFor(view);
    this.ui.view.value = view;
  }

  faster(factor: number): void {
    this.speed.value = Math.min(speeds.max, Math.max(speeds.min, this.speed.value * factor));
  }

  zoom(factor: number): void {
    this.#glide = null;
    this.showSpan(this.spanUs.value * factor);
  }

  /** Shows this much time in the timeline, within the limits of the zoom. */
  showSpan(us: number): void {
    this.spanUs.value = Math.min(spansUs.max, Math.max(spansUs.min, us));
  }

  /**
   * Starts a run. The current one is shown until the first part arrives. If both have the same past, its film is continued:
   * after an hour, it is large.
   *
   * @param others The branches to keep beside it.
   */
  #start(run: RunDescription, atUs: number | null, others: readonly Branch[]): void {
    this.leave();
    this.#starting = run;
    const shown = this.branch.value;
    const past = shown !== null && setupOf(shown.run) === setupOf(run) ? shown : null;
    const film = past?.film ?? new Film(run.bench);
    const sinceUs = past === null ? 0 : Math.min(partedUs(past, { run }), film.summary.endUs);
    const kept = others.map((other) => (other.film === film ? withSummaryOnly(other) : other));
    const untilUs = Math.max(run.experiment.durationUs, (atUs ?? 0) + aheadUs);
    // The first part is short, so that the picture appears soon.
    const firstUs = atUs === null ? untilUs : Math.max(atUs, sinceUs) + firstPartUs;
    let isFirst = true;
    const onPart = (part: FilmPart): void => {
      if (isFirst) film.cut(sinceUs);
      film.append(part);
      if (isFirst) {
        isFirst = false;
        this.#starting = null;
        this.failure.value = null;
        // At once, so that no other branch is shown in between.
        batch(() => {
          this.branches.value = [...kept, { run, film }];
          this.current.value = kept.length;
          this.acts.clearPending();
          this.nowUs.value = Math.min(atUs ?? openingUs(film), film.summary.endUs);
        });
        this.#seenUs = this.nowUs.value;
        // A failure soon after the start is shown close up.
        if (atUs === null) this.spanUs.value = Math.max(spansUs.min, Math.min(this.spanUs.value, this.#seenUs));
      }
      this.revision.value += 1;
      if (film.summary.endUs < untilUs) engineRun.extend(untilUs);
    };
    const engineRun = this.engine.run(run, firstUs, onPart, sinceUs);
    this.#engineRun = engineRun;
  }

  /** Ends everything that belongs to the current run, except its film. */
  leave(): void {
    this.#engineRun?.forget();
    this.#engineRun = null;
    this.#starting = null;
    this.#glide = null;
    this.#forgetExplanation();
    this.ui.showPlan(null);
  }
}
