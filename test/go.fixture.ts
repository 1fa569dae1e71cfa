/** The Go that the tests of concurrent nodes use. */

import { spawnSync } from "node:child_process";
import { delimiter } from "node:path";
import { fileURLToPath } from "node:url";

/** `.ci/run` installs it there, because Debian's is too old. */
const installed = fileURLToPath(new URL("../node_modules/.cache/go/bin", import.meta.url));

/** Puts that Go first on the path. Returns whether tests must be skipped, as `lacks` does. */
export function lacksRecentGo(): boolean {
  process.env["PATH"] = [installed, process.env["PATH"]].join(delimiter);
  if (process.env["CI"] !== undefined || spawnSync("go", ["list", "testing/synctest"]).status === 0) return false;
  process.stderr.write("Tests that need Go 1.25 are skipped.\n");
  return true;
}
