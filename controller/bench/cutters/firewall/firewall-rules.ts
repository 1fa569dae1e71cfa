/** Generates the rules with which nftables cuts cables, and parses its listing. */

import * as z from "zod/mini";
import { parseJson } from "../../../../device/json.ts";
import type { CircuitState } from "../cutter.ts";

/** The directions in which a board drops packets at an interface. */
export type Drops = { readonly incoming: boolean; readonly outgoing: boolean };

/** The interfaces at which a machine drops packets. `exists`: whether it has the table at all. */
export type CutSets = {
  readonly exists: boolean;
  readonly incoming: ReadonlySet<string>;
  readonly outgoing: ReadonlySet<string>;
};

/** What the board at one end of a cable must drop for this state of the cable. */
export function dropsAtEnd(wanted: CircuitState, isFirstEnd: boolean): Drops {
  switch (wanted) {
    case "whole":
      return { incoming: false, outgoing: false };
    case "both":
      return { incoming: true, outgoing: true };
    case "fromFirstEnd":
      return { incoming: !isFirstEnd, outgoing: isFirstEnd };
    case "fromSecondEnd":
      return { incoming: isFirstEnd, outgoing: !isFirstEnd };
    default:
      return wanted satisfies never;
  }
}

/** The state of a cable that results from the drops at its ends. A drop at one end is enough. */
export function circuitOf(drops: readonly Drops[], ends: readonly { readonly isFirstEnd: boolean }[]): CircuitState {
  const isDropped = (fromFirstEnd: boolean): boolean =>
    drops.some((each, index) => (ends[index]?.isFirstEnd === fromFirstEnd ? each.outgoing : each.incoming));
  const [fromFirst, fromSecond] = [isDropped(true), isDropped(false)];
  if (fromFirst && fromSecond) return "both";
  if (fromFirst) return "fromFirstEnd";
  return fromSecond ? "fromSecondEnd" : "whole";
}

/**
 * The input of nft that cuts or heals an interface. An existing set element would keep its old timeout, so it is removed
 * first. nft applies the input as one transaction, so no packet passes in between.
 */
export function ruleset(networkInterface: string, drops: Drops, leaseMs: number): string {
  const element = `"${networkInterface}"`;
  const lines = (set: string, isDropped: boolean): readonly string[] => [
    `add element inet adrift ${set} { ${element} }`,
    `delete element inet adrift ${set} { ${element} }`,
    ...(isDropped
      ? [`add element inet adrift ${set} { ${element} timeout ${Math.max(1, Math.round(leaseMs))}ms }`]
      : []),
  ];
  return [table, ...lines("cut_incoming", drops.incoming), ...lines("cut_outgoing", drops.outgoing), ""].join("\n");
}

/** The input of nft that deletes the table. */
export const deleteTable = "delete table inet adrift\n";

/** Parses the output of `nft -j list ruleset`; `null` if it is invalid. */
export function parseSets(json: string): CutSets | null {
  const listing = listingSchema.safeParse(parseJson(json)).data ?? null;
  if (listing === null) return null;
  const elementsOf = (name: string): ReadonlySet<string> => {
    const sets = listing.nftables.flatMap(({ set }) => (set === undefined ? [] : [set]));
    const found = sets.find((set) => set.table === "adrift" && set.family === "inet" && set.name === name);
    const elements = elementsSchema.safeParse(found?.elem ?? []);
    if (!elements.success) return new Set();
    return new Set(elements.data.map((element) => (typeof element === "string" ? element : element.elem.val)));
  };
  const exists = listing.nftables.some(({ table: each }) => each?.name === "adrift" && each.family === "inet");
  return { exists, incoming: elementsOf("cut_incoming"), outgoing: elementsOf("cut_outgoing") };
}

/**
 * The priorities put the chains before connection tracking and after all other rules, so that they see all packets. The
 * chains are rewritten each time, because an existing table may be from an older version. DHCP (68) and mDNS (5353) pass like
 * neighbour discovery: without its address and its name, the controller could not log in on the board to heal it.
 */
const table = `
add table inet adrift
add set inet adrift cut_incoming { type ifname; flags timeout; }
add set inet adrift cut_outgoing { type ifname; flags timeout; }
add set inet adrift controllers4 { type ipv4_addr . inet_service; }
add set inet adrift controllers6 { type ipv6_addr . inet_service; }
add chain inet adrift incoming { type filter hook prerouting priority -350; policy accept; }
add chain inet adrift outgoing { type filter hook postrouting priority 350; policy accept; }
flush chain inet adrift incoming
flush chain inet adrift outgoing
add rule inet adrift incoming iifname != @cut_incoming accept
add rule inet adrift incoming ip saddr . tcp dport @controllers4 accept
add rule inet adrift incoming ip6 saddr . tcp dport @controllers6 accept
add rule inet adrift incoming icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
add rule inet adrift incoming udp dport { 68, 5353 } accept
add rule inet adrift incoming drop
add rule inet adrift outgoing oifname != @cut_outgoing accept
add rule inet adrift outgoing ip daddr . tcp sport @controllers4 accept
add rule inet adrift outgoing ip6 daddr . tcp sport @controllers6 accept
add rule inet adrift outgoing icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
add rule inet adrift outgoing udp sport { 68, 5353 } accept
add rule inet adrift outgoing drop`;

const listingSchema = z.object({
  nftables: z.array(
    z.object({
      table: z.optional(z.object({ family: z.string(), name: z.string() })),
      set: z.optional(
        z.object({ family: z.string(), table: z.string(), name: z.string(), elem: z.optional(z.unknown()) }),
      ),
    }),
  ),
});
/** An element with a timeout is an object, any other a string. */
const elementsSchema = z.array(z.union([z.string(), z.object({ elem: z.object({ val: z.string() }) })]));
