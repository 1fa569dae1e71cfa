/**
 * Records the last hour of a running bench as a film.
 *
 * The clients' answers are checked during the run. To keep the cost of that constant, the operations are split into
 * short histories that are checked separately: see `beginHistory`.
 */

import type { HistoryEvent } from "../../../sim/cluster/history.ts";
import type { BenchWatcher, ShownBench } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { StoryLine } from "../../base/story-line.ts";
import type { Time } from "../../bench/time.ts";
import { readHappening } from "../../experiment/analysis/flight-events.ts";
import type { Experiment } from "../../experiment/model.ts";
import { explanationOf } from "../../experiment/report/explanation/explanation.ts";
import type { RealRun, RunEvent } from "../../experiment/run-result.ts";
import { Poller } from "../../experiment/services/poller.ts";
import { serviceOf } from "../../experiment/services/service.ts";
import { services } from "../../experiment/services/services.ts";
import { FilmBuilder } from "../film/builder.ts";
import { Film, type FilmContradiction, type FilmSummary } from "../film/film.ts";
import { BoardFollower } from "./board-follower.ts";
import { LiveCables } from "./live-cables.ts";
import { SeenLogs } from "./seen-logs.ts";
import { SilentPeriods } from "./silent-periods.ts";

/** An event without a timestamp. The recorder adds the current time. */
export type UndatedEvent = RunEvent extends infer Event
  ? Event extends RunEvent
    ? Omit<Event, "atUs">
    : never
  : never;
export type PresentOperation = Omit<HistoryEvent, "atUs">;

/** The part of a bench that a recording needs. */
export type ObservedBench = Pick<
  ShownBench,
  "kind" | "bench" | "deaths" | "pulledByHand" | "query" | "watch" | "observeCable" | "bypasses"
>;

const updateEveryUs = 100_000;
/** The film covers at most this much. `rows` applies to each table of a board, and to the events of each service. */
export type FilmLimits = {
  readonly us: number;
  readonly messages: number;
  readonly rows: number;
  readonly sentences: number;
};
const usualLimits: FilmLimits = { us: 3_600_000_000, messages: 1_000_000, rows: 100_000, sentences: 1_000 };
/** When a limit is reached, this share of it is kept. */
const keptShare = 0.9;

export class LiveRecorder {
  readonly film: Film;
  readonly cables: LiveCables;
  /** How many operations have succeeded since the start. */
  answers = 0;
  readonly #bench: ObservedBench;
  readonly #time: Time;
  readonly #limits: FilmLimits;
  readonly #zeroUs: number;
  readonly #builder: FilmBuilder;
  readonly #boards: BoardFollower;
  readonly #logs: SeenLogs;
  readonly #experiment: Experiment;
  readonly #silentPeriods = new SilentPeriods();
  #history: HistoryEvent[] = [];
  /** The processes whose answers are not checked. */
  readonly #unchecked = new Set<string>();
  #openOperations = 0;
  /** How long the last update took. */
  #updateUs = 0;
  /** What earlier histories have shown. */
  #storyBefore: readonly StoryLine[] = [];
  #contradiction: FilmContradiction | null = null;

  constructor(experiment: Experiment, bench: ObservedBench, time: Time, limits = usualLimits) {
    this.film = new Film(bench.bench);
    this.cables = new LiveCables(bench.bench.cables, bench.observeCable);
    this.#experiment = experiment;
    this.#bench = bench;
    this.#time = time;
    this.#limits = limits;
    this.#zeroUs = time.nowUs();
    this.#builder = new FilmBuilder(experiment, bench.bench, services, explanationOf);
    this.#boards = new BoardFollower((event) => this.#builder.addEvent(event));
    this.#logs = new SeenLogs(this.#builder);
    bench.watch({
      record: (board, { happening }) => {
        this.#silentPeriods.saw(board, this.nowUs);
        const read = readHappening(happening);
        if (read?.kind === "replica") this.#boards.onEvent(board, read.event, this.nowUs);
      },
      status: (board, status) => {
        this.#silentPeriods.saw(board, this.nowUs);
        const { nowUs } = this;
        this.#boards.onStatus(board, status, nowUs);
        if (status.timeoutInMs !== undefined)
          this.#builder.logOf(board)?.setTimer(nowUs + 1_000 * status.timeoutInMs, nowUs);
      },
      message: (message, end) => this.#onMessage(message, end),
    });
  }

  /** The time since the start. Always later than the end of the film, so that nothing is added to its past. */
  get nowUs(): number {
    return Math.max(this.#time.nowUs() - this.#zeroUs, this.film.summary.endUs + 1);
  }

  /** Whether no operation is open. */
  get isQuiet(): boolean {
    return this.#openOperations === 0;
  }

  /** Records the events of services until the returned poller is stopped. An experiment records those of its own service. */
  watchServices(): Pick<Poller, "stop"> {
    const poller = new Poller(this.#bench, (us) => this.#time.sleep(us));
    for (const service of services) {
      if (service === serviceOf(services, this.#experiment.workload)) continue;
      service.watch({
        poller,
        bench: this.#bench,
        prefix: "",
        // The film has its own limits.
        lengthMax: Number.POSITIVE_INFINITY,
        nowUs: () => this.nowUs,
        emit: (event) => this.#builder.addEvent(event),
      });
    }
    return poller;
  }

  addEvent(event: UndatedEvent): void {
    this.#builder.addEvent({ ...event, atUs: this.nowUs });
  }

  /** Records that an action has been requested. */
  request(action: BenchAction): void {
    if (action.kind === "cut") this.cables.request(action.cable, "cut", this.nowUs);
    else if (action.kind === "heal") this.cables.request(action.cable, "whole", this.nowUs);
  }

  /** Records a completed action. @param leaseUs How long until a cut expires; `null` if it does not. */
  addAction(action: BenchAction, leaseUs: number | null = null): void {
    const { nowUs } = this;
    this.#builder.addAction(action, nowUs, leaseUs === null ? null : nowUs + leaseUs);
    if (action.kind === "cut") this.cables.confirm(action.cable, "cut", nowUs);
    else if (action.kind === "heal") this.cables.confirm(action.cable, "whole", nowUs);
    else if (action.kind === "kill" || action.kind === "powerOff") this.#boards.onStopped(action.board);
  }

  /** @param isChecked Whether the answer can be checked: only this run changes the key, and it was absent at the start. */
  addOperation(event: PresentOperation, isChecked = true, lateUs = 0): void {
    this.#history.push({ ...event, atUs: Math.max(this.#history.at(-1)?.atUs ?? 0, this.nowUs - lateUs) });
    this.#openOperations += event.type === "invoke" ? 1 : -1;
    if (event.type === "ok") this.answers += 1;
    if (!isChecked) this.#unchecked.add(event.process);
  }

  /**
   * Starts a new history. Its operations must use fresh keys, because the checker assumes that keys are initially
   * absent. No operation may be open.
   */
  beginHistory(): void {
    this.#update();
    const { story, contradiction } = this.film.summary;
    this.#storyBefore = story.filter(({ kind }) => kind === "clients" || kind === "wrong");
    this.#contradiction = contradiction;
    this.#history = [];
    this.#unchecked.clear();
    this.#builder.beginHistory();
  }

  /** Extends the film up to now. Throttled, so that updates take at most a tenth of the time, however slow they are. */
  update(): void {
    if (this.nowUs - this.film.summary.endUs >= Math.max(updateEveryUs, 10 * this.#updateUs)) this.#update();
  }

  #update(): void {
    const beganUs = this.#time.nowUs();
    this.#lookAtCables();
    const { nowUs } = this;
    const isChecked = ({ process }: HistoryEvent): boolean => !this.#unchecked.has(process);
    const run: RealRun = {
      // At the pace of a clock, the simulator is observed and judged like processes of this machine.
      kind: this.#bench.kind === "simulated" ? "local" : this.#bench.kind,
      seed: 0,
      durationUs: nowUs,
      history: this.#unchecked.size === 0 ? this.#history : this.#history.filter(isChecked),
      violation: null,
      liveness: null,
      elections: 0,
      faults: {},
      interrupted: true,
      deaths: this.#bench.deaths
        .map((death) => ({ ...death, atUs: Math.max(0, death.atUs - this.#zeroUs) }))
        .filter(({ atUs }) => atUs >= this.film.fromUs),
      lateUsMax: 0,
    };
    const { summary, ...rows } = this.#builder.take(run, false, this.#history);
    this.film.append({ ...rows, summary: this.#complete(summary) });
    this.#forget();
    this.#updateUs = this.#time.nowUs() - beganUs;
  }

  /**
   * Records cables that a person has pulled unprompted, or plugged back in. Only for cables that are pulled by hand: on
   * others, a lost connection may have a different cause. A pull that leaves the boards connected is no fault.
   */
  #lookAtCables(): void {
    for (const { cable, requested, observed } of this.cables.look(this.nowUs)) {
      const isPulled = observed === "cut" && requested === "whole" && this.#bench.bypasses?.isBypassed(cable) !== true;
      if (!this.#bench.pulledByHand.includes(cable) || (observed === "cut" && !isPulled)) continue;
      this.addEvent({ kind: "link", cable, up: !isPulled });
    }
  }

  /** Adds the cables, the silence of boards and the results of earlier histories, which the builder does not record. */
  #complete(summary: FilmSummary): FilmSummary {
    const { boards } = this.#bench.bench;
    return {
      ...summary,
      boards: boards.map(({ name }, place) =>
        this.#silentPeriods.apply(name, summary.boards[place] ?? [], summary.endUs),
      ),
      cables: this.cables.all,
      story: [...this.#storyBefore, ...summary.story].toSorted((one, other) => one.atUs - other.atUs),
      contradiction: this.#contradiction ?? summary.contradiction,
    };
  }

  /** Forgets the beginning of the film, if it has reached a limit. */
  #forget(): void {
    const atUs = this.#keptFromUs();
    if (atUs <= this.film.fromUs) return;
    this.film.forgetBefore(atUs, services);
    for (const each of [this.#builder, this.cables, this.#silentPeriods]) each.forgetBefore(atUs);
    this.#storyBefore = this.#storyBefore.filter((sentence) => sentence.atUs >= atUs);
  }

  #keptFromUs(): number {
    const { fromUs, messages, logs, values, progress, serviceEvents, summary } = this.film;
    const { endUs, story } = summary;
    const limits = this.#limits;
    // Rows before `fromUs` do not count: they describe the state at that time, and cannot be forgotten.
    const startOf = (length: number, limit: number, timeAt: (row: number) => number | undefined): number =>
      (timeAt(length - limit - 1) ?? -1) < fromUs ? fromUs : (timeAt(length - Math.floor(limit * keptShare)) ?? fromUs);
    return Math.max(
      endUs - fromUs > limits.us ? endUs - limits.us * keptShare : fromUs,
      startOf(messages.length, limits.messages, (row) => messages.column("endUs")[row]),
      startOf(story.length, limits.sentences, (row) => story[row]?.atUs),
      ...[...logs, ...values, ...progress].map((rows) =>
        startOf(rows.length, limits.rows, (row) => rows.column("atUs")[row]),
      ),
      ...Object.values(serviceEvents).map((events) => startOf(events.length, limits.rows, (row) => events[row]?.atUs)),
    );
  }

  #onMessage(...[message, end]: Parameters<BenchWatcher["message"]>): void {
    const { nowUs } = this;
    // A real bench shows a message at its broker, which it may reach although its receiver is cut off.
    const { flightUs = 0, fate = this.#builder.isStopped(message) ? "lost" : "unobserved" } = end ?? {};
    this.#builder.addMessage(message, { sentUs: nowUs - flightUs, endUs: nowUs, fate });
    if (fate !== "lost") this.#logs.add(message, nowUs);
  }
}
