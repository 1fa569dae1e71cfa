/** A board on the bench: its term, its timer, its role, and its vote or tally. */

import type { SVGAttributes } from "preact";
import type { Film } from "../../film/film.ts";
import { isFromLeader, messagesBefore } from "../../film/film-message.ts";
import { type BoardNow, boardAt, stateClass } from "../table/board-state.ts";
import { TermCircle } from "../table/term-circle.tsx";
import { timerAt } from "../table/timer.ts";
import { inTerm } from "../theme.ts";
import { type Ballot, ballotAt } from "./ballots.ts";
import type { PlacedNode } from "./places.ts";

type BoardCardProps = {
  readonly film: Film;
  readonly nowUs: number;
  readonly node: PlacedNode;
  readonly isUpright: boolean;
  /** What makes it a button, or marks it. */
  readonly attributes: SVGAttributes<SVGGElement> | null;
};

/** From the card's upper left corner. `lines`: the baselines of the role, the vote and the tally's dots. */
const layouts = {
  wide: { circle: 50, radius: 41, name: [104, 29], timer: [298, 28], left: 104, lines: [55, 79, 90], dot: 5 },
  upright: { circle: 35, radius: 29, name: [69, 30], timer: [120, 52], left: 7, lines: [87, 107, 120], dot: 5 },
} as const;

export function BoardCard({ film, nowUs, node: { name, x, y, width, height }, isUpright, attributes }: BoardCardProps) {
  const board = film.placeOf(name);
  const now = boardAt(film, board, nowUs);
  const timer = timerAt(film, board, nowUs);
  const ballot = ballotAt(film, board, nowUs);
  const { circle, radius, left, lines, dot, ...at } = layouts[isUpright ? "upright" : "wide"];
  const { boards } = film.bench;
  const step = Math.min(30, (width - left - 8) / boards.length);
  const words = awaitsNews(film, board, now, nowUs) ? "waits for a leader" : (now.inRaft ?? now.words);
  const vote = now.state === "down" ? "" : voteWords(film, board, ballot);
  return (
    <g class={`board ${now.state}`} data-board={name} transform={`translate(${x - width / 2} ${y - height / 2})`}>
      <g
        {...attributes}
        aria-label={attributes?.role && `${name} ${words}${now.term === 0 ? "" : `, term ${now.term}`}`}
      >
        <rect {...inTerm(now.term, "body")} width={width} height={height} rx={9} />
        <text class="name" x={at.name[0]} y={at.name[1]} {...fitted(name, isUpright ? 5 : 8)}>
          {`${name} `}
        </text>
        <text
          class={stateClass({ ...now, leads: now.state === "leader" })}
          x={left}
          y={lines[0]}
          {...fitted(words, 18)}
        >
          {words}
        </text>
      </g>
      <g pointer-events="none">
        <TermCircle now={now} x={circle} y={circle} radius={radius} timer={timer} />
        {timer?.isExact === true && (
          <text class="left end" x={at.timer[0]} y={at.timer[1]}>
            {timer.leftUs < 999_000
              ? `${Math.ceil(timer.leftUs / 1_000)} ms`
              : `${(timer.leftUs / 1_000_000).toFixed(1)} s`}
          </text>
        )}
        <g {...inTerm(ballot.isPreVote ? 0 : now.term, "ballot")}>
          <text class={ballot.votedFor.length > 1 ? "twice" : ""} x={left} y={lines[1]} {...fitted(vote, 18)}>
            {vote}
          </text>
          {ballot.tally !== null &&
            boards.map((_, place) => (
              <rect
                class={place < (ballot.tally?.length ?? 0) ? "granted" : ""}
                x={left + place * step}
                y={lines[2] - dot}
                width={step - 4}
                height={2 * dot}
                rx={2}
              />
            ))}
        </g>
      </g>
    </g>
  );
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

function voteWords({ bench: { boards } }: Film, board: number, { votedFor, tally, isPreVote }: Ballot): string {
  if (tally !== null && votedFor.length <= 1)
    return `${tally.length} of ${boards.length} ${isPreVote ? "would vote" : "votes"}`;
  const names = votedFor.map((each) => (each === board ? "itself" : boards[each]?.name));
  return names.length === 0 ? "" : `${names.length === 1 ? "voted for" : "voted:"} ${names.join(", ")}`;
}

/** Makes a text of more than `length` characters smaller. */
function fitted(text: string, length: number) {
  return { style: { "--fit": Math.min(1, length / text.length) } };
}
