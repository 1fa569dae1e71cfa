/** Runs `adrift test --model` on files that a test writes. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

/** The model of an HTTP service in which each key is written once, and every node must have it in the end. */
export const keysModel = `
  export default {
    initial: false,
    step: (has, { method }) => ({ state: has || method === "PUT", output: { status: has || method === "PUT" ? 200 : 404 } }),
    partition: ({ path }) => path,
  };
  export const generate = (_random, { index }) => ({ method: "PUT", path: "/keys/" + index });
  export const finalReads = (calls) => calls.map(({ input }) => ({ method: "GET", path: input.path }));`;

/** A folder for the tests of one file. */
export function createModelRuns() {
  const { folder, adrift, remove } = createTestShell();
  afterAll(remove);
  const run = (line: string) => adrift(line.trim().split(/ +/));
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  const read = (name: string) => readFileSync(join(folder, "runs/latest", name), "utf8");
  /** The result as JSON, with the broken promise as `wrong`. */
  const test = async (model: string, program: string, options = "") => {
    write("model.mjs", model);
    write("node.mjs", program);
    const { out, err } = await run(`test --json --model model.mjs --node-count 1 --concurrency 4 ${options} node.mjs`);
    if (out === "") throw new Error(err);
    const result = JSON.parse(out);
    return { ...result, wrong: result.promises.find(({ verdict }: { verdict: string }) => verdict === "invalid") };
  };
  return { folder, run, write, read, test };
}
