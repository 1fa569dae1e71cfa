/** The ways to seat machines in two rows that face each other, with the switches between them. */

import { type Box, mean } from "./geometry.ts";
import type { Machine } from "./model.ts";
import { neighboursOf, type Wiring } from "./wiring.ts";

/** `facing` is the direction in which its cables leave: 1 in the first row, -1 in the second, and 0 in the middle. */
export type PlacedMachine = Machine & Box & { readonly facing: number };

/** The second row may be empty. */
export type Seating = {
  readonly rows: readonly [readonly Machine[], readonly Machine[]];
  /** The switches, and the machines beside them. */
  readonly middle: readonly Machine[];
  /** Clients that stand behind the first row, each at the board on which it runs. */
  readonly guests?: readonly Machine[];
  /** How easy it is to read, up to 1. A seating with less merit is chosen only if that makes the picture larger. */
  readonly merit: number;
};

/**
 * Clients behind their hosts; the boards opposite the other machines; those beside the switch; all machines in one row; and the
 * boards in both rows.
 */
export function seatingsOf({ machines, cables }: Wiring): readonly Seating[] {
  const ofKind = (...kinds: Machine["kind"][]) => machines.filter(({ kind }) => kinds.includes(kind));
  const placesAmong = (row: readonly Machine[], { name }: Machine): readonly number[] => {
    const neighbours = neighboursOf(name, cables);
    return row.flatMap((each, at) => (neighbours.includes(each.name) ? [at] : []));
  };
  const switches = ofKind("switch");
  const sides = new Map(machines.map((machine) => [machine, mean(placesAmong(switches, machine))]));
  const sideOf = (machine: Machine): number => sides.get(machine) ?? 0;
  const boards = sortedBy(ofKind("board"), sideOf);
  // A client of a board sits beside it, towards the nearer end of the row, or before it if it runs there.
  // One of a switch sits at an end.
  const rankOf = (machine: Machine): number => {
    if (machine.kind === "board") return boards.indexOf(machine);
    if (placesAmong(switches, machine).length > 0)
      return 2 * sideOf(machine) < switches.length - 1 ? -1 : boards.length;
    // A single board sits between its clients.
    if (boards.length === 1) return ofKind("client").indexOf(machine) % 2 === 0 ? -1 : 1;
    const hosts = placesAmong(boards, machine);
    if (machine.isSoftware) return mean(hosts);
    const host = hosts.length === 1 ? mean(hosts) : boards.length;
    return host + (machine.host !== undefined || 2 * host < boards.length ? -0.4 : 0.4);
  };
  const others = sortedBy(ofKind("client", "device"), rankOf);
  const all = sortedBy([...boards, ...others], rankOf);
  const firstHalves = boards.filter((board) => {
    const side = boards.filter((each) => sideOf(each) === sideOf(board));
    return 2 * side.indexOf(board) < side.length + Math.floor((0.7 * others.length) / Math.max(1, switches.length));
  });
  // From the opposite row, the connection to a board would cross the cables.
  const isHosted =
    boards.length > 1 &&
    others.some((each) => placesAmong(switches, each).length === 0 && placesAmong(boards, each).length === 1);
  const flanked: Seating = {
    middle: [...others.slice(0, -1), ...switches, ...others.slice(-1)],
    merit: 0.94,
    rows: [boards, []],
  };
  const guests = others.filter(({ host }) => host !== undefined);
  const hosting: Seating = { middle: switches, guests, merit: 1, rows: [boards, others.filter(({ host }) => !host)] };
  return [
    ...(guests.length > 0 ? [hosting] : []),
    { middle: switches, merit: isHosted ? 0.75 : 1, rows: [boards, others] },
    ...(switches.length === 1 && others.length <= 2 && !isHosted ? [flanked] : []),
    { middle: switches, merit: 0.92, rows: [all, []] },
    {
      middle: switches,
      // Two rows blur the sides of a split.
      merit: isHosted ? 0.6 : switches.length > 1 ? 0.7 : 0.78,
      rows: [firstHalves, all.filter((each) => !firstHalves.includes(each))],
    },
  ];
}

/** A copy in ascending order of a number. */
export function sortedBy<Item>(items: readonly Item[], keyOf: (item: Item) => number): readonly Item[] {
  return items
    .map((item) => ({ item, key: keyOf(item) }))
    .sort((one, other) => one.key - other.key)
    .map(({ item }) => item);
}
