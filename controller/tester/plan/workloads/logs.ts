/** The workload `kafka`: logs of records, from which clients read by offset. */

import { type JsonNumber, magnitudeOf, numberOf } from "../../../../device/node/exact-json.ts";
import type { Body } from "../../../../device/node/message.ts";
import type { Random } from "../../../../device/random.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import {
  checkRecords,
  lostRecords,
  type Offset,
  type OffsetAndRecord,
  type Offsets,
  type RecordHistory,
} from "../../../check/workloads/records.ts";
import { answered, type Requests, requested, type Workload, type WorkloadSettings } from "./workload.ts";

/** Clients send records, poll some logs, commit what they got, and now and then choose other logs. */
export const recordLogs: Workload = {
  answers: {
    send: { offset: "a whole number" },
    poll: { msgs: "an object with a list of [offset, message] for each key" },
    commit_offsets: {},
    list_committed_offsets: { offsets: "an object with a whole number for each key" },
  },
  followUps: ["commit_offsets"],
  start: (random, settings) => new LogRequests(random, settings),
  losses: (calls) => lostRecords(historyOf(calls)),
  judge: (calls) => checkRecords(calls, historyOf(calls)),
};

/** As in Maelstrom, a client chooses other logs after this many requests, on average. */
const requestsPerChoice = 64;
/** Few enough that a node can answer in time if it fetches each record from a service. */
const logsPerFinalPoll = 8;
/** How often a node may answer a final poll without a new record, before the client gives up on the missing ones. */
const emptyPollsMax = 50;

/** `positions` has the next offset of each log that the client polls. `commit` is set from a poll until it is sent. */
type Consumer = { positions: Offsets; commit: Offsets | null };

/** How far the final polls of a node have got. */
type FinalReader = { readonly unread: string[]; emptyPolls: number };

/** Maelstrom's mix of requests, since the cost of a solution depends on it: short logs, of which a client polls a few. */
class LogRequests implements Requests {
  readonly #random: Random;
  readonly #writesPerLogMax: number;
  /** The logs that get records. A full one is replaced. */
  readonly #open: { log: string; writes: number }[];
  readonly #consumers = new Map<number, Consumer>();
  /** The highest offset of each log that was acknowledged, and the highest that was polled. */
  readonly #acknowledged = new Map<string, Offset>();
  readonly #polled = new Map<string, Offset>();
  readonly #finalReaders = new Map<string, FinalReader>();
  #logCount: number;
  #recordCount = 0;

  constructor(random: Random, { keyCount, writesPerKeyMax }: WorkloadSettings) {
    this.#random = random;
    this.#writesPerLogMax = writesPerKeyMax;
    this.#open = Array.from({ length: keyCount }, (_, log) => ({ log: String(log), writes: 0 }));
    this.#logCount = keyCount;
  }

  next(client: number): Body {
    const consumer = this.#consumers.get(client);
    if (consumer === undefined)
      return this.#choose(
        client,
        this.#open.map(({ log }) => log),
      );
    const { positions, commit } = consumer;
    consumer.commit = null;
    if (commit !== null) return withOffsets("commit_offsets", commit);
    if (this.#random.chance(1, requestsPerChoice)) {
      const behind = [...this.#acknowledged].filter(([log, last]) => (this.#polled.get(log) ?? -1) < last);
      const more = this.#random.chance(1, 3) ? behind.map(([log]) => log) : [];
      return this.#choose(client, [...new Set([this.#pickOpen().log, ...more])]);
    }
    return this.#random.chance(1, 2) ? this.#send() : withOffsets("poll", positions);
  }

  completed(client: number, call: Call): void {
    const { request, answer, outcome } = call;
    const consumer = this.#consumers.get(client);
    if (outcome !== "ok" || consumer === undefined) return;
    if (request.type === "send") raise(this.#acknowledged, request["key"], magnitudeOf(answer?.["offset"]));
    if (request.type !== "poll") return;
    const last = lastOffsets(call);
    if (Object.keys(last).length === 0) return;
    for (const [log, offset] of Object.entries(last)) raise(this.#polled, log, offset);
    consumer.positions = { ...consumer.positions, ...mapValues(last, following) };
    consumer.commit = last;
  }

  /** Reads all logs from their beginning to the last acknowledged record. */
  final(previous: Call | null): Body | null {
    if (previous === null) {
      // All nodes begin each round of final reads together.
      this.#finalReaders.clear();
      return pollFromBeginning([...this.#acknowledged.keys()]);
    }
    const reader = this.#finalReaders.get(previous.node) ?? {
      unread: [...this.#acknowledged.keys()].slice(logsPerFinalPoll),
      emptyPolls: 0,
    };
    this.#finalReaders.set(previous.node, reader);
    const last = previous.outcome === "ok" ? lastOffsets(previous) : {};
    const before = Object.entries(offsetsOf(previous.request));
    const after = before.map(([log, from]) => {
      const reached = last[log];
      return [log, reached === undefined || reached < from ? from : following(reached)] as const;
    });
    const isEmpty = after.every(([, from], at) => from === before[at]?.[1]);
    if (isEmpty) reader.emptyPolls += 1;
    const left = after.filter(([log, from]) => from <= (this.#acknowledged.get(log) ?? -1));
    const isGivenUp = isEmpty && reader.emptyPolls > emptyPollsMax;
    if (left.length > 0 && !isGivenUp) return withOffsets("poll", Object.fromEntries(left));
    return pollFromBeginning(reader.unread.splice(0, logsPerFinalPoll));
  }

  /** Maelstrom's client asks for the committed offsets, but reads a new log from offset 0 whatever the answer is. */
  #choose(client: number, logs: readonly string[]): Body {
    const before = this.#consumers.get(client)?.positions;
    const positions = Object.fromEntries(logs.map((log) => [log, before?.[log] ?? 0]));
    this.#consumers.set(client, { positions, commit: null });
    return { type: "list_committed_offsets", keys: logs };
  }

  #send(): Body {
    const place = this.#pickOpen();
    const { log } = place;
    place.writes += 1;
    if (place.writes >= this.#writesPerLogMax) {
      Object.assign(place, { log: String(this.#logCount), writes: 0 });
      this.#logCount += 1;
    }
    this.#recordCount += 1;
    return { type: "send", key: log, msg: this.#recordCount };
  }

  /** Each log is twice as likely as the next, so that clients compete for the same ones. */
  #pickOpen(): { log: string; writes: number } {
    return this.#open.find(() => this.#random.chance(1, 2)) ?? this.#random.pick(this.#open);
  }
}

function pollFromBeginning(logs: readonly string[]): Body | null {
  const offsets = Object.fromEntries(logs.slice(0, logsPerFinalPoll).map((log) => [log, 0]));
  return logs.length === 0 ? null : { type: "poll", offsets };
}

function withOffsets(type: string, offsets: Offsets): Body {
  return { type, offsets: mapValues(offsets, (offset) => numberOf(String(offset))) };
}

function offsetsOf(body: Body): Offsets {
  return mapValues(body["offsets"], magnitudeOf);
}

/** The records in the answer to a poll. Go prints an empty list as `null`. */
function recordsOf({ answer }: Call): { readonly [log: string]: readonly OffsetAndRecord[] } {
  return mapValues(answer?.["msgs"], (list: readonly (readonly [JsonNumber, unknown])[] | null) =>
    (list ?? []).map(([offset, record]) => [magnitudeOf(offset), record] as const),
  );
}

/** The last offset of each log for which a poll returned records. */
function lastOffsets(poll: Call): Offsets {
  const lists = Object.entries(recordsOf(poll));
  return Object.fromEntries(lists.flatMap(([log, list]) => list.slice(-1).map(([offset]) => [log, offset])));
}

function following(offset: Offset): Offset {
  return magnitudeOf(numberOf(String(BigInt(offset) + 1n)));
}

function raise(highest: Map<string, Offset>, log: string, offset: Offset): void {
  if (offset >= (highest.get(log) ?? offset)) highest.set(log, offset);
}

function mapValues<From, To>(
  values: { readonly [log: string]: From },
  change: (value: From) => To,
): { [log: string]: To } {
  return Object.fromEntries(Object.entries(values).map(([log, value]) => [log, change(value)]));
}

function historyOf(calls: readonly Call[]): RecordHistory {
  return {
    sends: requested(calls, "send").map((call) => ({
      log: call.request["key"],
      record: call.request["msg"],
      offset: call.outcome === "ok" ? magnitudeOf(call.answer?.["offset"]) : null,
      call,
    })),
    polls: answered(calls, "poll").map((call) => ({ from: offsetsOf(call.request), records: recordsOf(call), call })),
    commits: calls
      .filter(({ request, outcome }) => request.type === "commit_offsets" && outcome !== "fail")
      .map((call) => ({ offsets: offsetsOf(call.request), call })),
    listings: answered(calls, "list_committed_offsets").map((call) => ({ offsets: offsetsOf(call.answer), call })),
  };
}
