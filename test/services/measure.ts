/**
 * Measures the default test of an HTTP service: `npm run services:measure [-- OPTIONS NAME...]`. Each bug in `pairs` must be invalid,
 * and each repair valid. A bug's CPU seconds leave out the shrinking. Needs Linux.
 *
 *   --bugs            skip the repairs
 *   --seed N          pass this seed on
 *   --adrift PATH     measure another checkout's `bin/adrift.mjs`
 *   --options="..."   replace `--nemesis all`, as with `--options="--nemesis power-cut --time-limit 10"`
 */

import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { builtCommand } from "../../controller/base/command.fixture.ts";
import { pairs } from "./pairs.ts";
import { type Outcome, testService } from "./test-service.ts";

const options = {
  bugs: { type: "boolean", default: false },
  seed: { type: "string" },
  adrift: { type: "string" },
  options: { type: "string", default: "--nemesis all" },
} as const;
const { values, positionals: names } = parseArgs({ options, allowPositionals: true });
const known = pairs.map(({ name }) => name);
if (!names.every((name) => known.includes(name))) throw new Error(`Choose from ${known.join(", ")}.`);
const command = {
  adrift: values.adrift === undefined ? await builtCommand() : resolve(values.adrift),
  options: [...values.options.split(" "), ...(values.seed === undefined ? [] : ["--seed", values.seed])],
};
const columnWidths = [25, 9, 20, 5, 8, 9, 8];
const bugs: Outcome[] = [];
const repairs: Outcome[] = [];

printRow("pair", "bug", "broken guarantee", "run", "CPU s", "repair", "CPU s");
for (const pair of pairs.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const bug = pair.hasNoBug ? undefined : await testService(pair, "bug", command);
  const repair = values.bugs ? undefined : await testService(pair, "repair", command);
  if (bug === undefined && repair === undefined) continue;
  if (bug !== undefined) bugs.push(bug);
  if (repair !== undefined) repairs.push(repair);
  const finding = bug !== undefined && isFound(bug) ? [bug.broken.join(), `${bug.runs}`] : ["-", "-"];
  printRow(
    pair.name,
    bug?.verdict,
    ...finding,
    bug?.cpuSeconds.toFixed(1),
    repair?.verdict,
    repair?.cpuSeconds.toFixed(1),
  );
  if (bug !== undefined && !isFound(bug)) print(`  MISSED${bug.verdict === "valid" ? "" : `: ${bug.reason}`}`);
  if (repair !== undefined && !isValid(repair)) print(`  FALSE ALARM: ${repair.reason}`);
}

const found = bugs.filter(isFound);
const valid = repairs.filter(isValid);
const ofRepairs = values.bugs ? "" : ` ${valid.length} of ${repairs.length} repairs valid${medianCost(valid)}.`;
print(`${found.length} of ${bugs.length} bugs found${medianCost(found)}.${ofRepairs}`);
if (found.length < bugs.length || valid.length < repairs.length) process.exitCode = 1;

function isFound({ verdict }: Outcome): boolean {
  return verdict === "invalid";
}

function isValid({ verdict }: Outcome): boolean {
  return verdict === "valid";
}

function medianCost(outcomes: readonly Outcome[]): string {
  const median = outcomes.map(({ cpuSeconds }) => cpuSeconds).sort((a, b) => a - b)[Math.floor(outcomes.length / 2)];
  return median === undefined ? "" : `, in a median of ${median.toFixed(1)} CPU seconds`;
}

function printRow(...cells: readonly (string | undefined)[]): void {
  print(cells.map((cell, at) => `${cell ?? "-"} `.padEnd(columnWidths[at] ?? 0)).join(""));
}

function print(line: string): void {
  process.stdout.write(`${line.trimEnd()}\n`);
}
