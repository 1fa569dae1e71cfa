/** The picture of a failure as a page for the browser, for learners who work in a terminal. */

import { readFileSync } from "node:fs";
import { unbrokenHtml } from "../base/unbroken.ts";
import { drawingSvg } from "../report/labs/drawing-svg.ts";
import { type Markup, markup, trusted } from "../report/markup.ts";
import type { LabFailure } from "./grade.ts";
import type { Lab } from "./lab.ts";

const drawingStyle = new URL("../report/drawing.css", import.meta.url);

const style = `
:root { color-scheme: light dark; --ink: #10242b; --ink-2: #4a6068; --table: #dfe7e7; --cut: #cf2a1e; }
@media (prefers-color-scheme: dark) {
  :root { --ink: #eaf2f1; --ink-2: #a6b9bd; --table: #081215; --cut: #ff6e59; }
}
body { margin: 28px; background: var(--table); color: var(--ink); font: 18px / 1.4 system-ui, sans-serif; }
h1 { font-size: 26px; }
no-break { white-space: nowrap; }
svg { zoom: 1.5; }
code { color: var(--ink-2); }
`;

/** `null` if the page would show no more than the terminal. `lineAt` returns the text of a line like `tell.ts:12`. */
export function picturePage(
  { title }: Lab,
  { drawing, problem, story }: LabFailure,
  lineAt: (place: string) => string | null,
): string | null {
  if (drawing === undefined) return null;
  const steps = story.map(({ text, place }): Markup => {
    return markup`<li>${text}${place === null ? null : markup` <code>${place} ${lineAt(place)}</code>`}</li>\n`;
  });
  const page = markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${title}</title>
<style>${trusted(style + readFileSync(drawingStyle, "utf8"))}</style>
<h1>${problem}</h1>
${drawingSvg(drawing)}
<ol>
${steps}</ol>
</html>
`;
  return unbrokenHtml(page.text);
}
