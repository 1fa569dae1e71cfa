/** Changes to a learner's script that only a browser needs, so that WebKit reports the right lines. */

import type { SyntaxNode, Wrapping } from "../../course/diagnosis/instrument.ts";

/** In WebKit, a tail call removes its caller from the stack. Its line is then lost, and an endless recursion never overflows. */
export function preventTailCalls(node: SyntaxNode): readonly Wrapping[] {
  if (node.name !== "ReturnStatement" && node.name !== "ArrowFunction") return [];
  return node
    .getChildren("Expression")
    .flatMap(tailCallsIn)
    .map((call) => ({ node: call, before: "[", after: "][0]" }));
}

/** WebKit reports a misplaced `break` or `continue` at the next token, so that must be on the same line. */
export function encloseJumps(node: SyntaxNode): readonly Wrapping[] {
  return node.name === "BreakStatement" || node.name === "ContinueStatement" ? [{ node, before: "{", after: "}" }] : [];
}

function tailCallsIn(expression: SyntaxNode): readonly SyntaxNode[] {
  if (expression.name === "CallExpression") return [expression];
  const operands = expression.getChildren("Expression");
  if (expression.name === "ParenthesizedExpression") return operands.flatMap(tailCallsIn);
  // `LogicOp` includes the conditional operator.
  const returnsLaterOperand = expression.name === "SequenceExpression" || expression.getChild("LogicOp") !== null;
  return returnsLaterOperand ? operands.slice(1).flatMap(tailCallsIn) : [];
}
