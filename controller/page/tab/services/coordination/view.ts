/** The first lock in the cluster view: what each board has stored, what each client believes, and the writes with their tokens. */

import { shortToken } from "../../../../experiment/services/coordination/holders.ts";
import {
  type CoordinationEvent,
  type CoordinationState,
  type SessionNow,
  timeLeftAt,
} from "../../../../experiment/services/coordination/state.ts";
import { type Line, type Machine, variantOfNumber } from "../../../cluster-view/model.ts";
import type { Film } from "../../../film/film.ts";
import { spanAt } from "../../bench/board-state.ts";
import { cutOffWords } from "../../bench/raft-panel.ts";
import { boardLogAt } from "../../log-view/state.ts";
import { logAt } from "../../logs.ts";
import { leaderAt } from "../../sandbox/split.ts";
import { resultOf } from "../answers.ts";
import { copyFlights, exchangeFlights } from "../flights.ts";
import { boardPanel, isOfWorkload, type ServiceView, type Source } from "../service-view.ts";
import { type Contender, contenderPath, locksOf, type ProtectedWrite, writesUntil } from "./lock-state.ts";
import { Replay } from "./replay.ts";

type LockSource = Source<CoordinationEvent>;

/** A commit reaches all boards within this time, and a write its client, unless there is a fault. */
const promptUs = 300_000;
/** These resume from the last frame: the state of the service, and that of each board. */
const latest = new Replay();
const onBoards: Replay[] = [];

export const lockView: ServiceView<CoordinationEvent> = {
  name: "coordination",
  legend: "Each board shows its own copy of the lock and of the protected number.",
  isShown: (event) => event.kind === "lock" || (event.kind === "tree" && contenderPath.test(event.path)),
  panels(source, nowUs, hasDetail) {
    const { film, events } = source;
    const state = latest.to(events, nowUs);
    const contenders = locksOf(state)[0] ?? [];
    const sessions = new Map([...state.sessions.values()].map((session) => [session.client, session]));
    const names = new Set([...[...sessions.keys()].filter(isOfWorkload), ...contenders.map(({ client }) => client)]);
    const writes = writesUntil(film, events, nowUs);
    const clients = [...names].sort().map((name): Machine => {
      const contender = contenders.find(({ client }) => client === name);
      const write = writes.findLast(({ client }) => client === name);
      const token = contender?.claim || contender === undefined ? tokenOf(source, name, nowUs) : "";
      const isAway = state.dead.has(name) || contender?.claim?.belief === "sleeps";
      const lines = [
        roleLine(contender),
        workLine(film, state, name, write, nowUs),
        ...(hasDetail ? [sessionLine(sessions.get(name), isAway, nowUs)] : []),
        ...(isFenced(source) ? [{ text: token }] : []),
      ];
      return { name, kind: "client", look: isAway ? "off" : contender?.role === "holds" ? "strong" : "plain", lines };
    });
    return [...film.bench.boards.map(({ name }, place) => storePanel(source, name, place, nowUs)), ...clients];
  },
  flights(source, fromUs, toUs) {
    const { film, events } = source;
    const writes = writesUntil(film, events, toUs + promptUs);
    const exchanges = writes.flatMap(({ operation, client, value, outcome }) => {
      if ((operation.toUs ?? 0) < fromUs || (outcome !== "accepted" && outcome !== "refused")) return [];
      const token = tokenOf(source, client, operation.fromUs);
      const request = { name: `write ${value}`, detail: token };
      const answer = { name: outcome, detail: outcome === "refused" ? "old token" : "" };
      const board = leaderAt(film, operation.toUs ?? toUs)?.name ?? null;
      return exchangeFlights(source, { ...operation, board }, { request, answer });
    });
    const accepted = writes.filter(({ outcome }) => outcome === "accepted");
    const copies = copyFlights(
      film,
      fromUs,
      toUs,
      ({ index }) => accepted.find(({ operation }) => operation.entry === index)?.value,
    );
    return [...exchanges, ...copies.filter(({ isReply }) => !isReply)];
  },
};

function storePanel({ film, events }: LockSource, name: string, place: number, nowUs: number): Machine {
  const { committed, values } = boardLogAt(film, name, nowUs, 0);
  onBoards[place] ??= new Replay();
  const state = onBoards[place].to(events, nowUs, committed);
  const holder = locksOf(state)[0]?.find(({ role }) => role === "holds")?.client ?? "free";
  const isBehind = film.logs.some((_, other) => logAt(film, other, nowUs - promptUs, 0).committed > committed);
  const trouble = spanAt(film.spansOf(name), nowUs).isCutOff
    ? cutOffWords(film, name, nowUs)
    : isBehind
      ? "is out of date"
      : null;
  const leads = name === leaderAt(film, nowUs)?.name;
  const usual: Line = leads ? { text: "leads", look: "strong" } : { text: "has a copy" };
  const role: Line = trouble === null ? usual : { text: trouble, look: "wrong" };
  const lock = events.find((event) => event.kind === "lock")?.lock;
  // A stored run of real boards has no values, but its leader has the last write that was accepted.
  const written = leads
    ? (writesUntil(film, events, nowUs).findLast(({ outcome }) => outcome === "accepted")?.value ?? "–")
    : undefined;
  const [, number = written] = [...values].find(([key]) => lock !== undefined && key.endsWith(lock)) ?? [];
  return {
    ...boardPanel(film, name, nowUs, role, {
      text: `lock: ${state.lost === null ? holder : "not recorded"}`,
      look: isBehind ? "plain" : "strong",
    }),
    value: lock === undefined || number === undefined ? "" : `number: ${number}`,
    variant: lock === undefined ? 0 : variantOfNumber(Number(number)),
  };
}

function isFenced({ run }: LockSource): boolean {
  return run.experiment.workload.application?.tokens === true;
}

/** The last token that a client got. Empty if writes carry none. */
function tokenOf(source: LockSource, client: string, atUs: number): string {
  const got = source.events.findLast(
    (each) => each.kind === "lock" && each.client === client && each.change.type === "holds" && each.atUs <= atUs,
  );
  return isFenced(source) && got?.kind === "lock" && got.change.type === "holds"
    ? `token ${shortToken(got.change.token)}`
    : "";
}

function roleLine(contender: Contender | undefined): Line {
  if (contender?.role === "waits") return { text: `waits for ${contender.behind}` };
  if (contender?.role === "holds")
    return { text: contender.isWatching ? "holds, unaware" : "holds the lock", look: "strong" };
  return contender?.claim && contender.claim.belief !== "doubts"
    ? { text: "thinks it holds", look: "wrong" }
    : { text: "has no lock" };
}

function workLine(
  film: Film,
  state: CoordinationState,
  client: string,
  write: ProtectedWrite | undefined,
  nowUs: number,
): Line {
  const belief = state.claims.get(client)?.belief;
  if (state.dead.has(client)) return { text: "is off" };
  if (belief === "doubts") return { text: "stops, in doubt" };
  const read = film.operations
    .between(write?.operation.toUs ?? 0, nowUs)
    .findLast((each) => each.client === client && each.outcome === "ok" && (each.toUs ?? 0) <= nowUs);
  const next = read?.op === "read" && write?.outcome !== "open" ? (resultOf(read) || 0) + 1 : null;
  if (belief === "sleeps") return { text: next === null ? "sleeps" : `sleeps; next: ${next}` };
  if (belief === "holds" && next !== null) return { text: `works on ${next}` };
  if (write === undefined) return { text: "" };
  const { value, outcome, overwrites } = write;
  if (overwrites !== null) return { text: `${value} overwrote ${overwrites}`, look: "wrong" };
  if (outcome === "open" || outcome === "accepted")
    return { text: `${outcome === "open" ? "writes" : "wrote"} ${value}` };
  return { text: `${value}: ${outcome === "unknown" ? "no answer" : outcome}`, look: "wrong" };
}

function sessionLine(session: SessionNow | undefined, isAway: boolean, nowUs: number): Line {
  if (session === undefined) return { text: "" };
  if (session.end !== null) return { text: "session ended" };
  const leftUs = timeLeftAt(session, nowUs);
  // A healthy client renews its session before half of the timeout has passed.
  if (!isAway && 2 * leftUs > session.timeoutUs) return { text: "session alive" };
  return {
    text: `session${session.activeUs === null ? " ≥" : ":"} ${(leftUs / 1_000_000).toFixed(1)} s`,
    look: "wrong",
  };
}
