/** Checks all imports of the current folder's source against `rooms.ts`, and exits with status 1 if one is forbidden. */

import { readdirSync, readFileSync } from "node:fs";
import { posix, sep } from "node:path";
import { parse } from "@babel/parser";
import { type Node, type StringLiteral, traverseFast } from "@babel/types";
import { importProblem, sourceFolders } from "./rooms.ts";

const problems = sourceFolders.flatMap(codeIn).flatMap(problemsIn);
for (const problem of problems) console.error(problem);
if (problems.length > 0) process.exitCode = 1;

function codeIn(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return paths.filter((path) => /\.(?:tsx?|mjs)$/.test(path)).map((path) => `${folder}/${path.replaceAll(sep, "/")}`);
}

function problemsIn(file: string): string[] {
  const found: string[] = [];
  const tree = parse(readFileSync(file, "utf8"), {
    sourceType: "module",
    sourceFilename: file,
    createImportExpressions: true,
    plugins: file.endsWith(".tsx") ? ["typescript", "jsx"] : ["typescript"],
  });
  traverseFast(tree, (node) => {
    const specifier = specifierOf(node);
    if (!specifier?.value.startsWith(".")) return;
    const target = posix.join(posix.dirname(file), specifier.value);
    const problem = importProblem(file, target);
    if (problem !== null) found.push(`${file}:${specifier.loc?.start.line}: imports ${target}. ${problem}`);
  });
  return found;
}

/** The module that a node names: in `import`, `export ... from`, or `import()` as a value or a type. */
function specifierOf(node: Node): StringLiteral | null {
  const named = node.type === "TSImportType" ? node.argument : "source" in node ? node.source : null;
  return named?.type === "StringLiteral" ? named : null;
}
