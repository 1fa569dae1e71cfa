/** Places the labels of a diagram, so that none covers another or leaves the sheet. */

import { type Box, overlap, type Point } from "../cluster-view/geometry.ts";
import { font, type Line, type Sheet } from "./sheet.ts";

/** A label lies to the left of this point (-1), around it (0), or to its right (1). */
export type Spot = Point & {
  readonly side: -1 | 0 | 1;
  /** How much worse it is than others, counted in lines that cross a label. */
  readonly cost?: number;
};

export type Label = {
  readonly text: string;
  /** The best first. */
  readonly spots: readonly Spot[];
  readonly size: number;
  readonly colour?: string;
  /** The colour of the tag on which it stands, which ties it to an arrow of that colour. */
  readonly tint?: string;
  readonly face?: "plain" | "bold";
  /** It is left out if more lines than these would cross it. Default: no limit. */
  readonly crossingsMax?: number;
};

/** Labels never cover the boxes, or anything before `left`. They avoid the lines and the shapes where they can. */
type Obstacles = {
  readonly left?: number;
  readonly boxes?: readonly Box[];
  readonly lines?: readonly Line[];
  readonly shapes?: readonly Box[];
};

/** The blank on each side of a text, in pixels. */
const padding = 3;
/** To hide a shape, such as a bar or the head of an arrow, is as bad as to cross this many lines. */
const shapeCost = 4;

/** Writes each label at its best free spot. Earlier labels choose first, and one without a free spot is left out. */
export function writeLabels(sheet: Sheet, labels: readonly Label[], obstacles: Obstacles = {}): void {
  const { canvas, theme } = sheet;
  const { left = 0, boxes = [], lines = [], shapes = [] } = obstacles;
  const taken = [...boxes];
  canvas.save();
  // A rim of paper keeps words without a tag legible on bands. Words on an arrow, or on the line of the present, always get a tag.
  canvas.strokeStyle = theme.paper;
  canvas.lineWidth = 4;
  canvas.lineJoin = "round";
  for (const { text, spots, size, colour = theme.ink, face, tint, crossingsMax = Number.POSITIVE_INFINITY } of labels) {
    canvas.font = font(size, face === "bold" ? 700 : 560);
    const half = canvas.measureText(text).width / 2 + padding;
    const [best] = spots
      .filter(({ x, y }) => x >= left && x <= sheet.width && y >= size / 2 && y <= sheet.height - size / 2)
      .map(({ x, y, side, cost = 0 }) => {
        const centre = Math.max(left + half, Math.min(sheet.width - half, x + side * half));
        return { x: centre, y, width: 2 * half, height: size, cost };
      })
      .filter((box) => box.width <= sheet.width - left && !taken.some((other) => overlap(box, other)))
      .map((box) => {
        const crossings = lines.filter((line) => crosses(line, box)).length;
        return {
          ...box,
          crossings,
          cost: box.cost + crossings + (shapes.some((shape) => overlap(box, shape)) ? shapeCost : 0),
        };
      })
      .filter(({ crossings }) => crossings <= crossingsMax)
      .sort((one, other) => one.cost - other.cost);
    if (best === undefined) continue;
    taken.push(best);
    const [x, y] = [best.x - half + padding, best.y + 0.3 * size];
    const isCrossed = best.crossings > 0 || Math.abs(best.x - sheet.x(sheet.now)) < half;
    if (tint === undefined && !isCrossed) canvas.strokeText(text, x, y);
    else fillTag(sheet, best, tint ?? theme.paper);
    canvas.fillStyle = colour;
    canvas.fillText(text, x, y);
  }
  canvas.restore();
}

function fillTag({ canvas, theme }: Sheet, { x, y, width, height }: Box, tint: string): void {
  canvas.beginPath();
  canvas.roundRect(x - width / 2, y - height / 2 - 1, width, height + 2, 4);
  canvas.fillStyle = theme.paper;
  canvas.fill();
  canvas.globalAlpha = 0.16;
  canvas.fillStyle = tint;
  canvas.fill();
  canvas.globalAlpha = 1;
}

/** By the separating axis theorem: the axes of the box, and the normal of the line. */
function crosses([from, to]: Line, box: Box): boolean {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const bounds = { x: from.x + dx / 2, y: from.y + dy / 2, width: Math.abs(dx), height: Math.abs(dy) };
  const distance = Math.abs((box.x - from.x) * dy - (box.y - from.y) * dx);
  return overlap(bounds, box) && 2 * distance < box.width * bounds.height + box.height * bounds.width;
}
