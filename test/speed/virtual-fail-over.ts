/**
 * Measures elections in virtual time: `node test/speed/virtual-fail-over.ts --seeds 300`. The figures
 * depend only on the code, so two versions can be compared on a busy machine.
 */

import { parseArgs } from "node:util";
import { failOverScenarios, measureFailOvers } from "../../sim/cluster/fail-over.fixture.ts";

const { values } = parseArgs({
  options: { seeds: { type: "string", default: "300" }, only: { type: "string", default: "" } },
});
const seeds = Number(values.seeds);
if (!(Number.isInteger(seeds) && seeds >= 1)) throw new Error("--seeds must be a whole number, 1 or more.");

const columns = (cells: readonly unknown[]): string => cells.map((cell) => String(cell).padStart(8)).join("");
process.stdout.write(`${"in milliseconds".padEnd(44)}${columns(["p50", "p95", "worst"])}\n`);
for (const scenario of failOverScenarios.filter(({ name }) => name.includes(values.only))) {
  const { p50, p95, worst } = measureFailOvers(scenario, seeds);
  process.stdout.write(`${scenario.name.padEnd(44)}${columns([p50, p95, worst])}\n`);
}
