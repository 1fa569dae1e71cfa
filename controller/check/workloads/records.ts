/** Logs of records with offsets: is an acknowledged record lost, or one skipped by a reader? */

import { strictTerms, type Terms } from "../history/terms.ts";
import { countBelow } from "../linearizability/sorted.ts";
import { broken, type Call, endOf, type Judged, kept, keyOf, lastFinalCalls, overdue, silentNode } from "./calls.ts";
import { type Losses, lossOf } from "./losses.ts";

/** A place in a log; a `bigint` only beyond 2^53. */
export type Offset = number | bigint;

/** An offset for each of some logs. */
export type Offsets = { readonly [log: string]: Offset };

/** An offset, and the record there. */
export type OffsetAndRecord = readonly [offset: Offset, record: unknown];

/** What clients did to logs. */
export type RecordHistory = {
  /** `offset` is `null` unless the record was acknowledged. */
  readonly sends: readonly {
    readonly log: string;
    readonly record: unknown;
    readonly offset: Offset | null;
    readonly call: Call;
  }[];
  /** Answered polls: the requested first offset of each log, and the records. */
  readonly polls: readonly {
    readonly from: Offsets;
    readonly records: { readonly [log: string]: readonly OffsetAndRecord[] };
    readonly call: Call;
  }[];
  /** The commits that may have had an effect, and the answered requests for committed offsets. */
  readonly commits: readonly { readonly offsets: Offsets; readonly call: Call }[];
  readonly listings: readonly { readonly offsets: Offsets; readonly call: Call }[];
};

const name = "records";

/**
 * Checks that each record that was sent has one offset of its own, that offsets increase for each client, that neither a
 * poll nor a committed offset skips a record, and that all acknowledged records can be read in the end.
 */
export function checkRecords(calls: readonly Call[], history: RecordHistory): Judged {
  const wrong = findWrongRecord(history, strictTerms);
  if (wrong !== null) return wrong;
  const finals = lastFinalCalls(calls);
  // A run that was stopped early has no final polls.
  if (finals.size === 0) return kept(name, "No reader skipped a record.");
  return silentNode(name, finals) ?? checkEnd(history);
}

/** The rules that need no final read. Returns the first broken one, or `null`. */
export function findWrongRecord(history: RecordHistory, { repeats, deletes }: Terms): Judged | null {
  const known = new Map<string, KnownLog>();
  return (
    checkOffsets(history, known) ??
    checkOrigins(history, known, repeats) ??
    checkOrderOfSends(history) ??
    (deletes ? null : checkSkips(history, known)) ??
    checkCommits(history, known)
  );
}

type KnownLog = Map<Offset, { readonly record: unknown; readonly call: Call }>;

/** Checks that each offset has one record, and collects all known records. */
function checkOffsets({ sends, polls }: RecordHistory, known: Map<string, KnownLog>): Judged | null {
  const note = (log: string, offset: Offset, record: unknown, call: Call): Judged | null => {
    const records = known.get(log) ?? new Map();
    known.set(log, records);
    const before = records.get(offset);
    if (before === undefined) records.set(offset, { record, call });
    if (before === undefined || keyOf(before.record) === keyOf(record)) return null;
    const reason =
      `Offset ${offset} of log "${log}" holds ${keyOf(before.record)} according to ${before.call.node}, and ${keyOf(record)} ` +
      `according to ${call.node}. Two nodes must not give out the same offset.`;
    return broken(name, reason, [before.call, call], record);
  };
  for (const { log, offset, record, call } of sends) {
    const wrong = offset === null ? null : note(log, offset, record, call);
    if (wrong !== null) return wrong;
  }
  for (const { from, records, call } of polls) {
    for (const [log, list] of Object.entries(records)) {
      let previous: Offset | null = null;
      for (const [offset, record] of list) {
        if (previous === null ? offset < (from[log] ?? 0) : offset <= previous) {
          const where = previous === null ? `to a poll from offset ${from[log] ?? 0}` : `after offset ${previous}`;
          const reason = `${call.node} returned offset ${offset} of log "${log}" ${where}. Return records in the order of their offsets, from the requested one.`;
          return broken(name, reason, [call], record);
        }
        previous = offset;
        const wrong = note(log, offset, record, call);
        if (wrong !== null) return wrong;
      }
    }
  }
  return null;
}

/** Checks that each record was sent to its log, was not refused, and has only one offset. */
function checkOrigins({ sends }: RecordHistory, known: ReadonlyMap<string, KnownLog>, repeats: boolean): Judged | null {
  const sent = new Map(sends.map(({ log, record, call }) => [keyOf([log, record]), call]));
  const places = new Map<Call, { readonly offset: Offset; readonly call: Call }>();
  for (const [log, records] of known) {
    for (const [offset, { record, call }] of records) {
      const send = sent.get(keyOf([log, record]));
      const found = `${call.node} has ${keyOf(record)} at offset ${offset} of log "${log}"`;
      if (send === undefined) return broken(name, `${found}, to which no client sent it.`, [call], record);
      if (send.outcome === "fail") {
        const why = send.gaveUpAtUs === undefined ? "refused it with a definite error" : "never received it";
        return broken(name, `${found}, although ${send.node} ${why}.`, [send, call], record);
      }
      const other = places.get(send);
      if (other !== undefined && !repeats) {
        const reason = `${found}, and ${other.call.node} has it at offset ${other.offset}. Does a retry append it again?`;
        return broken(name, reason, [send, other.call, call], record);
      }
      places.set(send, { offset, call });
    }
  }
  return null;
}

function checkOrderOfSends({ sends }: RecordHistory): Judged | null {
  const latest = new Map<string, { readonly offset: Offset; readonly call: Call }>();
  for (const { log, record, offset, call } of sends) {
    if (offset === null) continue;
    const key = keyOf([call.client, log]);
    const before = latest.get(key);
    if (before !== undefined && offset <= before.offset) {
      const reason =
        `${call.client} sent two records to log "${log}", one after the other. The first got offset ${before.offset}, the second ${offset}. ` +
        "Offsets must increase.";
      return broken(name, reason, [before.call, call], record);
    }
    latest.set(key, { offset, call });
  }
  return null;
}

/** Checks that a poll returned every record between its first offset and its last. */
function checkSkips({ polls }: RecordHistory, known: ReadonlyMap<string, KnownLog>): Judged | null {
  const offsets = sortedOffsets(known);
  for (const { from, records, call } of polls) {
    for (const [log, list] of Object.entries(records)) {
      const returned = new Set(list.map(([offset]) => offset));
      const last = list.at(-1)?.[0] ?? -1;
      // Between the known offsets there may be large gaps: some nodes count in microseconds.
      const all = offsets.get(log) ?? [];
      for (const offset of all.slice(countBelow(all, from[log] ?? 0), countBelow(all, last))) {
        const skipped = returned.has(offset) ? undefined : known.get(log)?.get(offset);
        if (skipped === undefined) continue;
        const reason =
          `${call.node} returned log "${log}" up to offset ${last} without offset ${offset}, which holds ${keyOf(skipped.record)}. ` +
          "A client that continues after the last offset never sees this record.";
        return broken(name, reason, [skipped.call, call], skipped.record);
      }
    }
  }
  return null;
}

/** Checks that a client that continues at a listed offset misses no record. A lower offset only repeats records. */
function checkCommits({ commits, listings }: RecordHistory, known: ReadonlyMap<string, KnownLog>): Judged | null {
  const sorted = sortedOffsets(known);
  const begun = [...commits].sort((one, other) => one.call.invokedAtUs - other.call.invokedAtUs);
  const committed = new Map<string, Offset>();
  let count = 0;
  for (const { offsets, call } of [...listings].sort((one, other) => endOf(one.call) - endOf(other.call))) {
    for (let next = begun[count]; next !== undefined && next.call.invokedAtUs <= endOf(call); next = begun[count]) {
      for (const [log, offset] of Object.entries(next.offsets)) {
        if (offset >= (committed.get(log) ?? offset)) committed.set(log, offset);
      }
      count += 1;
    }
    for (const [log, listed] of Object.entries(offsets)) {
      const all = sorted.get(log) ?? [];
      const skipped = all[countBelow(all, listed) - 1];
      const highest = committed.get(log);
      if (skipped === undefined || (highest !== undefined && skipped <= highest)) continue;
      const reason =
        `${call.node} listed ${listed} as the committed offset of log "${log}", but clients had committed ` +
        `${highest === undefined ? "none" : `only ${highest}`}. A client that continues there never sees offset ${skipped}.`;
      return broken(name, reason, [call]);
    }
  }
  return null;
}

function sortedOffsets(known: ReadonlyMap<string, KnownLog>): ReadonlyMap<string, readonly Offset[]> {
  const ascending = (one: Offset, other: Offset) => (one < other ? -1 : 1);
  return new Map([...known].map(([log, records]) => [log, [...records.keys()].sort(ascending)]));
}

function checkEnd(history: RecordHistory): Judged {
  const [lost] = missingSends(history);
  if (lost === undefined) {
    const { length } = history.sends.filter(({ offset }) => offset !== null);
    return kept(name, `No reader skipped a record, and all ${length} acknowledged ones can be read in the end.`);
  }
  const { log, record, offset, call } = lost;
  const finals = lastFinalCalls(history.polls.filter(({ from }) => log in from).map((poll) => poll.call));
  const reason = `${call.node} acknowledged ${keyOf(record)} at offset ${offset} of log "${log}", but in the end no node returns it.`;
  return overdue(name, reason, [call, ...finals.values()], record);
}

/** As in Maelstrom, a record is not lost as long as one node returns it. */
export function lostRecords(history: RecordHistory): Losses {
  return lossOf(missingSends(history));
}

function missingSends({ sends, polls }: RecordHistory): RecordHistory["sends"] {
  const lists = polls.filter(({ call }) => call.isFinal).flatMap(({ records }) => Object.entries(records));
  const returned = new Set(lists.flatMap(([log, list]) => list.map(([, record]) => keyOf([log, record]))));
  return sends.filter(({ log, record, offset }) => offset !== null && !returned.has(keyOf([log, record])));
}
