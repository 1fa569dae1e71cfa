/** Reads the programs in a lab's folder, of which some are patches of the model answer. */

import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Lab } from "./lab.ts";
import { applyPatch } from "./patch.ts";

type LabFiles = Pick<Lab, "path" | "file" | "continues">;

/**
 * The text of a program. A patch, such as `wrong/votes-twice.patch`, is applied to the model answer, or to the
 * program in its line `# changes: right/read-index.patch`. A missing file, such as `steps/restart/raft.py`, is made from
 * `steps/restart/raft.py.patch` in the same way.
 */
export function readProgram(lab: LabFiles, name: string): string {
  const path = name.startsWith("start/") ? join(startFolderOf(lab), basename(name)) : join(lab.path, name);
  const isPatch = name.endsWith(".patch");
  if (!isPatch && existsSync(path)) return readFileSync(path, "utf8");
  const patch = readFileSync(isPatch ? path : `${path}.patch`, "utf8");
  const [, base = `answer/${isPatch ? lab.file : basename(name)}`] = /^# changes: (\S+)/m.exec(patch) ?? [];
  return applyPatch(readProgram(lab, base), patch);
}

/** The folder with a lab's starting files. A lab that continues another has none of its own. */
export function startFolderOf({ path, continues }: LabFiles): string {
  return join(path, continues === undefined ? "." : `../${continues.lab}`, "start");
}

const endings = { typescript: "ts", python: "py", go: "go" } as const;

/** A language in which labs 19 and 23 have starting files and model answers. */
export type Language = keyof typeof endings;

/** The name of a lab's file in a language. */
export function fileIn(language: Language, { file }: Pick<Lab, "file">): string {
  return file.replace(/ts$/, endings[language]);
}

/** The command that starts a lab's file in a language. */
export function commandIn(language: Language, lab: Pick<Lab, "file">): readonly string[] {
  return [...(language === "python" ? ["python3"] : []), fileIn(language, lab)];
}
