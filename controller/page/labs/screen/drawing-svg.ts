/** Draws the picture of a small run as SVG. Screen readers skip it, since the story has the same content. */

import type { Drawing, DrawnMark, DrawnMessage, DrawnRow } from "../../../course/narration/surprise-drawing.ts";
import { type Markup, markup } from "../../../experiment/report/markup.ts";

/** The styles are in `drawing.css`. */
export function drawingSvg({ width, height, startX, rows, messages, marks }: Drawing): Markup {
  return markup`<svg class="drawing" viewBox="0 0 ${width} ${height}" width="${width}" aria-hidden="true">
<defs><marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="8" markerHeight="8" orient="auto"><path d="M0 0 8 4 0 8z"/></marker></defs>
${rows.map((row) => rowSvg(row, startX, width))}
${messages.map(messageSvg)}
${marks.map(markSvg)}
</svg>`;
}

function rowSvg({ name, y, endX, isDead, remark }: DrawnRow, startX: number, width: number): Markup {
  return markup`<text class="name" x="0" y="${y + 5}">${name}</text>
<path class="row" d="M${startX} ${y}H${endX}"/>
${isDead ? markup`<path class="end" d="M${endX + 14} ${y - 6}l12 12m0-12l-12 12"/>` : null}
<text class="remark" x="${width}" y="${y + 20}">${remark}</text>`;
}

function messageSvg({ from, to, isLost }: DrawnMessage): Markup {
  const path = `M${from.x} ${from.y}L${to.x} ${to.y}`;
  if (!isLost) return markup`<path class="message" d="${path}" marker-end="url(#arrow)"/>`;
  return markup`<path class="lost" d="${path}"/><circle class="lost" cx="${to.x}" cy="${to.y}" r="4"/>`;
}

function markSvg({ x, y, number, label }: DrawnMark): Markup {
  return markup`<circle class="step" cx="${x}" cy="${y}" r="11"/>
<text class="number" x="${x}" y="${y + 5}">${number}</text>
<text x="${x - 10}" y="${y - 17}">${label}</text>`;
}
