/** Compiles a learner's TypeScript in the browser. */

import { parser } from "@lezer/javascript";
import { type Transform, transform } from "sucrase";
import { instrument, lengthMax } from "../../course/diagnosis/instrument.ts";
import type { Bundle, Mistake } from "../../course/script/learner.ts";
import { encloseJumps, preventTailCalls } from "./webkit-rewrites.ts";

/** Strips the types, and converts imports and exports to CommonJS. Preserves line numbers. */
export function translate(file: string, source: string): Bundle | Mistake {
  try {
    const code = convert(splitExports(convert(source, "typescript")), "imports");
    return { code: instrument(code, [preventTailCalls, encloseJumps]), map: sameLines(file, code) };
  } catch (error) {
    // Only the parser throws, and its errors have a position.
    const { message, loc } = error as SyntaxError & { readonly loc?: { readonly line: number } };
    if (loc === undefined) throw error;
    const problem = message.replace(/^Error transforming \w*: /, "").replace(/ \(\d+:\d+\)$/, "");
    return { problem: `${problem}.`, place: `${file}:${loc.line}` };
  }
}

function convert(code: string, step: Transform): string {
  return transform(code, { transforms: [step], disableESTransforms: true }).code;
}

/** Gives each variable of `export const a = 1, b = 2` its own statement, because Sucrase declares only the first. */
function splitExports(code: string): string {
  if (code.length > lengthMax) return code;
  const statements = parser.parse(code).topNode.getChildren("ExportDeclaration");
  const commas = statements.flatMap((statement) => statement.getChild("VariableDeclaration")?.getChildren(",") ?? []);
  return commas.reduceRight((text, { from, to, parent }) => {
    return `${text.slice(0, from)}; export ${parent?.firstChild?.name} ${text.slice(to)}`;
  }, code);
}

/** A source map that maps each line to itself. */
function sameLines(file: string, code: string): string {
  const mappings = `AAAA${";AACA".repeat(code.split("\n").length - 1)}`;
  return JSON.stringify({ version: 3, sources: [file], names: [], mappings });
}
