/**
 * Writes the JSON Schemas of `bench.yaml` and `experiment.yaml` for editors. With `--check`, only verifies that the
 * files are up to date, and exits with 1 if not.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { experimentJsonSchema } from "../controller/experiment/file/schema.ts";
import { benchJsonSchema } from "../hardware/schema.ts";

const schemas = [
  { file: new URL("../hardware/bench.schema.json", import.meta.url), text: benchJsonSchema() },
  { file: new URL("../controller/experiment/experiment.schema.json", import.meta.url), text: experimentJsonSchema() },
];

if (process.argv.includes("--check")) {
  for (const { file, text } of schemas) {
    if (readFileSync(file, "utf8") === text) continue;
    process.stderr.write(`${file.pathname} is out of date. Run: npm run schema\n`);
    process.exitCode = 1;
  }
} else {
  for (const { file, text } of schemas) writeFileSync(file, text);
}
