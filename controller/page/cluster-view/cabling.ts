/** Lays the cables between placed machines, in a wide picture. */

import { ahead, type Curve, distance, distanceToLine, type Pose, pointsOn, reversed, startOf } from "./geometry.ts";
import { type Cable, isOut } from "./model.ts";
import { type PlacedMachine, sortedBy } from "./seating.ts";

/** Both curves lead from the first of `ends` to the second. */
export type PlacedCable = Cable & {
  readonly curve: Curve;
  /** How it lies while its first plug is out. */
  readonly loose: Curve;
  /** How many of its ends show a plug. */
  readonly plugs: number;
};

/** A socket on the edge of a machine. It points outwards. */
export type Port = Pose & { readonly machine: string };

/** A cable, seen from one of its machines. */
type End = { readonly cable: Cable; readonly own: PlacedMachine; readonly other: PlacedMachine };

/** The distance between two sockets, where there is room. */
export const portStep = 32;
/** From the edge of a machine to where the cable leaves its plug. */
const plugLength = 14;
/** How far a plug comes out. */
const pullLength = 38;
const asideMin = 16;
/** Where a connection without a socket meets a machine, from its centre. */
const cornerShare = 0.36;
/** By how many degrees a connection leans outwards to pass the switch. */
const bypassTilt = 70;
const targetWidth = { min: 10, max: 26 };

/** @param lane The room before a row, in which the cables between its machines hang. */
export function placeCables(all: readonly Cable[], machines: readonly PlacedMachine[], lane: number) {
  // The plug comes out of a board rather than a switch, and out of the board that has lost more cables.
  const loosenessOf = ({ name, kind }: PlacedMachine): number =>
    kind === "switch" ? -1 : all.filter((cable) => isOut(cable) && cable.ends.includes(name)).length;
  const starts = all.flatMap((cable): readonly End[] => {
    const [own, other] = cable.ends.map((end) => machines.find(({ name }) => name === end));
    if (own === undefined || other === undefined) return [];
    const end = { cable, own, other };
    const isTurned = (isOut(cable) || own.kind === "switch") && loosenessOf(other) > loosenessOf(own);
    return [isTurned ? opposite(end) : end];
  });
  const ends = starts.flatMap((end) => [end, opposite(end)]);
  const spanOf = ({ own, other }: End): number => Math.abs(own.x - other.x);
  const spanMax = Math.max(1, ...starts.filter(isInRow).map(spanOf));
  const cables = starts.map((start): PlacedCable => {
    const { cable, own, other } = start;
    const plugs = cable.look === "thin" ? 0 : other.kind === "switch" && own.kind !== "switch" ? 1 : 2;
    const from = ahead(portOf(start, ends), plugs > 0 ? plugLength : 0);
    const to = ahead(portOf(opposite(start), ends), plugs > 1 ? plugLength : 0);
    // A longer cable hangs lower, and so passes below the shorter ones.
    const sag = (lane - plugLength) * (0.2 + (0.95 * spanOf(start)) / spanMax) * (plugs === 0 ? 0.6 : 1);
    const reach = own.facing === 0 && other.facing === 0 ? Math.abs(to.x - from.x) : Math.abs(to.y - from.y);
    const bend = isInRow(start) ? sag : 0.62 * reach;
    const curve: Curve = [from, ahead(from, bend), ahead(to, bend), to];
    return {
      ...cable,
      ends: [own.name, other.name],
      plugs,
      curve,
      loose: pulledOut(curve, own.kind === "switch" ? 3 * pullLength : pullLength),
    };
  });
  return { cables, ports: ends.filter(hasSocket).map((end) => portOf(end, ends)) };
}

/** A cable whose first plug is out. It keeps close to its course, so that it lies on no neighbour. */
export function pulledOut(curve: Curve, length = pullLength): Curve {
  let part = 0.05;
  while (part < 0.36 && distance(curve[0], startOf(curve, part)[3]) < length) part += 0.01;
  const [plug, ...rest] = reversed(startOf(reversed(curve), 1 - part));
  // A plug that still pointed at its socket would look as if it were in. All get equally far aside, so neighbours stay apart.
  const aside = plug.x - curve[0].x;
  const x = curve[0].x + (aside < -0.1 ? -1 : 1) * Math.max(asideMin, Math.abs(aside));
  const y = plug.y - (Math.abs(plug.y - curve[0].y) < 1 ? 14 : 0);
  return [{ x, y }, ...rest];
}

/** For each cable, the width that takes a click. It ends halfway to the next cable, or a click on that one would cut this one. */
export function targetWidthsOf(cables: readonly PlacedCable[]): readonly number[] {
  const courses = cables.map(({ curve }) => ({ line: pointsOn(curve), middle: startOf(curve, 0.5)[3] }));
  return courses.map((own, at) => {
    // Two cables to one switch are closest in the flat middle of the shorter one.
    const gaps = courses
      .toSpliced(at, 1)
      .flatMap((other) => [distanceToLine(own.middle, other.line), distanceToLine(other.middle, own.line)]);
    return Math.max(targetWidth.min, Math.min(targetWidth.max, ...gaps));
  });
}

function opposite({ cable, own, other }: End): End {
  return { cable, own: other, other: own };
}

function isInRow({ own, other }: End): boolean {
  return own.facing === other.facing && own.facing !== 0 && !isBehind(own, other) && !isBehind(other, own);
}

function isBehind(guest: PlacedMachine, board: PlacedMachine): boolean {
  return guest.host === board.name && guest.facing === board.facing && guest.y < board.y - board.height / 2;
}

/** The connections of clients come and go, and must not move a board's sockets. */
function hasSocket({ cable, own }: End): boolean {
  return own.kind === "switch" || (own.kind !== "client" && cable.look !== "thin");
}

/** Whether this connects a client below its switch directly to a board above. */
function isBypass({ own, other }: End, ends: readonly End[]): boolean {
  const isAcross = own.kind === "client" && own.facing < 0 && other.facing > 0;
  return isAcross && ends.some((each) => each.own === own && each.other.kind === "switch");
}

function directionOf({ own, other }: End): number {
  return 90 * (own.facing || -other.facing) || (other.x > own.x ? 0 : 180);
}

function portOf(end: End, ends: readonly End[]): Port {
  const { own, other } = end;
  const degrees = isBehind(other, own) ? -90 : directionOf(end);
  const isSideways = degrees % 180 === 0;
  const centre = { ...ahead({ ...own, degrees }, (isSideways ? own.width : own.height) / 2), machine: own.name };
  if (isBypass(end, ends) || isBypass(opposite(end), ends)) {
    const [client, board] = own.kind === "client" ? [own, other] : [other, own];
    const side = board.x < client.x - 1 ? -1 : 1;
    const tilt = own === client ? side * bypassTilt : 0;
    return { ...centre, x: centre.x + side * cornerShare * own.width, degrees: degrees + tilt };
  }
  if (own.kind === "client" || isBehind(other, own)) return centre;
  if (!hasSocket(end)) return { ...centre, x: centre.x + (other.x < own.x - 1 ? -1 : 1) * cornerShare * own.width };
  const siblings = ends.filter((each) => each.own === own && hasSocket(each) && directionOf(each) === degrees);
  const place = sortedBy(siblings, orderOf).findIndex(({ cable }) => cable === end.cable) - (siblings.length - 1) / 2;
  if (isSideways) return { ...centre, y: centre.y + (place * own.height) / siblings.length };
  return { ...centre, x: centre.x + place * Math.min(portStep, own.width / siblings.length) };
}

/** In this order, the cables of a machine do not cross: those to its nearest neighbours in the row are outermost. */
function orderOf(end: End): number {
  const offset = end.other.x - end.own.x;
  return isInRow(end) ? 1e9 / offset : offset;
}
