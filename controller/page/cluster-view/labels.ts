/** Places what floats above the cables. A label takes a place that is free, or is left out: so it never covers anything. */

import type { Size } from "../tab/size.ts";
import { plugBoxesOf } from "./cable.tsx";
import type { PlacedCable } from "./cabling.ts";
import {
  ahead,
  type Box,
  covered,
  distance,
  grown,
  isWithin,
  lengthOfLine,
  overlap,
  type Point,
  type Pose,
  pointsOn,
  poseOf,
} from "./geometry.ts";
import { isOut, type Message } from "./model.ts";
import type { Places } from "./places.ts";
import { sortedBy } from "./seating.ts";
import { textWidth } from "./text-width.ts";
import { symbolWidth } from "./variant.tsx";
import { wayOf } from "./ways.ts";

/** A message on its way. `box` is the place of its label, if it has one. */
export type Parcel = Message & {
  readonly trail: readonly Point[];
  readonly tip: Pose;
  readonly isStopped: boolean;
  readonly lines: readonly string[];
  readonly box?: Box | undefined;
};

/** The place of a cable's words. */
export type Note = Box & { readonly cable: PlacedCable };

/** The distance between the lines of a label. */
export const lineHeight = 16;
const fontSize = 14;
const oneLineMax = 17;
const copiesWithin = 50;
/** How far a label may lag behind the tip of its message. */
const lags = Array.from({ length: 60 }, (_, at) => 3 * at);
/** Further back, the label of a lost message would not be read as that of its cross. */
const shortLag = 80;
const steps = Array.from({ length: 29 }, (_, at) => 8 * (at - 14));
/** Where else a label may stand, the nearest place first. */
const offsets = sortedBy(
  steps.flatMap((x) => steps.map((y) => ({ x, y: 0.7 * y }))),
  ({ x, y }) => Math.hypot(x, 2 * y),
);

/** Labels avoid machines, plugs, the tips of messages, and each other. The words of cables come first, so they stand still. */
export function placeLabels(places: Places, messages: readonly Message[]) {
  const taken = [
    ...places.machines.map((each) => grown(each, each.badge ? 6 : 2)),
    ...places.cables.flatMap(plugBoxesOf),
  ];
  const take = (size: Size, centres: Iterable<Point>, avoided: readonly Box[] = []): Box | undefined => {
    for (const { x, y } of centres) {
      const box = { x, y, ...size };
      const padded = grown(box, 3);
      const isCovered = (other: Box): boolean => overlap(padded, other);
      if (!isWithin(padded, places) || taken.some(isCovered) || avoided.some(isCovered)) continue;
      taken.push(box);
      return box;
    }
    return undefined;
  };
  const notes = places.cables.flatMap((cable): readonly Note[] => {
    if (!cable.words) return [];
    const size = { width: textWidth(cable.words, fontSize), height: lineHeight };
    const [plug] = isOut(cable) ? cable.loose : cable.curve;
    const wires = places.cables.flatMap(({ curve }) =>
      pointsOn(curve).map((point) => ({ ...point, width: 6, height: 6 })),
    );
    const box = take(size, near(plug), wires) ?? take(size, near(plug));
    return box === undefined ? [] : [{ ...box, cable }];
  });
  const unlabelled = messages.flatMap((message) => parcelOf(places, message));
  taken.push(...unlabelled.filter(({ isRoutine }) => !isRoutine).map(tipBoxOf));
  const labelled = (parcel: Parcel): Parcel | undefined => {
    const box = take(sizeOf(parcel), centresOf(parcel), [tipBoxOf(parcel)]);
    return box && { ...parcel, box };
  };
  const parcels: Parcel[] = [];
  for (const parcel of unlabelled) {
    const isSilent = parcel.lines.length === 0 || parcels.some((other) => other.box && isCopy(parcel, other));
    parcels.push(isSilent ? parcel : (labelled(parcel) ?? labelled(narrowed(parcel)) ?? parcel));
  }
  return { notes, parcels };
}

function parcelOf(places: Places, message: Message): readonly Parcel[] {
  const { label, detail = "", progress } = message;
  const way = wayOf(places, message);
  const trail = covered(way.points, progress);
  const [before, end] = trail.slice(-2);
  if (before === undefined || end === undefined) return [];
  const isStopped = progress === 1 && message.loss !== undefined;
  const loss = isStopped ? way.loss : "";
  const parts = [label, loss || detail].filter((part) => part !== "");
  const isOneLine = parts.length > 1 && loss === "" && !places.isUpright && parts.join(" ").length <= oneLineMax;
  const tip = { ...end, degrees: isStopped ? 0 : poseOf(before, end).degrees };
  return [{ ...message, trail, tip, isStopped, lines: isOneLine ? [parts.join(" ")] : parts }];
}

/** Breaks the lines between words, after at most 13 characters. A number stays with the word before it. */
function narrowed(parcel: Parcel): Parcel {
  return { ...parcel, lines: parcel.lines.flatMap((line) => line.match(/\S.{0,12}(?= \D|$)|\S+/g) ?? []) };
}

/** The copies of a message share a label until their ways part. So do equal messages that are lost at one place. */
function isCopy(one: Parcel, other: Parcel): boolean {
  return (
    (one.from === other.from || (one.isStopped && other.isStopped)) &&
    one.lines.join(" ") === other.lines.join(" ") &&
    distance(one.tip, other.tip) < copiesWithin
  );
}

function sizeOf({ lines, variant }: Parcel): Size {
  const width = Math.max(...lines.map((line) => textWidth(line, fontSize)));
  return { width: width + symbolWidth(variant) + 16, height: lineHeight * lines.length + 6 };
}

function tipBoxOf({ tip, isStopped }: Parcel): Box {
  return { ...ahead(tip, isStopped ? 0 : -6), width: 14, height: 14 };
}

/** A label follows its tip along the cable. That of routine traffic leaves the cable only at its sender, or where it is lost. */
function* centresOf({ trail, tip, isRoutine, isStopped }: Parcel): Iterable<Point> {
  const length = lengthOfLine(trail);
  const lagMax = isRoutine || isStopped ? Math.min(length, shortLag) : length;
  for (const lag of lags.filter((each) => each < lagMax)) yield* covered(trail, 1 - lag / length).slice(-1);
  if (!isRoutine || isStopped || length < shortLag) yield* near(tip);
}

function near({ x, y }: Point): readonly Point[] {
  return offsets.map((offset) => ({ x: x + offset.x, y: y + offset.y }));
}
