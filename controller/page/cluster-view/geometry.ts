/** Points, boxes and curves. */

import type { Size } from "../tab/size.ts";

export type Point = { readonly x: number; readonly y: number };

/** A point with a direction: 0 degrees is to the right, and 90 is down. */
export type Pose = Point & { readonly degrees: number };

/** A rectangle by its centre. */
export type Box = Point & Size;

/** A cubic Bézier curve. */
export type Curve = readonly [Point, Point, Point, Point];

/** The point at this fraction of the way between two points. */
export function along(from: Point, to: Point, part: number): Point {
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}

export function overlap(one: Box, other: Box): boolean {
  return (
    2 * Math.abs(one.x - other.x) < one.width + other.width && 2 * Math.abs(one.y - other.y) < one.height + other.height
  );
}

/** Whether a box lies in a picture whose origin is its centre. */
export function isWithin({ x, y, width, height }: Box, picture: Size): boolean {
  return 2 * Math.abs(x) + width <= picture.width && 2 * Math.abs(y) + height <= picture.height;
}

/** The smallest box that contains these with a margin. */
export function around(boxes: readonly Box[], margin: number): Box {
  const xs = boxes.flatMap(({ x, width }) => [x - width / 2 - margin, x + width / 2 + margin]);
  const ys = boxes.flatMap(({ y, height }) => [y - height / 2 - margin, y + height / 2 + margin]);
  const [left, right, top, bottom] = [Math.min(...xs), Math.max(...xs), Math.min(...ys), Math.max(...ys)];
  return { x: (left + right) / 2, y: (top + bottom) / 2, width: right - left, height: bottom - top };
}

/** The attributes of an SVG rectangle. */
export function rectOf({ x, y, width, height }: Box) {
  return { x: x - width / 2, y: y - height / 2, width, height };
}

/** A box with a margin. */
export function grown({ x, y, width, height }: Box, margin: number): Box {
  return { x, y, width: width + 2 * margin, height: height + 2 * margin };
}

/** The length of the straight line between two points. */
export function distance(one: Point, other: Point): number {
  return Math.hypot(one.x - other.x, one.y - other.y);
}

/** The shortest distance from a point to a line through points. */
export function distanceToLine(point: Point, line: readonly Point[]): number {
  const distances = line.map((to, at) => {
    const from = line[at - 1] ?? to;
    const [dx, dy] = [to.x - from.x, to.y - from.y];
    const part = ((point.x - from.x) * dx + (point.y - from.y) * dy) / Math.max(1, dx * dx + dy * dy);
    return distance(point, along(from, to, Math.max(0, Math.min(1, part))));
  });
  return Math.min(...distances);
}

/** Stands at one point, and looks at another. */
export function poseOf({ x, y }: Point, to: Point): Pose {
  return { x, y, degrees: (180 / Math.PI) * Math.atan2(to.y - y, to.x - x) };
}

/** Moves forwards by a length. */
export function ahead({ x, y, degrees }: Pose, length: number): Pose {
  const radians = (degrees * Math.PI) / 180;
  return { x: x + length * Math.cos(radians), y: y + length * Math.sin(radians), degrees };
}

/** The SVG transform that moves a shape from the origin to a pose. */
export function transformOf({ x, y, degrees }: Pose): string {
  return `translate(${x} ${y}) rotate(${degrees})`;
}

/** The data of an SVG path. */
export function pathOf(curve: Curve): string {
  const [start, ...others] = curve.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`);
  return `M${start}C${others.join(" ")}`;
}

/** The same curve, from its other end. */
export function reversed([a, b, c, d]: Curve): Curve {
  return [d, c, b, a];
}

/** Enough points that a line through them looks like the curve. */
export function pointsOn(curve: Curve): readonly Point[] {
  return Array.from({ length: 25 }, (_, at) => startOf(curve, at / 24)[3]);
}

/** The first part of a curve, by De Casteljau's algorithm. */
export function startOf([a, b, c, d]: Curve, part: number): Curve {
  const [ab, bc, cd] = [along(a, b, part), along(b, c, part), along(c, d, part)];
  const abc = along(ab, bc, part);
  return [a, ab, abc, along(abc, along(bc, cd, part), part)];
}

/** The part of a line through points that is covered at a share of its length. */
export function covered(points: readonly Point[], share: number): readonly Point[] {
  if (share >= 1) return points;
  let left = share * lengthOfLine(points);
  for (const [at, point] of points.entries()) {
    const length = distance(point, points[at - 1] ?? point);
    if (left < length) return [...points.slice(0, at), along(points[at - 1] ?? point, point, left / length)];
    left -= length;
  }
  return points;
}

/** The length of a line through points. */
export function lengthOfLine(points: readonly Point[]): number {
  return sum(points.map((point, at) => distance(point, points[at - 1] ?? point)));
}

/** The total of some numbers. */
export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

/** The mean of some numbers, and 0 of none. */
export function mean(numbers: readonly number[]): number {
  return sum(numbers) / Math.max(1, numbers.length);
}
