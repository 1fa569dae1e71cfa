/** Mechanical changes to the model answer of a lab. */

import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { parse } from "@babel/parser";
import { traverseFast } from "@babel/types";
import { isExperiment } from "../../controller/course/script/experiment-bundle.ts";
import { type Change, changesOf, type Edit, named } from "../fuzz/changes.ts";
import type { Source } from "../fuzz/source.ts";

/** For TypeScript: Stryker's changes, and the slips that it lacks. For an experiment: each line is dropped. */
export async function changesOfAnswer(source: Source): Promise<readonly Change[]> {
  if (isExperiment(source.path)) return named(source, droppedLines(source));
  if (source.path.endsWith(".py")) return named(source, pythonEdits(source));
  return [...(await changesOf(source)), ...named(source, slips(source))];
}

/** A statement is dropped, a number is off by one, or a callback runs at once instead of after the answer. */
function slips({ text }: Source): readonly Edit[] {
  const edits: Edit[] = [];
  const textOf = ({ start, end }: { start?: number | null; end?: number | null }) => text.slice(start ?? 0, end ?? 0);
  traverseFast(parse(text, { sourceType: "module", plugins: ["typescript"] }), (node) => {
    const replace = (replacement: string) => edits.push({ start: node.start ?? 0, end: node.end ?? 0, replacement });
    if (node.type === "ExpressionStatement" || node.type === "ForOfStatement") replace(";");
    if (node.type === "NumericLiteral") for (const step of [-1, 1]) replace(`(${node.value + step})`);
    if (node.type !== "CallExpression") return;
    const last = node.arguments.at(-1);
    const isCallback = last?.type === "ArrowFunctionExpression" && last.params.length === 0;
    if (last === undefined || !(isCallback || textOf(last) === "then")) return;
    const given = [...node.arguments.slice(0, -1).map(textOf), "() => {}"];
    replace(`void [${textOf(node.callee)}(${given.join(", ")}), (${textOf(last)})()]`);
  });
  return edits;
}

function pythonEdits({ text }: Source): readonly Edit[] {
  const script = fileURLToPath(new URL("changes.py", import.meta.url));
  return JSON.parse(execFileSync("python3", [script], { input: text, encoding: "utf8" }));
}

/** Removes each line of an experiment that is not a comment. */
export function droppedLines({ text }: Source): readonly Edit[] {
  return Array.from(text.matchAll(/^ *[^#\s].*$/gm), ({ 0: line, index }) => {
    return { start: index, end: index + line.length, replacement: "" };
  });
}
