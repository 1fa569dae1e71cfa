/** A space-time diagram that follows the present, and scrolls back to what no longer fits. */

import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { useSize } from "../tab/size.ts";
import { readTheme } from "../tab/theme.ts";
import { Canvas } from "./canvas.tsx";
import { drawDiagram } from "./draw.ts";
import { heightFor, layOut, scrollFor } from "./layout.ts";
import type { DiagramData } from "./model.ts";
import { sentencesOf } from "./sentences.ts";

type DiagramProps = {
  /** Its time begins at 0. One unit has room for one labelled arrow. */
  readonly data: DiagramData;
  /** Nothing later is shown, except in outline if it can be chosen. */
  readonly now: number;
  /** The end of the run, which sets the scale. */
  readonly end?: number;
  /** Whether the whole run must fit the width, however dense that is. */
  readonly showsAll?: boolean;
  /** Gets the time of a click, from 0 to `end` and not rounded. The caller offers keys for the same. */
  readonly onChoose?: (time: number) => void;
};

export function Diagram({ data, now, end = now, showsAll = false, onChoose }: DiagramProps) {
  const [element, size] = useSize<HTMLElement>();
  const [scrolled, setScrolled] = useState(0);
  const layout = layOut(data.rows, end, size, showsAll);
  const { left, right, unit } = layout;
  const sentences = useMemo(() => sentencesOf(data, now), [data, now]);
  useStyleChanges();
  useLayoutEffect(() => {
    if (element.current === null || size.width === 0) return;
    element.current.scrollLeft = scrollFor(layout, size.width, now, element.current.scrollLeft);
    setScrolled(element.current.scrollLeft);
  }, [now, unit, size.width]);
  const x = (time: number): number => left + time * unit - scrolled;
  const draw = (canvas: CanvasRenderingContext2D): void =>
    drawDiagram(
      { ...layout, ...size, canvas, theme: readTheme(canvas.canvas), now, x },
      data,
      left,
      onChoose !== undefined,
    );
  const choose = ({ clientX, target }: MouseEvent): void => {
    if (!(target instanceof HTMLCanvasElement)) return;
    const clicked = (clientX - target.getBoundingClientRect().left) / (target.currentCSSZoom ?? 1);
    onChoose?.(Math.max(0, Math.min(end, (clicked - x(0)) / unit)));
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the caller has keys that go from step to step.
    <figure
      class={onChoose ? "space-time choosable" : "space-time"}
      style={{ "--height": `${heightFor(data.rows.length)}px`, "--rows": data.rows.length }}
      aria-label="Space-time diagram"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
      tabIndex={0}
      ref={element}
      onScroll={({ currentTarget }) => setScrolled(currentTarget.scrollLeft)}
      onClick={choose}
    >
      <div style={{ width: `${Math.floor(left + (onChoose ? end : now) * unit + right)}px` }}>
        {size.width > 0 && <Canvas {...size} draw={draw} />}
      </div>
      <ol class="unseen">
        {sentences.map((sentence, at) => (
          <li key={at}>{sentence}</li>
        ))}
      </ol>
    </figure>
  );
}

/** Renders again when the colours change or the font arrives, since a canvas follows neither. */
function useStyleChanges(): void {
  const [, setChanges] = useState(0);
  useEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    const count = (): void => setChanges((changes) => changes + 1);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", count, { signal });
    document.fonts.addEventListener("loadingdone", count, { signal });
    return () => listening.abort();
  }, []);
}
