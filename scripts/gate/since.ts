/**
 * `since.ts COMMIT` prints the part and the path of each slow or system test of the gate that the changes since that commit can
 * affect. If the whole gate must run, it prints the reason to standard error, and exits with status 1.
 */

import { execFileSync } from "node:child_process";
import { selectTests } from "./selection.ts";

const [commit = "HEAD"] = process.argv.slice(2);
// Without --no-renames, a file that has moved to another module would count only for that one.
const modified = pathsFromGit("diff", "-z", "--name-only", "--no-renames", commit, "--");
const added = pathsFromGit("ls-files", "-z", "--others", "--exclude-standard");
const selection = selectTests([...modified, ...added]);
if (selection.kind === "all") {
  console.error(`${selection.because} has changed, and the import rules do not show what depends on it.`);
  process.exitCode = 1;
} else {
  for (const { part, file } of selection.tests) console.log(`${part} ${file}`);
}

function pathsFromGit(...args: readonly string[]): readonly string[] {
  return execFileSync("git", args, { encoding: "utf8" }).split("\0").slice(0, -1);
}
