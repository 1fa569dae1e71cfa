/** `adrift run`: runs an experiment on a bench, stores the run, and prints what happened with the verdict. */

import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { Mutant } from "../../sim/laws.ts";
import type { RealKind } from "../base/bench.ts";
import { builtInExperiment, builtInExperimentNames, defaultBench, simulatedExperimentNames } from "../base/built-in.ts";
import { adrift } from "../base/invocation.ts";
import { chooseBench, defaultBenchOf, findBench, findExperiment } from "../base/named-files.ts";
import { painter } from "../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../base/shell.ts";
import { asOneLine } from "../base/terminal.ts";
import { enterNamespace, placeOfPage } from "../bench/netns/namespace.ts";
import { damageOf } from "../experiment/damage.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import type { Experiment } from "../experiment/model.ts";
import { hasProgram } from "../experiment/programs/program-experiment.ts";
import { replicationOf } from "../experiment/replication.ts";
import { runText } from "../experiment/report/run-text.ts";
import { wrapped } from "../experiment/report/text.ts";
import { verdictDocument } from "../experiment/report/verdict-document.ts";
import { pageAddress } from "../page/access/token.ts";
import { JunitFile } from "../runs/junit-file.ts";
import { experimentSuite } from "../runs/junit-suites.ts";
import { findDamage, findMutant, requireRule } from "../runs/mutant.ts";
import { prepare } from "../runs/prepare.ts";
import { runAndStore, type ShownRun } from "../runs/real-time.ts";
import { addPageToReport } from "../runs/report-page.ts";
import { simulateAndStore } from "../runs/simulated.ts";
import type { FinishedRun } from "../runs/store.ts";
import { pagePort, type RunOptions } from "./options.ts";
import { statusOf } from "./status.ts";

const randomSeedMax = 1_000_000;

/** Runs an experiment and prints what happened; or lists the built-in experiments. */
export async function run(shell: Shell, given: string | undefined, options: RunOptions): Promise<ExitStatus> {
  if (options.list === true) return list(shell, options);
  const junit = JunitFile.open(shell.folder, options.junit);
  if (given !== undefined) {
    const file = findExperiment(given, shell.folder);
    if (hasProgram(file.text)) {
      const { runProgramFile } = await import("./tester/run-file.ts");
      return runProgramFile(shell, file, options, junit);
    }
  }
  const mutant = options.mutant === undefined ? undefined : findMutant(options.mutant);
  const choice = chooseBench(options.bench, shell.folder);
  if (mutant !== undefined && choice.kind !== "simulated") {
    throw new UserError(`--mutant needs a simulated bench. Leave out --bench ${choice.kind}.`);
  }
  if (options.open === true && choice.kind === "simulated") {
    throw new UserError(`A simulated run ends at once. Leave out --open: "${adrift} open latest" shows it then.`);
  }
  const experimentFile = findExperiment(given ?? experimentFor(mutant), shell.folder);
  const benchFileOf = ({ bench }: Experiment) =>
    findBench(choice.bench ?? bench ?? defaultBenchOf(choice.kind), shell.folder);
  const replication = options.replication ?? mutant?.replication;
  if (mutant !== undefined && replication !== undefined) requireRule(mutant, replication);
  const prepared = prepare(experimentFile, choice.kind, benchFileOf, { ...options, replication });
  if (options.dryRun === true) {
    const { dryRun } = await import("./plan/dry-run.ts");
    return dryRun(shell, prepared, choice.kind, options.json === true);
  }
  if (choice.kind === "netns") {
    const ended = await enterNamespace(options.open === true ? pagePort : null);
    if (ended !== null) return ended;
  }
  const fixedSeed = options.seed ?? prepared.experiment.seed;
  const drawSeed = () => (mutant === undefined ? randomInt(1, randomSeedMax) : findDamage(prepared, mutant, shell));
  const seed = fixedSeed ?? (await drawSeed());
  const kept =
    choice.kind === "simulated"
      ? { ...(await simulateAndStore({ ...prepared, settings: { seed }, mutant }, shell)), leftovers: [] }
      : await runAndStore({ ...prepared, seed, kind: choice.kind }, shell, await shownRun(choice.kind, options, shell));
  if (options.json === true) printDocument(kept, seed, shell);
  else print(kept, seed, mutant, shell);
  if (options.bench === undefined && shell.err.isTerminal && existsSync(join(shell.folder, "keys", "ssh"))) {
    shell.err.write("This run was simulated. To use the real boards of this folder, add --bench rack.\n");
  }
  junit?.add(experimentSuite(kept.concluded, kept.leftovers, shell.commandLine));
  junit?.write();
  if (kept.folder !== null) await addPageToReport(kept.folder, shell);
  const status = statusOf(kept.concluded.judgement.verdict);
  return kept.leftovers.length > 0 ? exitStatus.failed : status;
}

/** Where the page shows the run, if the user wants that. */
async function shownRun(kind: RealKind, { open }: RunOptions, { err }: Shell): Promise<ShownRun | null> {
  if (open !== true) return null;
  const onServed = (port: number) => err.write(`Watch the run at ${pageAddress(port)}\n`);
  return { place: await placeOfPage(kind, pagePort), onServed };
}

/** The built-in experiment that shows what a mutant does to clients. @throws {UserError} if there is none. */
function experimentFor(mutant: Mutant | undefined): string {
  const damage = mutant === undefined ? null : damageOf(mutant.name);
  if (damage !== null) return damage.experiment;
  const list = `Give a file, or the name of a built-in experiment; "${adrift} run --list" lists them.`;
  throw new UserError(
    mutant === undefined
      ? `Which experiment? ${list}`
      : `No built-in experiment shows what ${mutant.name} does to clients. ${list} Or see which invariant it breaks: ${adrift} fuzz --mutant ${mutant.name}.`,
  );
}

function list({ out }: Shell, { json }: RunOptions): ExitStatus {
  const names = [...builtInExperimentNames(), ...simulatedExperimentNames()];
  const experiments = names.map((name) => {
    const { name: file, text } = builtInExperiment(name) ?? { name, text: "" };
    const { description, bench } = parseExperiment(text, file);
    return { name, description, bench: bench ?? defaultBench };
  });
  if (json === true) {
    out.write(`${JSON.stringify({ experiments }, null, 2)}\n`);
    return exitStatus.done;
  }
  const width = Math.max(...experiments.map(({ name }) => name.length));
  const paint = painter(out.isColoured);
  for (const { name, description } of experiments) {
    if (name === simulatedExperimentNames()[0]) out.write("\nFor simulated benches only, since milliseconds matter:\n");
    out.write(`${paint("bold", name.padEnd(width))}  ${description}\n`);
  }
  return exitStatus.done;
}

type StoredRun = FinishedRun & { readonly leftovers: readonly string[] };

function printDocument({ concluded, folder, leftovers }: StoredRun, seed: number, { out, folder: base }: Shell): void {
  const { experiment, bench, run } = concluded;
  const isSimulated = run.kind === "simulated";
  const seconds = run.durationUs / 1_000_000;
  const document = {
    ...verdictDocument(concluded),
    seed,
    fingerprint: isSimulated ? run.fingerprint : null,
    experiment: experiment.name,
    bench: bench.name,
    replication: replicationOf(experiment, bench),
    virtualSeconds: isSimulated ? seconds : null,
    realSeconds: isSimulated ? null : seconds,
    run: folder === null ? null : relative(base, folder),
    leftovers,
  };
  out.write(`${JSON.stringify(document, null, 2)}\n`);
}

function print(
  { concluded, folder }: FinishedRun,
  seed: number,
  mutant: Mutant | undefined,
  { out, folder: base }: Shell,
): void {
  const { experiment, bench, run } = concluded;
  const paint = painter(out.isColoured);
  const isSimulated = run.kind === "simulated";
  const where = isSimulated ? bench.name : `${bench.name} (${run.kind})`;
  const how = replicationOf(experiment, bench) === "pull" ? ", pull replication" : "";
  out.write(`${paint("bold", experiment.name)} on ${where}, seed ${seed}${how}\n`);
  if (experiment.description !== "") out.write(`${asOneLine(experiment.description)}\n`);
  if (mutant !== undefined) {
    const { name, consequence, section } = mutant;
    const lines = wrapped(
      `The boards break a rule (${section}), as the mutant ${name}. ${consequence}`,
      out.columns - 1,
    );
    out.write(`${lines.join("\n")}\n`);
  }
  out.write(`\n${runText(concluded, { columns: out.columns, paint, linesMax: 60 })}`);
  if (mutant !== undefined && concluded.contradiction === null) {
    const advice =
      damageOf(mutant.name) === null
        ? `See which invariant it breaks: ${adrift} fuzz --mutant ${mutant.name}.`
        : `See what it can do to clients: ${adrift} run --mutant ${mutant.name}.`;
    out.write(`\nNo client observed a wrong answer. ${advice}\n`);
  }
  if (folder === null) return;
  const repeated = isSimulated ? `, "${adrift} replay latest" repeats it` : "";
  out.write(`\nStored in ${relative(base, folder)}; open its report.html in a browser${repeated}.\n`);
}
