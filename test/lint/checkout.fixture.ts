/** A small checkout for the linters. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { sourceFolders } from "../../scripts/lint/modules.ts";

/** Writes files, given as paths with their text, and creates the top folders of a checkout. */
export function writeCheckout(folder, files) {
  for (const top of [...sourceFolders, "test"]) mkdirSync(join(folder, top));
  for (const [path, text] of files) {
    mkdirSync(join(folder, dirname(path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** Runs the part of `npm run lint` that follows Biome. */
export function checkHouseRules(cwd) {
  const command = fileURLToPath(new URL("../../scripts/lint/main.ts", import.meta.url));
  return spawnSync(process.execPath, [command], { cwd, encoding: "utf8" });
}
