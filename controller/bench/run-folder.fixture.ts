/** The working directory of tests that run experiments on real benches. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { useTemporaryFolder } from "../../test/folders.fixture.ts";
import { builtInExperimentNames } from "../base/built-in.ts";
import { condensedExperiment } from "./condensed.fixture.ts";

/** Creates a folder with these files, and each built-in experiment condensed as `NAME.yaml`. It is removed after the tests. */
export function useRunFolder(files: Readonly<Record<string, string>> = {}): string {
  const folder = useTemporaryFolder();
  for (const name of builtInExperimentNames()) writeFileSync(join(folder, `${name}.yaml`), condensedExperiment(name));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}
