/** Describes a board at one moment of a film. */

import type { BoardRole } from "../../../experiment/services/findings.ts";
import type { Film, FilmSpan } from "../../film/film.ts";

/** The state of a board, and the words for it. */
export type BoardNow = {
  readonly state: FilmSpan["state"];
  readonly term: number;
  /** Its role in the service that the run is about, or else in Raft. */
  readonly words: string;
  /** Whether that is the leading role. */
  readonly leads: boolean;
  /** Whether `words` has a role in a service. A board that is cut off may have none. */
  readonly hasServiceRole: boolean;
  /** The Raft leader that it follows; `null` unless it is a follower that reaches a majority, and its term has one leader. */
  readonly follows: string | null;
  /** Its role in Raft, if `words` has that in a service. */
  readonly inRaft: string | null;
  /** Whether the board acts on a state of the cluster that no longer holds, or cannot reach a majority. */
  readonly isWrong: boolean;
  readonly isCutOff: boolean;
};

const unknown: FilmSpan = { fromUs: 0, toUs: null, state: "down", term: 0, isCutOff: false };

export function spanAt(spans: readonly FilmSpan[], atUs: number): FilmSpan {
  return spans.findLast(({ fromUs }) => fromUs <= atUs) ?? unknown;
}

/** @param board Its index in the bench. */
export function boardAt({ bench, summary }: Film, board: number, atUs: number): BoardNow {
  const own = summary.boards[board] ?? [];
  const span = spanAt(own, atUs);
  const { state, term, isCutOff } = span;
  // Real servers report no terms, so only their present leaders count.
  const counts = ({ fromUs, toUs }: FilmSpan): boolean => fromUs <= atUs && (term > 0 || toUs === null || atUs < toUs);
  const hasLed = (each: FilmSpan): boolean => each.state === "leader" && each.term === term && counts(each);
  // A former leader of this term does not follow itself.
  const leaders = bench.boards.filter((_, place) => place !== board && summary.boards[place]?.some(hasLed));
  // Under a mutant, a term can have two leaders, and a board that is cut off can win.
  const leader = leaders.length > 1 ? `${leaders.length} leaders` : (leaders[0]?.name ?? null);
  const willWin = own.find((each) => each.fromUs > atUs && each.state !== "candidate")?.state === "leader";
  const isReplaced = state === "leader" && hasLaterLeader(summary, term, atUs);
  const words = isReplaced
    ? "believes it leads"
    : wordsOf(state === "candidate" && willWin ? { ...span, isCutOff: false } : span, leader, atUs);
  const isRunning = !["down", "paused", "unobserved"].includes(state);
  const follows = state === "follower" && !isCutOff && leaders.length === 1 ? leader : null;
  const now = { state, term, follows, isCutOff, isWrong: isReplaced || (isCutOff && isRunning) };
  const role = isRunning ? serviceRoleAt(summary.boardRoles ?? [], bench.boards[board]?.name, own, atUs) : null;
  return role === null
    ? { ...now, words, leads: state === "leader", hasServiceRole: false, inRaft: null }
    : { ...now, ...role, inRaft: words };
}

/** Whether a board has won a later term by this moment. */
export function hasLaterLeader({ boards }: Film["summary"], term: number, atUs: number): boolean {
  return boards.some((spans) =>
    spans.some((each) => each.state === "leader" && each.term > term && each.fromUs <= atUs),
  );
}

/** `null` if the run is about no service. */
function serviceRoleAt(
  roles: readonly BoardRole[],
  name: string | undefined,
  spans: readonly FilmSpan[],
  atUs: number,
) {
  const roleAt = (whenUs: number) => roles.findLast((each) => each.board === name && each.atUs <= whenUs);
  const role = roleAt(atUs);
  if (role === undefined) return null;
  const cutUs = cutOffSinceUs(spans, atUs);
  if (cutUs > atUs || role.leads) return { words: role.words, leads: role.leads, hasServiceRole: true };
  // A board that is cut off does not learn of a new role.
  const afterCut = roleAt(cutUs)?.afterCut;
  return { words: afterCut ?? "is cut off", leads: false, hasServiceRole: afterCut !== undefined };
}

/** Infinity for a board that reaches a majority. */
export function cutOffSinceUs(spans: readonly FilmSpan[], atUs: number): number {
  const past = spans.filter(({ fromUs }) => fromUs <= atUs);
  return past[past.findLastIndex(({ isCutOff }) => !isCutOff) + 1]?.fromUs ?? Number.POSITIVE_INFINITY;
}

function wordsOf({ state, isCutOff, fromUs }: FilmSpan, leader: string | null, atUs: number): string {
  switch (state) {
    case "leader":
      return isCutOff ? "believes it leads" : "leads";
    case "candidate":
      return isCutOff ? "asks in vain" : "asks for votes";
    case "follower":
      if (isCutOff) return "is cut off";
      return leader === null ? "waits for a leader" : `follows ${leader}`;
    case "running":
      return isCutOff ? "is cut off" : "runs";
    case "down":
      return "is off";
    case "paused":
      return "is paused";
    case "unobserved":
      return `not seen for ${Math.floor((atUs - fromUs) / 1_000_000)} s`;
    default:
      return state satisfies never;
  }
}
