/** The boards of a running cluster as text: a table, or a sentence for each. */

import type { Colour, Paint } from "../../base/paint.ts";
import { grouped, megabytesOf, paddedCells } from "../../base/words.ts";
import { type BoardRow, isLeading } from "../../bench/cluster/board-table.ts";

type Cell = { readonly text: string; readonly colour?: Colour };

const headings = ["BOARD", "ROLE", "TERM", "COMMIT", "LEADER", "LAST SEEN", "CARRIER", "BROKER"] as const;
const numeric: ReadonlySet<string> = new Set(["TERM", "COMMIT"]);
const gap = "  ";

/** The lines of the table, none longer than `columns`. */
export function tableOf(boards: readonly BoardRow[], paint: Paint, columns: number): readonly string[] {
  const rows: readonly (readonly Cell[])[] = [headings.map((text) => ({ text, colour: "dim" })), ...boards.map(rowOf)];
  const texts = rows.map((row) => row.map(({ text }) => text));
  const padded = paddedCells(texts, (column) => numeric.has(headings[column] ?? ""));
  return rows.map((row, at) => lineOf(row, padded[at] ?? [], paint, columns));
}

/** How full the cluster is, according to its leader; `null` if no leader reports it. */
export function spaceOf(boards: readonly BoardRow[]): string | null {
  const space = boards.find(isLeading)?.status?.space;
  if (space === undefined) return null;
  const { stateBytes, quotaBytes } = space;
  return `The state takes ${megabytesOf(stateBytes, quotaBytes)} (${Math.floor((100 * stateBytes) / quotaBytes)} % of the quota).`;
}

/** A board as one line of text, for logs. */
export function sentenceOf({ board, presence, status, hasOtherKeys }: BoardRow): string {
  if (hasOtherKeys) return `${board}: answers with other keys`;
  if (status === null || presence !== "online") return `${board}: ${presence}`;
  const { role, term, leader } = status;
  if (role === "leader") return `${board}: leader, term ${term}`;
  return `${board}: ${wordOf(role)}, term ${term}, ${leader === null ? "knows no leader" : `led by ${leader}`}`;
}

function rowOf({ board, presence, status, lastSeenMs, brokers, hasOtherKeys }: BoardRow): readonly Cell[] {
  const isOnline = presence === "online";
  const dimmed: { readonly colour?: Colour } = isOnline ? {} : { colour: "dim" };
  const leads = isOnline && status?.role === "leader";
  return [
    { text: board, ...(leads ? { colour: "bold" } : dimmed) },
    isOnline && status !== null ? roleCell(status) : { text: hasOtherKeys ? "other keys" : presence, colour: "red" },
    { text: status === null ? "-" : String(status.term), ...dimmed },
    { text: status === null ? "-" : grouped(status.commitIndex), ...dimmed },
    { text: status?.leader ?? "-", ...dimmed },
    { text: ageOf(lastSeenMs), ...(isOnline ? {} : { colour: "yellow" }) },
    carrierCell(status?.carrier ?? null),
    { text: brokers.length === 0 ? "-" : brokers.join(", "), ...dimmed },
  ];
}

function roleCell({ role, replacedBy }: NonNullable<BoardRow["status"]>): Cell {
  if (replacedBy !== undefined) return { text: "replaced", colour: "yellow" };
  if (role === "leader") return { text: role, colour: "green" };
  return role === "follower" ? { text: role } : { text: wordOf(role), colour: "yellow" };
}

/** Turns `preCandidate`, as in messages, into `pre-candidate`. */
function wordOf(role: string): string {
  return role.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

function carrierCell(carrier: boolean | null): Cell {
  if (carrier === null) return { text: "-", colour: "dim" };
  return carrier ? { text: "yes" } : { text: "no", colour: "red" };
}

function ageOf(lastSeenMs: number | null): string {
  if (lastSeenMs === null) return "-";
  if (lastSeenMs < 1_500) return "now";
  const seconds = Math.floor(lastSeenMs / 1_000);
  return seconds < 120 ? `${seconds} s ago` : `${Math.floor(seconds / 60)} min ago`;
}

/** Truncates cells before it paints them, so that no escape sequence is truncated. */
function lineOf(row: readonly Cell[], padded: readonly string[], paint: Paint, columns: number): string {
  let room = columns;
  let line = "";
  for (const [at, { text, colour }] of row.entries()) {
    const cell = at === row.length - 1 ? text : (padded[at] ?? "");
    const shown = (at === 0 ? cell : gap + cell).slice(0, Math.max(room, 0));
    room -= shown.length;
    line += colour === undefined ? shown : paint(colour, shown);
  }
  return line;
}
