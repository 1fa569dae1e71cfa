/** The rules for earlier versions of a lab's code. They are the same in a browser's storage and in `my-labs`. */

import { count } from "../../base/words.ts";
import { editBetween } from "./edits.ts";

/** Why a version was kept. These words are stored. */
export const reasons = ["edit", "rewrite", "elsewhere", "conflict", "reset", "load", "restore"] as const;
export type Reason = (typeof reasons)[number];

/** Code that was replaced at the wall time `atMs`. */
export type Version = { readonly source: string; readonly atMs: number; readonly reason: Reason };

/** A lab's code, if it has any, and the id of the tab that wrote it, or `onDisk`. */
export type Code = { readonly source?: string | undefined; readonly author?: string | undefined };

/** By tab: the serial number of its latest change that some code contains. */
export type Serials = Readonly<Record<string, number>>;

/** Whether code with these serial numbers contains a change. */
export function includes(
  serials: Serials | undefined,
  { author = "", serial = 0 }: { readonly author?: string | undefined; readonly serial?: number | undefined },
): boolean {
  return (serials?.[author] ?? -1) >= serial;
}

/** The author of code that was found in the lab's file. */
export const onDisk = "disk";

const editsMax = 20;
const recentEdits = 5;
/** A tab stores each keystroke, so its edits leave a version only this often. */
const editEveryMs = 60_000;
/** An edit is a rewrite if it removes half of the code, or at least `always` characters. */
const rewriteLength = { min: 10, always: 500 };

/** The versions, oldest first, after `next` has replaced `old`. */
export function versionsAfter(versions: readonly Version[], old: Code, next: Code & Omit<Version, "source">) {
  const { source } = old;
  if (source === undefined || source === next.source) return versions;
  const reason = next.reason === "edit" ? kindOfEdit(old, next) : next.reason;
  // The clock may have been set back.
  const isSoon = Math.abs(next.atMs - (versions.at(-1)?.atMs ?? 0)) < editEveryMs;
  if (reason === "edit" && isSoon && next.author !== onDisk) return versions;
  return withVersion(versions, { source, atMs: next.atMs, reason });
}

/** Adds a version, unless its code is kept already. Only versions of ordinary edits are ever dropped. */
export function withVersion(versions: readonly Version[], added: Version): readonly Version[] {
  const same = versions.find(({ source }) => source === added.source);
  const isKept = same !== undefined && (same.reason !== "edit" || added.reason === "edit");
  if (isKept || added.source.trim() === "") return versions;
  const all = [...versions.filter((version) => version !== same), added];
  const edits = all.filter(({ reason }) => reason === "edit");
  if (edits.length <= editsMax) return all;
  // Drop the edit that was followed soonest by another, so that the rest spans the whole time.
  const gapsMs = edits.slice(0, -recentEdits).map(({ atMs }, at) => Math.abs((edits[at + 1]?.atMs ?? 0) - atMs));
  const dropped = edits[gapsMs.lastIndexOf(Math.min(...gapsMs))];
  return all.filter((version) => version !== dropped);
}

const reasonTexts: Readonly<Record<Reason, string>> = {
  edit: "while you worked",
  rewrite: "before a large change",
  elsewhere: "before a change in another tab or editor",
  conflict: "from the browser, while the file had other code",
  reset: "before you started again",
  load: "before you loaded saved work",
  restore: "before you went back",
};

/** Such as `3 May 2026, 14:05, 31 lines, before you started again`. */
export function describeVersion({ source, atMs, reason }: Version): string {
  const time = new Date(atMs).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "short" });
  return `${time}, ${count(source.trimEnd().split("\n").length, "line")}, ${reasonTexts[reason]}`;
}

function kindOfEdit({ source = "", author }: Code, next: Code): Reason {
  const lost = lostLength(source, next.source ?? "");
  if (lost > 0 && author !== next.author) return "elsewhere";
  return lost >= rewriteLength.min && lost >= Math.min(source.length / 2, rewriteLength.always) ? "rewrite" : "edit";
}

/** How many characters a change removes. Lines that it only moves or indents do not count. */
function lostLength(old: string, next: string): number {
  const { from, to, insert } = editBetween(old, next);
  const linesOf = (text: string) => text.match(/\S.*/g) ?? [];
  const remaining = new Set(linesOf(insert));
  return linesOf(old.slice(from, to)).reduce((sum, line) => sum + (remaining.has(line) ? 0 : line.length), 0);
}
