/** A canvas for tests without a browser. */

import type { Point } from "../cluster-view/geometry.ts";
import type { Size } from "../tab/size.ts";
import { drawDiagram } from "./draw.ts";
import { layOut, scrollFor } from "./layout.ts";
import type { DiagramData } from "./model.ts";

type Written = { readonly text: string } & Readonly<Record<"left" | "right" | "top" | "bottom", number>>;

const inks = {
  paper: "paper",
  table: "table",
  ink: "ink",
  "ink-2": "",
  "ink-3": "ink",
  rule: "",
  grid: "",
  cut: "cut",
};
/** Its colours are names. */
export const theme = { ...inks, terms: ["term 1", "term 2", "term 3", "term 4"], onTerms: [] };

/** A canvas that lists its lines and the boxes of its texts. */
export function listingCanvas() {
  const lines: { from: Point; to: Point; colour: string }[] = [];
  const texts: Written[] = [];
  let from = { x: 0, y: 0 };
  const size = (): number => Number(/([\d.]+)px/.exec(pen.font)?.[1]);
  const pen = {
    font: "",
    strokeStyle: "",
    textAlign: "left",
    moveTo: (x: number, y: number) => {
      from = { x, y };
    },
    lineTo: (x: number, y: number) => lines.push({ from, to: { x, y }, colour: pen.strokeStyle }),
    measureText: (text: string) => ({ width: 0.52 * size() * text.length }),
    fillText: (text: string, x: number, y: number) => {
      const { width } = pen.measureText(text);
      const left = pen.textAlign === "center" ? x - width / 2 : x;
      texts.push({ text, left, right: left + width, top: y - 0.75 * size(), bottom: y + 0.2 * size() });
    },
  };
  const canvas = new Proxy(pen, { get: (_, key) => Reflect.get(pen, key) ?? (() => undefined) });
  return { canvas: canvas as unknown as CanvasRenderingContext2D, lines, texts };
}

/** The lines and texts of a diagram that has scrolled to the present. */
export function sketchDiagram({ data, now, end }: { data: DiagramData; now: number; end: number }, size: Size) {
  const { canvas, lines, texts } = listingCanvas();
  const layout = layOut(data.rows, end, size);
  const x = (time: number): number => layout.left + time * layout.unit - scrollFor(layout, size.width, now, 0);
  drawDiagram({ ...layout, ...size, canvas, theme, now, x }, data, layout.left);
  return { lines, texts, words: texts.map(({ text }) => text) };
}

/** Names the texts that cover others. */
export function overlapsIn(labels: readonly Written[]): readonly string[] {
  return labels.flatMap((one, at) =>
    labels
      .slice(0, at)
      .filter(
        ({ left, right, top, bottom }) => left < one.right && right > one.left && top < one.bottom && bottom > one.top,
      )
      .map(({ text }) => `${one.text} covers ${text}`),
  );
}
