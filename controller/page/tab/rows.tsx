/** A row for each board, with its past, its log, or both. */

import { useMemo } from "preact/hooks";
import { Canvas } from "../diagram/canvas.tsx";
import { extras } from "./extras.ts";
import type { RunProps } from "./props.ts";
import { reducedMotion } from "./reduced-motion.ts";
import { type Size, useSize } from "./size.ts";
import { useStripPointer } from "./timeline/drag.ts";
import { Histories } from "./timeline/histories.tsx";
import { layOut } from "./timeline/layout.ts";
import type { OverviewView } from "./timeline/overview.ts";
import type { Period } from "./timeline/period.ts";
import { RowNames } from "./timeline/row-names.tsx";
import { drawStrip } from "./timeline/timeline.ts";
import { StripNote } from "./timeline/timeline-note.tsx";

/** Room for the labels above the first row, and below the last. */
const top = 48;
const stackedTop = 34;
const bottom = 8;

export type RowsProps = RunProps & Pick<OverviewView, "boards" | "slits" | "theme">;

export function Rows({ player, branch, boards, slits, theme }: RowsProps) {
  const [strip, stripSize] = useSize<HTMLDivElement>();
  const { film } = branch;
  const { bench, summary } = film;
  const { nowUs, spanUs } = player;
  const isStacked = matchMedia("(max-width: 1000px)").matches;
  const rows = useMemo(
    () => layOut(bench, isStacked ? stackedTop : top, stripSize.height - bottom),
    [bench, isStacked, stripSize.height],
  );
  const view = { film, slits, theme, nowUs: nowUs.value, spanUs: spanUs.value };
  const paper =
    player.isPlaying.value && reducedMotion.matches ? stillPaper(view, stripSize) : { ...view, ...stripSize };
  const explained = player.explained.value;
  const stripView = { ...paper, rows, fontSize: isStacked ? 14 : 16, isExplained: explained !== null };
  const pointer = useStripPointer(player, strip, { view: stripView, branch, aheadUs: 0 });
  const shows = player.ui.view.value;
  const { LogView } = extras.value ?? {};
  return (
    <>
      <div class="strip" ref={strip} {...pointer}>
        <Canvas
          {...paper}
          draw={(canvas) => {
            if (shows === "logs") return;
            drawStrip(canvas, stripView);
            extras.value?.drawMessageTexts(canvas, stripView);
            if (explained !== null) extras.value?.drawExplanation(canvas, stripView, explained);
          }}
        />
        <RowNames rows={rows} />
        <StripNote player={player} rows={rows} />
        <Histories story={summary.story} boards={boards} nowUs={nowUs.value} />
      </div>
      {shows !== "messages" && LogView !== undefined && (
        <LogView
          film={film}
          nowUs={nowUs.value}
          focus={player.ui.logFocus.value}
          rows={isStacked ? undefined : rows}
          isLive={player.live !== null}
        />
      )}
    </>
  );
}

/** For reduced motion: the strip stands still while it fills up, then jumps by half its width. */
function stillPaper<View extends Period>(view: View, { width, height }: Size): View & Size {
  const { nowUs, spanUs } = view;
  const emptyUs = spanUs / 2 - (nowUs % (spanUs / 2));
  const filled = 1 - emptyUs / spanUs;
  return { ...view, spanUs: spanUs * filled, width: width * filled, height };
}
