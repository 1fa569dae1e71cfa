/** The way of a message along the cables, and where it ends. */

import type { PlacedCable } from "./cabling.ts";
import { ahead, covered, lengthOfLine, type Point, type Pose, pointsOn, poseOf, reversed, sum } from "./geometry.ts";
import { isOut, type Message } from "./model.ts";
import type { Places } from "./places.ts";
import type { PlacedMachine } from "./seating.ts";

/** A cable, and the machine to which a message travels on it. */
type Leg = { readonly cable: PlacedCable; readonly to: PlacedMachine };

/** `loss` explains why it ends before its receiver; it is empty where the picture shows that, as at a cut. */
export type Way = { readonly points: readonly Point[]; readonly loss: string };

/** How far a message gets whose loss has no visible cause. */
const lostAtShare = 0.9;
/** How far before a loose plug, or a machine that is off, a message stops. */
const stopBefore = 14;
/** Where a way without a cable leaves a machine, from its centre, and by how many degrees it leans outwards. */
const cornerShare = 0.38;
const freeWayTilt = 25;
/** Where a message of a machine to itself leaves, so that its way is a loop. */
const loopShare = 0.2;

/** The whole way, however far the message has come. */
export function wayOf(places: Places, { from, to, via, loss }: Message): Way {
  const ends = [from, to].flatMap((end) => places.machines.filter(({ name }) => name === end));
  const isBlocked = (leg: Leg): boolean => isOut(leg.cable) || leg.to.look === "off";
  const legsTo = (goal: string) =>
    findLegs(places, from, goal, isBlocked) ?? findLegs(places, from, goal, () => false) ?? [];
  const direct = legsTo(to);
  const points = direct.length === 0 ? freeWay(places, ends) : pointsOf(direct);
  if (loss === undefined) {
    if (!direct.some(isBlocked)) return { points, loss: "" };
    // A client may have a way of its own. A board's message has passed before the cut, or will pass after the heal.
    const isHosted = direct.slice(0, -1).some((leg) => leg.to.kind === "board");
    return { points: !isHosted && ends.some(({ kind }) => kind === "client") ? freeWay(places, ends) : [], loss: "" };
  }
  for (const legs of [direct, legsTo(via ?? to)]) {
    const last = legs.find(isBlocked);
    if (last === undefined) continue;
    return { points: blockedWay(legs.slice(0, legs.indexOf(last)), last), loss: "" };
  }
  return { points: covered(points, lostAtShare), loss };
}

function pointsOf(legs: readonly Leg[]): readonly Point[] {
  return legs.flatMap(({ cable, to }) => {
    const curve = isOut(cable) ? cable.loose : cable.curve;
    const points = pointsOn(cable.ends[1] === to.name ? curve : reversed(curve));
    return to === legs.at(-1)?.to ? points : [...points, { x: to.x, y: to.y }];
  });
}

/** The way up to the empty socket, the loose plug or the dark machine of the last leg. */
function blockedWay(before: readonly Leg[], last: Leg): readonly Point[] {
  const { cable, to } = last;
  if (isOut(cable) && cable.ends[1] === to.name)
    return [...pointsOf(before), cable.curve[0], ahead(poseOf(cable.curve[0], cable.curve[1]), 2)];
  const points = pointsOf([...before, last]);
  return covered(points, Math.max(0.5, 1 - stopBefore / lengthOfLine(points)));
}

/** A curve between two machines that needs no cable. It joins their outer corners, to keep clear of sockets and switches. */
function freeWay({ isUpright }: Places, ends: readonly PlacedMachine[]): readonly Point[] {
  const side = sum(ends.map(({ x, y }) => (isUpright ? y : x))) > 1 ? 1 : -1;
  const [from, to] = ends.map(({ x, y, width, height, facing }, at): Pose => {
    const isLoopStart = at === 0 && ends[0] === ends[1];
    const shift = side * (isLoopStart ? loopShare : cornerShare);
    const front = facing > 0 ? 1 : -1;
    const degrees = front * (90 - (isLoopStart ? -side : side) * freeWayTilt);
    return isUpright
      ? { x: x + (front * width) / 2, y: y + shift * height, degrees: 90 - degrees }
      : { x: x + shift * width, y: y + (front * height) / 2, degrees };
  });
  return from && to ? pointsOn([from, ahead(from, 70), ahead(to, 70), to]) : [];
}

/** A breadth-first search. */
function findLegs({ machines, cables }: Places, from: string, goal: string, isBlocked: (leg: Leg) => boolean) {
  const found = new Map<string, readonly Leg[]>([[from, []]]);
  // A client that runs on a board uses that board's cable.
  const hosts = cables.flatMap(({ look, ends }) => (look === "thin" && [from, goal].includes(ends[0]) ? ends[1] : []));
  for (const [at, legs] of found) {
    if (at !== from && legs.at(-1)?.to.kind !== "switch" && !hosts.includes(at)) continue;
    for (const cable of cables.filter(({ ends }) => ends.includes(at))) {
      const to = machines.find(({ name }) => cable.ends.includes(name) && !found.has(name));
      if (to === undefined) continue;
      const leg = { cable, to };
      if (!isBlocked(leg)) found.set(to.name, [...legs, leg]);
    }
  }
  return found.get(goal);
}
