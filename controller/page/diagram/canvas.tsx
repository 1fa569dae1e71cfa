/** A canvas that is drawn at the resolution of the screen. */

import { useLayoutEffect, useRef } from "preact/hooks";

type CanvasProps = {
  readonly width: number;
  readonly height: number;
  readonly draw: (canvas: CanvasRenderingContext2D) => void;
};

export function Canvas({ width, height, draw }: CanvasProps) {
  const element = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    const canvas = element.current?.getContext("2d");
    if (canvas == null) return;
    const scale = devicePixelRatio * (canvas.canvas.currentCSSZoom ?? 1);
    const [pixelWidth, pixelHeight] = [Math.round(width * scale), Math.round(height * scale)];
    if (canvas.canvas.width !== pixelWidth || canvas.canvas.height !== pixelHeight) {
      canvas.canvas.width = pixelWidth;
      canvas.canvas.height = pixelHeight;
    }
    canvas.setTransform(scale, 0, 0, scale, 0, 0);
    draw(canvas);
  });
  return <canvas ref={element} style={{ width: `${width}px`, height: `${height}px` }} />;
}
