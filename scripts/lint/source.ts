/** Parses the code of the checkout, and finds its imports and exports. All paths are relative to the current folder. */

import { readdirSync, readFileSync } from "node:fs";
import { posix, sep } from "node:path";
import { parse } from "@babel/parser";
import {
  getOuterBindingIdentifiers,
  type Identifier,
  isIdentifier,
  type Node,
  type StringLiteral,
  traverseFast,
} from "@babel/types";

/** The import of another file of the checkout. */
export type Import = { readonly line: number; readonly target: string; readonly names: readonly string[] };

/** `exports` contains `*` if the file passes on all exports of another. */
export type Source = { readonly imports: readonly Import[]; readonly exports: readonly string[] };

/** The TypeScript and JavaScript modules in a folder. */
export function codeIn(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return paths
    .filter((path) => isCode(path) && !path.includes("node_modules"))
    .map((path) => `${folder}/${path.replaceAll(sep, "/")}`);
}

/** Whether `readSource` can parse a file. */
export function isCode(path: string): boolean {
  return /\.(?:tsx?|[cm]js)$/.test(path);
}

/** Parses a file. Calls `visit` for each node of its syntax tree, before the node's children. */
export function readSource(file: string, visit?: (node: Node) => void): Source {
  const imports: Import[] = [];
  const targetOf = (path: string) => posix.join(posix.dirname(file), path);
  const tree = parse(readFileSync(file, "utf8"), {
    sourceType: "module",
    sourceFilename: file,
    createImportExpressions: true,
    attachComment: false,
    plugins: file.endsWith(".tsx") ? ["typescript", "jsx"] : ["typescript"],
  });
  traverseFast(tree, (node) => {
    visit?.(node);
    const specifier = specifierOf(node);
    if (!specifier?.value.startsWith(".")) return;
    const parts = node.type === "ImportDeclaration" ? node.specifiers : [];
    const names = parts.flatMap((part) => (part.type === "ImportSpecifier" ? nameOf(part.imported) : []));
    imports.push({ line: lineOf(specifier), target: targetOf(specifier.value), names });
  });
  for (const { value, loc } of tree.comments ?? []) {
    const [, path] = /^\* @import .* from "(\..*)"/.exec(value) ?? [];
    if (path !== undefined) imports.push({ line: loc?.start.line ?? 1, target: targetOf(path), names: [] });
  }
  return { imports, exports: tree.program.body.flatMap(exportsOf) };
}

/** The module that a node names: in `import`, `export ... from`, `require()`, or `import()` as a value or a type. */
export function specifierOf(node: Node): StringLiteral | null {
  if (node.type === "CallExpression" && isIdentifier(node.callee, { name: "require" })) {
    return node.arguments.find((each) => each.type === "StringLiteral") ?? null;
  }
  const named = "source" in node ? node.source : null;
  return named?.type === "StringLiteral" ? named : null;
}

/** The line on which a node starts. */
export function lineOf(node: Node): number {
  return node.loc?.start.line ?? 1;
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
