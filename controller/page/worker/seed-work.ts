/** Runs many seeds for the page: searches for a failing one, or measures each. */

import { messageOf } from "../../../device/errors.ts";
import { historyOf } from "../../check/history/operations.ts";
import { Availability } from "../../experiment/analysis/availability.ts";
import { simulate } from "../../experiment/simulate.ts";
import { failureKindOf } from "./first-failure.ts";
import { lawsOf } from "./interactive-run.ts";
import type { FromWorker, RunDescription, SeedRequest, SurveyedRun, ToWorker } from "./protocol.ts";
import { wholeParts } from "./whole-parts.ts";

/** The searches and surveys of one page. */
export class SeedWork {
  readonly #reply: (message: FromWorker) => void;
  /** Defers a function until the pending messages have been handled. */
  readonly #later: (callback: () => void) => void;
  /** The numbers of those that have not ended. */
  readonly #open = new Set<number>();

  constructor(reply: (message: FromWorker) => void, later: (callback: () => void) => void) {
    this.#reply = reply;
    this.#later = later;
  }

  receive(message: ToWorker): void {
    if (message.type === "forget") this.#open.delete(message.id);
    if (message.type !== "search" && message.type !== "survey") return;
    this.#open.add(message.id);
    this.#try(message, 1);
  }

  /** Runs one seed, and yields to other messages before the next. */
  #try(request: SeedRequest & { readonly id: number }, tried: number): void {
    const { id, count } = request;
    if (!this.#open.has(id)) return;
    const run = { ...request.run, seed: request.run.seed + tried - 1 };
    try {
      if (request.type === "survey") this.#reply({ type: "surveyed", id, result: measure(run) });
      else {
        const failure = failureKindOf(run, request.wanted);
        if (failure === request.wanted) this.#open.delete(id);
        this.#reply({ type: "searched", id, seed: run.seed, failure });
      }
    } catch (error) {
      this.#open.delete(id);
      this.#reply({ type: "failed", id, reason: messageOf(error) });
    }
    if (tried < count) this.#later(() => this.#try(request, tried + 1));
    else this.#open.delete(id);
  }
}

function measure({ experiment, bench, seed, mutant }: RunDescription): SurveyedRun {
  const { history, durationUs } = simulate(experiment, bench, { seed, ...lawsOf({ mutant }, wholeParts) });
  const stall = new Availability(historyOf(history).operations, durationUs).longestStall();
  return { seed, waitedUs: stall === null ? 0 : stall.toUs - stall.fromUs };
}
