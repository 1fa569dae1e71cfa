/** The table of a lock's holders: their tokens, and their nodes in the tree. */

import type { Chronicle } from "../../analysis/chronicle.ts";
import { type Markup, markup } from "../../report/markup.ts";
import { count, seconds } from "../../words.ts";
import { type HolderSpan, holdersOf } from "./holders.ts";

/** Enough to see the order of the holders; `events.jsonl` has all. */
const rowsMax = 60;

const ends: { readonly [End in NonNullable<HolderSpan["end"]>]: string } = {
  releases: "released",
  doubts: "in doubt",
  sleeps: "paused",
  loses: "lost",
  dies: "died",
};

/** The section of the report; `null` if no client had a lock. */
export function holdersSection({ lockEvents, endUs }: Chronicle): Markup | null {
  const spans = holdersOf(lockEvents, endUs);
  if (spans.length === 0) return null;
  const rest = spans.length - rowsMax;
  const more = rest > 0 ? markup`<p>... and ${count(rest, "more row")}; events.jsonl has everything.</p>` : null;
  return markup`<section><h2>Who had the lock</h2><div class="scrolled"><table><thead><tr><th class="number">from</th><th class="number">to</th><th>client</th><th>beside</th><th class="number">token</th><th>then</th><th>node</th></tr></thead><tbody>${spans
    .slice(0, rowsMax)
    .map(row)}</tbody></table></div>${more}</section>`;
}

function row({ fromUs, toUs, client, board, token, end, path }: HolderSpan): Markup {
  const then = end === null ? "" : ends[end];
  return markup`<tr><td class="number">${seconds(fromUs)}</td><td class="number">${seconds(toUs)}</td><td>${client}</td><td>${board}</td><td class="number">${token}</td><td>${then}</td><td><code>${path}</code></td></tr>`;
}
