/** Draws the boards of a sketch. Horizontal positions are percentages, so lines and text keep their size at any width. */

import { inTerm } from "../theme.ts";
import type { Sketch, SketchPeriod } from "./sketch.ts";

/** The horizontal position of a moment. */
export function placeIn({ fromMs, toMs }: SketchPeriod, atMs: number): string {
  return `${(100 * (atMs - fromMs)) / (toMs - fromMs)}%`;
}

/** @param step The height of a row, in pixels. */
export function SketchRows({ sketch, step }: { readonly sketch: Sketch; readonly step: number }) {
  const bar = ({ fromMs, toMs }: SketchPeriod, row: number, height: number) => ({
    x: placeIn(sketch, fromMs),
    width: placeIn(sketch, sketch.fromMs + toMs - fromMs),
    y: step * (row + 0.5) - height / 2,
    height,
  });
  const [line, leader, gapHeight] = [Math.max(2, step / 16), step * 0.5, Math.max(2, step / 7)];
  return (
    <>
      {sketch.boards.flatMap(({ spans }, row) =>
        spans.map((span) => (
          <rect {...inTerm(span.term, span.role)} {...bar(span, row, span.role === "follower" ? line : leader)} />
        )),
      )}
      {sketch.disconnections.map((each) => (
        <rect class="disconnection" rx={gapHeight / 2} {...bar(each, each.after + 0.5, gapHeight)} />
      ))}
    </>
  );
}
