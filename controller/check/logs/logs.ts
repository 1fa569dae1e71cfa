/** The verdict on a history with logs of records. It needs no search. */

import { printable } from "../../../device/printable.ts";
import { count, grouped, seconds } from "../../base/words.ts";
import { type CheckOptions, type CheckResult, judge, type Verdict } from "../check.ts";
import { diagramOf } from "../explain.ts";
import { show, showName } from "../history/history.ts";
import { isOnLog, pollIn } from "../history/log-operations.ts";
import type { History, Operation } from "../history/operations.ts";
import { type AllowedLoss, strictTerms, type Terms } from "../history/terms.ts";
import type { Call } from "../workloads/calls.ts";
import { findWrongRecord } from "../workloads/records.ts";
import { type Fates, fatesOf, sightingsOf, type Undone } from "./fates.ts";
import { countRedelivered, findWrongMember, type Wrong } from "./groups.ts";

/** What became of the records of all logs. */
export type Tally = {
  readonly logs: readonly Fates[];
  readonly acknowledged: number;
  /** In the order of their first acknowledgements. */
  readonly losses: readonly RecordLoss[];
  readonly lost: number;
  /** The acknowledged records whose fate is unknown. */
  readonly unread: number;
  /** How often a log has a record again, and how often a group has received one again. */
  readonly repeated: number;
  readonly redelivered: number;
};

/** The records that one board has acknowledged, and that are gone for one reason. */
export type RecordLoss = {
  readonly board: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly allowed: AllowedLoss | null;
  /** Completes "pi-1 acknowledged them ..."; `null` if the terms have none. */
  readonly cause: string | null;
  readonly records: readonly Undone[];
};

/** Checks the logs of a history by its terms, and its keys for linearizability. */
export function judgeWithLogs(history: History, options: CheckOptions = {}): Verdict {
  if (!history.operations.some(isOnLog)) return judge(history, options);
  const byKey = Map.groupBy(
    history.operations.filter((each) => !isOnLog(each)),
    ({ key }) => key,
  );
  const ofKeys = judge({ ...history, byKey }, options);
  const ofLogs = checkLogs(history);
  const isDecisive = ofLogs.verdict === "invalid" || ofKeys.verdict === "valid";
  const { verdict, reason, operations, diagram } = isDecisive ? ofLogs : ofKeys;
  const checks = byKey.size === 0 ? [ofLogs] : [...ofKeys.checks, ofLogs];
  const statistics = { ...ofKeys.statistics, keys: history.byKey.size };
  return { ...ofKeys, verdict, reason, operations, diagram, checks, statistics };
}

/** Counts the records of a history. */
export function tallyOf({ operations, terms = strictTerms }: History): Tally {
  const byLog = Map.groupBy(operations.filter(isOnLog), ({ key }) => key);
  const logs = [...byLog].map(([log, ofLog]) => fatesOf(log, ofLog, terms));
  const sum = (of: (log: Fates) => number): number => logs.reduce((total, log) => total + of(log), 0);
  const lost = logs.flatMap(({ undone }) => undone).filter(({ isLost }) => isLost);
  const lostSends = new Set(lost.map(({ by }) => by));
  return {
    logs,
    acknowledged: sum(({ acknowledged }) => acknowledged.length),
    losses: lossesOf(lost, terms),
    lost: lost.length,
    unread: sum(({ unread }) => unread.filter((send) => !lostSends.has(send)).length),
    repeated: sum(({ repeated }) => repeated),
    redelivered: sum(countRedelivered),
  };
}

/** `41 acknowledged records are gone: pi-2 acknowledged them from 4.00 s to 6.20 s, alone, while it was cut off.` */
export function lossSentence({ board, fromUs, toUs, cause, records }: RecordLoss): string {
  const [are, them] = records.length === 1 ? ["is", "it"] : ["are", "them"];
  const when =
    seconds(fromUs) === seconds(toUs) ? `at ${seconds(toUs)}` : `from ${seconds(fromUs)} to ${seconds(toUs)}`;
  const why = cause === null ? unexplained : printable(cause);
  return `${count(records.length, "acknowledged record")} ${are} gone: ${board} acknowledged ${them} ${when}, ${why}.`;
}

const unexplained = "and neither the settings nor a fault explain the loss";

function lossesOf(lost: readonly Undone[], { deletionCause }: Terms): readonly RecordLoss[] {
  const endOf = (undone: Undone | undefined): number => undone?.by.completedAtUs ?? 0;
  const inOrder = lost.toSorted((one, other) => endOf(one) - endOf(other));
  const losses = [...Map.groupBy(inOrder, ({ allowed }) => allowed)].flatMap(([allowed, alike]) =>
    [...Map.groupBy(alike, ({ by }) => boardOf(by))].map(([board, records]) => {
      const cause = allowed?.cause ?? (records.every(isBeforeStart) ? deletionCause : null) ?? null;
      return { board, fromUs: endOf(records[0]), toUs: endOf(records.at(-1)), allowed, cause, records };
    }),
  );
  return losses.sort((one, other) => one.fromUs - other.fromUs);
}

/** Whether the reader that missed a record had to begin after it. */
function isBeforeStart({ shownBy, offset }: Undone): boolean {
  return shownBy.op === "poll" && offset < (pollIn(shownBy.value)?.from ?? 0);
}

function checkLogs(history: History): CheckResult {
  const { terms = strictTerms } = history;
  const tally = tallyOf(history);
  const wrong =
    findUndone(tally, (allowed) => allowed === null) ??
    tally.logs.reduce<Wrong | null>((found, log) => found ?? findContradiction(log, terms), null) ??
    findWrongMember(history.operations.filter(isOnLog), tally.logs, terms);
  const name = "records";
  if (wrong !== null) {
    const operations = [...new Set(wrong.operations)].sort((one, other) => one.invokeLine - other.invokeLine);
    return { name, verdict: "invalid", reason: wrong.reason, operations, diagram: diagramOf(operations) };
  }
  const doubt = findUndone(tally, (allowed) => allowed?.doubtful === true)?.reason ?? doubtAbout(tally);
  const verdict = doubt === null ? "valid" : "unknown";
  return { name, verdict, reason: doubt ?? describeAllowed(tally, terms), operations: [], diagram: "" };
}

/** Prefers a lost record to an answer that is undone otherwise. */
function findUndone({ logs, losses }: Tally, matches: (allowed: AllowedLoss | null) => boolean): Wrong | null {
  const loss = losses.find(({ allowed }) => matches(allowed));
  const undone = loss?.records[0] ?? logs.flatMap((log) => log.undone).find(({ allowed }) => matches(allowed));
  if (undone === undefined) return null;
  const { by, shownBy, record, offset, allowed } = undone;
  const reason =
    loss === undefined
      ? `${boardOf(by)} had ${show(record)} at offset ${offset} of "${showName(by.key)}", but later the log did not` +
        `${allowed === null ? `, ${unexplained}` : ". It is open whether a fault explains that"}.`
      : lossSentence(loss);
  return { reason, operations: [by, shownBy] };
}

/** Applies the rules for learners' logs to the answers that still hold. */
function findContradiction({ log, operations, uncertain }: Fates, terms: Terms): Wrong | null {
  const origins = new Map<Call, Operation>();
  const callOf = (operation: Operation): Call => {
    const { process: client, op: type, outcome, invokedAtUs, completedAtUs } = operation;
    const node = boardOf(operation);
    const call = { client, node, request: { type }, answer: null, outcome, invokedAtUs, completedAtUs, isFinal: false };
    origins.set(call, operation);
    return call;
  };
  const sends = operations
    .filter(({ op }) => op === "send")
    .map((send) => {
      const offset = typeof send.result === "number" && !uncertain.has(send) ? send.result : null;
      return { log, record: send.value, offset, call: callOf(send) };
    });
  const polls = operations
    .filter((each) => each.op === "poll" && !uncertain.has(each))
    .map((poll) => ({
      from: { [log]: pollIn(poll.value)?.from ?? 0 },
      records: { [log]: sightingsOf(poll).map(({ offset, record }) => [offset, record] as const) },
      call: callOf(poll),
    }));
  const wrong = findWrongRecord({ sends, polls, commits: [], listings: [] }, terms);
  return wrong && { reason: wrong.reason, operations: wrong.calls.flatMap((call) => origins.get(call) ?? []) };
}

function doubtAbout({ logs, unread, losses }: Tally): string | null {
  if (unread > 0) {
    const open = `The final read has not reached ${count(unread, "acknowledged record")}, which may be lost.`;
    return [...losses.slice(0, 1).map(lossSentence), open].join(" ");
  }
  const hasRecord = logs.some(({ operations }) => operations.some((each) => sightingsOf(each).length > 0));
  return hasRecord ? null : "No record was acknowledged or read.";
}

function describeAllowed({ acknowledged, losses, lost, repeated, redelivered }: Tally, { deletes }: Terms): string {
  const [only] = losses;
  const several = `${grouped(lost)} of ${count(acknowledged, "acknowledged record")} are gone, in ${losses.length} losses.`;
  const sentences =
    only === undefined
      ? [`None of ${count(acknowledged, "acknowledged record")} is ${deletes ? "replaced by another" : "lost"}.`]
      : [losses.length === 1 ? lossSentence(only) : several, "The settings allow that."];
  if (repeated > 0) sentences.push(`Retries without idempotence have stored ${count(repeated, "record")} again.`);
  if (redelivered > 0) sentences.push(`Consumers have received ${count(redelivered, "record")} again.`);
  return sentences.join(" ");
}

function boardOf({ board }: Operation): string {
  return board === null ? "a server" : showName(board);
}
