/** Sums the figures of a campaign's seeds. */

import { createHash } from "node:crypto";
import type { Situation } from "../../../sim/checks/situations.ts";
import { createNetworkCounters, type LossReason, type NetworkCounters } from "../../../sim/network/network-types.ts";
import type { FaultKind } from "../model.ts";
import type { SeedSummary } from "./jobs.ts";

/** The totals of all seeds. Times are in seconds. */
export type Totals = {
  readonly seeds: number;
  /** The seeds whose history the checker could not decide within its limits, in ascending order. */
  readonly undecided: readonly number[];
  /** The acknowledged records that weak settings have lost, and the seeds with such a loss. */
  readonly allowedLosses: Readonly<Record<"seeds" | "records", number>>;
  readonly virtualSeconds: number;
  /** The sum of all cores' working time on simulated benches. */
  readonly busySeconds: number;
  /** The seeds that ran the core alone, and the working time for them. */
  readonly hostile: Readonly<Record<"seeds" | "schedules" | "steps" | "busySeconds", number>>;
  readonly events: number;
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly elections: number;
  readonly faults: Partial<Record<FaultKind, number>>;
  readonly messages: MessageTotals;
  /** In how many seeds each situation was reached. Situations never reached are missing. */
  readonly situations: Partial<Record<Situation, number>>;
  /** A hash over the fingerprints of all seeds, in any order. The same seeds give the same hash on every machine. */
  readonly fingerprint: string;
};

/** The totals of messages. A published message can be delivered several times or never. */
export type MessageTotals = {
  readonly published: number;
  readonly delivered: number;
  readonly lost: number;
  readonly lostBecause: Readonly<Record<LossReason, number>>;
  readonly duplicated: number;
  /** Delayed by a cut, a pause or noise. */
  readonly late: number;
  /** Delivered from a connection that was already given up. */
  readonly stale: number;
};

/** Sums seed summaries, in any order, without keeping them. */
export class Tally {
  #seeds = 0;
  readonly #undecided: number[] = [];
  readonly #allowedLosses = { seeds: 0, records: 0 };
  #virtualUs = 0;
  #busyMs = 0;
  readonly #hostile = { seeds: 0, schedules: 0, steps: 0, busySeconds: 0 };
  #events = 0;
  #elections = 0;
  readonly #operations = { ok: 0, fail: 0, info: 0 };
  readonly #faults: Partial<Record<FaultKind, number>> = {};
  readonly #situations: Partial<Record<Situation, number>> = {};
  readonly #messages = { published: 0, delivered: 0, duplicated: 0, late: 0, stale: 0 };
  readonly #lostBecause = createNetworkCounters().lost;
  #fingerprint = 0n;

  add(summary: SeedSummary): void {
    this.#seeds += 1;
    if (summary.undecided) this.#undecided.push(summary.seed);
    if (summary.lostRecords > 0) this.#allowedLosses.seeds += 1;
    this.#allowedLosses.records += summary.lostRecords;
    this.#virtualUs += summary.virtualUs;
    if (summary.hostile === undefined) this.#busyMs += summary.busyMs;
    else this.#addHostile(summary.hostile, summary.busyMs);
    this.#events += summary.events;
    this.#elections += summary.elections;
    for (const outcome of ["ok", "fail", "info"] as const) this.#operations[outcome] += summary.operations[outcome];
    for (const [kind, times] of entriesOf(summary.faults)) this.#faults[kind] = (this.#faults[kind] ?? 0) + times;
    for (const each of summary.situations) this.#situations[each] = (this.#situations[each] ?? 0) + 1;
    if (summary.network !== null) this.#addNetwork(summary.network);
    // A sum does not depend on the order.
    const hash = createHash("sha256").update(`${summary.seed} ${summary.fingerprint}`).digest("hex").slice(0, 16);
    this.#fingerprint += BigInt(`0x${hash}`);
  }

  #addHostile({ schedules, steps }: NonNullable<SeedSummary["hostile"]>, busyMs: number): void {
    this.#hostile.seeds += 1;
    this.#hostile.schedules += schedules;
    this.#hostile.steps += steps;
    this.#hostile.busySeconds += busyMs / 1_000;
  }

  #addNetwork({ published, delivered, duplicated, late, delayed, stale, lost }: NetworkCounters): void {
    this.#messages.published += published;
    this.#messages.delivered += delivered;
    this.#messages.duplicated += duplicated;
    this.#messages.late += late + delayed;
    this.#messages.stale += stale;
    for (const [reason, times] of entriesOf(lost)) this.#lostBecause[reason] += times;
  }

  totals(): Totals {
    const lost = Object.values(this.#lostBecause).reduce((sum, each) => sum + each, 0);
    return {
      seeds: this.#seeds,
      undecided: this.#undecided.toSorted((one, other) => one - other),
      allowedLosses: { ...this.#allowedLosses },
      virtualSeconds: this.#virtualUs / 1_000_000,
      busySeconds: this.#busyMs / 1_000,
      hostile: { ...this.#hostile },
      events: this.#events,
      operations: { ...this.#operations },
      elections: this.#elections,
      faults: inOrder(this.#faults),
      situations: inOrder(this.#situations),
      messages: { ...this.#messages, lost, lostBecause: { ...this.#lostBecause } },
      fingerprint: hexOf(this.#fingerprint),
    };
  }
}

/** The totals of two campaigns without a common seed, as one `Tally` would have summed them. */
export function addTotals(one: Totals, other: Totals): Totals {
  const { lostBecause, ...messages } = one.messages;
  const { lostBecause: otherLosses, ...otherMessages } = other.messages;
  return {
    seeds: one.seeds + other.seeds,
    undecided: [...one.undecided, ...other.undecided].toSorted((low, high) => low - high),
    allowedLosses: addCounts(one.allowedLosses, other.allowedLosses),
    virtualSeconds: Math.round((one.virtualSeconds + other.virtualSeconds) * 1_000_000) / 1_000_000,
    busySeconds: one.busySeconds + other.busySeconds,
    hostile: addCounts(one.hostile, other.hostile),
    events: one.events + other.events,
    operations: addCounts(one.operations, other.operations),
    elections: one.elections + other.elections,
    faults: inOrder(addCounts(one.faults, other.faults)),
    situations: inOrder(addCounts(one.situations, other.situations)),
    messages: { ...addCounts(messages, otherMessages), lostBecause: addCounts(lostBecause, otherLosses) },
    fingerprint: hexOf(BigInt(`0x${one.fingerprint}`) + BigInt(`0x${other.fingerprint}`)),
  };
}

type Counts = Readonly<Record<string, number>>;

function addCounts<Kind extends Counts>(one: Kind, other: Kind): Kind {
  return { ...one, ...Object.fromEntries(Object.entries(other).map(([key, times]) => [key, (one[key] ?? 0) + times])) };
}

/** Sorted by key, so that a report does not depend on the order in which seeds end. */
function inOrder(counts: Counts): Counts {
  return Object.fromEntries(Object.entries(counts).toSorted(([one], [other]) => (one < other ? -1 : 1)));
}

function hexOf(sum: bigint): string {
  return BigInt.asUintN(64, sum).toString(16).padStart(16, "0");
}

/** `Object.entries` for records with known keys. */
function entriesOf<Key extends string>(record: Partial<Record<Key, number>>): readonly (readonly [Key, number])[] {
  return Object.entries(record) as [Key, number][];
}
