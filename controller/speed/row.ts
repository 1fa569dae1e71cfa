/** A row of the table: one measurement of each contestant. */

import type { Layout } from "./choices.ts";
import { type Figure, figureOf } from "./figure.ts";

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
  /** The system that `peer` is of, in a comparison that takes the better of several. */
  readonly peerName?: string;
};

/** The values of each contestant's rounds. */
export type Values = readonly [adrift: readonly (number | null)[], peer: readonly (number | null)[]];

/** Computes a row from the values of its rounds. */
export function rowOf(row: Pick<Row, "what" | "layout" | "inFlight" | "unit">, [ours, theirs]: Values): Row {
  const [adrift, peer] = [figureOf(ours), figureOf(theirs)];
  const ratio = adrift === null || peer === null || peer.median === 0 ? null : adrift.median / peer.median;
  return { ...row, adrift, peer, ratio };
}
