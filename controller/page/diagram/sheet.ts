/** The canvas of a diagram with its rows and its time axis, and the simplest strokes. */

import type { Point } from "../cluster-view/geometry.ts";
import type { Size } from "../tab/size.ts";
import type { Theme } from "../tab/theme.ts";

/** Lengths are in pixels. */
export type Sheet = Size & {
  readonly canvas: CanvasRenderingContext2D;
  readonly theme: Theme;
  /** `y` is the middle of a row. */
  readonly rows: readonly { readonly name: string; readonly y: number; readonly height: number }[];
  readonly fontSize: number;
  readonly barHeight: number;
  /** The present, in the supplier's unit of time. */
  readonly now: number;
  x(time: number): number;
};

export type Line = readonly [from: Point, to: Point];

/** The middle of a row. */
export function yOf({ rows }: Sheet, row: string): number {
  return rows.find(({ name }) => name === row)?.y ?? 0;
}

/** A font of this size in pixels. */
export function font(size: number, weight: number): string {
  return `${weight} ${size}px "Atkinson Hyperlegible Next", system-ui, sans-serif`;
}

/** Strokes a line through these points. */
export function strokeLine(canvas: CanvasRenderingContext2D, from: Point, ...points: readonly Point[]): void {
  canvas.beginPath();
  canvas.moveTo(from.x, from.y);
  for (const { x, y } of points) canvas.lineTo(x, y);
  canvas.stroke();
}

/** Strokes a quadratic Bézier curve. */
export function strokeCurve(canvas: CanvasRenderingContext2D, from: Point, control: Point, to: Point): void {
  canvas.beginPath();
  canvas.moveTo(from.x, from.y);
  canvas.quadraticCurveTo(control.x, control.y, to.x, to.y);
  canvas.stroke();
}

const headLength = 10;
const headAngle = 0.42;

/** Fills the head of an arrow that ends at `to`. */
export function fillHead(canvas: CanvasRenderingContext2D, from: Point, to: Point): void {
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  canvas.beginPath();
  canvas.moveTo(to.x, to.y);
  for (const side of [angle - headAngle, angle + headAngle]) {
    canvas.lineTo(to.x - headLength * Math.cos(side), to.y - headLength * Math.sin(side));
  }
  canvas.fill();
}

/** The circle remains the current path, so that `stroke` gives it a rim. */
export function fillDisc(canvas: CanvasRenderingContext2D, x: number, y: number, radius: number, colour: string): void {
  canvas.beginPath();
  canvas.arc(x, y, radius, 0, 2 * Math.PI);
  canvas.fillStyle = colour;
  canvas.fill();
}
