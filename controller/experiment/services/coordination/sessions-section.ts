/** The sessions, the watches that fired, and the tree, as text for a report. */

import { count, seconds } from "../../../base/words.ts";
import type { Block, Column, Section } from "../findings.ts";
import type { CoordinationState, SessionNow } from "./state.ts";

/** A queue can be long. */
const nodesMax = 20;

const columns: readonly Column[] = [
  { heading: "session of" },
  { heading: "beside" },
  { heading: "from", style: "number" },
  { heading: "to", style: "number" },
  { heading: "then" },
  { heading: "least time left", style: "number" },
];

/** The section of the report; `null` for a run without the coordination service. */
export function sessionsSection(state: CoordinationState, isSimulated: boolean): Section | null {
  const rows = [...state.sessions.values()].map(row);
  if (rows.length === 0 && state.nodes.size === 0) return null;
  const sessions: readonly Block[] = rows.length === 0 ? [] : [{ kind: "table", columns, rows }];
  return { title: "Sessions and the tree", blocks: [...sessions, ...watches(state, isSimulated), ...tree(state)] };
}

function row({ client, board, fromUs, end, activeUs, leastLeftUs }: SessionNow): readonly string[] {
  const left = activeUs === null ? "" : seconds(leastLeftUs);
  return [client, board, seconds(fromUs), end === null ? "" : seconds(end.atUs), end?.type ?? "", left];
}

function watches({ fired }: CoordinationState, isSimulated: boolean): readonly Block[] {
  if (fired.length === 0) return [];
  const delayOf = ({ firedUs, noticedUs }: (typeof fired)[number]): number => noticedUs - (firedUs ?? noticedUs);
  const slowest = fired.reduce((one, other) => (delayOf(other) > delayOf(one) ? other : one));
  // A real bench records a deletion late, so its delays are no upper bounds.
  const delay =
    slowest.firedUs === null || !isSimulated
      ? ""
      : ` Each event reached its client within ${seconds(delayOf(slowest))}; the slowest was that for ${slowest.client} at ${seconds(slowest.noticedUs)}.`;
  return [{ kind: "text", text: `${count(fired.length, "watch", "watches")} fired.${delay}` }];
}

function tree({ nodes, lost }: CoordinationState): readonly Block[] {
  if (nodes.size === 0) return [];
  const when = lost === null ? "at the end" : `before entry ${lost}, after which it was not recorded`;
  const rest = nodes.size - nodesMax;
  const shown = [...nodes].slice(0, nodesMax).map(([path, { owner }]) => {
    return { code: path, text: owner === null ? "" : `, ends with the session of ${owner}` };
  });
  return [
    { kind: "text", text: `The tree ${when}:` },
    { kind: "list", items: rest > 0 ? [...shown, { text: count(rest, "more node") }] : shown },
  ];
}
