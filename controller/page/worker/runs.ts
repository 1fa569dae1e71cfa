/** Runs the simulator for the page. */

import { messageOf } from "../../../device/errors.ts";
import { Service } from "../../analysis/service.ts";
import { isContradictory } from "../../check/contradiction.ts";
import { historyOf } from "../../check/operations.ts";
import type { SimulatedRun } from "../../experiment/run-result.ts";
import { simulate } from "../../experiment/simulate.ts";
import { Course, lawsOf, sliceUs } from "./course.ts";
import { Parked } from "./parked.ts";
import type { FromWorker, RunDescription, ToWorker } from "./protocol.ts";

/** How many seeds are tried in one batch before the worker yields to other messages. */
const seedsAtOnce = 5;

/** The runs and searches of one page. */
export class Runs {
  readonly #reply: (message: FromWorker) => void;
  /** Defers a function until the pending messages have been handled. */
  readonly #later: (callback: () => void) => void;
  /** By the number of the run; `null` for one that has not started yet. */
  readonly #courses = new Map<number, Course | null>();
  readonly #parked: Parked;
  /** The run in which the user can act. */
  #branching = 0;
  /** The searches and surveys that have not ended. */
  readonly #seedWork = new Set<number>();

  constructor(reply: (message: FromWorker) => void, later: (callback: () => void) => void) {
    this.#reply = reply;
    this.#later = later;
    this.#parked = new Parked(later);
  }

  receive(message: ToWorker): void {
    this.#attempt(message.id, () => this.#process(message));
  }

  #attempt(id: number, action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#reply({ type: "failed", id, reason: messageOf(error) });
    }
  }

  #process(message: ToWorker): void {
    const { id } = message;
    switch (message.type) {
      case "run":
        this.#courses.set(id, null);
        // Deferred: if the user acts several times in quick succession, the page needs only the last run.
        this.#later(() => this.#attempt(id, () => this.#begin(message)));
        return;
      case "extend":
        this.#extend(id, message.untilUs);
        return;
      case "search":
        this.#search(id, message.run, message.seedsMax);
        return;
      case "survey":
        this.#survey(id, message.run, message.count);
        return;
      case "forget":
        this.#courses.delete(id);
        this.#seedWork.delete(id);
        return;
      default:
        message satisfies never;
    }
  }

  #begin({ id, run, sinceUs, untilUs }: Extract<ToWorker, { readonly type: "run" }>): void {
    if (!this.#courses.has(id)) return;
    const parked = sinceUs === null ? null : this.#parked.take(run, sinceUs);
    this.#courses.set(id, parked ?? new Course(run, sinceUs ?? 0));
    if (sinceUs !== null) this.#branching = id;
    this.#extend(id, untilUs);
  }

  #extend(id: number, untilUs: number): void {
    const course = this.#courses.get(id);
    if (course == null) return;
    const { recorder } = course;
    course.to(Math.min(untilUs, course.nowUs + sliceUs));
    if (this.#branching === id) this.#parked.keepPace();
    if (course.nowUs < untilUs && !recorder.isOver) {
      this.#later(() => this.#attempt(id, () => this.#extend(id, untilUs)));
      return;
    }
    const { fingerprint } = recorder.session;
    this.#reply({ type: "part", id, part: recorder.takePart(), fingerprint, isLast: recorder.isOver });
    if (this.#branching === id && !recorder.isOver) this.#parked.follow(course);
  }

  #search(id: number, run: RunDescription, seedsMax: number): void {
    this.#trySeeds(id, run, seedsMax, (runs, tried) => {
      const found = runs.find(({ history }) => isContradictory(historyOf(history)));
      const isOver = found !== undefined || tried === seedsMax;
      this.#reply({ type: "searched", id, tried, found: found === undefined ? null : Number(found.seed), isOver });
      return found === undefined;
    });
  }

  #survey(id: number, run: RunDescription, count: number): void {
    this.#trySeeds(id, run, count, (runs) => {
      const results = runs.map(({ seed, history, durationUs }) => {
        const stall = new Service(historyOf(history).operations, durationUs).longestStall();
        return { seed: Number(seed), waitedUs: stall === null ? 0 : stall.toUs - stall.fromUs };
      });
      this.#reply({ type: "surveyed", id, results });
      return true;
    });
  }

  /** Runs one seed after the other, a few at a time, as long as `onRuns` returns true and the work was not ended. */
  #trySeeds(
    id: number,
    run: RunDescription,
    count: number,
    onRuns: (runs: readonly SimulatedRun[], tried: number) => boolean,
  ): void {
    this.#seedWork.add(id);
    const next = (before: number): void => {
      if (!this.#seedWork.has(id)) return;
      const until = Math.min(before + seedsAtOnce, count);
      const runs: SimulatedRun[] = [];
      for (let tried = before; tried < until; tried += 1) {
        runs.push(simulate(run.experiment, run.bench, { seed: run.seed + tried, ...lawsOf({ mutant: run.mutant }) }));
      }
      if (onRuns(runs, until) && until < count) this.#later(() => next(until));
      else this.#seedWork.delete(id);
    };
    next(0);
  }
}
