/**
 * Checks the house rules for the code in the current folder, in one pass, and exits with status 1 after a problem. Pure modules must
 * follow `purity.ts`, and imports `modules.ts`. Imported names must exist: tests are not type-checked, and the gate does not load all of them.
 */

import { existsSync } from "node:fs";
import { importProblem, isPure, sourceFolders } from "./modules.ts";
import { createPurityCheck } from "./purity.ts";
import { codeIn, type Import, lineOf, readSource, type Source } from "./source.ts";

const sources = new Map([...sourceFolders, "test"].flatMap(codeIn).map((file) => [file, readAndCheckPurity(file)]));
for (const [file, { imports }] of sources) {
  for (const each of imports) {
    const problem = (file.startsWith("test/") ? null : importProblem(file, each.target)) ?? missingPart(each);
    if (problem !== null) report(file, each.line, `imports ${each.target}. ${problem}`);
  }
}

function readAndCheckPurity(file: string): Source {
  if (!isPure(file)) return readSource(file);
  const problemOf = createPurityCheck(file);
  return readSource(file, (node) => {
    const problem = problemOf(node);
    if (problem !== null) report(file, lineOf(node), `is not pure. ${problem}`);
  });
}

function missingPart({ target, names }: Import): string | null {
  const exports = sources.get(target)?.exports;
  if (exports === undefined) return existsSync(target) ? null : "That file does not exist.";
  // Only the exports of ES modules are parsed. The compiler checks those of CommonJS.
  if (target.endsWith(".cjs")) return null;
  const missing = exports.includes("*") ? [] : names.filter((name) => !exports.includes(name));
  return missing.length === 0 ? null : `It does not export ${missing.join(", ")}.`;
}

function report(file: string, line: number, problem: string): void {
  console.error(`${file}:${line}: ${problem}`);
  process.exitCode = 1;
}
