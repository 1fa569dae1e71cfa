/** The same scenarios run over real loopback sockets and over simulated ones, and must see the same events and errors. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { beforeAll, expect, test } from "vitest";
import { createModelRuns } from "../../../runs/tester/model-runs.fixture.ts";
import { prelude, scenarios } from "./scenarios.fixture.ts";

const { folder, run, write, read } = createModelRuns();

const model = `
  export default { initial: null, step: (state) => ({ state, output: { status: 200 } }) };
  export const generate = () => ({ method: "GET", path: "/" });`;

/** Prints the result of each scenario, and then is a server, if it has a port. */
const program = `${prelude}
  const scenarios = [${Object.values(scenarios).map((source) => `async () => { ${source} }`)}];
  for (const scenario of scenarios) console.log(JSON.stringify(await scenario().catch(String)));
  if (process.env.ADRIFT_NODE) http.createServer((_request, response) => response.end()).listen(process.env.PORT);`;

const resultsIn = (output: string) => output.split("\n").map((line) => /^[[{"\dtfn]/.test(line) && JSON.parse(line));

let real: readonly unknown[] = [];
const simulated: { document: object; results: readonly unknown[] }[] = [];

beforeAll(async () => {
  write("model.mjs", model);
  write("program.mjs", program);
  real = resultsIn((await promisify(execFile)(process.execPath, ["program.mjs"], { cwd: folder })).stdout);
  for (const seed of [1, 2]) {
    const { out } = await run(
      `test --json --model model.mjs --node-count 1 --time-limit 1 --seed ${seed} -- node program.mjs`,
    );
    simulated.push({ document: JSON.parse(out), results: resultsIn(read("n0.log")) });
  }
});

test("all scenarios run in virtual time, and repeat", () => {
  for (const { document } of simulated)
    expect(document).toMatchObject({ failure: null, verdict: "valid", time: "virtual", difference: null });
});

test.each(Object.keys(scenarios).map((topic, at) => [topic, at] as const))(
  "simulated sockets agree with real ones on %s",
  (_topic, at) => {
    expect(real[at]).toBeTruthy();
    for (const { results } of simulated) expect(results[at]).toEqual(real[at]);
  },
);
