/** The everyday slips of a learner, as changes to the programs of a lab's steps. */

import { parse } from "@babel/parser";
import { isFunction, isIdentifier, type Node, traverseFast } from "@babel/types";
import type { Lab } from "../../controller/course/lab.ts";
import { isExperiment } from "../../controller/course/script/experiment-bundle.ts";
import { readSteps, type Step } from "../../controller/course/steps/read-steps.ts";
import { type Change, type Edit, named, sampleOf } from "../fuzz/changes.ts";
import { excerpt, placeOf, type Source, type Span } from "../fuzz/source.ts";
import { droppedLines } from "./changes.ts";
import { distinctSteps } from "./distinct-steps.ts";

/** One slip in the program of a step. */
export type Slip = Change & { readonly kind: string; readonly step: Step };

type EditFinder = (source: Source) => readonly Edit[];

const slipsInCode: Record<string, EditFinder> = {
  "missing statement": atEachNode(missingStatement),
  "missing handler": atEachNode(missingHandler),
  "misspelt field": atEachNode(misspeltField),
  "swapped arguments": atEachNode(swappedArguments),
  "off by one": atEachNode(offByOne),
};

const slipsInExperiments: Record<string, EditFinder> = {
  "missing line": droppedLines,
  "misspelt field": atEachMatch(/\w+(?=:)/g, misspelt),
  "off by one": atEachMatch(/\d+/g, (number) => String(Number(number) - 1)),
};

/** Draws up to `count` different slips. The kinds take turns, so that the rare ones appear too. */
export function drawSlips(lab: Lab, count: number, seed: number): readonly Slip[] {
  const steps = distinctSteps(readSteps(lab));
  const kinds = Object.entries(isExperiment(lab.file) ? slipsInExperiments : slipsInCode);
  const samples = kinds.map(([kind, findEdits]) => {
    const slips = steps.flatMap((step) => {
      // The path makes the names differ between steps.
      const source = { path: `${lab.name}/${step.page}: ${step.instruction}`, text: step.program };
      return named(source, findEdits(source)).map((change) => ({ ...change, kind, step }));
    });
    return sampleOf(slips, count, seed);
  });
  const turnCount = Math.max(...samples.map(({ length }) => length));
  const turns = Array.from({ length: turnCount }, (_, turn) => samples.flatMap((sample) => sample[turn] ?? []));
  return turns.flatMap((turn) => sampleOf(turn, turn.length, seed)).slice(0, count);
}

/** A slip's step, place and change, in four lines. */
export function slipText(lab: Lab, { name, kind, step, start, original, replacement }: Slip): string {
  return [
    `Lab ${lab.number}, after ${step.page}: ${step.instruction}`,
    `Slip ${name}: ${kind} at ${placeOf({ path: lab.file, text: step.program }, start)}`,
    `    - ${excerpt(original)}`,
    `    + ${excerpt(replacement)}`,
  ].join("\n");
}

function missingStatement(node: Node): readonly Edit[] {
  return node.type === "BlockStatement" ? node.body.map((statement) => replaced(statement, "")) : [];
}

/** Removes an exported function, or a member of the object that it returns. */
function missingHandler(node: Node, text: string): readonly Edit[] {
  if (node.type !== "ExportNamedDeclaration" && node.type !== "ExportDefaultDeclaration") return [];
  const last = node.declaration?.type === "FunctionDeclaration" ? node.declaration.body.body.at(-1) : undefined;
  if (last?.type !== "ReturnStatement" || last.argument?.type !== "ObjectExpression") return [replaced(node, "")];
  return last.argument.properties
    .map(spanOf)
    .map(({ start, end }) => ({ start, end: text[end] === "," ? end + 1 : end, replacement: "" }));
}

function misspeltField(node: Node): readonly Edit[] {
  const isAccess = node.type === "MemberExpression" || node.type === "OptionalMemberExpression";
  if (isAccess && !node.computed && isIdentifier(node.property)) {
    return [replaced(node.property, misspelt(node.property.name))];
  }
  if ((node.type !== "ObjectProperty" && node.type !== "ObjectMethod") || !isIdentifier(node.key)) return [];
  const { name } = node.key;
  const isShorthand = node.type === "ObjectProperty" && node.shorthand;
  return [replaced(node.key, isShorthand ? `${misspelt(name)}: ${name}` : misspelt(name))];
}

/** Swaps two neighbours among the arguments of a call, or the parameters of a function. */
function swappedArguments(node: Node, text: string): readonly Edit[] {
  if (node.type !== "CallExpression" && !isFunction(node)) return [];
  const list: readonly Node[] = isFunction(node) ? node.params : node.arguments;
  return list.flatMap((first, at) => {
    const second = list[at + 1];
    if (second === undefined) return [];
    const replacement = `${textOf(second, text)}, ${textOf(first, text)}`;
    return [{ start: spanOf(first).start, end: spanOf(second).end, replacement }];
  });
}

/** Changes a small number, a length, or the start of a slice. */
function offByOne(node: Node, text: string): readonly Edit[] {
  const shifted = (number: Node) => ["-", "+"].map((sign) => replaced(number, `(${textOf(number, text)} ${sign} 1)`));
  if (node.type === "NumericLiteral" && node.value < 100) return shifted(node);
  if (node.type === "MemberExpression" && /\.(?:length|size)$/.test(textOf(node, text))) return shifted(node);
  if (node.type !== "CallExpression" || !/\.sp?lice$/.test(textOf(node.callee, text))) return [];
  const [from] = node.arguments;
  return isIdentifier(from) ? shifted(from) : [];
}

/** Doubles the last letter. */
function misspelt(name: string): string {
  return `${name}${name.at(-1)}`;
}

function atEachNode(editsOf: (node: Node, text: string) => readonly Edit[]): EditFinder {
  return ({ text }) => {
    const edits: Edit[] = [];
    traverseFast(parse(text, { sourceType: "module", plugins: ["typescript"] }), (node) => {
      edits.push(...editsOf(node, text));
    });
    return edits;
  };
}

function atEachMatch(pattern: RegExp, change: (match: string) => string): EditFinder {
  return ({ text }) =>
    Array.from(text.matchAll(pattern), ({ 0: match, index }) => {
      return { start: index, end: index + match.length, replacement: change(match) };
    });
}

function replaced(node: Node, replacement: string): Edit {
  return { ...spanOf(node), replacement };
}

function spanOf({ start, end }: Node): Span {
  return { start: start ?? 0, end: end ?? 0 };
}

function textOf(node: Node, text: string): string {
  const { start, end } = spanOf(node);
  return text.slice(start, end);
}
