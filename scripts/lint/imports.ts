/**
 * Checks the imports in the current folder, and exits with status 1 after a problem. They must follow `modules.ts`, and the imported
 * names must exist: tests are not type-checked, and the gate does not load all of them.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix, sep } from "node:path";
import { parse } from "@babel/parser";
import { getOuterBindingIdentifiers, type Identifier, type Node, type StringLiteral, traverseFast } from "@babel/types";
import { importProblem, sourceFolders } from "./modules.ts";

/** The import of another file of the checkout. */
type Import = { readonly line: number | undefined; readonly target: string; readonly names: readonly string[] };
/** `exports` contains `*` if the file passes on all exports of another. */
type Module = { readonly imports: readonly Import[]; readonly exports: readonly string[] };

const modules = new Map([...sourceFolders, "test"].flatMap(codeIn).map((file) => [file, readModule(file)]));
for (const [file, { imports }] of modules) {
  for (const each of imports) {
    const problem = (file.startsWith("test/") ? null : importProblem(file, each.target)) ?? missingPart(each);
    if (problem === null) continue;
    console.error(`${file}:${each.line}: imports ${each.target}. ${problem}`);
    process.exitCode = 1;
  }
}

function missingPart({ target, names }: Import): string | null {
  const exports = modules.get(target)?.exports;
  if (exports === undefined) return existsSync(target) ? null : "That file does not exist.";
  const missing = exports.includes("*") ? [] : names.filter((name) => !exports.includes(name));
  return missing.length === 0 ? null : `It does not export ${missing.join(", ")}.`;
}

function codeIn(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return paths
    .filter((path) => /\.(?:tsx?|mjs)$/.test(path) && !path.includes("node_modules"))
    .map((path) => `${folder}/${path.replaceAll(sep, "/")}`);
}

function readModule(file: string): Module {
  const imports: Import[] = [];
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
    const parts = node.type === "ImportDeclaration" ? node.specifiers : [];
    const names = parts.flatMap((part) => (part.type === "ImportSpecifier" ? nameOf(part.imported) : []));
    imports.push({ line: specifier.loc?.start.line, target, names });
  });
  return { imports, exports: tree.program.body.flatMap(exportsOf) };
}

function exportsOf(node: Node): readonly string[] {
  if (node.type === "ExportAllDeclaration") return ["*"];
  if (node.type !== "ExportNamedDeclaration") return [];
  const { declaration, specifiers } = node;
  if (!declaration) return specifiers.map(({ exported }) => nameOf(exported));
  if ("id" in declaration && declaration.id?.type === "Identifier") return [declaration.id.name];
  return Object.keys(getOuterBindingIdentifiers(declaration));
}

function nameOf(node: Identifier | StringLiteral): string {
  return node.type === "Identifier" ? node.name : node.value;
}

/** The module that a node names: in `import`, `export ... from`, or `import()` as a value or a type. */
function specifierOf(node: Node): StringLiteral | null {
  const named = node.type === "TSImportType" ? node.argument : "source" in node ? node.source : null;
  return named?.type === "StringLiteral" ? named : null;
}
