/** Renders a schedule of the core alone as a single HTML page. */

import { readFileSync } from "node:fs";
import type { Transcript } from "../../sim/hostile/transcript.ts";
import { count } from "../words.ts";
import { markup, trusted } from "./markup.ts";

const styleFile = new URL("./report.css", import.meta.url);

/** Renders the page: the broken invariant, and each step with its effects. */
export function renderScheduleReport(name: string, { outcome: { violation }, inputs, lines }: Transcript): string {
  const verdict = violation === null ? "valid" : "invalid";
  const page = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${name}: ${verdict}</title>
<style>${trusted(readFileSync(styleFile, "utf8"))}</style>
</head>
<body>
<header>
<div><h1>${name}</h1><p>The consensus core alone, under a hostile scheduler</p></div>
<p class="verdict ${verdict}">${verdict}</p>
</header>
${violation === null ? null : markup`<p class="warning"><b>${violation.invariant}</b> does not hold. ${violation.detail}</p>`}
<section><h2>${count(inputs.length, "step")}</h2>
<p>Each bold line is an input for one board, and its effects follow. 3/2 is the entry at index 3, of term 2.</p>
<pre tabindex="0">${lines.map((line) => (line.startsWith(">") ? markup`<b>${line}</b>\n` : markup`${line}\n`))}</pre>
</section>
</body>
</html>
`;
  return page.text;
}
