/** The sessions, the watches that fired, and the tree, as text for a report. */

import type { Chronicle } from "../../analysis/chronicle.ts";
import { type Markup, markup } from "../../report/markup.ts";
import { count, seconds } from "../../words.ts";
import type { CoordinationState, SessionNow } from "./state.ts";

/** A queue can be long. */
const nodesMax = 20;

/** The section of the report; `null` for a run without the coordination service. */
export function coordinationSection({ coordination }: Chronicle): Markup | null {
  const { sessions, nodes } = coordination;
  if (sessions.size === 0 && nodes.size === 0) return null;
  return markup`<section><h2>Sessions and the tree</h2>${sessionsTable([...sessions.values()])}${watches(coordination)}${tree(coordination)}</section>`;
}

function sessionsTable(sessions: readonly SessionNow[]): Markup | null {
  if (sessions.length === 0) return null;
  return markup`<div class="scrolled"><table><thead><tr><th>session of</th><th>beside</th><th class="number">from</th><th class="number">to</th><th>then</th><th class="number">least time left</th></tr></thead><tbody>${sessions.map(row)}</tbody></table></div>`;
}

function row({ client, board, fromUs, end, activeUs, leastLeftUs }: SessionNow): Markup {
  const left = activeUs === null ? "" : seconds(leastLeftUs);
  return markup`<tr><td>${client}</td><td>${board}</td><td class="number">${seconds(fromUs)}</td><td class="number">${end === null ? "" : seconds(end.atUs)}</td><td>${end?.type ?? ""}</td><td class="number">${left}</td></tr>`;
}

function watches({ fired }: CoordinationState): Markup | null {
  if (fired.length === 0) return null;
  const delayOf = ({ firedUs, noticedUs }: (typeof fired)[number]): number => noticedUs - (firedUs ?? noticedUs);
  const slowest = fired.reduce((one, other) => (delayOf(other) > delayOf(one) ? other : one));
  const delay =
    slowest.firedUs === null
      ? ""
      : ` Each event reached its client within ${seconds(delayOf(slowest))}; the slowest was that for ${slowest.client} at ${seconds(slowest.noticedUs)}.`;
  return markup`<p>${count(fired.length, "watch", "watches")} fired.${delay}</p>`;
}

function tree({ nodes, lost }: CoordinationState): Markup | null {
  if (nodes.size === 0) return null;
  const when = lost === null ? "at the end" : `before entry ${lost}, after which it was not recorded`;
  const rest = nodes.size - nodesMax;
  const shown = [...nodes].slice(0, nodesMax).map(([path, { owner }]) => {
    return markup`<li><code>${path}</code>${owner === null ? "" : `, ends with the session of ${owner}`}</li>`;
  });
  return markup`<p>The tree ${when}:</p><ul>${shown}${rest > 0 ? markup`<li>${count(rest, "more node")}</li>` : null}</ul>`;
}
