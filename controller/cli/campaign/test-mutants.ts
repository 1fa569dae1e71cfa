/** `adrift fuzz --mutant`: runs a mutant with one seed after another, until a check catches it. */

import type { Replication } from "../../../hardware/model.ts";
import type { Mutant } from "../../../sim/laws.ts";
import { adrift } from "../../base/invocation.ts";
import { type Paint, painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { count } from "../../base/words.ts";
import { damageOf } from "../../experiment/damage.ts";
import { wrapped } from "../../experiment/report/text.ts";
import { huntMutants, type MutantResult } from "../../runs/campaign/hunt-mutants.ts";
import { faultLines, runLines, withPull } from "./text.ts";

/** Nearly all mutants are caught within this number of seeds. */
const defaultSeeds = 2_000;

/** The options of `adrift fuzz` that apply to mutants. */
export type MutantOptions = {
  readonly from: number;
  readonly seeds?: number;
  readonly minutes?: number;
  readonly replication?: Replication;
  readonly json?: true;
};

/** Tests mutants, one per core at a time, and prints the results. */
export async function testMutants(
  shell: Shell,
  mutants: readonly Mutant[],
  options: MutantOptions,
): Promise<ExitStatus> {
  const { from, seeds: seedsMax = defaultSeeds, minutes, replication } = options;
  const { results, interrupted } = await huntMutants(shell, mutants, { from, seedsMax, minutes, replication });
  const caught = results.filter((each) => each.caught).length;
  const missed = results.filter((each) => !each.caught && !each.unfinished).length;
  const unfinished = mutants.length - caught - missed;
  if (options.json === true) {
    shell.out.write(`${JSON.stringify({ mutants: results, caught, missed, unfinished, interrupted }, null, 2)}\n`);
  } else {
    const paint = painter(shell.out.isColoured);
    for (const each of results) shell.out.write(`${textOf(each, paint, shell.out.columns)}\n`);
    const rest = [missed > 0 ? paint("red", `${missed} missed`) : "", unfinished > 0 ? `${unfinished} unfinished` : ""];
    const all =
      caught === mutants.length
        ? paint("green", "all caught")
        : [`${caught} caught`, ...rest].filter(Boolean).join(", ");
    shell.out.write(`${count(mutants.length, "mutant")}: ${all}\n`);
  }
  if (missed > 0) return exitStatus.failed;
  return unfinished > 0 ? exitStatus.unknown : exitStatus.done;
}

function textOf(report: MutantResult, paint: Paint, columns: number): string {
  const { name, section, consequence, caught, seed, by, detail, faults, seeds, command, run, unfinished } = report;
  const indented = (text: string): readonly string[] => wrapped(text, columns - 3).map((line) => `  ${line}`);
  const word = caught ? paint("green", "caught") : unfinished ? paint("yellow", "stopped") : paint("red", "MISSED");
  const head = `${word}  ${paint("bold", name)} (${section})`;
  if (!caught)
    return [head, ...indented(consequence), `  Not found in ${count(seeds, "seed")}${withPull(report)}.`, ""].join(
      "\n",
    );
  return [
    head,
    ...indented(consequence),
    ...indented(`Seed ${seed}${withPull(report)}: ${by}${detail === null ? "" : `: ${detail}`}`),
    ...faultLines(seed, report.crashed ? null : faults),
    ...(command === null ? [] : [`  ${command}`]),
    ...runLines(run),
    ...(damageOf(name) === null ? [] : ["  What a client observes:", `  ${adrift} run --mutant ${name}`]),
    "",
  ].join("\n");
}
