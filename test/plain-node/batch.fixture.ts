/**
 * Runs many small programs in one process, under plain Node or in the simulator. A program is the body of an asynchronous function.
 *
 * No result may depend on a duration, so each program is of one of three kinds:
 *
 * - Each step waits for the effects of the last, so one result is possible. Each seed must give it.
 * - It races, and returns the guarantees that it saw broken. As under plain Node, there must be none.
 * - It races, and has few possible results. Some seed must give the real one.
 */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual, promisify } from "node:util";
import * as fc from "fast-check";
import { expect } from "vitest";
import { temporaryFolder, useTemporaryFolder } from "../folders.fixture.ts";
import { testSeed } from "../seed.ts";
import { simulateServer } from "./simulate.fixture.ts";

/** A program whose results differ. */
export type Difference = { readonly program: string; readonly real: unknown; readonly simulated: unknown };

/** How many programs the gate tries, and how many `.ci/full`, which sets `ADRIFT_PROGRAMS=all`. */
export type Counts = { readonly quick: number; readonly thorough: number };

/** A batch must end before the bench gives up on a server that does not listen. */
const programsPerBatch = 100;
const seedsPerBatch = 2;
const reportedMax = 3;

/** The model file of a server that only has to be there. */
export const model = `
  export default { initial: null, step: (state) => ({ state, output: { status: 200 } }) };
  export const generate = () => ({ method: "GET", path: "/" });`;

/** Draws programs, and divides them into batches. */
export async function batchesOf<Program>(
  programs: fc.Arbitrary<Program>,
  { quick, thorough }: Counts,
): Promise<Program[][]> {
  const all = await fc.sample(fc.noBias(programs), {
    numRuns: process.env["ADRIFT_PROGRAMS"] === "all" ? thorough : quick,
  });
  return Array.from({ length: Math.ceil(all.length / programsPerBatch) }, (_, at) =>
    all.slice(at * programsPerBatch, (at + 1) * programsPerBatch),
  );
}

/** The specifier of a file in `library`, as source text. */
export function libraryPath(name: string): string {
  return JSON.stringify(new URL(`library/${name}.fixture.mjs`, import.meta.url).href);
}

/** Fails with the shortest programs that differ. They stand in for shrinking, which would need new processes for each attempt. */
export function expectNone(differences: readonly Difference[]): void {
  const shortest = differences.toSorted((one, other) => one.program.length - other.program.length);
  const texts = shortest
    .slice(0, reportedMax)
    .map(({ program, real, simulated }) =>
      [program, `real:      ${JSON.stringify(real)}`, `simulated: ${JSON.stringify(simulated)}`].join("\n"),
    );
  expect(differences.length, `With ADRIFT_TEST_SEED=${testSeed}:\n\n${texts.join("\n\n")}\n\n`).toBe(0);
}

/** The results that a process has printed. */
export function resultsIn(output: string): unknown[] {
  return Array.from(output.matchAll(/^result (.*)/gm), ([, json = ""]) => JSON.parse(json));
}

/** The comparisons of one test file. Its programs get the exports of a file in `library` as their first argument, `library`. */
export function createComparison(library: string) {
  const folder = useTemporaryFolder();

  const writeBatch = (programs: readonly string[]): void => {
    writeFileSync(
      join(folder, "batch.mjs"),
      `import { runBatch } from ${libraryPath("batch")};
      import * as library from ${libraryPath(library)};
      await runBatch([${programs.map((program) => `async () => {\n${program}\n}`)}]);`,
    );
  };

  const runPlain = async (programs: readonly string[]): Promise<unknown[]> => {
    writeBatch(programs);
    const env = { ...process.env, ADRIFT_DATA: temporaryFolder() };
    const { stdout } = await promisify(execFile)(process.execPath, ["batch.mjs"], { cwd: folder, env });
    const results = resultsIn(stdout);
    expect(results).toHaveLength(programs.length);
    return results;
  };

  const simulate = async (programs: readonly string[], seed: number): Promise<unknown[]> => {
    writeBatch(programs);
    return resultsIn(await simulateServer(folder, "batch.mjs", seed));
  };

  let lastSeed = Math.abs(testSeed);

  /** For programs with only one possible result: each seed must give that of plain Node. */
  const expectSame = async (batches: readonly (readonly string[])[]): Promise<void> => {
    const differences = new Map<string, Difference>();
    for (const programs of batches) {
      const real = await runPlain(programs);
      for (let round = 0; round < seedsPerBatch; round += 1) {
        const simulated = await simulate(programs, ++lastSeed);
        for (const [at, program] of programs.entries()) {
          if (!isDeepStrictEqual(real[at], simulated[at]))
            differences.set(program, { program, real: real[at], simulated: simulated[at] });
        }
      }
    }
    expectNone([...differences.values()]);
  };

  /** For programs with a race: searches the seeds for one that gives the result of plain Node. */
  const expectAmong = async (batches: readonly (readonly string[])[], seedsMax: number): Promise<void> => {
    const differences: Difference[] = [];
    for (const programs of batches) {
      const real = await runPlain(programs);
      let open = programs.map((program, at) => ({ program, real: real[at], simulated: new Set<string>() }));
      for (let round = 0; round < seedsMax && open.length > 0; round += 1) {
        // The programs that are still open fill the batch, and each copy draws other durations.
        const copies = Array.from({ length: Math.ceil((2 * programsPerBatch) / open.length) }, () => open).flat();
        const results = await simulate(
          copies.map(({ program }) => program),
          ++lastSeed,
        );
        for (const [at, { simulated }] of copies.entries()) simulated.add(JSON.stringify(results[at]));
        open = open.filter(({ real, simulated }) => !simulated.has(JSON.stringify(real)));
      }
      differences.push(...open.map((each) => ({ ...each, simulated: [...each.simulated] })));
    }
    expectNone(differences);
  };

  return { expectSame, expectAmong };
}
