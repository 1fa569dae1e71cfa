/** Describes the operations of the user's own client at one moment: the wait, the answer, the refusal or the timeout. */

import { seconds } from "../../../base/words.ts";
import { type Act, effectOf } from "../../../experiment/acts.ts";
import type { Experiment } from "../../../experiment/model.ts";
import { accessOf, foundText } from "../../film/access.ts";
import type { Film } from "../../film/film.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { spanAt } from "../bench/board-state.ts";
import type { Branch } from "../branch.ts";
import { entriesIn, logAt } from "../logs.ts";
import { leaderAt } from "./split.ts";

export type OwnOperation = {
  readonly request: string;
  readonly answer: string;
  readonly isOpen: boolean;
  /** Its headline, which dates from its start, its successful attempt, or its end. */
  readonly news: { readonly atUs: number; readonly text: string };
};

/** An operation, and the board at which the user asked; `null` for any. */
type Asked = FilmOperation & { readonly asked: string | null; readonly isWrite: boolean };

/** Among the operations of other clients, older ones are not looked for. */
const recentUs = 120_000_000;
/** A write is in the leader's log within this time, if its client has a session. */
const arrivalUs = 1_000;
/** A successful attempt takes less time than this. */
export const attemptUs = 10_000;

/** The operations that have begun by `nowUs`, the latest last. */
export function ownOperations(branch: Branch, nowUs: number): readonly OwnOperation[] {
  const { film, run } = branch;
  const isQuiet = run.experiment.workload.clients === 0;
  const own = film.operations.between(isQuiet ? 0 : nowUs - recentUs, nowUs).filter(({ client }) => client === "you");
  return own.map((operation, at) => {
    const { op, value, question, valueText, fromUs, toUs } = operation;
    const access = accessOf(operation);
    const before = own.slice(0, at).filter((each) => each.fromUs === fromUs).length;
    const asked = askedBoard(branch, fromUs, before);
    const isWrite = op === "write";
    const isOpen = toUs === null || toUs > nowUs;
    const whole = { ...operation, asked, isWrite };
    const copies = isWrite && (isOpen || operation.outcome !== "ok") ? copiesOf(film, whole, nowUs) : null;
    const place = asked === null ? "" : ` at ${asked}`;
    const subject = access === null ? question : `${op} ${isWrite ? access.words : access.key}`;
    const request = access?.isWrite && typeof value === "string" ? `write ${access.key} = ${valueText}` : subject;
    const remark =
      !isOpen && overlapsWrite(film, operation, own) ? " It overlapped a write, so either value is right." : "";
    const answer = isOpen ? waitOf(film, whole, nowUs, copies) : endOf(film, whole, copies) + remark;
    const joint = isOpen ? "" : /^(?:done|refused)/.test(answer) ? " is" : ":";
    const lastAttemptUs = Math.max(fromUs, (toUs ?? 0) - attemptUs);
    const atUs = !isOpen ? toUs : lastAttemptUs <= nowUs && operation.outcome === "ok" ? lastAttemptUs : fromUs;
    const news = { atUs, text: `Your ${subject}${place}${joint} ${answer}` };
    return { request: `${request}${place}:`, answer, isOpen, news };
  });
}

/** @param before How many operations began at the same moment before it. */
function askedBoard({ run }: Branch, atUs: number, before: number): string | null {
  const boardOf = (act: Act) => {
    const effect = effectOf(act, run.bench);
    return effect.kind === "call" ? [effect.board ?? null] : [];
  };
  return run.acts.filter((act) => act.atUs === atUs).flatMap(boardOf)[before] ?? null;
}

function waitOf(film: Film, { asked, isWrite }: Asked, nowUs: number, copies: string | null): string {
  const { state = null, isCutOff = false } = asked === null ? {} : spanAt(film.spansOf(asked), nowUs);
  if (state === "down" || state === "paused") return `waits. ${asked} is ${state === "down" ? "off" : "paused"}.`;
  if (copies !== null) return `waits. ${copies}`;
  if (isCutOff) return `waits. ${asked} reaches no majority${isWrite ? "" : ", so its value may be out of date"}.`;
  return asked === null && leaderAt(film, nowUs) === null ? "waits for a leader." : "waits for the answer.";
}

/** Whether a successful read overlapped a write of its key. From the first wrong answer on, no read counts as right. */
function overlapsWrite({ summary }: Film, read: FilmOperation, all: readonly FilmOperation[]): boolean {
  const [access, endUs] = [accessOf(read), read.toUs ?? 0];
  if (access?.isWrite !== false || read.outcome !== "ok") return false;
  if (summary.contradiction !== null && summary.contradiction.atUs <= endUs) return false;
  return all
    .filter(({ outcome, fromUs, toUs }) => outcome === "ok" && fromUs <= endUs && read.fromUs < (toUs ?? 0))
    .map(accessOf)
    .some((other) => other?.isWrite && other.key === access.key);
}

function endOf(film: Film, operation: Asked, copies: string | null): string {
  const { outcome, board, fromUs, toUs, asked, isWrite } = operation;
  if (outcome === "ok") {
    const value = foundText(operation);
    const by = board ?? "The cluster";
    if (isWrite) return `done. ${by} has confirmed it.`;
    // On a live bench, the user may have written this key with another client.
    const elsewhere = film.services.length > 0 ? " Redis and ZooKeeper clients have other stores." : "";
    return value === null ? `${by} answers that it has no value.${elsewhere}` : `${by} answers ${value}.`;
  }
  if (outcome === "failed" && board !== null) {
    return asked === null ? `${board} refuses it.` : `refused. ${whyRefused(film, asked, isWrite, toUs ?? fromUs)}`;
  }
  const timeout = `no answer in ${seconds((toUs ?? fromUs) - fromUs)}`;
  if (outcome === "failed") return `${timeout}.${isWrite ? " It was not stored." : ""}`;
  return `${timeout}, so the client cannot know the outcome.${copies === null ? "" : ` ${copies}`}`;
}

function whyRefused(film: Film, board: string, isWrite: boolean, atUs: number): string {
  const { state, term, isCutOff } = spanAt(film.spansOf(board), atUs);
  if (!isWrite && isCutOff) return `${board} reaches no majority, so its value may be out of date.`;
  if (state === "leader") return `${board} cannot take it right now. Try again.`;
  const leader = leaderAt(film, atUs);
  const isKnown = isWrite && state === "follower" && !isCutOff && leader?.term === term;
  if (isKnown) return `${board} is not the leader, and says: ask ${leader.name}.`;
  return isWrite ? `${board} is not the leader, and reaches none.` : `${board} reaches no leader.`;
}

/** A sentence about the entry of a write; `null` if the film shows none. */
function copiesOf(film: Film, { asked, fromUs }: Asked, nowUs: number): string | null {
  const name = asked ?? leaderAt(film, fromUs)?.name ?? null;
  const place = film.placeOf(name);
  const { state, term } = spanAt(film.spansOf(name), fromUs);
  const first = logAt(film, place, fromUs, 0).last + 1;
  const arrivedUs = Math.min(nowUs, fromUs + arrivalUs);
  const rows = film.logs[place]?.countBefore(arrivedUs + 1) ?? 0;
  const added = entriesIn(film, place, rows, first, logAt(film, place, arrivedUs, 0).last);
  // A client without a session opens one first, with an entry that is not the write.
  const index = added.findLast(({ command }) => command?.includes(" = "))?.index;
  if (state !== "leader" || index === undefined) return null;
  const hasIt = (board: number): boolean => {
    const { last } = logAt(film, board, nowUs, 0);
    return last >= index && logAt(film, board, nowUs, last - index + 1).terms[0] === term;
  };
  const { boards } = film.bench;
  const copies = boards.filter((_, board) => hasIt(board)).length;
  if (!hasIt(place)) return asked === null ? null : `${name} has lost its entry to a newer leader.`;
  const share = `${copies} of ${boards.length}`;
  if (copies === 1 && boards.length > 1 && !spanAt(film.spansOf(name), nowUs).isCutOff)
    return `${name} has it, and sends it to the others.`;
  return 2 * copies > boards.length ? `It is on ${share} boards.` : `${name} has it, but no majority: only ${share}.`;
}

/** Why the user may not use a key: the checks of a run assume that only its own clients change their keys. */
export function keyRefusal(key: string, { kind, clients }: Experiment["workload"]): string | null {
  if (kind !== undefined)
    return "The clients of this experiment use another service. Choose a number of boards to play.";
  return clients > 0 && /^(?:number|text)\d+$/.test(key)
    ? `The other clients count on ${key}. Choose another key.`
    : null;
}
