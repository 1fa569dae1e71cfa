/**
 * Renews the runs that "break a rule" opens: `npm run page:failing-starts [-- MUTANT...]`. Keeps a start if one of its next
 * seeds still fails, which takes seconds. Otherwise, and for the named mutants, searches the built-in experiments and then
 * the campaign, which can take minutes.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { defaultBench } from "../../controller/base/built-in.ts";
import { damageOf } from "../../controller/experiment/damage.ts";
import { expectsWrongAnswer } from "../../controller/experiment/file/expectations.ts";
import { drawScenario, firstStartUs } from "../../controller/experiment/fuzz/scenario.ts";
import { conditionsOf } from "../../controller/experiment/fuzz/seed-run.ts";
import type { Experiment } from "../../controller/experiment/model.ts";
import { serviceOf } from "../../controller/experiment/services/service.ts";
import { services } from "../../controller/experiment/services/services.ts";
import { readOffered } from "../../controller/page/site.ts";
import { type FailingStart, runOf } from "../../controller/page/tab/rules/failing-start.ts";
import { failureKindOf } from "../../controller/page/worker/first-failure.ts";
import type { Mutant } from "../../sim/laws.ts";
import { mutants } from "../../sim/mutants.ts";

const file = new URL("../../controller/page/tab/rules/failing-starts.json", import.meta.url);
const offered = readOffered();
const seedsMax = { known: 40, campaign: 5_000 } as const;
const named = process.argv.slice(2);

for (const mutant of mutants.filter(({ name }) => named.length === 0 || named.includes(name))) {
  const known = named.length === 0 ? readStarts().find((start) => start.mutant === mutant.name) : undefined;
  const found = (known && firstFailing(known, seedsMax.known)) ?? inBuiltInExperiments(mutant) ?? inCampaign(mutant);
  // If a wrong answer follows the broken invariant, the page opens there.
  const start = found && (firstFailing({ ...found, shows: "wrong answer" }, 1) ?? found);
  process.stdout.write(`${mutant.name}: ${start === null ? "no failing run" : `${start.shows}, seed ${start.seed}`}\n`);
  if (start === null) process.exitCode = 1;
  else store(start);
}

function readStarts(): readonly FailingStart[] {
  return JSON.parse(readFileSync(file, "utf8"));
}

/** Writes one line for each mutant. */
function store(start: FailingStart): void {
  const starts = [start, ...readStarts()];
  const sorted = mutants.flatMap(({ name }) => starts.find(({ mutant }) => mutant === name) ?? []);
  writeFileSync(file, `[\n${sorted.map((each) => JSON.stringify(each)).join(",\n")}\n]\n`);
}

function fails(start: FailingStart): boolean {
  return failureKindOf(runOf(start, offered), start.shows) === start.shows;
}

function firstFailing(start: FailingStart, count: number): FailingStart | null {
  return Array.from({ length: count }, (_, more) => ({ ...start, seed: start.seed + more })).find(fails) ?? null;
}

function inBuiltInExperiments({ name: mutant, service, replication }: Mutant): FailingStart | null {
  // The built-in experiments run with push.
  if (replication === "pull") return null;
  const damage = damageOf(mutant);
  const startIn = ({ name, bench }: Experiment): FailingStart => {
    const shows = damage === null ? "broken invariant" : "wrong answer";
    return { mutant, shows, bench: bench ?? defaultBench, seed: 1, experiment: name };
  };
  const shown = offered.experiments.find(({ name }) => name === damage?.experiment);
  if (shown !== undefined) return firstFailing(startIn(shown), seedsMax.known);
  // An experiment that expects a wrong answer fails without a mutant too.
  const fitting = offered.experiments.filter(
    ({ expect, workload }) => !expectsWrongAnswer(expect) && serviceOf(services, workload)?.name === service,
  );
  return fitting.map(startIn).find(fails) ?? null;
}

/** Prefers a broken invariant, which has a moment to look at, to a cluster that does not recover. */
function inCampaign({ name: mutant, service, replication }: Mutant): FailingStart | null {
  let other: FailingStart | null = null;
  for (let seed = 1; seed <= (other === null ? seedsMax.campaign : other.seed + 100); seed += 1) {
    const scenario = drawScenario(seed, replication);
    if (service !== scenario.service?.name) continue;
    const description = `Faults drawn at random, and reduced to those that expose ${mutant}.`;
    const experiment = { ...scenario.experiment, name: `exposes-${mutant}`, description };
    // The page gets what JSON can hold.
    const inputs = JSON.parse(JSON.stringify({ experiment, conditions: conditionsOf(scenario) }));
    const start: FailingStart = { mutant, shows: "broken invariant", bench: scenario.bench.name, seed, ...inputs };
    const shows = failureKindOf(runOf(start, offered), start.shows);
    if (shows === "no recovery") other ??= { ...start, shows };
    else if (shows !== null) return withFewFaults({ ...start, shows });
  }
  return other && withFewFaults(other);
}

/** Leaves out ever smaller groups of faults, the latest first, as long as the run fails in the same way. */
function withFewFaults(start: FailingStart): FailingStart {
  const { experiment } = runOf(start, offered);
  let faults = experiment.faults.toSorted((one, other) => firstStartUs(one) - firstStartUs(other));
  for (let size = 2 ** Math.floor(Math.log2(faults.length + 1)); size >= 1; size /= 2) {
    for (let end = faults.length; end > 0; end -= size) {
      const fewer = [...faults.slice(0, Math.max(0, end - size)), ...faults.slice(end)];
      if (fails({ ...start, experiment: { ...experiment, faults: fewer } })) faults = fewer;
    }
  }
  return { ...start, experiment: { ...experiment, faults } };
}
