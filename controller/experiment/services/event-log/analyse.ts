/** Reads the records of the event log: who led each partition, which records are lost or repeated, and why. */

import type { EventLogEvent } from "../../../../sim/services/event-log/events.ts";
import type { EventLogSettings } from "../../../../sim/services/event-log/settings.ts";
import type { StoryLine } from "../../../base/story-line.ts";
import { capitalized, count, grouped, listed, seconds } from "../../../base/words.ts";
import type { Verdict } from "../../../check/check.ts";
import { pollIn } from "../../../check/history/log-operations.ts";
import type { Operation } from "../../../check/history/operations.ts";
import { type AllowedLoss, strictTerms, type Terms } from "../../../check/history/terms.ts";
import { allowedLossOf, sightingsOf } from "../../../check/logs/fates.ts";
import { lossSentence, type RecordLoss, type Tally, tallyOf } from "../../../check/logs/logs.ts";
import type { AnalysedRun, Block, Figure, Findings, Judged, Lane, Section } from "../findings.ts";
import { type LeaderSpan, leadersOf } from "./leaders.ts";
import { rolesOf } from "./roles.ts";
import { lossesInTakeovers } from "./takeovers.ts";

/** The promises, for `expect`. */
export const promises = ["explained-loss", "no-loss", "stored-once", "read-once"] as const;

/** Story and timeline follow this many partitions. */
const partitionsShown = 3;

export function analyse(events: readonly EventLogEvent[], run: AnalysedRun<EventLogSettings>): Findings {
  const settings = run.workload?.settings;
  if (settings === undefined) {
    const unused: Judged = { outcome: "undecided", detail: 'Not decided: the workload is not "event-log".' };
    return { promises: Object.fromEntries(promises.map((name) => [name, unused])), story: [], lanes: [], sections: [] };
  }
  const leaders = leadersOf(events, run.endUs);
  const tally = tallyOf(run.history);
  const nameOf = (partition: number): string =>
    settings.partitions === 1 ? "the partition" : `partition ${partition}`;
  const shown = [...Map.groupBy(leaders, ({ partition }) => partition)].filter(([at]) => at < partitionsShown);
  const lossLines = tally.losses.map((loss) => lossLine(loss, leaders));
  const story = [
    ...shown.flatMap(([partition, spans]) => [
      ...leaderLines(spans, nameOf(partition)),
      ...isrLines(events, partition, nameOf(partition)),
    ]),
    ...memberLines(events),
    ...lossLines,
  ];
  const sends = run.history.operations.filter(({ op }) => op === "send");
  return {
    promises: {
      ...judgePromises(tally, withLeaderless(run.check, events, nameOf)),
      ...untestedPromises(tally, settings, run.history.operations),
    },
    story: story.filter(({ atUs }) => atUs >= run.fromUs),
    lanes: shown.map(([partition, spans]) => laneOf(partition, spans, nameOf(partition))),
    boardRoles: rolesOf(events, run.bench),
    sections: leadersSection(leaders, lossLines),
    figures: figuresOf(tally, settings),
    losses: tally.losses.map((loss) => {
      const { board, fromUs, toUs, allowed, records } = loss;
      const cause = allowed?.doubtful === true ? null : loss.cause;
      const answers = records.map(({ by }) => by);
      return { board, fromUs, toUs, cause, answers, knownUs: knownUsOf(loss, leaders), isAllowed: isCertain(allowed) };
    }),
    ...(!events.some(({ kind }) => kind === "readToEnd") && {
      soFar: soFar(events, sends, tally, settings, run.history.terms),
    }),
    // Consumers can read while a partition accepts no record. With `acks: 0`, producers do not wait.
    ...(settings.acks !== 0 && { waiters: { name: "producers", operations: sends } }),
  };
}

/** Before the final read, only the replicas' logs show a loss. */
function soFar(
  events: readonly EventLogEvent[],
  sends: readonly Operation[],
  tally: Tally,
  settings: EventLogSettings,
  terms: Terms = strictTerms,
) {
  const losses = lossesInTakeovers(events, sends).map((loss) => {
    return { ...loss, isAllowed: loss.answers.every((send) => isCertain(allowedLossOf(send, terms))) };
  });
  const lost = losses.reduce((sum, { answers }) => sum + answers.length, 0);
  return { losses, figures: figuresOf({ ...tally, lost, unread: 0 }, settings) };
}

function isCertain(allowed: AllowedLoss | null): boolean {
  return allowed !== null && allowed.doubtful !== true;
}

/** Adds why the final read could not finish, if a partition has ended without an available replica that may lead. */
function withLeaderless(check: Verdict, events: readonly EventLogEvent[], nameOf: (at: number) => string): Verdict {
  const last = new Map(events.filter((event) => event.kind === "partition").map((each) => [each.partition, each]));
  const stranded = [...last.values()].find(({ isr }) => isr.length === 0);
  if (check.verdict !== "unknown" || stranded === undefined) return check;
  const why =
    `${capitalized(nameOf(stranded.partition))} has no leader, since no available replica is known to have all committed records. ` +
    'With "uncleanElections: true", one may lead anyway.';
  return { ...check, reason: `${check.reason} ${why}` };
}

/** The promises that the run had no chance to break. */
function untestedPromises(
  { lost }: Tally,
  { acks }: EventLogSettings,
  operations: readonly Operation[],
): Readonly<Record<string, Judged>> {
  const undecided = (why: string): Judged => ({ outcome: "undecided", detail: `Not decided: ${why}` });
  const hasConsumed = operations.some(
    (each) => each.op === "poll" && pollIn(each.value)?.member != null && sightingsOf(each).length > 0,
  );
  return {
    // The producers' last records are always acknowledged, but only after the last fault.
    ...(acks === 0 &&
      lost === 0 && { "no-loss": undecided('with "acks: 0", no record is acknowledged. Use 1 or all.') }),
    ...(!hasConsumed && { "read-once": undecided('the group has received no record. It needs "consumers".') }),
  };
}

function judgePromises(tally: Tally, { verdict, reason }: Verdict): Record<(typeof promises)[number], Judged> {
  const { losses, acknowledged, lost, repeated, redelivered } = tally;
  const outcome = ({ valid: "kept", invalid: "broken", unknown: "undecided" } as const)[verdict];
  const none = (number: number, broken: string, kept: string): Judged => {
    if (number > 0) return { outcome: "broken", detail: broken };
    return outcome === "kept" ? { outcome, detail: kept } : { outcome: "undecided", detail: `Not decided. ${reason}` };
  };
  const [first] = losses;
  const inAll = losses.length > 1 ? ` In all, ${grouped(lost)} are gone.` : "";
  return {
    "explained-loss": { outcome, detail: reason },
    "no-loss": none(
      lost,
      `${first && lossSentence(first)}${inAll}`,
      `The log has all ${count(acknowledged, "acknowledged record")}.`,
    ),
    "stored-once": none(
      repeated,
      `Retries have stored ${count(repeated, "record")} again.`,
      "The log has each record once.",
    ),
    "read-once": none(
      redelivered,
      `Consumers have received ${count(redelivered, "record")} again: a partition's next owner begins at the last commit.`,
      "The group has received no record twice.",
    ),
  };
}

function leaderLines(spans: readonly LeaderSpan[], name: string): readonly StoryLine[] {
  return spans.map(({ board, fromUs }, at) => {
    const before = spans[at - 1]?.board;
    const text = before === undefined || before === board ? `leads ${name}` : `takes over ${name} from ${before}`;
    return { atUs: fromUs, kind: "elected", text: `${board} ${text}.` };
  });
}

function isrLines(events: readonly EventLogEvent[], partition: number, name: string): readonly StoryLine[] {
  const states = events.filter((event) => event.kind === "partition").filter((each) => each.partition === partition);
  return states.flatMap(({ atUs, isr, elr }, at): readonly StoryLine[] => {
    if (isr.join() === states[at - 1]?.isr.join()) return [];
    const who = isr.length === 0 ? "No replica" : isr.length === 1 ? `Only ${isr[0]}` : listed(isr);
    const eligible = elr.length === 0 ? "" : `; ${listed(elr)} may still lead`;
    return [{ atUs, kind: "board", text: `${who} ${isr.length > 1 ? "are" : "is"} in sync for ${name}${eligible}.` }];
  });
}

function memberLines(events: readonly EventLogEvent[]): readonly StoryLine[] {
  return events.flatMap((event): readonly StoryLine[] => {
    if (event.kind !== "assigned" || event.partitions.length === 0) return [];
    const { atUs, client, generation, partitions } = event;
    const which = `${partitions.length === 1 ? "partition" : "partitions"} ${listed(partitions.map(String))}`;
    return [{ atUs, kind: "clients", text: `${client} consumes ${which}, in generation ${generation}.` }];
  });
}

/** Names the next leader of the partition that lost the first of the records. */
function lossLine(loss: RecordLoss, leaders: readonly LeaderSpan[]): StoryLine {
  const { board, fromUs, toUs, records } = loss;
  const spans = leadersOfLoss(loss, leaders);
  const own = spans.findLastIndex((span) => span.board === board && span.fromUs <= fromUs);
  const next = own < 0 || !isLostInTakeover(loss) ? undefined : spans[own + 1];
  const successor =
    next === undefined ? "" : ` ${next.board} became leader without ${records.length === 1 ? "it" : "them"}.`;
  return { atUs: Math.max(toUs, knownUsOf(loss, leaders)), kind: "wrong", text: `${lossSentence(loss)}${successor}` };
}

/** Otherwise a fault has destroyed the records, or a board has deleted them. */
function isLostInTakeover({ allowed, cause }: RecordLoss): boolean {
  return allowed === null ? cause === null : allowed.read !== true;
}

function knownUsOf(loss: RecordLoss, leaders: readonly LeaderSpan[]): number {
  return leadersOfLoss(loss, leaders).find(({ fromUs }) => fromUs >= loss.fromUs)?.fromUs ?? 0;
}

function leadersOfLoss({ records }: RecordLoss, leaders: readonly LeaderSpan[]): readonly LeaderSpan[] {
  return leaders.filter(({ partition }) => records[0]?.by.key.endsWith(`/${partition}`));
}

function laneOf(partition: number, spans: readonly LeaderSpan[], name: string): Lane {
  return {
    name: `log ${partition}`,
    spans: spans.map(({ board, epoch, fromUs, toUs }) => ({
      fromUs,
      toUs,
      label: board,
      tooltip: `${board} leads ${name}, ${seconds(fromUs)} to ${seconds(toUs)}, in epoch ${epoch}`,
      status: `${board} leads ${name}`,
      board,
      whenCut: `${board} leads ${name}.`,
    })),
  };
}

function figuresOf(tally: Tally, { acks }: EventLogSettings): readonly Figure[] {
  const number = (name: string, label: string, value: number): Figure => ({ name, label, value, text: grouped(value) });
  return [
    { name: "acks", label: "acks", value: String(acks), text: String(acks) },
    number("acknowledged", "records acknowledged", tally.acknowledged),
    number("lost", "of these, lost", tally.lost),
    ...(tally.unread > 0 ? [number("unread", "of these, not read back", tally.unread)] : []),
    number("repeated", "stored again", tally.repeated),
    number("redelivered", "consumed again", tally.redelivered),
  ];
}

/** Enough to see the order of the leaders; `events.jsonl` has all. */
const rowsMax = 60;

function leadersSection(leaders: readonly LeaderSpan[], losses: readonly StoryLine[]): readonly Section[] {
  if (leaders.length === 0) return [];
  const numbers = ["partition", "epoch", "from", "to"].map((heading) => ({ heading, style: "number" as const }));
  const rows = leaders
    .slice(-rowsMax)
    .map(({ board, partition, epoch, fromUs, toUs }) => [
      board,
      `${partition}`,
      `${epoch}`,
      seconds(fromUs),
      seconds(toUs),
    ]);
  const texts = losses.slice(-rowsMax).map(({ text }): Block => ({ kind: "text", text }));
  const table: Block = { kind: "table", columns: [{ heading: "leader" }, ...numbers], rows };
  return [{ title: "Who led the partitions", blocks: [table, ...texts] }];
}
