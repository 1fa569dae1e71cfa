/** The source files that a campaign is measured on, and the assertions in them. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "@babel/parser";
import { type CatchClause, isIdentifier, type Node, traverseFast } from "@babel/types";

export const root = fileURLToPath(new URL("../../", import.meta.url));

/** `path` is relative to the root of the checkout. */
export type Source = { readonly path: string; readonly text: string };

/** A part of a text: the offset of its first character, and the offset after its last. */
export type Span = { readonly start: number; readonly end: number };

/** The folders on which campaigns are measured. */
export const measuredFolders = [
  "device/raft",
  "device/raft/more-rules",
  "device/raft/pull",
  "device/raft/push",
  "device/replica",
  "device/replica/data-directory",
  "device/storage",
];

/** The product code directly in these folders, without the texts of transcripts. */
export function sourcesOf(folders: readonly string[]): readonly Source[] {
  return folders
    .flatMap((folder) => readdirSync(join(root, folder)).map((name) => `${folder}/${name}`))
    .filter((path) => path.endsWith(".ts") && !/(\.test|\.fixture|\.suite|\/describe)\.ts$/.test(path))
    .toSorted()
    .map((path) => ({ path, text: readFileSync(join(root, path), "utf8") }));
}

export function contains(outer: Span, inner: Span): boolean {
  return outer.start <= inner.start && inner.end <= outer.end;
}

/** The offset of a position. Lines count from 1, columns from 0. */
export function offsetOf(text: string, line: number, column: number): number {
  return text.split("\n", line - 1).reduce((offset, each) => offset + each.length + 1, column);
}

/** A place as `file:line`. */
export function placeOf({ path, text }: Source, offset: number): string {
  return `${path}:${text.slice(0, offset).split("\n").length}`;
}

/** Code on one line, without comments, and shortened. */
export function excerpt(code: string): string {
  const line = code.replace(/^\s*\/\/.*$/gm, "").replace(/\s+/g, " ");
  return line.length > 140 ? `${line.slice(0, 137)}...` : line;
}

/** The assertions of a file: whole statements, and the parts of them that run only if the assertion fails. */
export function assertionsOf({ text }: Source): { readonly whole: readonly Span[]; readonly failing: readonly Span[] } {
  const whole: Node[] = [];
  const failing: Node[] = [];
  traverseFast(parse(text, { sourceType: "module", plugins: ["typescript"] }), (node) => {
    if (node.type === "CallExpression" && isAssertInvariant(node.callee)) {
      whole.push(node);
      failing.push(...node.arguments.slice(1));
    } else if (node.type === "FunctionDeclaration" && isAssertInvariant(node.id)) {
      whole.push(node);
    } else if (node.type === "IfStatement" && isFailure(node.consequent)) {
      failing.push(node.consequent);
      if (!node.alternate) whole.push(node);
    } else if (node.type === "CatchClause" && catchesOnlyViolations(node)) {
      failing.push(node.body);
    } else if (isFailure(node)) {
      whole.push(node);
      failing.push(node);
    }
  });
  const spanOf = ({ start, end }: Node): Span => ({ start: start ?? 0, end: end ?? 0 });
  return { whole: whole.map(spanOf), failing: failing.map(spanOf) };
}

function isAssertInvariant(name: Node | null | undefined): boolean {
  return name?.type === "Identifier" && name.name === "assertInvariant";
}

/** Whether a `catch (error)` begins with `if (!(error instanceof InvariantViolation)) throw error;`. */
function catchesOnlyViolations({ param, body }: CatchClause): boolean {
  const [first] = body.body;
  if (!isIdentifier(param) || first?.type !== "IfStatement") return false;
  const { test, consequent } = first;
  const negated = test.type === "UnaryExpression" && test.operator === "!" ? test.argument : null;
  return (
    negated?.type === "BinaryExpression" &&
    negated.operator === "instanceof" &&
    isIdentifier(negated.left, { name: param.name }) &&
    isIdentifier(negated.right, { name: "InvariantViolation" }) &&
    consequent.type === "ThrowStatement"
  );
}

/** Whether this code only reports an impossible state: it throws, the compiler excludes it, or it builds such an error. */
function isFailure(node: Node | null | undefined): boolean {
  switch (node?.type) {
    case "ThrowStatement":
      return true;
    case "TSSatisfiesExpression":
      return node.typeAnnotation.type === "TSNeverKeyword";
    case "NewExpression":
      return node.callee.type === "Identifier" && node.callee.name === "RangeError";
    case "ClassDeclaration":
      return node.superClass?.type === "Identifier" && ["Error", "InvariantViolation"].includes(node.superClass.name);
    case "ExpressionStatement":
      return isFailure(node.expression);
    case "ReturnStatement":
      return isFailure(node.argument);
    case "SwitchCase":
      return isFailure(node.consequent[0]);
    case "BlockStatement":
      return isFailure(node.body.find(({ type }) => type !== "VariableDeclaration"));
    default:
      return false;
  }
}
