/** Cables for machines that have no bench, and the groups into which cuts divide a cluster view. */

import { type Cable, type ClusterData, isOut, type Machine } from "./model.ts";

/** A cluster view without its messages. */
export type Wiring = Omit<ClusterData, "messages">;

/** The names of the cut cables between the sides of a split begin with this. */
const splitCable = "between the sides";

/**
 * Plugs each machine into a switch, by a cable of its own name. In a split, each side has a switch, and the cables between the
 * switches are cut. A side of one machine just loses its cable. Clients reach all sides. The parts of one program need no switch.
 *
 * @param sides Machines that are on no side join the largest.
 */
export function wire(machines: readonly Machine[], sides: readonly (readonly string[])[] = []): Wiring {
  if (machines.every(({ isSoftware }) => isSoftware)) {
    const namesOf = (kind: Machine["kind"]) => machines.filter((each) => each.kind === kind).map(({ name }) => name);
    return { machines, cables: namesOf("client").flatMap((name) => connections(name, namesOf("board"))) };
  }
  // In the order of their machines, so that a split moves as few as possible.
  const firstOf = (side: readonly string[]): number => machines.findIndex(({ name }) => side.includes(name));
  const large = sides.filter((side) => side.length > 1).sort((one, other) => firstOf(one) - firstOf(other));
  const largest = large.findLastIndex((side) => large.every(({ length }) => length <= side.length));
  const switches = Array.from({ length: Math.max(1, large.length) }, (_, at) => `switch ${at + 1}`);
  const cables = machines.flatMap(({ name, kind }): readonly Cable[] => {
    if (kind === "client") return connections(name, switches);
    const own = switches[large.findIndex((side) => side.includes(name))] ?? switches.at(largest) ?? "";
    const isAlone = sides.length > 1 && sides.some((side) => side.length === 1 && side[0] === name);
    return [{ name, ends: [name, own], look: isAlone ? "cut" : "whole" }];
  });
  const between = switches.slice(1).map((name, at): Cable => {
    return { name: at === 0 ? splitCable : `${splitCable} ${at + 1}`, ends: [switches[at] ?? "", name], look: "cut" };
  });
  return {
    machines: [...machines, ...switches.map((name): Machine => ({ name, kind: "switch", title: "switch" }))],
    cables: [...cables, ...between],
  };
}

/** The connections of a client to switches or boards. */
export function connections(client: string, to: readonly string[]): readonly Cable[] {
  return to.map((name) => ({ name: `${client} to ${name}`, ends: [client, name], look: "thin" }));
}

export function neighboursOf(name: string, cables: readonly Cable[]): readonly string[] {
  return cables.flatMap(({ ends: [one, other] }) => (one === name ? [other] : other === name ? [one] : []));
}

/** The groups of boards that whole cables connect, with their switches and devices. None unless cuts separate boards. */
export function groupsOf({ machines, cables }: Wiring): readonly ReadonlySet<string>[] {
  const whole = cables.filter((cable) => !isOut(cable) && cable.look !== "thin");
  const groups: Set<string>[] = [];
  for (const { name, kind } of cables.some(isOut) ? machines : []) {
    if (kind !== "board" || groups.some((group) => group.has(name))) continue;
    const group = new Set([name]);
    for (const member of group) for (const neighbour of neighboursOf(member, whole)) group.add(neighbour);
    groups.push(group);
  }
  return groups.length > 1 ? groups : [];
}
