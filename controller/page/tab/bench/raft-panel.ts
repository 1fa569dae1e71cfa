/** Describes a board of Raft as a panel for the cluster view. */

import { type Cell, type Dial, type Line, type Machine, variantOfNumber } from "../../cluster-view/model.ts";
import { endOfFetch } from "../../film/fetches.ts";
import { type Film, outagesAt } from "../../film/film.ts";
import { isFetch, isFromLeader, messagesBefore } from "../../film/film-message.ts";
import { type BoardLog, boardLogAt, type ShownEntry } from "../log-view/state.ts";
import { sidesAt } from "../sandbox/split.ts";
import { type BoardNow, boardAt } from "./board-state.ts";
import { copiesLine, voteLine } from "./tallies.ts";
import { type Timer, timerAt } from "./timer.ts";

/**
 * What a panel can show. Without `roles`, it only states whether the board is off, paused or cut off. `votes` and `copies` share a
 * line, which the votes have during an election.
 */
export const panelParts = [
  "roles",
  "terms",
  "timers",
  "votes",
  "copies",
  "entryTerm",
  "lastTerm",
  "fetches",
  "log",
  "values",
] as const;
export type PanelPart = (typeof panelParts)[number];

/** No panel has room for more. */
const entriesMax = 8;

/** @param index The entry that `copies` and `entryTerm` are about. Default: the board's last one. */
export function raftPanel(
  film: Film,
  name: string,
  nowUs: number,
  parts: readonly PanelPart[],
  index?: number,
): Machine {
  const board = film.placeOf(name);
  const now = boardAt(film, board, nowUs);
  const has = (part: PanelPart): boolean => parts.includes(part);
  const isOff = now.state === "down";
  const leads = has("roles") && now.state === "leader";
  const role = roleWords(film, name, now, nowUs, has("votes"));
  const text =
    has("roles") || isOff || now.state === "paused" ? role : now.isCutOff ? cutOffWords(film, name, nowUs) : "";
  const log = boardLogAt(film, name, nowUs, entriesMax);
  const [latest] = log.values;
  const dial = dialOf(now, has("timers") ? timerAt(film, board, nowUs) : null);
  const votes = has("votes") && !isOff ? voteLine(film, board, nowUs) : null;
  const copies = has("copies") && leads ? copiesLine(film, board, index ?? log.last, nowUs) : null;
  return {
    name,
    kind: "board",
    tone: isOff ? 0 : now.term,
    look: isOff ? "off" : leads ? "strong" : "plain",
    role: { text: roleName(text), look: now.isWrong ? "wrong" : leads ? "strong" : "plain" },
    lines: [
      ...(has("votes") || has("copies") ? [votes ?? copies ?? { text: "" }] : []),
      ...(has("entryTerm") ? [entryLine(log, index ?? log.last)] : []),
      ...(has("fetches") ? [parkedLine(film, board, nowUs)] : []),
      ...(has("lastTerm") ? [{ text: `last entry: term ${log.entries.at(-1)?.term ?? 0}` }] : []),
    ],
    ...(has("terms") ? { dial } : dial.timer && { dial: { ...dial, text: "" } }),
    ...(has("values") && { value: latest?.join(" = ") ?? "" }),
    // Once terms or entries are shown, colours stand for terms.
    ...(has("values") && !has("terms") && !has("log") && { variant: variantOfNumber(Number(latest?.[1])) }),
    ...(has("log") && { log: cellsOf(log) }),
  };
}

const roleNames = new Map([
  ["leads", "leader"],
  ["believes it leads", "thinks it leads"],
  ["asks for votes", "candidate"],
  ["asks in vain", "candidate"],
  ["waits for a leader", "follower"],
]);

/** Shortens what a sentence says of a board, such as "is cut off", to the label below its name. */
export function roleName(words: string): string {
  return roleNames.get(words) ?? words.replace(/^is /, "");
}

function roleWords(film: Film, name: string, now: BoardNow, nowUs: number, knowsElections: boolean): string {
  if (awaitsNews(film, film.placeOf(name), now, nowUs)) return "waits for a leader";
  const isJustCutOff = now.isCutOff && (now.state === "follower" || (now.state === "candidate" && !knowsElections));
  return isJustCutOff ? cutOffWords(film, name, nowUs) : (now.inRaft ?? now.words);
}

/** The words for a board that reaches no majority, even if its own cable is whole. */
export function cutOffWords(film: Film, name: string, nowUs: number): string {
  if (sidesAt(film, nowUs).some((side) => side.length > 1 && side.includes(name))) return "in the minority";
  const own = film.bench.cables.filter(({ ends }) => ends.some(({ node }) => node === name));
  const isCut = outagesAt(film, nowUs).some(
    (out) => out.kind === "messages" || own.some((cable) => cable.name === out.name),
  );
  return isCut ? "is cut off" : "is left alone";
}

/** One cell stands for all entries in the snapshot. The first entry that was just overwritten stands before its successor. */
function cellsOf({ entries, overwritten, snapshot }: BoardLog): readonly Cell[] {
  const kept = entries.filter(({ index }) => index >= snapshot).map(cellOf);
  const lost = overwritten
    .slice(0, 1)
    .filter(({ index }) => index >= (kept[0]?.index ?? 0))
    .map(({ index, command }): Cell => ({ index, text: command ?? "", state: "lost" }));
  return [...lost, ...kept].sort((one, other) => one.index - other.index);
}

/** An entry in the colour of its term, which is solid once it is committed. */
export function cellOf({ index, term, command, state }: ShownEntry): Cell {
  if (state === "compacted") return { index, text: "snapshot", state: "final" };
  return { index, text: command ?? "", tone: term, state: state === "committed" ? "final" : "open" };
}

function entryLine({ entries }: BoardLog, index: number): Line {
  const entry = entries.find((each) => each.index === index);
  return entry ? { text: `entry ${index}: term ${entry.term}`, look: "strong" } : { text: `no entry ${index}` };
}

function parkedLine(film: Film, board: number, nowUs: number): Line {
  const recent = [...messagesBefore(film, nowUs, 1_000 * film.bench.timing.heartbeatMs)];
  const { length } = recent.filter((each) => each.to === board && isFetch(each) && endOfFetch(film, each).atUs > nowUs);
  return { text: length === 0 ? "" : `parked fetches: ${length}` };
}

function dialOf({ state, term, isCutOff }: BoardNow, timer: Timer | null): Dial {
  return {
    text: state === "down" ? "×" : state === "running" && term === 0 ? "" : String(term),
    look: state === "leader" && !isCutOff ? "filled" : state === "candidate" ? "dashed" : "ring",
    ...(timer && { timer: { share: timer.share, words: timer.isExact ? timeWords(timer.leftUs) : "" } }),
  };
}

function timeWords(us: number): string {
  return us < 999_000 ? `${Math.ceil(us / 1_000)} ms` : `${(us / 1_000_000).toFixed(1)} s`;
}

/** Whether a leader has just been elected, and its first message has not reached this follower. Slow motion shows that. */
function awaitsNews(film: Film, board: number, { state, term, isCutOff }: BoardNow, nowUs: number): boolean {
  const electedUs = film.summary.boards.flat().find((span) => span.state === "leader" && span.term === term)?.fromUs;
  const sinceUs = nowUs - (electedUs ?? Number.NEGATIVE_INFINITY);
  if (state !== "follower" || isCutOff || sinceUs > 1_000 * film.bench.timing.heartbeatMs) return false;
  return ![...messagesBefore(film, nowUs, sinceUs)].some(
    (each) => each.to === board && each.fate !== "lost" && isFromLeader(each),
  );
}
