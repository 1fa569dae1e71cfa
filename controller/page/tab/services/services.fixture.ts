import { parseBench } from "../../../../hardware/bench.ts";
import { builtInExperiment } from "../../../base/built-in.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import type { Film } from "../../film/film.ts";
import type { Branch } from "../branch.ts";
import { filmed } from "../rules/failing-runs.fixture.ts";
import { type ServiceView, sourceOf } from "./service-view.ts";

/** A built-in experiment on five boards, as the tab has it after some seconds. */
export function playedBuiltIn(
  name: string,
  seconds: number,
  edit = (text: string) => text,
  mutant: string | null = null,
): Branch {
  const experiment = parseExperiment(edit(builtInExperiment(name)?.text ?? ""), name);
  const run = { experiment, bench: parseBench("boards: 5", "bench.yaml"), seed: 1, mutant, acts: [] };
  return filmed(run, seconds * 1_000_000);
}

export function filmedBuiltIn(...run: Parameters<typeof playedBuiltIn>): Film {
  return playedBuiltIn(...run).film;
}

/** The words in the cluster view at any second: a line for each panel, or for each message of a period. */
export function readerOf(service: ServiceView, branch: Branch) {
  const source = sourceOf(service, branch);
  const panelsAt = (second: number) =>
    service.panels(source, 1e6 * second, true).map(({ name, value, role, lines = [], log = [] }) => {
      const texts = [name, value, role?.text, ...lines.map(({ text }) => text), log.at(-1)?.state];
      return texts.filter(Boolean).join(" | ");
    });
  const flightsIn = (from: number, to: number) =>
    service.flights(source, 1e6 * from, 1e6 * to).map(({ name, detail }) => `${name} ${detail}`.trim());
  return { at: (second: number) => panelsAt(second).join("\n"), flightsIn };
}
