/** Prepares stored runs for the page: it repeats simulated ones, and shows a film of those on real benches. */

import { realpathSync } from "node:fs";
import { basename, join } from "node:path";
import { parseBench } from "../../hardware/bench.ts";
import type { Replication } from "../../hardware/model.ts";
import { lawful } from "../../sim/laws.ts";
import { mutantNamed } from "../../sim/mutants.ts";
import { createNetworkCounters } from "../../sim/network/network-types.ts";
import { commandText } from "../base/command-text.ts";
import { adrift } from "../base/invocation.ts";
import { type Shell, UserError } from "../base/shell.ts";
import { forEmulatedBoards } from "../bench/qemu/emulation.ts";
import { Chronicler } from "../experiment/analysis/chronicler.ts";
import { concludeRun } from "../experiment/analysis/conclude.ts";
import type { Judgement } from "../experiment/analysis/judge.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { preferNames } from "../experiment/file/target.ts";
import { keptScenario } from "../experiment/fuzz/kept-run.ts";
import { conditionsOf } from "../experiment/fuzz/seed-run.ts";
import { withReplication } from "../experiment/replication.ts";
import { explanationOf } from "../experiment/report/explanation/explanation.ts";
import type { RunEvent, RunResult, RunSource, SimulatedRecord } from "../experiment/run-result.ts";
import { services } from "../experiment/services/services.ts";
import { simulate } from "../experiment/simulate.ts";
import { FilmBuilder } from "../page/film/builder.ts";
import type { FilmSummary } from "../page/film/film.ts";
import type { OpenedRun } from "../page/film/opened.ts";
import { failureOf } from "../page/film/summary.ts";
import { isDrawnDifferently } from "./drawn-run.ts";
import { completeEvents } from "./format-1.ts";
import { isOfOtherRelease } from "./other-release.ts";
import { repeat } from "./repeat.ts";
import { runFiles } from "./run-files.ts";
import { actionsOfStep } from "./step-actions.ts";
import { noOutcome, parseLines, type StoredExperiment } from "./stored-run.ts";

/**
 * @param isRepeatable Whether this version of Adrift repeats a simulated run exactly. Otherwise the page shows its records.
 * @throws {UserError} if the page cannot show the run.
 */
export function openedRunOf(kept: StoredExperiment, isRepeatable = true): OpenedRun {
  const { record } = kept;
  if (record.kind !== "simulated") return recorded(kept, { ...record, history: parseLines(kept, "history") });
  return isRepeatable && !needsCampaign(record) ? simulated(kept, record) : recordedSimulation(kept, record);
}

/** Whether the page may repeat a run. It then judges it again, so a run of another release must also keep its verdict. */
export async function repeatsAsStored(kept: StoredExperiment<SimulatedRecord>, shell: Shell): Promise<boolean> {
  if (isDrawnDifferently(kept)) return false;
  const { experiment, bench } = inputsOf(kept);
  const chronicler = isOfOtherRelease(kept.record) ? new Chronicler(bench, services) : null;
  const run = await repeat(kept, shell, (event) => chronicler?.add(event));
  if (run.fingerprint !== kept.record.fingerprint) return false;
  if (chronicler === null) return true;
  const stored: Judgement = JSON.parse(kept.verdict);
  return concludeRun(experiment, bench, run, chronicler).judgement.verdict === stored.verdict;
}

/** Whether a campaign's slow links or disk tests, which the page does not have, have changed the course of this run. */
function needsCampaign({ source, seed, fingerprint, replication }: SimulatedRecord): boolean {
  if (source.kind !== "fuzz") return false;
  const { experiment, bench, conditions } = campaignInputs(seed, source, replication);
  const laws = mutantNamed(source.mutant ?? "")?.laws ?? lawful;
  return simulate(experiment, bench, { seed, laws, ...conditions }).fingerprint !== fingerprint;
}

function simulated(kept: StoredExperiment, { source, seed, fingerprint, replication }: SimulatedRecord): OpenedRun {
  const { mutant = null } = source;
  const inputs = source.kind === "fuzz" ? campaignInputs(seed, source, replication) : inputsOf(kept);
  return { kind: "simulated", run: { ...inputs, seed, mutant, acts: [], name: nameOf(kept) }, fingerprint };
}

/** Rebuilds a campaign run from its seed, since an experiment file cannot express all of its conditions. */
function campaignInputs(
  seed: number,
  source: Extract<RunSource, { readonly kind: "fuzz" }>,
  replication?: Replication,
) {
  const scenario = keptScenario(seed, source, replication);
  return { experiment: scenario.experiment, bench: scenario.bench, conditions: conditionsOf(scenario) };
}

/** Shows a simulated run from its records. */
function recordedSimulation(kept: StoredExperiment, record: SimulatedRecord): OpenedRun {
  const { virtualUs: durationUs } = record;
  const unrecorded = { ...noOutcome, network: createNetworkCounters(), situations: [] };
  return recorded(kept, { ...record, ...unrecorded, durationUs, history: parseLines(kept, "history") });
}

function recorded(kept: StoredExperiment, result: RunResult): Extract<OpenedRun, { readonly kind: "recorded" }> {
  if (result.durationUs === 0) {
    throw new UserError(
      `${kept.path} has no records of its boards, because the run was killed before its end. ` +
        `"${adrift} check ${commandText([join(kept.path, runFiles.history)])}" judges its history.`,
    );
  }
  const { experiment, bench } = inputsOf(kept);
  const film = new FilmBuilder(experiment, bench, services, explanationOf);
  for (const event of completeEvents(parseLines<RunEvent>(kept, "events"), experiment)) {
    film.addEvent(event);
    if (event.kind === "board" && event.event.type === "committed") {
      const { index } = event.event;
      film.logOf(event.board)?.read({ ...unknownLog, lastIndex: index, commitIndex: index }, event.atUs);
    }
    if (event.kind === "done") film.addAction(event.action, event.atUs);
    if (event.kind !== "step" || result.kind !== "simulated") continue;
    for (const action of actionsOfStep(event)) film.addAction(action, event.atUs);
  }
  const about = { name: nameOf(kept), recordedOn: result.kind };
  const run = { experiment, bench, seed: kept.record.seed, mutant: null, acts: [], ...about };
  const taken = film.take(result, true);
  return { kind: "recorded", run, film: { ...taken, summary: { ...taken.summary, ...judgementIn(kept, result) } } };
}

/** The stored judgement, since the records lack broken invariants and, in format 1, processes that died. */
function judgementIn({ verdict }: StoredExperiment, { durationUs }: RunResult): Partial<FilmSummary> {
  const {
    verdict: name,
    findings,
    expectations,
    explanation,
  } = JSON.parse(verdict) as Judgement & Pick<FilmSummary, "explanation">;
  const open = expectations.filter(({ met }) => met === null).map(({ expects, detail }) => `${expects}: ${detail}`);
  return {
    ...(name === "unknown" && { undecided: open.join(" ") || "The run ended early." }),
    ...(explanation && { explanation }),
    failure: failureOf(findings, durationUs),
    expectations: expectations.map(({ expects, met, detail }) => ({ expects, met, detail })),
  };
}

/** Runs store only the commit index of a board's log. That is enough to derive the board's copy of a service's state. */
const unknownLog = { snapshotIndex: 0, termAt: () => null, wordsAt: () => null };

/** The name of the run's folder, even if it was opened as `latest`. */
function nameOf({ path }: StoredExperiment): string {
  return basename(realpathSync(path));
}

function inputsOf(kept: StoredExperiment) {
  const bench = parseBench(kept.bench.text, kept.bench.name, kept.bench);
  const written = preferNames(parseExperiment(kept.experiment.text, kept.experiment.name, kept.experiment), bench);
  const inputs = { experiment: withReplication(written, kept.record.replication), bench };
  return kept.record.kind === "qemu" ? forEmulatedBoards(inputs) : inputs;
}
