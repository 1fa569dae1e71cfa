/** Compiles a learner's TypeScript in the browser. */

import { javascriptLanguage } from "@codemirror/lang-javascript";
import { transform } from "sucrase";
import type { Bundle, Mistake } from "../../labs/learner.ts";
import { loopGuard } from "./loop-guard.ts";

/** Strips the types, and converts imports and exports to CommonJS. Preserves line numbers. */
export function translate(file: string, source: string): Bundle | Mistake {
  try {
    const { code } = transform(source, { transforms: ["typescript", "imports"], disableESTransforms: true });
    return { code: guardLoops(code), map: sameLines(file, code) };
  } catch (error) {
    // Only the parser throws, and its errors have a position.
    const { message, loc } = error as SyntaxError & { readonly loc?: { readonly line: number } };
    if (loc === undefined) throw error;
    const problem = message.replace(/^Error transforming \w*: /, "").replace(/ \(\d+:\d+\)$/, "");
    return { problem: `${problem}.`, place: `${file}:${loc.line}` };
  }
}

/** Inserts a call to the guard into the body of every loop. */
function guardLoops(code: string): string {
  const added: { readonly at: number; readonly text: string }[] = [];
  javascriptLanguage.parser.parse(code).iterate({
    enter({ name, node }) {
      if (!/^(?:For|While|Do)Statement$/.test(name)) return;
      const body = name === "DoStatement" ? node.firstChild?.nextSibling : node.lastChild;
      if (body == null || body.type.isError) return;
      added.push({ at: body.from, text: `{${loopGuard}();` }, { at: body.to, text: "}" });
    },
  });
  const pieces: string[] = [];
  let end = 0;
  // The sort is stable: at equal offsets, an outer loop's text stays ahead of an inner loop's.
  for (const { at, text } of added.sort((a, b) => a.at - b.at)) {
    pieces.push(code.slice(end, at), text);
    end = at;
  }
  return [...pieces, code.slice(end)].join("");
}

/** A source map that maps each line to itself. */
function sameLines(file: string, code: string): string {
  const mappings = `AAAA${";AACA".repeat(code.split("\n").length - 1)}`;
  return JSON.stringify({ version: 3, sources: [file], names: [], mappings });
}
