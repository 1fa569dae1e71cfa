/** Places the machines of a bench in rows, and its switches beside them. The same bench always gives the same picture. */

import { type Bench, controllerNode, type NodeName } from "../../../../hardware/model.ts";

/** A row of the picture: a board, a broker's own machine, or all clients. */
export type Row = {
  readonly kind: "board" | "broker" | "clients";
  readonly name: NodeName;
  /** The middle of the row and its height, in pixels. */
  readonly y: number;
  readonly height: number;
};

/** A port of a switch in the picture. */
export type PlacedPort = { readonly label: string; readonly y: number };

export type PlacedSwitch = {
  readonly name: NodeName;
  readonly top: number;
  readonly height: number;
  readonly ports: readonly PlacedPort[];
  /** The cables to the next switch. They run straight down to it, clear of all other cables, and have no placed ports. */
  readonly trunks: readonly string[];
};

export type Layout = {
  readonly rows: readonly Row[];
  readonly switches: readonly PlacedSwitch[];
};

/** The heights of rows, in units. */
const heights = { board: 1, broker: 0.56, clients: 0.9 } as const;
const unitMax = 92;

/** Places a bench between `top` and `bottom`. */
export function layOut(bench: Bench, top: number, bottom: number): Layout {
  const machines = machinesOf(bench);
  const rows = [...machines, { kind: "clients", name: controllerNode } as const];
  const units = rows.reduce((sum, { kind }) => sum + heights[kind], 0);
  const unit = Math.min(unitMax, (bottom - top) / units);
  let y = top;
  const placed = rows.map(({ kind, name }): Row => {
    const height = unit * heights[kind];
    y += height;
    return { kind, name, y: y - height / 2, height };
  });
  return { rows: placed, switches: placeSwitches(bench, placed) };
}

/** The boards and brokers in the order of the ports into which they are plugged. */
export function machinesOf(bench: Bench): readonly { readonly kind: "board" | "broker"; readonly name: NodeName }[] {
  const machines = [
    ...bench.boards.map(({ name }) => ({ kind: "board", name }) as const),
    ...bench.brokers.filter(({ name, node }) => name === node).map(({ name }) => ({ kind: "broker", name }) as const),
  ];
  const places = new Map(machines.map(({ name }) => [name, placeOf(name, bench)]));
  return machines.toSorted((one, other) => (places.get(one.name) ?? 0) - (places.get(other.name) ?? 0));
}

/** The first port of a machine, as a number by which machines are sorted. */
function placeOf(machine: NodeName, bench: Bench): number {
  const ports = bench.cables.flatMap(({ ends: [one, other] }) => {
    const far = one.node === machine ? other : other.node === machine ? one : null;
    const at = bench.switches.findIndex(({ name }) => name === far?.node);
    return far === null || at === -1
      ? []
      : [at * portsMax + portsOf(bench.switches[at]?.ports ?? []).indexOf(far.port)];
  });
  return Math.min(...ports, Number.MAX_SAFE_INTEGER);
}

const portsMax = 1_000;

/** Sorts port labels by the numbers in them: port 10 comes after port 2. */
function portsOf(ports: readonly string[]): readonly string[] {
  return ports.toSorted((one, other) => numberIn(one) - numberIn(other));
}

function numberIn(label: string): number {
  return Number(/\d+(?=\D*$)/.exec(label)?.[0] ?? 0);
}

const portHeight = 44;
const nameHeight = 26;
/** The room between two switches, which a cut trunk needs for its two ends. */
const gap = 44;

/** Each switch stands beside the machines that are plugged into it. */
function placeSwitches(bench: Bench, rows: readonly Row[]): readonly PlacedSwitch[] {
  const trunks = bench.switches.map(({ name }, at) =>
    bench.cables.filter(({ ends }) => connects(ends, name, bench.switches[at + 1]?.name ?? "")),
  );
  const others = bench.cables.filter((cable) => !trunks.flat().includes(cable));
  const used = bench.switches.map(({ name, ports }) => {
    const labels = portsOf(ports).filter((port) => others.some(({ ends }) => ends.some(isPort(name, port))));
    const neighbours = rows.filter((row) => bench.cables.some((cable) => connects(cable.ends, name, row.name)));
    const middle = neighbours.reduce((sum, { y }) => sum + y, 0) / Math.max(neighbours.length, 1);
    return { name, labels, middle: neighbours.length === 0 ? (rows[0]?.y ?? 0) : middle };
  });
  const first = rows[0];
  const last = rows.at(-1);
  const height = first === undefined || last === undefined ? 0 : last.y - first.y;
  const ports = used.reduce((sum, { labels }) => sum + labels.length, 0);
  const room = height - used.length * (nameHeight + gap) + gap / 2;
  const port = Math.min(portHeight, room / Math.max(ports, 1));
  let free = (first?.y ?? 0) - (first?.height ?? 0) / 2;
  return used.map(({ name, labels, middle }, place) => {
    const own = labels.length * port + nameHeight;
    const top = Math.max(free, middle - own / 2);
    free = top + own + gap;
    const placed = labels.map((label, at) => ({ label, y: top + (at + 0.5) * port + 4 }));
    return { name, top, height: own, ports: placed, trunks: trunks[place]?.map((cable) => cable.name) ?? [] };
  });
}

type Ends = Bench["cables"][number]["ends"];

function isPort(node: NodeName, port: string): (end: Ends[number]) => boolean {
  return (end) => end.node === node && end.port === port;
}

function connects(ends: Ends, one: NodeName, other: NodeName): boolean {
  return ends.some(({ node }) => node === one) && ends.some(({ node }) => node === other);
}

/** Of the circle with a board's term, which covers the end of its history. */
export const circleRadiusMax = 29;
