/** Does what the page does after a click on a mutant, in this thread. */

import { Film } from "../../film/film.ts";
import { readOffered } from "../../site.ts";
import { InteractiveRun } from "../../worker/interactive-run.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { SeedWork } from "../../worker/seed-work.ts";
import { wholeParts } from "../../worker/whole-parts.ts";
import type { Branch } from "../branch.ts";
import type { Engine } from "../engine.ts";
import { findFailingRun, type Progress } from "./failing-runs.ts";
import type { FailingStart } from "./failing-start.ts";

const offered = readOffered();

/** The last progress of the search. Ends it after `seedsMax` seeds. */
export function search(start: FailingStart, seedsMax = 30): Progress {
  const waiting: (() => void)[] = [];
  const later = (callback: () => void) => waiting.push(callback);
  const request: Engine["request"] = (wanted, onResult) => {
    const work = new SeedWork(onResult, later);
    later(() => work.receive({ ...wanted, id: 1 }));
    return () => work.receive({ type: "forget", id: 1 });
  };
  let last: Progress = { tried: 0, isOver: false, run: null };
  findFailingRun({ request }, start, offered, (progress) => {
    last = progress;
  });
  while (waiting.length > 0 && last.tried < seedsMax) waiting.shift()?.();
  return last;
}

export function filmed(run: RunDescription, untilUs = run.experiment.durationUs): Branch {
  const simulation = new InteractiveRun(run, 0, wholeParts);
  simulation.to(untilUs);
  const film = new Film(run.bench);
  film.append(simulation.recorder.takePart());
  return { run, film };
}
