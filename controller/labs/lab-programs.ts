/** Reads the programs in a lab's folder, of which some are patches of the model answer. */

import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Lab } from "./lab.ts";
import { applyPatch } from "./patch.ts";

/**
 * The text of a program. A patch, such as `wrong/votes-twice.patch`, is applied to the model answer, or to the
 * program in its line `# changes: right/read-index.patch`. A missing file, such as `steps/restart/raft.py`, is made from
 * `steps/restart/raft.py.patch` and `answer/raft.py`.
 */
export function readProgram({ path, file }: Pick<Lab, "path" | "file">, name: string): string {
  const textOf = (relative: string) => readFileSync(join(path, relative), "utf8");
  if (name.endsWith(".patch")) {
    const [, base = `answer/${file}`] = /^# changes: (\S+)/m.exec(textOf(name)) ?? [];
    return applyPatch(readProgram({ path, file }, base), textOf(name));
  }
  if (existsSync(join(path, name))) return textOf(name);
  return applyPatch(textOf(`answer/${basename(name)}`), textOf(`${name}.patch`));
}
