/** Places the machines of a bench around its switches. The same bench and size always give the same picture. */

import type { Bench, NodeName } from "../../../../hardware/bench.ts";
import type { Size } from "../size.ts";
import { along, type Point } from "../strip/drawing.ts";
import type { Curve } from "../table/cable-line.tsx";
import { machinesOf } from "../table/layout.ts";

/** A rectangle by its centre. */
export type Box = Point & Size;

export type PlacedNode = Box & { readonly kind: "board" | "broker" | "switch"; readonly name: NodeName };

/** The curve leads from the first of `ends` to the second. */
export type PlacedCable = { readonly name: string; readonly ends: readonly NodeName[]; readonly curve: Curve };

/** In the picture's own units, whose origin is its centre. It is scaled to fill its room. */
export type Places = Size & {
  /** Whether the machines stand above and below the switches, as on a phone, and not to their left and right. */
  readonly isUpright: boolean;
  readonly nodes: readonly PlacedNode[];
  readonly cables: readonly PlacedCable[];
};

/** `length` is measured from one side of the switches to the other, and `breadth` along a side. */
const shapes = {
  wide: { length: 310, breadth: 100, gap: 12, lengthMin: 1_000, hub: [92, 64], broker: [200, 56] },
  upright: { length: 132, breadth: 124, gap: 4, lengthMin: 430, hub: [30, 84], broker: [52, 124] },
} as const;
const uprightBelow = 700;
const margin = 8;
const portStep = 20;

export function placeBench(bench: Bench, size: Size): Places {
  const isUpright = size.width < uprightBelow;
  const shape = shapes[isUpright ? "upright" : "wide"];
  const turn = (one: number, other: number): readonly [number, number] => (isUpright ? [other, one] : [one, other]);
  const [switches, machines] = sidesOf(bench);
  const [roomLength, roomBreadth] = turn(size.width, size.height);
  const rows = Math.max(3, ...machines.map((side) => side.length));
  const lengthMin = shape.lengthMin * (bench.switches.length > 1 ? 1.2 : 1);
  const scale = Math.min(roomLength / lengthMin, roomBreadth / (rows * (shape.breadth + shape.gap)));
  const [length, breadth] = [roomLength / scale, roomBreadth / scale];
  /** How far the outermost plugs are from the centre. */
  const reach = Math.min(length, 1.3 * lengthMin) / 2 - shape.length - margin;
  const nodes: PlacedNode[] = [];
  /** Unturned, as in a wide picture. */
  const plugs = new Map<NodeName, Point>();
  const put = (
    node: Pick<PlacedNode, "kind" | "name">,
    plug: Point,
    out: number,
    extent: readonly [number, number],
  ) => {
    const [[x, y], [width, height]] = [turn(plug.x + (out * extent[0]) / 2, plug.y), turn(...extent)];
    nodes.push({ ...node, x, y, width, height });
    plugs.set(node.name, plug);
  };
  for (const side of [0, 1] as const) {
    const sign = 2 * side - 1;
    for (const [at, name] of switches[side].entries()) {
      const x = bench.switches.length > 1 ? 0.34 * sign * reach : 0;
      put({ kind: "switch", name }, { x, y: breadth * spread(at, switches[side].length) }, 0, shape.hub);
    }
    for (const [at, machine] of machines[side].entries()) {
      const share = spread(at, machines[side].length);
      // The outer machines stand closer to the middle, as on an ellipse.
      const plug = { x: sign * reach * (isUpright ? 1 : 1 - 1.6 * share * share), y: breadth * share };
      put(machine, plug, sign, machine.kind === "board" ? [shape.length, shape.breadth] : shape.broker);
    }
  }
  const cables = bench.cables.flatMap(({ name, ends: ports }): PlacedCable[] => {
    const ends = ports.map(({ node }) => node);
    const [from, to] = ends.map((node) => plugs.get(node));
    if (from === undefined || to === undefined) return [];
    const parallel = bench.cables.filter((each) => each.ends.every(({ node }) => ends.includes(node)));
    const shift =
      portStep *
      parallel.length *
      spread(
        parallel.findIndex((each) => each.name === name),
        parallel.length,
      );
    const [isFromSwitch, isToSwitch] = ends.map((node) => switches.flat().includes(node));
    const [start, end] = [
      isFromSwitch ? edgeOf(from, to, shape.hub) : from,
      isToSwitch ? edgeOf(to, from, shape.hub) : to,
    ];
    // A cable between two machines of one side bends towards the middle.
    const bow = isFromSwitch || isToSwitch || from.x * to.x < 0 ? 1 : 0.6;
    const point = (part: number, factor: number): Point => {
      const on = along(start, end, part);
      const [x, y] = turn(on.x * factor, on.y + shift);
      return { x, y };
    };
    return [{ name, ends, curve: [point(0, 1), point(1 / 3, bow), point(2 / 3, bow), point(1, 1)] }];
  });
  return { width: size.width / scale, height: size.height / scale, isUpright, nodes, cables };
}

/** The switches and the machines of each side. With several switches, a machine is on the side of its own. */
function sidesOf(bench: Bench) {
  const halves = <Item>(items: readonly Item[], first = Math.ceil(items.length / 2)) =>
    [items.slice(0, first), items.slice(first)] as const;
  const switches = halves(bench.switches.map(({ name }) => name));
  const machines = machinesOf(bench);
  const atFirst = bench.cables.flatMap(({ ends }) => (ends.some(({ node }) => switches[0].includes(node)) ? ends : []));
  const first = machines.filter(({ name }) => atFirst.some(({ node }) => node === name)).length;
  return [switches, halves(machines, first % machines.length === 0 ? undefined : first)] as const;
}

/** The middle of one of `count` equal parts, from -0.5 to 0.5. */
function spread(at: number, count: number): number {
  return (at + 0.5) / count - 0.5;
}

/** Where the line from the centre of a rectangle to a point leaves it. */
function edgeOf(centre: Point, to: Point, [width, height]: readonly [number, number]): Point {
  return along(centre, to, Math.min(width / Math.abs(to.x - centre.x), height / Math.abs(to.y - centre.y)) / 2);
}

export function overlap(one: Box, other: Box): boolean {
  return (
    2 * Math.abs(one.x - other.x) < one.width + other.width && 2 * Math.abs(one.y - other.y) < one.height + other.height
  );
}
