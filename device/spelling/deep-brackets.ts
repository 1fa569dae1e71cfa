/**
 * Finds brackets that are nested too deeply in YAML. The parser cannot be asked: whether they exhaust its stack depends on how far
 * its code has been optimized.
 */

import { CST, Lexer } from "yaml";

const depthMax = 100;
/** The tokens that the lexer adds. They take no room in the text. */
const markers: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);

/** The offset of the outermost of too many open brackets, or `null`. Brackets in strings and comments do not count. */
export function findDeepBrackets(text: string): number | null {
  const open: number[] = [];
  let offset = 0;
  for (const token of new Lexer().lex(text)) {
    if (token === "[" || token === "{") open.push(offset);
    else if (token === "]" || token === "}") open.pop();
    else if (token === CST.FLOW_END) open.length = 0;
    if (open.length > depthMax) return open[0] ?? null;
    if (!markers.has(token)) offset += token.length;
  }
  return null;
}
