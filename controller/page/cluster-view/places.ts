/**
 * Places the machines: it tries each seating, wide and upright, and takes the one that reads best. The same machines and size
 * always give the same picture. A unit is a pixel at a scale of 1.
 *
 * The calculation is for a wide picture, where `x` and `width` lead along a row. An upright picture is its mirror image at the
 * diagonal.
 */

import type { Size } from "../tab/size.ts";
import { type PlacedCable, type Port, placeCables, portStep } from "./cabling.ts";
import { type Curve, mean, type Point, sum } from "./geometry.ts";
import type { Cable, Machine } from "./model.ts";
import { panelHeightOf } from "./panel.tsx";
import { type PlacedMachine, type Seating, seatingsOf } from "./seating.ts";
import { textWidth } from "./text-width.ts";
import { neighboursOf, type Wiring } from "./wiring.ts";

/** The origin is the centre of the picture. */
export type Places = Size & {
  readonly scale: number;
  /** Whether the rows lead from the top to the bottom, as on a phone. */
  readonly isUpright: boolean;
  readonly machines: readonly PlacedMachine[];
  readonly cables: readonly PlacedCable[];
  readonly ports: readonly Port[];
};

/** The least and the greatest value of a length. */
type Range = readonly [number, number];

type Plan = Seating & { readonly isUpright: boolean; readonly cables: readonly Cable[] };

const panelWidths = { board: [168, 200], withLog: [176, 260], client: [136, 170] } as const;
/** Where there is room, even a board with little on it has the proportions of a real one. */
const panelHeightsMin = { board: [48, 80], client: [36, 56] } as const;
/** The room for cables and messages: before a row of boards, before one of clients, and where there is no switch. */
const lanes = {
  wide: { boards: [62, 170], clients: [30, 56], mesh: [88, 190] },
  upright: { boards: [112, 260], clients: [30, 120], mesh: [150, 300] },
} as const;
const gaps = { close: [9, 40], usual: [9, 64], mesh: [9, 130] } as const;
const switchHeight = 32;
const trunkMin = 76;
const clientShift = 90;
const flankShift = 260;
const margin = 12;
/** Between a board and the clients that run on it: room for a label. */
const guestLane = 40;
/** Boards are best compared side by side. */
const uprightMerit = 0.78;
const scaleMax = 1.35;
const usualLines = [{ text: "" }, { text: "" }];

/** Fits machines and cables into a picture of a size. */
export function place(wiring: Wiring, size: Size): Places {
  const plan = choosePlan(wiring, size);
  const { isUpright } = plan;
  // The scale exceeds 1 only once panels and cables have ample room.
  const scale = Math.min(scaleMax, scaleOf(plan, size, 0, 0), Math.max(1, scaleOf(plan, size, 0.5, 0.5)));
  const picture = { width: size.width / scale, height: size.height / scale };
  const room = turnedSize({ width: picture.width - 2 * margin, height: picture.height - 2 * margin }, isUpright);
  const { machines, lane } = placeMachines(plan, room);
  const { cables, ports } = placeCables(wiring.cables, machines, lane);
  const places = { ...picture, scale, isUpright, machines, cables, ports };
  return isUpright ? mirrored(places) : places;
}

/** What the hardware adds to the size of a panel. */
export function frameOf({ kind, isSoftware }: Machine, isUpright: boolean): Size {
  if (isSoftware) return { width: 6, height: 6 };
  return kind === "client" ? { width: 6, height: 9 } : turnedSize({ width: isUpright ? 8 : 12, height: 34 }, isUpright);
}

/** A size with its width and height swapped, if `isTurned`. */
export function turnedSize({ width, height }: Size, isTurned: boolean): Size {
  return isTurned ? { width: height, height: width } : { width, height };
}

function choosePlan(wiring: Wiring, size: Size): Plan {
  // A client's panel grows with its requests, which must not rearrange the picture.
  const steady = (row: readonly Machine[]) =>
    row.map((each) => (each.kind === "client" ? { ...each, lines: usualLines } : each));
  // Below their clients, boards must stand side by side, for which a narrow picture has no room.
  const seatings = seatingsOf(wiring).filter(({ guests }) => guests === undefined || size.width > size.height);
  const rated = seatings.flatMap((seating) =>
    [false, true].map((isUpright) => {
      const plan = { ...seating, isUpright, cables: wiring.cables };
      const rows = [steady(plan.rows[0]), steady(plan.rows[1])] as const;
      // A wide picture that barely fits has flat cables, which are hard to follow.
      const scale = scaleOf({ ...plan, rows, middle: steady(plan.middle) }, size, 0, isUpright ? 0 : 0.3);
      return { plan, rating: Math.min(1, scale) * plan.merit * (isUpright ? uprightMerit : 1) };
    }),
  );
  return rated.reduce((best, each) => (each.rating > best.rating ? each : best)).plan;
}

/** The largest scale at which all fits, when it is stretched as in `measure`. */
function scaleOf(plan: Plan, size: Size, along: number, across: number): number {
  const given = turnedSize(size, plan.isUpright);
  const { width, height } = measure(plan, along, across);
  return Math.min(given.width / (width + 2 * margin), given.height / (height + 2 * margin));
}

/** The sizes of all parts, when the lengths along and across the rows are stretched by a share of their ranges. */
function measure(plan: Plan, along: number, across: number) {
  const { isUpright } = plan;
  const sizeOf = sizerOf(plan, turnedSize({ width: along, height: across }, isUpright));
  const sized = (row: readonly Machine[]) => row.map((machine) => ({ machine, ...sizeOf(machine) }));
  const [first, middle, second] = [sized(plan.rows[0]), sized(plan.middle), sized(plan.rows[1])];
  const guests = sized(plan.guests ?? []);
  const guestDepth = guests.length === 0 ? 0 : depthOf(guests) + guestLane;
  const ranges = lanes[isUpright ? "upright" : "wide"];
  const firstLane = within(middle.length > 0 ? ranges.boards : ranges.mesh, across);
  const isClients = plan.rows[1].every(({ kind }) => kind === "client");
  const secondLane =
    second.length === 0 ? 0 : within(isClients || middle.length === 0 ? ranges.clients : ranges.boards, across);
  const hasLogs = plan.rows[0].some(({ log }) => log);
  const gap = within(hasLogs || isUpright ? gaps.close : middle.length === 0 ? gaps.mesh : gaps.usual, along);
  const width = Math.max(...[guests, first, second].map((row) => lengthOf(row, gap)), lengthOf(middle, trunkMin));
  const height = guestDepth + sum([first, middle, second].map(depthOf)) + firstLane + secondLane;
  return { guests, guestDepth, first, middle, second, firstLane, gap, width, height };
}

/** Machines of one kind have one size. */
function sizerOf({ rows, middle, guests = [], cables, isUpright }: Plan, stretch: Size): (machine: Machine) => Size {
  const panelOf = (kind: "board" | "client"): Size => {
    const all = [...guests, ...rows[0], ...middle, ...rows[1]].filter((each) => each.kind === kind);
    const width = within(panelWidths[all.some(({ log }) => log) ? "withLog" : kind], stretch.width);
    return { width, height: Math.max(within(panelHeightsMin[kind], stretch.height), ...all.map(panelHeightOf)) };
  };
  const panels = { board: panelOf("board"), client: panelOf("client") };
  return (machine) => {
    const { kind, name, title = name } = machine;
    if (kind === "board" || kind === "client") {
      const frame = frameOf(machine, isUpright);
      return turnedSize(
        { width: panels[kind].width + frame.width, height: panels[kind].height + frame.height },
        isUpright,
      );
    }
    const width = textWidth(title, 13) + 36;
    if (kind === "device") return turnedSize({ width, height: switchHeight }, isUpright);
    const neighbours = neighboursOf(name, cables);
    const ports = Math.max(...rows.map((row) => row.filter((each) => neighbours.includes(each.name)).length));
    return { width: Math.max(width, portStep * ports + 20), height: switchHeight };
  };
}

function placeMachines(plan: Plan, room: Size) {
  const [least, most] = [measure(plan, 0, 0), measure(plan, 1, 1)];
  // A tenth of the spare room stays free, as a border.
  const stretchOf = (side: keyof Size): number =>
    Math.min(1, (0.9 * (room[side] - least[side])) / Math.max(1, most[side] - least[side]));
  const sizes = measure(plan, stretchOf("width"), stretchOf("height"));
  const { guests, guestDepth, first, middle, second, firstLane, gap, height } = sizes;
  const machines: PlacedMachine[] = [];
  const add = (row: typeof first, edge: number, facing: number, between: number): void => {
    const wanted = row.map(({ machine, ...size }) => {
      const y = facing > 0 ? edge - size.height / 2 : edge + size.height / 2;
      return { ...machine, ...size, facing, x: wantedX(machine, plan, machines), y };
    });
    machines.push(...pushedApart(wanted, between, row === first ? lengthOf(row, between) : room.width));
  };
  const edge = guestDepth + depthOf(first) - height / 2;
  add(first, edge, 1, gap);
  add(guests, depthOf(guests) - height / 2, 1, gap);
  add(middle, edge + firstLane, 0, trunkMin);
  add(second, height / 2 - depthOf(second), -1, gap);
  const isShared = plan.rows[1].some(({ kind }) => kind === "board");
  return { machines, lane: isShared ? firstLane / 2 : firstLane };
}

/** Where a machine has the shortest cables to those that are placed. */
function wantedX(machine: Machine, { middle, guests, cables }: Plan, placed: readonly PlacedMachine[]): number {
  if (machine.kind !== "switch" && middle.includes(machine)) return middle[0] === machine ? -flankShift : flankShift;
  const names = neighboursOf(machine.name, cables);
  const neighbours = placed.filter(({ name }) => names.includes(name));
  const switches = neighbours.filter(({ kind }) => kind === "switch");
  if (switches.length > 0) return mean(switches.map(({ x }) => x));
  const centre = mean(neighbours.map(({ x }) => x));
  if (guests?.includes(machine)) return centre;
  // The client of a board stands aside, so that its connection passes the switch.
  const isAside = machine.kind === "client" && middle.length > 0 && neighbours.length > 0;
  return isAside ? centre + (centre < -1 ? -clientShift : clientShift) : centre;
}

/** Moves the machines of a row as little as possible, until they keep their order and a gap, and stay within a width. */
function pushedApart(row: readonly PlacedMachine[], gap: number, width: number): readonly PlacedMachine[] {
  const offsetOf = (machine: Size, at: number): number => lengthOf(row.slice(0, at + 1), gap) - machine.width / 2;
  // Each machine wants the packed row to start somewhere. Neighbours whose wishes collide form a block, which takes their mean.
  const blocks: number[][] = [];
  for (const [at, machine] of row.entries()) {
    const block = [machine.x - offsetOf(machine, at)];
    while (blocks.length > 0 && mean(blocks.at(-1) ?? []) > mean(block)) block.push(...(blocks.pop() ?? []));
    blocks.push(block);
  }
  const lastStart = width / 2 - lengthOf(row, gap);
  const starts = blocks.flatMap((block) => block.map(() => Math.min(lastStart, Math.max(-width / 2, mean(block)))));
  return row.map((machine, at) => ({ ...machine, x: (starts[at] ?? 0) + offsetOf(machine, at) }));
}

function mirrored(places: Places): Places {
  const point = ({ x, y }: Point): Point => ({ x: y, y: x });
  const curve = ([a, b, c, d]: Curve): Curve => [point(a), point(b), point(c), point(d)];
  return {
    ...places,
    machines: places.machines.map((each) => ({ ...each, ...point(each), ...turnedSize(each, true) })),
    cables: places.cables.map((each) => ({ ...each, curve: curve(each.curve), loose: curve(each.loose) })),
    ports: places.ports.map((each) => ({ ...each, ...point(each), degrees: 90 - each.degrees })),
  };
}

function within([least, most]: Range, share: number): number {
  return least + share * (most - least);
}

function lengthOf(row: readonly Size[], gap: number): number {
  return sum(row.map(({ width }) => width + gap)) - gap;
}

function depthOf(row: readonly Size[]): number {
  return Math.max(0, ...row.map(({ height }) => height));
}
