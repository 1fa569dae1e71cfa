/** The table of a lock's holders: their tokens, and their nodes in the tree. */

import { count, seconds } from "../../../base/words.ts";
import type { Block, Column, Section } from "../findings.ts";
import { type HolderSpan, shortToken } from "./holders.ts";

/** Enough to see the order of the holders; `events.jsonl` has all. */
const rowsMax = 60;

const ends: { readonly [End in NonNullable<HolderSpan["end"]>]: string } = {
  releases: "released",
  doubts: "in doubt",
  sleeps: "paused",
  loses: "lost",
  dies: "died",
};

const columns: readonly Column[] = [
  { heading: "from", style: "number" },
  { heading: "to", style: "number" },
  { heading: "client" },
  { heading: "beside" },
  { heading: "token", style: "number" },
  { heading: "then" },
  { heading: "czxid", style: "number" },
  { heading: "node", style: "code" },
];

/** The section of the report; `null` if no client had a lock. */
export function holdersSection(spans: readonly HolderSpan[]): Section | null {
  if (spans.length === 0) return null;
  const blocks: Block[] = [{ kind: "table", columns, rows: spans.slice(0, rowsMax).map(row) }];
  const rest = spans.length - rowsMax;
  if (rest > 0) blocks.push({ kind: "text", text: `... and ${count(rest, "more row")}; events.jsonl has everything.` });
  return { title: "Who had the lock", blocks };
}

function row({ fromUs, toUs, client, board, token, end, path }: HolderSpan): readonly string[] {
  const then = end === null ? "" : ends[end];
  return [seconds(fromUs), seconds(toUs), client, board, String(shortToken(token)), then, String(token), path];
}
