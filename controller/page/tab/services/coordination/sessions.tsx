/** The sessions, each from two points of view: how long the leader still waits, and what the client believes. */

import {
  beliefAt,
  type CoordinationState,
  type SessionNow,
  timeLeftAt,
} from "../../../../experiment/services/coordination/state.ts";
import type { Film } from "../../../film/film.ts";
import { spanAt } from "../../bench/board-state.ts";

type SessionsProps = { readonly state: CoordinationState; readonly film: Film; readonly nowUs: number };
type SessionProps = { readonly session: SessionNow; readonly nowUs: number };

export function Sessions({ state, film, nowUs }: SessionsProps) {
  const sessions = presentSessions(state, nowUs);
  if (sessions.length === 0) return null;
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">Session</th>
          <th scope="col">the leader waits</th>
          <th scope="col">for its client</th>
        </tr>
      </thead>
      <tbody>
        {sessions.map(([id, session]) => {
          const belief = beliefOf(session, state, film, nowUs);
          return (
            <tr key={id}>
              <th scope="row">{session.client}</th>
              <td>
                <TimeLeft session={session} nowUs={nowUs} />
              </td>
              <td>
                <span class={`belief ${belief.look}`} />
                {belief.words}
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

/** The last session of each client, and earlier ones for which the leader still waits. */
function presentSessions({ sessions }: CoordinationState, nowUs: number): readonly (readonly [number, SessionNow])[] {
  const last = new Map([...sessions].map(([id, { client }]) => [client, id]));
  return [...sessions]
    .filter(([id, each]) => last.get(each.client) === id || (each.end === null && timeLeftAt(each, nowUs) > 0))
    .toSorted(([, one], [, other]) => one.client.localeCompare(other.client, "en", { numeric: true }));
}

function TimeLeft({ session, nowUs }: SessionProps) {
  const { activeUs, end } = session;
  if (end !== null) return <>{end.type === "closed" ? "closed" : "has ended it"}</>;
  const leftUs = timeLeftAt(session, nowUs);
  return (
    <>
      <TimeBar session={session} nowUs={nowUs} />
      {`${activeUs === null ? "≥ " : ""}${(leftUs / 1_000_000).toFixed(1)} s`}
    </>
  );
}

/** The share of its timeout that a session has left. */
function TimeBar({ session, nowUs }: SessionProps) {
  return (
    <span class="left">
      <span style={{ width: `${(100 * timeLeftAt(session, nowUs)) / session.timeoutUs}%` }} />
    </span>
  );
}

const beliefs = { safe: "safe", jeopardy: "in jeopardy", expired: "expired" } as const;

function beliefOf(session: SessionNow, { dead }: CoordinationState, film: Film, nowUs: number) {
  if (dead.has(session.client)) return { look: "off", words: "off" };
  // A client is paused with its machine, and notices nothing.
  if (spanAt(film.spansOf(session.board), nowUs).state === "paused") return { look: "paused", words: "paused" };
  const look = beliefAt(session, nowUs);
  return { look, words: beliefs[look] };
}
