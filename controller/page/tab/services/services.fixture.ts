import { parseBench } from "../../../../hardware/bench.ts";
import { readyExperiment } from "../../../base/ready.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import type { Film } from "../../film/film.ts";
import { filmed } from "../rules/failing-runs.fixture.ts";

/** The film of a ready experiment on five boards, as the tab has it after some seconds. */
export function filmedReady(
  name: string,
  seconds: number,
  edit = (text: string) => text,
  mutant: string | null = null,
): Film {
  const experiment = parseExperiment(edit(readyExperiment(name)?.text ?? ""), name);
  const run = { experiment, bench: parseBench("boards: 5", "bench.yaml"), seed: 1, mutant, acts: [] };
  return filmed(run, seconds * 1_000_000).film;
}
