/** The working directory of tests that run experiments on real benches. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { readyExperimentNames } from "../base/ready.ts";
import { condensedExperiment } from "./condensed.fixture.ts";

/** Creates a folder with these files, and each ready experiment condensed as `NAME.yaml`. It is removed after the tests. */
export function useRunFolder(files: Readonly<Record<string, string>> = {}): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-experiments-")));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  for (const name of readyExperimentNames()) writeFileSync(join(folder, `${name}.yaml`), condensedExperiment(name));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}
