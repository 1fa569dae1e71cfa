/** The locks in words, and the writes that they protect. */

import { count, seconds } from "../../../../base/words.ts";
import { shortToken } from "../../../../services/coordination/holders.ts";
import type { CoordinationEvent, CoordinationState } from "../../../../services/coordination/state.ts";
import type { Film } from "../../../film/film.ts";
import {
  conflictSentence,
  type LockNow,
  locksOf,
  type ProtectedWrite,
  roleWords,
  sessionWords,
  writeSentence,
  writesUntil,
} from "./lock-state.ts";
import { TimeBar } from "./sessions.tsx";

type Moment = { readonly state: CoordinationState; readonly film: Film; readonly nowUs: number };

type LocksProps = Moment & {
  readonly events: readonly CoordinationEvent[];
  /** Whether the store checks tokens. */
  readonly isFenced: boolean;
};

const locksMax = 3;
const waitersMax = 4;
const writesMax = 4;

export function Locks({ events, isFenced, ...moment }: LocksProps) {
  const locks = locksOf(moment.state);
  const hasHolders = events.some(({ kind }) => kind === "lock");
  return (
    <div class="locks">
      {locks.length === 0 && hasHolders && <h2>No client holds the lock</h2>}
      {locks.slice(0, locksMax).map((lock) => (
        <Lock key={lock.folder} lock={lock} isFenced={isFenced} {...moment} />
      ))}
      {locks.length > locksMax && <p>{`Not shown: ${count(locks.length - locksMax, "more lock")}.`}</p>}
      {hasHolders && <Writes writes={writesUntil(moment.film, events, moment.nowUs)} />}
    </div>
  );
}

function Lock({ lock, isFenced, state, film, nowUs }: Moment & { readonly lock: LockNow; readonly isFenced: boolean }) {
  const shown = lock.contenders.filter(({ role }, place) => role !== "waits" || place <= waitersMax);
  const more = lock.contenders.length - shown.length;
  const conflict = conflictSentence(lock);
  return (
    <>
      <h2>
        {"The lock "}
        <span class="aside">{lock.folder}</span>
      </h2>
      <ol class="contenders">
        {shown.map((contender) => {
          const { client, role, claim, session } = contender;
          return (
            <li class={role}>
              <p>
                <b>{client}</b>
                {session !== null && ` on ${session.board}`}
                {` ${roleWords(contender)}`}
                {claim !== null && (
                  <span
                    class={isFenced ? "" : "aside"}
                    title={`The log entry that created its node, whose czxid is ${claim.token}`}
                  >{`, with the token ${shortToken(claim.token)}`}</span>
                )}
              </p>
              {session !== null && (
                <p class="session detail">
                  {session.end === null && <TimeBar session={session} nowUs={nowUs} />}
                  {sessionWords(contender, state, film, nowUs)}
                </p>
              )}
            </li>
          );
        })}
      </ol>
      {more > 0 && <p>{`Behind them: ${count(more, "more client")}.`}</p>}
      {conflict !== null && <p class="loss">{conflict}</p>}
    </>
  );
}

/** A late write stays in the list for a while, although newer ones follow. */
function Writes({ writes }: { readonly writes: readonly ProtectedWrite[] }) {
  if (writes.length === 0) return null;
  const isLate = ({ outcome, overwrites }: ProtectedWrite): boolean => outcome === "refused" || overwrites !== null;
  const late = writes.findLast(isLate);
  const shown = writes.filter((write, place) => write === late || place >= writes.length - writesMax);
  const value = writes.findLast(({ outcome }) => outcome === "accepted")?.value;
  return (
    <>
      <h2>{`The protected number${value === undefined ? "" : `: ${value}`}`}</h2>
      {shown.toReversed().map((write) => (
        <p class={isLate(write) ? "loss" : ""}>
          <time>{seconds(write.atUs)}</time> {writeSentence(write)}
        </p>
      ))}
    </>
  );
}
