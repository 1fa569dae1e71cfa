/** Keeps stored runs out of Git, without a change to any file of the user's. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { orElse } from "../base/file-system.ts";

/** Names only what Adrift stores, since a project may have files of its own in `runs/`. */
const rules = "# Written by Adrift.\n/.gitignore\n/latest\n/????-??-??T??-??-??-*/\n";

/** Makes Git ignore the folder of a run, which is created if missing. @throws the error of `node:fs` */
export function ignoreInGit(run: string): void {
  mkdirSync(run, { recursive: true });
  const file = join(dirname(run), ".gitignore");
  orElse(() => writeFileSync(file, rules, { flag: "wx" }), undefined);
  const isOwn = orElse(() => readFileSync(file, "utf8").includes(rules), false);
  if (!isOwn) writeFileSync(join(run, ".gitignore"), "*\n");
}
