// `node bundle.mjs [FOLDER]` writes the programs of a board and a broker to `dist`, or to another folder.
import { statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { bundlePrograms } from "./scripts/programs.mjs";

const folder = resolve(process.argv[2] ?? join(import.meta.dirname, "dist"));
for (const file of Object.values(await bundlePrograms(folder))) {
  process.stdout.write(`${relative(".", file)}: ${statSync(file).size} bytes\n`);
}
