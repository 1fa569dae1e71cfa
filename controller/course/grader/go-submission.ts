/** Builds a submission in Go. The compiler runs outside the sandbox, so it gets only the submission's own sources. */

import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { isWithin } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import { buildGo, foreignSettings, type GoProgram } from "../../tester/programs/go-build.ts";
import { findGo, goVersionMin, MissingGo } from "../../tester/programs/go-tool.ts";
import { readText } from "../work/code-file.ts";
import { Workspace } from "../workspace.ts";
import type { Submission } from "./submissions.ts";

/**
 * Copies the sources into the empty folder `copy`, and builds them there. The learner's `go.mod` stays behind, since it can name
 * any folder of this machine.
 */
export function buildSubmission(path: string, copy: string, sources: readonly string[]): GoProgram {
  if (!sources.every((source) => isWithin(source, path)))
    throw new UserError("The Go files must be in the lab's folder.");
  copySources(path, copy);
  const [, name = "raft"] = /^module\s+([\w./-]+)\s*$/m.exec(readText(join(path, "go.mod")) ?? "") ?? [];
  writeModule(copy, name);
  return buildGo(
    sources.map((source) => join(copy, relative(path, source))),
    { isForeign: true },
  );
}

/** Why this machine cannot build those of the labs that are in Go; `null` if it can, or if none is. */
export function whyNoGo(labs: Submission["labs"], scratch: string): string | null {
  const { lab } = labs.find(({ lab, path }) => new Workspace(lab, path).goFolder !== null) ?? {};
  if (lab?.anyLanguage === undefined) return null;
  const folder = mkdtempSync(join(scratch, "go-"));
  writeModule(folder, "raft");
  try {
    findGo(folder, [join(lab.path, lab.anyLanguage.goLibrary)], foreignSettings);
    return null;
  } catch (error) {
    if (!(error instanceof MissingGo)) throw error;
    return error.message;
  }
}

function writeModule(folder: string, name: string): void {
  writeFileSync(join(folder, "go.mod"), `module ${name}\n\ngo ${goVersionMin}\n`);
}

/** Links are left out. */
function copySources(folder: string, copy: string): void {
  mkdirSync(copy, { recursive: true });
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const [from, to] = [join(folder, entry.name), join(copy, entry.name)];
    if (entry.isDirectory() && !/^\.|^runs$/.test(entry.name)) copySources(from, to);
    else if (entry.isFile() && entry.name.endsWith(".go")) copyFileSync(from, to);
  }
}
