/** The way of a message along the cables, and where it ends. */

import type { NodeName } from "../../../../hardware/bench.ts";
import { type Film, outagesAt } from "../../film/film.ts";
import { along, type Point } from "../strip/drawing.ts";
import { type Curve, loosePart, startOf } from "../table/cable-line.tsx";
import { arrives, type Flight } from "../travel/flight.ts";
import type { Places } from "./places.ts";

/** A cable in the direction of travel, and the node at its far end. */
type Leg = { readonly cable: string; readonly curve: Curve; readonly to: NodeName };

/** `loss` explains why it ends before its receiver; it is empty where the picture shows that, as at a cut. */
export type Way = { readonly points: readonly Point[]; readonly loss: string };

/** The way of a flight at a moment. It leaves out the detour to the broker, unless the message ends there. */
export function wayOf(film: Film, places: Places, flight: Flight, nowUs: number): Way {
  const [sender, receiver] = [flight.from, flight.to].map((party) => film.bench.boards[Number(party)]);
  if (sender === undefined || receiver === undefined) return { points: [], loss: "" };
  const outages = outagesAt(film, nowUs).filter(({ loses }) => loses === "both" || !arrives(flight));
  const isOut = (kind: string, name: string): boolean =>
    outages.some((each) => each.kind === kind && each.name === name);
  const isBlocked = ({ cable, to }: Leg): boolean => isOut("cable", cable) || isOut("node", to);
  const legsTo = (node: NodeName): readonly Leg[] =>
    findLegs(places, sender.name, node, isBlocked) ?? findLegs(places, sender.name, node, () => false) ?? [];
  const direct = legsTo(receiver.name);
  // A stretched message has passed before the cut, or will pass after the heal.
  if (arrives(flight)) return { points: direct.some(isBlocked) ? [] : pointsOf(direct), loss: "" };
  const toBroker = legsTo(film.bench.brokers.find(({ name }) => name === receiver.inbox)?.node ?? "");
  for (const legs of [direct, toBroker]) {
    const last = legs.find(isBlocked);
    if (last === undefined) continue;
    const curve = isOut("cable", last.cable) ? startOf(last.curve, loosePart) : last.curve;
    return { points: pointsOf([...legs.slice(0, legs.indexOf(last)), { curve }]), loss: "" };
  }
  if (flight.fate === "unreceived") return { points: pointsOf(direct), loss: "" };
  const isWithheld = isOut("messages", `${sender.name}>${receiver.name}`);
  const points = pointsOf(isWithheld && toBroker.length > 0 ? toBroker : direct).slice(0, -2);
  return { points, loss: isWithheld ? "held back" : flight.fate };
}

/** The part of a way that is covered at a share of its length. */
export function covered(points: readonly Point[], share: number): readonly Point[] {
  const lengths = points.map(({ x, y }, at) => Math.hypot(x - (points[at - 1]?.x ?? x), y - (points[at - 1]?.y ?? y)));
  let left = share * lengths.reduce((sum, each) => sum + each, 0);
  for (const [at, point] of points.entries()) {
    const length = lengths[at] ?? 0;
    if (left < length) return [...points.slice(0, at), along(points[at - 1] ?? point, point, left / length)];
    left -= length;
  }
  return points;
}

function pointsOf(legs: readonly Pick<Leg, "curve">[]): readonly Point[] {
  return legs.flatMap(({ curve }) => [0, 0.25, 0.5, 0.75, 1].map((part) => startOf(curve, part)[3]));
}

/** A breadth-first search. Only switches pass messages on. */
function findLegs(places: Places, from: NodeName, goal: NodeName, isBlocked: (leg: Leg) => boolean) {
  const found = new Map<NodeName, readonly Leg[]>([[from, []]]);
  for (const [node, legs] of found) {
    if (node !== from && !places.nodes.some(({ name, kind }) => name === node && kind === "switch")) continue;
    for (const { name: cable, ends, curve } of places.cables) {
      const to = ends[1 - ends.indexOf(node)];
      if (to === undefined || found.has(to)) continue;
      const leg: Leg = { cable, to, curve: ends[0] === node ? curve : [curve[3], curve[2], curve[1], curve[0]] };
      if (!isBlocked(leg)) found.set(to, [...legs, leg]);
    }
  }
  return found.get(goal);
}
