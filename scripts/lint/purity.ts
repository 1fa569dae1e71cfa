/** The syntax that a pure module may not use. `biome.json` forbids globals such as `Date`, because that takes an analysis of scopes. */

import { isFunction, isIdentifier, isMemberExpression, isOptionalMemberExpression, type Node } from "@babel/types";
import { specifierOf } from "./source.ts";

/** The constants of `Math`, and the functions whose result is the same in every JavaScript engine. */
const exactMath = /^(?:abs|ceil|clz32|floor|fround|imul|max|min|round|sign|sqrt|trunc|[A-Z0-9_]+)$/;

/** Returns a function that says why a node of this file is not pure, or `null`. It must see each node before the node's children. */
export function createPurityCheck(file: string): (node: Node) => string | null {
  /** The `Math` of the latest `Math.name`, which is the next node to be visited. */
  let checkedMath: Node | null = null;
  return (node) => {
    const member = staticMemberOf(node);
    if (member !== null && isIdentifier(member.object, { name: "Math" })) {
      checkedMath = member.object;
      return mathProblem(member.name);
    }
    if (node !== checkedMath && isIdentifier(node, { name: "Math" })) {
      return "Write Math.name, so that the linter can see whether the function is exact.";
    }
    return driftProblem(node) ?? waitingProblem(node) ?? packageProblem(node, file);
  };
}

function mathProblem(name: string): string | null {
  if (name === "random") return "Randomness is an input: take a generator of device/random.ts from the caller.";
  return exactMath.test(name) ? null : `JavaScript engines round Math.${name} differently. Use exact arithmetic.`;
}

/** A seed must give the same run on every machine and in every browser, so no result may depend on the engine or the locale. */
function driftProblem(node: Node): string | null {
  if ("operator" in node && (node.operator === "**" || node.operator === "**=")) {
    return "JavaScript engines round a power differently. Multiply instead.";
  }
  const name = staticMemberOf(node)?.name ?? "";
  if (!/^(?:localeCompare|toLocale\w+)$/.test(name)) return null;
  return `The result of ${name} depends on the machine's language. Compare and print without a locale.`;
}

/** Without promises the simulator is one synchronous loop, which can try any order of completions. */
function waitingProblem(node: Node): string | null {
  const waits =
    node.type === "AwaitExpression" ||
    node.type === "ImportExpression" ||
    (node.type === "ForOfStatement" && node.await) ||
    (isFunction(node) && node.async === true);
  return waits ? "A pure module never waits. Return an effect, and take its completion as a later input." : null;
}

/** Pure modules also run in a browser. So do zod and yaml, which read the files that people write. */
function packageProblem(node: Node, file: string): string | null {
  const name = specifierOf(node)?.value;
  if (name === undefined || name.startsWith(".")) return null;
  const readsFiles = /^(?:hardware|device\/spelling)\/[^/]+$/.test(file);
  if (readsFiles && ["yaml", "zod", "zod/v4/core"].includes(name)) return null;
  return `A pure module imports no package and nothing of Node. Use "${name}" in device/board or controller.`;
}

/** The parts of `object.name` or `object?.name`. */
function staticMemberOf(node: Node): { readonly object: Node; readonly name: string } | null {
  if (!isMemberExpression(node) && !isOptionalMemberExpression(node)) return null;
  return !node.computed && isIdentifier(node.property) ? { object: node.object, name: node.property.name } : null;
}
