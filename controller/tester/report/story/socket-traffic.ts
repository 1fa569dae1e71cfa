/** Chooses what to show of the traffic on simulated sockets, to explain a client's call. */

import type { Flight } from "../../../../sim/nodes/nodes.ts";

/** The time in which a node worked on a request. */
export type Exchange = { readonly node: string; readonly fromUs: number; readonly toUs: number };

/** A node that answers first may still have to connect before it sends. */
const afterwardsUs = 5_000;
const shownMax = { perExchange: 6, inAll: 24 };

/** The messages that these nodes sent and got meanwhile. Where there are too many, the lost ones come first. */
export function trafficDuring(exchanges: readonly Exchange[], flights: readonly Flight[]): readonly Flight[] {
  const lostFirst = (one: Flight, other: Flight): number => Number(other.lost !== null) - Number(one.lost !== null);
  const during = ({ node, fromUs, toUs }: Exchange): readonly Flight[] =>
    flights
      .filter(({ atUs }) => fromUs <= atUs && atUs <= toUs + afterwardsUs)
      .filter(({ by, message }) => by === node || message.dest === node)
      .sort(lostFirst)
      .slice(0, shownMax.perExchange);
  return [...new Set(exchanges.toReversed().flatMap(during))].sort(lostFirst).slice(0, shownMax.inAll);
}
