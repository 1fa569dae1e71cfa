/** Divides the text of a problem into the sentence that is always shown, and the rest that is folded away. */

/** A problem of this length takes one line, so folding would gain no room. */
const oneLineMax = 90;
/** The end of a sentence or of a line. The first two alternatives skip quoted values and code. */
const sentenceEnd = /"[^"\n]*"|`[^`\n]*`|((?<=[.?!])\s+(?=[A-Za-z"`\d])|\n+)/g;
const nodeName = /\bn\d+\b/;

/** The name of a broken property and a "But …" join the first sentence. The headline names a node if the problem does. */
export function headlineOf(problem: string): { readonly headline: string; readonly rest: string } {
  const text = problem.replace(/^(Broken: "[^"]*")\. /, "$1 – ").replaceAll(". But ", ", but ");
  const firstNodeAt = text.search(nodeName);
  const end = Array.from(text.matchAll(sentenceEnd)).find(({ 1: gap, index }) => gap && index > firstNodeAt);
  if (end === undefined || text.length <= oneLineMax) return { headline: text, rest: "" };
  return { headline: text.slice(0, end.index), rest: text.slice(end.index) };
}
