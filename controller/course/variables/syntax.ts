/** Questions about the syntax tree of a script. */

import type { SyntaxNode } from "../diagnosis/instrument.ts";

/** Whether a node is a function of any kind, or a method of a class or an object. */
export function isFunction(node: SyntaxNode): boolean {
  return /^(?:Function\w+|ArrowFunction|MethodDeclaration)$/.test(node.name) || isObjectMethod(node);
}

function isObjectMethod(node: SyntaxNode): boolean {
  return node.name === "Property" && node.getChild("ParamList") !== null;
}

/** Whether a node is a function that is written as a value. */
export function isFunctionValue(node: SyntaxNode | null | undefined): boolean {
  return node?.name === "ArrowFunction" || node?.name === "FunctionExpression";
}

/** The children of a node, without comments. */
export function childrenOf(node: SyntaxNode): readonly SyntaxNode[] {
  const children: SyntaxNode[] = [];
  for (let child = node.firstChild; child !== null; child = child.nextSibling) {
    if (!child.type.isSkipped) children.push(child);
  }
  return children;
}

/** The block of a function, or the expression that it returns. */
export function bodyOf(fn: SyntaxNode): SyntaxNode {
  return childrenOf(fn).at(-1) ?? fn;
}

/** The nodes below `node` that pass `test`, in order. Those inside such a node are left out. */
export function outermost(node: SyntaxNode, test: (inner: SyntaxNode) => boolean): readonly SyntaxNode[] {
  return childrenOf(node).flatMap((child) => (test(child) ? child : outermost(child, test)));
}

/** The nearest node around `node` that passes `test`. */
export function enclosing(node: SyntaxNode, test: (outer: SyntaxNode) => boolean): SyntaxNode | null {
  let outer = node.parent;
  while (outer !== null && !test(outer)) outer = outer.parent;
  return outer;
}

/** The names that a declaration, a list of parameters or the head of a loop defines. */
export function definitionsIn(node: SyntaxNode): readonly SyntaxNode[] {
  return childrenOf(node).flatMap((child) => {
    if (child.name === "VariableDefinition") return child;
    return /Pattern|^VariableDeclaration$/.test(child.name) ? definitionsIn(child) : [];
  });
}

/** The expression after the `=` of a definition, if it has one. */
export function initializerOf(definition: SyntaxNode): SyntaxNode | null {
  const next = definition.nextSibling;
  return next?.name === "Equals" ? next.nextSibling : null;
}

/** The names that the functions inside a node mention, including `this`. A name that they define anew also counts. */
export function capturedIn(node: SyntaxNode, code: string): ReadonlySet<string> {
  const isName = ({ name, nextSibling }: SyntaxNode) =>
    name === "VariableName" || name === "this" || (name === "PropertyDefinition" && nextSibling === null);
  const functions = isFunction(node) ? [node] : outermost(node, isFunction);
  return new Set(functions.flatMap((fn) => outermost(fn, isName)).map(({ from, to }) => code.slice(from, to)));
}

/** The name of a function, or of what it is assigned to; `null` for a callback. */
export function nameOfFunction(fn: SyntaxNode, code: string): string | null {
  const isKey = ({ name }: SyntaxNode) => /Definition$|^String$/.test(name);
  const sign = fn.prevSibling;
  const target = sign?.name === "Equals" || (sign?.name === ":" && fn.parent?.name === "Property");
  const own = fn.name === "ArrowFunction" ? undefined : childrenOf(fn).find(isKey);
  const name = own ?? (target ? sign.prevSibling : null);
  return name === null ? null : code.slice(name.from, name.to).replaceAll(/^["']|["']$/g, "");
}
