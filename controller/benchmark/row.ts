/** A row of the table: one measurement of each contestant. */

import type { Layout } from "./choices.ts";
import { type Cost, costFrom } from "./cost.ts";
import { type Figure, figureOf } from "./figure.ts";
import type { Metered } from "./load/load-share.ts";

/** The unit of a row. */
export type Unit = "operations a second" | "milliseconds" | "megabytes";

/** `ratio` is Adrift's figure divided by the peer's; `null` without a peer. */
export type Row = {
  readonly what: string;
  /** The layout of brokers. */
  readonly layout: Layout;
  /** The number of operations in flight; `null` if it does not apply. */
  readonly inFlight: number | null;
  readonly unit: Unit;
  readonly adrift: Figure | null;
  readonly peer: Figure | null;
  readonly ratio: number | null;
  /** The median share of all cores' time that each load generator took; `null` without a load, or if it is unknown. */
  readonly loadShare: { readonly adrift: number | null; readonly peer: number | null };
  /** The medians for each of Adrift's operations. Only in rows of rates. */
  readonly cost?: Cost;
  /** The system that `peer` is of, in a comparison that takes the better of several. */
  readonly peerName?: string;
};

/** The result of a round: a plain value if no load ran. */
export type Sample = (Metered<number | null> & { readonly cost?: Cost | null }) | number | null;

/** The results of each contestant's rounds. */
export type Values = readonly [adrift: readonly Sample[], peer: readonly Sample[]];

/** Computes a row from the values of its rounds. */
export function rowOf(row: Pick<Row, "what" | "layout" | "inFlight" | "unit">, [ours, theirs]: Values): Row {
  const [adrift, peer] = [figureOf(ours.map(valueIn)), figureOf(theirs.map(valueIn))];
  const ratio = adrift === null || peer === null || peer.median === 0 ? null : adrift.median / peer.median;
  const loadShare = { adrift: loadShareOf(ours), peer: loadShareOf(theirs) };
  const costs = ours.flatMap((each) => (typeof each === "number" ? [] : (each?.cost ?? [])));
  const cost = costFrom((field) => figureOf(costs.map((each) => each[field]))?.median ?? null);
  return { ...row, adrift, peer, ratio, loadShare, ...(costs.length > 0 && { cost }) };
}

function valueIn(sample: Sample): number | null {
  return typeof sample === "number" ? sample : (sample?.value ?? null);
}

function loadShareOf(samples: readonly Sample[]): number | null {
  return figureOf(samples.map((each) => (typeof each === "number" ? null : (each?.loadShare ?? null))))?.median ?? null;
}
