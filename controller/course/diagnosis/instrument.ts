/** Inserts code into a learner's script, so that endless loops end and errors have a line. Lines stay where they are. */

import { parser } from "@lezer/javascript";
import { throwHook } from "../script/places.ts";
import { loopGuard } from "./limits.ts";

/** A node of a script's syntax tree. */
export type SyntaxNode = ReturnType<typeof parser.parse>["topNode"];
/** Text to insert on both sides of a node. */
export type Wrapping = {
  readonly node: Pick<SyntaxNode, "from" | "to">;
  readonly before: string;
  readonly after: string;
};
/** Text to insert at an offset. */
export type Insertion = { readonly at: number; readonly text: string };
/** Returns what to wrap for one node of the script, outer parts first. */
type Rewrite = (node: SyntaxNode) => readonly Wrapping[];

/** A longer script would take seconds to parse. */
export const lengthMax = 1_000_000;

/** A script that the parser does not fully understand stays unchanged, and its loops are left to the watchdog. */
export function instrument(code: string): string {
  return withInsertions(code, insertionsFor(code, [guardLoop, hookThrow, preventTailCalls]) ?? []);
}

/** What the rewrites insert, in order; `null` if the script is too long, or the parser does not fully understand it. */
export function insertionsFor(code: string, rewrites: readonly Rewrite[]): readonly Insertion[] | null {
  if (code.length > lengthMax) return null;
  const wrappings: Wrapping[] = [];
  const cursor = parser.parse(code).cursor();
  do {
    if (cursor.type.isError) return null;
    wrappings.push(...rewrites.flatMap((rewrite) => rewrite(cursor.node)));
  } while (cursor.next());
  // The sort is stable: at one offset, inner parts close first, and then outer parts open first.
  return [
    ...wrappings.toReversed().map(({ node, after }) => ({ at: node.to, text: after })),
    ...wrappings.map(({ node, before }) => ({ at: node.from, text: before })),
  ].sort((one, other) => one.at - other.at);
}

/** The script with insertions, which must be in order. */
export function withInsertions(code: string, insertions: readonly Insertion[]): string {
  const pieces = insertions.map(({ at, text }, index) => code.slice(insertions[index - 1]?.at, at) + text);
  return pieces.join("") + code.slice(insertions.at(-1)?.at);
}

/** Makes a loop count its iterations, and call the guard. */
function guardLoop(loop: SyntaxNode): readonly Wrapping[] {
  if (!/^(?:For|While|Do)Statement$/.test(loop.name)) return [];
  const body = loop.name === "DoStatement" ? loop.getChild("Statement") : loop.lastChild;
  if (body === null) return [];
  // A label must stay directly before its loop.
  let whole = loop;
  while (whole.parent?.name === "LabeledStatement") whole = whole.parent;
  const guard = `if(++adriftCount%${loopGuard.every}===0)${loopGuard.name}(${loop.from},adriftCount);`;
  return [
    { node: whole, before: "{let adriftCount=0;", after: "}" },
    { node: body, before: `{${guard}`, after: "}" },
  ];
}

function hookThrow(node: SyntaxNode): readonly Wrapping[] {
  const thrown = node.name === "ThrowStatement" ? node.getChild("Expression") : null;
  return thrown === null ? [] : [{ node: thrown, before: ` ${throwHook}((`, after: "))" }];
}

/** In WebKit, a tail call removes its caller from the stack. Its line is then lost, and an endless recursion never overflows. */
function preventTailCalls(node: SyntaxNode): readonly Wrapping[] {
  if (node.name !== "ReturnStatement" && node.name !== "ArrowFunction") return [];
  return node
    .getChildren("Expression")
    .flatMap(tailCallsIn)
    .map((call) => ({ node: call, before: "[", after: "][0]" }));
}

function tailCallsIn(expression: SyntaxNode): readonly SyntaxNode[] {
  if (expression.name === "CallExpression") return [expression];
  const operands = expression.getChildren("Expression");
  if (expression.name === "ParenthesizedExpression") return operands.flatMap(tailCallsIn);
  // `LogicOp` includes the conditional operator.
  const returnsLaterOperand = expression.name === "SequenceExpression" || expression.getChild("LogicOp") !== null;
  return returnsLaterOperand ? operands.slice(1).flatMap(tailCallsIn) : [];
}
