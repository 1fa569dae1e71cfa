/** Renders a schedule of the core alone as a single HTML page. */

import type { Transcript } from "../../../sim/hostile/transcript.ts";
import { count } from "../../base/words.ts";
import { markup } from "./markup.ts";
import { reportPage } from "./report-html.ts";

/** Renders the page: the broken invariant, and each step with its effects. */
export function renderScheduleReport(name: string, { outcome: { violation }, inputs, lines }: Transcript): string {
  const content = markup`${violation === null ? null : markup`<p class="warning"><b>${violation.invariant}</b> does not hold. ${violation.detail}</p>`}
<section><h2>${count(inputs.length, "step")}</h2>
<p>Each bold line is an input for one board, and its effects follow. 3/2 is the entry at index 3, of term 2.</p>
<pre tabindex="0">${lines.map((line) => (line.startsWith(">") ? markup`<b>${line}</b>\n` : markup`${line}\n`))}</pre>
</section>`;
  const verdict = violation === null ? "valid" : "invalid";
  return reportPage(name, "The consensus core alone, under a hostile scheduler", verdict, content);
}
