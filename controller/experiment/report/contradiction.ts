/** Renders the operations that contradict each other as a table: client, operation, duration and answering board. */

import { seconds } from "../../base/words.ts";
import { type Contradiction, describeTogether, momentsOf, type Operation } from "../../check/index.ts";
import type { ConcludedRun } from "../analysis/conclude.ts";
import { type Markup, markup } from "./markup.ts";

/** The section for the report; `null` if the history is valid. */
export function contradictionSection({ check, contradiction }: ConcludedRun): Markup | null {
  if (check.verdict !== "invalid") return null;
  const { operations } = check;
  const moments = momentsOf(operations);
  const texts = describeTogether(operations);
  const rows = operations.map((operation, at) =>
    row(operation, texts[at] ?? "", moments, operation === contradiction?.wrong),
  );
  return markup`<section class="contradiction"><h2>What clients observed</h2>${contradiction === null ? null : headline(contradiction)}<p>${check.reason}</p>
<div class="scrolled"><table><thead><tr><th>client</th><th>operation</th><th class="bars">from request to answer, in order</th><th>answered by</th><th class="number">at</th></tr></thead>
<tbody>${rows}</tbody></table></div></section>`;
}

function headline({ atUs, board, process, answer, wrong }: Contradiction): Markup {
  if (wrong.token !== null)
    return markup`<p class="wrong">At ${seconds(atUs)} ${process} wrote without its lock: ${answer}</p>`;
  return markup`<p class="wrong">At ${seconds(atUs)} ${board ?? "the cluster"} gave ${process} a wrong answer: ${answer}</p>`;
}

/** Time is not to scale: each column is the next request or answer. */
function row(operation: Operation, text: string, moments: ReadonlyMap<number, number>, isWrong: boolean): Markup {
  const { process, board, completedAtUs, invokeLine, completeLine, outcome } = operation;
  const from = moments.get(invokeLine) ?? 0;
  const to = outcome === "info" ? moments.size : (moments.get(completeLine ?? 0) ?? moments.size);
  const bar = markup`<svg viewBox="0 0 ${moments.size} 1" preserveAspectRatio="none"><rect class="${outcome}" x="${from}" y="0.2" width="${to - from}" height="0.6"/></svg>`;
  const at = completedAtUs === null ? "" : seconds(completedAtUs);
  return markup`<tr${isWrong ? isWrongClass : null}><td>${process}</td><td><code>${text}</code></td><td class="bars">${bar}</td><td>${board ?? "?"}</td><td class="number">${at}</td></tr>`;
}

const isWrongClass = markup` class="wrong"`;
