/** Finds a failing run for each mutant, by a search that begins at a known one. */

import type { Film } from "../../film/film.ts";
import type { FailureKind, RunDescription } from "../../worker/protocol.ts";
import type { Embedded } from "../embedded.ts";
import type { Engine } from "../engine.ts";
import { type FailingStart, type Offered, runOf } from "./failing-start.ts";
import starts from "./failing-starts.json" with { type: "json" };

/** One for each mutant. A test runs them all. */
export const failingStarts = starts as readonly FailingStart[];

/** After `patient` seeds, any kind of failure is accepted. After `all`, the search is given up. */
const seeds = { patient: 20, all: 500 } as const;

/** The state of a search. `run` is the failing one; `null` until it is found, and if there is none. */
export type Progress = { readonly tried: number; readonly isOver: boolean; readonly run: RunDescription | null };

/** Simulates seeds from the start's own on, until one fails. Returns a function that ends the search. */
export function findFailingRun(
  engine: Pick<Engine, "request">,
  start: FailingStart,
  embedded: Offered,
  onProgress: (progress: Progress) => void,
): () => void {
  const run = runOf(start, embedded);
  const found = new Map<FailureKind, number>();
  const end = engine.request({ type: "search", run, count: seeds.all, wanted: start.shows }, (message) => {
    if (message.type !== "searched") return;
    const { failure } = message;
    if (failure !== null && !found.has(failure)) found.set(failure, message.seed);
    const tried = message.seed - run.seed + 1;
    const [other] = tried >= seeds.patient ? found.values() : [];
    const seed = found.get("wrong answer") ?? found.get(start.shows) ?? other;
    const isOver = seed !== undefined || tried === seeds.all;
    if (isOver) end();
    onProgress({ tried, isOver, run: seed === undefined ? null : { ...run, seed } });
  });
  return end;
}

/** The entries that the verdict names when a failing run opens. A wrong answer is explained by operations instead. */
export function entriesToShow({ summary: { contradiction, failure } }: Film): readonly number[] {
  return contradiction === null ? (failure?.entries ?? []) : [];
}

/** Adds the experiments that exist only to expose a mutant, so that an address can name them. */
export function withExposingExperiments(embedded: Embedded): Embedded {
  const own = failingStarts.flatMap(({ experiment, conditions }) =>
    typeof experiment === "string" ? [] : [{ experiment, conditions }],
  );
  return {
    ...embedded,
    experiments: [...embedded.experiments, ...own.map(({ experiment }) => experiment)],
    conditions: {
      ...Object.fromEntries(own.map((each) => [each.experiment.name, each.conditions])),
      ...embedded.conditions,
    },
  };
}
